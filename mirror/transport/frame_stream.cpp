#include "mirror/transport/frame_stream.hpp"

#include "mirror/transport/frame_compression.hpp"

#include <array>
#include <optional>

namespace sealane::mirror {

using runtime::Task;

namespace {

constexpr Duration kWritePatience = 60s;
// A few compressed bytes can hold a million frames, which must not keep other links from their
// shard.
constexpr std::size_t kFramesInOneTurn = 1024;

// Over a socket: send() queues, a task of the given group writes.
class SocketFrames final : public FrameStream {
 public:
    SocketFrames(
        runtime::World& world,
        runtime::TaskGroup& tasks,
        std::unique_ptr<runtime::Stream> stream,
        Line& line
    );
    [[nodiscard]] Task<Result<Frame>> read(Instant deadline) override;
    void set_idle_timeout(Duration timeout) override { idle_timeout_ = timeout; }
    void set_largest_frame(std::size_t bytes) override { largest_frame_ = bytes; }
    void send(Frame frame) override;
    void send_with_next(Frame frame) override;
    void compress() override { compressor_.emplace(); }
    [[nodiscard]] std::int64_t take_overhead() override { return std::exchange(overhead_, 0); }
    [[nodiscard]] Task<void> flush(Instant deadline) override;
    [[nodiscard]] std::size_t waiting_bytes() const override { return waiting_bytes_; }
    void notify_when_drained(runtime::Event* drained) override { drained_ = drained; }
    void close() override;
    [[nodiscard]] bool broken() const override { return broken_; }

 private:
    // Consecutive frames that are compressed together, or not at all.
    struct Run {
        BufferChain frames;
        std::size_t record_bytes = 0;
        bool is_compressible = false;
    };
    [[nodiscard]] Task<Result<BufferSlice>> read_body(Instant deadline);
    void release();
    [[nodiscard]] Result<BufferChain> take_queue();
    [[nodiscard]] Task<void> write_loop();
    [[nodiscard]] Task<Status> fill(MutableByteView into, Instant deadline);

