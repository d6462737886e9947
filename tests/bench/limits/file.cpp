// Appending to a file, as a log does.

#include "tests/bench/limits/limits.hpp"
#include "tests/bench/limits/system.hpp"

#include <fcntl.h>
#include <stdexcept>
#include <unistd.h>

namespace sealane::bench {
namespace {

struct Way {
    std::string name;
    std::size_t piece;
    bool synced;
};

void append(Report& report, const std::string& path, std::int64_t bytes, const Way& way) {
    Block block = noise(way.piece);
    const std::span<const std::byte> piece = block.bytes();
    const Descriptor file(
        ::open(path.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600), path
    );
    (void)::unlink(path.c_str());
    Latencies each;
    const Stopwatch all;
    std::int64_t done = 0;
    for (; done < bytes; done += std::ssize(piece)) {
        const Stopwatch one;
        check(::write(file.get(), piece.data(), piece.size()) == std::ssize(piece), "write");
        check(!way.synced || ::fdatasync(file.get()) == 0, "fdatasync");
        each.add(one.nanoseconds());
    }
    all.add_to(report, way.name, done);
    each.add_to(report, way.name);
}

}  // namespace

void measure_file(Report& report, const std::string& directory, std::int64_t bytes) {
    const std::string path = directory + "/limit";
    append(report, path, bytes, {"write_", kAppend, false});
    append(report, path, bytes / 8, {"synced_", kAppend, true});
    append(report, path, bytes / 2, {"synced_large_", 1U << 20U, true});
}

void measure_socket_to_file(
    Report& report, const std::string& directory, std::int64_t bytes, bool over_tls
) {
    const Descriptor file(
        ::open(directory.c_str(), O_TMPFILE | O_WRONLY | O_CLOEXEC, 0600), directory
    );
    std::int64_t written = 0;
    std::int64_t untimed = 0;
    Stopwatch second_half;
    const StreamSink sink = [&](std::span<const std::byte> piece) {
        if (written <= bytes / 2) {
            untimed = written;
            second_half = {};
        }
        if (::write(file.get(), piece.data(), piece.size()) == std::ssize(piece))
            written += std::ssize(piece);
    };
    Report of_stream;
    (over_tls ? measure_tls : measure_loopback)(of_stream, bytes, sink);
    if (written < bytes) throw std::runtime_error("cannot write the whole copy to " + directory);
    second_half.add_to(report, "socket_to_file_", written - untimed);
}

}  // namespace sealane::bench
