/* What all parts need from the process: its log, its end after a failure, threads and pauses. This file uses no other. */
#include "fs.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

enum { FAILED = 1 };

static void report_with(const char *format, va_list arguments)
{
    char text[512], now[32];
    struct tm parts;
    vsnprintf(text, sizeof text, format, arguments);
    strftime(now, sizeof now, "%FT%TZ", gmtime_r(&(time_t){time(NULL)}, &parts));
    dprintf(STDERR_FILENO, "%s tidemark-fs: %s\n", now, text);
}

void report(const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    report_with(format, arguments);
    va_end(arguments);
}

void die(const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    report_with(format, arguments);
    va_end(arguments);
    _exit(FAILED);
}

void start_thread(void *(*run)(void *), void *argument)
{
    pthread_t thread;
    int error = pthread_create(&thread, NULL, run, argument);
    if (error != 0)
        die("cannot start a thread: %s", strerror(error));
    pthread_detach(thread);
}

void pause_for(int milliseconds)
{
    nanosleep(&(struct timespec){milliseconds / 1000, milliseconds % 1000 * 1000000L}, NULL);
}
