// SPDX-License-Identifier: GPL-2.0-or-later
/* skopeo downloads and verifies an image, umoci applies its layers, and mksquashfs packs the result. */
#include "source.h"

#include <fcntl.h>
#include <ftw.h>
#include <nettle/base16.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include <common/base/digest.h>
#include <vnode/runner/oci.h>

#include "backup/child.h"
#include "progress.h"
#include "scratch.h"
#include "stream.h"
#include "xosctl.h"

#define ARGV(...)   ((const char *[]){ __VA_ARGS__, NULL })
#define SKOPEO(...) ARGV("skopeo", "--tmpdir", workspace, __VA_ARGS__)
/* For a registry to send a manifest. */
#define TIMEOUT(s)  ((s)->local ? "--command-timeout=0" : "--command-timeout=30s")
/* A download may take any time, as long as data arrives. */
#define STALL_MS    60000

/* Accessible only to its owner, because an image may have set-user-ID files and devices. */
static char workspace[PATH_MAX];
static uint64_t workspace_bytes;

/* Remove the workspace when this command and its tools have ended, even if they are killed. */
static _Noreturn void clean_up_after(int alive)
{
	char byte;

	setsid();
	signal(SIGTERM, SIG_IGN);
	dup2(alive, STDIN_FILENO);
	closefrom(STDIN_FILENO + 1);
	_exit(read(STDIN_FILENO, &byte, 1) || stream_remove_tree(workspace));
}

static int open_workspace(void)
{
	int alive[2];

	if (*workspace)
		return EXIT_OK;
	snprintf(workspace, sizeof(workspace), "%s/xos-image.XXXXXX", stream_temp_dir());
	if (!mkdtemp(workspace) || pipe(alive)) {
		*workspace = '\0';
		return stream_temp_failed(errno);
	}
	if (!fork())
		clean_up_after(alive[0]);
	close(alive[0]);
	return EXIT_OK;
}

static const char *new_path(void)
{
	static unsigned int count;

	return scratch_printf("%s/%u", workspace, count++);
}

static const char *advice(const char *error)
{
	static const char *const known[][2] = {
		{ "cannot run", " (images need the packages skopeo, umoci and squashfs-tools)" },
		{ "HTTP response to HTTPS",
		  "; to allow plain HTTP, mark the registry as insecure in /etc/containers/registries.conf" },
		{ "unknown authority",
		  "; put the registry's authority into /etc/containers/certs.d/HOST:PORT/ca.crt" },
		{ "unauthorized",
		  "; check the name, and run 'skopeo login REGISTRY' as this user" },
		{ "is denied", "; check the name, and run 'skopeo login REGISTRY' as this user" },
		{ "no progress", "; check the registry and the network, or wait longer with -w" },
		{ "manifest unknown", "; check the name and the tag" },
		{ "expected 1 item", "; choose one image with ARCHIVE:NAME:TAG" },
		{ "more than one image", "; choose it with PATH:NAME" },
		{ "o space left",
		  "; set TMPDIR to a directory with space for twice the unpacked image" },
	};

	for (size_t i = 0; i < sizeof(known) / sizeof(*known); i++) {
		if (strstr(error, known[i][0]))
			return known[i][1];
	}
	return "";
}

/* skopeo logs its error as a quoted field, which begins by repeating the reference. */
static int tool_failed(const struct oci_source *s, const char *action, char *error)
{
	char *text = strstr(error, "msg=\""), *cause = strstr(error, "\\\": "), *to = error;

	if (text) {
		text = cause && strstr(text, "parsing image name") ? cause + 4 : text + 5;
		for (; *text && *text != '"'; text++) {
			if (*text == '\\' && text[1] && *++text == 'n')
				*text = ' ';
			*to++ = *text;
		}
		*to = '\0';
	}
	return fail(EXIT_REFUSED, "cannot %s the image %s: %s%s", action, s->name,
		    error + strspn(error, " ?"), advice(error));
}

