// TopicKeeper: gathers the facts with which mirror/link/retention_guard protects the records of an
// aggregate topic.

#include "common/client/filled_partitions.hpp"
#include "mirror/target/topic_keeper.hpp"

#include <algorithm>

namespace sealane::mirror {

using runtime::Task;

Task<GuardedChanges> TopicKeeper::guard_aggregate(
    const Topics::Topic& topic, const TargetSettings& there, std::vector<SettingChange> changes
) {
    if (board_.context.half.kind == LinkKind::kReplica)
        co_return GuardedChanges{std::move(changes)};
    const config::TopicPolicy policy = policy_of(topic);
    std::vector<SettingChange> extensions = to_extend(topic, policy, with_changes(there, changes));
    // Under a size limit that came from one source, each source pushes out the others' records.
    const std::string size = "retention.bytes";
    const bool meets_size_limit = !passed_on(board_.topics[topic.name]) && policy.follows(size) &&
                                  there.contains(size) && there.at(size).own &&
                                  there.at(size).value != "-1";
    GuardedChanges guarded = guard_records(changes, there, policy, Sharing::kShared);
    if (extensions.empty() && !meets_size_limit &&
        std::ranges::is_permutation(guarded.applied, changes))
        co_return guarded;
    OtherSources::Found others = co_await other_sources_.beside(topic.name, target_of(topic.name));
    if (meets_size_limit && others.sharing == Sharing::kShared) {
        extensions.push_back({size, "-1"});
        // Two links may have tried to create the topic at once.
        others.settings.emplace(size, retention_note(board_.topics[topic.name]).written_size);
    }
    // Any other value is the choice of the target's operator.
    std::erase_if(extensions, [&](const SettingChange& one) {
        return !there.contains(one.name) ||
               !others.settings.contains({one.name, there.at(one.name).value});
    });
    if (others.sharing == Sharing::kAlone && extensions.empty()) {
        const bool follows = co_await may_keep_less(topic, there);
        if (follows) co_return GuardedChanges{std::move(changes)};
    }
    for (const SettingChange& extension : extensions) {
        std::erase_if(changes, [&](const SettingChange& one) {
            return one.name == extension.name;
        });
        changes.push_back(extension);
    }
    co_return guard_records(changes, there, policy, others.sharing);
}

Task<bool> TopicKeeper::may_keep_less(const Topics::Topic& topic, const TargetSettings& there) {
    const config::TopicPolicy& policy = board_.context.half.topic_policy;
    const CarriedTopic& carried = board_.topics[topic.name];
    if (policy.declares_retention(carried.target)) co_return false;
    if (policy.follow_retention) co_return true;
    if (carried.ready) co_return false;
    if (carried.is_new) co_return true;
    // An empty topic that was created only for its partitions or ACLs is as good as a new one.
    const bool is_configured = std::ranges::any_of(there, [](const auto& setting) {
        return setting.second.own && config::is_retention_setting(setting.first);
    });
    const client::TopicInfo* const copy = board_.context.cluster.metadata().topic(carried.target);
    if (is_configured || copy == nullptr) co_return false;
    const auto filled = co_await client::filled_partitions(
        board_.context.cluster, std::vector(1, *copy), board_.world().now() + kPatience
    );
    co_return filled && filled->empty();
}

Task<bool> TopicKeeper::may_stay_uncompacted(
    const Topics::Topic& topic,
    const TargetSettings& there,
    const std::vector<SettingChange>& withheld
) {
    const HalfConfig& half = board_.context.half;
    const std::string key = "cleanup.policy";
    if (half.kind == LinkKind::kReplica || !compacts(topic.configs) || !there.contains(key) ||
        there.at(key).value.contains("compact"))
        co_return false;
    if (keeps_everything(there) || half.topic_policy.declares_retention(target_of(topic.name)))
        co_return true;
    if (std::ranges::count(withheld, key, &SettingChange::name) == 0) co_return false;
    // The old keys of a first copy would expire on arrival.
    if (board_.topics[topic.name].ready) co_return true;
    co_return co_await has_begun(topic);
}

}  // namespace sealane::mirror
