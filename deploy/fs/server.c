/* Finds the processes of the PostgreSQL server whose data directory is the parent of the working directory. */
#include "fs.h"

#include <dirent.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

static FILE *open_of_process(long process, const char *name)
{
    char path[64];
    snprintf(path, sizeof path, "/proc/%ld/%s", process, name);
    return fopen(path, "re");
}

static bool is_of_server(long process, const struct stat *data_directory)
{
    char path[64], name[32] = "";
    struct stat status;
    snprintf(path, sizeof path, "/proc/%ld/cwd", process);
    FILE *file = open_of_process(process, "comm");
    if (file == NULL)
        return false;
    bool is_postgres = fgets(name, sizeof name, file) != NULL && (strcmp(name, "postgres\n") == 0 || strcmp(name, "postmaster\n") == 0);
    fclose(file);
    return is_postgres && stat(path, &status) == 0 && status.st_dev == data_directory->st_dev && status.st_ino == data_directory->st_ino;
}

/* Returns how many processes got the signal. postmaster.pid is not enough, because sessions can outlive a killed postmaster. */
static int signal_server(int signal)
{
    struct stat data_directory;
    DIR *processes = stat("..", &data_directory) == 0 ? opendir("/proc") : NULL;
    int count = 0;
    for (const struct dirent *entry; processes != NULL && (entry = readdir(processes)) != NULL;) {
        long process = strtol(entry->d_name, NULL, 10);
        if (process > 0 && is_of_server(process, &data_directory) && kill((pid_t)process, signal) == 0)
            count++;
    }
    if (processes != NULL)
        closedir(processes);
    return count;
}

bool server_runs(void)
{
    return signal_server(0) > 0;
}

bool stop_server(void)
{
    if (signal_server(SIGQUIT) == 0)
        return false;
    for (int tenths = 0; signal_server(tenths < 100 ? 0 : SIGKILL) > 0; tenths++) {
        if (tenths == 300)
            die("PostgreSQL does not stop");
        pause_for(100);
    }
    return true;
}

/* The kernel cannot end a process that waits for our answer. Other signals must not interrupt a read: PostgreSQL 18 would take that for an error. */
bool is_being_killed(pid_t process)
{
    FILE *status = open_of_process(process, "status");
    char line[256];
    unsigned long long pending = 0, signals;
    while (status != NULL && fgets(line, sizeof line, status) != NULL)
        if (sscanf(line, "SigPnd: %llx", &signals) == 1 || sscanf(line, "ShdPnd: %llx", &signals) == 1)
            pending |= signals;
    if (status != NULL)
        fclose(status);
    return (pending >> (SIGKILL - 1) & 1) || (pending >> (SIGQUIT - 1) & 1);
}
