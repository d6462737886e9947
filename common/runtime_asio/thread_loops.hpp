#pragma once
// ThreadLoops: runtime::Loops with a thread for each helper. All begin with the process, so that a
// lack of threads or descriptors shows then and not under load; without work they sleep.

#include "common/runtime/loops.hpp"
#include "common/runtime_asio/event_loop.hpp"

#include <memory>
#include <vector>

namespace sealane::asio_runtime {

class ThreadLoops final : public runtime::Loops {
 public:
    using ShardId = runtime::ShardId;

    // `count`: with the owner; 0: as many as this process has processors.
    ThreadLoops(EventLoop& owner, ShardId count);
    ~ThreadLoops() override;
    ThreadLoops(const ThreadLoops&) = delete;
    ThreadLoops& operator=(const ThreadLoops&) = delete;

    // Ends the threads and destroys their tasks, which refer to those of the owner. The loops stay
    // for the streams that are on them.
    void stop();

    [[nodiscard]] ShardId count() const override;
    void send(ShardId from, ShardId to, Message message) override;
    [[nodiscard]] Duration spent(ShardId shard) const override;
    [[nodiscard]] runtime::WaitQueue& waits(ShardId shard) override;
    void release(runtime::Stream& stream) override;
    void adopt(runtime::Stream& stream, ShardId here) override;

 private:
    struct Helper;

    EventLoop& owner_;
    std::vector<std::unique_ptr<Helper>> helpers_;  // from shard 1 on
};

}  // namespace sealane::asio_runtime
