/*
 * An LD_PRELOAD library that blocks, delays or fails fsync and fdatasync. SickDisk.java compiles and controls it.
 *
 * It also models what Linux does after a failed sync: the dirty pages are marked clean, so a later sync succeeds without writing them. The library tracks the
 * byte ranges written to each regular file. A failed sync makes them "lost", and writing them again clears that. A sync that succeeds while the file still has
 * a lost range is appended to the file "violations".
 *
 * All state is in the shared mapping "state" in the directory $SICK_DISK, so it survives a restart of the process.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/fs.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

/* When the table is full, the least recently used file without a lost range is dropped. */
#define TABLE_LIMIT_FILES 256
/* When a set is full, further ranges are not tracked. That can hide a violation, but cannot invent one. */
#define SET_LIMIT_RANGES 32
#define POLL_INTERVAL_US 2000

enum mode { HEALTHY, HUNG, SLOW, FAILING, FAILING_ONCE };

struct range { int64_t start, end; };
struct range_set { int count; struct range ranges[SET_LIMIT_RANGES]; };
struct identity { uint64_t device, inode, birth_ns, generation; };

struct file {
    struct identity identity;
    int32_t epoch;
    uint64_t last_use;
    struct range_set dirty, lost;
};

struct state {
    /* SickDisk.java knows the offsets of the first four fields. */
    _Atomic int32_t mode;
    _Atomic int32_t delay_us;
    _Atomic int32_t failures;
    /* An entry of an earlier epoch is free. */
    _Atomic int32_t epoch;
    bool initialized;
    pthread_mutex_t mutex;
    uint64_t clock;
    struct file files[TABLE_LIMIT_FILES];
};

static struct state *state;
static char violations_path[PATH_MAX];

