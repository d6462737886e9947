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
    Task<void> run_round(const runtime::TaskGroup& session) {
        std::map<TopicPartition, client::StartAt> earliest;
        for (const auto& [key, copy] : board_.copies)
            earliest.emplace(
                TopicPartition{copy.target_topic, key.second}, client::StartAt::earliest()
            );
        std::erase_if(restated_, [&](const auto& one) { return !earliest.contains(one.first); });
        const auto starts = co_await client::list_offsets(
            cluster_, std::move(earliest), false, board_.world().now() + kStartsTimeout
        );
        std::set<TopicPartition> due;
        for (const auto& [target, start] : starts)
            if (start && start->offset > restated_[target]) due.insert(target);
        if (due.empty() || session.stopping()) co_return;
        const TargetPositions positions = co_await ask_target_positions(board_, due, deadline());
        for (const auto& [target, log] : positions.partitions) {
            if (session.stopping()) break;
            if (log.error_code != ErrorCode::kNone) continue;
            if (co_await restate(target, log)) restated_[target] = log.log_end_offset;
        }
    }

 private:
    using TargetLog = kafka::MirrorPositionsResponse::Partition;
    // The end of a session waits for a round, and a partition without a leader takes this long.
    static constexpr Duration kStartsTimeout = 2s;

    [[nodiscard]] Instant deadline() const { return board_.world().now() + kPatience; }

    // The target ignores the part for an origin that has moved on since its position was read.
    Task<bool> restate(const TopicPartition& target, const TargetLog& log) {
        kafka::MirrorAppendRequest request;
        request.link_name = board_.context.half.link;
        request.link_epoch = board_.link_epoch;
        request.timeout_ms = static_cast<std::int32_t>(to_ms(kPatience / 2));
        request.topics.push_back({target.topic, {}});
        auto& parts = request.topics.back().partitions;
        for (const auto& position : log.origins) {
            const auto copy = board_.copies.find({position.origin.topic_name, target.partition});
            if (copy == board_.copies.end() || copy->second.origin != position.origin) continue;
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
    std::map<TopicPartition, Offset> restated_;  // the log has every position from this offset on
};

}  // namespace

Task<void> keep_restating_positions(LinkBoard& board, runtime::TaskGroup& session) {
    // Brokers without this ability refuse a restatement.
    if ((board.target_abilities & kafka::kFollowsPrimary) == 0) co_return;
    PositionRestater restater(board);
    while (co_await session.sleep(kRestateEvery))
        if (board.running()) co_await restater.run_round(session);
}

}  // namespace sealane::mirror
