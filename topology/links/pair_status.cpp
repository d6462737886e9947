#include "topology/links/pair_status.hpp"

#include "common/client/admin.hpp"
#include "common/client/admin_cluster.hpp"
#include "common/config/drill_topic.hpp"
#include "common/config/name_scope.hpp"
#include "common/kafka/messages/broker_conditions.hpp"
#include "common/kafka/messages/pair.hpp"
#include "common/link/leases.hpp"
#include "topology/judge/reported_texts.hpp"
#include "topology/links/current_primary.hpp"
#include "topology/links/dropped_copies.hpp"
#include "topology/links/far_status.hpp"
#include "topology/links/link_fence.hpp"
#include "topology/links/mirror_word.hpp"
#include "topology/links/pair_histories.hpp"
#include "topology/links/pair_hold.hpp"
#include "topology/links/pair_loss.hpp"
#include "topology/links/pair_risks.hpp"
#include "topology/links/pair_settings.hpp"
#include "topology/model/internal_topics.hpp"
#include "topology/model/quorum.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr Duration kPairBrokerTimeout = 3s;

bool has_link(
    const Result<kafka::MirrorLinksResponse>& report,
    const Text& name,
    const std::function<bool(const kafka::MirrorLinksResponse::Link&)>& holds
) {
    return report && std::ranges::any_of(report->links, [&](const auto& link) {
               return link.name == name.value && holds(link);
           });
}

// Returns an empty text unless a failover waits for the witness or for a leader.
Task<std::string> stalled_failover_advice(
    ClusterPool& pool, const Pair& pair, std::size_t primary, Instant deadline
) {
    const Link& outward = *pool.topology().find_link(pair.links.at(primary).value);
    const auto state = co_await link_state(pool, outward, deadline);
    if (!state || !state->is_taking_over()) co_return "";
    std::string text = co_await failover_obstacle(pool, outward, *state, deadline);
    if (text.empty() && pair.witness && state->awaits_witness) text = awaited_consent_text(outward);
    if (text.empty()) co_return "";
    co_return "neither cluster accepts writes; " + text + ". To keep " + outward.from.value +
        " as the primary instead, run: " +
        SuggestedCommand{
            "pair switchover", {pair.name.value, outward.to.value}, {{"abort"}, {"force"}}
        }.text();
}

PairStatus without_primary(
    const Pair& pair, StatusFinding why, std::string risk = "the pair has no primary"
) {
    PairStatus status;
    status.pair = pair.name.value;
    status.add(std::move(why));
    status.add({FindingKind::kPrimaryUnknown, "", std::move(risk)});
    return status;
}

// The link's status reports a damaged log of the standby.
Task<std::string> damage_at_primary(
    client::ClusterClient& cluster, BrokerId broker, const Pair& pair, std::string standby
) {
    const Instant deadline = cluster.world().now() + kPairBrokerTimeout;
    client::ClusterAdmin admin(cluster);
    const auto conditions = co_await admin.conditions(broker, deadline);
    if (!conditions) co_return "";
    for (const client::BrokerCondition& one : *conditions) {
        if (one.kind != kafka::condition::kLogDamaged) continue;
        for (const auto& [topic, index] : one.partitions) {
            const TopicPartition log{topic, index};
            if (!pair.topics.selects(topic)) continue;
            const auto leader = co_await cluster.leader(log, deadline);
            if (leader && leader->broker == broker)
                co_return log.to_string() + " is damaged at the primary, so " + standby +
                    " may have the only intact copy. Do not accept the loss; run: " +
                    SuggestedCommand{"pair switchover", {pair.name.value, standby}}.text();
        }
    }
    co_return "";
}

// A replaced host that starts again can take its broker ID back. The client's bootstrap addresses
// are those of all brokers in the topology file.
void warn_of_unlisted_hosts(
    client::ClusterClient& cluster, const std::string& name, PairStatus& status
) {
    for (const BrokerId id : cluster.metadata().broker_ids()) {
        const std::string& host = cluster.metadata().broker(id)->endpoint.host;
        if (std::ranges::count(cluster.options().bootstrap, host, &runtime::Endpoint::host) == 0)
            status.add(
                {FindingKind::kOtherWarning,
                 name,
                 "broker " + std::to_string(id.value) + " of " + name + " runs on " + host +
                     ", which the topology file does not list; see: " +
                     SuggestedCommand{"topology plan"}.text(),
                 SuggestedCommand{"topology plan"}}
            );
    }
}

