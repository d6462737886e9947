#include "topology/links/pair_status.hpp"

#include "common/client/admin.hpp"
#include "common/client/admin_cluster.hpp"
#include "common/config/drill_topic.hpp"
#include "common/config/name_scope.hpp"
#include "common/kafka/messages/broker_conditions.hpp"
#include "common/kafka/messages/pair.hpp"
#include "common/link/leases.hpp"
#include "topology/links/current_primary.hpp"
#include "topology/links/dropped_copies.hpp"
#include "topology/links/link_fence.hpp"
#include "topology/links/mirror_word.hpp"
#include "topology/links/pair_histories.hpp"
#include "topology/links/pair_hold.hpp"
#include "topology/links/pair_loss.hpp"
#include "topology/links/pair_risks.hpp"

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

std::string rebuilt_primary_advice(const Pair& pair, const std::string& standby) {
    return "has lost the pair's data, and serves no clients; " +
           (pair.automatic_failover ? "if " + standby + " does not take over by itself"
                                    : "to make " + standby + " the primary") +
           ", run: " +
           SuggestedCommand{"pair failover", {pair.name.value, standby}, {{"force"}}}.text();
}

std::string why_no_primary(const Pair& pair, const PairDirection& direction) {
    const std::string& standby = pair.clusters.at(1 - direction.primary).value;
    if (direction.is_rebuilt)
        return pair.clusters.at(direction.primary).value + " " +
               rebuilt_primary_advice(pair, standby);
    if (!direction.is_switching_over)
        return "neither cluster accepts writes; see: " + SuggestedCommand{"link status"}.text();
    return "neither cluster accepts writes; to finish the move to " + standby +
           ", run: " + SuggestedCommand{"pair switchover", {pair.name.value, standby}}.text() +
           "; if that stalls, because a log or a mirror is down, add --abort, or run: " +
           SuggestedCommand{"pair failover", {pair.name.value, standby}, {{"force"}}}.text();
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
    const Pair& pair, std::string why, std::string risk = "the pair has no primary"
) {
    PairStatus status;
    status.pair = pair.name.value;
    status.problems.push_back(std::move(why));
    status.risks.push_back(std::move(risk));
    return status;
}

std::string switchover_remedy(const Pair& pair, const std::string& standby) {
    return SuggestedCommand{"pair switchover", {pair.name.value, standby}}.text();
}

// A switchover can leave a full disk, but not one that has stalled or failed.
std::string impairment_problem(
    const kafka::PairHealth& health, const Pair& pair, bool at_primary, const std::string& other
) {
    const std::string& own = pair.clusters.at(pair.clusters[0] == other ? 1 : 0).value;
    std::string text = health.impairment + "; see: " +
                       SuggestedCommand{"cluster health", {}, {{"cluster", own}}}.text();
    if (health.impairment.contains("stalled disk") || health.impairment.contains("log offline"))
        return text + "; if this lasts, repair the disk and restart its broker";
    if (at_primary && !health.other_is_impaired && health.impairment.contains("has a full disk"))
        text += "; free some space or, once " + other +
                " has caught up, run: " + switchover_remedy(pair, other);
    return text;
}

