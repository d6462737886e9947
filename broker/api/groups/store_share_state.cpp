// StoreShareState: the leaders of partitions claim and store the state of share groups.

#include "broker/api/groups/group_handlers.hpp"
#include "broker/api/share_groups_offered.hpp"

namespace sealane::broker {
namespace {

using kafka::StoreShareStateRequest;
using kafka::StoreShareStateResponse;
using runtime::Task;

// A deposed leader must not take the claim from its successor. It may still store what it has been
// told, until the successor claims the partition.
bool is_claim_of_old_leader(
    const Services& broker, const StoreShareStateRequest::Partition& asked
) {
    const TopicName topic{"", asked.value.topic_id};
    return asked.is_claim() &&
           asked.leader_epoch < leader_hint(broker, topic, asked.key.partition).epoch;
}

Task<Result<StoreShareStateResponse>> store_at_coordinator(
    const GroupCoordinators& all, const RequestContext& context, StoreShareStateRequest wire
) {
    GroupServicesPtr services;
    for (auto& asked : wire.partitions) {
        GroupServicesPtr routed = all.route(context, asked.key.group_id);
        if (services != nullptr && routed != services) co_return fail(ErrorCode::kInvalidRequest);
        services = std::move(routed);
    }
    if (services == nullptr) co_return StoreShareStateResponse{};
    SEALANE_CO_CHECK(check_share_groups(services->broker, services->pair));
    StoreShareStateResponse response;
    groups::StoreSharesRequest request;
    for (auto& asked : wire.partitions) {
        const bool is_fenced = is_claim_of_old_leader(services->broker, asked);
        response.partitions.push_back({is_fenced ? ErrorCode::kFencedLeaderEpoch : ErrorCode::kNone}
        );
        if (!is_fenced) request.partitions.push_back(std::move(asked));
    }
    if (request.partitions.empty()) co_return response;
    SEALANE_CO_TRY(auto stored, co_await services->coordinator.store_shares(std::move(request)));
    std::size_t next = 0;
    for (auto& one : response.partitions)
        if (one.error_code == ErrorCode::kNone) one = std::move(stored.partitions.at(next++));
    co_return response;
}

Task<Reply<StoreShareStateResponse>> store_share_state(
    GroupCoordinatorsPtr all, RequestContext context, StoreShareStateRequest wire
) {
    auto stored = co_await store_at_coordinator(*all, context, std::move(wire));
    if (stored) co_return *std::move(stored);
    co_return StoreShareStateResponse{wire_code(stored.error()), {}};
}

}  // namespace

void add_store_share_state(ApiRegistry& registry, const GroupCoordinatorsPtr& all) {
    registry.add_waiting<StoreShareStateRequest>({0, 0}, std::bind_front(store_share_state, all));
    registry.keep_for_nodes(kafka::kStoreShareStateApi);
}

}  // namespace sealane::broker
