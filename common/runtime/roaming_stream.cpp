#include "common/runtime/roaming_stream.hpp"

namespace sealane::runtime {

RoamingStream::RoamingStream(Shards& shards, std::unique_ptr<Stream> inner)
    : shards_(shards), inner_(std::move(inner)), settled_(shards.loops().waits(kOwnerShard)) {}

RoamingStream::~RoamingStream() {
    shards_.forget(seat_);
    tell([dies_there = std::move(inner_)] {});
}

Task<Result<std::size_t>> RoamingStream::read_some(MutableByteView into, Instant deadline) {
    if (is_unsettled()) co_await settle();
    ++users_;
    Result<std::size_t> got = 0;
    if (at_ == kOwnerShard) {
        got = co_await inner_->read_some(into, deadline);
    } else {
        const auto read = [&]() -> Task<void> { got = co_await inner_->read_some(into, deadline); };
        co_await shards_.run_task(at_, std::cref(read));
        if (closed_) got = fail(Error::stopped());
    }
    --users_;
    shards_.note(seat_, got.value_or(0));
    co_return got;
}

Task<Status> RoamingStream::write(BufferChain bytes, Instant deadline) {
    if (is_unsettled()) co_await settle();
    ++users_;
    const std::size_t size = bytes.size();
    Status sent;
    if (at_ == kOwnerShard) {
        sent = co_await inner_->write(std::move(bytes), deadline);
    } else {
        // A copy of the chain goes there: its blocks are freed by the thread that made them.
        const auto send = [&]() -> Task<void> { sent = co_await inner_->write(bytes, deadline); };
        co_await shards_.run_task(at_, std::cref(send));
    }
    --users_;
    shards_.note(seat_, size);
    co_return sent;
}

void RoamingStream::close() {
    closed_ = true;
    if (!moving_) tell([stream = inner_.get()] { stream->close(); });
}

Task<void> RoamingStream::settle() {
    if (moving_) {
        while (moving_) (void)co_await settled_.wait_until(Instant::never());
        co_return;
    }
    moving_ = true;
    Loops* const loops = &shards_.loops();
    Stream* const stream = inner_.get();
    co_await shards_.run(at_, [loops, stream] { loops->release(*stream); });
    at_ = seat_.load.shard;
    tell([loops, stream, there = at_] { loops->adopt(*stream, there); });
    moving_ = false;
    if (closed_) close();
    settled_.notify_all();
}

void RoamingStream::tell(Loops::Message message) {
    if (at_ == kOwnerShard) {
        message();
    } else {
        shards_.loops().send(kOwnerShard, at_, std::move(message));
    }
}

}  // namespace sealane::runtime
