/* The file system of an instant recovery. It has no keys and no network. Its working directory is tidemark.filling in the data directory.
 *
 *     tidemark-fs serve PROGRAM ARGUMENT...    mounts, and runs this filler until the filling has ended. Closes its output when it has mounted
 *     tidemark-fs reserve                      takes the room of the missing pages; ends with 3 if the disk cannot reserve room
 *     tidemark-fs stop-server                  stops PostgreSQL in immediate mode
 *     tidemark-fs try DIRECTORY                mounts on an empty directory and unmounts, to see that this user may
 */
#include "fs.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/vfs.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

enum { USAGE = 2, NOT_SUPPORTED = 3, SAVE_MILLISECONDS = 500, LONGEST_PAUSE_SECONDS = 16 };

static struct fuse *mounted;
/* The directory that the mount hides. */
static int mount_point;
static atomic_int filler;
static atomic_bool is_stopping, is_exchanged;

/* Only one process may serve a filling. Other commands test the lock for a moment, so it is tried several times. */
static void take_lock(void)
{
    int file = open("lock", O_RDWR | O_CREAT | O_CLOEXEC, 0600);
    if (file < 0)
        die("cannot open the lock: %s", strerror(errno));
    for (int tries = 0; fcntl(file, F_SETLK, &(struct flock){.l_type = F_WRLCK}) != 0; tries++) {
        if (tries == 20)
            die("another process serves this filling");
        pause_for(100);
    }
    /* The width is fixed, so that the number overwrites an earlier one even on a full disk. */
    dprintf(file, "%10d\n", (int)getpid());
}

static void mount_at(char *name, const char *directory)
{
    char *words[] = {name, "-ofsname=tidemark,subtype=tidemark"};
    struct fuse_args arguments = FUSE_ARGS_INIT(2, words);
    mounted = fuse_new(&arguments, &operations, sizeof operations, NULL);
    if (mounted == NULL || fuse_mount(mounted, directory) != 0)
        die("cannot mount on '%s'", directory);
}

static void answer_requests(void)
{
#if FUSE_USE_VERSION >= 312
    /* Each read that waits for the store has a thread. By default there would be only ten. */
    struct fuse_loop_config *config = fuse_loop_cfg_create();
    fuse_loop_cfg_set_max_threads(config, 100000);
    fuse_loop_cfg_set_idle_threads(config, 64);
    fuse_loop_mt(mounted, config);
#else
    fuse_loop_mt(mounted, 0);
#endif
}

static void sync_directory(const char *path)
{
    int directory = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (directory < 0 || fsync(directory) != 0)
        die("cannot sync the directory '%s': %s", path, strerror(errno));
    close(directory);
}

static bool is_own_link(const char *path)
{
    static const char own[] = "tidemark.filling/mount/base";
    char target[sizeof own];
    return readlink(path, target, sizeof target) == sizeof own - 1 && memcmp(target, own, sizeof own - 1) == 0;
}

/* pg_rewind copies this directory to another server, whose own files are newer than these. */
static void require_own_link(void)
{
    if (!is_own_link("../base"))
        die("base is not the link of this filling, so its server and its files are left alone");
}

/* Puts the real directory in the place of the link, in one step. Files that are open go on through this process. */
static void exchange(void)
{
    require_own_link();
    if (renameat2(AT_FDCWD, "base", AT_FDCWD, "../base", RENAME_EXCHANGE) != 0)
        die("cannot put the filled directory in its place: %s", strerror(errno));
    sync_directory("..");
    sync_directory(".");
    /* A process that has just read the old link finds the files this way, even when the mount is gone. */
    if (unlinkat(mount_point, "base", 0) != 0 || symlinkat("../../base", mount_point, "base") != 0)
        report("cannot replace the guard in the mount point: %s", strerror(errno));
    is_exchanged = true;
    report("all pages are here, and the data directory is an ordinary one");
}

static void *save_until_complete(void *unused)
{
    while (!save_all())
        pause_for(SAVE_MILLISECONDS);
    exchange();
    return NULL;
}

/* Returns true if the program has ended with 0. */
static bool run(char **program, atomic_int *running)
{
    posix_spawnattr_t attributes;
    sigset_t none, all;
    sigemptyset(&none);
    sigfillset(&all);
    posix_spawnattr_init(&attributes);
    posix_spawnattr_setsigmask(&attributes, &none);
    posix_spawnattr_setsigdefault(&attributes, &all);
    posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF);
    pid_t child;
    int status = -1, error = posix_spawnp(&child, program[0], NULL, &attributes, program, environ);
    posix_spawnattr_destroy(&attributes);
    if (error != 0) {
        report("cannot start %s: %s", program[0], strerror(error));
        return false;
    }
    *running = child;
    while (waitpid(child, &status, 0) < 0 && errno == EINTR)
        continue;
    *running = 0;
    return status == 0;
}

