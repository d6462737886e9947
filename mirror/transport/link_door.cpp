#include "mirror/transport/link_door.hpp"

#include "mirror/transport/accept_streams.hpp"
#include "mirror/transport/frame_stream.hpp"
#include "mirror/transport/frames.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace sealane::mirror {

using runtime::Task;

namespace {

constexpr std::size_t kMostGreeted = 64;
constexpr std::size_t kLargestHello = 4U << 20U;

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

// The first frame with its length, as it came.
Task<Result<BufferSlice>> read_first(runtime::Stream& stream, Instant deadline) {
    std::array<std::byte, kFrameLengthBytes> head;
    SEALANE_CO_CHECK(co_await runtime::read_exactly(stream, head, deadline));
    SEALANE_CO_TRY(const std::uint32_t size, announced_frame_size(head));
    if (size > kLargestHello)
        co_return fail(ErrorCode::kOutOfBounds, "the peer does not speak the link protocol");
    MutableBuffer bytes(head.size() + size);
    std::ranges::copy(head, bytes.data());
    SEALANE_CO_CHECK(
        co_await runtime::read_exactly(stream, bytes.view().subspan(head.size()), deadline)
    );
    co_return std::move(bytes).freeze();
}

}  // namespace

LinkDoor::LinkDoor(runtime::World& world, LinkAccess access, HalfFor half_for)
    : world_(world),
      access_(std::move(access)),
      half_for_(std::move(half_for)),
      log_(world.log("mirror.door")),
      tasks_(world) {}

Task<Status> LinkDoor::start() {
    SEALANE_ASSERT(access_.address.has_value());
    auto listener = co_await world_.network().listen(*access_.address, access_.tls);
    if (!listener) co_return fail(listener.error().in("links.address"));
    listener_ = *std::move(listener);
    tasks_.on_stop([this] {
        listener_->close();
        for (runtime::Stream* stream : greeted_) stream->close();
    });
    tasks_.spawn([this] {
        return accept_streams(*listener_, tasks_, log_, [this](StreamPtr stream) {
            admit(std::move(stream));
        });
    });
    co_return Status{};
}

Task<void> LinkDoor::stop() {
    co_await tasks_.stop_and_join();
}

void LinkDoor::admit(StreamPtr stream) {
    if (greeted_.size() >= kMostGreeted) return;  // it is closed, and its mirror tries again
    const auto held = std::make_shared<StreamPtr>(std::move(stream));
    tasks_.spawn([this, held] { return greet(std::move(*held)); });
}

Task<void> LinkDoor::greet(StreamPtr stream) {
    runtime::Stream* const greeted = stream.get();
    greeted_.insert(greeted);
    const std::string address = stream->peer().address;
    const Status done = co_await hand_over(stream);
    greeted_.erase(greeted);
    if (!done && !tasks_.stopping())
        log_.warning("a mirror was refused", {{"peer", address}, {"error", done.error()}});
    if (stream) stream->close();
}

Task<Status> LinkDoor::hand_over(StreamPtr& stream) {
    const Instant deadline = world_.now() + kPatience;
    SEALANE_CO_CHECK(co_await world_.network().handshake(*stream, deadline));
    SEALANE_CO_TRY(BufferSlice heard, co_await read_first(*stream, deadline));
    SEALANE_CO_TRY(const Frame frame, decode_frame(heard.from(kFrameLengthBytes)));
    const auto* hello = std::get_if<Hello>(&frame);
    if (hello == nullptr) co_return fail(ErrorCode::kMalformed, "the first frame is no Hello");
    const auto half = half_for_(
        {hello->link,
         hello->source,
         stream->peer().principal,
         hello->of_witness.lease_ms != 0,
         hello->target}
    );
    if (half) {
        (*half)(std::make_unique<HeardStream>(std::move(heard), std::move(stream)));
        co_return Status{};
    }
    Welcome refusal;
    refusal.refusal = half.error().detail();
    if (auto encoded = encode_frame(refusal))
        SEALANE_CO_CHECK(co_await stream->write(*std::move(encoded), deadline));
    co_return fail(half.error());
}

}  // namespace sealane::mirror
