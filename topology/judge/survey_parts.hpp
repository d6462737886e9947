#pragma once
// What a survey holds about one cluster, mirror, link or pair. A check that reads records or ACLs
// keeps only its description of the first fault, which is empty if it has found none.

#include "common/base/result.hpp"
#include "common/kafka/messages/mirror.hpp"
#include "common/kafka/messages/pair.hpp"
#include "common/kafka/records/link_note.hpp"
#include "topology/judge/link_findings.hpp"
#include "topology/judge/setting_findings.hpp"

namespace sealane::topology {

// The result of one request, or its error. It is empty if the request was not sent.
template <class T>
using Surveyed = std::optional<Result<T>>;

// The links that lead to a cluster, and its fences.
using ClusterRoles = kafka::MirrorLinksResponse;

struct ClusterSurvey {
    Status access;   // whether the topology says how to connect
    Status contact;  // an error if the cluster is known not to respond
    Surveyed<ClusterRoles> roles;
};

struct ReportedWarning {
    std::string text;
    kafka::LinkWarningCode about;
};

// What a mirror reports of one side of a link, over HTTP or at the link's target.
struct SideReport {
    std::string link;
    std::string role;                   // "producer" or "consumer"
    std::optional<std::string> target;  // only if the link has two
    std::optional<LinkHealth> verdict;
    std::string cause;
    std::string cause_code;
    std::vector<kafka::LinkFinding> findings;
    std::int64_t unlisted_findings = 0;
    std::vector<ReportedWarning> warnings;
    std::vector<std::string> stops;
    std::vector<std::string> missing_topics;
    std::optional<std::string> acl_trouble;
    std::optional<bool> connected;
    std::optional<bool> throttled;
    std::optional<std::int64_t> bandwidth_limit;
    std::optional<std::int64_t> line_rate;
    std::optional<std::int64_t> catch_up_ms;
    std::optional<std::int64_t> lag_ms;
    bool lag_may_be_older = false;
    std::optional<std::int64_t> last_lag_ms;
    std::optional<std::int64_t> last_lag_records;
    std::int64_t last_lag_age_ms = 0;
    std::optional<std::int64_t> source_heard_ms_ago;
    std::int64_t partition_count = 0;
    std::int64_t age_ms = 0;  // since the mirror has stored it
};

struct MirrorSurvey {
    std::string address;
    Surveyed<std::vector<SideReport>> sides;
};

// A link as its target stores it.
struct LinkAtTarget {
    ClusterRoles roles;
    // The rest is from the link's topic, where the target keeps no offset maps.
    std::optional<kafka::LinkPositions> positions;
    std::optional<kafka::LinkOrder> order;  // only for an aggregate link
    std::string source_cluster_id;
};

struct LinkLogs {
    std::vector<LinkPartitionStatus> partitions;
    LinkTopicFacts topics;
    std::string hidden_topic;
};

// What a Kafka target has lost from the ends of its logs.
struct LostLogEnds {
    std::string fault;
    std::map<TopicPartition, Offset> next;  // the source offsets that it really continues from
};

// The last report of a site that the operator does not reach.
struct RemoteSiteFacts {
    WallTime heard_at;
    std::int64_t age_ms = 0;
    std::int64_t lag = 0;
    std::optional<WallTime> hold_ends;
    std::optional<WallTime> certificate_ends;
    bool selects_other_topics = false;
    bool applies_other_rules = false;
};

struct LinkSurvey {
    Surveyed<LinkAtTarget> state;
    Surveyed<std::vector<LinkMirror>> mirrors;
    Surveyed<std::size_t> acl_count;
    Surveyed<std::map<std::string, std::string>> waves;  // by each topic that awaits a rejoin
    Surveyed<LinkLogs> logs;
    Surveyed<std::string> diverged_log;
    Surveyed<std::optional<TopicPartition>> log_ahead_of_pair;
    Surveyed<std::string> foreign_pair_log;            // its name
    Surveyed<std::optional<std::int64_t>> overdue_ms;  // the age of a lag beyond the RPO objective
    Surveyed<std::string> stray_records;
    Surveyed<std::string> open_standby;
    Surveyed<LostLogEnds> lost_ends;
    Surveyed<std::string> standby_only_topic;  // its name
    Surveyed<std::string> trimmed_copy;
    Surveyed<std::string> compacted_copy;
    Surveyed<void> source_fence_acls;
    Surveyed<LossCount> lost_records;
    Surveyed<std::string> failover_obstacle;
    Surveyed<std::vector<StrandedGroup>> stranded_groups;
    Surveyed<std::optional<RemoteSiteFacts>> remote_source;
    Surveyed<kafka::MirrorLeaseResponse> lease;
    Surveyed<std::optional<SideReport>> stored_report;
    Surveyed<void> source_acls;
    Surveyed<std::vector<std::string>> missed_records;
    Surveyed<kafka::StandbyReport> standby;
    Surveyed<kafka::WitnessAnswer> witness_record;
    Surveyed<kafka::WitnessAnswer> witness_verdict;  // on the standby's claim
    Surveyed<std::vector<std::string>> two_histories;
    Surveyed<std::string> dropped_copy;
};

struct PairBroker {
    BrokerId id;
    std::string unlisted_host;  // empty if the topology has its host
    Result<kafka::DescribePairResponse> pair;
    Surveyed<std::optional<TopicPartition>> damaged_log;  // one that it leads at the primary
};

// What each broker knows about its certificates, leases and mirrors.
using BrokerRisks = std::map<BrokerId, Result<kafka::MirrorLeaseResponse>>;

// One cluster of a pair, or its witness.
struct PairSiteSurvey {
    Surveyed<void> contact;
    Surveyed<std::vector<PairBroker>> brokers;
    Surveyed<bool> is_rebuilt;
    Surveyed<std::map<std::string, Uuid>> topics;
    Surveyed<std::map<std::string, std::string>> orphaned_fences;  // how to fail back, by link
    Surveyed<std::vector<LinkMirror>> mirrors;
    Surveyed<BrokerRisks> risks;
    Surveyed<std::string> expiring_local_certificate;
    Surveyed<std::string> listener_problem;
    Surveyed<SiteSettings> settings;
};

}  // namespace sealane::topology
