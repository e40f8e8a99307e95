/* Knows which pages are still missing, and keeps that knowledge durable. */
#include "fs.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

_Static_assert(sizeof(struct map_block) == MAP_BLOCK_BYTES, "a block of the map is one sector");

int files_directory;
uint32_t page_bytes;
struct deferred *deferred_files;
uint32_t deferred_count;

static int map_file;
static struct map_block *whole_map;
/* The map is durable if both are equal. */
static atomic_ullong map_writes, synced_map_writes;

static uint32_t crc32c(const void *bytes, size_t length)
{
    /* The first call comes before any thread is started. */
    static uint32_t table[256];
    if (table[1] == 0) {
        for (uint32_t index = 0; index < 256; index++) {
            uint32_t value = index;
            for (int bit = 0; bit < 8; bit++)
                value = (value >> 1) ^ (value & 1 ? 0x82f63b78 : 0);
            table[index] = value;
        }
    }
    uint32_t crc = UINT32_MAX;
    for (size_t at = 0; at < length; at++)
        crc = (crc >> 8) ^ table[(crc ^ ((const uint8_t *)bytes)[at]) & 0xff];
    return ~crc;
}

static uint32_t checksum_of(const struct map_block *block)
{
    return crc32c((const char *)block + sizeof block->checksum, sizeof *block - sizeof block->checksum);
}

static size_t blocks_of(const struct deferred *file)
{
    return ((size_t)file->pages + PAGES_IN_MAP_BLOCK - 1) / PAGES_IN_MAP_BLOCK;
}

/* Without the map nobody can tell a missing page from a page of zeros, or from one that the server has written. */
__attribute__((noreturn)) static void refuse(const char *name, const char *why)
{
    die("the file '%s' says which pages are missing, and %s. Nothing is mounted: restore again", name, why);
}

/* Returns the content of a file with a zero byte after it. */
static char *read_whole(const char *name, size_t *length)
{
    struct stat status;
    int file = open(name, O_RDONLY | O_CLOEXEC);
    if (file < 0 || fstat(file, &status) != 0)
        refuse(name, errno == ENOENT ? "it is lost" : strerror(errno));
    char *content = malloc((size_t)status.st_size + 1);
    if (content == NULL)
        die("there is no memory for the file '%s'", name);
    for (*length = 0; *length < (size_t)status.st_size;) {
        ssize_t done = read(file, content + *length, (size_t)status.st_size - *length);
        if (done <= 0)
            refuse(name, "it cannot be read");
        *length += (size_t)done;
    }
    content[*length] = '\0';
    close(file);
    return content;
}

/* Returns the number of blocks that the files have in the map. The paths point into the list. */
static size_t parse_list(char *list)
{
    char *rest;
    const char *header = strtok_r(list, "\n", &rest);
    if (header == NULL || sscanf(header, "tidemark-filling 1 %*s %" SCNu32 " %" SCNu32, &page_bytes, &deferred_count) != 2)
        refuse("list", "it is of another version");
    deferred_files = calloc((size_t)deferred_count + 1, sizeof *deferred_files);
    if (deferred_files == NULL)
        die("there is no memory for %" PRIu32 " files", deferred_count);
    size_t blocks = 0;
    for (struct deferred *file = deferred_files; file < deferred_files + deferred_count; file++) {
        char *line = strtok_r(NULL, "\n", &rest);
        if (line != NULL)
            file->pages = (uint32_t)strtoul(line, &line, 10);
        if (line == NULL || *line != ' ')
            refuse("list", "it is damaged");
        file->path = line + 1;
        file->map = whole_map + blocks;
        blocks += blocks_of(file);
    }
    return blocks;
}

/* The server may have cut or removed the file just before a crash. */
static void compare_with_disk(struct deferred *file)
{
    struct stat status;
    if (fstatat(files_directory, file->path, &status, 0) == 0)
        forget_pages_from(file, status.st_size);
    else if (errno == ENOENT)
        forget_pages_from(file, 0);
    else
        die("cannot look at base/%s: %s", file->path, strerror(errno));
}

