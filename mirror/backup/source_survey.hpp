#pragma once
// The requests that a backup link sends to its source, apart from fetches: a survey of what there
// is, and the rounds that propose restore points. ops/docs/design/backup.md has the reasoning.

#include "common/backup/restore_point.hpp"
#include "common/client/log_extents.hpp"
#include "common/client/transaction_list.hpp"
#include "common/kafka/messages/mirror.hpp"
#include "mirror/backup/group_survey.hpp"
#include "mirror/config/backup_config.hpp"
#include "mirror/link/name_filter.hpp"

#include <map>
#include <set>
#include <string>
#include <vector>

namespace sealane::mirror {

// Points continue without a partition or a transaction that has held them up for so long.
inline constexpr Duration kOfflineAfter = 5s;

using LogExtents = std::map<TopicPartition, Result<client::LogExtent>>;

// What the source is for the selected topics, by its links and fences.
struct SourceRoles {
    // The cluster is not the primary for these. Points leave them out, because a replica gets its
    // partitions at different times. They are copied all the same, so that a point can have them
    // as soon as the cluster takes over.
    std::set<std::string> replicas;
    std::set<std::string> being_restored;  // are not copied
    std::int32_t pair_epoch = backup::kNotPairPrimary;
    bool is_sealane = false;  // the source serves the private API
    friend bool operator==(const SourceRoles&, const SourceRoles&) = default;
};

struct SourceSurvey {
    std::string cluster_id;
    std::vector<BrokerId> brokers;
    // The selected topics and the coordinators' own, with their leaders and leader epochs.
    std::map<std::string, client::TopicInfo> layout;
    // The selected topics. Their partitions have no logs and offsets yet.
    std::map<std::string, backup::SavedTopic> topics;
    std::set<backup::SavedAcl> acls;
    SourceRoles roles;
    // The selected partitions that have had no leader for longer than an election takes. The writer
    // adds those that it cannot read.
    std::set<TopicPartition> offline;
    // The same for the coordinators' own logs.
    std::set<TopicPartition> offline_group_logs;
    std::set<TopicPartition> offline_transaction_logs;
    bool marks_restores = false;  // the brokers know kafka::kUnfinishedRestore
};

struct SourceRound {
    WallTime time;  // when it ended
    std::map<TopicPartition, Offset> first_ends;
    std::map<TopicPartition, client::LogExtent> extents;  // with the second high watermarks
    std::map<std::string, backup::SavedGroup> groups;
    // The producers whose commits have waited so long that the round has ignored them.
    std::set<ProducerId> waiting_commits;
    std::string stale_groups_cause;  // as in RestorePoint
};

class BackupSource {
 public:
    BackupSource(client::ClusterClient& cluster, const BackupConfig& config);

    [[nodiscard]] bool takes(const std::string& topic) const;
    [[nodiscard]] runtime::Task<Result<SourceSurvey>> survey();
    // The topics that an earlier survey had, and that the mirror may no longer describe.
    [[nodiscard]] const std::set<std::string>& hidden_topics() const { return hidden_; }
    [[nodiscard]] const GroupSettingsSurvey& group_settings() const { return group_settings_; }
    // For each selected partition that is not offline, and those of replicas only `with_replicas`.
    // `epochs` names the leader epochs whose ends are wanted.
    [[nodiscard]] runtime::Task<LogExtents> extents(
        const SourceSurvey& survey,
        bool with_replicas = false,
        std::map<TopicPartition, LeaderEpoch> epochs = {}
    );
    // The producers that the coordinators list.
    [[nodiscard]] runtime::Task<Result<std::set<ProducerId>>> producers(const SourceSurvey& survey);
    // kConcurrentTransactions: a commit was in progress.
    [[nodiscard]] runtime::Task<Result<SourceRound>> round(const SourceSurvey& survey);
    // Succeeds if no broker knows of other topics, partitions, leaders or roles than the survey.
    [[nodiscard]] runtime::Task<Status> confirm(const SourceSurvey& survey);

 private:
    using Groups = std::map<std::string, backup::SavedGroup>;
    [[nodiscard]] Instant soon() const;
    // Fails unless all brokers agree.
    [[nodiscard]] runtime::Task<Result<SourceRoles>> read_roles(const SourceSurvey& survey);
    [[nodiscard]] SourceRoles roles_in(
        const kafka::MirrorLinksResponse& response, const SourceSurvey& survey
    ) const;
    void find_offline(SourceSurvey& survey);
    [[nodiscard]] runtime::Task<void> find_hidden(const SourceSurvey& survey);
    [[nodiscard]] runtime::Task<Status> read_settings(SourceSurvey& survey);
    [[nodiscard]] runtime::Task<Result<kafka::ListTransactionsResponse>> transactions_at(
        BrokerId broker, std::vector<std::string> states
    );
    [[nodiscard]] runtime::Task<Status> check_no_commit(
        const SourceSurvey& survey, SourceRound& round
    );
    // The offsets of these groups. With `stable`, those of a group that has offsets in a
    // transaction are left out, and its name is added to `unstable`.
    struct FetchedGroups {
        Groups groups;
        std::vector<std::string> unstable;
    };
    [[nodiscard]] runtime::Task<Result<FetchedGroups>> fetch_groups(
        BrokerId broker, const SourceSurvey& survey, std::vector<std::string> names, bool stable
    );
    // `unstable` gets the groups of this broker that had offsets in a transaction.
    [[nodiscard]] runtime::Task<Status> read_groups_at(
        BrokerId broker,
        const SourceSurvey& survey,
        Groups& groups,
        std::vector<std::string>& unstable
    );
    using UnstableGroups = std::map<BrokerId, std::vector<std::string>>;
    [[nodiscard]] Status check_long_open(const UnstableGroups& unstable, const Groups& groups);
    [[nodiscard]] runtime::Task<Status> check_unchanged(
        const SourceSurvey& survey, const UnstableGroups& unstable, const Groups& groups
    );
    // Runs `body` for all brokers at once, and returns an error of any of them.
    [[nodiscard]] runtime::Task<Status> at_each_broker(
        const SourceSurvey& survey, std::function<runtime::Task<Status>(BrokerId)> body
    );

    client::ClusterClient& cluster_;
    NameFilter topics_;
    NameFilter groups_;
    GroupSettingsSurvey group_settings_{cluster_};
    bool with_acls_;
    bool is_of_pair_;
    std::vector<std::string> pair_links_;
    bool is_first_of_pair_;
    std::string far_link_;
    std::string far_pair_;
    std::set<std::string> listed_;  // by the last survey
    std::set<std::string> hidden_;
    std::map<TopicPartition, Instant> leaderless_since_;
    // For the commits that the last check met, by producer and start time: when each was first
    // seen.
    std::map<std::pair<ProducerId, std::int64_t>, Instant> committing_since_;
    // For each group that was unstable in the last round: its offsets, and since when it has them.
    std::map<std::string, std::pair<backup::SavedGroup, Instant>> unstable_since_;
};

}  // namespace sealane::mirror
