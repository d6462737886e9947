#include "common/link/fenced_ends.hpp"

#include "common/client/admin.hpp"
#include "common/client/list_offsets.hpp"
#include "common/kafka/messages/mirror_append.hpp"
#include "common/link/kafka_fence.hpp"
#include "common/link/many_partitions.hpp"
#include "common/link/role_topic.hpp"

#include <algorithm>

namespace sealane::client {

using runtime::Task;

namespace {

constexpr Duration kLookAgain = 50ms;
constexpr Duration kStillAfterAcls = 1s;
constexpr Duration kStillWithoutAcls = 3s;

struct FencedEnd {
    Offset offset = kNoOffset;
    bool is_final = false;  // the leader says so, whatever transactions are open
    Offset trimmed_to = kNoOffset;
};
using Ends = std::map<TopicPartition, FencedEnd>;

Task<Result<Ends>> partitions_of(
    ClusterClient& old_writer, const FencedTopics& fenced, Instant deadline
) {
    Admin admin(old_writer);
    SEALANE_CO_TRY(const auto topics, co_await admin.list_topics(deadline));
    Ends partitions;
    std::map<std::string_view, Uuid> ids;
    for (const kafka::MirrorLinkTopic& topic : fenced.topics)
        ids[topic.source_topic] = topic.source_topic_id;
    for (const TopicInfo& topic : topics) {
        const auto id = ids.find(topic.name);
        if (id == ids.end() || id->second != topic.id) continue;
        for (const auto& partition : topic.partitions) partitions[{topic.name, partition.id}] = {};
    }
    co_return partitions;
}

// Of leaders that know the fence: whatever they have acknowledged lies below their logs' ends.
Task<Status> ask_end_of(
    ClusterClient& old_writer,
    const FencedTopics& fenced,
    BrokerId leader,
    kafka::MirrorPositionsRequest request,
    Ends& ends,
    Instant deadline
) {
    SEALANE_CO_TRY(
        const auto answer,
        co_await old_writer.send_to(leader, Lane::kControl, std::move(request), deadline)
    );
    const bool knows =
        answer.link_state == kafka::kLinkFenced && answer.link_epoch >= fenced.authority_epoch;
    if (!knows)
        co_return fail(
            ErrorCode::kBusy, "broker " + std::to_string(leader.value) + " lets clients write on"
        );
    for (const auto& topic : answer.topics) {
        for (const auto& partition : topic.partitions) {
            const TopicPartition id{topic.name, partition.partition_index};
            if (partition.error_code != ErrorCode::kNone) {
                old_writer.leader_changed(id);
                co_return fail(partition.error_code, id.to_string());
            }
            // A damaged log may start late without a trim, and then its copy is the only one.
            const Offset trimmed_to = partition.is_damaged ? kNoOffset : partition.log_start_offset;
            ends[id] = {partition.log_end_offset, partition.is_final, trimmed_to};
        }
    }
    co_return Status{};
}

Task<Status> ask_ends(
    ClusterClient& old_writer, const FencedTopics& fenced, Ends& ends, Instant deadline
) {
    std::map<BrokerId, kafka::MirrorPositionsRequest> by_leader;
    for (const auto& [id, end] : ends) {
        SEALANE_CO_TRY(const auto leader, co_await old_writer.leader(id, deadline));
        auto& request = by_leader[leader.broker];
        request.link_name = fenced.link;
        if (request.topics.empty() || request.topics.back().name != id.topic)
            request.topics.push_back({id.topic, {}});
        request.topics.back().partition_indexes.push_back(id.partition);
    }
    const std::vector<std::pair<BrokerId, kafka::MirrorPositionsRequest>> requests(
        by_leader.begin(), by_leader.end()
    );
    const auto ask = [&](std::size_t i) {
        return ask_end_of(
            old_writer, fenced, requests[i].first, requests[i].second, ends, deadline
        );
    };
    co_return co_await for_each_index(old_writer.world(), requests.size(), kQueriesAtOnce, ask);
}

// Kafka does not report whether a write is in flight, so its logs must stand still for a while.
Task<Status> watch_kafka_ends(
    ClusterClient& old_writer, const FencedTopics& fenced, Ends& ends, Instant deadline
) {
    SEALANE_CO_TRY(const KafkaRoles roles, co_await read_roles(old_writer, deadline));
    if (roles.terms.uses_acls)
        SEALANE_CO_CHECK(co_await check_fenced(old_writer, fenced.topics, deadline));
    std::map<TopicPartition, StartAt> places;
    for (const auto& [partition, end] : ends) places.emplace(partition, StartAt::latest());
    const auto before = co_await list_offsets(old_writer, places, false, deadline);
    if (!co_await old_writer.pause(roles.terms.uses_acls ? kStillAfterAcls : kStillWithoutAcls))
        co_return fail(Error::stopped());
    const auto after =
        co_await list_offsets(old_writer, places, false, deadline + kStillWithoutAcls);
    for (auto& [partition, end] : ends) {
        SEALANE_CO_TRY(const ListedOffset first, before.at(partition));
        SEALANE_CO_TRY(const ListedOffset last, after.at(partition));
        if (first.offset != last.offset)
            co_return fail(ErrorCode::kBusy, "a producer still writes to " + partition.to_string());
        end.offset = last.offset;
    }
    co_return Status{};
}

Task<Result<std::vector<kafka::MirrorLinkEnd>>> ends_now(
    ClusterClient& old_writer, const FencedTopics& fenced, Instant deadline
) {
    SEALANE_CO_TRY(Ends ends, co_await partitions_of(old_writer, fenced, deadline));
    Status known = co_await ask_ends(old_writer, fenced, ends, deadline);
    if (!known && known.error().code() == ErrorCode::kUnsupportedVersion) {
        known = co_await watch_kafka_ends(old_writer, fenced, ends, deadline);
        deadline = deadline + kStillWithoutAcls;
    }
    SEALANE_CO_CHECK(known);
    std::map<TopicPartition, StartAt> places;
    for (const auto& [partition, end] : ends)
        if (!end.is_final) places.emplace(partition, StartAt::latest());
    const auto stable = co_await list_offsets(old_writer, std::move(places), true, deadline);
    std::vector<kafka::MirrorLinkEnd> found;
    for (const auto& [partition, end] : ends) {
        kafka::MirrorLinkEnd& one =
            found.emplace_back(partition.topic, partition.partition, end.offset);
        one.start_offset = end.trimmed_to;
        if (end.is_final) continue;
        const auto& until = stable.at(partition);
        if (!until) co_return fail(until.error());
        if (end.offset == kNoOffset || until->offset < end.offset)
            co_return fail(ErrorCode::kBusy, "a transaction is open in " + partition.to_string());
        one.end_offset = until->offset;
    }
    co_return found;
}

}  // namespace

Task<Result<std::vector<kafka::MirrorLinkEnd>>> fenced_ends(
    ClusterClient& old_writer, FencedTopics fenced, Instant deadline, Duration attempt_timeout
) {
    while (true) {
        const Instant limit = std::max(deadline, old_writer.world().now() + attempt_timeout);
        auto ends = co_await ends_now(old_writer, fenced, limit);
        if (ends || old_writer.world().now() + kLookAgain >= deadline) co_return ends;
        if (!co_await old_writer.pause(kLookAgain)) co_return fail(Error::stopped());
    }
}

}  // namespace sealane::client
