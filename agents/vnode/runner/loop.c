// SPDX-License-Identifier: GPL-2.0-or-later
#include "loop.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/loop.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <vnode/volume/volume.h>

/* Another process can take a free device first. */
#define ATTACH_TRIES 100

static int configure(int number, const struct loop_config *config, char *path)
{
	int fd;

	snprintf(path, LOOP_PATH_MAX, "/dev/loop%d", number);
	fd = open(path, O_RDWR | O_CLOEXEC);
	if (fd < 0 || !ioctl(fd, LOOP_CONFIGURE, config))
		return fd;
	close(fd);
	return -1;
}

int loop_attach(int file, bool direct, char *path)
{
	struct loop_config config = { .fd = (uint32_t)file, .block_size = VOLUME_BLOCK };
	int control = open("/dev/loop-control", O_RDWR | O_CLOEXEC), fd, tries = 0;

	if (control < 0)
		return -1;
	config.info.lo_flags = LO_FLAGS_AUTOCLEAR | (direct ? LO_FLAGS_DIRECT_IO : 0);
	do {
		int number = ioctl(control, LOOP_CTL_GET_FREE);

		fd = number < 0 ? -1 : configure(number, &config, path);
	} while (fd < 0 && (errno == EBUSY || errno == ENXIO) && ++tries < ATTACH_TRIES);
	close(control);
	return fd;
}

int loop_tool(const char *const argv[])
{
	pid_t pid = fork();
	int status;

	if (!pid) {
		dup2(open("/dev/null", O_WRONLY | O_CLOEXEC), STDOUT_FILENO);
		setenv("PATH", LOOP_SEARCH_PATH, 1);
		execvp(argv[0], (char *const *)argv);
		perror(argv[0]);
		_exit(127);
	}
	if (pid < 0 || waitpid(pid, &status, 0) < 0 || !WIFEXITED(status))
		return 126;
	return WEXITSTATUS(status);
}
