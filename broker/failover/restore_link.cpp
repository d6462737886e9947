#include "broker/failover/restore_link.hpp"

#include "broker/failover/standby.hpp"
#include "broker/metadata/restore_mark.hpp"
#include "broker/metadata/set_aside_topics.hpp"
#include "common/config/name_scope.hpp"

#include <algorithm>
#include <set>

namespace sealane::broker {
namespace {

bool is_fixed_during_restore(std::string_view key) {
    return key == kafka::kUnfinishedRestore || key == "cleanup.policy" ||
           key == "max.message.bytes" || key == "message.timestamp.type" ||
           key.starts_with("retention.");
}

}  // namespace

Result<LinkDecision> replace_topics(
    const Image& image, const LinkState& link, const kafka::AlterMirrorLinkRequest& request
) {
    if (!link.name.starts_with(kafka::kRestoreLinkPrefix) || link.kind != kafka::kReplicaLink ||
        link.state != kafka::kLinkRunning)
        return fail(ErrorCode::kInvalidRequest, "only a running restore can replace topics");
    const LinkTable links = LinkTable::of(image);
    const FenceTable fences = FenceTable::of(image);
    std::set<std::string> taken;
    for (const auto& [name, other] : links.links())
        if (name != link.name && !kafka::has_opened(other.state))
            for (const kafka::MirrorLinkTopic& pin : other.topics) taken.insert(pin.target_topic);
    CreationGuard guard;
    LinkState changed = link;
    Records deletions;
    for (const kafka::MirrorLinkTopic& pin : request.topics) {
        if (std::ranges::count(link.topics, pin) > 0) continue;
        const std::string& name = pin.target_topic;
        SEALANE_CHECK(check_topic_name(name));
        if (name.starts_with("__") || pin.source_topic != name || pin.source_topic_id.is_zero())
            return fail(ErrorCode::kInvalidRequest, "a restore cannot replace " + name);
        SEALANE_CHECK(guard.check(image, name));
        const Image::TopicPtr topic = image.topic(name);
        if (!taken.insert(name).second ||
            (topic != nullptr && fences.link_over(topic->id) != nullptr))
            return fail(ErrorCode::kPolicyViolation, "another link fills or has fenced " + name);
        std::erase_if(changed.topics, [&name](const auto& old) {
            return old.target_topic == name;
        });
        changed.topics.push_back(pin);
        if (topic == nullptr) continue;
        deletions.emplace_back(set_aside_mark(*topic));
        SEALANE_TRY(const Records records, delete_topic(image, topic->id));
        deletions.insert(deletions.end(), records.begin(), records.end());
    }
    std::ranges::sort(changed.topics, {}, &kafka::MirrorLinkTopic::source_topic);
    LinkDecision decision = accept(&link, changed);
    if (decision.answer.error_code == ErrorCode::kNone)
        decision.records.insert(decision.records.begin(), deletions.begin(), deletions.end());
    return decision;
}

Status check_not_being_restored(
    const Image& image, const LinkState* owner, std::string_view topic
) {
    const Image::TopicPtr known = image.topic(topic);
    const bool is_closed = owner != nullptr ? owner->name.starts_with(kafka::kRestoreLinkPrefix)
                                            : known != nullptr && restore_mark_of(*known) ==
                                                                      kafka::kRestoreAtSameOffsets;
    if (!is_closed) return {};
    return fail(ErrorCode::kNotLeaderOrFollower, "the topic is being restored from a backup");
}

Status check_restore_settings(
    const Image& image, const TopicState& topic, const ConfigChanges& changes
) {
    if (restore_mark_of(topic) == kafka::kNoRestore) return {};
    const LinkTable links = LinkTable::of(image);
    const bool is_owned = links.owner_of(topic.name) != nullptr;
    for (const auto& [name, link] : links.links())
        if (!is_owned && name.starts_with(kafka::kRestoreLinkPrefix) &&
            std::ranges::count(link.topics, topic.name, &kafka::MirrorLinkTopic::target_topic) > 0)
            return {};
    for (const auto& [key, value] : changes) {
        if (!is_fixed_during_restore(key)) continue;
        const auto now = topic.configs.find(key);
        if (now == topic.configs.end() ? !value : value == now->second) continue;
        // A tool that replaces all settings of a topic must not remove the mark by accident.
        const bool unmarks =
            key == kafka::kUnfinishedRestore && (!value || *value == kafka::kNoRestore);
        if (unmarks && !is_owned && changes.size() == 1) continue;
        return fail(
            ErrorCode::kPolicyViolation,
            "the restore of " + topic.name + " is unfinished, so " + key +
                " cannot change yet; finish it with `sealane backup restore`, or add --abort to "
                "that"
        );
    }
    return {};
}

Records end_restores_in(const Image& image, const kafka::TopicScope& scope) {
    const auto is_covered = [&scope](const kafka::MirrorLinkTopic& pin) {
        return config::scope_covers(scope, pin.target_topic);
    };
    Records records;
    const LinkTable links = LinkTable::of(image);
    for (const auto& [name, link] : links.links())
        if (name.starts_with(kafka::kRestoreLinkPrefix) &&
            std::ranges::any_of(link.topics, is_covered))
            records.emplace_back(ExtensionRecord{std::string(kLinkFamily), name, std::nullopt});
    return records;
}

}  // namespace sealane::broker
