#include "mirror/target/position_restater.hpp"

#include "common/client/list_offsets.hpp"
#include "mirror/target/target_leaders.hpp"

#include <algorithm>

namespace sealane::mirror {
namespace {

using runtime::Task;

constexpr Duration kRestateEvery = 30s;

class PositionRestater {
 public:
    explicit PositionRestater(LinkBoard& board) : board_(board), cluster_(board.context.cluster) {}

    // What fails is tried again in the next round.
    Task<void> run_round(const runtime::TaskGroup& tasks) {
        if (!co_await read_link()) co_return;
        std::map<TopicPartition, client::StartAt> earliest;
        for (const kafka::MirrorLinkTopic& pin : link_.topics)
            if (const client::TopicInfo* const topic = cluster_.metadata().topic(pin.target_topic))
                for (const client::PartitionInfo& partition : topic->partitions)
                    earliest[{topic->name, partition.id}] = client::StartAt::earliest();
        std::erase_if(restated_, [&](const auto& one) { return !earliest.contains(one.first); });
        const auto starts = co_await client::list_offsets(
            cluster_, std::move(earliest), false, board_.world().now() + kStartsTimeout
        );
        std::set<TopicPartition> due;
        for (const auto& [target, start] : starts)
            if (start && start->offset > restated_[target]) due.insert(target);
        if (due.empty() || tasks.stopping()) co_return;
        const TargetPositions positions = co_await ask_target_positions(board_, due, deadline());
        for (const auto& [target, log] : positions.partitions) {
            if (tasks.stopping()) break;
            if (log.error_code != ErrorCode::kNone) continue;
            if (co_await restate(target, log)) restated_[target] = log.log_end_offset;
        }
    }

 private:
    using TargetLog = kafka::MirrorPositionsResponse::Partition;
    // The mirror's shutdown waits for a round, and a partition without a leader takes this long.
    static constexpr Duration kStartsTimeout = 2s;

    [[nodiscard]] Instant deadline() const { return board_.world().now() + kPatience; }

    Task<Status> read_link() {
        kafka::MirrorLinksRequest request;
        request.link_name = board_.context.half.link;
        const Instant soon = board_.world().now() + kStartsTimeout;
        SEALANE_CO_TRY(auto response, co_await cluster_.send_any(request, soon));
        if (response.links.empty() || !kafka::follows_source(response.links.front().state))
            co_return fail(ErrorCode::kNotFound);
        link_ = std::move(response.links.front());
        std::set<std::string> targets;
        for (const kafka::MirrorLinkTopic& pin : link_.topics) targets.insert(pin.target_topic);
        // A running link keeps the metadata current.
        if (board_.running() || targets.empty()) co_return Status{};
        co_return co_await cluster_.refresh(std::move(targets), soon);
    }

    // The target ignores the part for an origin that has moved on since its position was read.
    Task<bool> restate(const TopicPartition& target, const TargetLog& log) {
        kafka::MirrorAppendRequest request;
        request.link_name = board_.context.half.link;
        request.link_epoch = link_.epoch;
        // A paused link accepts no other append.
        request.is_renewal = link_.state == kafka::kLinkPaused;
        request.timeout_ms = static_cast<std::int32_t>(to_ms(kPatience / 2));
        request.topics.push_back({target.topic, {}});
        auto& parts = request.topics.back().partitions;
        for (const auto& position : log.origins) {
            const kafka::MirrorOrigin& origin = position.origin;
            const kafka::MirrorLinkTopic pin{origin.topic_name, origin.topic_id, target.topic};
            if (origin.cluster_id != link_.source_cluster_id ||
                std::ranges::count(link_.topics, pin) == 0)
                continue;
            kafka::MirrorAppendRequest::Run run;
            run.expected_source_offset = run.source_base_offset = position.next_source_offset;
            run.hole_reason = kafka::kRestated;
            run.source_epoch = position.last_source_epoch;
            parts.push_back({target.partition, position.origin, {run}});
        }
        if (parts.empty()) co_return true;
        const auto leader = cluster_.metadata().leader(target);
        if (!leader) co_return false;
        const auto response =
            co_await cluster_.send_to(leader->broker, client::Lane::kControl, request, deadline());
        if (!response || response->topics.empty()) co_return false;
        // An origin that is not pinned any more is refused, and no replica needs it.
        co_return std::ranges::any_of(response->topics.front().partitions, [](const auto& one) {
            return one.error_code == ErrorCode::kNone;
        });
    }

    LinkBoard& board_;
    client::ClusterClient& cluster_;
    kafka::MirrorLinksResponse::Link link_;
    std::map<TopicPartition, Offset> restated_;  // the log has every position from this offset on
};

}  // namespace

Task<void> keep_restating_positions(
    LinkBoard& board, runtime::TaskGroup& tasks, std::function<bool()> is_active
) {
    std::optional<PositionRestater> restater;
    std::string target_id;
    while (co_await tasks.sleep(kRestateEvery)) {
        // Brokers without this ability refuse a restatement.
        if (board.foreign != nullptr || (board.target_abilities & kafka::kFollowsPrimary) == 0 ||
            !is_active())
            continue;
        if (std::exchange(target_id, board.target_cluster_id) != board.target_cluster_id ||
            !restater)
            restater.emplace(board);
        co_await restater->run_round(tasks);
    }
}

}  // namespace sealane::mirror
