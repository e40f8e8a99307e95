/* Keeps the files of all sessions open within the limit of this one process. */
#include "fs.h"

#include <errno.h>
#include <fcntl.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

static atomic_ulong kept;

/* The other half is for running calls, directories, and the connections of the filler. */
static bool has_room(void)
{
    struct rlimit limit;
    return getrlimit(RLIMIT_NOFILE, &limit) != 0 || kept < limit.rlim_cur / 2;
}

/*
 * Sessions keep relations and temporary files open, for reading and writing. PostgreSQL itself closes those at any time and opens them again by
 * their paths, so this process may do the same. Source: PostgreSQL 18, fd.c.
 */
static bool can_be_opened_again(const char *path, int flags)
{
    return (flags & O_ACCMODE) == O_RDWR || strncmp(path, "pgsql_tmp/", 10) == 0;
}

struct handle *open_handle(const char *path, int flags, mode_t mode)
{
    struct handle *handle = calloc(1, sizeof *handle);
    if (handle == NULL)
        return NULL;
    if ((handle->descriptor = openat(files_directory, path, flags | O_CLOEXEC, mode)) < 0) {
        int error = errno;
        free(handle);
        errno = error;
        return NULL;
    }
    handle->file = find_deferred(path);
    struct stat status;
    if (has_room() || !can_be_opened_again(path, flags) || fstat(handle->descriptor, &status) != 0 || !S_ISREG(status.st_mode) ||
        (handle->path = strdup(path)) == NULL) {
        kept++;
        return handle;
    }
    close(handle->descriptor);
    handle->descriptor = -1;
    handle->flags = (flags & ~(O_CREAT | O_EXCL)) | O_CLOEXEC;
    handle->inode = status.st_ino;
    return handle;
}

void close_handle(struct handle *handle)
{
    if (handle->descriptor >= 0) {
        close(handle->descriptor);
        kept--;
    }
    free(handle->path);
    free(handle);
}

int borrow(const struct handle *handle)
{
    if (handle->descriptor >= 0)
        return handle->descriptor;
    int descriptor = openat(files_directory, handle->path, handle->flags);
    /* Other calls give their descriptors back. The server would take an error of fsync for lost pages. */
    while (descriptor < 0 && (errno == EMFILE || errno == ENFILE) && !is_being_killed(fuse_get_context()->pid)) {
        pause_for(10);
        descriptor = openat(files_directory, handle->path, handle->flags);
    }
    struct stat status;
    if (descriptor >= 0 && (fstat(descriptor, &status) != 0 || status.st_ino != handle->inode)) {
        /* Another file has taken the name. */
        close(descriptor);
        errno = ENOENT;
        return -1;
    }
    return descriptor;
}

int give_back(const struct handle *handle, int descriptor, long returned)
{
    int result = returned < 0 ? -errno : (int)returned;
    if (descriptor >= 0 && handle->descriptor < 0)
        close(descriptor);
    return result;
}
