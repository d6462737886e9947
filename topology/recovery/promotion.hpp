#pragma once
// Makes the target of a replica link writable without fencing the source, for a copy that is to
// become independent.

#include "common/kafka/messages/mirror.hpp"
#include "topology/links/link_status.hpp"

namespace sealane::topology {

struct MissingAtTarget {
    // Those that were never replicated. Nothing: the source was not compared.
    std::optional<std::vector<std::string>> topics;
    std::optional<std::int64_t> records;  // of the other topics; nothing: the source does not say
    LinkStatus by_mirror;                 // in that case, the lag that the mirror knew last
    std::optional<Error> obstacle;  // the source answers, but could not be compared with the target
};

// The target alone decides, so a source that is gone delays nothing.
[[nodiscard]] runtime::Task<Result<kafka::AlterMirrorLinkResponse>> promote_link(
    ClusterPool& pool, const Link& link, Instant deadline
);
[[nodiscard]] runtime::Task<MissingAtTarget> find_missing(
    ClusterPool& pool, const Link& link, Instant deadline
);

}  // namespace sealane::topology
