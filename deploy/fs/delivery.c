/* Asks the filler for pages, and writes those that it delivers. The filler is the Java process that has the keys. */
#include "fs.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <time.h>
#include <unistd.h>

enum { MOST_BYTES = 1 << 20, TICK_MILLISECONDS = 100, TICKS_BETWEEN_REQUESTS = 20 };

enum kind {
    /* From now on this connection gets the requests for pages. */
    LISTEN = 'L',
    /* "count" pages follow. */
    PAGES = 'P',
    /* The answer has one byte for each of "count" pages, which is 1 if the page is here. */
    WHICH_ARE_HERE = 'H',
    /* The page cannot be had now. "count" is the errno for the threads that wait for it. */
    FAILED = 'F'
};

struct message {
    uint32_t kind, file, page, count;
};

static pthread_mutex_t listener_lock = PTHREAD_MUTEX_INITIALIZER;
static int listener = -1;

static bool request(const struct deferred *file, uint32_t page)
{
    uint32_t wanted[] = {(uint32_t)(file - deferred_files), page};
    pthread_mutex_lock(&listener_lock);
    bool is_sent = listener >= 0 && send(listener, wanted, sizeof wanted, MSG_DONTWAIT | MSG_NOSIGNAL) == sizeof wanted;
    pthread_mutex_unlock(&listener_lock);
    return is_sent;
}

static bool wait_one_tick(struct deferred *file)
{
    struct timespec until;
    clock_gettime(CLOCK_REALTIME, &until);
    until.tv_nsec += TICK_MILLISECONDS * 1000000L;
    until.tv_sec += until.tv_nsec / 1000000000;
    until.tv_nsec %= 1000000000;
    return pthread_cond_timedwait(&file->changed, &file->lock, &until) == ETIMEDOUT;
}

int wait_for_page(struct deferred *file, uint32_t page, pid_t reader)
{
    struct waiter self = {page, 0, file->waiters};
    file->waiters = &self;
    /* The request is repeated, because the filler that got it may have been killed. */
    for (int ticks_left = 0; !is_here(file, page) && self.error == 0;) {
        if (ticks_left == 0)
            ticks_left = request(file, page) ? TICKS_BETWEEN_REQUESTS : 1;
        if (wait_one_tick(file)) {
            ticks_left--;
            if (is_being_killed(reader))
                self.error = EINTR;
        }
    }
    struct waiter **link = &file->waiters;
    while (*link != &self)
        link = &(*link)->next;
    *link = self.next;
    return is_here(file, page) ? 0 : self.error;
}

/* Writes only the pages that are missing: one that is here may be newer. The caller holds the file's lock. Returns 0 or an errno. */
static int write_missing(struct deferred *file, uint32_t first, uint32_t count, const char *pages)
{
    int target = -1, error = 0;
    for (uint32_t done = 0, end = 0; done < count && error == 0; done = end) {
        for (end = done; end < count && is_here(file, first + end) == is_here(file, first + done);)
            end++;
        if (is_here(file, first + done))
            continue;
        size_t length = (size_t)(end - done) * page_bytes;
        off_t at = (off_t)(first + done) * page_bytes;
        /* O_DIRECT would be cheaper, but the server reads and writes the neighbouring pages through the cache. */
        if (target < 0)
            target = openat(files_directory, file->path, O_WRONLY | O_CLOEXEC);
        ssize_t written = target < 0 ? -1 : pwrite(target, pages + (size_t)done * page_bytes, length, at);
        if (written == (ssize_t)length)
            mark_here(file, first + done, first + end);
        else
            error = written < 0 ? errno : ENOSPC;
    }
    if (target >= 0)
        close(target);
    return error;
}

/* Returns the length of the answer, which it puts into the buffer. */
static size_t answer(const struct message *message, char *buffer)
{
    struct deferred *file = &deferred_files[message->file];
    uint32_t error = 0;
    pthread_mutex_lock(&file->lock);
    if (message->kind == PAGES) {
        error = (uint32_t)write_missing(file, message->page, message->count, buffer);
    } else if (message->kind == WHICH_ARE_HERE) {
        for (uint32_t index = 0; index < message->count; index++)
            buffer[index] = is_here(file, message->page + index);
    } else {
        for (struct waiter *waiter = file->waiters; waiter != NULL; waiter = waiter->next)
            if (waiter->page == message->page)
                waiter->error = (int)message->count;
        pthread_cond_broadcast(&file->changed);
    }
    pthread_mutex_unlock(&file->lock);
    if (message->kind == WHICH_ARE_HERE)
        return message->count;
    memcpy(buffer, &error, sizeof error);
    return sizeof error;
}

static bool is_valid(const struct message *message)
{
    if (message->file >= deferred_count || message->page >= deferred_files[message->file].pages || message->count == 0)
        return false;
    bool is_within = message->count <= deferred_files[message->file].pages - message->page;
    switch (message->kind) {
    case PAGES:
        return is_within && message->count <= MOST_BYTES / page_bytes;
    case WHICH_ARE_HERE:
        return is_within && message->count <= MOST_BYTES;
    default:
        return message->kind == FAILED && (message->count == EIO || message->count == ENOSPC);
    }
}

static bool receive(int connection, void *into, size_t length)
{
    for (size_t done = 0; done < length;) {
        ssize_t got = recv(connection, (char *)into + done, length - done, MSG_WAITALL);
        if (got == 0 || (got < 0 && errno != EINTR))
            return false;
        done += got > 0 ? (size_t)got : 0;
    }
    return true;
}

/* An earlier filler ends when its connection is closed. */
static void replace_listener(int connection)
{
    pthread_mutex_lock(&listener_lock);
    if (listener >= 0)
        close(listener);
    listener = connection;
    pthread_mutex_unlock(&listener_lock);
}

static void *serve(void *argument)
{
    int connection = (int)(intptr_t)argument;
    char *buffer = malloc(MOST_BYTES);
    struct message message;
    while (buffer != NULL && receive(connection, &message, sizeof message)) {
        if (message.kind == LISTEN) {
            replace_listener(connection);
            free(buffer);
            return NULL;
        }
        if (!is_valid(&message) || (message.kind == PAGES && !receive(connection, buffer, (size_t)message.count * page_bytes)))
            break;
        size_t length = answer(&message, buffer);
        if (send(connection, buffer, length, MSG_NOSIGNAL) != (ssize_t)length)
            break;
    }
    free(buffer);
    close(connection);
    return NULL;
}

static void *accept_connections(void *argument)
{
    for (;;) {
        int connection = accept4((int)(intptr_t)argument, NULL, NULL, SOCK_CLOEXEC);
        if (connection >= 0)
            start_thread(serve, (void *)(intptr_t)connection);
        else
            pause_for(TICK_MILLISECONDS);
    }
    return NULL;
}

void listen_for_deliveries(void)
{
    /* The path is relative, because a socket's path has at most 107 bytes. Only the owner can enter this directory. */
    struct sockaddr_un address = {AF_UNIX, "socket"};
    int server = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
    unlink(address.sun_path);
    if (server < 0 || bind(server, (struct sockaddr *)&address, sizeof address) != 0 || listen(server, SOMAXCONN) != 0)
        die("cannot make the socket for the filler: %s", strerror(errno));
    start_thread(accept_connections, (void *)(intptr_t)server);
}
