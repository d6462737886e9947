#include "mirror/target/failover_watch.hpp"

#include "common/kafka/messages/mirror.hpp"
#include "common/link/leases.hpp"

#include <utility>

namespace sealane::mirror {

using runtime::Task;

namespace {

constexpr Duration kWatchTargetEvery = 500ms;
constexpr Duration kWatchWitnessEvery = 1s;
constexpr Duration kAnnounceEvery = 2s;
constexpr Duration kWatchRequestTimeout = 3s;

// Why a standby that does not hear the primary stays the standby.
std::string why_no_failover(
    const kafka::StandbyReport& report, const std::optional<kafka::WitnessAnswer>& answer
) {
    if (!report.obstacle.empty()) return report.obstacle;
    switch (answer ? answer->verdict : kafka::kVerdictUnknown) {
        case kafka::kVerdictWouldGrant:
            return "the witness's lease to the primary has not expired";
        case kafka::kVerdictOutOfSync:
            return "the standby is out of sync";
        case kafka::kVerdictRestored:
            return "the standby was restored from a snapshot";
        case kafka::kVerdictOnHold:
            return "the pair is on hold";
        case kafka::kVerdictTooSoon:
            return "the last automatic failover was less than 30 minutes ago";
        default:
            return "the witness does not respond";
    }
}

}  // namespace

FailoverWatch::FailoverWatch(HalfContext& context)
    : context_(context), log_(context.world.log("mirror.link")), witness_(context) {
    watch_.automatic = context.half.automatic_failover;
}

Instant FailoverWatch::soon() const {
    return context_.world.now() + kWatchRequestTimeout;
}

Task<void> FailoverWatch::loop(runtime::TaskGroup& tasks) {
    while (co_await tasks.sleep(kWatchTargetEvery))
        co_await (context_.half.pair.empty() ? watch_link() : watch_pair());
}

Task<void> FailoverWatch::watch_link() {
    kafka::MirrorLinksRequest request;
    request.link_name = context_.half.link;
    const auto told = co_await context_.cluster.send_any(std::move(request), soon());
    if (told && !told->links.empty() && told->links.front().awaits_witness)
        co_await ask_for_consent({told->links.front().authority_epoch}, {});
}

Task<void> FailoverWatch::watch_pair() {
    const std::string& link = context_.half.link;
    auto request = client::lease_order(link, kafka::kStandbyWatch);
    request.watch = watch_;
    watch_.asked = {};
    const auto response =
        co_await client::alter_lease(context_.cluster, std::move(request), soon());
    if (!response) co_return;
    const kafka::StandbyReport& report = response->standby;
    if (report.awaited.authority_epoch > 0)
        co_return co_await ask_for_consent(report.awaited, report.memory);
    if (report.claim.authority_epoch == 0) co_return co_await announce(report);
    const bool misses_primary = watch_.automatic && report.primary_silent;
    const bool claims = misses_primary && report.obstacle.empty();
    if (!claims && context_.world.now() < next_witness_call_) co_return;
    next_witness_call_ = context_.world.now() + kWatchWitnessEvery;
    const auto answer = co_await witness_.ask_verdict(report, claims);
    // A grant is final even if the primary is heard again, because the witness has turned away
    // from it.
    const auto* known = answer ? answer->record.find(link) : nullptr;
    if (known != nullptr && answer->verdict == kafka::kVerdictGranted)
        co_return co_await take_over(known->grant);
    if (answer) {
        watch_.asked = report.claim;
        watch_.witness = *answer;
    }
    const std::string refusal = misses_primary ? why_no_failover(report, answer) : "";
    if (std::exchange(refusal_, refusal) != refusal && !refusal.empty())
        log_.warning(
            "the primary is silent, but the standby does not take over",
            {{"pair", context_.half.pair}, {"why", refusal}}
        );
}

// A switchover or --other-side-is-off does not pass through the witness, and a rebuilt witness has
// forgotten every promotion. So the primary keeps repeating its epoch.
Task<void> FailoverWatch::announce(kafka::StandbyReport report) {
    if (context_.world.now() < next_announcement_) co_return;
    if (report.held.authority_epoch > 0) {
        WitnessQuestion question{context_.half.lease_ms(), report.held.authority_epoch};
        question.standby = report.held;
        question.memory = report.memory;
        (void)co_await witness_.ask(std::move(question));
    } else if (report.idle.authority_epoch > 0) {
        report.claim = report.idle;
        (void)co_await witness_.ask_verdict(report, false);
    } else {
        co_return;
    }
    next_announcement_ = context_.world.now() + kAnnounceEvery;
}

Task<void> FailoverWatch::take_over(kafka::FailoverGrant grant) {
    auto request = client::lease_order(context_.half.link, kafka::kStandbyTakeOver);
    request.grant = grant;
    if (!co_await client::alter_lease(context_.cluster, std::move(request), soon())) co_return;
    log_.warning(
        "automatic failover: the standby is in sync and takes over from the silent primary",
        {{"pair", context_.half.pair}, {"authority_epoch", grant.claim.authority_epoch}}
    );
    (void)co_await bring_consent(grant.claim.authority_epoch, grant);
}

Task<void> FailoverWatch::ask_for_consent(kafka::StandbyClaim claim, kafka::StandbyMemory memory) {
    WitnessQuestion question{context_.half.lease_ms(), claim.authority_epoch};
    question.standby = claim;
    question.memory = std::move(memory);
    const auto answer = co_await witness_.ask(std::move(question));
    if (!answer || !answer->consents) co_return;
    const auto* known = answer->witness.record.find(context_.half.link);
    const kafka::FailoverGrant grant = known == nullptr ? kafka::FailoverGrant{} : known->grant;
    if (co_await bring_consent(claim.authority_epoch, grant))
        log_.info(
            "the witness consents to the failover",
            {{"link", context_.half.link}, {"authority_epoch", claim.authority_epoch}}
        );
}

Task<bool> FailoverWatch::bring_consent(std::int32_t epoch, kafka::FailoverGrant grant) {
    auto request = client::lease_order(context_.half.link, kafka::kLeaseConsent);
    request.authority_epoch = epoch;
    request.grant = grant;
    co_return (co_await client::alter_lease(context_.cluster, std::move(request), soon()))
        .has_value();
}

}  // namespace sealane::mirror
