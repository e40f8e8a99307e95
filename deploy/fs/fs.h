/* Declarations that the source files of tidemark-fs share. docs/internals/instant.md describes the files, the messages and the rules. */
#ifndef TIDEMARK_FS_H
#define TIDEMARK_FS_H

/* The build sets 312 where libfuse has that version. */
#ifndef FUSE_USE_VERSION
#define FUSE_USE_VERSION 31
#endif

#include <fuse.h>
#include <pthread.h>
#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

enum { MAP_BLOCK_BYTES = 512, PAGES_IN_MAP_BLOCK = 4000 };

/* A disk writes such a block whole or not at all. A set bit means that the file on the disk has the page, or that nobody needs it any more. */
struct map_block {
    uint32_t checksum;
    uint32_t number;
    uint32_t checksum_of_list;
    uint8_t here[PAGES_IN_MAP_BLOCK / 8];
};

/* A thread that waits for a page. */
struct waiter {
    uint32_t page;
    int error;
    struct waiter *next;
};

/* A file that the restore has made without its pages. */
struct deferred {
    const char *path;
    uint32_t pages;
    struct map_block *map;
    /* Held while the map is saved, so that an older state never overwrites a newer one. It is taken before "lock". */
    pthread_mutex_t saving;
    /* Guards the map and the fields below. It is held from a write to the file until the map says so. */
    pthread_mutex_t lock;
    pthread_cond_t changed;
    uint32_t missing;
    bool is_saved;
    struct waiter *waiters;
};

/* process.c */
__attribute__((format(printf, 1, 2))) void report(const char *format, ...);
__attribute__((format(printf, 1, 2), noreturn)) void die(const char *format, ...);
void start_thread(void *(*run)(void *), void *argument);
void pause_for(int milliseconds);

/* map.c */
extern int files_directory;
extern uint32_t page_bytes;
extern struct deferred *deferred_files;
extern uint32_t deferred_count;
void load_map(void);
struct deferred *find_deferred(const char *path);
/* The caller of these three holds the file's lock. */
bool is_here(const struct deferred *file, uint64_t page);
void mark_here(struct deferred *file, uint64_t first, uint64_t end);
void forget_pages_from(struct deferred *file, off_t size);
/* Makes the pages of one file durable, and then its map. */
void save_file(struct deferred *file);
/* Does the same for all files. Returns true if no page is missing any more. */
bool save_all(void);
/* Takes the room of all missing pages on the disk. Returns 0 or an errno. */
int reserve_room(void);

/* delivery.c */
void listen_for_deliveries(void);
/* Waits until a page is here. The caller holds the file's lock, which is released meanwhile. Returns 0 or an errno. */
int wait_for_page(struct deferred *file, uint32_t page, pid_t reader);

/* handles.c */
/* A file or a directory that a process has opened through the mount. */
struct handle {
    /* -1 if the file is opened anew for each call. The next three fields say how. */
    int descriptor;
    char *path;
    int flags;
    ino_t inode;
    /* NULL for an ordinary file, and for a directory. */
    struct deferred *file;
    bool is_root;
};
/* Returns NULL, and sets errno, if the file cannot be opened. */
struct handle *open_handle(const char *path, int flags, mode_t mode);
void close_handle(struct handle *handle);
/* Returns a descriptor for one call, or -1 with errno. */
int borrow(const struct handle *handle);
/* Ends that call. Returns its result, or the negative errno. */
int give_back(const struct handle *handle, int descriptor, long returned);

/* operations.c */
extern const struct fuse_operations operations;

/* server.c */
bool server_runs(void);
/* Stops it in immediate mode, and waits. Returns false if it did not run. */
bool stop_server(void);
bool is_being_killed(pid_t process);

#endif
