#pragma once
// What this machine does at best, with plain system calls and OpenSSL: nothing of Sealane takes
// part. Each function adds its figures to the report, and throws std::system_error when it cannot
// measure.

#include "tests/bench/report.hpp"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <span>
#include <string>

namespace sealane::bench {

// Large enough that the calls themselves cost next to nothing, and about what a busy broker
// handles.
inline constexpr std::size_t kStreamPiece = 256U << 10U;
inline constexpr std::size_t kAppend = 64U << 10U;

// Appends to one file in `directory`: into the page cache, then with fdatasync after each, which
// large pieces (1 MiB) make the most of.
void measure_file(Report& report, const std::string& directory, std::int64_t bytes);

// Takes what a stream delivers, in pieces of kStreamPiece. It must not throw.
using StreamSink = std::function<void(std::span<const std::byte>)>;

// One direction of a connection over loopback, a thread at each end.
void measure_loopback(Report& report, std::int64_t bytes, const StreamSink& sink = {});
void measure_tls(Report& report, std::int64_t bytes, const StreamSink& sink = {});
// The same with sendfile, out of a file in `directory` that is in the page cache.
void measure_sendfile(Report& report, const std::string& directory, std::int64_t bytes);

// Appends such a stream to a new file in `directory`, without a sync. Only the second half is
// timed, as in a mirror's catch-up.
void measure_socket_to_file(
    Report& report, const std::string& directory, std::int64_t bytes, bool over_tls
);

// 100 bytes there and back, a thread at each end.
void measure_round_trips(Report& report, int count);

// Copying what is not in the processor's caches, and what is; CRC-32C of what is.
void measure_memory(Report& report);

}  // namespace sealane::bench
