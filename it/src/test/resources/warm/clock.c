/*
 * Lets days pass for the programs that preload this library. The file in TEST_CLOCK holds the jumps of the clock, and the test adds to it
 * while they run. The times of files are translated too, so a file that was written before a jump is old afterwards.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

#define NANOS 1000000000LL
#define REAL(name) ({ static __typeof__(name) *found; if (!found) found = dlsym(RTLD_NEXT, #name); found; })

/* From the real time "nanos" on, the clock is ahead by "seconds". */
static const volatile struct {
    int64_t count;
    struct { int64_t nanos, seconds; } jump[];
} *table;

__attribute__((constructor)) static void begin(void) {
    const char *name = getenv("TEST_CLOCK");
    int file = name ? open(name, O_RDONLY) : -1;
    if (file >= 0) {
        void *mapped = mmap(NULL, 4096, PROT_READ, MAP_SHARED, file, 0);
        table = mapped == MAP_FAILED ? NULL : mapped;
        close(file);
    }
}

static int64_t shown(int64_t seconds, int64_t nanos) {
    for (int64_t i = table ? table->count : 0; i-- > 0;)
        if (seconds * NANOS + nanos >= table->jump[i].nanos) return seconds + table->jump[i].seconds;
    return seconds;
}

static int64_t real(int64_t seconds, int64_t nanos) {
    for (int64_t i = table ? table->count : 0; i-- > 0;)
        if ((seconds - table->jump[i].seconds) * NANOS + nanos >= table->jump[i].nanos) return seconds - table->jump[i].seconds;
    return seconds;
}

#define SHOW(time) ((time).tv_sec = shown((time).tv_sec, (time).tv_nsec))

int clock_gettime(clockid_t clock, struct timespec *now) {
    int result = REAL(clock_gettime)(clock, now);
    if (result == 0 && (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE)) SHOW(*now);
    return result;
}

int gettimeofday(struct timeval *result, void *zone) {
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    TIMESPEC_TO_TIMEVAL(result, &now);
    return 0;
}

time_t time(time_t *result) {
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    if (result) *result = now.tv_sec;
    return now.tv_sec;
}

int fstatat64(int directory, const char *path, struct stat64 *found, int flags) {
    int result = REAL(fstatat64)(directory, path, found, flags);
    if (result == 0) SHOW(found->st_atim), SHOW(found->st_mtim), SHOW(found->st_ctim);
    return result;
}

/* Programs that were built for an older C library call the names with an x. */
#define STAT(name, old, type, subject, directory, path, flags) \
    int name(subject, struct type *found) { return fstatat64(directory, path, (struct stat64 *) found, flags); } \
    int old(int version, subject, struct type *found) { return fstatat64(directory, path, (struct stat64 *) found, flags); }

STAT(stat, __xstat, stat, const char *path, AT_FDCWD, path, 0)
STAT(stat64, __xstat64, stat64, const char *path, AT_FDCWD, path, 0)
STAT(lstat, __lxstat, stat, const char *path, AT_FDCWD, path, AT_SYMLINK_NOFOLLOW)
STAT(lstat64, __lxstat64, stat64, const char *path, AT_FDCWD, path, AT_SYMLINK_NOFOLLOW)
STAT(fstat, __fxstat, stat, int file, file, "", AT_EMPTY_PATH)
STAT(fstat64, __fxstat64, stat64, int file, file, "", AT_EMPTY_PATH)

int statx(int directory, const char *path, int flags, unsigned mask, struct statx *found) {
    int result = REAL(statx)(directory, path, flags, mask, found);
    if (result == 0) SHOW(found->stx_atime), SHOW(found->stx_mtime), SHOW(found->stx_ctime), SHOW(found->stx_btime);
    return result;
}

#define STORED(type, nanos) \
    struct type stored[2]; \
    for (int i = 0; times && i < 2; i++) stored[i] = times[i], stored[i].tv_sec = real(times[i].tv_sec, times[i].nanos)

int futimens(int file, const struct timespec times[2]) {
    STORED(timespec, tv_nsec);
    return REAL(futimens)(file, times ? stored : NULL);
}

int utimensat(int directory, const char *path, const struct timespec times[2], int flags) {
    STORED(timespec, tv_nsec);
    return REAL(utimensat)(directory, path, times ? stored : NULL, flags);
}

int utimes(const char *path, const struct timeval times[2]) {
    STORED(timeval, tv_usec * 1000);
    return REAL(utimes)(path, times ? stored : NULL);
}

int lutimes(const char *path, const struct timeval times[2]) {
    STORED(timeval, tv_usec * 1000);
    return REAL(lutimes)(path, times ? stored : NULL);
}
