#pragma once
// Whether this broker serves share groups. `pair` is null for the cluster's own groups.

#include "broker/api/services.hpp"
#include "broker/metadata/feature_decisions.hpp"

namespace sealane::broker {

[[nodiscard]] inline Status check_share_groups(const Services& services, const PairConfig* pair) {
    if (!services.is_ready)
        return fail(ErrorCode::kCoordinatorNotAvailable, "this broker is starting");
    if (!has_share_groups(services.metadata.current()))
        return fail(
            ErrorCode::kUnsupportedVersion,
            "Share groups need share.version 1. Upgrade all brokers, and run sealane cluster "
            "upgrade finish."
        );
    if (pair == nullptr || services.pair_has_share_groups(*pair)) return {};
    return fail(
        ErrorCode::kUnsupportedVersion,
        "A pair serves share groups only if all its members have share.version 1. Upgrade all "
        "brokers, and run sealane cluster upgrade finish for each member."
    );
}

// For ApiVersions. A broker that is starting cannot know yet, and a client keeps the response for
// as long as its connection lasts. So only a known obstacle hides the APIs.
[[nodiscard]] inline bool offers_share_groups(const Services& services, const PairConfig* pair) {
    return !services.is_ready || check_share_groups(services, pair).has_value();
}

}  // namespace sealane::broker
