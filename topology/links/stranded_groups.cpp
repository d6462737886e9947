#include "topology/links/stranded_groups.hpp"

#include "common/config/pair_logs.hpp"
#include "topology/model/far_standby.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;

bool is_further(const client::GroupOffsets& offsets, const client::GroupOffsets& other) {
    return std::ranges::any_of(offsets, [&other](const auto& one) {
        const auto there = other.find(one.first);
        return there != other.end() && one.second.offset > there->second.offset;
    });
}

}  // namespace

std::string group_name_at_target(
    const Topology& topology, const Link& link, const std::string& group
) {
    const Link* const far = far_link_of(topology, link);
    const Pair* const pair = far == nullptr ? nullptr : source_pair_of(topology, *far);
    if (pair == nullptr) return group;
    const std::string prefix = config::PairKey{pair->name.value, ""}.qualified();
    if (far != &link) return prefix + group;
    return group.starts_with(prefix) ? group.substr(prefix.size()) : group;
}

Task<Result<std::vector<StrandedGroup>>> find_stranded_groups(
    client::ClusterClient& old_primary,
    client::ClusterClient& new_primary,
    std::set<std::string> topics,
    client::GroupTest is_needed,
    std::function<std::string(const std::string&)> name_at_new,
    Instant deadline
) {
    std::vector<StrandedGroup> stranded;
    // groups_of_topics() calls this only for the groups that it may not read.
    const auto note_hidden = [&](const std::string& group) {
        stranded.push_back({.name = group, .is_hidden = true});
        return is_needed(group);
    };
    SEALANE_CO_TRY(
        const auto groups,
        co_await groups_of_topics(old_primary, std::move(topics), note_hidden, deadline)
    );
    std::set<std::string> names;
    client::GroupTypes types;
    for (const auto& [name, group] : groups) {
        if (!group.has_members) names.insert(name_at_new(name));
        types[name_at_new(name)].kind = group.kind;
    }
    const std::vector<std::string> empty(names.begin(), names.end());
    const auto at_new = co_await client::fetch_group_offsets(
        new_primary, empty, types, client::UnsetStart::kOmit, deadline
    );
    for (const auto& [name, group] : groups) {
        const std::string there = name_at_new(name);
        if (group.has_members || (at_new.at(there) && is_further(group.offsets, *at_new.at(there))))
            stranded.push_back({name, group.has_members});
    }
    std::ranges::sort(stranded, {}, &StrandedGroup::name);
    co_return stranded;
}

}  // namespace sealane::topology
