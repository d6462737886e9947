#include "topology/judge/pair_judge.hpp"

#include "topology/judge/failed_requests.hpp"
#include "topology/judge/far_findings.hpp"
#include "topology/judge/latent_risks.hpp"
#include "topology/judge/link_judge.hpp"
#include "topology/judge/primary.hpp"
#include "topology/judge/reported_texts.hpp"
#include "topology/judge/standing.hpp"
#include "topology/judge/stored_state.hpp"
#include "topology/judge/takeover_advice.hpp"
#include "topology/model/quorum.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

PairStatus without_primary(
    const Pair& pair, StatusFinding why, std::string risk = "the pair has no primary"
) {
    PairStatus status;
    status.pair = pair.name.value;
    status.add(std::move(why));
    status.add({FindingKind::kPrimaryUnknown, "", std::move(risk)});
    return status;
}

// The index of the cluster that the witness last knew as the primary.
std::optional<std::size_t> primary_at_witness(
    const Pair& pair, const kafka::WitnessRecord& record
) {
    std::optional<std::size_t> primary;
    std::int64_t latest_ms = -1;
    for (const std::size_t from : {0U, 1U}) {
        const kafka::WitnessRecord::Link* const known = record.find(pair.links.at(from).value);
        if (known == nullptr) continue;
        const bool is_taken = known->grant.claim.authority_epoch > known->note.authority_epoch;
        // Only a primary sends notes, so the latest note or takeover names it.
        const std::int64_t since_ms = is_taken ? known->granted_ms : known->since_ms;
        if (since_ms <= latest_ms) continue;
        latest_ms = since_ms;
        primary = is_taken ? 1 - from : from;
    }
    return primary;
}

// A cluster's metadata lists only its live brokers. A replaced host that starts again can take its
// broker ID back.
void compare_broker_lists(
    const Topology& topology,
    const std::string& cluster,
    const std::vector<PairBroker>& live,
    PairStatus& status
) {
    const auto warn = [&](BrokerId id, const std::string& what, const SuggestedCommand& command) {
        status.add(
            {FindingKind::kOtherWarning,
             cluster,
             "broker " + std::to_string(id.value) + " of " + cluster + what +
                 "; see: " + command.text(),
             command}
        );
    };
    for (const BrokerId id : declared_brokers(topology, cluster))
        if (std::ranges::count(live, id, &PairBroker::id) == 0)
            warn(id, " is down", {"cluster brokers", {}, {{"cluster", cluster}}});
    for (const PairBroker& broker : live)
        if (!broker.unlisted_host.empty())
            warn(
                broker.id,
                " runs on " + broker.unlisted_host + ", which the topology file does not list",
                {"topology plan"}
            );
}

// The link's status reports a damaged log of the standby.
std::optional<StatusFinding> damage_at_primary(
    const PairBroker& broker,
    const PairStatus& status,
    const std::function<bool()>& is_standby_damaged
) {
    if (!broker.pair || !broker.damaged_log) return std::nullopt;
    const auto& log = *broker.damaged_log;
    if (!log) return failed_check("its logs are intact", log.error());
    if (!*log) return std::nullopt;
    if (is_standby_damaged())
        return StatusFinding{
            FindingKind::kBothDamaged,
            status.primary,
            (*log)->to_string() + " is damaged at the primary, and " + status.standby +
                " has damage too. Give up no records unless the same partition is damaged there"
        };
    const SuggestedCommand leave{"pair switchover", {status.pair, status.standby}};
    return StatusFinding{
        FindingKind::kPrimaryLogDamaged,
        status.primary,
        (*log)->to_string() + " is damaged at the primary, so " + status.standby +
            " may have the only intact copy. Do not accept the loss; run: " + leave.text(),
        leave
    };
}

std::optional<failover::RejoinPhase> rejoin_phase(const PairFacts& facts) {
    using failover::RejoinPhase;
    if (facts.standby_role == ClusterRole::kRejoining) return RejoinPhase::kSaved;
    if (facts.standby_role == ClusterRole::kPrimary) return RejoinPhase::kUnfenced;
    if (facts.standby_role != ClusterRole::kFenced) return std::nullopt;
    return facts.at_standby ? RejoinPhase{facts.at_standby->rejoin_phase} : RejoinPhase::kFenced;
}

