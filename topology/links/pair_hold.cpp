#include "topology/links/pair_hold.hpp"

#include "common/failover/lost_successor.hpp"
#include "common/kafka/messages/mirror.hpp"
#include "common/kafka/messages/pair.hpp"
#include "common/link/leases.hpp"
#include "topology/base/suggested_command.hpp"
#include "topology/links/pair_loss.hpp"

namespace sealane::topology {

using runtime::Task;

namespace {

constexpr Duration kAskWitnessTimeout = 2s;

std::string abandon_advice(const Link& link) {
    const SuggestedCommand abandon{
        "pair failover", {link.pair, link.from.value}, {{"force"}, {"other-side-is-off"}}
    };
    return "If " + link.to.value +
           " is beyond repair, and you accept losing all that clients wrote to it, make sure that "
           "it is off, and run: " +
           abandon.text();
}

}  // namespace

std::string awaited_consent_text(const Link& link) {
    return "witness " + link.witness->value + " has not consented to the failover yet. It does " +
           "when the lease of " + link.from.value + " has expired, if it runs with its mirror " +
           "and that of " + link.to.value + ". If they cannot run, " + override_advice(link);
}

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
    const Pair* const pair = pool.topology().find_pair(link.pair);
    const auto source = pool.get(link.from.value);
    if (pair == nullptr || !source || pool.silent(link.from.value) != nullptr) co_return false;
    const auto answer = co_await ask_pair_witness(
        pool,
        *pair,
        client::lease_order(link.name.value, kafka::kWitnessDescribe),
        std::min(deadline, pool.world().now() + kAskWitnessTimeout)
    );
    const kafka::WitnessRecord::Link* const known =
        answer ? answer->record.find(link.name.value) : nullptr;
    if (known == nullptr) co_return false;
    const std::int32_t taken = known->grant.claim.authority_epoch;
    if (taken <= known->note.authority_epoch) co_return false;
    kafka::MirrorLinksRequest request;
    request.link_name = link.name.value;
    const auto links = co_await (*source)->send_any(std::move(request), deadline);
    co_return links.has_value() && std::ranges::none_of(links->fences, [taken](const auto& fence) {
        return fence.authority_epoch > taken || (fence.authority_epoch == taken && !fence.planned);
    });
}

Task<std::optional<std::size_t>> primary_at_witness(
    ClusterPool& pool, const Pair& pair, Instant deadline
) {
    const auto answer = co_await ask_pair_witness(
        pool,
        pair,
        client::lease_order(pair.links[0].value, kafka::kWitnessDescribe),
        std::min(deadline, pool.world().now() + kAskWitnessTimeout)
    );
    if (!answer) co_return std::nullopt;
    std::optional<std::size_t> primary;
    std::int64_t latest_ms = -1;
    for (const std::size_t from : {0U, 1U}) {
        const kafka::WitnessRecord::Link* const known =
            answer->record.find(pair.links.at(from).value);
        if (known == nullptr) continue;
        const bool is_taken = known->grant.claim.authority_epoch > known->note.authority_epoch;
        // Only a primary sends notes, so the latest note or takeover names it.
        const std::int64_t since_ms = is_taken ? known->granted_ms : known->since_ms;
        if (since_ms <= latest_ms) continue;
        latest_ms = since_ms;
        primary = is_taken ? 1 - from : from;
    }
    co_return primary;
}

std::string unheard_takeover_text(const Link& link) {
    const std::string& now = link.to.value;
    return now + " has taken over, as the witness has recorded, so " + link.from.value +
           " is outdated. Start " + now +
           " and its mirrors. If they run but a disk there has stalled or failed, repair it and "
           "restart its broker, which completes the failover. " +
           abandon_advice(link);
}

bool has_lost_successor(
    const kafka::WitnessAnswer& witness, const Link& link, const kafka::SyncState& source
) {
    const kafka::WitnessRecord::Link* const known = witness.record.find(link.name.value);
    return known != nullptr && known->note.reason == failover::kLostSuccessor &&
           source.is_behind(known->note.mark);
}

std::string lost_successor_text(const Link& link) {
    return link.to.value + " had taken over and has returned with empty or older disks, so " +
           link.from.value + " is outdated and serves no clients. Start " + link.to.value +
           " with its latest disks. If they are gone, and you accept losing all that clients wrote "
           "to it, "
           "run: " +
           SuggestedCommand{"pair waive", {link.pair}}.text();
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
    const Instant soon = std::min(deadline, pool.world().now() + kAskWitnessTimeout);
    const auto witness = co_await ask_pair_witness(
        pool, *pair, client::lease_order(link.name.value, kafka::kWitnessDescribe), soon
    );
    if (witness && has_lost_successor(*witness, link, state))
        co_return fail(ErrorCode::kPolicyViolation, lost_successor_text(link));
    if (!state.is_restored()) co_return Status{};
    co_return fail(
        ErrorCode::kPolicyViolation,
        link.from.value +
            " lacks data that it or its successor had, so a switchover would hide a "
            "loss. Nothing was changed; see: " +
            SuggestedCommand{"pair status"}.text()
    );
}

std::string offline_log_advice(const Link& link) {
    return "A rejoin needs every log, so repair that disk and restart its broker first" +
           (link.pair.empty() ? "" : ". " + abandon_advice(link));
}

}  // namespace sealane::topology
