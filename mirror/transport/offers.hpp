#pragma once
// The connections of a link with `dial: source`. Each of the source's mirrors keeps one spare
// connection open to each of the target's, and replaces it when the target side takes it. From
// Hello on, such a connection is like one that the target side has opened.

#include "common/runtime/task_group.hpp"
#include "mirror/config/mirror_config.hpp"
#include "mirror/transport/frames.hpp"

#include <memory>
#include <vector>

namespace sealane::mirror {

// For the source side: connects, and returns once the target side has sent its Hello.
class OfferCall {
 public:
    OfferCall(runtime::World& world, const MirrorConfig& config) : world_(world), config_(config) {}
    [[nodiscard]] runtime::Task<Result<std::unique_ptr<runtime::Stream>>> offer(
        runtime::Endpoint address, std::string peer, Offer frame
    );
    void stop();

 private:
    [[nodiscard]] runtime::Task<Result<BufferSlice>> await_hello(Offer frame);

    runtime::World& world_;
    const MirrorConfig& config_;
    std::unique_ptr<runtime::Stream> stream_;
    bool is_stopped_ = false;
};

// For the target side: the spare connections that the link port has admitted.
class OfferedStreams {
 public:
    OfferedStreams(runtime::World& world, runtime::TaskGroup& tasks);
    void add(Uuid mirror, std::unique_ptr<runtime::Stream> stream);
    // The connections of one turn lead to the same mirror. A new turn prefers another mirror.
    [[nodiscard]] runtime::Task<Result<std::unique_ptr<runtime::Stream>>> take(
        std::size_t turn, Instant deadline
    );

 private:
    struct Spare {
        Uuid mirror;
        std::unique_ptr<runtime::Stream> stream;  // null once it is taken
        bool is_pinging = false;
    };
    [[nodiscard]] runtime::Task<void> keep_alive(std::shared_ptr<Spare> spare);
    [[nodiscard]] std::shared_ptr<Spare> choose(std::size_t turn) const;

    runtime::World& world_;
    runtime::TaskGroup& tasks_;
    runtime::Event changed_;
    std::vector<std::shared_ptr<Spare>> spares_;  // the oldest first
    std::optional<std::size_t> turn_;
    Uuid mirror_;  // of that turn
};

}  // namespace sealane::mirror
