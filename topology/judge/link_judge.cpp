#include "topology/judge/link_judge.hpp"

#include "topology/judge/cloned_source.hpp"
#include "topology/judge/failed_requests.hpp"
#include "topology/judge/far_findings.hpp"
#include "topology/judge/former_copies.hpp"
#include "topology/judge/kafka_findings.hpp"
#include "topology/judge/member_findings.hpp"
#include "topology/judge/mirror_findings.hpp"
#include "topology/judge/primary.hpp"
#include "topology/judge/remote_findings.hpp"
#include "topology/judge/role_findings.hpp"
#include "topology/judge/stored_state.hpp"
#include "topology/judge/takeover_advice.hpp"
#include "topology/model/far_standby.hpp"
#include "topology/model/groups_of_pair.hpp"
#include "topology/model/reverse_link.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

// A topic with records that the link has not begun to replicate; empty if there is none.
std::string unbound_with_records(const LinkStatus& status) {
    std::set<std::string_view> bound;
    for (const kafka::MirrorLinkTopic& topic : status.bound) bound.insert(topic.source_topic);
    for (const LinkPartitionStatus& one : status.partitions)
        if (one.lag() > 0 && !bound.contains(one.source.topic)) return one.source.topic;
    return "";
}

void explain_target(const Link& asked, const ActiveEnds& ends, LinkStatus& status) {
    if (ends.lacks_primary) {
        status.add(
            {FindingKind::kNoActiveTarget,
             "",
             "neither " + asked.to.value + " nor " + asked.or_to->value +
                 " is the primary: a switchover or failover has not ended, or `to` does not "
                 "name the original primary first"}
        );
    } else if (status.to != asked.to.value) {
        status.add({FindingKind::kNote, "", "writes to " + status.to + ", which is the primary"});
    }
}

class LinkJudge {
 public:
    LinkJudge(Inquiry& inquiry, const Link& link)
        : inquiry_(inquiry),
          survey_(inquiry.survey()),
          topology_(inquiry.topology()),
          declared_(link),
          ends_(find_active_ends(inquiry, link)),
          link_(ends_.link) {
        status_.link = link_.name.value;
        status_.kind = link_.kind;
        status_.from = link_.from.value;
        status_.to = link_.to.value;
    }

    LinkStatus run() {
        if (judge_target()) judge_source();
        for (const StatusFinding& doubt : ends_.doubts) add_failure(doubt, status_);
        explain_target(declared_, ends_, status_);
        if (is_far_link(link_)) judge_far_link(inquiry_, link_, status_);
        judge_lease();
        if (survey_.depth >= SurveyDepth::kMirrors) judge_mirrors();
        if (survey_.depth >= SurveyDepth::kMirrors && is_far_link(link_) && !link_.far_pair.empty())
            judge_far_member(inquiry_, link_, status_);
        if (survey_.depth >= SurveyDepth::kAdvice) {
            warn_of_unseen_denials();
            warn_of_missed_records();
        }
        excuse_remote_source(topology_, status_);
        return std::move(status_);
    }

 private:
    template <class T>
    const Result<T>& part(Surveyed<T> LinkSurvey::* member) {
        return inquiry_.part(member, link_, status_);
    }

    void add_failed_request(const std::string& cluster, const Error& error) {
        status_.add(failed_request(survey_, cluster, error.in(cluster).to_string()));
    }

    // Returns whether the target has reported the link's state.
    bool judge_target() {
        for (const std::string& name : {status_.to, status_.from}) {
            const auto cluster = survey_.clusters.find(name);
            if (cluster == survey_.clusters.end() || cluster->second.access) continue;
            status_.add(
                {FindingKind::kCheckFailed, name, cluster->second.access.error().to_string()}
            );
            return false;
        }
        const Error* error = survey_.silence(status_.to);
        if (error == nullptr) {
            const auto& state = part(&LinkSurvey::state);
            if (state) {
                take_stored_state(link_, *state, status_);
                inquiry_.together([this] { take_mirrors_and_acls(); });
                return true;
            }
            error = &state.error();
        }
        add_failed_request(status_.to, *error);
        if (const Error* const why = survey_.silence(status_.from))
            add_failed_request(status_.from, *why);
        return false;
    }

    void take_mirrors_and_acls() {
        if (link_.standby || topology_.mirrors_of(topology_.domain_of(status_.to)).size() > 1) {
            const auto& mirrors = part(&LinkSurvey::mirrors);
            status_.mirrors = mirrors.value_or(std::vector<LinkMirror>{});
            if (!mirrors) status_.add(unchecked_warning("a standby mirror runs", mirrors.error()));
        }
        if (!link_.acls) return;
        const auto& count = part(&LinkSurvey::acl_count);
        status_.rights = count.value_or(0U);
        if (count) return;
        status_.rights_trouble = count.error().to_string();
        status_.add(unchecked_warning("the ACLs are replicated", count.error()));
    }

