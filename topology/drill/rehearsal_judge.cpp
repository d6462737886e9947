#include "topology/drill/rehearsal_judge.hpp"

#include "common/kafka/messages/broker_conditions.hpp"
#include "topology/cluster/cluster_health.hpp"
#include "topology/judge/member_findings.hpp"
#include "topology/model/kafka_fencing.hpp"
#include "topology/model/reverse_link.hpp"
#include "topology/report/answer_report.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using Verdict = ReadinessCheck::Verdict;
using Checks = std::vector<ReadinessCheck>;

constexpr const char* kFarStandbyCheck = "far standby";

ReadinessCheck failed(std::string name, std::string what, std::string mend = "") {
    return {std::move(name), Verdict::kFailed, std::move(what), std::move(mend)};
}

// What makes a cluster refuse us, in words that say what to do.
std::string mend_for(const Error& error, const std::string& cluster) {
    switch (error.code()) {
        case ErrorCode::kTlsFailed:
            return "look at the certificates of both sides; those of this one are below";
        case ErrorCode::kUnsupportedVersion:
        case ErrorCode::kClusterAuthorizationFailed:
        case ErrorCode::kPermissionDenied:
            return "add the operator to super.users of " + cluster;
        default:
            return "start " + cluster + ", or correct the address in the topology";
    }
}

// Every broker counts, since a failover needs the leaders of all partitions.
ReadinessCheck check_reach(const RehearsedCluster& cluster) {
    const std::string& name = cluster.name;
    if (!cluster.contact)
        return failed(
            "reach",
            cluster.contact.error().in(name).to_string(),
            mend_for(cluster.contact.error(), name)
        );
    std::string silent;
    for (const auto& [broker, responds] : cluster.responding_brokers)
        if (!responds) silent += " " + std::to_string(broker.value);
    const std::string count = std::to_string(cluster.responding_brokers.size());
    if (silent.empty())
        return {"reach", Verdict::kOk, name + ": all " + count + " brokers answer", ""};
    return failed("reach", name + ": no answer of broker" + silent + " of " + count);
}

ReadinessCheck check_rights(const Topology& topology, const RehearsedCluster& cluster) {
    const std::string& name = cluster.name;
    if (is_fenced_by_hand(topology, name))
        return {
            "rights",
            Verdict::kWarning,
            name +
                " is Apache Kafka with fence: manual, so it accepts writes even when it is not "
                "the primary",
            "set fence: acls, or keep its clients away"
        };
    const bool is_kafka = topology.find_cluster(name)->kind == ClusterKind::kKafka;
    if (cluster.may_change_roles)
        return {
            "rights",
            Verdict::kOk,
            is_kafka ? name + " can be fenced with ACLs" : "the operator may move links of " + name,
            ""
        };
    const std::string why = cluster.may_change_roles.error().to_string();
    if (is_kafka) return failed("rights", name + " cannot be fenced with ACLs: " + why);
    return failed(
        "rights",
        "the operator may not move links of " + name + ": " + why,
        mend_for(Error(ErrorCode::kPermissionDenied), name)
    );
}

// Good certificates share a line. Returns the files that have a line of their own.
std::set<std::string> check_certificates(
    const Topology& topology, const RehearsedCluster& cluster, WallTime now, Checks& checks
) {
    std::set<std::string> named;
    std::optional<WallTime> first;
    for (const auto& [file, expiries] : cluster.certificates) {
        if (!expiries) {
            checks.push_back(failed("certificates", expiries.error().in(file).to_string()));
            named.insert(file);
            continue;
        }
        for (const WallTime expiry : *expiries) {
            first = std::min(first.value_or(expiry), expiry);
            ReadinessCheck check = judge_certificate(file, expiry, now);
            if (check.verdict == Verdict::kOk) continue;
            checks.push_back(std::move(check));
            named.insert(file);
        }
    }
    if (first && judge_certificate("", *first, now).verdict == Verdict::kOk)
        checks.push_back(judge_certificate(
            "this machine's copy of the main certificates of " +
                std::string(topology.domain_of(cluster.name)),
            *first,
            now
        ));
    return named;
}

// A certificate in the folder may be out of use, so its expiry is only a warning.
void check_application_certificate(const LocalCertificate& one, WallTime now, Checks& checks) {
    ReadinessCheck check = one.expiries ? judge_certificate(one.file, one.expiries->front(), now)
                                        : failed("certificates", one.file + " cannot be read");
    if (check.verdict == Verdict::kOk) return;
    check.verdict = Verdict::kWarning;
    checks.push_back(std::move(check));
}

