#include "mirror/transport/greeting.hpp"

#include "mirror/transport/frame_stream.hpp"

#include <algorithm>
#include <array>

namespace sealane::mirror {

using runtime::Task;

namespace {

// What was read already, then the rest.
class HeardStream final : public runtime::Stream {
 public:
    HeardStream(BufferSlice heard, std::unique_ptr<runtime::Stream> rest)
        : heard_(std::move(heard)), rest_(std::move(rest)) {}
    [[nodiscard]] Task<Result<std::size_t>> read_some(MutableByteView into, Instant deadline)
        override {
        if (heard_.empty()) co_return co_await rest_->read_some(into, deadline);
        const std::size_t count = std::min(into.size(), heard_.size());
        std::ranges::copy(heard_.view().first(count), into.begin());
        heard_ = heard_.from(count);
        co_return count;
    }
    [[nodiscard]] Task<Status> write(BufferChain bytes, Instant deadline) override {
        return rest_->write(std::move(bytes), deadline);
    }
    void close() override { rest_->close(); }
    [[nodiscard]] const runtime::Peer& peer() const override { return rest_->peer(); }

 private:
    BufferSlice heard_;
    std::unique_ptr<runtime::Stream> rest_;
};

}  // namespace

std::unique_ptr<runtime::Stream> unread_greeting(
    BufferSlice greeting, std::unique_ptr<runtime::Stream> rest
) {
    return std::make_unique<HeardStream>(std::move(greeting), std::move(rest));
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