    void judge_source() {
        const Status logs = judge_logs();
        // A pair's standby gets the records of the far standby through its primary.
        if (status_.rests && reversed_far_link(topology_, link_) != nullptr) return;
        for (const LinkPartitionStatus& partition : status_.partitions)
            if (partition.next != kNoOffset)
                status_.expired +=
                    std::max<std::int64_t>(0, partition.source_start - partition.next);
        judge_link_state(status_);
        if (!logs) judge_unread_source(inquiry_, link_, logs.error(), status_);
        judge_source_role(inquiry_, link_, status_);
        if (logs && status_.runs()) judge_unseen_topics();
        judge_skipped_records(status_);
        judge_kafka_target(inquiry_, link_, status_);
        judge_copies(inquiry_, link_, &LinkSurvey::trimmed_copy, status_);
        judge_takeover(inquiry_, link_, logs, status_);
    }

    Status judge_logs() {
        if (const Error* const why = survey_.silence(status_.from)) return fail(*why);
        if (link_.kind == LinkKind::kGroups) {
            status_.lag_is_known = true;
            return {};
        }
        note_reversed_topics(inquiry_, link_, status_);
        const Result<LinkLogs>& logs = part(&LinkSurvey::logs);
        if (!logs) return fail(logs.error());
        status_.lag_is_known = logs->hidden_topic.empty();
        if (auto idle = find_idle_reason(inquiry_, link_, status_)) {
            status_.rests = true;
            status_.add(*std::move(idle));
            return {};
        }
        status_.partitions = logs->partitions;
        if (!status_.lag_is_known) status_.add({FindingKind::kTopicHidden, "", logs->hidden_topic});
        // After a promotion, the two clusters change their topics and logs independently.
        if (status_.has_left_source()) return {};
        judge_link_topics(link_, logs->topics, status_);
        advise_on_former_copies(inquiry_, link_, logs->topics, status_);
        Status compared = compare_logs();
        judge_cloned_source(inquiry_, link_, logs->topics, status_);
        return compared;
    }

    Status compare_logs() {
        if (status_.has(FindingKind::kSourceReplaced) || status_.has(FindingKind::kSourceEmptied))
            return {};
        Status compared;
        const bool follows = status_.state == LinkState::kRunning && !status_.is_taken();
        if (follows && !link_.pair.empty()) compared = compare_pair_logs();
        // Only the link to a far standby reads from either of two clusters.
        if (follows && !link_.far_pair.empty() && link_.or_from)
            compared = find_diverged_log({"link rejoin", {link_.name.value}});
        judge_link_offsets(link_, status_);
        return compared;
    }

    Status find_diverged_log(const SuggestedCommand& rejoin) {
        SEALANE_TRY(const std::string diverged, part(&LinkSurvey::diverged_log));
        if (!diverged.empty())
            status_.add(
                {FindingKind::kLogsDiverged, "", diverged + ", run: " + rejoin.text(), rejoin}
            );
        return {};
    }

    Status compare_pair_logs() {
        SEALANE_CHECK(find_diverged_log(suggested_rejoin(link_)));
        // The advice to delete a coordinator log is safe only if the topics are in order.
        if (status_.verdict == LinkHealth::kBroken) return {};
        SEALANE_TRY(const std::string log, part(&LinkSurvey::foreign_pair_log));
        if (!log.empty())
            status_.add(
                {FindingKind::kTopicExists,
                 "",
                 log + ": not replicated, because " + status_.to +
                     " has another topic of that name. If " + status_.from +
                     " has the groups and transactions that you need, run: " +
                     SuggestedCommand{"topic delete", {log}, {{"cluster", status_.to}}}.text()}
            );
        return {};
    }

    // A mirror knows nothing of the lag of a topic that it does not see.
    void judge_unseen_topics() {
        if (!link_.objectives.rpo) return;
        const std::string unseen = unbound_with_records(status_);
        if (!unseen.empty() || survey_.mirror_keys(topology_.domain_of(status_.to)).empty())
            estimate_age_of_lag();
        if (!unseen.empty() && status_.lag_ms)
            status_.add(
                {FindingKind::kTopicNotSeen,
                 "",
                 unseen + " is not replicated; check that the mirror has ACLs for it at " +
                     status_.from}
            );
    }

    void estimate_age_of_lag() {
        if (!link_.objectives.rpo || status_.lag() == 0) return;
        const auto& age = part(&LinkSurvey::overdue_ms);
        if (!age)
            return add_failure(
                failed_check("the lag meets the RPO objective", age.error()), status_
            );
        if (*age) status_.lag_ms = *age;
    }

    // A silent target cannot say that the link is idle, but the source knows that it is a standby.
    bool is_source_a_standby() {
        if (status_.state != LinkState::kUnknown || !inquiry_.responds(status_.from)) return false;
        const Link* const reverse = reverse_link(topology_, link_);
        if (reverse == nullptr) return false;
        const auto other = replica_state(inquiry_, *reverse);
        return other && !other->has_opened() &&
               std::ranges::any_of(other->bound, [this](const auto& topic) {
                   return link_.topics.selects(topic.target_topic);
               });
    }