void check_health(const CheckedCluster& cluster, Checks& checks) {
    const auto& [name, state, health, judged] = cluster;
    if (!state) return checks.push_back(failed("health", state.error().in(name).to_string()));
    ReadinessCheck check{
        "health", Verdict::kOk, name + " is " + std::string(name_of(health.verdict)), ""
    };
    if (health.verdict == ClusterVerdict::kDegraded) check.verdict = Verdict::kWarning;
    if (health.verdict == ClusterVerdict::kUnavailable) check.verdict = Verdict::kFailed;
    if (!health.healthy() && !health.findings.empty()) {
        check.what += ": " + health.findings.front().what;
        check.mend = SuggestedCommand{"status", {name}}.text();
    }
    checks.push_back(std::move(check));
    for (const HealthFinding& finding : health.findings)
        if (finding.kind == kafka::condition::kTlsFiles)
            checks.push_back(failed("certificates", name + ": " + finding.what, finding.next));
}

// The warnings of the status about the clusters and the deployment, such as an unfinished restore.
// The link and the pair have checks of their own.
void check_deployment(const Topology& topology, const RehearsalFacts& facts, Checks& checks) {
    for (const PendingAtCluster& one : facts.pending_at_standby)
        checks.push_back(
            {"deployment",
             one.is_certain ? Verdict::kFailed : Verdict::kWarning,
             one.what,
             one.remedy}
        );
    StatusFacts judged;
    judged.is_whole = false;
    for (const RehearsedCluster& cluster : facts.clusters)
        if (cluster.contact) judged.clusters[cluster.name] = cluster.checked.judged;
    const TopologyAnswer answer = answer_for_deployment(topology, std::move(judged), facts.notes);
    for (const auto& [name, cause] : answer.causes) {
        const StatusFinding& finding = cause.finding;
        if (finding.row().level != FindingLevel::kWarning || finding.row().advice.empty()) continue;
        const SuggestedCommand remedy = finding.remedy.value_or(SuggestedCommand{"status", {name}});
        checks.push_back({"status", Verdict::kWarning, name + ": " + finding.text, remedy.text()});
    }
}

void check_link(const Link& link, const RehearsalFacts& facts, Checks& checks) {
    const LinkStatus& status = facts.link;
    ReadinessCheck check{
        "link", Verdict::kOk, link.name.value + " is " + std::string(name_of(status.verdict)), ""
    };
    if (!status.cause.empty()) check.what += ": " + status.cause;
    for (const std::string& line : further_faults(status, status.findings))
        check.what += "; " + line;
    if (status.verdict != LinkHealth::kOk) {
        check.verdict = Verdict::kFailed;
        check.mend = SuggestedCommand{"status"}.text();
    } else if (!status.deleted.empty()) {
        check.verdict = Verdict::kFailed;
        check.what +=
            ", but a failover would bring back the deleted topic " + status.deleted.front();
        check.mend = first_finding(status.findings, FindingKind::kCopyOfDeletedTopic)->text;
    }
    checks.push_back(std::move(check));
    for (const std::string& warning : status.tls_warnings)
        checks.push_back(failed("certificates", warning, SuggestedCommand{"topology apply"}.text())
        );
    if (!status.lag_is_known || status.rests) return;
    if (link.witness && status.lease) {
        const std::string& witness = link.witness->value;
        checks.push_back(
            status.lease->witness_left_ms > 0
                ? ReadinessCheck{"witness", Verdict::kOk, status.lease->words, ""}
                : failed(
                      "witness",
                      witness + " does not vote, and a failover needs its consent",
                      "see that it runs, and its mirror"
                  )
        );
    }
    if (const std::string topic = unreplicated_topic(status); !topic.empty())
        checks.push_back(failed(
            "topics", topic + " is not replicated: its clients would find nothing at the standby"
        ));
    std::optional<Duration> behind;
    if (status.lag() == 0) behind = Duration(0);
    const std::optional<LastWord>& word = facts.mirror_lag;
    const bool may_be_older = word && !behind && word->may_be_older();
    if (word && !behind) behind = word->span();
    checks.push_back(judge_lag(status.lag(), behind, may_be_older, link.objectives));
}

// A standby that is too small is the operator's choice. Replicas that are merely missing are not.
void check_replicas(const LinkStatus& status, Checks& checks) {
    for (const StatusFinding& one : status.findings) {
        if (one.kind == FindingKind::kFewReplicas) checks.push_back(failed("replicas", one.text));
        if (one.kind == FindingKind::kSettingsDiffer && one.subject == kReplicationFactorSubject)
            checks.push_back({"replicas", Verdict::kWarning, one.text, ""});
    }
}

void check_far_member(const Link& link, const LinkStatus& status, Checks& checks) {
    const std::vector<std::string> problems = far_member_problems(status);
    for (const std::string& text : problems) checks.push_back(failed("member", text));
    for (const std::string& text : status.warnings)
        if (std::ranges::count(checks, text, &ReadinessCheck::what) == 0)
            checks.push_back(check_of_warning("member", text, status.findings));
    for (const StatusFinding& one : status.findings)
        if (one.kind == FindingKind::kSecondTargetNotReady)
            checks.push_back({"member", Verdict::kWarning, one.text, ""});
    if (problems.empty() && status.verdict == LinkHealth::kOk &&
        std::ranges::none_of(status.findings, &StatusFinding::is_unchecked))
        checks.push_back(
            {"member",
             Verdict::kOk,
             link.to.value + " has the listener, users, ACLs and quotas of pair " + link.far_pair,
             ""}
        );
}

