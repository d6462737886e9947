#pragma once
// RemotePrimary: the new primary as the mirror of a rejoining cluster reaches it, through frames to
// the link's source side (mirror/source/source_rejoin.hpp).

#include "common/link/new_primary.hpp"
#include "mirror/transport/frames.hpp"

namespace sealane::mirror {

class RemotePrimary final : public client::NewPrimary {
 public:
    using Ask =
        std::function<runtime::Task<Result<RejoinResponse>>(RejoinRequest, Instant deadline)>;

    // `describe` is the step that describes this kind of takeover.
    RemotePrimary(runtime::World& world, std::int8_t describe, Ask ask)
        : world_(world), describe_(describe), ask_(std::move(ask)) {}

    [[nodiscard]] runtime::Task<Result<failover::TopicShapes>> topics(Instant deadline) override;
    [[nodiscard]] runtime::Task<Result<client::Digests>> digests(
        std::vector<client::DigestRange> ranges, Duration timeout
    ) override;
    [[nodiscard]] runtime::Task<Result<std::vector<client::OpenTransactions>>> aborted_at(
        failover::LinkEnds ends, Duration timeout
    ) override;
    [[nodiscard]] runtime::Task<Result<LeaderEpoch>> newest_epoch(
        failover::TopicShapes topics, Instant deadline
    ) override;
    [[nodiscard]] runtime::Task<Status> ensure_topic(client::NewTopic topic, Instant deadline)
        override;
    [[nodiscard]] runtime::Task<Status> report(Finding finding, Instant deadline) override;

 private:
    [[nodiscard]] runtime::Task<Result<std::vector<RejoinResponse::Range>>> inspect(
        std::int8_t step, std::vector<client::DigestRange> ranges, Duration timeout
    );

    runtime::World& world_;
    std::int8_t describe_;
    Ask ask_;
};

}  // namespace sealane::mirror
