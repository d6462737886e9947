#include "topology/links/stranded_groups.hpp"

#include "common/client/admin.hpp"
#include "common/client/groups_committed.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

bool has_members(const kafka::ListGroupsResponse::ListedGroup& group) {
    return !group.group_state.empty() && group.group_state != "Empty" &&
           group.group_state != "Dead";
}

bool is_further(const client::GroupOffsets& offsets, const client::GroupOffsets& other) {
    return std::ranges::any_of(offsets, [&other](const auto& one) {
        const auto there = other.find(one.first);
        return there != other.end() && one.second.offset > there->second.offset;
    });
}

}  // namespace

runtime::Task<Result<std::vector<StrandedGroup>>> find_stranded_groups(
    client::ClusterClient& old_primary,
    client::ClusterClient& new_primary,
    std::set<std::string> topics,
    Instant deadline
) {
    client::Admin admin(old_primary);
    SEALANE_CO_TRY(const auto groups, co_await admin.list_groups(deadline));
    std::vector<std::string> names;
    std::set<std::string> with_members;
    for (const auto& group : groups) {
        names.push_back(group.group_id);
        if (has_members(group)) with_members.insert(group.group_id);
    }
    auto at_old = co_await client::fetch_all_committed(old_primary, names, deadline);
    const auto at_new = co_await client::fetch_all_committed(new_primary, names, deadline);
    std::vector<StrandedGroup> stranded;
    for (auto& [name, offsets] : at_old) {
        if (!offsets) co_return fail(offsets.error().in("group " + name));
        std::erase_if(*offsets, [&topics](const auto& one) {
            return !topics.contains(one.first.topic);
        });
        if (offsets->empty()) continue;
        const auto& there = at_new.at(name);
        if (with_members.contains(name)) {
            stranded.push_back({name, true});
        } else if (there && is_further(*offsets, *there)) {
            stranded.push_back({name, false});
        }
    }
    co_return stranded;
}

}  // namespace sealane::topology
