#pragma once
// Between two Sealane clusters, all topics of a replica link have one primary. Some topics get
// another primary through links of their own, which a status, a failover and a drill all know.

#include "topology/links/link_status.hpp"

namespace sealane::topology {

enum class LastStep : std::uint8_t { kSwitchover, kPromotion, kOther };

// Refuses --topic for such a link, and lists the steps that move the topics. Other operations,
// such as a rejoin, get no steps.
[[nodiscard]] runtime::Task<Error> refuse_some_topics(
    ClusterPool& pool,
    const Link& link,
    std::vector<std::string> globs,
    LastStep last,
    Instant deadline
);

}  // namespace sealane::topology
