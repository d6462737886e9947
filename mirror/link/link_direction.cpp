#include "mirror/link/link_direction.hpp"

#include "common/audit/audit_event.hpp"
#include "common/config/name_scope.hpp"

#include <algorithm>

namespace sealane::mirror {
namespace {

using RegisteredLink = kafka::MirrorLinksResponse::Link;

// False only where no name can be in both scopes.
bool may_overlap(const kafka::TopicScope& one, const kafka::TopicScope& other) {
    for (const kafka::TopicPatterns& ours : one.patterns) {
        for (const kafka::TopicPatterns& theirs : other.patterns) {
            const bool meet = std::ranges::any_of(ours.include, [&theirs](const std::string& a) {
                return std::ranges::any_of(theirs.include, [&a](const std::string& b) {
                    return config::globs_overlap(a, b);
                });
            });
            if (!meet) return false;
        }
    }
    return true;
}

bool covers_any(const kafka::TopicScope& scope, const auto& names) {
    return std::ranges::any_of(names, [&scope](const std::string& name) {
        return config::scope_covers(scope, name);
    });
}

std::string notice_of(const ReverseLink& reverse, bool both_replicate) {
    if (reverse.promoted)
        return "idle: the target does not follow yet; run: sealane rejoin '" + reverse.name + "'";
    if (!both_replicate) return "idle: the target is the primary of link " + reverse.name;
    return "link " + reverse.name +
           " replicates topics of the same patterns in the other direction; delete the topics "
           "that were created at the standby, on both clusters";
}

}  // namespace

void add_reverse_links(
    const kafka::MirrorLinksResponse& at_source,
    const std::string& target_id,
    const kafka::TopicScope& scope,
    Topics& topics
) {
    std::set<std::string_view> copies;
    for (const RegisteredLink& link : at_source.links) {
        if (link.kind != kafka::kReplicaLink || link.source_cluster_id != target_id) continue;
        const bool promoted = kafka::has_opened(link.state);
        bool follows = !link.reverse_scopes.empty();
        for (const kafka::MirrorLinkTopic& topic : link.topics) {
            // A drill's probes never flow back, although they are promoted.
            if (!promoted || link.name == link.split_from + std::string(audit::kProbeLinkSuffix))
                copies.insert(topic.target_topic);
            follows = follows || config::scope_covers(scope, topic.target_topic);
        }
        if (link.scope.empty() || !may_overlap(link.scope, scope)) continue;
        topics.reverse_links.push_back({link.name, link.scope, follows && !promoted, promoted});
    }
    for (Topics::Topic& topic : topics.topics) topic.is_copy = copies.contains(topic.name);
}

LinkDirection decide_direction(const Topics& source, const TargetTopics& target) {
    LinkDirection direction;
    bool is_shared = false;
    for (const ReverseLink& reverse : source.reverse_links) {
        const bool replicates = covers_any(reverse.scope, target.pinned);
        const bool stands_by =
            replicates || std::ranges::count(target.reverse_scopes, reverse.scope) > 0;
        if (!reverse.follows && stands_by) direction.reverse_scopes.push_back(reverse.scope);
        // An old primary may have continued alone, so only a rejoin makes it the standby. With new
        // disks it has nothing to lose and follows at once.
        const bool awaits_rejoin =
            reverse.promoted && !stands_by && covers_any(reverse.scope, target.topics);
        if (!reverse.follows && !awaits_rejoin) continue;
        direction.awaits_rejoin = direction.awaits_rejoin || awaits_rejoin;
        for (const Topics::Topic& topic : source.topics) {
            if (!config::scope_covers(reverse.scope, topic.name)) continue;
            is_shared = true;
            if (!replicates || !target.has_waves) direction.notice = notice_of(reverse, replicates);
            if (!replicates) direction.held_back.insert(topic.name);
        }
    }
    for (const Topics::Topic& topic : source.topics) {
        if (target.pinned.contains(topic.name)) continue;
        const bool is_in_scope =
            std::ranges::any_of(source.reverse_links, [&topic](const ReverseLink& reverse) {
                return config::scope_covers(reverse.scope, topic.name);
            });
        // Each cluster may have a salvage of its own under the same name.
        const bool stays_local = config::is_cluster_local(topic.name) && !is_in_scope &&
                                 !config::is_pair_log(topic.name) &&
                                 !source.reverse_links.empty() &&
                                 (target.pinned.empty() || target.topics.contains(topic.name));
        if (topic.is_copy || stays_local) direction.held_back.insert(topic.name);
    }
    direction.held_back.insert(target.moved.begin(), target.moved.end());
    if (target.is_first_primary && target.pinned.empty() &&
        std::ranges::none_of(source.reverse_links, &ReverseLink::promoted)) {
        for (const Topics::Topic& topic : source.topics) direction.held_back.insert(topic.name);
        direction.notice =
            "idle: the target is the first primary, because the topology lists its link first";
        direction.reverse_scopes.clear();
    }
    if (!target.pinned.empty()) {
        direction.acls = is_shared ? AclReach::kPinnedTopics : AclReach::kAll;
    } else if (!direction.reverse_scopes.empty()) {
        direction.acls = AclReach::kAll;
    }
    return direction;
}

std::set<std::string> split_topics(
    const kafka::MirrorLinksResponse& at_target, const std::string& link
) {
    std::set<std::string> topics;
    for (const RegisteredLink& one : at_target.links)
        if (one.split_from == link)
            for (const kafka::MirrorLinkTopic& topic : one.topics)
                topics.insert(topic.source_topic);
    for (const RegisteredLink& one : at_target.links)
        if (one.name == link)
            for (const kafka::MirrorLinkTopic& topic : one.topics) topics.erase(topic.source_topic);
    return topics;
}

std::vector<kafka::AlterMirrorLinkRequest> outdated_pins(
    const kafka::MirrorLinksResponse& at_target, const std::string& source_id, const Topics& source
) {
    std::set<std::string_view> copies;
    for (const Topics::Topic& topic : source.topics)
        if (topic.is_copy) copies.insert(topic.name);
    std::vector<kafka::AlterMirrorLinkRequest> requests;
    for (const RegisteredLink& link : at_target.links) {
        if (link.kind != kafka::kReplicaLink || link.source_cluster_id != source_id ||
            !kafka::has_opened(link.state) || link.scope.empty())
            continue;
        kafka::AlterMirrorLinkRequest request;
        request.link_name = link.name;
        request.operation = kafka::kLinkUnpinTopics;
        request.expected_epoch = link.epoch;
        for (const kafka::MirrorLinkTopic& topic : link.topics)
            if (copies.contains(topic.source_topic) &&
                !config::scope_covers(link.scope, topic.source_topic))
                request.topics.push_back(topic);
        if (!request.topics.empty()) requests.push_back(std::move(request));
    }
    return requests;
}

}  // namespace sealane::mirror
