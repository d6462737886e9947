#include "topology/links/kafka_logs.hpp"

#include "common/audit/audit_event.hpp"
#include "common/client/list_offsets.hpp"
#include "common/failover/carried_ranges.hpp"
#include "common/link/kafka_tail.hpp"
#include "topology/links/link_lag.hpp"
#include "topology/model/internal_topics.hpp"
#include "topology/model/reverse_link.hpp"

namespace sealane::topology {
namespace {

using runtime::Task;

struct KafkaCopy {
    const LinkPartitionStatus* original = nullptr;
    kafka::LinkPosition position;
};

// By their names at the target.
std::map<TopicPartition, KafkaCopy> kafka_copies_of(
    const LinkStatus& status, const std::string& source_id
) {
    std::map<TopicPartition, KafkaCopy> copies;
    for (const LinkPartitionStatus& one : status.partitions) {
        const auto found = status.kept->positions.find(
            {source_id, one.topic_id, one.source.topic, one.source.partition}
        );
        if (found != status.kept->positions.end() && !found->second.ranges.empty())
            copies[{found->second.target_topic, one.source.partition}] = {&one, found->second};
    }
    return copies;
}

}  // namespace

Task<Result<LostLogEnds>> find_lost_ends(PartRequest request) {
    const LinkStatus& status = request.status;
    client::ClusterClient& target = request.target();
    auto copies = kafka_copies_of(status, request.source().metadata().cluster_id());
    std::map<TopicPartition, client::StartAt> places;
    for (const auto& [partition, copy] : copies)
        places.emplace(partition, client::StartAt::latest());
    const auto ends =
        co_await client::list_offsets(target, std::move(places), false, request.deadline);
    LostLogEnds lost;
    for (auto& [partition, copy] : copies) {
        // A position says nothing about a topic that was deleted since.
        const client::TopicInfo* const topic = target.metadata().topic(partition.topic);
        const Uuid& id = copy.position.target_topic_id;
        if (topic != nullptr && !id.is_zero() && topic->id != id) {
            lost.next[copy.original->source] = copy.original->source_start;
            continue;
        }
        SEALANE_CO_TRY(auto end, ends.at(partition));
        if (!copy.position.has_lost_tail &&
            end.offset >= failover::target_end(copy.position.ranges))
            continue;
        if (status.kind == LinkKind::kReplica) {
            SEALANE_CO_TRY(
                end.offset,
                co_await client::surviving_end(target, partition, copy.position, request.deadline)
            );
        }
        failover::truncate_to_target(copy.position, end.offset);
        lost.next[copy.original->source] = copy.position.next;
        lost.fault =
            partition.to_string() + ": " +
            (status.kind == LinkKind::kReplica
                 ? client::lost_tail_text(status.to)
                 : status.to + " has lost replicated records; to replicate them again, run: " +
                       link_command("renew", status.link));
    }
    co_return lost;
}

Task<Result<std::string>> find_standby_only_topic(PartRequest request) {
    const Link& link = request.link;
    const LinkStatus& status = request.status;
    client::ClusterClient& source = request.source();
    client::ClusterClient& target = request.target();
    const Link& reverse = *reverse_link(request.pool.topology(), link);
    SEALANE_CO_TRY(const auto topics, co_await carried_topics(target, link, request.deadline));
    std::map<TopicPartition, client::StartAt> places;
    for (const client::TopicInfo& topic : topics) {
        const std::string& name = topic.name;
        if (source.metadata().topic(name) != nullptr || status.binds(name) ||
            !status.is_comparable(name) || !selection_covers(reverse.topics, name) ||
            name.starts_with(audit::kProbeTopicPrefix))
            continue;
        for (const auto& partition : topic.partitions)
            places.emplace(TopicPartition{name, partition.id}, client::StartAt::latest());
    }
    const auto ends = co_await client::list_offsets(target, places, false, request.deadline);
    for (const auto& [partition, end] : ends) {
        if (!end) co_return fail(end.error());
        if (end->offset > Offset(0)) co_return partition.topic;
    }
    co_return "";
}

}  // namespace sealane::topology
