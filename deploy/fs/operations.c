/* The file system that the server sees. It shows one directory, "base", and passes each call on to the real one. */
#include "fs.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/statvfs.h>
#include <unistd.h>

static struct handle *handle_of(const struct fuse_file_info *info)
{
    return (struct handle *)(uintptr_t)info->fh;
}

static int result_of(long returned)
{
    return returned < 0 ? -errno : (int)returned;
}

/* Returns the path below the real directory. Other names in the root get the empty path, which never exists. */
static const char *real(const char *path)
{
    if (strcmp(path, "/") == 0 || strcmp(path, "/base") == 0)
        return ".";
    return strncmp(path, "/base/", 6) == 0 ? path + 6 : "";
}

/* Waits for the pages that have bytes from "from" to before "to". The caller holds the file's lock. Returns 0 or an errno. */
static int wait_for_bytes(struct deferred *file, off_t from, off_t to)
{
    int error = 0;
    for (off_t page = from / page_bytes; error == 0 && page * page_bytes < to; page++)
        if (!is_here(file, (uint64_t)page))
            error = wait_for_page(file, (uint32_t)page, fuse_get_context()->pid);
    return error;
}

/* A page that is changed only in part needs its old content first. */
static int wait_for_page_around(struct deferred *file, off_t border)
{
    return border % page_bytes == 0 ? 0 : wait_for_bytes(file, border, border + 1);
}

static int read_bytes(const char *path, char *into, size_t length, off_t at, struct fuse_file_info *info)
{
    struct deferred *file = handle_of(info)->file;
    if (file != NULL) {
        pthread_mutex_lock(&file->lock);
        int error = wait_for_bytes(file, at, at + (off_t)length);
        pthread_mutex_unlock(&file->lock);
        if (error != 0)
            return -error;
    }
    int descriptor = borrow(handle_of(info));
    return give_back(handle_of(info), descriptor, descriptor < 0 ? -1 : pread(descriptor, into, length, at));
}

static int write_to(const struct handle *handle, const char *from, size_t length, off_t at)
{
    int descriptor = borrow(handle);
    return give_back(handle, descriptor, descriptor < 0 ? -1 : pwrite(descriptor, from, length, at));
}

static int write_bytes(const char *path, const char *from, size_t length, off_t at, struct fuse_file_info *info)
{
    struct deferred *file = handle_of(info)->file;
    if (file == NULL)
        return write_to(handle_of(info), from, length, at);
    pthread_mutex_lock(&file->lock);
    int result = -wait_for_page_around(file, at);
    if (result == 0)
        result = -wait_for_page_around(file, at + (off_t)length);
    if (result == 0)
        result = write_to(handle_of(info), from, length, at);
    if (result > 0) {
        mark_here(file, (uint64_t)at / page_bytes, (uint64_t)(at + result) / page_bytes);
        /* A full disk has cut the write within a missing page. A delivery would overwrite these bytes, so they do not count. */
        if ((at + result) % page_bytes != 0 && !is_here(file, (uint64_t)(at + result) / page_bytes))
            result = -ENOSPC;
    }
    pthread_mutex_unlock(&file->lock);
    return result;
}

/* The map is saved at once: otherwise the backup's pages could come back after a crash, in a new file of the same name. */
static int cut(int descriptor, struct deferred *file, off_t size)
{
    if (file == NULL)
        return result_of(ftruncate(descriptor, size));
    pthread_mutex_lock(&file->lock);
    int result = -wait_for_page_around(file, size);
    if (result == 0)
        result = result_of(ftruncate(descriptor, size));
    if (result == 0)
        forget_pages_from(file, size);
    pthread_mutex_unlock(&file->lock);
    save_file(file);
    return result;
}

static int truncate_file(const char *path, off_t size, struct fuse_file_info *info)
{
    int descriptor = info != NULL ? borrow(handle_of(info)) : openat(files_directory, real(path), O_WRONLY | O_CLOEXEC);
    if (descriptor < 0)
        return -errno;
    int result = cut(descriptor, info != NULL ? handle_of(info)->file : find_deferred(real(path)), size);
    if (info != NULL)
        give_back(handle_of(info), descriptor, 0);
    else
        close(descriptor);
    return result;
}

static int remove_file(const char *path)
{
    int result = find_deferred(real(path)) == NULL ? 0 : truncate_file(path, 0, NULL);
    return result != 0 ? result : result_of(unlinkat(files_directory, real(path), 0));
}

static int sync_file(const char *path, int data_only, struct fuse_file_info *info)
{
    const struct handle *handle = handle_of(info);
    if (handle->file != NULL)
        save_file(handle->file);
    int descriptor = borrow(handle);
    /* A file that was removed has nothing to lose. */
    if (descriptor < 0)
        return errno == ENOENT ? 0 : -errno;
    return give_back(handle, descriptor, data_only ? fdatasync(descriptor) : fsync(descriptor));
}

