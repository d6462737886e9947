#pragma once
// The handlers of the group APIs, one file per API; group_apis.cpp registers them. Each turns the
// wire's structs into the coordinator's and back; all decisions are in broker/groups.

#include "broker/api/coordinator_set.hpp"
#include "broker/api/coordinator_topic.hpp"
#include "broker/api/groups/image_catalog.hpp"
#include "broker/api/groups/wire_assignment.hpp"
#include "broker/api/partition_lookup.hpp"
#include "broker/api/registry.hpp"
#include "broker/api/security/access.hpp"
#include "broker/api/services.hpp"
#include "broker/errors/error_map.hpp"
#include "broker/groups/group_coordinator.hpp"

#include <memory>

namespace sealane::broker {

// One group coordinator, as handlers work with it; lives as long as the registry.
struct GroupServices {
    GroupServices(Services& all, const PairConfig* of_pair);
    Services& broker;
    const PairConfig* pair;  // null in the cluster's own coordinator
    InternalTopic topic;
    groups::GroupCoordinator coordinator;
    CatalogStamp stamp;
    Instant next_migration_notice;  // limits the log lines of migrated_groups.cpp
};
using GroupServicesPtr = std::shared_ptr<GroupServices>;
using GroupCoordinators = CoordinatorSet<GroupServices>;
using GroupCoordinatorsPtr = std::shared_ptr<const GroupCoordinators>;

void add_consumer_group_heartbeat(ApiRegistry& registry, GroupCoordinatorsPtr all);
void add_consumer_group_describe(ApiRegistry& registry, GroupCoordinatorsPtr all);
void add_find_coordinator(ApiRegistry& registry, GroupCoordinatorsPtr all);
void add_join_group(ApiRegistry& registry, GroupCoordinatorsPtr all);
void add_sync_group(ApiRegistry& registry, GroupCoordinatorsPtr all);
void add_heartbeat(ApiRegistry& registry, GroupCoordinatorsPtr all);
void add_leave_group(ApiRegistry& registry, GroupCoordinatorsPtr all);
void add_offset_commit(ApiRegistry& registry, GroupCoordinatorsPtr all);
void add_txn_offset_commit(ApiRegistry& registry, GroupCoordinatorsPtr all);
void add_offset_fetch(ApiRegistry& registry, GroupCoordinatorsPtr all);
void add_offset_delete(ApiRegistry& registry, GroupCoordinatorsPtr all);
void add_describe_groups(ApiRegistry& registry, GroupCoordinatorsPtr all);
void add_list_groups(ApiRegistry& registry, GroupCoordinatorsPtr all);
void add_delete_groups(ApiRegistry& registry, GroupCoordinatorsPtr all);
void add_share_member_apis(ApiRegistry& registry, const GroupCoordinatorsPtr& all);
void add_share_offset_apis(ApiRegistry& registry, const GroupCoordinatorsPtr& all);
void add_store_share_state(ApiRegistry& registry, const GroupCoordinatorsPtr& all);

// An application that moves from an ordinary listener to a pair listener keeps its offsets. As
// long as the pair's coordinator does not know a group, readers get the offsets that the cluster's
// own coordinator has for the pair's topics. Returns nothing for any other group.
using FetchedOffsets = std::vector<groups::CoordinatorCore::FetchedOffset>;
[[nodiscard]] runtime::Task<Result<std::optional<FetchedOffsets>>> offsets_before_migration(
    GroupServicesPtr services, std::string group_id, bool require_stable
);
// The same for a share group. It is empty for any other group, and for one that still has members
// on ordinary listeners.
using ShareStarts = std::vector<groups::ShareStart>;
[[nodiscard]] runtime::Task<Result<ShareStarts>> start_offsets_before_migration(
    GroupServicesPtr services, std::string group_id
);
// Copies the commits, or the start offsets of a share group. Call it before a request that may
// create the group. It fails with COORDINATOR_LOAD_IN_PROGRESS while the group still reads the
// pair's topics on ordinary listeners.
[[nodiscard]] runtime::Task<Status> migrate_group(GroupServicesPtr services, std::string group_id);
// Call it before a pair's group is deleted. If that is an empty share group, it deletes the start
// offsets that a new group of its name would otherwise take from the cluster's own group.
[[nodiscard]] runtime::Task<Status> forget_migrated_start_offsets(
    GroupServicesPtr services, std::string group_id
);

// The error for a request of a group's member. A member that arrives from another cluster is
// unknown here, and clients rejoin on UNKNOWN_MEMBER_ID but stop on GROUP_ID_NOT_FOUND.
[[nodiscard]] ErrorCode error_for_member(const Services& broker, ErrorCode error);

// "/127.0.0.1" for "127.0.0.1:51234": how Kafka shows a client's host.
[[nodiscard]] std::string client_host(const RequestContext& context);

}  // namespace sealane::broker
