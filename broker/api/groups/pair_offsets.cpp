#include "broker/api/groups/pair_offsets.hpp"

#include "common/kafka/messages/mirror.hpp"

#include <algorithm>

namespace sealane::broker {
namespace {

enum class OffsetsRole : std::uint8_t {
    kUnpaired,
    kPrimary,
    kFenced,
    kStandby,
    kSynchronousStandby
};

OffsetsRole offsets_role(
    const GroupServices& services, std::string_view group_id, std::string_view topic
) {
    const Services& broker = services.broker;
    const auto covers = [&](const ListenerConfig& listener) {
        return listener.pair && listener.pair->has_topic(topic) &&
               listener.pair->has_group(group_id);
    };
    if (services.pair != nullptr || std::ranges::none_of(broker.file_config.listeners, covers))
        return OffsetsRole::kUnpaired;
    if (broker.is_replica(topic))
        return broker.waits_for_standby(topic) ? OffsetsRole::kSynchronousStandby
                                               : OffsetsRole::kStandby;
    const auto known = broker.metadata.image()->topic(topic);
    return known != nullptr && broker.is_taken_over(*known) ? OffsetsRole::kFenced
                                                            : OffsetsRole::kPrimary;
}

}  // namespace

void check_pair_commit(
    const GroupServices& services, const RequestContext& context, groups::CommitRequest& request
) {
    for (groups::CommitRequest::Entry& entry : request.entries) {
        const OffsetsRole role = offsets_role(services, request.group_id, entry.partition.topic);
        if (role == OffsetsRole::kUnpaired) continue;
        const bool is_rejoin =
            context.private_apis && entry.metadata == kafka::kRejoinCommitMetadata;
        if (role == OffsetsRole::kPrimary || is_rejoin) {
            entry.origin = groups::OffsetOrigin::kPrimary;
        } else if (is_from_mirror(context)) {
            entry.origin = groups::OffsetOrigin::kReplicated;
            if (role == OffsetsRole::kSynchronousStandby) request.ignores_members = true;
        } else if (role == OffsetsRole::kFenced) {
            entry.error = ErrorCode::kNotCoordinator;
        } else {
            entry.yields_to_replicated = role == OffsetsRole::kSynchronousStandby;
        }
    }
}

ErrorCode offset_deletion_refusal(
    const GroupServices& services,
    std::string_view group_id,
    const groups::CoordinatorCore::FetchedOffset& offset
) {
    const OffsetsRole role = offsets_role(services, group_id, offset.partition.topic);
    if (role == OffsetsRole::kFenced) return ErrorCode::kNotCoordinator;
    const bool is_guarded = role == OffsetsRole::kSynchronousStandby &&
                            groups::origin_of(offset.value) == groups::OffsetOrigin::kReplicated;
    return is_guarded ? ErrorCode::kPolicyViolation : ErrorCode::kNone;
}

bool is_from_mirror(const RequestContext& context) {
    return context.private_apis && context.client_id.starts_with(kafka::kMirrorClientIdPrefix);
}

}  // namespace sealane::broker
