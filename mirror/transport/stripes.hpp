#pragma once
// One ordered sequence of Started, Data and Stopped frames over several TCP connections. A single
// connection is limited by its window and slows down at every lost packet. The frames are spread
// regardless of their partition, so even one partition can use all connections.

#include "mirror/transport/frame_stream.hpp"
#include "mirror/transport/peer_memory.hpp"

#include <map>
#include <vector>

namespace sealane::mirror {

inline constexpr std::size_t kMostDataConnections = 64;  // of one channel

// Releases what a received frame does not need of its buffer, and returns the memory that it takes.
[[nodiscard]] std::int64_t prepare_to_hold(Frame& frame);

// Prefers the earliest connections, so that a light load keeps one congestion window open.
class StripeSender {
 public:
    // `drained` is notified when has_room() may have become true.
    explicit StripeSender(runtime::Event& drained, std::size_t most_early_bytes = kMostKeptBytes)
        : drained_(drained), most_early_bytes_(most_early_bytes) {}

    // The stream must live until close(). False: it is closed, or has too many connections.
    [[nodiscard]] bool add(FrameStream& stream);
    // Closes all connections, because the sequence cannot continue without one of them.
    void close();
    // kMalformed: too many frames have waited for the first connection, and the sender has closed.
    [[nodiscard]] Status check_memory() const;

    // Records wait for this in their fair queue, and not in a connection.
    [[nodiscard]] bool has_room() const { return with_room() != nullptr; }
    // A connection has room while less than a frame of this size waits in it.
    void set_frame_bytes(std::size_t bytes);
    // As in FrameStream, of all connections.
    [[nodiscard]] std::int64_t take_overhead();
    // Call with the time that each Data frame has waited for room. On a very slow line, parallel
    // frames would only delay each other, so fewer connections are used.
    void adapt(Duration waited);
    template <class Message>
    void send(Message message) {
        message.sequence = next_++;
        send_numbered(std::move(message));
    }

 private:
    [[nodiscard]] FrameStream* with_room() const;
    void send_numbered(Frame frame);

    runtime::Event& drained_;
    std::vector<FrameStream*> streams_;
    std::size_t usable_ = 1;
    std::size_t queue_bytes_ = 1;  // of one connection
    std::vector<Frame> early_;     // sent before the first connection has arrived
    std::size_t early_bytes_ = 0;
    std::size_t most_early_bytes_;
    std::int64_t next_ = 0;
    bool is_closed_ = false;
};

// Restores the order.
class StripeReceiver {
 public:
    // `credit` is the most record bytes that the sender may have in flight.
    explicit StripeReceiver(std::int64_t credit) : credit_(credit) {}

    // kMalformed: the sender has broken the protocol or exceeded its credit.
    [[nodiscard]] Status push(Frame frame);
    // Empty while the next frame has not arrived.
    [[nodiscard]] std::optional<Frame> pop();

 private:
    struct Held {
        Frame frame;
        std::int64_t cost = 0;
    };

    std::int64_t credit_;
    std::map<std::int64_t, Held> held_;
    std::int64_t held_bytes_ = 0;
    std::int64_t next_ = 0;
};

}  // namespace sealane::mirror
