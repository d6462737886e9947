"""Memory that is there: virtual machines may give free pages back to their host, and then the first to use a
page again waits for it inside a copy. Writing a new file was seen to take five times the processor time so."""

import contextlib
import mmap
import tempfile
import threading
from collections.abc import Iterator

PIECE = bytes(4 << 20)
AHEAD = 0.1  # seconds of use that are free before they are needed
LOOK = AHEAD / 2
WRITE_MB_PER_S = 2500  # about as fast as the page cache takes writes


def warm(directory, mb):
    """Writes so much into a file that goes again, right before a measurement that writes as much."""
    with tempfile.TemporaryFile(dir=directory, buffering=0) as file:
        for _ in range(mb * 1_000_000 // len(PIECE) + 1):
            file.write(PIECE)


def _free_bytes() -> int:
    with open("/proc/meminfo", encoding="ascii") as file:
        return next(int(line.split()[1]) << 10 for line in file if line.startswith("MemFree:"))


@contextlib.contextmanager
def reserve(mb: int, mb_per_s: float = WRITE_MB_PER_S) -> Iterator[None]:
    """For a measurement that begins late or is slow: Linux offers the host what has been free for two seconds.
    So the memory is held here, and let go piece by piece as others take as much, at most at about that speed."""
    size = (mb * 1_000_000 // len(PIECE) + 1) * len(PIECE)
    ended = threading.Event()
    with mmap.mmap(-1, size, flags=mmap.MAP_PRIVATE | mmap.MAP_ANONYMOUS) as held:
        with contextlib.suppress(OSError):  # where there are huge pages, letting go costs next to nothing
            held.madvise(mmap.MADV_HUGEPAGE)
        held[::mmap.PAGESIZE] = bytes(size // mmap.PAGESIZE)
        wanted = _free_bytes() + mb_per_s * 1e6 * AHEAD

        def let_go() -> None:
            gone = 0
            while gone < size and not ended.wait(LOOK):
                if (pieces := int(wanted - _free_bytes()) // len(PIECE) + 1) > 0:
                    held.madvise(mmap.MADV_DONTNEED, gone, pieces * len(PIECE))
                    gone += pieces * len(PIECE)

        thread = threading.Thread(target=let_go)
        thread.start()
        try:
            yield
        finally:
            ended.set()
            thread.join()
