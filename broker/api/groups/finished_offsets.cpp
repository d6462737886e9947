#include "broker/api/groups/finished_offsets.hpp"

#include "broker/api/count_request.hpp"
#include "broker/api/local_call.hpp"
#include "broker/peers/peers.hpp"
#include "common/kafka/messages/list_offsets.hpp"
#include "common/runtime/at_once.hpp"

#include <map>

namespace sealane::broker {

using runtime::Task;

namespace {

using ReportedOffsets =
    std::map<TopicPartition, kafka::OffsetFetchResponse::OffsetFetchResponsePartitions*>;

std::map<BrokerId, ReportedOffsets> aggregate_offsets_by_leader(
    const Services& services, kafka::OffsetFetchResponse::OffsetFetchResponseGroup& group
) {
    const auto image = services.metadata.image();
    std::map<BrokerId, ReportedOffsets> by_leader;
    for (auto& topic : group.topics) {
        const auto known =
            topic.name.empty() ? image->topic(topic.topic_id) : image->topic(topic.name);
        if (known == nullptr || !services.is_aggregate(known->name)) continue;
        for (auto& reported : topic.partitions) {
            const TopicPartition id{known->name, reported.partition_index};
            const PartitionState* const state = image->partition(id);
            if (reported.committed_offset >= Offset(0) && state != nullptr &&
                state->leader != kNoBroker)
                by_leader[state->leader][id] = &reported;
        }
    }
    return by_leader;
}

kafka::ListOffsetsRequest request_for_unread(const ReportedOffsets& offsets) {
    std::map<TopicPartition, std::vector<Offset>> committed;
    for (const auto& [id, reported] : offsets) committed[id] = {reported->committed_offset};
    return count_request(committed);
}

void advance_where_all_is_read(
    const kafka::ListOffsetsResponse& response, const ReportedOffsets& offsets
) {
    for (const auto& topic : response.topics) {
        for (const auto& end : topic.partitions) {
            const auto found = offsets.find({topic.name, end.partition_index});
            if (found == offsets.end() || end.error_code != ErrorCode::kNone) continue;
            auto& reported = *found->second;
            const bool has_read_all = end.counts.size() == 1 && end.counts.front() == 0;
            if (!has_read_all || end.offset <= reported.committed_offset) continue;
            reported.committed_offset = end.offset;
            // A consumer would take an offset beyond the end of its epoch for a truncation.
            reported.committed_leader_epoch = kNoLeaderEpoch;
        }
    }
}

}  // namespace

Task<void> advance_finished_offsets(
    Services& services,
    kafka::OffsetFetchResponse::OffsetFetchResponseGroup& group,
    Instant deadline
) {
    const LocalCaller self{services.registry, services.config.node_id, services.world};
    const auto by_leader = aggregate_offsets_by_leader(services, group);
    if (by_leader.empty() || services.world.now() >= deadline) co_return;
    const auto ask = [&](BrokerId leader) -> Task<void> {
        auto request = request_for_unread(by_leader.at(leader));
        const auto response = co_await (
            leader == self.self
                ? local_call(self, std::move(request))
                : services.peers.send(leader, PeerLane::kBroker, std::move(request), deadline)
        );
        if (response) advance_where_all_is_read(*response, by_leader.at(leader));
    };
    std::vector<BrokerId> leaders;
    for (const auto& [leader, offsets] : by_leader) leaders.push_back(leader);
    co_await runtime::for_each_at_once<BrokerId>(services.world, std::move(leaders), ask);
}

}  // namespace sealane::broker
