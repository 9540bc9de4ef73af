/* Preloaded, it adds to a process's wall clock the seconds that the file WRONG_CLOCK holds at its start. */
#define _GNU_SOURCE
#include <stdio.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static long offset_seconds;

__attribute__((constructor)) static void read_offset(void) {
    FILE *file = fopen(getenv("WRONG_CLOCK"), "r");
    if (file && (fscanf(file, "%ld", &offset_seconds) != 1 || fclose(file))) {
        abort();
    }
}

int clock_gettime(clockid_t clock, struct timespec *time) {
    int status = (int) syscall(SYS_clock_gettime, clock, time);
    if (status == 0 && clock == CLOCK_REALTIME) {
        time->tv_sec += offset_seconds;
    }
    return status;
}
