// DescribeTopicPartitions (KIP-966): topics page by page, with eligible leader replicas, which
// Metadata does not tell.

#include "broker/api/cluster/cluster_handlers.hpp"
#include "broker/api/cluster_view.hpp"
#include "broker/api/topic_page.hpp"

#include <ranges>

namespace sealane::broker {

using kafka::DescribeTopicPartitionsRequest;
using kafka::DescribeTopicPartitionsResponse;
using runtime::Task;

namespace {

PagedPartition partition_row(const Image& image, const PartitionState& state) {
    PagedPartition row;
    row.leader_id = is_alive(image, state.leader) ? state.leader : kNoBroker;
    row.leader_epoch = state.leader_epoch;
    row.replica_nodes = state.replicas;
    row.isr_nodes = state.isr;
    row.eligible_leader_replicas = state.elr;
    row.last_known_elr = state.last_known_elr;
    for (const BrokerId replica : state.replicas) {
        if (!is_alive(image, replica) || state.has_lost_log(replica))
            row.offline_replicas.push_back(replica);
    }
    return row;
}

}  // namespace

void add_describe_topic_partitions(ApiRegistry& registry, Services& services) {
    registry.add<DescribeTopicPartitionsRequest>(
        {0, 0},
        [&services](
            RequestContext, DescribeTopicPartitionsRequest request
        ) -> Task<Reply<DescribeTopicPartitionsResponse>> {
            const MetadataStore::ImagePtr image = services.metadata.image();
            co_return topic_page(
                request,
                std::views::keys(image->topics()),
                [&image](const std::string& name) { return image->topic(name); },
                [&image](const PartitionState& state) { return partition_row(*image, state); }
            );
        }
    );
}

}  // namespace sealane::broker
