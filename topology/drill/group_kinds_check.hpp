#pragma once
// Whether a link's target has what groups need besides committed offsets: their kind, the start
// offsets of share groups, and their settings.

#include "common/client/group_kinds.hpp"
#include "common/client/group_settings.hpp"
#include "topology/drill/drill_state.hpp"
#include "topology/links/link_status.hpp"

namespace sealane::topology {

// The groups that are neither consumer groups nor used only for coordination.
struct GroupsOfOtherKinds {
    client::GroupTypes types;
    client::ApiRanges served;  // by the standby
    std::map<std::string, Result<client::GroupOffsets>> at_primary;
    std::map<std::string, Result<client::GroupOffsets>> at_standby;
    std::set<std::string> in_pair_log = {};  // the share groups of the link's own pair
};

struct GroupFacts {
    Result<GroupsOfOtherKinds> kinds;
    Result<client::SettingsByGroup> settings_at_primary;
    Result<client::SettingsByGroup> settings_at_standby;
};

[[nodiscard]] runtime::Task<GroupFacts> read_group_facts(
    client::ClusterClient& primary,
    client::ClusterClient& standby,
    const Link& link,
    Instant deadline
);
// The result is empty if there are only consumer groups, and their settings are equal.
[[nodiscard]] std::vector<ReadinessCheck> judge_group_kinds(
    const Link& link, const GroupFacts& facts
);

// The warnings for the preview of a switchover or failover. If the source is lost, they are what
// the mirror knew last.
[[nodiscard]] runtime::Task<std::vector<std::string>> groups_left_behind(
    ClusterPool& pool, const Link& link
);

}  // namespace sealane::topology