// Returns an empty text for a broker that does its part.
std::string problem_of_broker(
    const Result<kafka::DescribePairResponse>& response,
    const Pair& pair,
    bool at_primary,
    const std::string& other
) {
    const ErrorCode error = response ? response->error_code : response.error().code();
    if (error == ErrorCode::kUnsupportedVersion || error == ErrorCode::kResourceNotFound)
        return "no listener for the pair; run: " + SuggestedCommand{"topology apply"}.text();
    if (!response) return "no response: " + response.error().to_string();
    if (error != ErrorCode::kNone) return "not ready: " + std::string(name_of(error));
    if (at_primary && response->is_rebuilt)
        return "this cluster " + rebuilt_primary_advice(pair, other);
    if (!response->health.impairment.empty())
        return impairment_problem(response->health, pair, at_primary, other);
    const bool has_heard = response->other_view_age_ms >= 0;
    if (at_primary && response->route == kafka::kPairWaits && !has_heard)
        return "clients wait until " + other +
               " has been heard, because it may be the primary; check it and the mirrors. If its "
               "data is gone for good, start it with empty disks";
    if (at_primary && response->route == kafka::kPairCloses)
        return std::string("clients are turned away, because the lease has expired") +
               (pair.automatic_failover
                    ? "; if this is a handover, the mirrors' log gives its cause"
                    : "");
    if (!has_heard || response->other_view_age_ms > to_ms(kRecentView))
        return "no recent view of " + other +
               (at_primary ? ", so clients may not learn its addresses"
                           : ", so it cannot send clients there") +
               (at_primary && has_heard && !response->other_has_identities
                    ? ", and it lacks the pair's latest users, ACLs and quotas"
                    : "") +
               "; check the mirrors";
    if (response->certificate_is_invalid) return invalid_listener_certificate_text();
    if (at_primary && !response->other_has_identities)
        return other +
               " does not have the pair's latest users, ACLs and quotas; see its brokers' log";
    return {};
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
        status.problems.push_back(name + " does not answer: " + silent->to_string());
        co_return;
    }
    std::map<std::string, std::string> brokers_by_problem;
    if (side != facts.primary) facts.standby_responds = true;
    for (const BrokerId broker : (*cluster)->metadata().broker_ids()) {
        const auto response = co_await (*cluster)->send_to(
            broker,
            client::Lane::kControl,
            kafka::DescribePairRequest{pair.name.value},
            std::min(deadline, pool.world().now() + kPairBrokerTimeout)
        );
        if (response && response->error_code == ErrorCode::kNone) {
            if (!response->health.impairment.empty()) facts.is_impaired.at(side) = true;
            if (side == facts.primary) facts.reports.push_back(response->sync);
            if (side == facts.primary && response->is_rebuilt) facts.has_lost_data = true;
            if (side != facts.primary) facts.noted_at_standby = response->primary_sync;
        }
        std::string problem = problem_of_broker(
            response, pair, name == status.primary, pair.clusters.at(1 - side).value
        );
        if (problem.empty() && name == status.primary)
            problem = co_await damage_at_primary(**cluster, broker, pair, status.standby);
        if (problem.empty()) continue;
        std::string& brokers = brokers_by_problem[problem];
        brokers += (brokers.empty() ? "" : ", ") + name + "-" + std::to_string(broker.value);
    }
    for (const auto& [problem, brokers] : brokers_by_problem)
        status.problems.push_back(brokers + ": " + problem);
}

// The witness may have missed a last change of the primary, so its record is only a hint.
Task<PairStatus> status_of_silent_pair(ClusterPool& pool, const Pair& pair, Instant deadline) {
    PairStatus status;
    status.pair = pair.name.value;
    PairFacts facts;
    for (const std::size_t side : {0U, 1U})
        co_await check_pair_brokers(pool, pair, side, status, facts, deadline);
    const auto recorded = co_await primary_at_witness(pool, pair, deadline);
    status.risks.push_back(
        "the primary is unknown" +
        (recorded
             ? "; the witness last knew " + pair.clusters.at(*recorded).value + " as the primary"
             : "")
    );
    co_return status;
}

