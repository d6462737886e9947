#include "broker/failover/standby.hpp"

#include "broker/failover/roles.hpp"
#include "broker/metadata/retired_topic_ids.hpp"
#include "broker/metadata/set_aside_topics.hpp"
#include "common/config/drill_topic.hpp"
#include "common/config/name_scope.hpp"
#include "common/config/retention.hpp"

#include <algorithm>

namespace sealane::broker {
namespace {

// Without a reverse link the target may have topics of its own under the link's patterns, as it
// does during a migration.
bool stands_by_for(const LinkState& link, std::string_view topic) {
    const auto covers = [topic](const kafka::TopicScope& scope) {
        return config::scope_covers(scope, topic);
    };
    return !kafka::has_opened(link.state) && covers(link.scope) &&
           std::ranges::any_of(link.reverse_scopes, covers);
}

bool deletes_or_refuses_records(std::string_view setting) {
    return config::is_retention_setting(setting) || config::is_pair_minimum(setting) ||
           setting.starts_with("message.timestamp.");
}

Status check_not_taken_over(const Image& image, const LinkTable& links, const TopicState& topic) {
    if (!is_taken_over(links, FenceTable::of(image), topic)) return {};
    return fail(
        ErrorCode::kPolicyViolation,
        "this cluster is no longer the primary of " + topic.name +
            ". Make the change at the primary; sealane status shows which cluster that is"
    );
}

}  // namespace

LinkDecision stand_by(const LinkState& link, const kafka::AlterMirrorLinkRequest& request) {
    if (link.kind != kafka::kReplicaLink)
        return refuse(ErrorCode::kInvalidRequest, "only a replica link has a standby", &link);
    LinkState changed = link;
    changed.reverse_scopes = request.reverse_scopes;
    if (!request.reverse_scopes.empty()) end_release(changed);
    return accept(&link, changed);
}

Result<Records> release_standby(const Image& image, std::string_view link) {
    const LinkTable links = LinkTable::of(image);
    const LinkState* known = links.find(link);
    if (known == nullptr || known->kind != kafka::kReplicaLink) return Records{};
    LinkState changed = *known;
    changed.automatic_failover = false;
    if (kafka::follows_source(known->state)) {
        changed.reverse_scopes.clear();
        changed.released = true;
        changed.kept_copies.clear();
        for (const kafka::MirrorLinkTopic& bound : known->topics)
            if (const auto copy = image.topic(bound.target_topic))
                changed.kept_copies.push_back(copy->id);
        std::ranges::sort(changed.kept_copies);
    }
    if (changed == *known) return Records{};
    SEALANE_TRY(MetadataRecord record, record_of(changed));
    return Records{std::move(record)};
}

bool follows_log_start(const LinkTable& links, std::string_view topic) {
    const LinkState* const owner = links.owner_of(topic);
    return owner != nullptr && owner->follows_log_start && !owner->released;
}

Status check_standby_settings(
    const Image& image,
    const TopicState& topic,
    const ConfigChanges& changes,
    std::string_view client_id
) {
    if (client_id.starts_with(kafka::kMirrorClientIdPrefix)) return {};
    for (const auto& [key, value] : changes) {
        if (std::ranges::count(
                config::kReplicatedSettings, key, &config::ReplicatedSetting::name
            ) == 0)
            continue;
        const auto now = topic.configs.find(key);
        if (now == topic.configs.end() ? !value : value == now->second) continue;
        const LinkTable links = LinkTable::of(image);
        SEALANE_CHECK(check_not_taken_over(image, links, topic));
        if (!deletes_or_refuses_records(key) || !follows_log_start(links, topic.name)) continue;
        return fail(
            ErrorCode::kPolicyViolation,
            "this cluster is a pair's standby, and a failover relies on its copy of " + topic.name +
                ". Change " + key + " at the primary, which changes it on both clusters"
        );
    }
    return {};
}

Status check_standby_growth(
    const Image& image, const TopicState& topic, std::string_view client_id
) {
    if (client_id.starts_with(kafka::kMirrorClientIdPrefix)) return {};
    const LinkTable links = LinkTable::of(image);
    const LinkState* const owner = links.owner_of(topic.name);
    if (owner == nullptr || !belongs_to_pair(*owner))
        return check_not_taken_over(image, links, topic);
    return fail(
        ErrorCode::kPolicyViolation,
        "this cluster is a pair's standby, and a failover would move the keys of " + topic.name +
            " to other partitions. Add the partitions at the primary"
    );
}

bool is_taken_over(const LinkTable& links, const FenceTable& fences, const TopicState& topic) {
    const std::string* const link = fences.link_over(topic.id);
    if (link == nullptr || links.owner_of(topic.name) != nullptr) return false;
    const Fence& fence = fences.fences().at(*link);
    return role_of(fence).kind == failover::Role::Kind::kFenced &&
           config::scope_covers(fence.scope, topic.name) &&
           std::ranges::any_of(
               fence.topics, config::is_pair_log, &kafka::MirrorLinkTopic::source_topic
           );
}

Result<LinkDecision> set_copy_aside(
    const Image& image, const LinkState& link, const kafka::AlterMirrorLinkRequest& request
) {
    if (request.topics.size() != 1)
        return fail(ErrorCode::kInvalidRequest, "name exactly one topic");
    const kafka::MirrorLinkTopic& named = request.topics.front();
    const Image::TopicPtr topic = image.topic(named.target_topic);
    LinkDecision decision = accept(&link, link);
    if (topic == nullptr) return decision;
    const auto bound =
        std::ranges::find(link.topics, topic->name, &kafka::MirrorLinkTopic::target_topic);
    const FenceTable fences = FenceTable::of(image);
    bool is_outdated = false;
    if (link.state == kafka::kLinkRunning && bound != link.topics.end()) {
        // An id that this cluster has had before comes from a lagging broker or from a snapshot.
        const bool is_bound = bound->source_topic_id == named.source_topic_id;
        const bool is_recreated = !is_bound && is_unused_topic_id(image, named.source_topic_id);
        is_outdated = link.follows_log_start &&
                      (request.operation == kafka::kLinkSetAside ? is_recreated : is_bound);
    } else if (const std::string* fence = fences.link_over(topic->id)) {
        is_outdated = fences.fences().at(*fence).authority_epoch == request.authority_epoch;
    }
    // An operator's rejoin names a topic of the standby's own, which is in the way of a copy.
    const bool is_namesake = link.state == kafka::kLinkRunning && bound == link.topics.end() &&
                             request.expected_epoch == link.epoch &&
                             named.source_topic_id == topic->id &&
                             config::scope_covers(link.scope, topic->name);
    if (!(is_outdated || is_namesake) || config::is_pair_log(topic->name))
        return fail(
            ErrorCode::kPolicyViolation, topic->name + " is not known to be an outdated copy"
        );
    SEALANE_TRY(decision.records, delete_topic(image, topic->id));
    if (!config::is_drill_topic(topic->name))
        decision.records.insert(decision.records.begin(), set_aside_mark(*topic));
    if (request.operation != kafka::kLinkSetAsideDeleted) return decision;
    // A failover would take a binding without a copy for a loss.
    LinkState unbound = link;
    std::erase(unbound.topics, named);
    SEALANE_TRY(MetadataRecord record, record_of(unbound));
    decision.records.push_back(std::move(record));
    return decision;
}

void unbind_deleted_copies(const Image& image, LinkState& link) {
    std::erase_if(link.topics, [&](const kafka::MirrorLinkTopic& bound) {
        const auto copy = image.topic(bound.target_topic);
        return copy == nullptr || !std::ranges::binary_search(link.kept_copies, copy->id);
    });
}

void end_release(LinkState& link) {
    link.released = false;
    link.kept_copies.clear();
}

void CreationGuard::decode(const Image& image) {
    if (link_records_ != image.extensions(kLinkFamily)) {
        link_records_ = image.extensions(kLinkFamily);
        links_ = LinkTable::of(image);
    }
    if (fence_records_ != image.extensions(kFenceFamily)) {
        fence_records_ = image.extensions(kFenceFamily);
        fences_ = FenceTable::of(image);
    }
}

std::optional<Uuid> CreationGuard::id_of_copy(const Image& image, std::string_view topic) {
    decode(image);
    const LinkState* link = links_.owner_of(topic);
    if (link == nullptr || link->released) return std::nullopt;
    const Uuid& id = std::ranges::find(link->topics, topic, &kafka::MirrorLinkTopic::target_topic)
                         ->source_topic_id;
    return is_unused_topic_id(image, id) ? std::optional(id) : std::nullopt;
}

Status CreationGuard::check(const Image& image, std::string_view topic) {
    decode(image);
    if (const LinkState* owner = links_.owner_of(topic); owner != nullptr && !owner->released)
        return {};
    const std::string advice = ", whose patterns cover " + std::string(topic) +
                               ". Create the topic at the primary; sealane status shows which "
                               "cluster that is. If the "
                               "link was removed, release it here with sealane cluster release";
    for (const auto& [name, link] : links_.links())
        if (stands_by_for(link, topic))
            return fail(
                ErrorCode::kPolicyViolation, "this cluster is the standby of link " + name + advice
            );
    for (const auto& [name, fence] : fences_.fences())
        if (config::scope_covers(fence.scope, topic))
            return fail(
                ErrorCode::kPolicyViolation,
                "this cluster is no longer the primary of link " + name + advice
            );
    return {};
}

}  // namespace sealane::broker
