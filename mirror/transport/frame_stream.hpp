#pragma once
// FrameStream: frames between the halves. One reader, any number of senders. What is queued is
// bounded by the callers: records by waiting_bytes(), everything else by kMaxQueuedBytes, beyond
// which the connection breaks. Halves in different processes are joined by a socket; within one
// process frames change hands as they are, without being written, read and copied.

#include "common/runtime/event.hpp"
#include "common/runtime/task_group.hpp"
#include "common/runtime/world.hpp"
#include "mirror/transport/compression_choice.hpp"
#include "mirror/transport/frames.hpp"

#include <deque>
#include <memory>
#include <utility>
#include <variant>

namespace sealane::mirror {

// The timeout of one request to a cluster or another mirror.
inline constexpr Duration kPatience = std::chrono::seconds(10);
// Each half pings every few seconds, so a connection without a frame for this long is over.
inline constexpr Duration kSilence = std::chrono::seconds(20);
// Where the source has two mirrors, the source side pings this often, and the target side turns to
// the other mirror after this long without a byte.
inline constexpr Duration kQuickPingEvery = std::chrono::milliseconds(250);
inline constexpr Duration kQuickSilence = std::chrono::milliseconds(1250);

// The size limit of the first frame on a connection.
inline constexpr std::size_t kLargestGreeting = 4U << 20U;

// How often a connection without other traffic is pinged. That keeps firewalls and NAT gateways
// from dropping it, and shows that it works. The line of an intermittent site is often metered.
[[nodiscard]] constexpr Duration keepalive_interval(bool is_intermittent) {
    return std::chrono::seconds(is_intermittent ? 10 : 5);
}

// What the connections of one side of a link share.
struct Line {
    std::int64_t bytes = 0;  // of frames in both directions, after compression
    CompressionChoice compression;
};

class FrameStream {
 public:
    virtual ~FrameStream() = default;
    // The next frame. kMalformed and kOutOfBounds: the peer does not keep the protocol.
    [[nodiscard]] virtual runtime::Task<Result<Frame>> read(Instant deadline) = 0;
    // From now on read() also fails when no byte has arrived for this long.
    virtual void set_idle_timeout(Duration /*timeout*/) {}
    // From now on read() refuses a larger frame before it buffers any of it.
    virtual void set_largest_frame(std::size_t /*bytes*/) {}
    // After a failure does nothing: read() then tells.
    virtual void send(Frame frame) = 0;
    // The same, but the frame may wait for the next send(), and share its packet.
    virtual void send_with_next(Frame frame) { send(std::move(frame)); }
    // Compresses what is sent from now on. The peer's Hello must have accepted that.
    virtual void compress() {}
    // The bytes written since the last call, less the record bytes in them. With compression the
    // result can be negative.
    [[nodiscard]] virtual std::int64_t take_overhead() { return 0; }
    // Waits until what is queued has been handed over, or the stream broke.
    [[nodiscard]] virtual runtime::Task<void> flush(Instant deadline) = 0;
    // What is queued behind the write in progress. `drained` is notified when that shrinks; null
    // ends the notifications.
    [[nodiscard]] virtual std::size_t waiting_bytes() const { return 0; }
    virtual void notify_when_drained(runtime::Event* /*drained*/) {}
    virtual void close() = 0;
    [[nodiscard]] virtual bool broken() const = 0;

    static constexpr std::size_t kMaxQueuedBytes = 256U << 20U;
};

// One direction between two halves of one process.
struct FramePipe {
    explicit FramePipe(runtime::WaitQueue& waits) : changed(waits) {}
    std::deque<Frame> frames;
    bool closed = false;  // by either end; what is there may still be read
    runtime::Event changed;
};
struct NearEnd {
    std::shared_ptr<FramePipe> in;
    std::shared_ptr<FramePipe> out;
};
[[nodiscard]] std::pair<NearEnd, NearEnd> join_near(runtime::WaitQueue& waits);

// How two halves have met.
using Meeting = std::variant<std::unique_ptr<runtime::Stream>, NearEnd>;

// `tasks` is stopped and joined before the stream is destroyed; its stop closes the stream. `line`
// outlives it.
[[nodiscard]] std::unique_ptr<FrameStream> frames_over(
    runtime::World& world, runtime::TaskGroup& tasks, Meeting meeting, Line& line
);

}  // namespace sealane::mirror
