#include "mirror/target/group_settings_keeper.hpp"

#include "common/base/text.hpp"
#include "common/config/pair_logs.hpp"
#include "mirror/offsets/group_settings_merge.hpp"

namespace sealane::mirror {

using runtime::Task;

void GroupSettingsKeeper::on_report(const Groups::Settings& report) {
    if (!report.is_reported) return;
    source_error_ = report.error;
    if (!report.error.empty()) return;
    has_new_report_ = true;
    client::SettingsByGroup& source = source_.emplace();
    for (const auto& [group, name, value] : report.all) {
        // Outside its pair, a pair's group has the name that its applications use.
        const auto key = config::PairKey::parse(group);
        if (!key || is_of_own_pair(group)) {
            source[group].emplace(name, value);
        } else if (board_.context.half.common_pair().empty()) {
            source[std::string(key->key)][name] = value;
        }
    }
}

void GroupSettingsKeeper::forget_source() {
    source_.reset();
    source_error_.clear();
    warnings_.clear();
    if (std::exchange(merged_into_, board_.target_cluster_id) != board_.target_cluster_id)
        merged_.clear();
}

bool GroupSettingsKeeper::is_of_own_pair(const std::string& group) const {
    const auto key = config::PairKey::parse(group);
    return key && key->pair == board_.context.half.common_pair() && filter_.takes(key->key);
}

// A replica link without copies is idle, because its target is the primary.
bool GroupSettingsKeeper::selects(const std::string& group, const Readers& readers) const {
    if (board_.context.half.kind != LinkKind::kReplica) return readers.contains(group);
    if (board_.copies.empty()) return false;
    return config::PairKey::parse(group) ? is_of_own_pair(group) : filter_.takes(group);
}

// Between two waves, the links of both directions may replicate a group.
bool GroupSettingsKeeper::owns(const std::string& group, const Readers& readers) const {
    return is_of_own_pair(group) ||
           (board_.context.half.kind == LinkKind::kReplica && readers.contains(group) &&
            board_.moved.empty() && board_.direction.held_back.empty());
}

Task<void> GroupSettingsKeeper::follow(Readers readers) {
    const HalfConfig& half = board_.context.half;
    const bool is_idle_link = half.kind != LinkKind::kGroups && board_.copies.empty();
    if (std::exchange(has_new_report_, false) || is_idle_link) idle_for_.reset();
    if (is_idle_link) warnings_.clear();
    if (is_idle_link || idle_for_ == readers) co_return;
    std::set<std::string> groups;
    std::set<std::string> at_target;
    for (const auto& [group, settings] : source_.value_or(client::SettingsByGroup{}))
        if (selects(group, readers)) groups.insert(group);
    for (const auto& [group, settings] : merged_)
        if (selects(group, readers)) groups.insert(group);
    for (const auto& [group, kind] : readers) {
        if (kind == client::GroupKind::kShare) groups.insert(group);
        if (owns(group, readers)) at_target.insert(group);
    }
    for (const std::string& group : groups) at_target.insert(half.group_prefix + group);
    const auto is_wanted = [&](const std::string& name) {
        return at_target.contains(name) || is_of_own_pair(name);
    };
    Result<client::SettingsByGroup> there;
    if (!at_target.empty() || !half.common_pair().empty())
        there = co_await target_.read(at_target, is_wanted, board_.world().now() + kPatience);
    std::vector<std::string> warnings;
    if (there) {
        for (const auto& [name, settings] : *there)
            groups.insert(name.substr(half.group_prefix.size()));
        for (const std::string& group : groups)
            warnings.push_back(
                co_await follow_group(group, (*there)[half.group_prefix + group], readers)
            );
        std::erase(warnings, "");
        idle_for_ = groups.empty() ? std::optional(std::move(readers)) : std::nullopt;
    } else if (!groups.empty()) {
        warnings.push_back(concat(
            "the settings of groups such as ",
            *groups.begin(),
            " are not replicated: ",
            there.error().in(half.cluster).to_string()
        ));
    }
    warnings_ = std::move(warnings);
}

Task<std::string> GroupSettingsKeeper::follow_group(
    std::string group, client::GroupSettings there, const Readers& readers
) {
    if (!board_.running()) co_return "";
    const HalfConfig& half = board_.context.half;
    const auto of_group = [&group](const client::SettingsByGroup& all) {
        return all.contains(group) ? all.at(group) : client::GroupSettings{};
    };
    client::GroupSettings now = of_group(source_ ? *source_ : merged_);
    client::GroupSettings wanted =
        source_ && owns(group, readers) ? now : merge_group_settings(of_group(merged_), now, there);
    // Only an identical copy has no aborted writes of the mirror.
    if (half.copy_kind() != LinkKind::kReplica && readers.contains(group) &&
        readers.at(group) == client::GroupKind::kShare)
        now[client::kShareIsolationKey] = wanted[client::kShareIsolationKey] =
            client::kShareReadCommitted;
    const std::string name = half.group_prefix + group;
    const Status done = co_await client::change_group_settings(
        board_.context.cluster, name, std::move(there), wanted, board_.world().now() + kPatience
    );
    if (!done)
        co_return concat(
            "the settings of group ",
            name,
            " are not replicated: ",
            done.error().to_string(),
            lacks_permission(done.error().code())
                ? "; grant the mirror AlterConfigs on the group at " + half.cluster
                : ""
        );
    merged_[group] = now;
    if (now.empty()) merged_.erase(group);
    for (const auto& [key, value] : now)
        if (wanted[key] != value)
            co_return concat(
                "group ",
                name,
                " has ",
                key,
                "=",
                value,
                " at the source, but keeps another value at ",
                half.cluster,
                "; set the same value at both clusters"
            );
    co_return "";
}

void GroupSettingsKeeper::add_warnings(std::vector<std::string>& warnings) const {
    if (!source_error_.empty())
        warnings.push_back("the source's group settings are not replicated: " + source_error_);
    warnings.insert(warnings.end(), warnings_.begin(), warnings_.end());
}

}  // namespace sealane::mirror
