#include "topology/links/pair_hold.hpp"

#include "common/kafka/messages/pair.hpp"
#include "common/link/leases.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/base/suggested_command.hpp"
#include "topology/judge/primary.hpp"
#include "topology/links/pair_loss.hpp"
#include "topology/links/surveyor.hpp"

namespace sealane::topology {

using runtime::Task;

namespace {

constexpr ResponseTimeout kAskWitnessTimeout{2s};

}  // namespace

Task<Result<kafka::WitnessAnswer>> ask_pair_witness(
    ClusterPool& pool, const Pair& pair, kafka::AlterMirrorLeaseRequest request, Instant deadline
) {
    if (!pair.witness)
        co_return fail(
            ErrorCode::kBadConfig,
            "pair " + pair.name.value + " has no witness, so it never fails over by itself"
        );
    if (const Error* why = pool.given_up(pair.witness->value))
        co_return fail(why->in("witness " + pair.witness->value));
    SEALANE_CO_TRY(client::ClusterClient* const witness, pool.get(pair.witness->value));
    request.pair = pair.name.value;
    auto response = co_await client::alter_lease(*witness, std::move(request), deadline);
    if (!response) co_return fail(response.error().in("witness " + pair.witness->value));
    co_return std::move(response->witness);
}

Task<Result<kafka::WitnessAnswer>> read_witness_record(
    ClusterPool& pool, const Link& link, Instant deadline
) {
    return ask_pair_witness(
        pool,
        *pool.topology().find_pair(link.pair),
        client::lease_order(link.name.value, kafka::kWitnessDescribe),
        std::min(deadline, pool.world().now() + kAskWitnessTimeout)
    );
}

Task<Status> hold_pair(
    ClusterPool& pool, const Pair& pair, std::string by, std::string reason, Instant deadline
) {
    auto request = client::lease_order("", kafka::kWitnessHold);
    request.hold.by = std::move(by);
    request.hold.reason = std::move(reason);
    SEALANE_CO_CHECK(co_await ask_pair_witness(pool, pair, std::move(request), deadline));
    co_return Status{};
}

Task<Status> resume_pair(ClusterPool& pool, const Pair& pair, Instant deadline) {
    for (const Text& name : pair.links) {
        const Link& link = *pool.topology().find_link(name.value);
        // A cluster that is down must leave time for the witness.
        const Instant limit = pool.world().now() + (deadline - pool.world().now()) / 4;
        const auto source = co_await describe_sync_at(pool, link, link.from.value, limit);
        if (!source || source->route != kafka::kPairServes || !source->sync.state.waived) continue;
        PairFacts facts;
        facts.reports.push_back(source->sync);
        co_await add_witness_facts(pool, link, facts, deadline);
        if (const std::string risk = facts.unheard_waiver(link); !risk.empty())
            co_return fail(ErrorCode::kPolicyViolation, "nothing was changed, because " + risk);
    }
    auto request = client::lease_order("", kafka::kWitnessResume);
    SEALANE_CO_CHECK(co_await ask_pair_witness(pool, pair, std::move(request), deadline));
    co_return Status{};
}

Task<bool> has_unheard_takeover(ClusterPool& pool, const Link& link, Instant deadline) {
    bool is_unheard = false;
    const auto judge = [&](Inquiry& inquiry) { is_unheard = is_takeover_unheard(inquiry, link); };
    co_await inquire(pool, link, judge, deadline);
    co_return is_unheard;
}

Task<Status> check_source_is_current(ClusterPool& pool, const Link& link, Instant deadline) {
    const Pair* const pair = pool.topology().find_pair(link.pair);
    const auto source = pool.get(link.from.value);
    if (pair == nullptr || !source || pool.silent(link.from.value) != nullptr) co_return Status{};
    const auto described =
        co_await (*source)->send_any(kafka::DescribePairRequest{link.pair}, deadline);
    if (!described && described.error().code() == ErrorCode::kUnsupportedVersion)
        co_return Status{};
    if (!described)
        co_return fail(described.error().in("nothing was changed: the state of " + link.from.value)
        );
    const kafka::SyncState& state = described->sync.state;
    const auto witness = co_await read_witness_record(pool, link, deadline);
    if (witness && has_lost_successor(*witness, link, state))
        co_return fail(ErrorCode::kPolicyViolation, lost_successor_text(link));
    if (!state.is_restored()) co_return Status{};
    co_return fail(
        ErrorCode::kPolicyViolation,
        link.from.value +
            " lacks data that it or its successor had, so a switchover would hide a "
            "loss. Nothing was changed; see: " +
            SuggestedCommand{"status"}.text()
    );
}

}  // namespace sealane::topology
