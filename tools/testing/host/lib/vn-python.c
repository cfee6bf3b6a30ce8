// SPDX-License-Identifier: GPL-2.0-or-later
/* An embedded Python without state. A request runs its arguments and replies with repr(r). */
#include <Python.h>

#include <xos_vnode.h>

static int start(void **state, const char *config)
{
	Py_InitializeEx(0);
	PyEval_SaveThread();
	return 0;
}

static int invoke(void *state, const struct xos_vnode_request *r)
{
	PyGILState_STATE gil = PyGILState_Ensure();
	char *code = strndup(r->len ? r->args : "", r->len);
	PyObject *names = PyDict_New();
	PyObject *done = PyRun_String(code, Py_file_input, names, names);
	PyObject *text = done ? PyObject_ASCII(PyDict_GetItemString(names, "r")) : NULL;
	int err = EINVAL;

	if (text)
		err = -xos_vnode_reply(PyUnicode_AsUTF8(text), (size_t)PyUnicode_GetLength(text));
	else
		PyErr_Print();
	Py_DecRef(text);
	Py_DecRef(done);
	Py_DecRef(names);
	free(code);
	PyGILState_Release(gil);
	return err;
}

static int save(void *state, xos_vnode_write_fn out, void *ctx)
{
	return 0;
}

static int load(void *state, xos_vnode_read_fn in, void *ctx)
{
	return 0;
}

const struct xos_vnode_service xos_vnode_service = {
	.abi = XOS_VNODE_ABI,
	.name = "python",
	.operations = (const struct xos_vnode_operation[]){ { "real", XOS_VNODE_NONDETERMINISTIC },
							    { 0 } },
	.start = start,
	.invoke = invoke,
	.snapshot = save,
	.restore = load,
};