// A cluster's metadata lists only its live brokers.
void warn_of_missing_brokers(
    const Topology& topology,
    client::ClusterClient& cluster,
    const std::string& name,
    PairStatus& status
) {
    const SuggestedCommand health{"cluster health", {}, {{"cluster", name}}};
    for (const BrokerId id : declared_brokers(topology, name))
        if (cluster.metadata().broker(id) == nullptr)
            status.add(
                {FindingKind::kOtherWarning,
                 name,
                 "broker " + std::to_string(id.value) + " of " + name +
                     " is down; see: " + health.text(),
                 health}
            );
}

// Brokers with the same problem share a line.
Task<void> check_pair_brokers(
    ClusterPool& pool,
    const Pair& pair,
    std::size_t side,
    PairStatus& status,
    PairFacts& facts,
    Instant deadline
) {
    const std::string& name = pair.clusters.at(side).value;
    const auto cluster = pool.get(name);
    const Error* silent = cluster ? pool.silent(name) : &cluster.error();
    if (silent != nullptr) {
        status.add(failed_request(pool, name, name + " does not answer: " + silent->to_string()));
        if (silent->code() == ErrorCode::kConnectionReset)
            status.warnings.push_back(
                name +
                " closes the connection, so it may be running and have revoked your certificate"
            );
        co_return;
    }
    warn_of_missing_brokers(pool.topology(), **cluster, name, status);
    warn_of_unlisted_hosts(**cluster, name, status);
    std::map<std::string, std::pair<StatusFinding, std::string>> brokers_by_problem;
    PairService& service = side == facts.primary ? status.at_primary : status.at_standby;
    if (side != facts.primary) facts.standby_responds = true;
    for (const BrokerId broker : (*cluster)->metadata().broker_ids()) {
        const auto response = co_await (*cluster)->send_to(
            broker,
            client::Lane::kControl,
            kafka::DescribePairRequest{pair.name.value},
            std::min(deadline, pool.world().now() + kPairBrokerTimeout)
        );
        if (response && response->error_code == ErrorCode::kNone) {
            ++(response->route == kafka::kPairServes ? service.serving : service.not_serving);
            if (response->other_view_age_ms >= 0 &&
                response->other_view_age_ms <= to_ms(kRecentView))
                service.hears_other = true;
            if (!response->health.impairment.empty()) facts.is_impaired.at(side) = true;
            if (side == facts.primary) facts.reports.push_back(response->sync);
            if (side == facts.primary && response->is_rebuilt) facts.has_lost_data = true;
            if (side != facts.primary) facts.noted_at_standby = response->primary_sync;
        }
        StatusFindings found = judge_pair_broker(response, pair, side, name == status.primary);
        if (response && name == status.primary) {
            std::string damage =
                co_await damage_at_primary(**cluster, broker, pair, status.standby);
            if (!damage.empty())
                found.push_back(
                    {FindingKind::kPrimaryLogDamaged,
                     name,
                     std::move(damage),
                     SuggestedCommand{"pair switchover", {status.pair, status.standby}}}
                );
        }
        for (const StatusFinding& one : found) {
            std::string& brokers =
                brokers_by_problem.try_emplace(one.text, one, "").first->second.second;
            brokers += (brokers.empty() ? "" : ", ") + name + "-" + std::to_string(broker.value);
        }
    }
    for (auto& [text, shared] : brokers_by_problem) {
        auto& [finding, brokers] = shared;
        finding.text = brokers + ": " + text;
        status.add(std::move(finding));
    }
}

// The witness may have missed a last change of the primary, so its record is only a hint.
Task<PairStatus> status_of_silent_pair(ClusterPool& pool, const Pair& pair, Instant deadline) {
    PairStatus status;
    status.pair = pair.name.value;
    PairFacts facts;
    for (const std::size_t side : {0U, 1U})
        co_await check_pair_brokers(pool, pair, side, status, facts, deadline);
    const auto recorded = co_await primary_at_witness(pool, pair, deadline);
    status.add(
        {FindingKind::kPrimaryUnknown,
         "",
         "the primary is unknown" + (recorded
                                         ? "; the witness last knew " +
                                               pair.clusters.at(*recorded).value + " as the primary"
                                         : "")}
    );
    co_return status;
}