void check_following_links(const Link& link, const RehearsalFacts& facts, Checks& checks) {
    using enum FindingKind;
    const std::string& standby = link.to.value;
    std::vector<std::string> ready;
    std::vector<std::string> unknown;
    for (const LinkStatus& one : facts.following) {
        const StatusFinding* obstacle = first_finding(one.findings, kSecondSourceNotReady, standby);
        if (obstacle == nullptr)
            obstacle = first_finding(one.findings, kSecondTargetNotReady, standby);
        if (obstacle != nullptr)
            checks.push_back(failed("aggregates", "link " + one.link + ": " + obstacle->text));
        else
            (one.ready_standbys.contains(standby) ? ready : unknown).push_back(one.link);
    }
    if (!ready.empty())
        checks.push_back(
            {"aggregates",
             Verdict::kOk,
             "these links would follow to " + standby + ": " + names_text(ready),
             ""}
        );
    if (!unknown.empty())
        checks.push_back(
            {"aggregates",
             Verdict::kUnknown,
             "it is unknown whether these links would follow to " + standby + ": " +
                 names_text(unknown),
             "they must run, and this host must reach the `admin` address of the mirror of " +
                 standby}
        );
}

void check_way_back(const Topology& topology, const Link& link, Checks& checks) {
    if (reverse_link(topology, link) != nullptr) return;
    checks.push_back(
        {"way back",
         Verdict::kWarning,
         "no replica link leads from " + link.to.value + " back to " + link.from.value,
         "add one: without it, a failback has to copy everything again"}
    );
}

}  // namespace

std::vector<ReadinessCheck> judge_rehearsal(
    const Topology& topology, const Link& link, const RehearsalFacts& facts
) {
    Checks checks;
    const auto add = [&checks](const Checks& more) {
        checks.insert(checks.end(), more.begin(), more.end());
    };
    std::set<std::string> named_files;
    for (const RehearsedCluster& cluster : facts.clusters) {
        checks.push_back(check_reach(cluster));
        named_files.merge(check_certificates(topology, cluster, facts.at, checks));
        if (!cluster.contact) continue;
        checks.push_back(check_rights(topology, cluster));
        check_health(cluster.checked, checks);
    }
    for (const LocalCertificate& one : facts.application_certificates)
        if (!named_files.contains(one.file)) check_application_certificate(one, facts.at, checks);
    check_deployment(topology, facts, checks);
    check_link(link, facts, checks);
    check_replicas(facts.link, checks);
    if (facts.pair) {
        add(judge_pair_readiness(topology, *facts.pair));
        add(judge_untried_logins(topology, *facts.pair));
    }
    if (std::ranges::count(checks, std::string_view(kRtoCheck), &ReadinessCheck::name) == 0)
        if (auto late =
                judge_takeover_time(link, std::max(link.detection, link.lease.value_or(0s))))
            checks.push_back(*std::move(late));
    if (const auto& groups = facts.groups)
        checks.push_back(
            *groups ? judge_groups(link.to.value, **groups)
                    : failed("groups", groups->error().to_string())
        );
    add(judge_group_kinds(link, facts.group_kinds));
    checks.push_back(judge_standby_disks(link, facts.disks));
    add(judge_applications(facts.applications));
    add(judge_schemas(link, facts.schemas));
    add(judge_link_clients(topology, link, facts.clients));
    if (!link.far_pair.empty()) check_far_member(link, facts.link, checks);
    check_following_links(link, facts, checks);
    check_way_back(topology, link, checks);
    add(judge_offsite_copies(topology, link, facts.host));
    return checks;
}

void add_far_standby_checks(const Pair& pair, const Checks& of_far, Checks& checks) {
    const std::size_t near_checks = checks.size();
    for (const ReadinessCheck& check : of_far)
        if (check.verdict != Verdict::kOk &&
            std::ranges::count(checks, check.what, &ReadinessCheck::what) == 0)
            checks.push_back(
                {kFarStandbyCheck, check.verdict, check.name + ": " + check.what, check.mend}
            );
    if (checks.size() > near_checks) return;
    const std::string& far = pair.far->cluster.value;
    checks.push_back(
        {kFarStandbyCheck,
         Verdict::kOk,
         "the same checks find nothing more at " + far + "; with --standby=" + far +
             ", the probes move there",
         ""}
    );
}

ReadinessCheck far_standby_is_primary(const Pair& pair) {
    return failed(
        "link",
        "the far standby " + pair.far->cluster.value + " is the primary of pair " + pair.name.value,
        "fail back first: " + SuggestedCommand{"pair failback", {pair.name.value}}.text()
    );
}

std::string unreplicated_topic(const LinkStatus& status) {
    if (!status.lag_is_known || status.rests) return "";
    for (const LinkPartitionStatus& partition : status.partitions)
        if (!status.binds(partition.source.topic)) return partition.source.topic;
    return "";
}

}  // namespace sealane::topology
