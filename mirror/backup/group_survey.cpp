#include "mirror/backup/group_survey.hpp"

#include "common/config/pair_logs.hpp"

namespace sealane::mirror {

runtime::Task<Status> add_typed_groups(
    client::ClusterClient& cluster,
    client::GroupTypes types,
    std::function<bool(const std::string&)> is_saved,
    SavedGroups& groups,
    Instant deadline
) {
    std::vector<std::string> sharing;
    for (const auto& [name, type] : types) {
        if (type.kind == client::GroupKind::kShare) sharing.push_back(name);
        if (type.kind == client::GroupKind::kUnknown) groups[name] = {name, {}, type.name};
        if (groups.contains(name) && !groups.at(name).is_empty()) groups.at(name).type = type.name;
    }
    if (sharing.empty()) co_return Status{};
    const auto all = co_await client::fetch_group_offsets(
        cluster, std::move(sharing), types, client::UnsetStart::kZero, deadline
    );
    for (const auto& [name, offsets] : all) {
        if (!offsets) {
            const ErrorCode code = offsets.error().code();
            if (code == ErrorCode::kUnsupportedVersion) continue;  // share groups are switched off
            if (code != ErrorCode::kGroupAuthorizationFailed) co_return fail(offsets.error());
            groups[name] = {name, {}};
            continue;
        }
        backup::SavedGroup saved{name, {}, types.at(name).name};
        for (const auto& [id, start] : *offsets)
            if (is_saved(id.topic))
                saved.offsets.push_back({id.topic, id.partition, start.offset, ""});
        if (!saved.offsets.empty()) groups[name] = std::move(saved);
    }
    co_return Status{};
}

runtime::Task<void> GroupSettingsSurvey::add_to(
    SavedGroups& groups, const NameFilter& filter, Instant deadline
) {
    if (filter.takes_nothing()) co_return;
    std::set<std::string> names;
    for (const auto& [name, group] : groups)
        if (!group.is_empty()) names.insert(name);
    const auto selects = [&filter](const std::string& name) {
        const auto of_pair = config::PairKey::parse(name);
        return filter.takes(of_pair ? of_pair->key : name);
    };
    auto read = co_await reader_.read(std::move(names), selects, deadline);
    warning_ = read ? "" : "group settings are not backed up: " + read.error().to_string();
    if (read) known_ = *std::move(read);
    for (const auto& [name, settings] : known_) {
        const auto [group, is_new] = groups.try_emplace(name, backup::SavedGroup{name, {}});
        // An empty group is filled from the previous point.
        if (!is_new && group->second.is_empty()) continue;
        for (const auto& [key, value] : settings) group->second.settings.push_back({key, value});
    }
}

}  // namespace sealane::mirror