Task<PairStatus> status_without_primary(
    ClusterPool& pool, const Pair& pair, PairDirection direction, Instant deadline
) {
    if (direction.has_renamed_links)
        co_return without_primary(
            pair,
            {FindingKind::kLinksRenamed, "", renamed_links_text(pair)},
            "the primary is unknown"
        );
    if (direction.is_assumed) co_return co_await status_of_silent_pair(pool, pair, deadline);
    const std::string advice =
        co_await stalled_failover_advice(pool, pair, direction.primary, deadline);
    PairStatus status = without_primary(
        pair,
        advice.empty() ? why_no_primary(pair, direction)
                       : StatusFinding{FindingKind::kFailoverBlocked, "", advice}
    );
    PairFacts facts;
    facts.primary = direction.primary;
    if (direction.is_switching_over)
        co_await check_pair_brokers(pool, pair, direction.primary, status, facts, deadline);
    if (!pair.witness) co_return status;
    co_await pool.call({pair.witness->value}, deadline);
    if (const Error* silent = pool.silent(pair.witness->value))
        status.add(
            {FindingKind::kClusterUnreachable,
             pair.witness->value,
             "witness " + pair.witness->value + " does not answer: " + silent->to_string()}
        );
    co_return status;
}

// Of the pair's topics, and of former ones that `link` still binds.
Task<Result<std::map<std::string, Uuid>>> pair_topic_ids(
    ClusterPool& pool, const Pair& pair, const LinkStatus& link, std::string name, Instant deadline
) {
    SEALANE_CO_TRY(client::ClusterClient* const cluster, pool.get(name));
    client::Admin admin(*cluster);
    SEALANE_CO_TRY(const auto topics, co_await admin.list_topics(deadline));
    std::map<std::string, Uuid> ids;
    for (const client::TopicInfo& topic : topics)
        if (!config::is_reserved_topic(topic.name) &&
            (selection_covers(pair.topics, topic.name) || link.binds(topic.name)))
            ids[topic.name] = topic.id;
    co_return ids;
}

Task<void> compare_pair_topics(
    ClusterPool& pool, const Pair& pair, PairStatus& status, Instant deadline
) {
    const LinkStatus& link = *status.link;
    const auto first = co_await pair_topic_ids(pool, pair, link, pair.clusters[0].value, deadline);
    const auto second = co_await pair_topic_ids(pool, pair, link, pair.clusters[1].value, deadline);
    if (!first || !second) {
        const Error& error = first ? second.error() : first.error();
        status.add(
            {FindingKind::kCheckFailed, "", "the topic IDs cannot be compared: " + error.to_string()
            }
        );
        co_return;
    }
    const bool first_is_primary = pair.clusters[0] == status.primary;
    const auto& at_primary = first_is_primary ? *first : *second;
    const auto& at_standby = first_is_primary ? *second : *first;
    const auto unlisted = std::ranges::find_if(at_standby, [&](const auto& entry) {
        return !pair.topics.selects(entry.first) && config::scope_covers(link.scope, entry.first);
    });
    if (unlisted != at_standby.end())
        status.warnings.push_back(
            "the pair replicates topic " + unlisted->first +
            ", which this topology file does not select; the file is outdated or not yet applied"
        );
    const auto stray = std::ranges::find_if(at_standby, [&](const auto& entry) {
        const std::string& topic = entry.first;
        return !at_primary.contains(topic) && !link.binds(topic) && !link.drilled.contains(topic);
    });
    if (stray != at_standby.end() && link.role() == ClusterRole::kStandby && !link.rests &&
        !link.bound.empty() && link.is_comparable(stray->first))
        status.add(
            {FindingKind::kStaleCopy,
             stray->first,
             "topic " + stray->first + " exists only at the standby " + status.standby +
                 ", so the pair does not serve it; exclude it from the pair's topics, delete it "
                 "with "
                 "the only copy of its records, or switch over to " +
                 status.standby}
        );
    std::vector<std::string> different;
    for (const auto& [topic, id] : *first)
        if (second->contains(topic) && second->at(topic) != id && !config::is_drill_topic(topic))
            different.push_back(topic);
    if (different.empty()) co_return;
    const std::string others =
        different.size() == 1 ? "" : " (and " + std::to_string(different.size() - 1) + " more)";
    // No command can change an ID, and other clients follow all the same.
    status.warnings.push_back(
        "topic " + different.front() + others +
        " has different IDs on the two clusters; restart its franz-go clients after a switchover "
        "or failover"
    );
}

