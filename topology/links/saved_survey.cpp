#include "topology/links/saved_survey.hpp"

#include "topology/links/mirror_page.hpp"
#include "topology/links/saved_value.hpp"
#include "topology/links/surveyor.hpp"

namespace sealane::config {
BOOST_DESCRIBE_STRUCT(RenameRule, (), (from, to))
BOOST_DESCRIBE_STRUCT(TopicPolicy, (), (sync, exclude, overrides))
BOOST_DESCRIBE_STRUCT(RecordCondition, (), (part, name, test, globs, operands))
BOOST_DESCRIBE_STRUCT(AddedHeader, (), (name, value, where))
BOOST_DESCRIBE_STRUCT(
    RecordRule,
    (),
    (topics,
     excluded_topics,
     where,
     format,
     keep,
     hash,
     key,
     headers,
     added_headers,
     envelope,
     deletions)
)
}  // namespace sealane::config

namespace sealane::kafka {
BOOST_DESCRIBE_STRUCT(LinkPositions, (), (positions))
}  // namespace sealane::kafka

namespace sealane::topology {

// Only these members of a topology are saved, so a new one cannot leak a secret.
BOOST_DESCRIBE_STRUCT(Selection, (), (include, exclude))
BOOST_DESCRIBE_STRUCT(Datacenter, (), (name, region))
BOOST_DESCRIBE_STRUCT(Broker, (), (id))
BOOST_DESCRIBE_STRUCT(WantedTopic, (), (name))
BOOST_DESCRIBE_STRUCT(
    Cluster, (), (name, domain, datacenter, kind, intermittent, brokers, topics, fence)
)
BOOST_DESCRIBE_STRUCT(Objectives, (), (rpo, rto))
BOOST_DESCRIBE_STRUCT(ThirdMember, (), (cluster, pair))
BOOST_DESCRIBE_STRUCT(FarStandby, (), (cluster, link, failback_links))
BOOST_DESCRIBE_STRUCT(
    Link,
    (),
    (name,
     from,
     or_from,
     to,
     or_to,
     third_from,
     third_to,
     kind,
     topics,
     groups,
     objectives,
     detection,
     witness,
     synchronous,
     from_kafka,
     into_kafka,
     acls,
     records,
     pair,
     far_pair,
     automatic_failover,
     degrade_after,
     standby,
     dial,
     bandwidth,
     on_gap,
     target_topic,
     renames,
     topic_policy,
     lease,
     begin)
)
BOOST_DESCRIBE_STRUCT(
    Pair,
    (),
    (name,
     clusters,
     links,
     far,
     topics,
     groups,
     witness,
     automatic_failover,
     synchronous,
     degrade_after)
)
BOOST_DESCRIBE_STRUCT(MirrorProcess, (), (domain, host))
BOOST_DESCRIBE_STRUCT(BackupLink, (), (name, from, to, topics, groups, rpo, pair, pair_store))
BOOST_DESCRIBE_STRUCT(Topology, (), (name, datacenters, clusters, links, pairs, mirrors, backups))

BOOST_DESCRIBE_STRUCT(LinkMirror, (), (host, carries, is_worker))
BOOST_DESCRIBE_STRUCT(StrandedGroup, (), (name, has_members, is_hidden))
BOOST_DESCRIBE_STRUCT(LinkPartitionStatus, (), (source, source_end, next, source_start, topic_id))
BOOST_DESCRIBE_STRUCT(LinkTopicFacts, (), (source_cluster_id, at_source, at_target))
BOOST_DESCRIBE_STRUCT(LossCount, (), (records, unread, is_bounded))
BOOST_DESCRIBE_STRUCT(SiteSettings::Setting, (), (values, is_set, needs_restart))
BOOST_DESCRIBE_STRUCT(SiteSettings, (), (cluster, settings))
BOOST_DESCRIBE_STRUCT(ClusterSurvey, (), (access, contact, roles))
BOOST_DESCRIBE_STRUCT(ReportedWarning, (), (text, about))
BOOST_DESCRIBE_STRUCT(
    SideReport,
    (),
    (link,
     role,
     target,
     verdict,
     cause,
     cause_code,
     findings,
     unlisted_findings,
     warnings,
     stops,
     missing_topics,
     acl_trouble,
     connected,
     throttled,
     bandwidth_limit,
     line_rate,
     catch_up_ms,
     lag_ms,
     lag_may_be_older,
     last_lag_ms,
     last_lag_records,
     last_lag_age_ms,
     source_heard_ms_ago,
     partition_count,
     age_ms)
)
BOOST_DESCRIBE_STRUCT(MirrorSurvey, (), (address, sides))
BOOST_DESCRIBE_STRUCT(LinkAtTarget, (), (roles, positions, order, source_cluster_id))
BOOST_DESCRIBE_STRUCT(LinkLogs, (), (partitions, topics, hidden_topic))
BOOST_DESCRIBE_STRUCT(LostLogEnds, (), (fault, next))
BOOST_DESCRIBE_STRUCT(
    RemoteSiteFacts,
    (),
    (heard_at, age_ms, lag, hold_ends, certificate_ends, selects_other_topics, applies_other_rules)
)
BOOST_DESCRIBE_STRUCT(
    LinkSurvey,
    (),
    (state,
     mirrors,
     acl_count,
     waves,
     logs,
     diverged_log,
     log_ahead_of_pair,
     foreign_pair_log,
     overdue_ms,
     stray_records,
     open_standby,
     lost_ends,
     standby_only_topic,
     trimmed_copy,
     compacted_copy,
     source_fence_acls,
     lost_records,
     failover_obstacle,
     stranded_groups,
     remote_source,
     lease,
     stored_report,
     source_acls,
     missed_records,
     standby,
     witness_record,
     witness_verdict,
     two_histories,
     dropped_copy)
)
BOOST_DESCRIBE_STRUCT(PairBroker, (), (id, unlisted_host, pair, damaged_log))
BOOST_DESCRIBE_STRUCT(
    PairSiteSurvey,
    (),
    (contact,
     brokers,
     is_rebuilt,
     topics,
     orphaned_fences,
     mirrors,
     risks,
     expiring_local_certificate,
     listener_problem,
     settings)
)
BOOST_DESCRIBE_STRUCT(
    Survey,
    (),
    (taken_at, depth, shown_pairs, shown_links, shown_backups, clusters, mirrors, links, pairs)
)
BOOST_DESCRIBE_STRUCT(SavedSurvey, (), (topology, survey))

namespace {

constexpr std::int64_t kSurveyFormat = 1;

// The values in record rules may be confidential, and the status only compares rules with each
// other. So each distinct value becomes a number.
Topology without_rule_values(Topology topology) {
    std::map<std::string, std::size_t> numbers;
    const auto hide = [&numbers](std::string& value) {
        value = std::to_string(numbers.try_emplace(value, numbers.size()).first->second);
    };
    const std::function<void(config::RecordCondition&)> hide_tested = [&](auto& condition) {
        std::ranges::for_each(condition.globs, hide);
        std::ranges::for_each(condition.operands, hide_tested);
    };
    for (Link& link : topology.links) {
        for (config::RecordRule& rule : link.records) {
            std::ranges::for_each(rule.where, hide_tested);
            for (config::AddedHeader& header : rule.added_headers) {
                hide(header.value);
                std::ranges::for_each(header.where, hide_tested);
            }
        }
    }
    return topology;
}

bool is_sound_link(const Topology& topology, const Link& link) {
    const auto is_sound_third = [&topology](const std::optional<ThirdMember>& third) {
        const Pair* const pair = third ? topology.find_pair(third->pair) : nullptr;
        return !third ||
               (pair != nullptr && pair->far && pair->far->cluster == third->cluster.value);
    };
    return link.kind <= LinkKind::kGroups && is_sound_third(link.third_from) &&
           is_sound_third(link.third_to) &&
           (link.pair.empty() || topology.find_pair(link.pair) != nullptr) &&
           std::ranges::all_of(clusters_of_link(link), [&topology](const std::string& name) {
               return topology.find_cluster(name) != nullptr;
           });
}

bool is_sound_pair(const Topology& topology, const Pair& pair) {
    return std::ranges::all_of(std::array{0U, 1U}, [&](std::size_t side) {
        const Link* const link = topology.find_link(pair.links.at(side).value);
        return link != nullptr && link->kind == LinkKind::kReplica && pair.name == link->pair &&
               link->from == pair.clusters.at(side).value &&
               link->to == pair.clusters.at(1 - side).value &&
               link->witness.has_value() == pair.witness.has_value() &&
               (pair.witness || !pair.automatic_failover);
    });
}

// The judge relies on what the rules guarantee for a topology file.
Status check_saved_names(const Topology& topology, const Survey& survey) {
    const auto unsound = [](const std::string& what) {
        return fail(ErrorCode::kMalformed, what + " does not fit the saved topology");
    };
    for (const Link& link : topology.links)
        if (!is_sound_link(topology, link)) return unsound("link " + link.name.value);
    for (const Pair& pair : topology.pairs)
        if (!is_sound_pair(topology, pair)) return unsound("pair " + pair.name.value);
    for (const std::string& name : survey.shown_links)
        if (topology.find_link(name) == nullptr) return unsound("link " + name);
    for (const std::string& name : survey.shown_pairs)
        if (topology.find_pair(name) == nullptr) return unsound("pair " + name);
    return {};
}

}  // namespace

boost::json::object survey_json(const Topology& topology, const Survey& survey) {
    return {
        {"survey_format", kSurveyFormat},
        {"topology", to_saved(without_rule_values(topology))},
        {"survey", to_saved(survey)}
    };
}

Result<SavedSurvey> read_survey(const boost::json::value& document) {
    const boost::json::object* const top = document.if_object();
    const auto format = top == nullptr ? std::nullopt : number_of(*top, "survey_format");
    if (format && *format != kSurveyFormat)
        return fail(
            ErrorCode::kUnsupported,
            "the survey has format " + std::to_string(*format) +
                "; read it with the version of sealane that has saved it"
        );
    if (!format || !top->contains("topology") || !top->contains("survey"))
        return fail(ErrorCode::kMalformed, "this is not a survey that sealane status has saved");
    SavedSurvey saved;
    SEALANE_CHECK(from_saved(document, saved));
    saved.topology.index_names();
    SEALANE_CHECK(check_saved_names(saved.topology, saved.survey));
    return saved;
}

}  // namespace sealane::topology
