#include "topology/cli/link_lease.hpp"

#include "common/client/leases.hpp"
#include "common/runtime/at_once.hpp"
#include "topology/cli/cluster_session.hpp"
#include "topology/cli/link_fence.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/question.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr Duration kHolderPatience = 2s;
constexpr Duration kLookAtLease = 200ms;

// Of all brokers that answer, the least.
Task<Result<kafka::MirrorLeaseResponse>> least_lease(
    ClusterPool& pool, const Link& link, Instant deadline
) {
    SEALANE_CO_TRY(client::ClusterClient* const source, pool.get(link.from.value));
    SEALANE_CO_CHECK(co_await source->refresh({}, deadline));
    const Instant limit = std::min(deadline, pool.world().now() + kHolderPatience);
    Result<kafka::MirrorLeaseResponse> least =
        fail(ErrorCode::kNetworkException, "no broker answers");
    Status all_heed{};
    const auto ask = [&](BrokerId broker) -> Task<void> {
        kafka::MirrorLeaseRequest question;
        question.link_name = link.name.value;
        const auto held = co_await source->send_to(broker, client::Lane::kControl, question, limit);
        if (!held && held.error().code() == ErrorCode::kUnsupportedVersion)
            all_heed = fail(
                ErrorCode::kUnsupportedVersion,
                "broker " + std::to_string(broker.value) + " is too old for leases"
            );
        if (!held) co_return;
        if (!least) least = held;
        least->alone = least->alone || held->alone;
        least->terms.lease_ms = std::min(least->terms.lease_ms, held->terms.lease_ms);
        least->target_left_ms = std::min(least->target_left_ms, held->target_left_ms);
        least->witness_left_ms = std::min(least->witness_left_ms, held->witness_left_ms);
    };
    co_await runtime::for_each_at_once<BrokerId>(
        pool.world(), source->metadata().broker_ids(), ask
    );
    SEALANE_CO_CHECK(all_heed);
    co_return least;
}

std::string left_text(std::int32_t left_ms, const std::string& voter) {
    return (left_ms == 0 ? "none" : std::to_string((left_ms + 999) / 1000) + " s") + " from " +
           voter;
}

std::string waive_command(const Link& link) {
    return "sealane link waive '" + link.name.value + "'";
}

Task<Result<ExitCode>> ask_and_waive(CommandContext context, ClusterPool& pool, const Link& link) {
    const std::string& from = link.from.value;
    const std::string& to = link.to.value;
    if (!link.lease)
        co_return fail(
            ErrorCode::kInvalidRequest,
            "link " + link.name.value + " has no lease: its on_isolation is write"
        );
    note(
        "Clients of " + from + " will write without a lease until " + to + " is heard again.\nIf " +
        to + " is only cut off and somebody fails over to it, both clusters take writes."
    );
    if (const auto end =
            co_await confirm(context, "Is " + to + " off?", waive_command(link) + " --yes"))
        co_return *end;
    SEALANE_CO_TRY(const Instant deadline, command_deadline(context));
    SEALANE_CO_CHECK(co_await waive_lease(pool, link, deadline));
    if (context.invocation.json()) {
        print_json(boost::json::object{{"link", link.name.value}, {"lease", "waived"}});
    } else {
        print(from + " needs no lease until " + to + " is back\n");
    }
    co_return ExitCode::kOk;
}

}  // namespace

Task<LeaseStatus> lease_status(ClusterPool& pool, const Link& link, Instant deadline) {
    const std::string& from = link.from.value;
    const std::string& to = link.to.value;
    const std::string unknown = "the lease of " + from + " is unknown";
    if (pool.silent(from) != nullptr) co_return LeaseStatus{"unknown", unknown};
    const auto held = co_await least_lease(pool, link, deadline);
    if (!held) co_return LeaseStatus{"unknown", unknown + ": " + held.error().to_string()};
    if (held->terms.lease_ms == 0)
        co_return LeaseStatus{
            "waived", from + " writes without a lease until its mirror brings one from " + to
        };
    if (held->alone) {
        std::string words = from + " writes without a lease until " + to + " has rejoined";
        if (const Link* moved = way_back(pool.topology(), link))
            words += ": sealane link rejoin '" + moved->name.value + "'";
        co_return LeaseStatus{"alone", std::move(words)};
    }
    if (held->target_left_ms == 0 && held->witness_left_ms == 0)
        co_return LeaseStatus{
            "expired",
            "the lease of " + from + " has run out: its clients cannot write. If " + to +
                " is off: " + waive_command(link)
        };
    std::string words = "lease of " + from + ": " + left_text(held->target_left_ms, to);
    if (link.witness)
        words += ", " + left_text(held->witness_left_ms, "witness " + link.witness->value);
    co_return LeaseStatus{"held", std::move(words), held->target_left_ms, held->witness_left_ms};
}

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

Status check_target_is_off(const Invocation& invocation, const Link& link) {
    if (!link.lease || invocation.enabled(kOtherSideIsOff)) return {};
    return fail(
        ErrorCode::kPolicyViolation,
        link.to.value +
            " may be taking writes, and no lease stops it; make sure that it is off, and say so "
            "with --other-side-is-off"
    );
}

Task<Status> waive_lease(ClusterPool& pool, const Link& link, Instant deadline) {
    if (!link.lease) co_return Status{};
    SEALANE_CO_TRY(client::ClusterClient* const source, pool.get(link.from.value));
    co_return co_await client::waive_lease(*source, link.name.value, deadline);
}

Task<ExitCode> waive(CommandContext context, const Topology& topology, const Link& link) {
    ClusterPool pool(context.world, topology);
    const auto code = co_await ask_and_waive(context, pool, link);
    co_await pool.stop();
    co_return code ? *code : refused(code.error());
}

}  // namespace sealane::topology
