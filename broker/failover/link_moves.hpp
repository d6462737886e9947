#pragma once
// What moves the right to write between the source of a replica link and its target, decided at the
// target. Deciders; decide_link() calls them.

#include "broker/failover/link_state.hpp"

namespace sealane::broker {

// Begins a failover, ends a switchover, or detaches the target.
[[nodiscard]] Result<LinkDecision> promote(
    const Image& image, const LinkState& link, const kafka::AlterMirrorLinkRequest& request
);
[[nodiscard]] Result<LinkDecision> switch_over(const Image& image, const LinkState& link);
[[nodiscard]] Result<LinkDecision> abort_failover(const Image& image, const LinkState& link);
// A switchover; or, once the target is promoted, the source has gone on without it.
[[nodiscard]] Result<LinkDecision> call_off(
    const Image& image, const LinkState& link, const kafka::AlterMirrorLinkRequest& request
);

}  // namespace sealane::broker
