#include "mirror/target/change_confirmer.hpp"

#include "common/config/name_scope.hpp"
#include "common/config/pair_logs.hpp"
#include "common/link/incomplete_copies.hpp"
#include "mirror/link/changed_names.hpp"
#include "mirror/target/target_leaders.hpp"

namespace sealane::mirror {
namespace {

using runtime::Task;

// Then the source side sends new reports, without which no copy is created.
constexpr Duration kApplyChangesFor = 300ms;
constexpr Duration kCheckChangesEvery = 25ms;
// The source side has two frames in flight for each broker, and is in another security domain.
constexpr std::size_t kMostSessionTasks = 1024;

// The primary may remember confirmations from before the standby was restored from a snapshot.
// Returns the intact starts that are later than the primary's.
Task<Result<failover::LinkEnds>> check_joining_logs(LinkBoard& board, const Changes& frame) {
    std::set<TopicPartition> asked;
    std::map<TopicPartition, Offset> confirmed;
    for (const auto& [key, carried] : board.copies) {
        const TopicPartition partition{key.first, key.second};
        const bool is_synchronous = config::is_pair_log(key.first) ||
                                    config::makes_synchronous(frame.synchronous, key.first);
        const auto& cause = carried.copy.cause();
        // A rehearsal takes its probes out of the link.
        if (is_synchronous && cause && cause->cause == Cause::kTruncated &&
            std::ranges::count(
                board.registered.topics, key.first, &kafka::MirrorLinkTopic::source_topic
            ) > 0)
            co_return fail(ErrorCode::kBusy, partition.to_string() + " has diverged");
        if (!is_synchronous || carried.copy.state() == PartitionCopy::State::kStopped) continue;
        if (!carried.copy.is_placed() && !carried.copy.is_remote())
            co_return fail(ErrorCode::kBusy, partition.to_string() + " is not replicated yet");
        asked.insert(partition);
        confirmed[partition] = carried.confirmed_end;
    }
    const TargetPositions positions =
        co_await ask_target_positions(board, std::move(asked), board.world().now() + kPatience);
    std::map<TopicPartition, Offset> starts;
    for (const Changes::LogStart& start : frame.log_starts)
        starts[{start.topic, start.partition}] = start.offset;
    failover::LinkEnds later;
    for (const auto& [partition, end] : confirmed) {
        const auto found = positions.partitions.find(partition);
        if (found == positions.partitions.end() || found->second.error_code != ErrorCode::kNone ||
            found->second.log_end_offset < end)
            co_return fail(ErrorCode::kBusy, partition.to_string() + " may lack confirmed records");
        auto intact = client::intact_start_of(partition.topic, found->second);
        if (board.follows_log_start() &&
            intact.end_offset > starts.try_emplace(partition, 0).first->second)
            later.push_back(std::move(intact));
    }
    co_return later;
}

}  // namespace

Status ChangeConfirmer::take(const Changes& frame) {
    if (session_ == nullptr || board_.context.half.pair.empty() ||
        session_->running() > kMostSessionTasks)
        return {};
    const std::int64_t number = ++frames_;
    SEALANE_CHECK(budget_.charge(number, 2 * memory_of(frame)));
    session_->spawn([this, frame, number]() -> Task<void> {
        co_await respond(frame);
        budget_.release(number);
    });
    return {};
}

Task<void> ChangeConfirmer::respond(Changes frame) {
    const Instant end = board_.world().now() + kApplyChangesFor;
    ChangesApplied response{frame.round, std::nullopt};
    Status applied = co_await apply(frame, response);
    while (!applied && board_.world().now() < end) {
        if (!co_await session_->sleep(kCheckChangesEvery)) co_return;
        applied = co_await apply(frame, response);
    }
    if (!applied) response.error = applied.error().to_string();
    board_.stream->send(std::move(response));
}

Task<Status> ChangeConfirmer::apply(const Changes& frame, ChangesApplied& response) {
    if (!board_.running()) co_return fail(ErrorCode::kBusy, "the link does not run");
    SEALANE_CO_CHECK(topics_.confirm(frame));
    SEALANE_CO_CHECK(co_await apply_log_starts(frame));
    if (is_join(frame)) {
        SEALANE_CO_TRY(response.later_starts, co_await check_joining_logs(board_, frame));
    }
    SEALANE_CO_CHECK(co_await groups_.confirm(frame));
    if (is_join(frame) || confirmer_.has_stored_mark()) co_return Status{};
    co_return fail(ErrorCode::kBusy, "the standby has not stored the primary's mark yet");
}

Task<Status> ChangeConfirmer::apply_log_starts(const Changes& frame) {
    if (frame.log_starts.empty() || !board_.follows_log_start()) co_return Status{};
    std::set<TopicPartition> asked;
    for (const Changes::LogStart& start : frame.log_starts)
        asked.insert({start.topic, start.partition});
    const TargetPositions positions =
        co_await ask_target_positions(board_, std::move(asked), board_.world().now() + kPatience);
    Status trimmed;
    for (const Changes::LogStart& start : frame.log_starts) {
        const TopicPartition partition{start.topic, start.partition};
        const auto found = positions.partitions.find(partition);
        const bool is_known =
            found != positions.partitions.end() && found->second.error_code == ErrorCode::kNone;
        const Offset at_target = is_known ? found->second.log_start_offset : Offset(0);
        const auto copy = board_.copies.find({start.topic, start.partition});
        if (copy != board_.copies.end() && copy->second.origin.topic_id == start.topic_id &&
            (copy->second.copy.is_placed() || copy->second.copy.is_remote()))
            copy->second.note_log_starts(start.offset, at_target);
        if (at_target < start.offset)
            trimmed = fail(ErrorCode::kBusy, partition.to_string() + " is not trimmed yet");
    }
    co_return trimmed;
}

}  // namespace sealane::mirror
