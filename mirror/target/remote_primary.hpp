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

    explicit RemotePrimary(Ask ask) : ask_(std::move(ask)) {}

    [[nodiscard]] runtime::Task<Result<failover::TopicShapes>> topics(Instant deadline) override;
    [[nodiscard]] runtime::Task<Result<kafka::PartitionDigestResponse>> digest(
        kafka::MirrorLinkEnd end, Offset from, Instant deadline
    ) override;
    [[nodiscard]] runtime::Task<Result<client::OpenTransactions>> aborted_at(
        kafka::MirrorLinkEnd end, Instant deadline
    ) override;
    [[nodiscard]] runtime::Task<Result<LeaderEpoch>> newest_epoch(
        failover::TopicShapes topics, Instant deadline
    ) override;
    [[nodiscard]] runtime::Task<Status> ensure_topic(client::NewTopic topic, Instant deadline)
        override;
    [[nodiscard]] runtime::Task<Status> report(Finding finding, Instant deadline) override;

 private:
    Ask ask_;
};

}  // namespace sealane::mirror