    void judge_lease() {
        if (!link_.lease || status_.is_taken() || status_.rests || is_source_a_standby()) return;
        status_.lease = judge_source_lease(inquiry_, link_);
        const LeaseStatus& lease = *status_.lease;
        // A source that does not respond has a finding already.
        if (lease.fault && inquiry_.responds(status_.from))
            status_.add({*lease.fault, status_.to, lease.words, lease.remedy});
    }

    void judge_mirrors() {
        judge_stored_report(inquiry_, link_, status_);
        if (const Link* const listed = topology_.find_link(status_.link))
            inquiry_.together([&] { judge_served_reports(inquiry_, *listed, status_); });
        // Operations wait for the records themselves.
        if (inquiry_.survey().depth >= SurveyDepth::kStatus) judge_age_of_lag(link_, status_);
        if (status_.verdict == LinkHealth::kOk && status_.lag() > 0 &&
            lacks_age_of_lag(inquiry_, status_)) {
            estimate_age_of_lag();
            judge_rpo(link_, status_);
        }
        judge_copies(inquiry_, link_, &LinkSurvey::compacted_copy, status_);
    }

    // Kafka omits the names that a client may not describe, and only its ACLs reveal that.
    void warn_of_unseen_denials() {
        const auto has_glob = [](const Selection& names) {
            return std::ranges::any_of(names.include, [](const Text& name) {
                return name.value.find_first_of("*?") != std::string::npos;
            });
        };
        const Cluster* const source = topology_.find_cluster(status_.from);
        if (!status_.runs() || status_.rests || source == nullptr ||
            source->kind != ClusterKind::kKafka ||
            !(has_glob(link_.topics) || has_glob(link_.groups)))
            return;
        const Status& acls = part(&LinkSurvey::source_acls);
        if (acls) return;
        const std::string question =
            "a DENY ACL hides matching topics or groups at " + status_.from;
        if (acls.error().code() != ErrorCode::kClusterAuthorizationFailed)
            return status_.add(unchecked_warning(question, acls.error()));
        status_.warnings.push_back(
            "it is unknown whether " + question +
            "; grant the mirror Describe on the cluster, or list the names without globs"
        );
    }

    void warn_of_missed_records() {
        if (link_.kind != LinkKind::kGroups || !status_.runs()) return;
        for (const Text& why : unmoved_pair_groups(topology_, link_))
            status_.warnings.push_back(why.value + "; " + kUnmovedGroupsRemedy);
        const auto& missed = part(&LinkSurvey::missed_records);
        if (!missed)
            return status_.warnings.push_back(
                "it is not known whether a group that moves would miss records: " +
                missed.error().to_string()
            );
        for (const std::string& text : *missed)
            status_.warnings.push_back("group " + text + "; " + kMissedRecordsRemedy);
    }

    Inquiry& inquiry_;
    const Survey& survey_;
    const Topology& topology_;
    const Link& declared_;
    const ActiveEnds ends_;
    const Link& link_;  // between its active ends
    LinkStatus status_;
};

}  // namespace

LinkStatus judge_link(Inquiry& inquiry, const Link& link) {
    return LinkJudge(inquiry, link).run();
}

LeaseStatus judge_source_lease(Inquiry& inquiry, const Link& link) {
    const std::string unknown = "the lease of " + link.from.value + " is unknown";
    if (!inquiry.responds(link.from.value)) return {"unknown", unknown};
    const auto& held = inquiry.part(&LinkSurvey::lease, link);
    if (!held) return {"unknown", unknown + ": " + held.error().to_string()};
    LeaseStatus lease = judge_held_lease(inquiry.topology(), link, *held);
    if (!lease.has_expired() || !is_takeover_unheard(inquiry, link)) return lease;
    return {
        .state = "expired",
        .words = unheard_takeover_text(link),
        .fault = FindingKind::kPrimaryIsolated
    };
}

void judge_copies(
    Inquiry& inquiry,
    const Link& link,
    Surveyed<std::string> LinkSurvey::* check,
    LinkStatus& status
) {
    if (!link.pair.empty() || status.partitions.empty() || status.rests ||
        !status.target_follows() || status.is_taken() ||
        status.has(FindingKind::kTargetLostRecords))
        return;
    const Result<std::string>& loss = inquiry.part(check, link, status);
    if (loss && loss->empty()) return;
    if (loss) return status.add({FindingKind::kTargetLostRecords, status.to, *loss});
    // The link's fault may be the reason, and must keep deciding its verdict.
    const auto describe = status.verdict == LinkHealth::kOk ? failed_check : unchecked_warning;
    status.add(describe(status.to + " has deleted replicated records", loss.error()));
}

}  // namespace sealane::topology
