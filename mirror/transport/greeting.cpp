#include "mirror/transport/greeting.hpp"

#include <algorithm>
#include <array>

namespace sealane::mirror {

using runtime::Task;

namespace {
constexpr std::size_t kLargestGreeting = 4U << 20U;
}

Task<Result<BufferSlice>> read_greeting(runtime::Stream& stream, Instant deadline) {
    std::array<std::byte, kFrameLengthBytes> head;
    SEALANE_CO_CHECK(co_await runtime::read_exactly(stream, head, deadline));
    SEALANE_CO_TRY(const std::uint32_t size, announced_frame_size(head));
    if (size > kLargestGreeting)
        co_return fail(ErrorCode::kOutOfBounds, "the peer does not speak the link protocol");
    MutableBuffer bytes(head.size() + size);
    std::ranges::copy(head, bytes.data());
    SEALANE_CO_CHECK(
        co_await runtime::read_exactly(stream, bytes.view().subspan(head.size()), deadline)
    );
    co_return std::move(bytes).freeze();
}

Task<Status> write_greeting(runtime::Stream& stream, Frame frame, Instant deadline) {
    SEALANE_CO_TRY(BufferChain bytes, encode_frame(frame));
    co_return co_await stream.write(std::move(bytes), deadline);
}

}  // namespace sealane::mirror
