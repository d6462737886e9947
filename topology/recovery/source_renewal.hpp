#pragma once
// `link renew` for an aggregate link: the link continues after its source was rebuilt, restored or
// renamed, or has deleted or recreated topics. No record of the target is deleted.

#include "common/link/former_links.hpp"
#include "topology/base/operation.hpp"
#include "topology/links/link_status.hpp"
#include "topology/recovery/resume_point.hpp"

namespace sealane::topology {

struct SourceRenewal {
    Link link;  // with the primaries as its ends
    LinkStatus state;
    std::string source_id;
    std::vector<kafka::MirrorLinkTopic> topics;  // with their present IDs
    // Both have the IDs that the link has replicated.
    std::vector<kafka::MirrorLinkTopic> recreated;
    std::vector<kafka::MirrorLinkTopic> deleted;
    std::vector<client::FormerPosition> adopted;
    std::vector<ResumePoint> resumed;
    std::vector<TopicPartition> unchecked;  // as in PartitionFinding
    // The standbys of a target pair that still expect another source, or did not answer.
    std::vector<std::string> outdated_standbys;

    [[nodiscard]] bool replaces_source() const {
        return !state.source_cluster_id.empty() && state.source_cluster_id != source_id;
    }
    [[nodiscard]] bool changes_primary() const {
        return replaces_source() || !recreated.empty() || !deleted.empty() || !adopted.empty() ||
               !resumed.empty();
    }
};

// Changes nothing. `timeout` limits each request.
[[nodiscard]] runtime::Task<Result<SourceRenewal>> plan_source_renewal(
    ClusterPool& pool, Link link, std::optional<std::string> only_topic, Duration timeout
);
// One line for each change.
[[nodiscard]] std::string renewal_text(const SourceRenewal& plan);

// These three are in source_renewal_steps.cpp.
[[nodiscard]] runtime::Task<Status> run_source_renewal(
    ClusterPool& pool, const SourceRenewal& plan, Duration timeout
);
[[nodiscard]] runtime::Task<Status> renew_standby(
    ClusterPool& pool, const SourceRenewal& plan, std::string name, Instant deadline
);
// Fails with the link's cause unless the link replicates by the deadline, or is paused. It serves
// replica links too, for which `renewal` is null.
[[nodiscard]] runtime::Task<Result<LinkStatus>> await_renewed_link(
    OperationContext context,
    ClusterPool& pool,
    const Link& link,
    const SourceRenewal* renewal,
    Instant deadline
);

}  // namespace sealane::topology
