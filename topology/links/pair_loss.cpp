#include "topology/links/pair_loss.hpp"

#include "common/kafka/messages/pair.hpp"
#include "common/link/leases.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/judge/pair_judge.hpp"
#include "topology/links/pair_histories.hpp"
#include "topology/links/pair_hold.hpp"

namespace sealane::topology {

namespace {

using runtime::Task;

constexpr ResponseTimeout kLossFactTimeout{3s};

}  // namespace

Task<Result<kafka::DescribePairResponse>> describe_sync_at(
    ClusterPool& pool, const Link& link, std::string cluster, Instant deadline
) {
    SEALANE_CO_TRY(client::ClusterClient* const client, pool.get(cluster));
    deadline = std::min(deadline, pool.world().now() + kLossFactTimeout);
    SEALANE_CO_TRY(
        auto response, co_await client->send_any(kafka::DescribePairRequest{link.pair}, deadline)
    );
    if (response.error_code != ErrorCode::kNone) co_return fail(response.error_code);
    co_return response;
}

Task<Result<kafka::StandbyReport>> read_standby_report(
    ClusterPool& pool, const Link& link, Instant deadline
) {
    SEALANE_CO_TRY(client::ClusterClient* const cluster, pool.get(link.to.value));
    deadline = std::min(deadline, pool.world().now() + kLossFactTimeout);
    auto request = client::lease_order(link.name.value, kafka::kStandbyDescribe);
    SEALANE_CO_TRY(
        auto response, co_await client::alter_lease(*cluster, std::move(request), deadline)
    );
    co_return std::move(response.standby);
}

Task<std::optional<kafka::StandbyReport>> standby_report(
    ClusterPool& pool, const Link& link, Instant deadline
) {
    auto report = co_await read_standby_report(pool, link, deadline);
    co_return report ? std::optional(*std::move(report)) : std::nullopt;
}

Task<Result<kafka::WitnessAnswer>> read_witness_verdict(
    ClusterPool& pool, const Link& link, const kafka::StandbyReport& standby, Instant deadline
) {
    auto request = client::lease_order(link.name.value, kafka::kWitnessDescribe);
    request.claim = standby.claim;
    request.memory = standby.memory;
    deadline = std::min(deadline, pool.world().now() + kLossFactTimeout);
    return ask_pair_witness(
        pool, *pool.topology().find_pair(link.pair), std::move(request), deadline
    );
}

Task<void> add_witness_facts(
    ClusterPool& pool, const Link& link, PairFacts& facts, Instant deadline
) {
    const Pair* const pair = pool.topology().find_pair(link.pair);
    if (pair == nullptr || !pair->witness) co_return;
    const kafka::StandbyReport standby = facts.at_standby.value_or(kafka::StandbyReport{});
    take_witness_verdict(co_await read_witness_verdict(pool, link, standby, deadline), facts);
}

Task<failover::LossFacts> read_loss_facts(ClusterPool& pool, const Link& link, Instant deadline) {
    PairFacts facts;
    const auto state = co_await link_state(pool, link, deadline);
    if (!state) co_return facts.for_loss(link);
    facts.authority_epoch = state->authority_epoch;
    facts.at_standby = co_await standby_report(pool, link, deadline);
    if (const auto standby = co_await describe_sync_at(pool, link, link.to.value, deadline))
        facts.noted_at_standby = standby->primary_sync;
    const bool is_silent = pool.silent(link.from.value) != nullptr;
    if (!is_silent) {
        const auto primary = co_await describe_sync_at(pool, link, link.from.value, deadline);
        // A cluster that has lost its disks knows no more than a silent one.
        if (primary && !primary->is_rebuilt && !primary->awaits_takeover)
            facts.reports.push_back(primary->sync);
    }
    co_await add_witness_facts(pool, link, facts, deadline);
    failover::LossFacts loss = facts.for_loss(link);
    const auto histories = co_await two_histories_advice(pool, link, deadline);
    if (histories && !histories->empty())
        loss.primary = failover::SyncStatement{false, two_histories_reason(link)};
    co_return loss;
}

Task<failover::LossFacts> read_takeover_facts(
    ClusterPool& pool, const Link& link, failover::LossFacts before, Instant deadline
) {
    const auto state = co_await link_state(pool, link, deadline);
    const auto report = co_await standby_report(pool, link, deadline);
    failover::LossFacts facts;
    if (state && report && report->takeover.grant.claim.authority_epoch == state->authority_epoch)
        facts = failover::facts_of(report->takeover);
    facts.is_witnessed = before.is_witnessed || link.witness;
    facts.primary = std::move(before.primary);
    facts.was_waived = facts.was_waived || before.was_waived;
    co_return facts;
}

}  // namespace sealane::topology
