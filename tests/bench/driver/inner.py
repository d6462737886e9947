"""Inner loops of the broker, without one: programs of tests/bench/inner, run as they are."""

import json
import subprocess
import tempfile

from driver.figures import json_line
from driver.table import Row
from harness.failures import Failed

KEYS = 20_000


def compaction(bench, lz4):
    def once():
        with tempfile.TemporaryDirectory(prefix="clean-", dir=bench.directory) as directory:
            command = [f"{bench.programs}/clean_bench", directory, str(bench.options.mb), str(KEYS)]
            try:
                done = subprocess.run([*command, *(["lz4"] if lz4 else [])], capture_output=True, text=True,
                                      timeout=300, check=False)
            except FileNotFoundError as gone:
                raise Failed(f"{gone.filename} is not built") from gone
            if done.returncode != 0:
                raise Failed(done.stderr.strip() or "clean_bench failed")
            return json_line(done.stdout)

    return bench.rounds(once)


def compaction_row(lz4):
    row = Row("", f"compaction of one log, {KEYS:,} keys, 1 KiB{', lz4' if lz4 else ''}: read, others' turn p99 / longest")

    def measure(bench, into):
        values = into.values = compaction(bench, lz4)
        into.measured = (f"{values['mb_per_s']:.0f} MB/s, {values['cpu_s_per_gb']:.2f} CPU s/GB; "
                         f"{values['turn_p99_ms']:.2f} / {values['turn_max_ms']:.1f} ms")
        into.limit = f"file {bench.limits['write_mb_per_s']:.0f} MB/s"

    return row, measure


# Benchmarks of inner_bench by name: what each is, and the machine's limit for its speed where there is one.
LOOPS = {
    "decode_produce_request": ("decode a produce request", None),
    "encode_produce_response": ("encode a produce response", None),
    "decode_fetch_request": ("decode a fetch request, 6 partitions", None),
    "encode_fetch_response": ("encode a fetch response, 6 partitions of 16 KiB", None),
    "encode_metadata_response": ("encode a metadata response, 6 partitions", None),
    "topic_by_name": ("find a topic by name, of 1,000", None),
    "topic_by_id": ("find a topic by id, of 1,000", None),
    "validate_one_record/100": ("validate a batch of one record, 100 B", None),
    "validate_batch/100": ("validate a batch of 64 KiB, 100 B records", "crc32c"),
    "validate_batch/1024": ("validate a batch of 64 KiB, 1 KiB records", "crc32c"),
    "checksum": ("CRC-32C of 64 KiB", "crc32c"),
    "copy": ("copy 64 KiB into a new block", "copy_cached"),
    "build_batch/100": ("build a batch of 64 KiB, 100 B records", "copy_cached"),
    "build_batch/1024": ("build a batch of 64 KiB, 1 KiB records", "copy_cached"),
    "append/100": ("append a batch of one record, 100 B, in memory", None),
    "append/65536": ("append a batch of 64 KiB, in memory", "copy_cached"),
}


def loops(bench):
    """Figures of every benchmark by name; measured once."""
    if not hasattr(bench, "loops"):
        done = subprocess.run([f"{bench.programs}/inner_bench", "--benchmark_format=json"], capture_output=True,
                              text=True, timeout=300, check=False)
        if done.returncode != 0:
            raise Failed(done.stderr.strip() or "inner_bench failed")
        found = json.loads(done.stdout)["benchmarks"]
        bench.loops = {one["name"].partition("/iterations")[0]: one for one in found}
    return bench.loops


def loop_row(name):
    what, limit = LOOPS[name]
    row = Row("", f"inner loop: {what}")

    def measure(bench, into):
        values = into.values = loops(bench)[name]
        if "error_message" in values:
            raise Failed(values["error_message"])
        into.measured = f"{values['cpu_time']:,.0f} ns"
        if "bytes_per_second" in values:
            into.measured += f", {values['bytes_per_second'] / 1e6:,.0f} MB/s"
        if limit:
            into.limit = f"{limit.replace('_', ', ')} {bench.limits[limit + '_mb_per_s']:,.0f} MB/s"

    return row, measure


def rows(_chosen):
    return [compaction_row(False), compaction_row(True), *(loop_row(name) for name in LOOPS)]
