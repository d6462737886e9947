"""Reads how much of its heap a process uses, through a preloaded library, so that it works with every release.

Resident memory shows only large leaks, because Sealane's allocator keeps up to 256 MiB that it has freed."""
import os
import socket
import struct
import subprocess

COMPILER = "clang-19"
SOURCE = """
#include <malloc.h>
#include <pthread.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

static int listener;

static void* serve(void* unused) {
    for (;;) {
        int peer = accept(listener, NULL, NULL);
        struct mallinfo2 heap = mallinfo2();
        size_t used = heap.uordblks + heap.hblkhd;
        send(peer, &used, sizeof used, MSG_NOSIGNAL);
        close(peer);
    }
}

__attribute__((constructor)) static void start(void) {
    struct sockaddr_un address = {AF_UNIX};
    strncpy(address.sun_path, getenv("HEAP_SOCKET"), sizeof address.sun_path - 1);
    unlink(address.sun_path);
    listener = socket(AF_UNIX, SOCK_STREAM, 0);
    if (bind(listener, (struct sockaddr*)&address, sizeof address) || listen(listener, 1)) abort();
    // The program's own threads handle its signals.
    sigset_t all, before;
    sigfillset(&all);
    pthread_sigmask(SIG_SETMASK, &all, &before);
    pthread_t thread;
    pthread_create(&thread, NULL, serve, NULL);
    pthread_sigmask(SIG_SETMASK, &before, NULL);
}
"""


def preload(processes, directory):
    """Call this before the processes start."""
    library = directory / "heap.so"
    subprocess.run([COMPILER, "-shared", "-fPIC", "-x", "c", "-", "-o", library], input=SOURCE, text=True, check=True)
    for process in processes:
        process.env = os.environ | {"LD_PRELOAD": str(library), "HEAP_SOCKET": str(directory / f"{process.name}.heap")}


def used_bytes(process, timeout):
    with socket.socket(socket.AF_UNIX) as connection:
        connection.settimeout(timeout)
        connection.connect(process.env["HEAP_SOCKET"])
        return struct.unpack("N", connection.recv(struct.calcsize("N")))[0]
