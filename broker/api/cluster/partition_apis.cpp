// What the active controller decides about partitions: AlterPartition, AssignReplicasToDirs and
// AllocateProducerIds for brokers, reassignments for operators. Each is one decision
// on the metadata log; its answer leaves when the quorum has committed it.

#include "broker/api/cluster/cluster_handlers.hpp"
#include "broker/api/cluster/deciding.hpp"
#include "broker/metadata/alter_partition.hpp"
#include "broker/metadata/producer_id_blocks.hpp"
#include "broker/metadata/reassignment.hpp"

#include <memory>

namespace sealane::broker {

using runtime::Task;

void add_alter_partition(ApiRegistry& registry, Services& services) {
    registry.add_cluster<kafka::AlterPartitionRequest>(
        {2, 3}, deciding<kafka::AlterPartitionRequest>(services, &alter_partition)
    );
}

void add_allocate_producer_ids(ApiRegistry& registry, Services& services) {
    const auto decide = [&services](
                            const Image& image,
                            const ClusterPolicy&,
                            const kafka::AllocateProducerIdsRequest& request
                        ) {
        return allocate_producer_ids(image, request, services.world.random_uuid());
    };
    registry.add_cluster<kafka::AllocateProducerIdsRequest>(
        {0, 0}, deciding<kafka::AllocateProducerIdsRequest>(services, decide)
    );
}

void add_reassignment_apis(ApiRegistry& registry, Services& services) {
    registry.add_controller<kafka::AlterPartitionReassignmentsRequest>(
        {0, 1}, deciding<kafka::AlterPartitionReassignmentsRequest>(services, &alter_reassignments)
    );
    registry.add_controller<kafka::ListPartitionReassignmentsRequest>(
        {0, 0},
        [&services](
            RequestContext, kafka::ListPartitionReassignmentsRequest request
        ) -> Task<Reply<kafka::ListPartitionReassignmentsResponse>> {
            co_return list_reassignments(*services.metadata.image(), request);
        }
    );
}

}  // namespace sealane::broker
