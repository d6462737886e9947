#pragma once
// Hello and Welcome on a bare stream, for exchanges that need no queue of frames.

#include "common/runtime/world.hpp"
#include "mirror/transport/frames.hpp"

namespace sealane::mirror {

// The next frame with its length, as it came. A frame that is too large for a greeting is refused.
[[nodiscard]] runtime::Task<Result<BufferSlice>> read_greeting(
    runtime::Stream& stream, Instant deadline
);
// Returns a stream from which the greeting is read again.
[[nodiscard]] std::unique_ptr<runtime::Stream> unread_greeting(
    BufferSlice greeting, std::unique_ptr<runtime::Stream> rest
);
[[nodiscard]] runtime::Task<Status> write_greeting(
    runtime::Stream& stream, Frame frame, Instant deadline
);

}  // namespace sealane::mirror