static int create_file(const char *path, mode_t mode, struct fuse_file_info *info)
{
    /* The kernel gives each write its position, and cuts a file with a call of its own. */
    int flags = info->flags & ~(O_APPEND | O_DIRECT | O_TRUNC);
    struct handle *handle = open_handle(real(path), flags, mode);
    if (handle == NULL)
        return -errno;
    handle->is_root = strcmp(path, "/") == 0;
    info->fh = (uintptr_t)handle;
    return 0;
}

static int open_entry(const char *path, struct fuse_file_info *info)
{
    return create_file(path, 0, info);
}

static int release(const char *path, struct fuse_file_info *info)
{
    close_handle(handle_of(info));
    return 0;
}

static int attributes(const char *path, struct stat *status, struct fuse_file_info *info)
{
    int result;
    if (info == NULL) {
        result = result_of(fstatat(files_directory, real(path), status, AT_SYMLINK_NOFOLLOW));
    } else {
        int descriptor = borrow(handle_of(info));
        result = give_back(handle_of(info), descriptor, descriptor < 0 ? -1 : fstat(descriptor, status));
    }
    /* tar takes a file without blocks for zeros, and does not read it. */
    if (result == 0)
        status->st_blocks = (status->st_size + 511) / 512;
    return result;
}

static int list(const char *path, void *into, fuse_fill_dir_t add, off_t at, struct fuse_file_info *info, enum fuse_readdir_flags flags)
{
    if (handle_of(info)->is_root)
        return add(into, "base", NULL, 0, 0) == 0 ? 0 : -ENOMEM;
    int descriptor = openat(handle_of(info)->descriptor, ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    DIR *directory = descriptor < 0 ? NULL : fdopendir(descriptor);
    int result = directory == NULL ? -errno : 0;
    while (result == 0) {
        errno = 0;
        const struct dirent *entry = readdir(directory);
        if (entry == NULL) {
            result = -errno;
            break;
        }
        result = add(into, entry->d_name, &(struct stat){.st_mode = DTTOIF(entry->d_type)}, 0, 0) == 0 ? 0 : -ENOMEM;
    }
    if (directory != NULL)
        closedir(directory);
    else if (descriptor >= 0)
        close(descriptor);
    return result;
}

static int make_directory(const char *path, mode_t mode)
{
    return result_of(mkdirat(files_directory, real(path), mode));
}

static int remove_directory(const char *path)
{
    return result_of(unlinkat(files_directory, real(path), AT_REMOVEDIR));
}

/* The map knows files by their paths. PostgreSQL renames neither a relation's file nor a database's directory. */
static int move(const char *from, const char *to, unsigned flags)
{
    struct stat status;
    if (fstatat(files_directory, real(from), &status, AT_SYMLINK_NOFOLLOW) != 0)
        return -errno;
    if (flags != 0 || S_ISDIR(status.st_mode) || find_deferred(real(from)) != NULL || find_deferred(real(to)) != NULL)
        return -EPERM;
    return result_of(renameat(files_directory, real(from), files_directory, real(to)));
}

/* Other modes would change pages without the map. */
static int allocate(const char *path, int mode, off_t at, off_t length, struct fuse_file_info *info)
{
    if (mode != 0)
        return -EOPNOTSUPP;
    int descriptor = borrow(handle_of(info));
    return give_back(handle_of(info), descriptor, descriptor < 0 ? -1 : fallocate(descriptor, 0, at, length));
}

static int space(const char *path, struct statvfs *status)
{
    return result_of(fstatvfs(files_directory, status));
}

/* The kernel must cache neither pages nor sizes: after the exchange, a file can be open both here and directly. */
static void *begin(struct fuse_conn_info *connection, struct fuse_config *config)
{
    connection->want &= ~(unsigned)(FUSE_CAP_ATOMIC_O_TRUNC | FUSE_CAP_READDIRPLUS);
    config->direct_io = 1;
    config->attr_timeout = config->entry_timeout = config->negative_timeout = 0;
    config->hard_remove = config->nullpath_ok = 1;
    return NULL;
}

const struct fuse_operations operations = {
    .init = begin,
    .getattr = attributes,
    .statfs = space,
    .open = open_entry,
    .create = create_file,
    .release = release,
    .read = read_bytes,
    .write = write_bytes,
    .fsync = sync_file,
    .truncate = truncate_file,
    .fallocate = allocate,
    .unlink = remove_file,
    .rename = move,
    .opendir = open_entry,
    .readdir = list,
    .fsyncdir = sync_file,
    .releasedir = release,
    .mkdir = make_directory,
    .rmdir = remove_directory,
};
