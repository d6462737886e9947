#pragma once
// RoamingStream: a stream that is used on the owner and does its work on whichever shard the plan
// names. Each read and write goes there and back, with the caller's own memory and deadline:
// nothing is read ahead or written behind, so the bounds that its user keeps hold as they are.

#include "common/runtime/event.hpp"
#include "common/runtime/shards.hpp"

namespace sealane::runtime {

class RoamingStream final : public Stream {
 public:
    RoamingStream(Shards& shards, std::unique_ptr<Stream> inner);
    ~RoamingStream() override;
    RoamingStream(const RoamingStream&) = delete;
    RoamingStream& operator=(const RoamingStream&) = delete;

    [[nodiscard]] Task<Result<std::size_t>> read_some(MutableByteView into, Instant deadline)
        override;
    [[nodiscard]] Task<Status> write(BufferChain bytes, Instant deadline) override;
    void close() override;
    [[nodiscard]] const Peer& peer() const override { return inner_->peer(); }
    // It is on the owner until it has been read or written; afterwards only what never changes may
    // be looked at.
    [[nodiscard]] Stream& inner() const { return *inner_; }

 private:
    [[nodiscard]] bool is_unsettled() const {
        return moving_ || (users_ == 0 && !closed_ && at_ != seat_.load.shard);
    }
    // Moves it, or waits for the move that the other user began.
    [[nodiscard]] Task<void> settle();
    // Does that where the stream is, without waiting for it.
    void tell(Loops::Message message);

    Shards& shards_;
    std::unique_ptr<Stream> inner_;
    Shards::Seat seat_;
    Event settled_;
    ShardId at_ = kOwnerShard;
    int users_ = 0;  // reads and writes under way
    bool moving_ = false;
    bool closed_ = false;
};

}  // namespace sealane::runtime