// `inward` is the link to the primary.
StatusFinding rejoin_problem(
    const PairStatus& status, const PairFacts& facts, const Link& inward, bool is_automatic
) {
    const SuggestedCommand rejoin = suggested_rejoin(inward);
    const std::string& standby = status.standby;
    const std::string pending = standby + " has not rejoined as the standby";
    const auto needed = [&](const std::string& why) {
        return StatusFinding{
            FindingKind::kRejoinNeeded, standby, why + "run: " + rejoin.text(), rejoin
        };
    };
    if (status.primary_is_silent)
        return {
            FindingKind::kRejoinBlocked,
            standby,
            pending + ", and cannot until " + status.primary +
                " is back. To give up the records that only " + status.primary +
                " has instead, see: " +
                SuggestedCommand{"pair failover", {status.pair, standby}}.text()
        };
    if (!is_automatic) return needed(pending + "; ");
    if (!facts.at_standby || facts.at_standby->rejoin_problem.empty()) {
        if (facts.at_primary && facts.at_primary->takeover.was_alone)
            return needed(pending + "; it had continued alone, so ");
        return {FindingKind::kRejoining, standby, pending + "; it does so by itself"};
    }
    const std::string& cause = facts.at_standby->rejoin_problem;
    const std::string text = standby + " cannot rejoin by itself: " + cause;
    if (!names_offline_log(*facts.at_standby)) return needed(text + "; ");
    return {FindingKind::kRejoinBlocked, standby, text + ". " + offline_log_advice(inward)};
}

// The link's status rests on what its target knows, and the pair may know better.
void correct_link_findings(
    const Link& outward, const PairDirection& direction, const PairFacts& facts, PairStatus& status
) {
    LinkStatus& link = *status.link;
    for (StatusFinding& one : link.findings) {
        // The standby still reports its own earlier takeover.
        if (one.kind == FindingKind::kSourceNotFenced && direction.has_moved &&
            link.writes_at_target() && link.fence)
            one.text = status.standby + " has not heard that " + status.primary +
                       " has taken over, and is fenced when the mirrors connect" +
                       (outward.lease ? "" : "; its clients may still be writing");
        // A rejoin fails until the standby has taken over.
        if (facts.has_lost_data && one.remedy == suggested_rejoin(outward))
            one = {
                one.kind,
                one.subject,
                status.primary + " lacks data that " + status.standby + " has"
            };
    }
    if (direction.is_known_to_witness_only && status.primary_is_silent && !link.findings.empty())
        link.findings.front().text = status.primary + " does not answer";
    link.conclude();
}

class PairJudge {
 public:
    PairJudge(Inquiry& inquiry, const Pair& pair)
        : inquiry_(inquiry),
          topology_(inquiry.topology()),
          pair_(pair),
          primary_(find_primary(inquiry, link_from(0))),
          direction_(primary_.direction),
          outward_(link_from(direction_.primary)),
          inward_(link_from(1 - direction_.primary)) {
        status_.pair = pair.name.value;
        facts_.primary = direction_.primary;
    }

    PairStatus run() {
        if (direction_.has_renamed_links)
            return without_primary(
                pair_,
                {FindingKind::kLinksRenamed, "", renamed_links_text(pair_)},
                "the primary is unknown"
            );
        if (direction_.is_assumed) {
            judge_silent_pair();
        } else if (direction_.lacks_primary) {
            judge_without_primary();
        } else {
            judge_with_primary();
        }
        for (const StatusFinding& doubt : primary_.doubts) status_.add(doubt);
        return std::move(status_);
    }

 private:
    [[nodiscard]] const Link& link_from(std::size_t side) const {
        return *topology_.find_link(pair_.links.at(side).value);
    }

