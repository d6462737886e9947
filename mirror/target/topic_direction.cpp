// TopicKeeper: applies the decision of link_direction.hpp.

#include "mirror/target/topic_keeper.hpp"

#include <algorithm>

namespace sealane::mirror {

using runtime::Task;

// The link as last read may not list yet what this mirror has pinned since.
std::set<std::string> TopicKeeper::pinned_topics() const {
    std::set<std::string> pinned;
    for (const kafka::MirrorLinkTopic& topic : board_.registered.topics)
        pinned.insert(topic.source_topic);
    for (const auto& [name, topic] : board_.topics)
        if (!topic.cause) pinned.insert(name);
    return pinned;
}

void TopicKeeper::find_direction(const Topics& told) {
    if (board_.context.half.kind != LinkKind::kReplica) return;
    TargetTopics target{pinned_topics(), board_.registered.reverse_scopes, {}};
    for (const std::string& name : board_.context.cluster.metadata().topic_names())
        if (filter_.takes(name)) target.topics.insert(name);
    board_.direction = decide_direction(told, target);
}

void TopicKeeper::hold_back(Topics& told) {
    find_direction(told);
    const std::set<std::string>& held = board_.direction.held_back;
    std::erase_if(told.topics, [&held](const auto& topic) { return held.contains(topic.name); });
    for (const std::string& name : held)
        if (board_.topics.contains(name) && forget_copies(name)) board_.topics.erase(name);
}

Task<void> TopicKeeper::report_standby() {
    // A broker that does not keep the link's scope is older and knows no standby.
    const bool is_due = !board_.registered.scope.empty() &&
                        board_.registered.reverse_scopes != board_.direction.reverse_scopes;
    if (!is_due) co_return;
    kafka::AlterMirrorLinkRequest request;
    request.link_name = board_.context.half.link;
    request.operation = kafka::kLinkStandBy;
    request.reverse_scopes = board_.direction.reverse_scopes;
    const auto answer =
        co_await board_.context.cluster.send_any(request, board_.world().now() + kPatience);
    if (answer && answer->error_code == ErrorCode::kNone) {
        board_.registered.reverse_scopes = std::move(request.reverse_scopes);
    } else {
        unfinished_ = true;
    }
}

}  // namespace sealane::mirror
