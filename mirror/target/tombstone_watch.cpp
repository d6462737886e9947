#include "mirror/target/tombstone_watch.hpp"

#include "common/base/text.hpp"
#include "common/config/scalar.hpp"
#include "common/kafka/records/batch_cursor.hpp"

namespace sealane::mirror {
namespace {

constexpr std::int64_t kKafkaDeleteRetentionMs = 86'400'000;
// Without it, a topic with a very short delete.retention.ms could never be copied.
constexpr std::int64_t kFirstCopyGraceMs = 60'000;

// The first offset from `from` on that compaction may have removed.
std::optional<Offset> first_compacted(const BufferSlice& records, Offset from) {
    kafka::BatchCursor cursor(records, kafka::Truncation::kIsError);
    for (auto next = cursor.next(); next && *next; next = cursor.next()) {
        const kafka::RecordBatchView batch = (*next)->view();
        if (batch.next_offset() <= from) continue;
        if (batch.base_offset() > from ||
            batch.record_count() < batch.next_offset() - batch.base_offset())
            return from;
        from = batch.next_offset();
    }
    return std::nullopt;
}

}  // namespace

runtime::Task<Status> TombstoneWatch::load() {
    const Instant deadline = board_.world().now() + kPatience;
    const std::set topic{kafka::positions_topic_of(board_.context.half.link)};
    SEALANE_CO_CHECK(co_await board_.context.cluster.refresh(topic, deadline));
    if (!notebook_.is_listed()) co_return Status{};
    co_return co_await notebook_.read(deadline);
}

std::optional<std::int64_t> TombstoneWatch::stored_ms(const std::string& topic) const {
    const auto found = notebook_.notes().catch_ups.find(topic);
    if (found == notebook_.notes().catch_ups.end() ||
        found->second.authority_epoch != authority_epoch_)
        return std::nullopt;
    return found->second.at_ms;
}

std::int64_t TombstoneWatch::retention_ms(const std::string& topic) const {
    if (const auto found = board_.topics.find(topic); found != board_.topics.end())
        for (const Topics::Config& setting : found->second.configs)
            if (setting.name == "delete.retention.ms")
                return config::parse_int(setting.value).value_or(kKafkaDeleteRetentionMs);
    return kKafkaDeleteRetentionMs;
}

TombstoneWatch::Progress& TombstoneWatch::progress_of(const CarriedPartition& carried) {
    // The target missed nothing while it was the primary.
    if (authority_epoch_ != board_.registered.authority_epoch) progress_.clear();
    authority_epoch_ = board_.registered.authority_epoch;
    const kafka::MirrorOrigin& origin = carried.origin;
    const auto [entry, is_new] = progress_.try_emplace({origin.topic_name, origin.partition_index});
    if (is_new) entry->second.caught_up_ms = stored_ms(origin.topic_name);
    return entry->second;
}

void TombstoneWatch::on_started(const CarriedPartition& carried) {
    const auto& position = carried.copy.target_position();
    if (carried.copy.compacts() && (!position.next || position.is_empty))
        progress_of(carried) = {board_.world().wall().ms + kFirstCopyGraceMs};
}

std::optional<Stopped> TombstoneWatch::check(const CarriedPartition& carried, const Data& data) {
    const PartitionCopy& copy = carried.copy;
    if (!copy.compacts() || !copy.read_position()) return std::nullopt;
    const std::int64_t now = board_.world().wall().ms;
    std::optional<std::int64_t>& caught_up = progress_of(carried).caught_up_ms;
    if (!caught_up) {
        // An old primary has been behind at least since the first record that it lacks.
        const auto first = kafka::BatchCursor(data.records, kafka::Truncation::kIsError).next();
        const std::int64_t written =
            board_.target_was_primary() && first && *first ? (**first)->max_timestamp().ms : -1;
        caught_up = written > 0 ? std::min(now, written) : now;
    }
    if (now - *caught_up <= retention_ms(carried.origin.topic_name)) return std::nullopt;
    const auto gap =
        first_compacted(data.records, std::max(*copy.read_position(), copy.accepted_purges()));
    if (!gap) return std::nullopt;
    Stopped stop;
    stop.assignment = data.assignment;
    stop.cause = static_cast<std::int8_t>(Cause::kPurged);
    stop.position = *gap;
    stop.resume_offset = data.high_watermark;
    stop.detail = concat(
        "the link was behind for longer than delete.retention.ms, and the source has compacted the "
        "log from offset ",
        gap->value,
        " on, so the target may keep deleted keys. Set on_gap: ledger to continue",
        board_.context.half.kind == LinkKind::kReplica
            ? ", or delete the target topic to copy it again"
            : ""
    );
    return stop;
}

std::map<std::string, std::int64_t> TombstoneWatch::advance() {
    std::map<std::string, std::int64_t> earliest;
    for (const auto& [key, carried] : board_.copies) {
        if (!carried.copy.compacts()) continue;
        Progress& progress = progress_of(carried);
        const LagGauge& lag = carried.copy.lag();
        if (lag.told_at() && lag.position() >= progress.goal) {
            if (progress.goal != kNoOffset) progress.caught_up_ms = progress.goal_ms;
            progress.goal = lag.source_end();
            progress.goal_ms =
                board_.world().wall().ms - to_ms(board_.world().now() - *lag.told_at());
            if (lag.records() == 0) progress.caught_up_ms = progress.goal_ms;
        }
        if (!progress.caught_up_ms) continue;
        std::int64_t& time = earliest.try_emplace(key.first, INT64_MAX).first->second;
        time = std::min(time, *progress.caught_up_ms);
    }
    return earliest;
}

runtime::Task<void> TombstoneWatch::loop(runtime::TaskGroup& session) {
    while (co_await session.sleep(1s)) {
        std::vector<kafka::Record> notes;
        for (const auto& [topic, time] : advance()) {
            // A stored time that is too early errs on the safe side.
            const auto step = std::clamp<std::int64_t>(retention_ms(topic) / 10, 10'000, 3'600'000);
            const auto stored = stored_ms(topic);
            if (stored && time + 1000 >= *stored && time < *stored + step) continue;
            auto note = kafka::note_of(
                kafka::LinkCatchUp{topic, authority_epoch_, time}, board_.world().wall()
            );
            if (note) notes.push_back(*std::move(note));
        }
        if (notes.empty()) continue;
        const Status written =
            co_await notebook_.write(std::move(notes), board_.world().now() + kPatience);
        if (!written && co_await session.sleep(5s))
            board_.world()
                .log("mirror.topics")
                .warning(
                    "the progress of compacted topics was not stored at the target",
                    {{"link", board_.context.half.link}, {"error", written.error()}}
                );
    }
}

}  // namespace sealane::mirror
