#include "topology/judge/member_findings.hpp"

#include "common/base/text.hpp"
#include "topology/judge/failed_requests.hpp"
#include "topology/judge/pair_findings.hpp"
#include "topology/judge/setting_findings.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

bool has_recent_far_view(const kafka::DescribePairResponse& broker) {
    return broker.far.view_age_ms >= 0 && broker.far.view_age_ms <= to_ms(kRecentView);
}

class MemberJudge {
 public:
    MemberJudge(Inquiry& inquiry, const Link& link, LinkStatus& status)
        : inquiry_(inquiry),
          pair_(*inquiry.topology().find_pair(link.far_pair)),
          near_(link.from.value),
          far_(link.to.value),
          far_writes_(status.writes_at_target()),
          within_pair_(*inquiry.topology().find_link(pair_.links.at(*pair_.index_of(near_)).value)),
          // Otherwise the link's own findings explain why nothing arrives.
          expects_contact_(
              inquiry.responds(near_) && (far_writes_ || status.verdict == LinkHealth::kOk)
          ),
          status_(status) {}

    void run() {
        inquiry_.together([this] {
            judge_brokers(far_, near_, far_writes_);
            if (inquiry_.responds(near_)) judge_brokers(near_, far_, !far_writes_);
            judge_listener();
            if (expects_contact_) judge_near_standby();
        });
        if (inquiry_.responds(near_) && !status_.has(FindingKind::kBrokerNotReady))
            compare_settings();
    }

 private:
    // Brokers with the same problem share a finding.
    void add(StatusFinding finding) {
        if (std::ranges::count(status_.findings, finding.text, &StatusFinding::text) == 0)
            status_.add(std::move(finding));
    }

    void judge_brokers(const std::string& own, const std::string& other, bool writes) {
        const auto& brokers = inquiry_.part(&PairSiteSurvey::brokers, within_pair_, own);
        if (!brokers)
            return add(failed_check(own + " can serve the applications", brokers.error()));
        for (const PairBroker& broker : *brokers) {
            // The pair's status has judged the near brokers in all other respects.
            const auto fault = find_unusable_broker(broker.pair, own);
            if (fault && own == far_)
                add({fault->kind, own, own + ": " + fault->text, fault->remedy});
            if (!fault) judge_broker(*broker.pair, own, other, writes);
        }
    }

    void judge_broker(
        const kafka::DescribePairResponse& broker,
        const std::string& own,
        const std::string& other,
        bool writes
    ) {
        const SuggestedCommand apply{"topology apply"};
        if (broker.far.turn < 0)
            return add(
                {FindingKind::kNoListener,
                 own,
                 "the pair listener of " + own + " knows no far standby; run: " + apply.text(),
                 apply}
            );
        if (own == far_) judge_far_broker(broker);
        if (!expects_contact_) return;
        if (!has_recent_far_view(broker)) {
            add(
                {FindingKind::kNoContact,
                 "",
                 concat(
                     own,
                     " has no recent view of ",
                     other,
                     writes ? ", so clients may not learn its addresses"
                            : ", so it cannot send clients there",
                     "; check the mirrors"
                 )}
            );
        } else if (writes && !broker.far.has_identities) {
            add(
                {FindingKind::kStandbyIncomplete,
                 "",
                 other +
                     " does not have the pair's latest users, ACLs and quotas; see its brokers' log"
                }
            );
        }
    }

    // It needs the far standby only after it has become the near primary.
    void judge_near_standby() {
        const std::string& standby = within_pair_.to.value;
        if (!inquiry_.responds(standby)) return;
        const auto& brokers = inquiry_.part(&PairSiteSurvey::brokers, within_pair_, standby);
        const auto lacks_view = [](const PairBroker& broker) {
            return broker.pair && !has_recent_far_view(*broker.pair);
        };
        if (brokers && std::ranges::any_of(*brokers, lacks_view))
            add(
                {FindingKind::kSecondTargetNotReady,
                 standby,
                 concat(
                     standby,
                     " has no recent view of ",
                     far_,
                     ", so it could not follow it; check the route from its mirror to the mirror "
                     "of ",
                     far_
                 )}
            );
    }

    void judge_far_broker(const kafka::DescribePairResponse& broker) {
        if (broker.certificate_is_invalid)
            add(
                {FindingKind::kCertificateInvalid,
                 far_,
                 "at " + far_ + ", " + invalid_listener_certificate_text()}
            );
        if (broker.refuses_share_group) add(share_groups_stopped());
        const SuggestedCommand look{"status", {far_}};
        if (!broker.health.impairment.empty())
            add(
                {far_writes_ ? FindingKind::kCannotCommit : FindingKind::kStandbyIncomplete,
                 far_,
                 "at " + far_ + ", " + broker.health.impairment + "; see: " + look.text(),
                 look}
            );
        // A starting broker waits for a view, and one that hands over has a finding of its link.
        if (far_writes_ && broker.far.route == kafka::kPairWaits && broker.far.view_age_ms < 0)
            add(
                {FindingKind::kNotServing,
                 "",
                 "clients wait at " + far_ + " for up to 30 s after a broker's start, because " +
                     near_ + " may have taken over again"}
            );
    }

    void judge_listener() {
        const auto& problem = inquiry_.part(&PairSiteSurvey::listener_problem, within_pair_, far_);
        if (!problem) {
            add(failed_check("clients can connect to " + far_, problem.error()));
        } else if (!problem->empty()) {
            add({FindingKind::kCertificateInvalid, far_, *problem});
        }
    }

    void compare_settings() {
        const auto& near = inquiry_.part(&PairSiteSurvey::settings, within_pair_, near_);
        const auto& far = inquiry_.part(&PairSiteSurvey::settings, within_pair_, far_);
        if (!near || !far)
            return add(unchecked_warning(
                "the brokers of " + far_ + " have the pair's settings",
                near ? far.error() : near.error()
            ));
        for (StatusFinding& one : judge_pair_settings(pair_.name.value, *near, *far))
            add(std::move(one));
    }

    Inquiry& inquiry_;
    const Pair& pair_;
    const std::string& near_;
    const std::string& far_;
    bool far_writes_;
    const Link& within_pair_;  // that the parts of the pair's survey are asked for with
    bool expects_contact_;
    LinkStatus& status_;
};

}  // namespace

void judge_far_member(Inquiry& inquiry, const Link& link, LinkStatus& status) {
    if (inquiry.responds(link.to.value)) MemberJudge(inquiry, link, status).run();
}

std::vector<std::string> far_member_problems(const LinkStatus& status) {
    std::vector<std::string> texts;
    for (const StatusFinding& one : status.findings)
        if (one.row().level == FindingLevel::kProblem && !one.row().verdict)
            texts.push_back(one.text);
    return texts;
}

}  // namespace sealane::topology
