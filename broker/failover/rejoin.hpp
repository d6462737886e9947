#pragma once
// How an old writer becomes a standby without copying everything anew: the topics that it was
// fenced from become replicas of a link that leads back. Deciders.
//
//   without topics|promoted --rejoin--> promoting, "rejoining" --(every leader has cut its log)-->
//   running
//
// It is a promotion backwards, and interrupted and gone on with like one: leaders cut to where the
// histories part instead of opening.

#include "broker/failover/fence.hpp"

namespace sealane::broker {

// Of an AlterMirrorLink whose topics and ends say what is taken back, and from where on. Refused
// unless every one of the topics is fenced: what clients may write is not cut.
[[nodiscard]] LinkDecision decide_rejoin(
    const Image& image, const kafka::AlterMirrorLinkRequest& request
);

// Decides kLinkTruncateCopies.
[[nodiscard]] LinkDecision decide_standby_rejoin(
    const Image& image, const kafka::AlterMirrorLinkRequest& request
);

// The fences over topics of the link, without them and without their scopes: the link's target is
// the primary from now on.
[[nodiscard]] Result<Records> lift_fences(const Image& image, const LinkState& link);

}  // namespace sealane::broker
