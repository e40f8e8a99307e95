/* Sends the work of archive_command or restore_command to this user's daemon, and passes on its answer.
 *
 *     tidemark-client ARGUMENT...                    ends with 100 + the daemon's exit code, 205, 206, or 120 if there is no answer
 *     tidemark-client --start PROGRAM ARGUMENT...    starts a daemon and ends with 0 when it runs
 *
 * docs/operate/daemon.md describes the protocol. The launcher (bin/tidemark) runs this program and turns its exit code into the final one. */
#include "client.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

/* Time limits in milliseconds. Tests compile the client with shorter ones. */
#ifndef FIRST_LINE_WITHIN
#define FIRST_LINE_WITHIN 3000
#endif
#ifndef NEXT_LINE_WITHIN
#define NEXT_LINE_WITHIN 10000
#endif
#ifndef LAST_LINE_WITHIN
#define LAST_LINE_WITHIN 600000
#endif

enum { REQUEST_LIMIT = 1 << 20, LINE_LIMIT = 1 << 16, NOT_THE_LAST_LINE = -1 };

static long long milliseconds(void)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec * 1000LL + now.tv_nsec / 1000000;
}

/* Waits until the descriptor can be read or written. False once the deadline has passed. */
static bool ready(int descriptor, short events, long long deadline)
{
    for (;;) {
        struct pollfd waiting = {.fd = descriptor, .events = events};
        long long left = deadline - milliseconds();
        if (left <= 0)
            return false;
        int found = poll(&waiting, 1, (int)left);
        if (found > 0)
            return true;
        if (found < 0 && errno != EINTR)
            return false;
    }
}

/* Connects to the daemon. Returns -1 if none listens there or the one that does belongs to another user. */
static int connect_to(const struct sockaddr_un *place)
{
    int connection = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (connection < 0)
        return -1;
    /* If too many callers are waiting, connect waits too. This is its time limit. */
    struct timeval limit = {.tv_sec = FIRST_LINE_WITHIN / 1000, .tv_usec = FIRST_LINE_WITHIN % 1000 * 1000};
    struct ucred peer;
    socklen_t size = sizeof peer;
    if (setsockopt(connection, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof limit) == 0 &&
        connect(connection, (const struct sockaddr *)place, sizeof *place) == 0 &&
        getsockopt(connection, SOL_SOCKET, SO_PEERCRED, &peer, &size) == 0 && peer.uid == geteuid())
        return connection;
    close(connection);
    return -1;
}

static bool send_all(int connection, const char *text, size_t length, long long deadline)
{
    while (length > 0) {
        ssize_t sent = send(connection, text, length, MSG_DONTWAIT | MSG_NOSIGNAL);
        if (sent >= 0) {
            text += sent;
            length -= (size_t)sent;
        } else if ((errno != EAGAIN && errno != EINTR) || !ready(connection, POLLOUT, deadline)) {
            return false;
        }
    }
    return shutdown(connection, SHUT_WR) == 0;
}

/* Writes a message. If nobody reads the output, all later messages are dropped, and the exit code still counts. */
static void pass_on(int descriptor, const char *text, size_t length)
{
    long long deadline = milliseconds() + FIRST_LINE_WITHIN;
    while (length > 0 && ready(descriptor, POLLOUT, deadline)) {
        /* A pipe that is ready accepts this many bytes without blocking. */
        ssize_t written = write(descriptor, text, length < PIPE_BUF ? length : PIPE_BUF);
        if (written > 0) {
            text += written;
            length -= (size_t)written;
        } else if (errno != EINTR) {
            break;
        }
    }
    int nothing = length > 0 ? open("/dev/null", O_WRONLY | O_CLOEXEC) : -1;
    if (nothing >= 0)
        dup2(nothing, descriptor);
}

/* Returns whether a line begins with this word. */
static bool begins(const char *line, size_t length, const char *word)
{
    return length >= strlen(word) && memcmp(line, word, strlen(word)) == 0;
}

/* Handles one line of the answer, which includes its newline. Returns the client's exit code if it is the last line. Codes that the program
 * does not have are treated as no answer. */
