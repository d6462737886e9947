#pragma once
// ResponseTimeout: how long a command waits for one cluster, broker or mirror before it continues
// without that response. It converts to a Duration that grows with the command's --timeout.
// All of them grow by the same factor, so one that encloses others still leaves time for them.

#include "common/base/time.hpp"

#include <algorithm>

namespace sealane::topology {

class ResponseTimeout {
 public:
    // `usual` applies when the command has no --timeout.
    explicit constexpr ResponseTimeout(Duration usual) : usual_(usual) {}

    // Sets the --timeout of this process's command, and the value that it has by default.
    static void follow(Duration timeout, Duration by_default) {
        stretch_ = std::clamp(1.0 * timeout / by_default, 1.0, kLargestStretch);
    }

    operator Duration() const { return std::chrono::duration_cast<Duration>(usual_ * stretch_); }

 private:
    // A lost site uses up every such timeout, so an hour's --timeout must not stall a failover.
    static constexpr double kLargestStretch = 5;
    static inline double stretch_ = 1;

    Duration usual_;
};

}  // namespace sealane::topology
