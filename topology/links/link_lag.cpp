#include "topology/links/link_lag.hpp"

#include "common/base/text.hpp"
#include "common/client/admin.hpp"
#include "common/client/list_offsets.hpp"
#include "common/client/log_extents.hpp"
#include "common/config/log_start.hpp"
#include "common/kafka/messages/mirror_append.hpp"
#include "common/link/incomplete_copies.hpp"
#include "common/runtime/task_group.hpp"
#include "topology/links/link_topics.hpp"
#include "topology/links/placed_copies.hpp"
#include "topology/model/internal_topics.hpp"

#include <algorithm>
#include <ranges>

namespace sealane::topology {
namespace {

using runtime::Task;
using PositionAtTarget = kafka::MirrorPositionsResponse::Partition;

// What the target says of its partitions. Topics that are not there yet have none.
struct Positions {
    std::set<TopicPartition> left;
    std::map<TopicPartition, PositionAtTarget> found;
    Status trouble{};         // that does not pass by itself
    bool lacks_link = false;  // according to the last response
};

// Partitions that the leader does not lead (any more) stay in `left`.
void take(
    client::ClusterClient& target, Positions& positions, kafka::MirrorPositionsResponse told
) {
    positions.lacks_link = told.error_code == ErrorCode::kResourceNotFound;
    for (auto& topic : told.topics) {
        for (PositionAtTarget& partition : topic.partitions) {
            const TopicPartition id{topic.name, partition.partition_index};
            const ErrorCode code = partition.error_code;
            if (is_retriable(code) && code != ErrorCode::kUnknownTopicOrPartition) {
                target.leader_changed(id);
            } else if (positions.left.erase(id) != 0) {
                positions.found.emplace(id, std::move(partition));
            }
        }
    }
}

Task<void> ask_leader(
    client::ClusterClient& target,
    Positions& positions,
    BrokerId leader,
    kafka::MirrorPositionsRequest request,
    Instant deadline
) {
    auto answer = co_await target.send_to(leader, client::Lane::kControl, request, deadline);
    if (answer) co_return take(target, positions, *std::move(answer));
    if (!is_retriable(answer.error().code())) positions.trouble = fail(answer.error());
    for (const auto& topic : request.topics)
        for (const PartitionId partition : topic.partition_indexes)
            target.leader_changed({topic.name, partition});
}

// Each leader once, all at the same time; looks for those that are not known first.
Task<Status> ask_leaders(
    client::ClusterClient& target, Positions& positions, const Link& link, Instant deadline
) {
    std::set<std::string> unknown;
    for (const TopicPartition& id : positions.left)
        if (!target.metadata().leader(id)) unknown.insert(id.topic);
    if (!unknown.empty()) SEALANE_CO_CHECK(co_await target.refresh(std::move(unknown), deadline));
    std::map<BrokerId, kafka::MirrorPositionsRequest> by_leader;
    for (const TopicPartition& id : positions.left) {
        const auto leader = target.metadata().leader(id);
        if (!leader) continue;
        auto& request = by_leader[leader->broker];
        request.link_name = link.name.value;
        if (request.topics.empty() || request.topics.back().name != id.topic)
            request.topics.emplace_back().name = id.topic;
        request.topics.back().partition_indexes.push_back(id.partition);
    }
    runtime::TaskGroup questions(target.world());
    for (const auto& [leader, request] : by_leader) {
        questions.spawn([&target, &positions, leader, request, deadline] {
            return ask_leader(target, positions, leader, request, deadline);
        });
    }
    co_await questions.join();
    co_return positions.trouble;
}

// The source offset that the target continues from, where the link itself keeps its positions.
Offset next_of(
    const Link& link,
    const kafka::LinkPositions& kept,
    const std::string& source_cluster,
    const client::TopicInfo& source,
    PartitionId partition
) {
    const auto found = kept.positions.find({source_cluster, source.id, source.name, partition});
    const bool carried = found != kept.positions.end() &&
                         found->second.target_topic == target_topic_of(link, source.name);
    return carried ? found->second.next : kNoOffset;
}

std::set<std::string> copies_with_originals(
    client::ClusterClient& source, const LinkStatus& state
) {
    std::set<std::string> copies;
    for (const kafka::MirrorLinkTopic& bound : state.bound) {
        const client::TopicInfo* original = source.metadata().topic(bound.source_topic);
        if (original != nullptr && original->id == bound.source_topic_id &&
            bound.target_topic == bound.source_topic)
            copies.insert(bound.target_topic);
    }
    return copies;
}

}  // namespace

Task<Result<std::map<TopicPartition, PositionAtTarget>>> read_target_positions(
    client::ClusterClient& target, const Link& link, std::set<std::string> topics, Instant deadline
) {
    SEALANE_CO_CHECK(co_await target.refresh(topics, deadline));
    Positions positions;
    for (const std::string& name : topics)
        if (const client::TopicInfo* there = target.metadata().topic(name))
            for (const auto& partition : there->partitions)
                positions.left.insert({name, partition.id});
    client::Backoff backoff = target.retry_backoff();
    while (!positions.left.empty()) {
        SEALANE_CO_CHECK(co_await ask_leaders(target, positions, link, deadline));
        if (positions.left.empty()) break;
        const Duration delay = backoff.next(target.world().rng());
        if (target.world().now() + delay >= deadline)
            co_return fail(
                ErrorCode::kDeadlineExceeded,
                positions.lacks_link
                    ? "no mirror has registered link " + link.name.value + " at " + link.to.value
                    : "no leader answers for " + positions.left.begin()->to_string()
            );
        if (!co_await target.pause(delay)) co_return fail(Error::stopped());
    }
    co_return std::move(positions.found);
}

Task<Result<std::vector<client::TopicInfo>>> carried_topics(
    client::ClusterClient& source, const Link& link, Instant deadline, LinkStatus running
) {
    client::Admin admin(source);
    SEALANE_CO_TRY(auto topics, co_await admin.list_topics(deadline));
    std::erase_if(topics, [&](const client::TopicInfo& topic) {
        return topic.internal || is_internal_to(link, topic.name) ||
               !running.covers(link, topic.name);
    });
    co_return topics;
}

Task<Result<std::vector<LinkPartitionStatus>>> read_partitions(
    client::ClusterClient& source,
    client::ClusterClient& target,
    const Link& link,
    std::vector<client::TopicInfo> topics,
    const LinkStatus& state,
    Instant deadline
) {
    // Whichever of a pair is read, the target knows its topics by the ids that they first had.
    if (link.or_from) {
        for (client::TopicInfo& topic : topics) {
            const auto known =
                std::ranges::find(state.bound, topic.name, &kafka::MirrorLinkTopic::source_topic);
            if (known != state.bound.end()) topic.id = known->source_topic_id;
        }
    }
    // By id, because the copy of a recreated topic has none of its records.
    std::set<Uuid> bound;
    for (const kafka::MirrorLinkTopic& topic : state.bound) bound.insert(topic.source_topic_id);
    std::set<std::string> copies;
    std::map<TopicPartition, client::StartAt> first;
    for (const client::TopicInfo& topic : topics) {
        copies.insert(target_topic_of(link, topic.name));
        for (const auto& partition : topic.partitions)
            first.emplace(TopicPartition{topic.name, partition.id}, client::StartAt::earliest());
    }
    auto last = first;
    for (auto& [partition, place] : last) place = client::StartAt::latest();
    // The positions first: what is written meanwhile makes a lag, not a target that is ahead.
    std::map<TopicPartition, PositionAtTarget> positions;
    // The target reports no positions until a mirror has registered the link.
    const bool is_new = link.kind == LinkKind::kAggregate && state.state == LinkState::kAbsent;
    if (!state.kept && !is_new) {
        SEALANE_CO_TRY(
            positions, co_await read_target_positions(target, link, std::move(copies), deadline)
        );
    }
    const auto ends = co_await client::list_offsets(source, std::move(last), false, deadline);
    const auto starts = co_await client::list_offsets(source, std::move(first), false, deadline);
    const auto placed = find_placed_copies(
        link, source.metadata().cluster_id(), state.source_cluster_id, topics, positions
    );
    std::vector<LinkPartitionStatus> all;
    for (const client::TopicInfo& topic : topics) {
        for (const auto& partition : topic.partitions) {
            const TopicPartition id{topic.name, partition.id};
            const auto& end = ends.at(id);
            if (!end) co_return fail(end.error());
            const auto& start = starts.at(id);
            const Offset begin = start ? start->offset : kNoOffset;
            const auto there = positions.find({target_topic_of(link, topic.name), partition.id});
            const std::string& source_id = source.metadata().cluster_id();
            Offset next = kNoOffset;
            if (state.kept) next = next_of(link, *state.kept, source_id, topic, partition.id);
            if (link.kind == LinkKind::kReplica && there != positions.end() &&
                (topic.id.is_zero() || bound.contains(topic.id)) &&
                there->second.log_end_offset != Offset(0))
                next = there->second.log_end_offset;
            if (const auto copy = placed.find(id); copy != placed.end()) next = copy->second.next;
            if (next == kNoOffset) next = start ? begin : Offset(0);
            // A synchronous topic's visible end follows the standby's by one confirmation.
            // After a promotion, the target has records of its own.
            const bool is_synchronous = link.synchronous.selects(topic.name) && !state.has_opened();
            const Offset last_end = is_synchronous ? std::max(end->offset, next) : end->offset;
            all.push_back({id, last_end, next, begin, topic.id});
        }
    }
    co_return all;
}

Task<Result<StandbyLogs>> read_standby_logs(
    client::ClusterClient& source,
    client::ClusterClient& target,
    const Link& link,
    const LinkStatus& state,
    Instant deadline,
    ReadLogs which
) {
    std::set<std::string> copies = copies_with_originals(source, state);
    StandbyLogs logs;
    if (copies.empty()) co_return logs;
    SEALANE_CO_TRY(
        const auto positions,
        co_await read_target_positions(target, link, std::move(copies), deadline)
    );
    const auto has_original = [&source](const TopicPartition& id) {
        const client::TopicInfo* const topic = source.metadata().topic(id.topic);
        return topic == nullptr || id.partition.value < std::ssize(topic->partitions);
    };
    // A topic may just have grown.
    if (!std::ranges::all_of(std::views::keys(positions), has_original))
        SEALANE_CO_CHECK(co_await source.refresh_all(deadline));
    std::map<BrokerId, std::map<TopicPartition, LeaderEpoch>> by_leader;
    for (const auto& [id, there] : positions) {
        if (there.error_code != ErrorCode::kNone ||
            (which == ReadLogs::kDamaged && !there.is_damaged))
            continue;
        logs[id] = {.copy = there, .has_original = has_original(id)};
        const auto leader = source.metadata().leader(id);
        if (leader && there.log_end_offset > there.log_start_offset &&
            there.last_leader_epoch != kNoLeaderEpoch)
            by_leader[leader->broker].emplace(id, there.last_leader_epoch);
    }
    std::map<TopicPartition, Result<client::EpochEnd>> ends;
    runtime::TaskGroup requests(source.world());
    for (const auto& entry : by_leader)
        requests.spawn([&]() -> Task<void> {
            auto of_leader =
                co_await client::epoch_ends(source, entry.first, entry.second, deadline);
            ends.merge(of_leader);
        });
    co_await requests.join();
    for (const auto& [id, end] : ends)
        if (end) logs[id].last_epoch = *end;
    if (!config::follows_log_start(link.common_pair(), link.topic_policy)) co_return logs;
    failover::LinkEnds starts;
    std::map<TopicPartition, Offset> at_source;
    for (const LinkPartitionStatus& one : state.partitions)
        at_source[one.source] = std::max(one.source_start, Offset(0));
    for (const auto& [id, log] : logs) {
        auto intact = client::intact_start_of(id.topic, log.copy);
        if (log.has_original && source.metadata().leader(id) &&
            intact.end_offset > at_source.try_emplace(id, 0).first->second)
            starts.push_back(std::move(intact));
    }
    SEALANE_CO_TRY(
        const auto late,
        co_await client::find_late_starts(
            source, std::move(starts), deadline - source.world().now()
        )
    );
    for (const kafka::MirrorLinkEnd& one : late)
        logs[{one.topic, one.partition_index}].starts_late = true;
    co_return logs;
}

Task<Result<std::string>> find_diverged_partition(
    client::ClusterClient& source,
    client::ClusterClient& target,
    const Link& link,
    const LinkStatus& state,
    Instant deadline
) {
    // Other parts of the survey show how a far standby's intact logs differ.
    const ReadLogs which = link.pair.empty() ? ReadLogs::kDamaged : ReadLogs::kAll;
    SEALANE_CO_TRY(
        const auto logs, co_await read_standby_logs(source, target, link, state, deadline, which)
    );
    for (const auto& [id, log] : logs) {
        if (log.starts_late && log.copy.is_damaged)
            co_return concat(
                id.to_string(),
                ": damaged at ",
                link.to.value,
                ". To copy it again if you cannot repair it there"
            );
        if (log.starts_late)
            co_return concat(
                id.to_string(),
                ": ",
                link.to.value,
                " lacks records before offset ",
                client::intact_start_of(id.topic, log.copy).end_offset.value,
                ", which ",
                link.from.value,
                " keeps. To copy them"
            );
        if (log.has_original && !log.has_diverged()) continue;
        const std::int64_t next = log.copy.log_end_offset.value;
        std::string lost = "this partition";
        // An epoch that the source does not know has no end.
        if (log.last_epoch)
            lost = log.last_epoch->end == kNoOffset
                       ? concat("records before offset ", next)
                       : concat("offsets ", log.last_epoch->end.value, " to ", next - 1);
        co_return id.to_string() + ": diverged and not replicated, because " + link.from.value +
            " has lost " + lost + ", for example in a restore from a snapshot. Only " +
            link.to.value + " has these records. To salvage them and continue";
    }
    co_return "";
}

}  // namespace sealane::topology
