#include "topology/drill/group_places.hpp"

#include "common/client/admin.hpp"
#include "common/client/group_kinds.hpp"
#include "common/config/pair_logs.hpp"
#include "common/failover/carried_ranges.hpp"
#include "topology/links/link_topics.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using client::GroupOffsets;
using runtime::Task;

void count(
    const std::string& group,
    const GroupOffsets& primary,
    const GroupOffsets& standby,
    const Link& link,
    GroupsSeen& seen
) {
    std::int64_t behind = 0;
    bool reads = false;
    bool missing = false;
    for (const auto& [partition, committed] : primary) {
        if (!link.topics.selects(partition.topic)) continue;
        reads = true;
        const auto there = standby.find(partition);
        missing = missing || there == standby.end();
        if (there != standby.end())
            behind += std::max<std::int64_t>(0, committed.offset - there->second.offset);
    }
    if (!reads) return;
    ++seen.at_primary;
    if (missing) seen.missing.push_back(group);
    if (behind <= seen.behind) return;
    seen.behind = behind;
    seen.furthest = group;
}

}  // namespace

Task<Result<GroupsSeen>> compare_groups(
    client::ClusterClient& primary,
    client::ClusterClient& standby,
    const Link& link,
    Instant deadline
) {
    client::Admin admin(primary);
    SEALANE_CO_TRY(const auto listed, co_await admin.list_groups(deadline));
    std::vector<std::string> groups;
    for (const auto& group : listed) groups.push_back(group.group_id);
    // judge_group_kinds() covers these.
    client::GroupTypes types = client::types_of_groups(listed);
    std::erase_if(groups, [&types](const std::string& group) {
        return types[group].kind == client::GroupKind::kShare ||
               types[group].kind == client::GroupKind::kUnknown;
    });
    const auto here = co_await client::fetch_all_committed(primary, groups, deadline);
    // A pair replicates the log of its groups like a topic, so the link's lag covers them.
    const auto is_of_pair = [](const std::string& id) {
        return config::PairKey::parse(id).has_value();
    };
    std::vector<std::string> translated = groups;
    std::erase_if(translated, is_of_pair);
    auto there = co_await client::fetch_all_committed(standby, translated, deadline);
    SEALANE_CO_TRY(const auto kept, co_await positions_kept_by(standby, link, deadline));
    for (auto& [group, offsets] : there) {
        if (!kept || !offsets) continue;
        for (auto& [partition, commit] : *offsets)
            if (const auto* position =
                    kept->position_of(primary.metadata().cluster_id(), partition, partition.topic))
                commit.offset =
                    failover::translated_back(position->ranges, commit.offset).value_or(Offset(0));
    }
    GroupsSeen seen;
    for (const std::string& group : groups) {
        const auto& at_primary = here.at(group);
        const auto& at_standby = is_of_pair(group) ? at_primary : there.at(group);
        const auto is_forbidden = [](const auto& offsets) {
            return !offsets && offsets.error().code() == ErrorCode::kGroupAuthorizationFailed;
        };
        if (!link.groups.selects(group) && (is_forbidden(at_primary) || is_forbidden(at_standby))) {
            ++seen.forbidden;
            continue;
        }
        if (!at_primary) co_return fail(at_primary.error().in(group));
        if (!at_standby) co_return fail(at_standby.error().in(group));
        count(group, *at_primary, *at_standby, link, seen);
    }
    co_return seen;
}

}  // namespace sealane::topology
