#include "common/link/kafka_orders.hpp"

#include "common/client/list_offsets.hpp"
#include "common/config/name_scope.hpp"
#include "common/failover/carried_ranges.hpp"
#include "common/link/kafka_fence.hpp"
#include "common/link/kafka_tail.hpp"
#include "common/link/link_writers.hpp"
#include "common/link/many_partitions.hpp"
#include "common/link/new_primary.hpp"
#include "common/link/open_intents.hpp"
#include "common/link/role_topic.hpp"

#include <algorithm>

namespace sealane::client {
namespace {

using runtime::Task;

std::map<TopicPartition, StartAt> places_in_topics(
    const KafkaFacts& facts, const std::vector<kafka::MirrorLinkTopic>& topics, StartAt place
) {
    std::map<TopicPartition, StartAt> places;
    for (const kafka::MirrorLinkTopic& topic : topics) {
        const auto shape = facts.topics.find(topic.target_topic);
        for (std::int32_t i = 0; shape != facts.topics.end() && i < shape->second.partitions; ++i)
            places.emplace(TopicPartition{topic.target_topic, PartitionId(i)}, place);
    }
    return places;
}

// Teams often create the topics of both clusters from one declaration.
Task<Status> find_unused(
    ClusterClient& cluster,
    std::vector<kafka::MirrorLinkTopic> topics,
    KafkaFacts& facts,
    Instant deadline
) {
    const auto ends = co_await list_offsets(
        cluster, places_in_topics(facts, topics, StartAt::latest()), false, deadline
    );
    for (const auto& [partition, end] : ends) facts.unused.insert(partition.topic);
    for (const auto& [partition, end] : ends) {
        if (!end) co_return fail(end.error());
        if (end->offset > Offset(0)) facts.unused.erase(partition.topic);
    }
    co_return Status{};
}

Task<Status> seal_takeover(
    ClusterClient& cluster, kafka::MirrorLinksResponse::Link link, Instant deadline
) {
    const std::string& writer = link.split_from.empty() ? link.name : link.split_from;
    // A mirror reads the roles whenever it takes its transactional ID back, so it never writes the
    // link's topics again.
    LinkPositionsReader reader(cluster, writer);
    SEALANE_CO_CHECK(co_await fence_and_read(cluster, writer, Writers::kAll, reader, deadline));
    kafka::LinkPositions kept = reader.positions();
    SEALANE_CO_TRY(const KafkaFacts facts, co_await read_kafka_facts(cluster, deadline));
    const auto starts = co_await list_offsets(
        cluster, places_in_topics(facts, link.topics, StartAt::earliest()), false, deadline
    );
    std::map<std::string, Uuid> source_ids;
    for (const kafka::MirrorLinkTopic& topic : link.topics)
        source_ids[topic.target_topic] = topic.source_topic_id;
    std::vector<TopicPartition> partitions;
    IntentPositions open;
    for (const auto& [partition, start] : starts) {
        partitions.push_back(partition);
        const auto& [topic, index] = partition;
        const kafka::MirrorOrigin origin{
            link.source_cluster_id, source_ids.at(topic), topic, index
        };
        auto position = kept.position_in(origin, facts.topics.at(topic).id);
        if (position.intent.is_open()) open.emplace(origin, std::move(position));
    }
    SEALANE_CO_CHECK(co_await close_intents(cluster, writer, open, deadline));
    for (const auto& [origin, position] : open) kept.positions[origin] = position;
    failover::LinkEnds source_ends(partitions.size());
    failover::LinkEnds own_ends(partitions.size());
    const auto find_ends = [&](std::size_t i) -> Task<Status> {
        const TopicPartition& partition = partitions[i];
        SEALANE_CO_TRY(const auto start, starts.at(partition));
        const auto& [topic, index] = partition;
        const Uuid& id = facts.topics.at(topic).id;
        kafka::LinkPosition position =
            kept.position_in({link.source_cluster_id, source_ids.at(topic), topic, index}, id);
        // Kafka may have lost replicated records, which the rejoin then salvages.
        SEALANE_CO_TRY(
            const CopyTail tail,
            co_await check_tail(cluster, partition, position, deadline - cluster.world().now())
        );
        if (tail != CopyTail::kIntact) {
            SEALANE_CO_TRY(
                const Offset end, co_await surviving_end(cluster, partition, position, deadline)
            );
            failover::truncate_to_target(position, end);
        }
        source_ends[i] = {topic, index, position.next, id};
        own_ends[i] = {
            topic, index, std::max(failover::target_end(position.ranges), start.offset), id
        };
        co_return Status{};
    };
    SEALANE_CO_CHECK(
        co_await for_each_index(cluster.world(), partitions.size(), kShortReadsAtOnce, find_ends)
    );
    const auto seal = [&](KafkaRoles& roles) {
        KafkaRoles::Inbound* const now = roles.find(link.name);
        if (now == nullptr || now->link.epoch != link.epoch || now->is_sealed) return Status{};
        now->link.ends = source_ends;
        now->own_ends = own_ends;
        seal_link(roles, *now);
        return Status{};
    };
    co_return co_await change_roles(cluster, seal, deadline);
}

Task<Status> add_opened_partitions(
    ClusterClient& cluster,
    std::string link,
    kafka::AlterMirrorLinkResponse& response,
    Instant deadline
) {
    SEALANE_CO_TRY(KafkaRoles roles, co_await read_roles(cluster, deadline));
    const KafkaRoles::Inbound* const opened = roles.find(link);
    if (opened == nullptr) co_return fail(ErrorCode::kResourceNotFound, "link " + link);
    response.link_state = opened->link.state;
    response.link_epoch = opened->link.epoch;
    for (const kafka::MirrorLinkEnd& end : opened->own_ends) {
        const auto leader = cluster.metadata().leader({end.topic, end.partition_index});
        response.promoted.push_back(
            {end.topic, end.partition_index, end.end_offset, leader ? leader->epoch : kNoLeaderEpoch
            }
        );
    }
    co_return Status{};
}

}  // namespace

Task<Result<KafkaFacts>> read_kafka_facts(ClusterClient& cluster, Instant deadline) {
    ConnectedPrimary self(cluster);
    SEALANE_CO_TRY(auto topics, co_await self.topics(deadline));
    co_return KafkaFacts{cluster.metadata().cluster_id(), std::move(topics)};
}

Task<Status> settle_roles(ClusterClient& cluster, Instant deadline) {
    SEALANE_CO_TRY(const KafkaRoles before, co_await read_roles(cluster, deadline));
    std::set<std::pair<std::string, std::int32_t>> opening;
    for (const KafkaRoles::Inbound& one : before.inbound) {
        if (!kafka::is_changing_role(one.link.state)) continue;
        if (!one.is_sealed) SEALANE_CO_CHECK(co_await seal_takeover(cluster, one.link, deadline));
        opening.emplace(one.link.name, one.link.epoch);
    }
    const Status applied = co_await apply_fence(cluster, deadline);
    if (opening.empty()) co_return applied;
    // A standby that could never be fenced must still be able to take over.
    if (!applied && !before.denials.empty()) co_return applied;
    const auto open = [&opening](KafkaRoles& roles) -> Status {
        for (KafkaRoles::Inbound& one : roles.inbound)
            if (opening.contains({one.link.name, one.link.epoch}))
                SEALANE_CHECK(open_link(roles, one));
        return {};
    };
    co_return co_await change_roles(cluster, open, deadline);
}

Task<Result<kafka::AlterMirrorLinkResponse>> order_at_kafka(
    ClusterClient& cluster, kafka::AlterMirrorLinkRequest request, Instant deadline
) {
    SEALANE_CO_TRY(const KafkaRoles before, co_await read_roles(cluster, deadline));
    SEALANE_CO_TRY(KafkaFacts facts, co_await read_kafka_facts(cluster, deadline));
    if (request.operation == kafka::kLinkPinTopics || request.operation == kafka::kLinkStandBy) {
        auto added = request.topics;
        for (const kafka::TopicScope& scope : request.reverse_scopes)
            for (const auto& [name, shape] : facts.topics)
                if (config::scope_covers(scope, name)) added.push_back({name, shape.id, name});
        std::erase_if(added, [&before](const auto& one) {
            return before.filler_of(one.target_topic) != nullptr;
        });
        SEALANE_CO_CHECK(co_await find_unused(cluster, std::move(added), facts, deadline));
    }
    request.asked_at_ms = cluster.world().wall().ms;
    Result<kafka::AlterMirrorLinkResponse> response;
    const auto apply = [&](KafkaRoles& roles) {
        KafkaRoles changed = roles;
        response = apply_order(changed, facts, request);
        if (response) roles = std::move(changed);
        return Status{};
    };
    SEALANE_CO_CHECK(co_await change_roles(cluster, apply, deadline));
    if (!response) {
        kafka::AlterMirrorLinkResponse refusal;
        refusal.error_code = response.error().code();
        refusal.error_message = response.error().detail();
        co_return refusal;
    }
    if (request.operation == kafka::kLinkPromote) {
        SEALANE_CO_CHECK(co_await settle_roles(cluster, deadline));
        SEALANE_CO_CHECK(
            co_await add_opened_partitions(cluster, request.link_name, *response, deadline)
        );
    } else if (request.operation == kafka::kLinkFence || request.operation == kafka::kLinkCallOff) {
        SEALANE_CO_CHECK(co_await apply_fence(cluster, deadline));
    } else if (request.operation == kafka::kLinkPinTopics ||
               request.operation == kafka::kLinkStandBy) {
        // A standby without a fence is better than none, and `link status` reports it.
        (void)co_await apply_fence(cluster, deadline);
    }
    co_return response;
}

}  // namespace sealane::client
