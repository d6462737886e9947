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
    const auto of_pair = config::PairKey::parse(group);
    if (missing) seen.missing.emplace_back(of_pair ? of_pair->key : group);
    if (behind <= seen.behind) return;
    seen.behind = behind;
    seen.furthest = of_pair ? of_pair->key : group;
}

}  // namespace

Task<Result<std::map<std::string, std::string>>> ids_at_standby(
    client::ClusterClient& standby,
    const Link& link,
    std::vector<std::string> groups,
    Instant deadline
) {
    std::set<std::string> served;
    if (!link.far_pair.empty()) {
        client::Admin admin(standby);
        SEALANE_CO_TRY(const auto listed, co_await admin.list_groups(deadline));
        for (const auto& group : listed) served.insert(group.group_id);
    }
    std::map<std::string, std::string> ids;
    for (const std::string& id : groups) {
        const auto of_pair = config::PairKey::parse(id);
        if (!of_pair || served.contains(id)) {
            ids[id] = id;
        } else if (!link.far_pair.empty()) {
            ids[id] = of_pair->key;
        }
    }
    co_return ids;
}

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
    SEALANE_CO_TRY(const auto copies, co_await ids_at_standby(standby, link, groups, deadline));
    std::vector<std::string> translated;
    for (const auto& [group, copy] : copies) translated.push_back(copy);
    std::ranges::sort(translated);
    translated.erase(std::ranges::unique(translated).begin(), translated.end());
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
        const auto& at_standby = copies.contains(group) ? there.at(copies.at(group)) : at_primary;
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
