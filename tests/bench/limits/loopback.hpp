#pragma once
// Two ends of one connection over loopback, and how fast they carry a stream.

#include "tests/bench/limits/limits.hpp"
#include "tests/bench/limits/system.hpp"

#include <functional>
#include <span>

namespace sealane::bench {

struct Loopback {
    Descriptor near;
    Descriptor far;
};

// Without delay of small writes, and with `cubic`: congestion control that models the path halves
// what loopback carries.
[[nodiscard]] Loopback connect_loopback();

// How the ends write and read; false or 0 at the end. `close` ends the writing side.
struct Stream {
    std::function<bool(std::span<const std::byte>)> write;
    std::function<std::size_t(std::span<std::byte>)> read;
    std::function<void()> close;
};
// Adds PREFIXsender_cpu_s_per_gb to what a Stopwatch does.
void measure_stream(
    Report& report,
    const std::string& prefix,
    std::int64_t bytes,
    const Stream& stream,
    const StreamSink& sink = {}
);

}  // namespace sealane::bench
