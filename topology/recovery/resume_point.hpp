#pragma once
// Finds where one partition of an aggregate link resumes after its source was restored or replaced:
// after the last record that both clusters have. In doubt a record is replicated again.

#include "topology/verify/common_records.hpp"

namespace sealane::topology {

struct PartitionCopies {
    kafka::MirrorOrigin origin;  // the source partition as it is now
    std::string target_topic;
    bool exists = true;  // a snapshot may lack a partition that was added later
    bool is_compacted = false;
    bool is_restamped = false;  // the target replaces timestamps
    bool has_schema_ids = false;
    bool is_reported_truncated = false;  // by the mirror, which may have seen a shorter log
    std::optional<PartitionId> target_partition;  // of the link's own copies, if it has any
    std::optional<CopiedLog> own;
    // A backup has the records of an earlier origin under a new topic ID.
    std::vector<CopiedLog> earlier;
    // These two are as in ComparedSides.
    BatchFilter rule_filter = nullptr;
    Offset rules_from{0};
};

struct ResumePoint {
    kafka::MirrorOrigin origin;
    std::optional<kafka::LinkPosition> before;
    Offset fork = kNoOffset;  // where the source stops having the records of `before`
    kafka::LinkPosition after;
    std::int64_t uncertain = 0;     // offsets from `after` on that may have been replicated before
    bool may_have_expired = false;  // the logs may have diverged before the source's log start
    PartitionId target_partition{};

    // A mirror that has not noticed the restore may pass `before`, which changes nothing else.
    [[nodiscard]] bool goes_back() const { return before && fork < before->next; }
};

struct PartitionFinding {
    std::optional<ResumePoint> resume;  // empty if the link's position stays
    bool is_unchecked = false;          // it stays although no record could be compared
};

[[nodiscard]] runtime::Task<Result<PartitionFinding>> find_resume_point(
    client::ClusterClient& source,
    client::ClusterClient& target,
    PartitionCopies history,
    Duration timeout
);

}  // namespace sealane::topology
