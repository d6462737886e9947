#pragma once
// Whether an operator who has confirmed the first plan has also confirmed the second, later one.

#include "topology/recovery/rejoin.hpp"
#include "topology/recovery/site.hpp"

#include <algorithm>
#include <set>

namespace sealane::topology {

[[nodiscard]] inline bool is_same_switchover(
    const SwitchoverPlan& confirmed, const SwitchoverPlan& now
) {
    const auto was_shown = [&confirmed](const OldCopy& copy) {
        return std::ranges::any_of(confirmed.stale_copies, [&copy](const OldCopy& shown) {
            return shown.topic == copy.topic && shown.records >= copy.records;
        });
    };
    return now.authority_epoch == confirmed.authority_epoch &&
           (now.blocked_writes.empty() || !confirmed.blocked_writes.empty()) &&
           std::ranges::all_of(now.stale_copies, was_shown);
}

[[nodiscard]] inline bool is_same_failover(const FailoverPlan& confirmed, const FailoverPlan& now) {
    if (!now.loses_records()) return true;
    return now.abandon.has_value() == confirmed.abandon.has_value() &&
           now.promotes == confirmed.promotes &&
           (now.verdict.is_none() || !confirmed.verdict.is_none());
}

[[nodiscard]] inline bool is_same_rejoin(const RejoinPlan& confirmed, const RejoinPlan& now) {
    std::set<std::string_view> deleted;
    for (const failover::RejoinTopic& topic : confirmed.topics)
        if (topic.deletes_at_old()) deleted.insert(topic.name);
    const auto was_shown = [&deleted](const failover::RejoinTopic& topic) {
        return !topic.deletes_at_old() || deleted.contains(topic.name);
    };
    return now.link.from.value == confirmed.link.from.value &&
           (now.stage != RejoinPlan::Stage::kNotBegun ||
            (now.moved.authority_epoch == confirmed.moved.authority_epoch &&
             std::ranges::all_of(now.topics, was_shown)));
}

[[nodiscard]] inline bool is_same_site_move(const SitePlan& confirmed, const SitePlan& now) {
    return std::ranges::equal(
        confirmed.moves,
        now.moves,
        [](const SiteMove& shown, const SiteMove& move) {
            if (shown.switchover && move.switchover)
                return shown.state == move.state &&
                       is_same_switchover(*shown.switchover, *move.switchover);
            if (shown.failover && move.failover)
                return is_same_failover(*shown.failover, *move.failover);
            return shown.state == move.state;
        }
    );
}

}  // namespace sealane::topology
