#include "common/backup/restore_group.hpp"

#include "common/client/admin.hpp"
#include "common/client/group_settings.hpp"

namespace sealane::backup {

std::string group_restore_step(const SavedGroup& group) {
    const client::GroupKind kind = client::classify_group(group.type).kind;
    if (kind == client::GroupKind::kUnknown)
        return "warning: Sealane does not know the type, and has no position, of group ";
    if (group.offsets.empty()) return "set the settings of group ";
    if (kind == client::GroupKind::kShare) return "set the start offsets of share group ";
    return group.settings.empty() ? "set the offsets of group "
                                  : "set the offsets and settings of group ";
}

runtime::Task<Result<bool>> prepare_restored_group(
    client::ClusterClient& target,
    const SavedGroup& group,
    std::vector<std::string>& refused,
    Instant deadline
) {
    client::GroupSettings settings;
    std::string listed;
    for (const SavedSetting& one : group.settings) {
        settings[one.name] = one.value;
        listed += " " + one.name + "=" + one.value;
    }
    if (const Status set = co_await client::change_group_settings(
            target, group.name, {}, std::move(settings), deadline
        );
        !set) {
        if (!is_wire_code(set.error().code()) || is_retriable(set.error().code()))
            co_return fail(set.error());
        refused.push_back(
            "group " + group.name + " lacks its settings" + listed + ": " + set.error().to_string()
        );
    }
    if (group.type.empty()) co_return true;
    SEALANE_CO_TRY(
        const auto served, co_await client::Admin(target).api_versions(std::nullopt, deadline)
    );
    const auto obstacle = client::obstacle_for_group(
        group.name, client::classify_group(group.type), "the target", served
    );
    if (obstacle) refused.push_back(obstacle->text);
    co_return !obstacle || !obstacle->loses_position;
}

}  // namespace sealane::backup