    // The witness may have missed a last change of the primary, so its record is only a hint.
    void judge_silent_pair() {
        for (const std::size_t side : {0U, 1U}) judge_brokers(side);
        std::string text = "the primary is unknown";
        if (pair_.witness) {
            const auto& witness = inquiry_.part(&LinkSurvey::witness_record, link_from(0));
            if (const auto side =
                    witness ? primary_at_witness(pair_, witness->record) : std::nullopt)
                text +=
                    "; the witness last knew " + pair_.clusters.at(*side).value + " as the primary";
        }
        status_.add({FindingKind::kPrimaryUnknown, "", std::move(text)});
    }

    // Returns nothing unless a failover waits for the witness or for a leader.
    std::optional<StatusFinding> find_blocked_failover() {
        const auto state = replica_state(inquiry_, outward_);
        if (!state || !state->is_taking_over()) return std::nullopt;
        std::string text =
            inquiry_.part(&LinkSurvey::failover_obstacle, outward_, *state).value_or("");
        if (text.empty() && outward_.witness && state->awaits_witness)
            text = awaited_consent_text(outward_);
        if (text.empty()) return std::nullopt;
        const SuggestedCommand abort{
            "pair switchover", {status_.pair, outward_.to.value}, {{"abort"}, {"force"}}
        };
        return StatusFinding{
            FindingKind::kFailoverBlocked,
            "",
            "neither cluster accepts writes; " + text + ". To keep " + outward_.from.value +
                " as the primary instead, run: " + abort.text()
        };
    }

    void judge_without_primary() {
        status_ = without_primary(
            pair_, find_blocked_failover().value_or(why_no_primary(pair_, direction_))
        );
        if (direction_.is_switching_over) judge_brokers(direction_.primary);
        if (!pair_.witness) return;
        const std::string& witness = pair_.witness->value;
        if (const Status& contact = inquiry_.part(&PairSiteSurvey::contact, outward_, witness);
            !contact)
            status_.add(
                {FindingKind::kClusterUnreachable,
                 witness,
                 "witness " + witness + " does not answer: " + contact.error().to_string()}
            );
    }

    void judge_with_primary() {
        status_.primary = outward_.from.value;
        status_.standby = outward_.to.value;
        status_.primary_is_silent = !inquiry_.responds(status_.primary) &&
                                    inquiry_.survey().refusal(status_.primary) == nullptr;
        if (direction_.is_known_to_witness_only)
            status_.add(
                {FindingKind::kUnheardTakeover, status_.primary, unheard_takeover_text(inward_)}
            );
        inquiry_.together([this] {
            for (const std::size_t side : {direction_.primary, 1 - direction_.primary})
                judge_brokers(side);
            facts_.at_standby = standby_report(outward_);
            facts_.at_primary = standby_report(inward_);
        });
        if (pair_.witness) take_witness();
        if (facts_.witness() != nullptr && facts_.primary_state() != nullptr &&
            has_lost_successor(*facts_.witness(), outward_, *facts_.primary_state())) {
            status_ = without_primary(
                pair_, {FindingKind::kSuccessorLost, status_.standby, lost_successor_text(outward_)}
            );
            return;
        }
        const LinkStatus& link = status_.link.emplace(judge_link(inquiry_, outward_));
        facts_.authority_epoch = link.authority_epoch;
        if (link.verdict != LinkHealth::kOk && judge_two_histories())
            return judge_protection(topology_, pair_, facts_, status_);
        correct_link_findings(outward_, direction_, facts_, status_);
        if (facts_.at_standby && link.has(FindingKind::kLogsDiverged))
            facts_.at_standby->coverage.weakness = "the logs of the two clusters differ";
        facts_.standby_role = role_of_standby(link, direction_.has_moved);
        facts_.standby_is_empty = !direction_.is_known_to_witness_only &&
                                  link.verdict != LinkHealth::kUnreachable && link.bound.empty();
        inquiry_.together([this] {
            judge_far_fences(inquiry_, outward_, status_);
            judge_rejoin();
            judge_protection(topology_, pair_, facts_, status_);
            judge_latent_risks(inquiry_, direction_, facts_, status_);
        });
        judge_pair_copies(status_, direction_);
        judge_pair_service(status_);
        // A known fault may be the reason why a cluster has not reported.
        if (unreported_ && status_.is_ready() && status_.is_protected() &&
            (unreported_->is_fault() || !status_.has(FindingKind::kWitnessUnreachable)))
            status_.add(*unreported_);
    }