__attribute__((constructor)) static void map_state(void) {
    const char *directory = getenv("SICK_DISK");
    if (!directory) {
        return;
    }
    char path[PATH_MAX];
    snprintf(path, sizeof path, "%s/state", directory);
    snprintf(violations_path, sizeof violations_path, "%s/violations", directory);
    int fd = open(path, O_RDWR | O_CLOEXEC);
    struct state *mapped = MAP_FAILED;
    if (fd >= 0 && flock(fd, LOCK_EX) == 0 && syscall(SYS_ftruncate, fd, sizeof *mapped) == 0) {
        mapped = mmap(NULL, sizeof *mapped, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
    }
    if (mapped == MAP_FAILED) {
        perror(path);
        _exit(EXIT_FAILURE);
    }
    if (!mapped->initialized) {
        pthread_mutexattr_t attributes;
        pthread_mutexattr_init(&attributes);
        pthread_mutexattr_setpshared(&attributes, PTHREAD_PROCESS_SHARED);
        pthread_mutexattr_setrobust(&attributes, PTHREAD_MUTEX_ROBUST);
        pthread_mutex_init(&mapped->mutex, &attributes);
        mapped->initialized = true;
    }
    /* The mapping keeps the open file alive, so close() alone would not release the lock. */
    flock(fd, LOCK_UN);
    close(fd);
    state = mapped;
}

static void lock(void) {
    if (pthread_mutex_lock(&state->mutex) == EOWNERDEAD) {
        pthread_mutex_consistent(&state->mutex);
    }
}

static void unlock(void) {
    pthread_mutex_unlock(&state->mutex);
}

static void append_range(struct range_set *set, int64_t start, int64_t end) {
    if (start < end && set->count < SET_LIMIT_RANGES) {
        set->ranges[set->count++] = (struct range) {start, end};
    }
}

static void remove_range(struct range_set *set, int64_t start, int64_t end) {
    struct range_set rest = {0};
    for (int i = 0; i < set->count; i++) {
        struct range old = set->ranges[i];
        append_range(&rest, old.start, old.end < start ? old.end : start);
        append_range(&rest, old.start > end ? old.start : end, old.end);
    }
    *set = rest;
}

static void add_range(struct range_set *set, int64_t start, int64_t end) {
    for (int i = 0; i < set->count; i++) {
        struct range old = set->ranges[i];
        if (old.start <= end && start <= old.end) {
            start = old.start < start ? old.start : start;
            end = old.end > end ? old.end : end;
        }
    }
    remove_range(set, start, end);
    append_range(set, start, end);
}

static void path_of(int fd, char path[PATH_MAX]) {
    char link[sizeof "/proc/self/fd/2147483647"];
    snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
    ssize_t length = readlink(link, path, PATH_MAX - 1);
    path[length < 0 ? 0 : length] = '\0';
}

/* Log files and the hints "synced" and ".NAME.member" are never relied on after a crash. */
static bool is_ignored(int fd) {
    char path[PATH_MAX];
    path_of(fd, path);
    const char *slash = strrchr(path, '/');
    const char *name = slash ? slash + 1 : path;
    const char *suffix = strrchr(name, '.');
    return !strcmp(name, "synced") || !strcmp(name, "log") || !strcmp(name, "console")
        || (suffix && (!strcmp(suffix, ".log") || !strcmp(suffix, ".member")));
}

/* A file as it was before an operation. */
struct observation { bool tracked; struct identity identity; int64_t size; };

static struct observation observe(int fd) {
    struct observation seen = {0};
    struct statx status;
    int saved_errno = errno;
    if (state && statx(fd, "", AT_EMPTY_PATH, STATX_BASIC_STATS | STATX_BTIME, &status) == 0 && S_ISREG(status.stx_mode) && !is_ignored(fd)) {
        long generation = 0;
        ioctl(fd, FS_IOC_GETVERSION, &generation);
        uint64_t birth_ns = status.stx_mask & STATX_BTIME ? status.stx_btime.tv_sec * 1000000000ULL + status.stx_btime.tv_nsec : 0;
        uint64_t device = (uint64_t) status.stx_dev_major << 32 | status.stx_dev_minor;
        seen = (struct observation) {true, {device, status.stx_ino, birth_ns, generation}, status.stx_size};
    }
    errno = saved_errno;
    return seen;
}

static uint64_t worth_keeping(const struct file *file) {
    return file->epoch != state->epoch ? 0 : file->last_use + (file->lost.count ? state->clock : 0);
}

/* Returns the file's entry, clipped to its size. That also covers truncation by open(O_TRUNC). The caller holds the lock. */
static struct file *entry_of(const struct observation *seen) {
    struct file *file = NULL;
    struct file *spare = state->files;
    for (struct file *one = state->files; one < state->files + TABLE_LIMIT_FILES && !file; one++) {
        if (one->epoch == state->epoch && !memcmp(&one->identity, &seen->identity, sizeof seen->identity)) {
            file = one;
        } else if (worth_keeping(one) < worth_keeping(spare)) {
            spare = one;
        }
    }
    if (!file) {
        file = spare;
        *file = (struct file) {.identity = seen->identity, .epoch = state->epoch};
    }
    file->last_use = ++state->clock;
    remove_range(&file->dirty, seen->size, INT64_MAX);
    remove_range(&file->lost, seen->size, INT64_MAX);
    return file;
}

static bool is_zeros(const char *bytes, size_t length) {
    return bytes && bytes[0] == 0 && !memcmp(bytes, bytes + 1, length - 1);
}

/* A negative offset means that the write ended at the file position. */
static ssize_t record_write(int fd, const struct observation *seen, const void *bytes, int64_t offset, ssize_t written) {
    if (seen->tracked && written > 0) {
        int64_t start = offset >= 0 ? offset : lseek(fd, 0, SEEK_CUR) - written;
        /* Zeros that extend the file are preallocation. Losing them loses no data. */
        bool preallocates = start >= seen->size && is_zeros(bytes, written);
        lock();
        struct file *file = entry_of(seen);
        remove_range(&file->lost, start, start + written);
        if (!preallocates) {
            add_range(&file->dirty, start, start + written);
        }
        unlock();
    }
    return written;
}

ssize_t write(int fd, const void *bytes, size_t length) {
    struct observation seen = observe(fd);
    return record_write(fd, &seen, bytes, -1, syscall(SYS_write, fd, bytes, length));
}

ssize_t writev(int fd, const struct iovec *vector, int count) {
    struct observation seen = observe(fd);
    return record_write(fd, &seen, NULL, -1, syscall(SYS_writev, fd, vector, count));
}

ssize_t pwrite64(int fd, const void *bytes, size_t length, off64_t offset) {
    struct observation seen = observe(fd);
    return record_write(fd, &seen, bytes, offset, syscall(SYS_pwrite64, fd, bytes, length, offset));
}

ssize_t pwrite(int fd, const void *bytes, size_t length, off_t offset) {
    return pwrite64(fd, bytes, length, offset);
}

int ftruncate64(int fd, off64_t length) {
    int result = syscall(SYS_ftruncate, fd, length);
    struct observation seen = observe(fd);
    if (seen.tracked) {
        lock();
        entry_of(&seen);
        unlock();
    }
    return result;
}

int ftruncate(int fd, off_t length) {
    return ftruncate64(fd, length);
}

static void report_violation(int fd, struct range lost) {
    char path[PATH_MAX];
    path_of(fd, path);
    int out = open(violations_path, O_WRONLY | O_APPEND | O_CLOEXEC);
    dprintf(out, "%s: bytes %lld to %lld\n", path, (long long) lost.start, (long long) lost.end);
    close(out);
}

/* Waits as the mode demands, and returns whether this sync fails. */
static bool inject_fault(int fd) {
    while (state->mode == HUNG) {
        usleep(POLL_INTERVAL_US);
    }
    for (int32_t waited_us = 0; state->mode == SLOW && waited_us < state->delay_us; waited_us += POLL_INTERVAL_US) {
        usleep(state->delay_us - waited_us < POLL_INTERVAL_US ? state->delay_us - waited_us : POLL_INTERVAL_US);
    }
    int32_t once = FAILING_ONCE;
    return state->mode == FAILING || (state->mode == once && !is_ignored(fd) && atomic_compare_exchange_strong(&state->mode, &once, HEALTHY));
}

static int sync_file(int fd, long system_call) {
    if (!state) {
        return syscall(system_call, fd);
    }
    bool fails = inject_fault(fd);
    struct observation seen = observe(fd);
    struct range lost = {0};
    if (seen.tracked) {
        lock();
        struct file *file = entry_of(&seen);
        for (int i = 0; fails && i < file->dirty.count; i++) {
            add_range(&file->lost, file->dirty.ranges[i].start, file->dirty.ranges[i].end);
        }
        file->dirty.count = 0;
        if (!fails && file->lost.count) {
            lost = file->lost.ranges[0];
            /* Each loss is reported once. */
            file->lost.count = 0;
        }
        unlock();
    }
    if (fails) {
        state->failures++;
        errno = EIO;
        return -1;
    }
    int result = syscall(system_call, fd);
    if (result == 0 && lost.start < lost.end) {
        report_violation(fd, lost);
    }
    return result;
}

int fsync(int fd) {
    return sync_file(fd, SYS_fsync);
}

int fdatasync(int fd) {
    return sync_file(fd, SYS_fdatasync);
}