static int obey(const char *line, size_t length)
{
    static const int codes[] = {0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 70, 205, 206};
    if (begins(line, length, "say ")) {
        pass_on(STDERR_FILENO, line + strlen("say "), length - strlen("say "));
        return NOT_THE_LAST_LINE;
    }
    if (begins(line, length, "print ")) {
        pass_on(STDOUT_FILENO, line + strlen("print "), length - strlen("print "));
        return NOT_THE_LAST_LINE;
    }
    if (begins(line, length, "wait\n"))
        return NOT_THE_LAST_LINE;
    for (size_t i = 0; i < sizeof codes / sizeof *codes; i++) {
        char end[16];
        snprintf(end, sizeof end, "end %d\n", codes[i]);
        if (begins(line, length, end))
            return codes[i] < TOLD ? TOLD + codes[i] : codes[i];
    }
    return DO_IT_YOURSELF;
}

/* Reads the answer line by line. There is a time limit for each line and one for the whole answer. */
static int read_answer(int connection, long long deadline)
{
    long long end_of_patience = milliseconds() + LAST_LINE_WITHIN;
    static char text[LINE_LIMIT];
    size_t have = 0;
    for (;;) {
        const char *end = memchr(text, '\n', have);
        if (end != NULL) {
            size_t length = (size_t)(end - text) + 1;
            int code = obey(text, length);
            if (code != NOT_THE_LAST_LINE)
                return code;
            have -= length;
            memmove(text, end + 1, have);
            deadline = milliseconds() + NEXT_LINE_WITHIN;
            if (deadline > end_of_patience)
                deadline = end_of_patience;
            continue;
        }
        if (have == sizeof text || !ready(connection, POLLIN, deadline))
            return DO_IT_YOURSELF;
        ssize_t received = recv(connection, text + have, sizeof text - have, MSG_DONTWAIT);
        if (received == 0 || (received < 0 && errno != EAGAIN && errno != EINTR))
            return DO_IT_YOURSELF;
        have += received > 0 ? (size_t)received : 0;
    }
}

static int ask(int count, char **arguments)
{
    static char request[REQUEST_LIMIT];
    struct sockaddr_un place;
    long long deadline = milliseconds() + FIRST_LINE_WITHIN;
    size_t length = write_request(request, sizeof request, count, arguments);
    if (length == 0 || !find_daemon(&place))
        return DO_IT_YOURSELF;
    int connection = connect_to(&place);
    if (connection < 0 || !send_all(connection, request, length, deadline))
        return DO_IT_YOURSELF;
    return read_answer(connection, deadline);
}

/* PostgreSQL as process 1 adopts a client whose launcher was killed, and restarts all sessions if the client ends with another code than
 * 0 or 1. For the launcher, 0 means that there is no answer. Closing the connection cancels the work. */
static void end_on_signal(int signal)
{
    (void)signal;
    _exit(0);
}

int main(int count, char **arguments)
{
    /* If a standard descriptor is closed, the connection would get its number, and messages would be written into the connection. */
    int descriptor;
    while ((descriptor = open("/dev/null", O_RDWR)) >= 0 && descriptor <= STDERR_FILENO)
        ;
    if (descriptor >= 0)
        close(descriptor);
    bool starts = count > 1 && strcmp(arguments[1], "--start") == 0;
    if (count < (starts ? 3 : 2)) {
        dprintf(STDERR_FILENO, "usage: tidemark-client ARGUMENT... | --start PROGRAM ARGUMENT...\n");
        return 2;
    }
    if (starts)
        return start_in_background(arguments, arguments + 2);

    signal(SIGPIPE, SIG_IGN);
    static const int deadly[] = {SIGTERM, SIGINT, SIGHUP, SIGQUIT};
    for (size_t i = 0; i < sizeof deadly / sizeof *deadly; i++)
        signal(deadly[i], end_on_signal);
    prctl(PR_SET_PDEATHSIG, SIGTERM);
    return ask(count - 1, arguments + 1);
}
