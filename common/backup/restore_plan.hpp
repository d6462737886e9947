#pragma once
// What a restore creates in its target: topics, settings, group offsets and ACLs. No I/O.

#include "common/backup/catalog.hpp"
#include "common/base/own_groups.hpp"
#include "common/kafka/messages/mirror_restore.hpp"

#include <map>
#include <set>
#include <string>
#include <vector>

namespace sealane::backup {

using kafka::kRestoreLinkPrefix;
using sealane::kRestoreGroupPrefix;

struct RestoreChoice {
    std::vector<std::string> topics = {};  // globs; empty: all
    std::string rename = "{topic}";
    bool with_groups = true;
    bool with_acls = true;
    // False: retention is turned off, because it would delete the records of an old point.
    bool keeps_retention = false;
    // The committed records are produced again, which any Kafka cluster accepts.
    bool has_new_offsets = false;
    // Existing topics are set aside even if they have records.
    bool replaces_topics = false;

    [[nodiscard]] bool selects(const std::string& topic) const;
};

// What a restore leaves out of one log.
struct LogOmissions {
    struct Transaction {
        Offset to;                  // the offset after its last batch
        bool is_undecided = false;  // its marker may be in a gap; otherwise it was aborted
    };
    std::vector<OffsetGap> gaps;
    // By producer and first offset. Aborted ones are left out only with new offsets.
    std::map<std::pair<ProducerId, Offset>, Transaction> transactions;
    LeaderEpoch last_epoch{0};  // of the readable batches

    [[nodiscard]] bool is_in_gap(Offset offset) const;
    [[nodiscard]] bool omits(ProducerId producer, Offset offset) const;
};

struct PlannedTopic {
    SavedTopic saved;
    std::string name;  // in the target
    std::map<std::string, std::string> settings;
    std::map<std::string, std::string> withheld_retention;  // the values that were turned off
    std::int64_t bytes = 0;                                 // at most
};

class SparePacks;

struct RestorePlan {
    Generation generation;
    std::int64_t manifest = 0;
    WallTime time;
    std::string link;  // the same for the same point and names, so that a rerun resumes
    std::vector<PlannedTopic> topics;
    std::vector<SavedGroup> groups;  // with the target's topic names
    std::set<identity::AclEntry> acls;
    RestoreChoice choice = {};
    // By log. Until scan_records() has run, it has only the gaps that were known without reading.
    std::map<Uuid, LogOmissions> omissions = {};
    bool is_scanned = false;
    std::vector<std::string> lost_manifests = {};
    std::string stale_groups_cause = {};                      // as in RestorePoint
    std::shared_ptr<const SparePacks> spare_packs = nullptr;  // replace unreadable ones
    std::vector<MissingRecords> later_records = {};  // as in FoundPoint, of the selected topics

    // With the target's topic names.
    [[nodiscard]] std::map<TopicPartition, SavedPartition> partitions() const;
    [[nodiscard]] const LogOmissions& omissions_of(const Uuid& log) const;
    // kCorrupt names the cause of the first gap.
    [[nodiscard]] Status check_no_gaps() const;
};

[[nodiscard]] bool is_being_restored(const SavedTopic& topic);

// The group of a restore with new offsets marks a topic with an offset whose metadata is this text
// and a producer ID. So no other commit marks a topic, and neither does a copy of this one.
[[nodiscard]] std::string restore_claim_prefix(
    const std::string& group, const std::string& cluster_id, const Uuid& topic_id
);

[[nodiscard]] std::vector<MissingRecords> missing_records(const RestorePlan& plan);

// The selected topics that had more records before they were recreated, or had any when all topics
// were deleted.
[[nodiscard]] FormerTopics shrunken_topics(const FoundPoint& found, const RestoreChoice& choice);
// Fails if the newest point is probably not the wanted one, because the source had lost its records
// by then. `shrunken` is all or part of what shrunken_topics() returns.
[[nodiscard]] Status check_not_wiped(
    const FoundPoint& found, const RestoreChoice& choice, const FormerTopics& shrunken
);

// kNotFound: a pattern matches no topic at the point. kBadConfig: the new names are not valid.
[[nodiscard]] Result<RestorePlan> plan_restore(
    const FoundPoint& found, const RestoreChoice& choice
);

[[nodiscard]] bool acl_applies_to(
    const identity::AclEntry& acl, identity::ResourceType type, const std::string& name
);

// The group "pair:orders:billing" keeps that name only if it is among the groups that the target
// serves (`existing`). Otherwise it becomes "billing", which is right for an ordinary cluster, and
// whose offsets a pair adopts when the group first joins.
[[nodiscard]] std::vector<SavedGroup> groups_for_target(
    const std::vector<SavedGroup>& saved, const std::set<std::string>& existing
);

}  // namespace sealane::backup