Task<void> check_dropped_copies(
    ClusterPool& pool,
    const Pair& pair,
    PairDirection direction,
    PairStatus& status,
    Instant deadline
) {
    const auto name_copy = [&](const Link& link, const LinkStatus& state) -> Task<std::string> {
        if (pool.silent(link.to.value) != nullptr) co_return "";
        const auto advice = co_await dropped_copy_advice(pool, link, state, deadline);
        co_return advice ? *advice
                         : advice.error().in("the topics of " + link.to.value).to_string();
    };
    const Link& outward = *pool.topology().find_link(pair.links.at(direction.primary).value);
    if (std::string text = co_await name_copy(outward, *status.link); !text.empty())
        status.add(
            {status.link->target_follows() ? FindingKind::kStaleCopy : FindingKind::kOtherWarning,
             "",
             std::move(text)}
        );
    if (!direction.has_moved) co_return;
    const Link& inward = *pool.topology().find_link(pair.links.at(1 - direction.primary).value);
    const auto taken = co_await link_state(pool, inward, deadline);
    if (!taken) co_return;
    if (std::string text = co_await name_copy(inward, *taken); !text.empty())
        status.warnings.push_back(std::move(text));
}

Task<void> read_failover_facts(
    ClusterPool& pool, const Pair& pair, PairFacts& facts, Instant deadline
) {
    for (const std::size_t from : {0U, 1U}) {
        const Link& link = *pool.topology().find_link(pair.links.at(from).value);
        if (pool.silent(link.to.value) != nullptr) continue;
        auto report = co_await standby_report(pool, link, deadline);
        (from == facts.primary ? facts.at_standby : facts.at_primary) = std::move(report);
    }
    const Link& outward = *pool.topology().find_link(pair.links.at(facts.primary).value);
    co_await add_witness_facts(pool, outward, facts, deadline);
}

// Clusters know mirrors only by their IP addresses.
std::string mirror_hosts_advice(const Topology& topology, const std::string& domain) {
    std::string hosts;
    for (const MirrorProcess* mirror : topology.mirrors_of(domain))
        if (mirror->host) hosts += (hosts.empty() ? "" : " and ") + mirror->host->value;
    return hosts.empty()
               ? ""
               : "; check " + hosts + ", and see: " + SuggestedCommand{"topology plan"}.text();
}

// The mirrors of a domain are the members of a group of the link that leads there. A cluster that
// cannot commit may have lost that group while they run.
Task<void> check_second_mirrors(
    ClusterPool& pool,
    const Pair& pair,
    const PairFacts& facts,
    PairStatus& status,
    Instant deadline
) {
    for (const std::size_t side : {0U, 1U}) {
        const std::string& name = pair.clusters.at(side).value;
        const std::string domain(pool.topology().domain_of(name));
        const auto cluster = pool.get(name);
        if (pool.topology().mirrors_of(domain).size() < 2 || !cluster ||
            facts.is_impaired.at(side) || pool.silent(name) != nullptr)
            continue;
        const Instant limit = std::min(deadline, pool.world().now() + kPairBrokerTimeout);
        const auto mirrors = co_await link_mirrors(**cluster, pair.links.at(1 - side).value, limit);
        if (mirrors.empty() && pool.world().now() >= limit)
            status.add(
                {FindingKind::kMirrorMissing,
                 name,
                 name + " has not reported its mirrors within the timeout"}
            );
        else if (mirrors.size() < 2)
            status.add(
                {FindingKind::kMirrorMissing,
                 name,
                 "domain " + domain + " lacks a mirror: " + mirrors_text(mirrors) +
                     mirror_hosts_advice(pool.topology(), domain)}
            );
    }
}

// The primary keeps the grant of its last failover through later switchovers.
Task<bool> took_over_by_itself(
    ClusterPool& pool, const Pair& pair, const PairFacts& facts, Instant deadline
) {
    if (!pair.automatic_failover || !facts.at_primary) co_return false;
    const kafka::FailoverGrant& grant = facts.at_primary->takeover.grant;
    if (!grant.automatic) co_return false;
    const Link& inward = *pool.topology().find_link(pair.links.at(1 - facts.primary).value);
    const auto state = co_await link_state(pool, inward, deadline);
    co_return state && state->authority_epoch == grant.claim.authority_epoch;
}