Task<PairStatus> status_without_primary(
    ClusterPool& pool, const Pair& pair, PairDirection direction, Instant deadline
) {
    if (direction.has_renamed_links)
        co_return without_primary(pair, renamed_links_text(pair), "the primary is unknown");
    if (direction.is_assumed) co_return co_await status_of_silent_pair(pool, pair, deadline);
    const std::string advice =
        co_await stalled_failover_advice(pool, pair, direction.primary, deadline);
    PairStatus status =
        without_primary(pair, advice.empty() ? why_no_primary(pair, direction) : advice);
    PairFacts facts;
    facts.primary = direction.primary;
    if (direction.is_switching_over)
        co_await check_pair_brokers(pool, pair, direction.primary, status, facts, deadline);
    if (!pair.witness) co_return status;
    co_await pool.call({pair.witness->value}, deadline);
    if (const Error* silent = pool.silent(pair.witness->value))
        status.problems.push_back(
            "witness " + pair.witness->value + " does not answer: " + silent->to_string()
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
        if (!config::is_cluster_local(topic.name) &&
            (pair.topics.selects(topic.name) || link.binds(topic.name)))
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
        status.problems.push_back("the topic IDs cannot be compared: " + error.to_string());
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
    if (stray != at_standby.end() && link.verdict == LinkHealth::kOk && !link.bound.empty())
        status.problems.push_back(
            "topic " + stray->first + " exists only at the standby " + status.standby +
            ", so the pair does not serve it; exclude it from the pair's topics, delete it with "
            "the only copy of its records, or switch over to " +
            status.standby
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
        (status.link->target_follows() ? status.problems : status.warnings)
            .push_back(std::move(text));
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
            status.risks.push_back(name + " has not reported its mirrors within the timeout");
        else if (mirrors.size() < 2)
            status.risks.push_back(
                "domain " + domain + " lacks a mirror: " + mirrors_text(mirrors)
            );
    }
}

// `outward` is the link from the primary. From the second change of the primary on, it is still
// promoted until the rejoin.
bool standby_must_rejoin(const LinkStatus& outward, const PairDirection& direction) {
    return outward.awaits_rejoin || !outward.taken_back_by.empty() ||
           (outward.state == LinkState::kPromoted && direction.has_moved);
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

std::optional<failover::RejoinPhase> rejoin_phase(
    const LinkStatus& outward, const PairFacts& facts
) {
    using failover::RejoinPhase;
    // Its leaders are truncating their logs.
    if (outward.state == LinkState::kPromoting && !outward.is_taken()) return RejoinPhase::kSaved;
    if (!facts.awaits_rejoin) return std::nullopt;
    if (!outward.awaits_rejoin && outward.taken_back_by.empty()) return RejoinPhase::kUnfenced;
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
        status.problems.push_back(
            status.standby + " still accepts writes under its waiver, beside " + status.primary +
            "; to fence it, run: " + SuggestedCommand{"pair rejoin", {status.pair}}.text()
        );
}

// `inward` is the link to the primary.
std::string rejoin_problem(
    const PairStatus& status, const PairFacts& facts, const Link& inward, bool is_automatic
) {
    const std::string rejoin = SuggestedCommand{"pair rejoin", {status.pair}}.text();
    if (status.primary_is_silent)
        return status.standby + " has not rejoined as the standby, and cannot until " +
               status.primary + " is back. To give up the records that only " + status.primary +
               " has instead, see: " +
               SuggestedCommand{"pair failover", {status.pair, status.standby}}.text();
    if (!is_automatic) return status.standby + " has not rejoined as the standby; run: " + rejoin;
    if (!facts.at_standby || facts.at_standby->rejoin_problem.empty())
        return status.standby + " has not rejoined as the standby; " +
               (facts.at_primary && facts.at_primary->takeover.was_alone
                    ? "it had continued alone, so run: " + rejoin
                    : "it does so by itself");
    const std::string& cause = facts.at_standby->rejoin_problem;
    const bool is_offline = cause.contains(name_of(ErrorCode::kKafkaStorageError));
    return status.standby + " cannot rejoin by itself: " + cause +
           (is_offline ? ". " + offline_log_advice(inward) : "; run: " + rejoin);
}

Task<void> check_rejoin(
    ClusterPool& pool, const Pair& pair, PairFacts& facts, PairStatus& status, Instant deadline
) {
    status.rejoin = rejoin_phase(*status.link, facts);
    const Link& inward = *pool.topology().find_link(pair.links.at(1 - facts.primary).value);
    // After the first failover, the link shows the need for a rejoin only once its mirrors connect.
    const bool may_be_old_primary = facts.awaits_rejoin || status.link->bound.empty();
    if (facts.at_primary && facts.standby_responds && may_be_old_primary)
        co_await add_old_primarys_state(pool, inward, facts.at_primary->takeover, status, deadline);
    if (!facts.awaits_rejoin) co_return;
    const bool is_automatic = co_await took_over_by_itself(pool, pair, facts, deadline);
    status.problems.push_back(rejoin_problem(status, facts, inward, is_automatic));
}

// All other advice would take one of the two histories for the right one.
Task<bool> report_two_histories(
    ClusterPool& pool, const Link& outward, PairFacts& facts, PairStatus& status, Instant deadline
) {
    auto advice = co_await two_histories_advice(pool, outward, deadline);
    if (advice.empty()) co_return false;
    status.problems = std::move(advice);
    status.link->cause.clear();
    status.link->remedy.reset();
    status.link->warnings.clear();
    facts.authority_epoch = status.link->authority_epoch;
    if (facts.at_standby) facts.at_standby->coverage.weakness = two_histories_reason(outward);
    co_return true;
}

// What the standby lacks although its link is OK.
void check_copies(PairStatus& status, const PairDirection& direction) {
    const auto is_new = [&status](const LinkPartitionStatus& partition) {
        return !status.link->binds(partition.source.topic);
    };
    const auto& partitions = status.link->partitions;
    const auto missing = std::ranges::find_if(partitions, is_new);
    if (status.link->verdict == LinkHealth::kOk && missing != partitions.end())
        status.problems.push_back(
            status.standby + " has no copy of " + missing->source.topic + " yet"
        );
    if (direction.primary == 1 && !direction.has_moved && status.link->verdict == LinkHealth::kOk &&
        !status.link->bound.empty())
        status.problems.push_back(
            status.primary +
            " serves no clients of the pair; list it first in the pair's "
            "`clusters`, because it has been the primary from the start"
        );
    const bool has_logs = status.link->binds(config::pair_groups_log(status.pair)) &&
                          status.link->binds(config::pair_transactions_log(status.pair));
    if (status.link->verdict == LinkHealth::kOk && !status.link->awaits_rejoin && !has_logs)
        status.problems.push_back(
            status.standby +
            " has no copy of the pair's groups and transactions yet; if this lasts, run: " +
            SuggestedCommand{"topology apply"}.text()
        );
}

}  // namespace

bool is_ready_for_switchover(const Pair& pair, const PairStatus& status) {
    if (!status.link || status.link->verdict != LinkHealth::kOk) return false;
    if (!pair.synchronous.include.empty() && status.sync.state != SyncHealth::kInSync) return false;
    return std::ranges::all_of(status.problems, [&](const std::string& problem) {
        return problem.ends_with(switchover_remedy(pair, status.standby));
    });
}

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
        status.problems.push_back(unheard_takeover_text(
            *pool.topology().find_link(pair.links.at(1 - direction.primary).value)
        ));
    for (const std::size_t side : {direction.primary, 1 - direction.primary})
        co_await check_pair_brokers(pool, pair, side, status, facts, deadline);
    if (pair.witness || !pair.synchronous.include.empty())
        co_await read_failover_facts(pool, pair, facts, deadline);
    const Link& outward = *pool.topology().find_link(pair.links.at(direction.primary).value);
    if (facts.witness() != nullptr && facts.primary_state() != nullptr &&
        has_lost_successor(*facts.witness(), outward, *facts.primary_state()))
        co_return without_primary(pair, lost_successor_text(outward));
    auto asked = co_await ask_links(pool, std::vector(1, &outward), deadline);
    status.link = std::move(asked.front());
    if (status.link->verdict != LinkHealth::kOk &&
        co_await report_two_histories(pool, outward, facts, status, deadline)) {
        static_cast<PairProtection&>(status) = judge_protection(pool.topology(), pair, facts);
        co_return status;
    }
    // The standby still reports its own earlier takeover.
    if (direction.has_moved && status.link->writes_at_target() && status.link->fence &&
        !status.link->fence->holds)
        status.link->cause = standby + " has not heard that " + status.primary +
                             " has taken over, and is fenced when the mirrors connect" +
                             (outward.lease ? "" : "; its clients may still be writing");
    if (direction.is_known_to_witness_only && status.primary_is_silent)
        status.link->cause = status.primary + " does not answer";
    // A rejoin fails until the standby has taken over.
    if (facts.has_lost_data &&
        status.link->remedy == SuggestedCommand{"pair rejoin", {status.pair}})
        status.link->cause = status.primary + " lacks data that " + standby + " has";
    if (facts.at_standby && !status.link->rests &&
        status.link->remedy == SuggestedCommand{"pair rejoin", {status.pair}})
        facts.at_standby->coverage.weakness = "the logs of the two clusters differ";
    facts.authority_epoch = status.link->authority_epoch;
    facts.awaits_rejoin = standby_must_rejoin(*status.link, direction);
    facts.standby_is_empty = !direction.is_known_to_witness_only &&
                             status.link->verdict != LinkHealth::kUnreachable &&
                             status.link->bound.empty();
    co_await check_rejoin(pool, pair, facts, status, deadline);
    static_cast<PairProtection&>(status) = judge_protection(pool.topology(), pair, facts);
    if (pool.silent(status.primary) == nullptr && pool.silent(standby) == nullptr)
        co_await compare_pair_topics(pool, pair, status, deadline);
    co_await check_dropped_copies(pool, pair, direction, status, deadline);
    co_await check_second_mirrors(pool, pair, facts, status, deadline);
    co_await add_latent_risks(pool, pair, direction.primary, status, deadline);
    check_copies(status, direction);
    co_return status;
}

}  // namespace sealane::topology