static void *keep_filler_running(void *program)
{
    for (int pause = 0; !is_stopping; pause = pause == 0 ? 1 : pause < LONGEST_PAUSE_SECONDS ? pause * 2 : pause) {
        time_t begun = time(NULL);
        /* The filler ends with 0 after it has removed the files of the filling. */
        if (run(program, &filler) || (is_exchanged && access("filling.json", F_OK) != 0) || is_stopping)
            break;
        if (time(NULL) - begun > 60)
            pause = 0;
        report("the filler has ended, and starts again in %d s. Reads of missing pages wait", pause);
        pause_for(pause * 1000);
    }
    return NULL;
}

/* When the host shuts down, the server may get its signal at the same time, and still needs its files for the last checkpoint. */
static void *stop_at_signal(void *signals)
{
    int signal;
    sigwait(signals, &signal);
    while (server_runs())
        pause_for(100);
    is_stopping = true;
    pid_t child = filler;
    if (child > 0)
        kill(child, SIGTERM);
    if (!is_exchanged)
        save_all();
    fuse_unmount(mounted);
    _exit(0);
}

/* A file system that was killed leaves its mount behind. */
static void detach_dead_mount(void)
{
    struct statfs status;
    atomic_int unused;
    while (statfs("mount", &status) != 0 && errno == ENOTCONN)
        if (!run((char *[]){"fusermount3", "-u", "-z", "mount", NULL}, &unused))
            die("cannot remove the dead mount");
}

/* Some file systems, such as NFS, cannot exchange two names. The filling could never end there. */
static int try_in(char *name, const char *directory)
{
    int trial = open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    bool is_possible = mkdirat(trial, "one", 0700) == 0 && symlinkat("one", trial, "other") == 0 &&
                       renameat2(trial, "one", trial, "other", RENAME_EXCHANGE) == 0;
    int error = errno;
    unlinkat(trial, is_possible ? "one" : "other", 0);
    unlinkat(trial, is_possible ? "other" : "one", AT_REMOVEDIR);
    if (!is_possible)
        die("this disk cannot exchange a link and a directory: %s", strerror(error));
    mount_at(name, directory);
    fuse_unmount(mounted);
    return 0;
}

static int serve(char *name, char **program)
{
    static sigset_t signals;
    struct rlimit descriptors;
    signal(SIGHUP, SIG_IGN);
    signal(SIGPIPE, SIG_IGN);
    sigemptyset(&signals);
    sigaddset(&signals, SIGTERM);
    sigaddset(&signals, SIGINT);
    pthread_sigmask(SIG_BLOCK, &signals, NULL);
    /* Files that this process keeps open are a little faster to use. */
    if (getrlimit(RLIMIT_NOFILE, &descriptors) == 0)
        setrlimit(RLIMIT_NOFILE, &(struct rlimit){descriptors.rlim_max, descriptors.rlim_max});

    take_lock();
    require_own_link();
    /* A file system that has died has lost the pages that were not synced. A server that went on would never replay them. */
    if (stop_server())
        report("PostgreSQL was running without its files, and is stopped in immediate mode");
    detach_dead_mount();
    load_map();
    if ((mount_point = open("mount", O_RDONLY | O_DIRECTORY | O_CLOEXEC)) < 0)
        die("cannot open the mount point: %s", strerror(errno));
    listen_for_deliveries();
    mount_at(name, "mount");
    /* The kernel has applied the mask of the server, which never allows more than this. */
    umask(027);
    dprintf(STDOUT_FILENO, "mounted\n");
    dup2(STDERR_FILENO, STDOUT_FILENO);

    pthread_t keeper;
    if (pthread_create(&keeper, NULL, keep_filler_running, program) != 0)
        die("cannot start a thread");
    start_thread(stop_at_signal, &signals);
    start_thread(save_until_complete, NULL);
    answer_requests();
    if (is_stopping)
        pause();
    if (!is_exchanged) {
        save_all();
        die("the file system was unmounted before the filling has ended");
    }
    pthread_join(keeper, NULL);
    return 0;
}

int main(int count, char **words)
{
    if (count > 2 && strcmp(words[1], "serve") == 0)
        return serve(words[0], words + 2);
    if (count == 2 && strcmp(words[1], "reserve") == 0) {
        load_map();
        int error = reserve_room();
        if (error != 0 && error != EOPNOTSUPP)
            die("cannot reserve the room for the files: %s", strerror(error));
        return error == 0 ? 0 : NOT_SUPPORTED;
    }
    if (count == 2 && strcmp(words[1], "stop-server") == 0) {
        /* A copy is also discarded after the exchange, and after its files were removed. */
        if (!is_own_link("base") && access("../base", F_OK) == 0)
            require_own_link();
        stop_server();
        return 0;
    }
    if (count == 3 && strcmp(words[1], "try") == 0)
        return try_in(words[0], words[2]);
    dprintf(STDERR_FILENO, "usage: tidemark-fs serve PROGRAM ARGUMENT... | reserve | stop-server | try DIRECTORY\n");
    return USAGE;
}
