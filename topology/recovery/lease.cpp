#include "topology/recovery/lease.hpp"

#include "common/client/admin.hpp"
#include "common/config/name_scope.hpp"
#include "common/kafka/messages/mirror.hpp"
#include "common/kafka/messages/pair.hpp"
#include "common/link/leases.hpp"
#include "topology/judge/failed_requests.hpp"
#include "topology/links/link_lease.hpp"
#include "topology/links/pair_hold.hpp"
#include "topology/model/internal_topics.hpp"

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr Duration kLookAtLease = 200ms;

// A primary shows the witness a higher mark at least this often.
constexpr Duration kWitnessedMarkRisesWithin = 12s;

// The witness's mark for the link, if the source is behind it. Empty if either does not respond.
Task<std::optional<std::int64_t>> mark_ahead_of_source(ClusterPool& pool, const Link& link) {
    const Pair* const pair = pool.topology().find_pair(link.pair);
    const auto source = pool.get(link.from.value);
    if (pair == nullptr || !source) co_return std::nullopt;
    const auto soon = [&pool] { return pool.world().now() + kHolderPatience; };
    const auto witness = co_await ask_pair_witness(
        pool, *pair, client::lease_order(link.name.value, kafka::kWitnessDescribe), soon()
    );
    const auto* const known = witness ? witness->record.find(link.name.value) : nullptr;
    if (known == nullptr) co_return std::nullopt;
    const auto own = co_await (*source)->send_any(kafka::DescribePairRequest{link.pair}, soon());
    if (!own || !own->sync.state.is_behind(known->note.mark)) co_return std::nullopt;
    co_return known->note.mark;
}

// A source that has started from a snapshot is behind the witness too, but then no cluster raises
// the mark.
Task<Status> check_has_no_live_successor(ClusterPool& pool, const Link& link) {
    const auto first = co_await mark_ahead_of_source(pool, link);
    const Instant end = pool.world().now() + kWitnessedMarkRisesWithin;
    while (first && pool.world().now() < end) {
        co_await pool.world().sleep(1s);
        if (co_await mark_ahead_of_source(pool, link) > first)
            co_return fail(
                ErrorCode::kPolicyViolation,
                "the witness hears " + link.from.value +
                    " as the primary on other hosts, so a waiver would create a second primary. "
                    "Nothing was changed. Use the current topology file"
            );
    }
    co_return Status{};
}

}  // namespace

Task<Status> resume_lease(ClusterPool& pool, const Link& link, Instant deadline) {
    if (!link.lease) co_return Status{};
    SEALANE_CO_TRY(client::ClusterClient* const source, pool.get(link.from.value));
    while (pool.world().now() + kHolderPatience < deadline) {
        SEALANE_CO_TRY(const auto held, co_await least_lease(pool, link, deadline));
        // Not before every broker has one, so that no writer waits.
        if (held.terms.lease_ms > 0 && held.target_left_ms > 0) {
            if (!held.alone) co_return Status{};
            SEALANE_CO_CHECK(co_await client::alter_lease(
                *source, client::lease_order(link.name.value, kafka::kLeaseResume), deadline
            ));
        }
        co_await pool.world().sleep(kLookAtLease);
    }
    co_return fail(
        ErrorCode::kDeadlineExceeded,
        link.from.value + " gets no lease from " + link.to.value + ": the mirrors of link " +
            link.name.value + " must run"
    );
}

Task<Status> check_may_continue_alone(ClusterPool& pool, const Link& link, Instant deadline) {
    // A silent source may have taken over again since the takeover that the target remembers.
    const std::string& source = link.from.value;
    co_await pool.call({source}, deadline);
    if (const Error* silent = pool.silent(source))
        co_return fail(silent->in(
            source + " cannot continue alone, because it " + failed_contact_text(*silent)
        ));
    const auto state =
        co_await link_state(pool, link, std::min(deadline, pool.world().now() + kHolderPatience));
    if (state && state->has_taken_over())
        co_return fail(
            ErrorCode::kPolicyViolation,
            link.to.value + " is running and has taken over, so " + link.from.value +
                " is outdated. Nothing was changed; see: " + SuggestedCommand{"status"}.text()
        );
    if (co_await has_unheard_takeover(pool, link, deadline))
        co_return fail(ErrorCode::kPolicyViolation, unheard_takeover_text(link));
    co_return Status{};
}

Task<Status> check_has_pairs_data(ClusterPool& pool, const Link& link, Instant deadline) {
    const Pair* const pair = pool.topology().find_pair(link.pair);
    if (pair == nullptr) co_return Status{};
    SEALANE_CO_TRY(client::ClusterClient* const source, pool.get(link.from.value));
    client::Admin admin(*source);
    SEALANE_CO_TRY(const auto topics, co_await admin.list_topics(deadline));
    for (const client::TopicInfo& topic : topics)
        if (config::is_log_of_pair(topic.name, link.pair) ||
            selection_covers(pair->topics, topic.name))
            co_return Status{};
    co_return fail(
        ErrorCode::kPolicyViolation,
        link.from.value + " has no data of the pair, so " + link.to.value +
            " may have the only copy. Nothing was changed. Start " + link.to.value +
            " and the mirrors, with empty disks if its data is gone for good"
    );
}

Task<Status> check_is_not_replaced(ClusterPool& pool, const Link& link, Instant deadline) {
    if (link.pair.empty()) co_return Status{};
    SEALANE_CO_TRY(client::ClusterClient* const source, pool.get(link.from.value));
    kafka::MirrorLinksRequest request;
    request.link_name = link.name.value;
    SEALANE_CO_TRY(const auto links, co_await source->send_any(std::move(request), deadline));
    if (links.fences.empty() || links.fences.front().planned || links.fences.front().topics.empty())
        co_return co_await check_has_no_live_successor(pool, link);
    co_return fail(
        ErrorCode::kPolicyViolation,
        link.from.value + " is fenced since " + link.to.value +
            " took over, and a waiver does not lift that. To make it the primary again, run: " +
            SuggestedCommand{"pair failover", {link.pair, link.from.value}}.text()
    );
}

Task<Status> waive_lease(ClusterPool& pool, const Link& link, Instant deadline) {
    if (!link.lease && link.pair.empty()) co_return Status{};
    SEALANE_CO_TRY(client::ClusterClient* const source, pool.get(link.from.value));
    // Also without synchronous topics: the source waits until the target has heard of their
    // removal.
    if (!link.pair.empty())
        SEALANE_CO_CHECK(co_await client::alter_lease(
            *source, client::lease_order(link.name.value, kafka::kSyncWaive), deadline
        ));
    if (!link.lease) co_return Status{};
    co_return co_await client::waive_lease(*source, link.name.value, deadline);
}

Status check_target_is_off(const Link& link, bool operator_says_so) {
    if (!link.lease || operator_says_so) return {};
    return fail(
        ErrorCode::kPolicyViolation,
        link.to.value +
            " may be accepting writes, and no lease stops it. Make sure that it is off, and "
            "confirm that with --down=" +
            link.to.value
    );
}

}  // namespace sealane::topology
