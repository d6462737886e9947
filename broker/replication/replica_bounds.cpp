// A fetcher asks where its leader's logs begin and end, and makes its own fit: after
// OFFSET_OUT_OF_RANGE, before it compares what an unclean stop has left, and where leader epochs
// cannot show that both logs have the same history. That concerns all
// partitions of a node at once, so one request asks for many.

#include "broker/replication/replica_fetcher.hpp"
#include "common/kafka/messages/list_offsets.hpp"

#include <map>
#include <optional>
#include <utility>
#include <vector>

namespace sealane::broker {

using runtime::Task;

namespace {

constexpr std::size_t kBoundsAtOnce = 1000;
constexpr Duration kBoundsPatience = 5s;

std::optional<Offset> offset_in(
    const std::map<TopicPartition, Offset>& answered, const TopicPartition& partition
) {
    const auto found = answered.find(partition);
    return found == answered.end() ? std::nullopt : std::optional(found->second);
}

}  // namespace

bool ReplicaFetcher::needs_bounds(const Followed& followed) {
    const Partition& partition = *followed.partition;
    if (followed.bounded_epoch == partition.leader_epoch() || partition.closed()) return false;
    return partition.compares() || (!followed.insync && (partition.has_unproven_start(Offset(0)) ||
                                                         partition.history().is_in_doubt()));
}

// A log that is compared must not go beyond its leader's: what it has more would never be fetched.
Task<void> ReplicaFetcher::bound_compared() {
    std::vector<Key> keys;
    for (const auto& [key, followed] : awake()) {
        if (needs_bounds(*followed) && ready(*followed, context_.world.now())) keys.push_back(key);
    }
    if (!keys.empty()) co_await ask_bounds(std::move(keys));
}

Task<void> ReplicaFetcher::ask_bounds(std::vector<Key> keys) {
    for (auto next = keys.begin(); next != keys.end() && !tasks_.stopping();) {
        std::vector<Asked> asked;
        for (; next != keys.end() && asked.size() < kBoundsAtOnce; ++next) {
            const Followed* followed = find(*next);
            if (followed == nullptr || followed->partition->closed()) continue;
            asked.push_back({*next, followed->partition, followed->partition->leader_epoch()});
        }
        if (asked.empty()) co_return;
        const Offsets starts = co_await ask_offsets(asked, kafka::kEarliestTimestamp);
        Offsets ends;
        if (!starts.empty()) ends = co_await ask_offsets(asked, kafka::kLatestTimestamp);
        for (const Asked& one : asked) {
            if (tasks_.stopping()) co_return;
            const TopicPartition& id = one.partition->id();
            co_await fit_bounds(one, offset_in(starts, id), offset_in(ends, id));
        }
    }
}

Task<ReplicaFetcher::Offsets> ReplicaFetcher::ask_offsets(
    std::vector<Asked> asked, std::int64_t timestamp
) {
    kafka::ListOffsetsRequest request;
    request.replica_id = context_.replicas.self;
    for (const Asked& one : asked) {
        const TopicPartition& id = one.partition->id();
        if (request.topics.empty() || request.topics.back().name != id.topic)
            request.topics.emplace_back().name = id.topic;
        auto& partition = request.topics.back().partitions.emplace_back();
        partition.partition_index = id.partition;
        partition.current_leader_epoch = one.epoch;
        partition.timestamp = timestamp;
    }
    const auto answer = co_await context_.peers.send(
        leader_, lane_, std::move(request), context_.world.now() + kBoundsPatience
    );
    Offsets found;
    if (!answer) co_return found;
    for (const auto& topic : answer->topics) {
        for (const auto& partition : topic.partitions) {
            if (partition.error_code != ErrorCode::kNone) continue;
            found.emplace(TopicPartition{topic.name, partition.partition_index}, partition.offset);
        }
    }
    co_return found;
}

Task<void> ReplicaFetcher::fit_bounds(
    Asked asked, std::optional<Offset> start, std::optional<Offset> end
) {
    Partition& partition = *asked.partition;
    if (partition.closed() || partition.leader_epoch() != asked.epoch) co_return;
    const Followed* before = find(asked.key);
    if (before == nullptr) co_return;
    const bool was_out_of_range = !needs_bounds(*before);
    const bool is_returning = start && end && !before->insync;
    if (is_returning && partition.log_end() <= *end && partition.has_unproven_start(*start)) {
        const Status done = co_await asked.partition->restart_fetched(*start, asked.epoch);
        settle(asked.key, done);
        co_return;
    }
    if (is_returning) {
        auto outdated = partition.history().on_return(partition.extent(), {*start, *end});
        if (!outdated && *start < partition.local_start().offset && partition.tier() != nullptr &&
            partition.tier()->leaves_gap())
            outdated = "it has deleted records from its disk that the tier no longer has";
        const Status usable = partition.retire_if(std::move(outdated));
        if (!usable) co_return settle(asked.key, usable);
    }
    FollowerStep next;
    if (start && end) next = on_bounds(partition.whole_log(), {*start, *end});
    // The response to a fetch names the place where the logs diverge, which may be lower.
    if (next.kind == FollowerStep::Kind::kTruncate && !was_out_of_range && !partition.compares()) {
        find(asked.key)->bounded_epoch = asked.epoch;
        co_return;
    }
    if (next.kind == FollowerStep::Kind::kTryAgain && start && partition.compares() &&
        partition.follower_log().end < *start) {
        asked.partition->log().trust_to(*start);  // the next response deletes what lies below
    }
    if (next.kind != FollowerStep::Kind::kTryAgain) {
        const Status done = co_await step(asked.partition, next);
        settle(asked.key, done);
        co_return;
    }
    Followed* followed = find(asked.key);
    if (followed == nullptr) co_return;
    const bool inside = start && end && partition.log_end() <= *end;
    if (inside) followed->bounded_epoch = asked.epoch;
    if (!inside || (was_out_of_range && !partition.compares())) pause(*followed);
}

}  // namespace sealane::broker