static int add_size(const char *path, const struct stat *st, int type, struct FTW *where)
{
	workspace_bytes += type == FTW_F ? (uint64_t)st->st_size : 0;
	return 0;
}

static uint64_t downloaded(void)
{
	workspace_bytes = 0;
	nftw(workspace, add_size, 16, FTW_PHYS);
	return workspace_bytes;
}

static int run(const struct oci_source *s, const char *action, FILE *out, const char *const *argv)
{
	struct child c = { .out = out };

	if (!s->local && !strcmp(action, "copy")) {
		c.progress = downloaded;
		c.stall_ms = xosctl.timeout_ms == XOSCTL_TIMEOUT_MS ? STALL_MS : xosctl.timeout_ms;
	}
	progress_show("%s: running %s", s->name, *argv);
	if (child_run(&c, argv))
		return tool_failed(s, action, c.error);
	if (out)
		rewind(out);
	return EXIT_OK;
}

/* skopeo 1.9 fails on some compressed archives. */
static int decompress(struct oci_source *s, const char *tool)
{
	const char *from = s->location;
	FILE *to;
	int status;

	s->location = new_path();
	to = fopen(s->location, "we");
	if (!to)
		return stream_temp_failed(errno);
	status = run(s, "decompress", to, ARGV(tool, "-dc", from));
	fclose(to);
	return status;
}

static int open_archive(struct oci_source *s)
{
	static const char *const formats[][2] = { { "\x1f\x8b", "gzip" },
						  { "\3757zXZ", "xz" },
						  { "\x28\xb5\x2f\xfd", "zstd" },
						  { "BZh", "bzip2" } };
	int fd = open(s->location, O_RDONLY | O_NONBLOCK | O_CLOEXEC), err;
	struct child c = { .out = NULL };
	char magic[8] = "";

	err = fd < 0 || pread(fd, magic, sizeof(magic), 0) < 0 ? errno : 0;
	if (fd >= 0)
		close(fd);
	if (err && err != EISDIR)
		return fail(EXIT_REFUSED, "image: %s: %s", s->location,
			    err == ESPIPE ? "a file is expected, not a pipe" : strerror(err));
	for (size_t i = 0; i < sizeof(formats) / sizeof(*formats); i++) {
		if (!strncmp(magic, formats[i][0], strlen(formats[i][0])) &&
		    decompress(s, formats[i][1]))
			return EXIT_REFUSED;
	}
	if (s->transport || err)
		s->transport = s->transport ?: "oci:";
	else if (!child_run(&c, ARGV("tar", "-tf", s->location, "--no-anchored", "manifest.json")))
		s->transport = "docker-archive:";
	else if (!child_run(&c, ARGV("tar", "-tf", s->location, "--no-anchored", "index.json")))
		s->transport = "oci-archive:";
	else
		return fail(
			EXIT_REFUSED,
			"image: %s is not a complete archive from 'docker save' or in the OCI format",
			s->name);
	return EXIT_OK;
}

static const char *address(const struct oci_source *s, bool pinned)
{
	pinned &= s->digest && !s->local;
	return scratch_printf("%s%s%s%s", s->transport, s->location, pinned ? "@" : s->tag,
			      pinned ? s->digest : "");
}

static const char *digest_of(FILE *f)
{
	char hex[2 * SHA256_DIGEST_SIZE + 1] = "";
	struct sha256_ctx ctx;
	uint8_t data[4096];

	sha256_init(&ctx);
	while (!feof(f) && !ferror(f))
		sha256_update(&ctx, fread(data, 1, sizeof(data), f), data);
	sha256_finish(&ctx, data, SHA256_DIGEST_SIZE);
	base16_encode_update(hex, SHA256_DIGEST_SIZE, data);
	return scratch_printf("sha256:%s", hex);
}

