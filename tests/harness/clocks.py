"""Moves the wall clock and the monotonic clock of running processes forward, through a preloaded library.

The kernel's timers do not move. So the library also lets them expire every 100 ms, which libfaketime does not do."""
import mmap
import os
import struct
import subprocess

from .setting_up import need_command

COMPILER = "clang-19"
SOURCE = """
#include <dlfcn.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/timerfd.h>
#include <time.h>
#include <unistd.h>

static typeof(clock_gettime)* read_clock;
static typeof(timerfd_settime)* set_timer;
static const long long* seconds_ahead;

__attribute__((constructor)) static void start(void) {
    int file = open(getenv("CLOCK_FILE"), O_RDONLY);
    seconds_ahead = mmap(NULL, sizeof *seconds_ahead, PROT_READ, MAP_SHARED, file, 0);
    if (seconds_ahead == MAP_FAILED) abort();
    close(file);
    read_clock = dlsym(RTLD_NEXT, "clock_gettime");
    set_timer = dlsym(RTLD_NEXT, "timerfd_settime");
}

int clock_gettime(clockid_t clock, struct timespec* time) {
    if (!read_clock) start();  // another library's constructor may run first
    int result = read_clock(clock, time);
    if (clock == CLOCK_REALTIME || clock == CLOCK_MONOTONIC) time->tv_sec += __atomic_load_n(seconds_ahead, __ATOMIC_SEQ_CST);
    return result;
}

// Asio looks at the clock when its timer expires, and sets the timer again.
int timerfd_settime(int timer, int flags, const struct itimerspec* wanted, struct itimerspec* before) {
    const struct itimerspec soon = {.it_value.tv_nsec = 100000000};
    int is_late = wanted->it_value.tv_sec > 0 || wanted->it_value.tv_nsec > soon.it_value.tv_nsec;
    return set_timer(timer, flags, is_late && !(flags & TFD_TIMER_ABSTIME) ? &soon : wanted, before);
}
"""


class MovableClock:
    """The clock of the processes that start with `env`."""

    def __init__(self, directory):
        need_command(COMPILER)
        library, file = directory / "clock.so", directory / "clock"
        command = [COMPILER, "-D_GNU_SOURCE", "-shared", "-fPIC", "-x", "c", "-", "-o", library]
        subprocess.run(command, input=SOURCE, text=True, check=True)
        file.write_bytes(struct.pack("q", 0))
        with file.open("r+b") as opened:
            self._seconds_ahead = memoryview(mmap.mmap(opened.fileno(), 0)).cast("q")
        self.env = os.environ | {"LD_PRELOAD": str(library), "CLOCK_FILE": str(file)}

    def advance(self, hours):
        self._seconds_ahead[0] += hours * 3600
