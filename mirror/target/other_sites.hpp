#pragma once

#include "mirror/config/mirror_config.hpp"

namespace sealane::mirror {

// Whether `other` may bring another site into the same cluster as `own`.
[[nodiscard]] inline bool may_be_other_site(const HalfConfig& own, const HalfConfig& other) {
    return other.role == HalfRole::kProducer && other.kind == LinkKind::kAggregate &&
           other.cluster == own.cluster && other.link != own.link &&
           (own.source.empty() || other.source != own.source);
}

}  // namespace sealane::mirror
