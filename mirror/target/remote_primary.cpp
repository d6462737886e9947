#include "mirror/target/remote_primary.hpp"

namespace sealane::mirror {

using runtime::Task;

Task<Result<failover::TopicShapes>> RemotePrimary::topics(Instant deadline) {
    SEALANE_CO_TRY(const auto response, co_await ask_({.step = describe_}, deadline));
    if (!response.serves_all_steps)
        co_return fail(ErrorCode::kFencedStateEpoch, "the link has moved again");
    failover::TopicShapes shapes;
    for (const Topics::Topic& topic : response.present_topics)
        shapes[topic.name] = {topic.id, topic.partition_count};
    co_return shapes;
}

Task<Result<std::vector<RejoinResponse::Range>>> RemotePrimary::inspect(
    std::int8_t step, std::vector<client::DigestRange> ranges, Duration timeout
) {
    // Requests grow while they are served quickly, so that a slow disk does not exceed the timeout.
    std::size_t size = kMostRejoinRanges / 8;
    std::vector<RejoinResponse::Range> found;
    while (found.size() < ranges.size()) {
        RejoinRequest request{.step = step};
        const std::size_t end = std::min(ranges.size(), found.size() + size);
        for (std::size_t i = found.size(); i < end; ++i)
            request.ranges.push_back({ranges[i].end, ranges[i].from});
        const Instant began = world_.now();
        SEALANE_CO_TRY(auto response, co_await ask_(std::move(request), began + timeout));
        std::ranges::move(response.ranges, std::back_inserter(found));
        if (found.size() != end)
            co_return fail(ErrorCode::kMalformed, "the new primary's mirror left out partitions");
        if (world_.now() - began < timeout / 10) size = std::min(2 * size, kMostRejoinRanges);
    }
    co_return found;
}

Task<Result<client::Digests>> RemotePrimary::digests(
    std::vector<client::DigestRange> ranges, Duration timeout
) {
    SEALANE_CO_TRY(const auto found, co_await inspect(kRejoinDigests, std::move(ranges), timeout));
    client::Digests digests;
    for (const RejoinResponse::Range& range : found) {
        kafka::PartitionDigestResponse& one = digests.emplace_back();
        one.digest = range.digest;
        one.log_start_offset = range.log_start_offset;
        one.rewritten_to = range.rewritten_to;
    }
    co_return digests;
}

Task<Result<std::vector<client::OpenTransactions>>> RemotePrimary::aborted_at(
    failover::LinkEnds ends, Duration timeout
) {
    std::vector<client::DigestRange> ranges;
    for (kafka::MirrorLinkEnd& end : ends) ranges.push_back({std::move(end)});
    SEALANE_CO_TRY(const auto found, co_await inspect(kRejoinAborted, std::move(ranges), timeout));
    std::vector<client::OpenTransactions> all;
    for (const RejoinResponse::Range& range : found) {
        client::OpenTransactions& aborted = all.emplace_back();
        for (const auto& one : range.aborted) aborted.emplace(one.producer_id, one.first_offset);
    }
    co_return all;
}

Task<Result<LeaderEpoch>> RemotePrimary::newest_epoch(
    failover::TopicShapes topics, Instant deadline
) {
    if (topics.empty()) co_return kNoLeaderEpoch;
    SEALANE_CO_TRY(const auto response, co_await ask_({.step = describe_}, deadline));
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