int oci_resolve(struct oci_source *s)
{
	const char *wanted = s->digest;
	FILE *manifest;
	int status = open_workspace() ?: s->local ? open_archive(s) : EXIT_OK;

	if (status != EXIT_OK || stream_temp_file(&manifest))
		return EXIT_REFUSED;
	status = run(s, "read", manifest, SKOPEO(TIMEOUT(s), "inspect", "--raw", address(s, true)));
	s->by_tag = !wanted;
	s->digest = digest_of(manifest);
	fclose(manifest);
	if (status == EXIT_OK && wanted && strcmp(wanted, s->digest) != 0)
		return fail(EXIT_REFUSED, "the image %s has the digest %s instead of %s", s->name,
			    s->digest, wanted);
	return status;
}

/* The configuration has the digests of the unpacked layers, so it identifies the image in any format. */
static int read_config(const struct oci_source *s, const char *image, const char **digest,
		       struct wire_prog_image *out)
{
	FILE *config = NULL;
	int status = stream_temp_file(&config);

	status = status ?: run(s, "read", config, SKOPEO(TIMEOUT(s), "inspect", "--config", image));
	if (status == EXIT_OK) {
		*digest = digest_of(config);
		rewind(config);
		status = out ? oci_config_read(s->name, config, out) : EXIT_OK;
	}
	stream_close(&config);
	return status;
}

int oci_inspect(struct oci_source *s, struct wire_prog_image *out)
{
	return read_config(s, address(s, true), &s->config_digest, out);
}

/*
 * A signature names a tag, and skopeo checks that only if it is given the tag. That may have moved since
 * it was inspected, and an archive may have been replaced.
 */
static int copy(const struct oci_source *s, const char *layout)
{
	const char *to = scratch_printf("oci:%s:latest", layout), *digest;
	/* umoci 0.4 cannot read zstd. */
	int status = run(s, "copy", NULL,
			 SKOPEO("copy", "--quiet", "--retry-times=2", "--remove-signatures",
				"--dest-compress-format=gzip", "--dest-compress-level=1",
				address(s, !s->by_tag), to));

	status = status ?: read_config(s, to, &digest, NULL);
	if (status == EXIT_OK && strcmp(digest, s->config_digest) != 0)
		return fail(EXIT_REFUSED, "the image %s has changed meanwhile; repeat the command",
			    s->name);
	return status;
}

/* umoci gives the machine's root the directories that a layer only implies. */
static int shift_owner(const char *path, const struct stat *st, int type, struct FTW *where)
{
	return st->st_uid ? 0 : lchown(path, IMAGE_ID_BASE, IMAGE_ID_BASE);
}

int oci_fetch(struct oci_source *s, FILE **out)
{
	const char *layout = new_path(), *tree = new_path(), *packed = new_path();
	/* Files with larger IDs than a program has then belong to nobody, instead of being an error. */
	const char *ids = scratch_printf("0:%u:%u", IMAGE_ID_BASE, UINT32_MAX - IMAGE_ID_BASE);
	mode_t mask = umask(022);
	int status = copy(s, layout);

	status = status ?:
			  run(s, "unpack", NULL,
			      ARGV("umoci", "raw", "unpack", "--uid-map", ids, "--gid-map", ids,
				   "--image", layout, tree));
	stream_remove_tree(layout);
	if (status == EXIT_OK && nftw(tree, shift_owner, 16, FTW_PHYS))
		status = stream_temp_failed(errno);
	status =
		status ?:
			 run(s, "pack", NULL,
			     ARGV("mksquashfs", tree, packed, "-comp", "zstd", "-Xcompression-level",
				  "3", "-mem", "128M", "-exit-on-error", "-no-progress"));
	stream_remove_tree(tree);
	umask(mask);
	if (status != EXIT_OK)
		return status;
	*out = fopen(packed, "re");
	return *out && !unlink(packed) ? EXIT_OK : stream_temp_failed(errno);
}