    runtime::World& world_;
    runtime::TaskGroup& tasks_;
    std::unique_ptr<runtime::Stream> stream_;
    Line& line_;
    std::vector<Run> queue_;
    bool is_due_ = false;  // the queue has a frame that must not wait
    std::size_t waiting_bytes_ = 0;
    std::size_t queued_bytes_ = 0;  // with what is being written
    std::int64_t overhead_ = 0;
    std::optional<FrameCompressor> compressor_;
    bool accepts_compression_ = false;               // as in the Hello that this side has sent
    std::optional<FrameDecompressor> decompressor_;  // from the first compressed frame on
    std::size_t decompressed_frames_ = 0;
    bool broken_ = false;
    std::optional<Duration> idle_timeout_;
    std::size_t largest_frame_ = kMaxFrameBytes;
    runtime::Event changed_;
    runtime::Event* drained_ = nullptr;
};

SocketFrames::SocketFrames(
    runtime::World& world,
    runtime::TaskGroup& tasks,
    std::unique_ptr<runtime::Stream> stream,
    Line& line
)
    : world_(world),
      tasks_(tasks),
      stream_(std::move(stream)),
      line_(line),
      changed_(world.waits()) {
    tasks_.on_stop([this] { close(); });
    tasks_.spawn([this] { return write_loop(); });
}

// A large frame can take minutes on a slow line, so each read has its own timeout and counts at
// once.
Task<Status> SocketFrames::fill(MutableByteView into, Instant deadline) {
    for (std::size_t got = 0; got < into.size();) {
        const Instant limit =
            idle_timeout_ ? std::min(deadline, world_.now() + *idle_timeout_) : deadline;
        auto count = co_await stream_->read_some(into.subspan(got), limit);
        if (!count && got > 0 && count.error().code() == ErrorCode::kEndOfStream)
            co_return fail(ErrorCode::kConnectionReset, "the peer closed in the middle of a frame");
        if (!count) co_return fail(std::move(count).error());
        line_.bytes += static_cast<std::int64_t>(*count);
        got += *count;
    }
    co_return Status{};
}

Task<Result<Frame>> SocketFrames::read(Instant deadline) {
    while (true) {
        if (decompressor_) {
            SEALANE_CO_TRY(auto next, decompressor_->pop());
            if (next && ++decompressed_frames_ % kFramesInOneTurn == 0)
                co_await world_.waits().give_way();
            if (next) co_return decode_frame(*std::move(next));
        }
        SEALANE_CO_TRY(BufferSlice body, co_await read_body(deadline));
        if (!accepts_compression_ || !is_compressed_frame(body))
            co_return decode_frame(std::move(body));
        if (!decompressor_) decompressor_.emplace();
        SEALANE_CO_CHECK(decompressor_->push(body));
    }
}

Task<Result<BufferSlice>> SocketFrames::read_body(Instant deadline) {
    std::array<std::byte, kFrameLengthBytes> head;
    SEALANE_CO_CHECK(co_await fill(head, deadline));
    SEALANE_CO_TRY(const std::uint32_t size, announced_frame_size(head));
    if (size > largest_frame_)
        co_return fail(
            ErrorCode::kMalformed,
            "a frame of " + std::to_string(size) + " bytes, where at most " +
                std::to_string(largest_frame_) + " are allowed"
        );
    // Grown as bytes arrive, so that an announced length alone costs no memory. An ordinary Data
    // frame fits the first step and is not put together from parts.
    constexpr std::size_t kStep = 5U << 20U;
    if (size <= kStep) {
        MutableBuffer body(size);
        SEALANE_CO_CHECK(co_await fill(body.view(), deadline));
        co_return std::move(body).freeze();
    }
    BufferChain parts;
    for (std::size_t left = size; left > 0;) {
        MutableBuffer part(std::min<std::size_t>(left, std::max(kStep, parts.size())));
        SEALANE_CO_CHECK(co_await fill(part.view(), deadline));
        left -= part.size();
        parts.append(std::move(part).freeze());
    }
    co_return parts.joined();
}

void SocketFrames::send(Frame frame) {
    send_with_next(std::move(frame));
    release();
}

void SocketFrames::release() {
    is_due_ = !queue_.empty();
    changed_.notify_all();
}

void SocketFrames::send_with_next(Frame frame) {
    if (broken_) return;
    if (const auto* hello = std::get_if<Hello>(&frame))
        accepts_compression_ = hello->accepts_compression;
    auto encoded = encode_frame(frame);
    if (!encoded || queued_bytes_ + encoded->size() > kMaxQueuedBytes) {
        close();
        return;
    }
    queued_bytes_ += encoded->size();
    waiting_bytes_ += encoded->size();
    const bool is_compressible =
        compressor_ && encoded->size() <= kMostDecompressedBytes && !has_compressed_batches(frame);
    if (queue_.empty() || queue_.back().is_compressible != is_compressible ||
        queue_.back().frames.size() + encoded->size() > kMostDecompressedBytes)
        queue_.emplace_back().is_compressible = is_compressible;
    queue_.back().frames.append(*encoded);
    if (const auto* data = std::get_if<Data>(&frame))
        queue_.back().record_bytes += data->records.size();
}

Result<BufferChain> SocketFrames::take_queue() {
    is_due_ = false;
    waiting_bytes_ = 0;
    BufferChain bytes;
    for (Run& run : std::exchange(queue_, {})) {
        if (run.is_compressible && line_.compression.compresses(world_.now(), run.frames.size())) {
            SEALANE_TRY(BufferSlice compressed, compressor_->compress(run.frames));
            line_.compression.on_compressed(run.frames.size(), compressed.size());
            run.frames = std::move(compressed);
        }
        bytes.append(run.frames);
        overhead_ -= static_cast<std::int64_t>(run.record_bytes);
    }
    overhead_ += static_cast<std::int64_t>(bytes.size());
    line_.bytes += static_cast<std::int64_t>(bytes.size());
    return bytes;
}

Task<void> SocketFrames::flush(Instant deadline) {
    release();
    while (!broken_ && queued_bytes_ > 0 && world_.now() < deadline)
        co_await changed_.wait_until(deadline);
}

void SocketFrames::close() {
    broken_ = true;
    stream_->close();
    changed_.notify_all();
}

Task<void> SocketFrames::write_loop() {
    while (!tasks_.stopping() && !broken_) {
        if (!is_due_) {
            co_await changed_.wait_until(Instant::never());
            continue;
        }
        const std::size_t size = waiting_bytes_;
        auto now = take_queue();
        if (!now) co_return close();
        if (drained_ != nullptr) drained_->notify_all();
        const Status written =
            co_await stream_->write(*std::move(now), world_.now() + kWritePatience);
        queued_bytes_ -= size;
        if (!written) close();
        changed_.notify_all();
    }
}

// Within the process. Nothing is bounded here but by the peer's credit: both ends are ours.
class NearFrames final : public FrameStream {
 public:
    NearFrames(runtime::TaskGroup& tasks, NearEnd end) : end_(std::move(end)) {
        tasks.on_stop([in = end_.in, out = end_.out] { end_both(*in, *out); });
    }
    ~NearFrames() override { end_both(*end_.in, *end_.out); }
    NearFrames(const NearFrames&) = delete;
    NearFrames& operator=(const NearFrames&) = delete;

    [[nodiscard]] Task<Result<Frame>> read(Instant deadline) override {
        FramePipe& in = *end_.in;
        while (in.frames.empty()) {
            if (in.closed) co_return fail(ErrorCode::kEndOfStream, "the other half is gone");
            if (!co_await in.changed.wait_until(deadline) && in.frames.empty())
                co_return fail(ErrorCode::kDeadlineExceeded, "the other half is silent");
        }
        Frame frame = std::move(in.frames.front());
        in.frames.pop_front();
        co_return frame;
    }
    void send(Frame frame) override {
        if (end_.out->closed) return;
        end_.out->frames.push_back(std::move(frame));
        end_.out->changed.notify_all();
    }
    [[nodiscard]] Task<void> flush(Instant /*deadline*/) override { co_return; }
    void close() override { end_both(*end_.in, *end_.out); }
    [[nodiscard]] bool broken() const override { return end_.out->closed; }

 private:
    static void end_both(FramePipe& in, FramePipe& out) {
        for (FramePipe* pipe : {&in, &out}) {
            pipe->closed = true;
            pipe->changed.notify_all();
        }
    }
    NearEnd end_;
};

}  // namespace

std::pair<NearEnd, NearEnd> join_near(runtime::WaitQueue& waits) {
    const auto there = std::make_shared<FramePipe>(waits);
    const auto back = std::make_shared<FramePipe>(waits);
    return {NearEnd{back, there}, NearEnd{there, back}};
}

std::unique_ptr<FrameStream> frames_over(
    runtime::World& world, runtime::TaskGroup& tasks, Meeting meeting, Line& line
) {
    if (auto* near = std::get_if<NearEnd>(&meeting))
        return std::make_unique<NearFrames>(tasks, std::move(*near));
    auto& stream = std::get<std::unique_ptr<runtime::Stream>>(meeting);
    return std::make_unique<SocketFrames>(world, tasks, std::move(stream), line);
}

}  // namespace sealane::mirror
