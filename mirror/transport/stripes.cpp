#include "mirror/transport/stripes.hpp"

#include <algorithm>
#include <utility>

namespace sealane::mirror {
namespace {

constexpr std::size_t kStripeQueueBytes = 128U << 10U;
constexpr Duration kSlowStripe = 4s;

std::int64_t sequence_of(const Frame& frame) {
    if (const auto* data = std::get_if<Data>(&frame)) return data->sequence;
    if (const auto* started = std::get_if<Started>(&frame)) return started->sequence;
    if (const auto* stopped = std::get_if<Stopped>(&frame)) return stopped->sequence;
    return -1;
}

}  // namespace

// Compression makes any field cheap to send, so all of them count.
std::int64_t prepare_to_hold(Frame& frame) {
    ValueWalker trimmer{[]<class Value>(Value& value) {
        if constexpr (std::same_as<Value, BufferSlice>) value = value.trimmed();
    }};
    const auto prepare = [&trimmer](auto& message) {
        trimmer.walk(message);
        return memory_of(message) - sizeof(message);
    };
    return static_cast<std::int64_t>(sizeof(frame) + std::visit(prepare, frame));
}

bool StripeSender::add(FrameStream& stream) {
    if (is_closed_ || streams_.size() == kMostDataConnections) return false;
    streams_.push_back(&stream);
    stream.notify_when_drained(&drained_);
    for (Frame& frame : std::exchange(early_, {})) stream.send(std::move(frame));
    drained_.notify_all();
    return true;
}

void StripeSender::close() {
    is_closed_ = true;
    for (FrameStream* stream : std::exchange(streams_, {})) {
        stream->notify_when_drained(nullptr);
        stream->close();
    }
    drained_.notify_all();
}

Status StripeSender::check_memory() const {
    return check_peer_memory(
        "assignments without a data connection", early_bytes_, most_early_bytes_
    );
}

FrameStream* StripeSender::with_room() const {
    for (std::size_t i = 0; i < std::min(usable_, streams_.size()); ++i)
        if (streams_[i]->waiting_bytes() < queue_bytes_) return streams_[i];
    return nullptr;
}

void StripeSender::set_frame_bytes(std::size_t bytes) {
    queue_bytes_ = std::clamp<std::size_t>(bytes, 1, kStripeQueueBytes);
}

std::int64_t StripeSender::take_overhead() {
    std::int64_t bytes = 0;
    for (FrameStream* stream : streams_) bytes += stream->take_overhead();
    return bytes;
}

void StripeSender::adapt(Duration waited) {
    if (waited >= kSlowStripe) usable_ = (usable_ + 1) / 2;
    if (waited < kSlowStripe / 2 && usable_ < streams_.size()) ++usable_;
}

void StripeSender::send_numbered(Frame frame) {
    if (is_closed_) return;
    if (streams_.empty()) {
        early_bytes_ += static_cast<std::size_t>(prepare_to_hold(frame));
        early_.push_back(std::move(frame));
        if (!check_memory()) close();
        return;
    }
    FrameStream* const stream = with_room();
    (stream != nullptr ? stream : streams_.front())->send(std::move(frame));
}

Status StripeReceiver::push(Frame frame) {
    const std::int64_t sequence = sequence_of(frame);
    const std::int64_t cost = sequence > next_ ? prepare_to_hold(frame) : 0;
    held_bytes_ += cost;
    if (held_bytes_ - kMaxFrameBytes > credit_)
        return fail(ErrorCode::kMalformed, "the source side has exceeded its credit");
    if (sequence < next_ || !held_.emplace(sequence, Held{std::move(frame), cost}).second)
        return fail(ErrorCode::kMalformed, "an unexpected frame on a data connection");
    return {};
}

std::optional<Frame> StripeReceiver::pop() {
    auto next = held_.extract(next_);
    if (next.empty()) return std::nullopt;
    ++next_;
    held_bytes_ -= next.mapped().cost;
    return std::move(next.mapped().frame);
}

}  // namespace sealane::mirror
