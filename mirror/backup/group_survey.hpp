#pragma once
// What a restore point holds of groups besides committed offsets: types, start offsets and
// settings.

#include "common/backup/manifest.hpp"
#include "common/client/group_kinds.hpp"
#include "common/client/group_settings.hpp"
#include "mirror/link/name_filter.hpp"

namespace sealane::mirror {

using SavedGroups = std::map<std::string, backup::SavedGroup>;

// `groups` has the committed offsets already. `is_saved` selects topics.
[[nodiscard]] runtime::Task<Status> add_typed_groups(
    client::ClusterClient& cluster,
    client::GroupTypes types,
    std::function<bool(const std::string&)> is_saved,
    SavedGroups& groups,
    Instant deadline
);

class GroupSettingsSurvey {
 public:
    explicit GroupSettingsSurvey(client::ClusterClient& cluster) : reader_(cluster) {}

    // Settings that cannot be read stay as they were known, because they must not prevent a point.
    [[nodiscard]] runtime::Task<void> add_to(
        SavedGroups& groups, const NameFilter& filter, Instant deadline
    );
    void add_warning(std::vector<std::string>& warnings) const {
        if (!warning_.empty()) warnings.push_back(warning_);
    }

 private:
    client::GroupSettingsReader reader_;
    client::SettingsByGroup known_;
    std::string warning_;
};

}  // namespace sealane::mirror
