#pragma once
// CompressionChoice: whether compressing a link's large writes is worth its CPU time. Small writes
// are always compressed. A core.
//
// Compression pauses if it gains little. Above 64 MB/s the link's core may be the limit, so the
// link tries going without, and continues so for as long as that is a quarter faster.

#include "common/base/time.hpp"

#include <cstdint>
#include <optional>

namespace sealane::mirror {

class CompressionChoice {
 public:
    // Call it once for each write, with its uncompressed size.
    [[nodiscard]] bool compresses(Instant now, std::size_t bytes);
    void on_compressed(std::size_t before, std::size_t after);

 private:
    struct Bypass {
        double rate_to_beat = 0;  // in bytes per second
        Instant since;
    };
    void end_period(Instant now);

    std::size_t bytes_to_skip_ = 0;
    Instant period_began_;
    std::size_t period_bytes_ = 0;
    std::optional<Bypass> bypass_;
    Instant next_trial_;
    Duration trial_pause_{0};
};

}  // namespace sealane::mirror
