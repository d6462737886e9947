#pragma once
// What a restore would do to its target. Nothing here changes the cluster.

#include "common/backup/restore_plan.hpp"
#include "common/client/cluster_client.hpp"
#include "common/kafka/messages/mirror.hpp"

#include <string>
#include <vector>

namespace sealane::backup {

// How the target stands to a plan.
struct RestoreTarget {
    bool is_resumed = false;                    // an earlier run of the same plan was interrupted
    std::set<identity::AclEntry> missing_acls;  // which the restore adds
    std::vector<SavedGroup> groups;             // under the names that they get in the target
    std::vector<std::string> active_groups;     // have members, so their offsets cannot be set
    // The paused aggregate links that filled the topics, each with only its pins for them.
    std::vector<kafka::MirrorLinksResponse::Link> aggregates;
    // The topics that the restore replaces, with the sums of their end offsets.
    std::map<std::string, std::int64_t> replaced;
    // These have offsets in a replaced topic, and the restore gives them none there.
    std::vector<std::string> groups_losing_offsets;
};
// kTopicAlreadyExists: a topic has records. kPolicyViolation: the target is a
// standby for a topic, or a link owns its name and is no paused aggregate link.
// kUnsupportedVersion: the target is not a Sealane cluster, or the principal may not use its mirror
// API. The caller promises to pause the links `to_pause` before the restore.
[[nodiscard]] runtime::Task<Result<RestoreTarget>> check_restore_target(
    client::ClusterClient& target,
    const RestorePlan& plan,
    Instant deadline,
    std::set<std::string> to_pause = {}
);

// kUnsupportedVersion: the cluster can restore only with new offsets.
[[nodiscard]] runtime::Task<Result<std::vector<kafka::MirrorLinksResponse::Link>>> links_of_target(
    client::ClusterClient& target, Instant deadline
);
// The topics that the group marks as those of an unfinished restore with new offsets, each with
// the restore's producer ID.
[[nodiscard]] runtime::Task<Result<std::map<std::string, ProducerId>>> topics_marked_by(
    client::ClusterClient& target, std::string group, Instant deadline
);
// Those of the topics that kafka::kUnfinishedRestore marks.
[[nodiscard]] runtime::Task<Result<std::set<std::string>>> incomplete_topics(
    client::ClusterClient& target, std::vector<std::string> names, Instant deadline
);
// Those of the topics that exist, with the sums of their end offsets.
[[nodiscard]] runtime::Task<Result<std::map<std::string, std::int64_t>>> existing_topics(
    client::ClusterClient& target, std::set<std::string> names, Instant deadline
);

// These two are limited by the number of the target's brokers.
[[nodiscard]] std::int16_t replicas_at(client::ClusterClient& target, const PlannedTopic& topic);
[[nodiscard]] std::map<std::string, std::string> settings_at(
    client::ClusterClient& target, const PlannedTopic& topic
);

// How the restored topics will differ from the original ones: for each difference, the topics that
// have it.
using RestoreDifferences = std::map<std::string, std::vector<std::string>>;
[[nodiscard]] runtime::Task<Result<RestoreDifferences>> restore_differences(
    client::ClusterClient& target, const RestorePlan& plan, Instant deadline
);

}  // namespace sealane::backup
