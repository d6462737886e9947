#include "mirror/target/remote_primary.hpp"

namespace sealane::mirror {

using runtime::Task;

Task<Result<failover::TopicShapes>> RemotePrimary::topics(Instant deadline) {
    SEALANE_CO_TRY(const auto response, co_await ask_({}, deadline));
    if (!response.serves_all_steps)
        co_return fail(ErrorCode::kFencedStateEpoch, "the link has moved again");
    failover::TopicShapes shapes;
    for (const Topics::Topic& topic : response.present_topics)
        shapes[topic.name] = {topic.id, topic.partition_count};
    co_return shapes;
}

Task<Result<kafka::PartitionDigestResponse>> RemotePrimary::digest(
    kafka::MirrorLinkEnd end, Offset from, Instant deadline
) {
    RejoinRequest request{.step = kRejoinDigest, .end = std::move(end), .from = from};
    SEALANE_CO_TRY(auto response, co_await ask_(std::move(request), deadline));
    kafka::PartitionDigestResponse found;
    found.digest = std::move(response.digest);
    found.log_start_offset = response.log_start_offset;
    found.rewritten_to = response.rewritten_to;
    co_return found;
}

Task<Result<client::OpenTransactions>> RemotePrimary::aborted_at(
    kafka::MirrorLinkEnd end, Instant deadline
) {
    RejoinRequest request{.step = kRejoinAborted, .end = std::move(end)};
    SEALANE_CO_TRY(const auto response, co_await ask_(std::move(request), deadline));
    client::OpenTransactions aborted;
    for (const auto& one : response.aborted) aborted.emplace(one.producer_id, one.first_offset);
    co_return aborted;
}

Task<Result<LeaderEpoch>> RemotePrimary::newest_epoch(
    failover::TopicShapes topics, Instant deadline
) {
    if (topics.empty()) co_return kNoLeaderEpoch;
    SEALANE_CO_TRY(const auto response, co_await ask_({}, deadline));
    co_return response.newest_epoch;
}

Task<Status> RemotePrimary::ensure_topic(client::NewTopic topic, Instant deadline) {
    RejoinRequest request{.step = kRejoinEnsureTopic};
    request.topic.name = topic.name;
    request.topic.partition_count = topic.partitions;
    for (const auto& [name, value] : topic.configs) request.topic.configs.push_back({name, value});
    SEALANE_CO_CHECK(co_await ask_(std::move(request), deadline));
    co_return Status{};
}

Task<Status> RemotePrimary::report(Finding finding, Instant deadline) {
    RejoinRequest request{.step = kRejoinReport, .missing_records = finding.missing_records};
    SEALANE_CO_CHECK(co_await ask_(std::move(request), deadline));
    co_return Status{};
}

}  // namespace sealane::mirror