std::optional<failover::RejoinPhase> rejoin_phase(const PairFacts& facts) {
    using failover::RejoinPhase;
    if (facts.standby_role == ClusterRole::kRejoining) return RejoinPhase::kSaved;
    if (facts.standby_role == ClusterRole::kPrimary) return RejoinPhase::kUnfenced;
    if (facts.standby_role != ClusterRole::kFenced) return std::nullopt;
    return facts.at_standby ? RejoinPhase{facts.at_standby->rejoin_phase} : RejoinPhase::kFenced;
}

// The new primary learns only from the rejoin that the old one had continued alone.
Task<void> add_old_primarys_state(
    ClusterPool& pool,
    const Link& inward,
    kafka::Takeover& takeover,
    PairStatus& status,
    Instant deadline
) {
    const PairReports reports = co_await read_pair_reports(pool, inward, deadline);
    if (!reports.source) co_return;
    for (const auto& fence : reports.source->fences)
        if (fence.link == inward.name.value && fence.was_alone &&
            fence.authority_epoch == takeover.grant.claim.authority_epoch)
            takeover.was_alone = true;
    // Until its mirrors have set the fence, only its own state shows a waiver.
    const auto own = co_await describe_sync_at(pool, inward, inward.from.value, deadline);
    if (!own || !own->sync.state.waived ||
        own->sync.state.authority_epoch != takeover.grant.claim.authority_epoch - 1)
        co_return;
    takeover.was_alone = true;
    if (own->route == kafka::kPairServes)
        status.add(
            {FindingKind::kSplitBrain,
             status.standby,
             status.standby + " still accepts writes under its waiver, beside " + status.primary +
                 "; to fence it, run: " + SuggestedCommand{"pair rejoin", {status.pair}}.text(),
             suggested_rejoin(inward)}
        );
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

Task<void> check_rejoin(
    ClusterPool& pool, const Pair& pair, PairFacts& facts, PairStatus& status, Instant deadline
) {
    status.rejoin = rejoin_phase(facts);
    const Link& inward = *pool.topology().find_link(pair.links.at(1 - facts.primary).value);
    // After the first failover, the link shows the need for a rejoin only once its mirrors connect.
    const bool may_be_old_primary = facts.standby_must_rejoin() || status.link->bound.empty();
    if (facts.at_primary && facts.standby_responds && may_be_old_primary)
        co_await add_old_primarys_state(pool, inward, facts.at_primary->takeover, status, deadline);
    if (!facts.standby_must_rejoin()) co_return;
    const bool is_automatic = co_await took_over_by_itself(pool, pair, facts, deadline);
    status.add(rejoin_problem(status, facts, inward, is_automatic));
}

// All other advice would take one of the two histories for the right one.
Task<bool> report_two_histories(
    ClusterPool& pool, const Link& outward, PairFacts& facts, PairStatus& status, Instant deadline
) {
    auto advice = co_await two_histories_advice(pool, outward, deadline);
    if (advice.empty()) co_return false;
    status.problems.clear();
    status.findings.clear();
    for (std::string& text : advice) status.add({FindingKind::kTwoHistories, "", std::move(text)});
    for (StatusFinding& one : status.link->findings) one = {one.kind, one.subject};
    status.link->conclude();
    status.link->warnings.clear();
    facts.authority_epoch = status.link->authority_epoch;
    if (facts.at_standby) facts.at_standby->coverage.weakness = two_histories_reason(outward);
    co_return true;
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

}  // namespace

Task<PairDirection> pair_direction(ClusterPool& pool, const Pair& pair, Instant deadline) {
    co_await pool.call({pair.clusters[0].value, pair.clusters[1].value}, deadline);
    const Link& forward = *pool.topology().find_link(pair.links[0].value);
    const PairReports reports = co_await read_pair_reports(pool, forward, deadline);
    if ((reports.source && has_renamed_link(pair, 0, *reports.source)) ||
        (reports.target && has_renamed_link(pair, 1, *reports.target)))
        co_return PairDirection{.lacks_primary = true, .has_renamed_links = true};
    // The target of a link keeps its state.
    const std::array targets{&reports.target, &reports.source};
    const auto is_promoted = [](const auto& link) { return kafka::has_opened(link.state); };
    const auto primary = current_primary(pool.topology(), forward, reports);
    PairDirection direction;
    if (primary) {
        direction.primary = pair.clusters[0] == *primary ? 0 : 1;
    } else {
        // The second cluster was the last primary if it took over and has not rejoined since.
        direction.primary = has_link(reports.target, pair.links[0], is_promoted) ? 1 : 0;
    }
    if (const auto rebuilt = co_await rebuilt_cluster(pool, forward, reports, deadline)) {
        direction.primary = pair.clusters[0] == *rebuilt ? 0 : 1;
        direction.is_rebuilt = true;
    }
    const Link& outward = *pool.topology().find_link(pair.links.at(direction.primary).value);
    if (primary && pool.silent(outward.to.value) != nullptr &&
        co_await has_unheard_takeover(pool, outward, deadline)) {
        direction.primary = 1 - direction.primary;
        direction.is_known_to_witness_only = true;
    }
    direction.is_assumed = !reports.source && !reports.target;
    const auto is_changing = [](const auto& link) {
        return link.switching_over || kafka::is_changing_role(link.state);
    };
    direction.lacks_primary = !primary;
    direction.is_switching_over =
        !primary && (has_link(reports.target, pair.links[0], is_changing) ||
                     has_link(reports.source, pair.links[1], is_changing));
    const std::size_t inward = 1 - direction.primary;
    direction.has_moved = has_link(*targets.at(inward), pair.links.at(inward), is_promoted);
    co_return direction;
}

Task<PairStatus> pair_status(ClusterPool& pool, const Pair& pair, Instant deadline) {
    PairStatus status;
    status.pair = pair.name.value;
    const PairDirection direction = co_await pair_direction(pool, pair, deadline);
    const std::string& standby = pair.clusters.at(1 - direction.primary).value;
    PairFacts facts;
    facts.primary = direction.primary;
    if (direction.lacks_primary || direction.is_assumed)
        co_return co_await status_without_primary(pool, pair, direction, deadline);
    status.primary = pair.clusters.at(direction.primary).value;
    status.standby = standby;
    status.primary_is_silent =
        pool.silent(status.primary) != nullptr && pool.refusal(status.primary) == nullptr;
    if (direction.is_known_to_witness_only)
        status.add(
            {FindingKind::kUnheardTakeover,
             status.primary,
             unheard_takeover_text(
                 *pool.topology().find_link(pair.links.at(1 - direction.primary).value)
             )}
        );
    for (const std::size_t side : {direction.primary, 1 - direction.primary})
        co_await check_pair_brokers(pool, pair, side, status, facts, deadline);
    if (pair.witness || !pair.synchronous.include.empty())
        co_await read_failover_facts(pool, pair, facts, deadline);
    const Link& outward = *pool.topology().find_link(pair.links.at(direction.primary).value);
    if (facts.witness() != nullptr && facts.primary_state() != nullptr &&
        has_lost_successor(*facts.witness(), outward, *facts.primary_state()))
        co_return without_primary(
            pair, {FindingKind::kSuccessorLost, standby, lost_successor_text(outward)}
        );
    auto asked = co_await ask_links(pool, std::vector(1, &outward), deadline);
    status.link = std::move(asked.front());
    if (status.link->verdict != LinkHealth::kOk &&
        co_await report_two_histories(pool, outward, facts, status, deadline)) {
        judge_protection(pool.topology(), pair, facts, status);
        co_return status;
    }
    correct_link_findings(outward, direction, facts, status);
    if (facts.at_standby && status.link->has(FindingKind::kLogsDiverged))
        facts.at_standby->coverage.weakness = "the logs of the two clusters differ";
    facts.authority_epoch = status.link->authority_epoch;
    facts.standby_role = role_of_standby(*status.link, direction.has_moved);
    facts.standby_is_empty = !direction.is_known_to_witness_only &&
                             status.link->verdict != LinkHealth::kUnreachable &&
                             status.link->bound.empty();
    co_await add_far_pair_findings(pool, pair, status, deadline);
    co_await check_rejoin(pool, pair, facts, status, deadline);
    judge_protection(pool.topology(), pair, facts, status);
    if (pool.silent(status.primary) == nullptr && pool.silent(standby) == nullptr)
        co_await compare_pair_topics(pool, pair, status, deadline);
    co_await check_dropped_copies(pool, pair, direction, status, deadline);
    co_await check_second_mirrors(pool, pair, facts, status, deadline);
    co_await add_latent_risks(pool, pair, direction.primary, status, deadline);
    co_await compare_pair_settings(pool, status, deadline);
    judge_pair_copies(status, direction);
    judge_pair_service(status);
    co_return status;
}

}  // namespace sealane::topology
