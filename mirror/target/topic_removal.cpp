// TopicKeeper: a pair's standby follows the deletions of its primary, and sets its old copies
// aside.

#include "common/config/pair_logs.hpp"
#include "common/kafka/messages/pair.hpp"
#include "mirror/target/topic_keeper.hpp"

#include <algorithm>

namespace sealane::mirror {

using runtime::Task;

namespace {

// Drills and scripts delete a topic on both clusters, and expect to find the copy.
constexpr Duration kFollowDeletionAfter = 10s;
// The brokers confirm a deletion within this time. Otherwise the topic is only hidden.
constexpr Duration kDeletionConfirmedWithin = 3s;

bool has_original_logs(const LinkBoard& board, const Topics& told) {
    const std::string log = config::pair_groups_log(board.context.half.pair);
    const auto original = std::ranges::find(told.topics, log, &Topics::Topic::name);
    return original != told.topics.end() &&
           std::ranges::count(
               board.registered.topics, kafka::MirrorLinkTopic{log, original->id, log}
           ) > 0;
}

}  // namespace

Task<std::vector<Uuid>> TopicKeeper::deleted_at_primary() {
    const auto pair = co_await board_.context.cluster.send_any(
        kafka::DescribePairRequest{board_.context.half.common_pair()},
        board_.world().now() + kPatience
    );
    co_return pair ? pair->deleted_at_primary : std::vector<Uuid>{};
}

Task<void> TopicKeeper::follow_recreations(const Topics& told) {
    if (!board_.follows_log_start() || !has_recreated()) co_return;
    // A primary that has lost its disks must not replace the only copies. It has other coordinator
    // logs. Those do not cross a far link, so there the brokers have to confirm each deletion.
    const bool is_far = !board_.context.half.far_pair.empty();
    const std::vector<Uuid> deleted = is_far ? co_await deleted_at_primary() : std::vector<Uuid>{};
    if (!is_far && !has_original_logs(board_, told)) co_return;
    for (const Topics::Topic& topic : told.topics) {
        const auto carried = board_.topics.find(topic.name);
        if (topic.is_copy || carried == board_.topics.end() || !carried->second.cause ||
            carried->second.cause->cause != Cause::kTopicRecreated)
            continue;
        const auto& bound = board_.registered.topics;
        const auto old =
            std::ranges::find(bound, topic.name, &kafka::MirrorLinkTopic::source_topic);
        if (is_far &&
            (old == bound.end() || std::ranges::count(deleted, old->source_topic_id) == 0))
            continue;
        co_await set_aside({topic.name, topic.id, topic.name}, kafka::kLinkSetAside);
    }
}

// A listing may lack a topic because of ACLs, so the brokers have to confirm the deletion.
Task<void> TopicKeeper::follow_deletions(const Topics& told) {
    if (!board_.follows_log_start()) co_return;
    const Instant now = board_.world().now();
    std::set<std::string_view> listed;
    for (const Topics::Topic& topic : told.topics) listed.insert(topic.name);
    auto before = std::exchange(unlisted_since_, {});
    std::vector<kafka::MirrorLinkTopic> due;
    for (const kafka::MirrorLinkTopic& bound : board_.registered.topics) {
        if (listed.contains(bound.source_topic) ||
            board_.context.cluster.metadata().topic(bound.target_topic) == nullptr)
            continue;
        const Instant since = before.try_emplace(bound.source_topic_id, now).first->second;
        unlisted_since_[bound.source_topic_id] = since;
        if (now - since >= kFollowDeletionAfter || awaited_deletions_.contains(bound.source_topic))
            due.push_back(bound);
    }
    if (due.empty()) co_return;
    const std::vector<Uuid> deleted = co_await deleted_at_primary();
    for (const kafka::MirrorLinkTopic& bound : due)
        if (std::ranges::count(deleted, bound.source_topic_id) > 0)
            co_await set_aside(bound, kafka::kLinkSetAsideDeleted);
}

Task<void> TopicKeeper::set_aside(kafka::MirrorLinkTopic topic, std::int8_t operation) {
    kafka::AlterMirrorLinkRequest request;
    request.link_name = board_.context.half.link;
    request.operation = operation;
    request.topics.push_back(topic);
    const auto response = co_await board_.context.cluster.send_any(
        std::move(request), board_.world().now() + kPatience
    );
    // After a refusal the topic stays stopped, and the status names the command for it.
    if (!response || response->error_code != ErrorCode::kNone) co_return;
    if (operation == kafka::kLinkSetAsideDeleted) {
        std::erase(board_.registered.topics, topic);
        forget_topic(topic.source_topic);
    }
    unfinished_ = true;
    log_.warning(
        "the primary has deleted or recreated a topic; the old copy is set aside",
        {{"link", board_.context.half.link}, {"topic", topic.target_topic}}
    );
}

bool TopicKeeper::has_applied_deletion(const std::string& topic, bool is_certain) {
    if (!board_.follows_log_start()) return true;
    const Instant now = board_.world().now();
    const Instant since = awaited_deletions_.try_emplace(topic, now).first->second;
    // A rehearsal takes its probes out of the link.
    const bool is_pinned =
        std::ranges::count(board_.registered.topics, topic, &kafka::MirrorLinkTopic::source_topic) >
        0;
    return (!is_certain || !is_pinned) && now - since >= kDeletionConfirmedWithin;
}

}  // namespace sealane::mirror
