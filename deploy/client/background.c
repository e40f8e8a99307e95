/* Starts a daemon from a process of PostgreSQL, without inheriting anything from that process. */
#include "client.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

enum { CANNOT_START = 126 };

/* An inherited descriptor can be a client's connection or the lock on a data directory. */
static void close_at_exec_what_was_inherited(void)
{
    DIR *descriptors = opendir("/proc/self/fd");
    const struct dirent *entry;
    while (descriptors != NULL && (entry = readdir(descriptors)) != NULL) {
        int descriptor = atoi(entry->d_name);
        if (descriptor > STDERR_FILENO)
            fcntl(descriptor, F_SETFD, FD_CLOEXEC);
    }
}

/* Services protect the postmaster with a score as low as -1000. If a daemon kept it, the kernel would kill it last when memory is short. */
static void give_up_protection(void)
{
    FILE *score = fopen("/proc/self/oom_score_adj", "r+e");
    int value;
    if (score == NULL)
        return;
    if (fscanf(score, "%d", &value) == 1 && value < 0) {
        rewind(score);
        fputs("0", score);
    }
    fclose(score);
}

static bool leave_the_caller(void)
{
    int nothing = open("/dev/null", O_RDWR);
    for (int descriptor = STDIN_FILENO; descriptor <= STDERR_FILENO; descriptor++)
        if (dup2(nothing, descriptor) < 0)
            return false;
    close_at_exec_what_was_inherited();
    give_up_protection();
    umask(077);
    sigset_t none;
    sigemptyset(&none);
    for (int number = 1; number < NSIG; number++)
        signal(number, SIG_DFL);
    sigprocmask(SIG_SETMASK, &none, NULL);
    return chdir("/") == 0;
}

/* PostgreSQL restarts all sessions if a child ends with another code than 0 or 1, or by a signal. So the keeper takes no signal, keeps the
 * server's protection against the kernel's OOM killer, and has a name that "pkill -9 -f tidemark" does not match. Never returns. */
static void keep(char **own)
{
    static const char name[] = "keeper";
    prctl(PR_SET_NAME, name);
    size_t room = strlen(own[0]);
    for (char **word = own; *word != NULL; word++)
        memset(*word, 0, strlen(*word));
    memcpy(own[0], name, room < sizeof name ? room : sizeof name - 1);
    DIR *descriptors = opendir("/proc/self/fd");
    const struct dirent *entry;
    while (descriptors != NULL && (entry = readdir(descriptors)) != NULL)
        if (entry->d_name[0] != '.' && atoi(entry->d_name) != dirfd(descriptors))
            close(atoi(entry->d_name));
    int unchanged = chdir("/");
    (void)unchanged;
    while (wait(NULL) >= 0 || errno == EINTR)
        ;
    _exit(0);
}

/* Returns only in the process that is to run the program: with true, or with false if there is no such process. */
static bool leave_keeper_behind(char **own)
{
    sigset_t all;
    sigfillset(&all);
    sigprocmask(SIG_SETMASK, &all, NULL);
    /* The keeper also adopts what the program leaves behind. */
    prctl(PR_SET_CHILD_SUBREAPER, 1);
    pid_t child = fork();
    if (child > 0)
        keep(own);
    return child == 0;
}

int start_in_background(char **own, char **program)
{
    int failure[2];
    if (pipe2(failure, O_CLOEXEC) != 0) {
        dprintf(STDERR_FILENO, "tidemark: cannot start %s: %s\n", program[0], strerror(errno));
        return CANNOT_START;
    }
    /* The second fork makes sure that the program leads no session, so it can get no terminal, and that it is no child of this process. */
    pid_t first = fork();
    if (first == 0) {
        setsid();
        pid_t second = fork();
        if (second == 0) {
            if (leave_keeper_behind(own) && leave_the_caller())
                execv(program[0], program);
        }
        int why = errno;
        if (second <= 0 && write(failure[1], &why, sizeof why) < 0)
            _exit(1);
        _exit(0);
    }
    int why = first < 0 ? errno : 0;
    close(failure[1]);
    /* The pipe closes when the program has started. */
    if (first > 0) {
        while (waitpid(first, NULL, 0) < 0 && errno == EINTR)
            ;
        while (read(failure[0], &why, sizeof why) < 0 && errno == EINTR)
            ;
    }
    if (why == 0)
        return 0;
    dprintf(STDERR_FILENO, "tidemark: cannot start %s: %s\n", program[0], strerror(why));
    return CANNOT_START;
}
