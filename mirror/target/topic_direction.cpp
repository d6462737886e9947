// TopicKeeper: applies the decision of link_direction.hpp.

#include "common/config/pair_logs.hpp"
#include "common/link/link_order.hpp"
#include "mirror/link/far_link.hpp"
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

Task<Status> TopicKeeper::find_moved_topics() {
    const HalfConfig& half = board_.context.half;
    if (half.kind != LinkKind::kReplica || !half.pair.empty()) co_return Status{};
    client::ClusterClient& cluster = board_.context.cluster;
    const kafka::MirrorLinksRequest request{std::nullopt, board_.source_cluster_id};
    const std::set<std::string> before = board_.moved;
    SEALANE_CO_TRY(
        const auto links,
        co_await client::send_link_request(cluster, request, board_.world().now() + kPatience)
    );
    // The writer may have learned of a later split meanwhile.
    if (board_.moved != before) co_return Status{};
    board_.moved = split_topics(links, half.link);
    std::erase_if(board_.moved, [&cluster](const std::string& name) {
        return cluster.metadata().topic(name) == nullptr;
    });
    if (board_.foreign != nullptr || !told_) co_return Status{};
    // The next round repeats a request that fails.
    for (auto& unpin : outdated_pins(links, board_.source_cluster_id, *told_))
        (void)co_await client::send_link_order(
            cluster, std::move(unpin), board_.world().now() + kPatience
        );
    co_return Status{};
}

void TopicKeeper::find_direction(const Topics& told) {
    if (board_.context.half.kind != LinkKind::kReplica) return;
    TargetTopics target{pinned_topics(), board_.registered.reverse_scopes, {}};
    for (const std::string& name : board_.context.cluster.metadata().topic_names())
        if (filter_.takes(name)) target.topics.insert(name);
    const HalfConfig& half = board_.context.half;
    // The rejoin of a wave leaves the link only that wave's topics.
    if (half.pair.empty()) {
        for (const Topics::Topic& topic : told.topics)
            if (topic.is_copy) target.pinned.erase(topic.name);
        for (const kafka::MirrorLinkTopic& topic : board_.registered.topics)
            target.pinned.insert(topic.source_topic);
    }
    target.moved = board_.moved;
    target.is_first_primary = half.is_reverse && !board_.registered.rejoined;
    target.has_waves = half.into_kafka || !board_.moved.empty();
    // A failback link that has stopped following has lost its pins, and must wait for a rejoin.
    if (is_failback_link(half) && board_.registered.topics.empty()) target.pinned.clear();
    board_.direction = decide_direction(told, target);
    // Until a rebuilt pair has its coordinator logs, its standby would not refuse the copies.
    if (is_failback_link(half) &&
        std::ranges::none_of(board_.context.cluster.metadata().topic_names(), config::is_pair_log))
        for (const Topics::Topic& topic : told.topics)
            board_.direction.held_back.insert(topic.name);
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
    const auto answer = co_await client::send_link_request(
        board_.context.cluster, request, board_.world().now() + kPatience
    );
    if (answer && answer->error_code == ErrorCode::kNone) {
        board_.registered.reverse_scopes = std::move(request.reverse_scopes);
    } else {
        unfinished_ = true;
    }
}

}  // namespace sealane::mirror
