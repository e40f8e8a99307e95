/* Declarations that the client's source files share. */
#ifndef TIDEMARK_CLIENT_H
#define TIDEMARK_CLIENT_H

#include <stdbool.h>
#include <stddef.h>
#include <sys/un.h>

enum {
    /* Added to the daemon's exit codes below 100. A failed start or a crash never ends with one of the resulting codes, so they prove that the
     * daemon has answered. */
    TOLD = 100,
    /* There is no answer, so the launcher must do the work itself. */
    DO_IT_YOURSELF = 120
};

/* Finds the path of this user's daemon socket. Returns false if there is none. */
bool find_daemon(struct sockaddr_un *place);

/* Writes the request for these arguments into text. Returns its length, or 0 if it cannot be written or is longer than size. */
size_t write_request(char *text, size_t size, int count, char **arguments);

/* Starts a program that continues to run after its caller has ended. Returns 0 when the program has started. In a container PostgreSQL adopts
 * what is left behind, if it is the first process now or becomes it later by exec. So the program is always the child of a keeper, which
 * ends with 0 however the program ends. "own" are the arguments of this process, which the keeper overwrites. */
int start_in_background(char **own, char **program);

#endif