void load_map(void)
{
    size_t list_bytes, map_bytes;
    char *list = read_whole("list", &list_bytes);
    uint32_t checksum_of_list = crc32c(list, list_bytes);
    whole_map = (struct map_block *)(void *)read_whole("map", &map_bytes);
    /* The first block belongs to no file, so that the list is checked even if it is empty. */
    size_t blocks = map_bytes / MAP_BLOCK_BYTES;
    if (blocks == 0)
        refuse("map", "it is damaged");
    for (size_t number = 0; number < blocks; number++) {
        if (whole_map[number].checksum != checksum_of(&whole_map[number]) || whole_map[number].number != number)
            refuse("map", "it is damaged");
        if (whole_map[number].checksum_of_list != checksum_of_list)
            refuse("list", "it is damaged");
    }
    whole_map++;
    if (parse_list(list) + 1 != blocks)
        refuse("map", "it is damaged");

    files_directory = open("base", O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
    map_file = open("map", O_WRONLY | O_CLOEXEC);
    /* A killed process may have written the map without syncing it. */
    if (files_directory < 0 || map_file < 0 || fdatasync(map_file) != 0)
        die("cannot open the files of the filling: %s", strerror(errno));
    for (struct deferred *file = deferred_files; file < deferred_files + deferred_count; file++) {
        pthread_mutex_init(&file->saving, NULL);
        pthread_mutex_init(&file->lock, NULL);
        pthread_cond_init(&file->changed, NULL);
        file->is_saved = true;
        file->missing = file->pages;
        for (size_t block = 0; block < blocks_of(file); block++)
            for (size_t at = 0; at < sizeof file->map->here; at++)
                file->missing -= (uint32_t)__builtin_popcount(file->map[block].here[at]);
        if (file->missing > 0)
            compare_with_disk(file);
    }
    save_all();
}

static int compare_path(const void *path, const void *file)
{
    return strcmp(path, ((const struct deferred *)file)->path);
}

struct deferred *find_deferred(const char *path)
{
    return bsearch(path, deferred_files, deferred_count, sizeof *deferred_files, compare_path);
}

bool is_here(const struct deferred *file, uint64_t page)
{
    return page >= file->pages || (file->map[page / PAGES_IN_MAP_BLOCK].here[page % PAGES_IN_MAP_BLOCK / 8] >> (page % 8) & 1);
}

void mark_here(struct deferred *file, uint64_t first, uint64_t end)
{
    for (uint64_t page = first; page < end && page < file->pages; page++) {
        if (!is_here(file, page)) {
            file->map[page / PAGES_IN_MAP_BLOCK].here[page % PAGES_IN_MAP_BLOCK / 8] |= (uint8_t)(1 << page % 8);
            file->missing--;
            file->is_saved = false;
        }
    }
    if (file->waiters != NULL)
        pthread_cond_broadcast(&file->changed);
}

void forget_pages_from(struct deferred *file, off_t size)
{
    mark_here(file, ((uint64_t)size + page_bytes - 1) / page_bytes, file->pages);
}

/* After a failed fsync the kernel may have dropped the pages. So this process ends, and the server recovers from the last saved map. */
static void sync_pages(const struct deferred *file)
{
    int pages = openat(files_directory, file->path, O_RDONLY | O_CLOEXEC);
    /* The server's sessions may have taken all descriptors for a moment. */
    while (pages < 0 && (errno == EMFILE || errno == ENFILE)) {
        pause_for(100);
        pages = openat(files_directory, file->path, O_RDONLY | O_CLOEXEC);
    }
    if (pages < 0 ? errno != ENOENT : fdatasync(pages) != 0)
        die("cannot sync base/%s: %s", file->path, strerror(errno));
    if (pages >= 0)
        close(pages);
}

/* Returns true if the written map has all pages of the file. */
static bool write_map(struct deferred *file)
{
    size_t bytes = blocks_of(file) * MAP_BLOCK_BYTES;
    struct map_block *copy = NULL;
    pthread_mutex_lock(&file->saving);
    pthread_mutex_lock(&file->lock);
    bool is_complete = file->missing == 0;
    if (!file->is_saved) {
        if ((copy = malloc(bytes)) == NULL)
            die("there is no memory to save the map");
        memcpy(copy, file->map, bytes);
        file->is_saved = true;
    }
    pthread_mutex_unlock(&file->lock);
    if (copy != NULL) {
        sync_pages(file);
        for (size_t block = 0; block < blocks_of(file); block++)
            copy[block].checksum = checksum_of(&copy[block]);
        if (pwrite(map_file, copy, bytes, (off_t)copy->number * MAP_BLOCK_BYTES) != (ssize_t)bytes)
            die("cannot write the map: %s", strerror(errno));
        map_writes++;
        free(copy);
    }
    pthread_mutex_unlock(&file->saving);
    return is_complete;
}

static void sync_map(void)
{
    unsigned long long writes = map_writes;
    if (writes == synced_map_writes)
        return;
    if (fdatasync(map_file) != 0)
        die("cannot sync the map: %s", strerror(errno));
    synced_map_writes = writes;
}

void save_file(struct deferred *file)
{
    write_map(file);
    sync_map();
}

bool save_all(void)
{
    bool is_complete = true;
    for (uint32_t index = 0; index < deferred_count; index++)
        is_complete &= write_map(&deferred_files[index]);
    sync_map();
    return is_complete;
}

int reserve_room(void)
{
    for (const struct deferred *file = deferred_files; file < deferred_files + deferred_count; file++) {
        int pages = openat(files_directory, file->path, O_WRONLY | O_CLOEXEC);
        if (pages < 0 || fallocate(pages, FALLOC_FL_KEEP_SIZE, 0, (off_t)file->pages * page_bytes) != 0)
            return errno;
        close(pages);
    }
    return 0;
}
