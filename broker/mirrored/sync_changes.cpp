#include "broker/mirrored/sync_changes.hpp"

#include "broker/errors/error_map.hpp"
#include "broker/failover/far_fence.hpp"
#include "broker/failover/standby_restart.hpp"
#include "broker/failover/standby_retention.hpp"
#include "broker/failover/sync_plan.hpp"
#include "broker/failover/sync_table.hpp"

namespace sealane::broker {
namespace {

std::vector<kafka::SyncPartition> sync_partitions_of(const Image& image, const std::string& link) {
    std::vector<kafka::SyncPartition> partitions;
    for (const Image::TopicPtr& topic : SyncTable::of(image).topics_of(image, link))
        for (std::size_t i = 0; i < topic->partitions.size(); ++i)
            partitions.push_back({topic->id, PartitionId(static_cast<std::int32_t>(i))});
    return partitions;
}

kafka::SyncState changed_sync_state(
    MirrorServices& mirror,
    const Image& image,
    const kafka::SyncState& state,
    const kafka::AlterMirrorLeaseRequest& request
) {
    const Services& services = mirror.broker;
    const WallTime now = services.world.wall();
    const LinkState* const incoming = mirror.table().find(state.reverse_link);
    switch (request.operation) {
        case kafka::kSyncWaive:
            return sync_after_waiver(state, now);
        case kafka::kSyncEnd:
            return sync_after_removal(state, now);
        case kafka::kSyncRecord:
            return sync_at_standby(state, request.sync_state, services.cluster_id);
        case kafka::kSyncMark:
            return sync_after_change(state, request.sync_round.receipt.seen_mark);
        case kafka::kSyncBehind:
            // A primary that rejoins its far standby truncates its logs on purpose.
            if (incoming != nullptr && far_fence_over(FenceTable::of(image), *incoming) != nullptr)
                return state;
            return sync_after_lost_records(state, mirror.started, now);
        default:
            break;
    }
    const WallTime promoted{incoming == nullptr ? 0 : incoming->promoted_at_ms};
    const kafka::SyncState marked = with_next_mark(state, request.sync_round, promoted, now);
    // Most rounds find the pair in sync, and need no list of partitions.
    if (!state.is_on() || state.phase() == kafka::SyncPhase::kInSync)
        return next_sync_state(marked, request.sync_round, {}, now);
    return next_sync_state(
        marked, request.sync_round, sync_partitions_of(image, request.link_name), now
    );
}

// A restored cluster that follows a primary over `link` is an ordinary standby again.
Result<Records> end_restore(const Image& image, const LinkState* link) {
    if (link == nullptr || link->topics.empty() || !kafka::follows_source(link->state))
        return Records{};
    for (const auto& [name, value] : image.extensions(kSyncFamily)) {
        kafka::SyncState own = stored_sync_state(image, kSyncFamily, name);
        if (own.reverse_link != link->name || !own.is_restored()) continue;
        own.mark = own.seen_mark;
        return record_sync_state(image, kSyncFamily, name, std::move(own));
    }
    return Records{};
}

void log_sync_state(Services& services, const std::string& link, const kafka::SyncState& state) {
    const std::string_view phase = state.is_on() ? kafka::name_of(state.phase()) : "off";
    services.world.log("broker.pair")
        .info(
            "the state of synchronous replication changed",
            {{"link", link}, {"state", phase}, {"number", state.number}, {"reason", state.reason}}
        );
}

}  // namespace

bool is_sync_operation(const kafka::AlterMirrorLeaseRequest& request) {
    return request.operation >= kafka::kSyncRound && request.operation <= kafka::kSyncBehind;
}

runtime::Task<Reply<kafka::AlterMirrorLeaseResponse>> alter_sync_state(
    MirrorServices& mirror, kafka::AlterMirrorLeaseRequest request
) {
    Services& services = mirror.broker;
    const bool is_own = request.operation != kafka::kSyncRecord;
    const std::string_view family = is_own ? kSyncFamily : kPrimarySyncFamily;
    kafka::AlterMirrorLeaseResponse response;
    bool is_new = false;
    const Status changed =
        co_await services.metadata.change([&](const Image& image) -> Result<Records> {
            SEALANE_CHECK(mirror.check_readable());
            const kafka::SyncState state = stored_sync_state(image, family, request.link_name);
            response.sync_state = changed_sync_state(mirror, image, state, request);
            is_new = response.sync_state.number != state.number;
            SEALANE_TRY(
                Records records,
                record_sync_state(image, family, request.link_name, response.sync_state)
            );
            if (is_own || records.empty()) return records;
            const TopicConfig defaults = services.controller_duties.policy(image).topic_defaults;
            const LinkState* const link = mirror.table().find(request.link_name);
            for (const auto& more :
                 {end_restore(image, link),
                  record_restart_check(image, request.link_name, response.sync_state),
                  record_default_retention(image, link, defaults)}) {
                if (!more) return more;
                records.insert(records.end(), more->begin(), more->end());
            }
            return records;
        });
    if (changed && is_new && is_own)
        log_sync_state(services, request.link_name, response.sync_state);
    response.metadata_offset = services.metadata.applied().value;
    if (changed) co_return response;
    response = {};
    response.error_code = plain_code(changed.error().code());
    response.error_message = changed.error().detail();
    co_return response;
}

void follow_sync_states(PartitionTable& partitions) {
    partitions.set_standby_policies([](const Image& image) -> PartitionTable::PolicyOf {
        SyncTable table = SyncTable::of(image);
        if (table.empty()) return nullptr;
        return
            [table = std::move(table)](const TopicState& topic) { return table.policy_of(topic); };
    });
}

}  // namespace sealane::broker
