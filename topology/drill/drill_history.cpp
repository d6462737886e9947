#include "topology/drill/drill_history.hpp"

#include "topology/base/response_timeout.hpp"
#include "topology/drill/drill_notes.hpp"
#include "topology/drill/drill_verdict.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using JournalEntries = std::map<std::string, std::string>;

constexpr ResponseTimeout kShareHistoryTimeout{10s};

// A drill's state comes last, so an interrupted copy is repeated.
std::vector<DrillJournal::Entry> missed_drills(
    const JournalEntries& from, const JournalEntries& to, const Link& link
) {
    std::vector<DrillJournal::Entry> entries;
    for (const auto& [drill, text] : from) {
        if (drill.contains('/') || to.contains(drill)) continue;
        const auto state = read_state(text, Instant{}, WallTime{0});
        if (!state || state->phase < DrillPhase::kEnded ||
            std::minmax(state->plan.primary, state->plan.standby) !=
                std::minmax(link.from.value, link.to.value))
            continue;
        if (const auto report = from.find(report_key(drill)); report != from.end())
            entries.emplace_back(*report);
        auto verdict = from.find(copied_verdict_key(drill));
        if (verdict == from.end()) verdict = from.find(verdict_key(drill));
        if (verdict != from.end()) entries.emplace_back(copied_verdict_key(drill), verdict->second);
        entries.emplace_back(drill, text);
    }
    return entries;
}

runtime::Task<Status> exchange_drills(
    DrillJournal& source, DrillJournal& target, const Link& link, Instant deadline
) {
    SEALANE_CO_TRY(const auto at_source, co_await source.read(deadline));
    SEALANE_CO_TRY(const auto at_target, co_await target.read(deadline));
    if (auto missed = missed_drills(at_target, at_source, link); !missed.empty())
        SEALANE_CO_CHECK(co_await source.write(std::move(missed), deadline));
    if (auto missed = missed_drills(at_source, at_target, link); !missed.empty())
        SEALANE_CO_CHECK(co_await target.write(std::move(missed), deadline));
    co_return Status{};
}

}  // namespace

runtime::Task<Status> share_drill_history(ClusterPool& pool, const Link& link) {
    SEALANE_CO_TRY(client::ClusterClient* const from, pool.get(link.from.value));
    SEALANE_CO_TRY(client::ClusterClient* const to, pool.get(link.to.value));
    DrillJournal source(*from);
    DrillJournal target(*to);
    const Status shared =
        co_await exchange_drills(source, target, link, pool.world().now() + kShareHistoryTimeout);
    co_await source.stop();
    co_await target.stop();
    // Credentials for Apache Kafka need not cover drills.
    if (shared || shared.error().code() == ErrorCode::kTopicAuthorizationFailed) co_return Status{};
    co_return fail(shared.error().in(
        "one cluster may lack reports of earlier drills until the next drill copies them"
    ));
}

}  // namespace sealane::topology