    std::optional<kafka::StandbyReport> standby_report(const Link& link) {
        if ((!pair_.witness && pair_.synchronous.include.empty()) ||
            !inquiry_.responds(link.to.value))
            return std::nullopt;
        const auto& report = inquiry_.part(&LinkSurvey::standby, link);
        if (report) return *report;
        unreported_ =
            failed_check("a failover to " + link.to.value + " has lost records", report.error());
        return std::nullopt;
    }

    // A standby that still hears the witness repeats its verdict.
    void take_witness() {
        const auto& verdict = inquiry_.part(&LinkSurvey::witness_verdict, outward_);
        take_witness_verdict(verdict, facts_);
        if (!verdict && !unreported_)
            unreported_ = unchecked_warning("the witness's verdict is current", verdict.error());
    }

    void count_broker(const kafka::DescribePairResponse& broker, std::size_t side) {
        const bool is_primary = side == facts_.primary;
        PairService& service = is_primary ? status_.at_primary : status_.at_standby;
        ++(broker.route == kafka::kPairServes ? service.serving : service.not_serving);
        if (broker.other_view_age_ms >= 0 && broker.other_view_age_ms <= to_ms(kRecentView))
            service.hears_other = true;
        if (!broker.health.impairment.empty()) facts_.is_impaired.at(side) = true;
        if (is_primary) facts_.reports.push_back(broker.sync);
        if (is_primary && broker.is_rebuilt) facts_.has_lost_data = true;
        if (!is_primary) facts_.noted_at_standby = broker.primary_sync;
    }

    void add_silent_cluster(const std::string& name, const Error& error) {
        status_.add(
            failed_request(inquiry_.survey(), name, name + " does not answer: " + error.to_string())
        );
        if (error.code() == ErrorCode::kConnectionReset)
            status_.warnings.push_back(
                name +
                " closes the connection, so it may be running and have revoked your certificate"
            );
    }

    [[nodiscard]] bool is_standby_damaged() {
        if (inquiry_.survey().silence(status_.standby) != nullptr) return false;
        const auto& brokers = inquiry_.part(&PairSiteSurvey::brokers, outward_, status_.standby);
        return brokers && std::ranges::any_of(*brokers, [](const PairBroker& broker) {
                   return broker.pair && broker.pair->has_damaged_copy;
               });
    }

    // Brokers with the same problem share a line.
    void judge_brokers(std::size_t side) {
        const std::string& name = pair_.clusters.at(side).value;
        if (const Error* const silence = inquiry_.survey().silence(name))
            return add_silent_cluster(name, *silence);
        const auto& brokers = inquiry_.part(&PairSiteSurvey::brokers, outward_, name);
        if (!brokers) return add_silent_cluster(name, brokers.error());
        compare_broker_lists(topology_, name, *brokers, status_);
        if (side != facts_.primary) facts_.standby_responds = true;
        std::map<std::string, std::pair<StatusFinding, std::string>> by_problem;
        for (const PairBroker& broker : *brokers) {
            if (broker.pair && broker.pair->error_code == ErrorCode::kNone)
                count_broker(*broker.pair, side);
            StatusFindings found =
                judge_pair_broker(broker.pair, pair_, side, name == status_.primary);
            if (auto damage =
                    damage_at_primary(broker, status_, [this] { return is_standby_damaged(); });
                damage && name == status_.primary)
                found.push_back(*std::move(damage));
            for (const StatusFinding& one : found) {
                std::string& names = by_problem.try_emplace(one.text, one, "").first->second.second;
                names += (names.empty() ? "" : ", ") + name + "-" + std::to_string(broker.id.value);
            }
        }
        for (auto& [text, shared] : by_problem) {
            auto& [finding, names] = shared;
            finding.text = names + ": " + text;
            status_.add(std::move(finding));
        }
    }

    // Withholds all other advice, which would take one of the two histories for the right one.
    bool judge_two_histories() {
        if (!inquiry_.responds(status_.primary) || !inquiry_.responds(status_.standby))
            return false;
        const auto& advice = inquiry_.part(&LinkSurvey::two_histories, outward_);
        if (!advice)
            status_.add(unchecked_warning("both clusters hold one history", advice.error()));
        if (!advice || advice->empty()) return false;
        status_.problems.clear();
        status_.findings.clear();
        for (const std::string& text : *advice) status_.add({FindingKind::kTwoHistories, "", text});
        for (StatusFinding& one : status_.link->findings) one = {one.kind, one.subject};
        status_.link->conclude();
        status_.link->warnings.clear();
        if (facts_.at_standby)
            facts_.at_standby->coverage.weakness = two_histories_reason(outward_);
        return true;
    }

    // The new primary learns only from the rejoin that the old one had continued alone.
    void judge_old_primary(kafka::Takeover& takeover) {
        const std::int32_t epoch = takeover.grant.claim.authority_epoch;
        const Result<ClusterRoles>& roles = inquiry_.roles(status_.standby);
        if (!roles) return;
        const ClusterRoles::Fence& fence = fence_of(*roles, inward_);
        if (fence.was_alone && fence.authority_epoch == epoch) takeover.was_alone = true;
        // Until its mirrors have set the fence, only its own state shows a waiver.
        const auto& brokers = inquiry_.part(&PairSiteSurvey::brokers, outward_, status_.standby);
        const auto is_waived = [epoch](const PairBroker& one) {
            return one.pair && one.pair->sync.state.waived &&
                   one.pair->sync.state.authority_epoch == epoch - 1;
        };
        if (!brokers || std::ranges::none_of(*brokers, is_waived)) return;
        takeover.was_alone = true;
        const SuggestedCommand rejoin = suggested_rejoin(inward_);
        if (status_.at_standby.serving > 0)
            status_.add(
                {FindingKind::kSplitBrain,
                 status_.standby,
                 status_.standby + " still accepts writes under its waiver, beside " +
                     status_.primary + "; to fence it, run: " + rejoin.text(),
                 rejoin}
            );
    }

    // The primary keeps the grant of its last failover through later switchovers.
    bool took_over_by_itself() {
        if (!pair_.automatic_failover || !facts_.at_primary) return false;
        const kafka::FailoverGrant& grant = facts_.at_primary->takeover.grant;
        const auto state = replica_state(inquiry_, inward_);
        return grant.automatic && state && state->authority_epoch == grant.claim.authority_epoch;
    }

    void judge_rejoin() {
        status_.rejoin = rejoin_phase(facts_);
        // After the first failover, the link shows the need for a rejoin only once its mirrors
        // connect.
        const bool may_be_old_primary = facts_.standby_must_rejoin() || status_.link->bound.empty();
        if (facts_.at_primary && facts_.standby_responds && may_be_old_primary)
            judge_old_primary(facts_.at_primary->takeover);
        if (facts_.standby_must_rejoin())
            status_.add(rejoin_problem(status_, facts_, inward_, took_over_by_itself()));
    }

    Inquiry& inquiry_;
    const Topology& topology_;
    const Pair& pair_;
    const Primary primary_;
    const PairDirection& direction_;
    const Link& outward_;  // from the primary to the standby
    const Link& inward_;
    PairFacts facts_;
    std::optional<StatusFinding> unreported_;
    PairStatus status_;
};

}  // namespace

PairStatus judge_pair(Inquiry& inquiry, const Pair& pair) {
    PairStatus status = PairJudge(inquiry, pair).run();
    PairDirection direction;
    if (pair.far) add_far_turn(inquiry, pair, direction);
    if (direction.far_writes) status.far_primary = pair.far->cluster.value;
    return status;
}

void take_witness_verdict(const Result<kafka::WitnessAnswer>& verdict, PairFacts& facts) {
    if (verdict) facts.at_witness = *verdict;
    // The standby repeats the witness's last answer for some seconds, in which the primary may have
    // left sync.
    if (!facts.at_witness && facts.reports.empty() && facts.at_standby)
        facts.at_standby->coverage.weakness = "neither the primary nor the witness responds";
}

}  // namespace sealane::topology
