#include "mirror/target/partition_spread.hpp"

#include "mirror/link/topic_settings.hpp"
#include "mirror/target/target_leaders.hpp"

namespace sealane::mirror {

using runtime::Task;

namespace {

// Links whose names differ only in a serial number get different partitions.
std::int64_t spread_shift(std::string_view link, std::int64_t partitions) {
    constexpr std::int64_t kPrime = 1'000'003;
    std::int64_t shift = 0;
    for (const char c : link) shift = (shift * kPrime + static_cast<unsigned char>(c)) % partitions;
    return shift;
}

// A recreated topic follows its predecessor, whose records a restore check compares with its own.
void keep_placed(
    const TargetPositions& found,
    const std::string& source_id,
    const Topics::Topic& topic,
    std::vector<PartitionId>& placement
) {
    for (const bool is_present_id : {false, true})
        for (const auto& [id, log] : found.partitions)
            for (const auto& position : log.origins) {
                const kafka::MirrorOrigin& origin = position.origin;
                const auto index = static_cast<std::size_t>(origin.partition_index.value);
                if (origin.cluster_id == source_id && origin.topic_name == topic.name &&
                    (origin.topic_id == topic.id) == is_present_id && index < placement.size())
                    placement[index] = id.partition;
            }
}

}  // namespace

Task<Status> place_partitions(LinkBoard& board, const Topics::Topic& topic, std::string target) {
    const HalfConfig& half = board.context.half;
    const bool spreads = half.partitions == config::PartitionPlacement::kSpread;
    if (spreads && board.foreign != nullptr)
        co_return fail(
            ErrorCode::kBadConfig,
            "partitions: spread needs a Sealane target; remove it from the link"
        );
    const CarriedTopic& known = board.topics[topic.name];
    if (half.kind != LinkKind::kAggregate || board.foreign != nullptr ||
        (known.ready && known.partition_count >= topic.partition_count))
        co_return Status{};
    const Instant deadline = board.world().now() + kPatience;
    SEALANE_CO_TRY(const auto there, co_await board.context.cluster.topic(target, deadline));
    const auto count =
        std::max(static_cast<std::int32_t>(there.partitions.size()), topic.partition_count);
    const std::int64_t shift =
        spreads && !compacts(topic.configs) ? spread_shift(half.link, count) : 0;
    // No topic has a space in its name.
    const std::string note_name = topic.name + " spread";
    const bool was_spread = board.notebook.notes().settings.contains(note_name);
    // A renamed link, or the other cluster of a target pair, lacks the note.
    if (!spreads && !was_spread && count == topic.partition_count) co_return Status{};
    if (spreads && !was_spread) {
        SEALANE_CO_TRY(
            auto note,
            kafka::note_of(
                note_name, kafka::LinkSettings{{{"partitions", "spread"}}}, board.world().wall()
            )
        );
        client::LinkNotebook notebook(board.context.cluster, half.link);
        SEALANE_CO_CHECK(co_await notebook.write(std::vector(1, note), deadline));
    }
    std::set<TopicPartition> all;
    for (std::int32_t i = 0; i < count; ++i) all.insert({target, PartitionId(i)});
    const TargetPositions found = co_await ask_target_positions(board, all, deadline);
    for (const TopicPartition& id : all) {
        const auto log = found.partitions.find(id);
        if ((spreads || was_spread) &&
            (log == found.partitions.end() || log->second.error_code != ErrorCode::kNone))
            co_return fail(
                ErrorCode::kLeaderNotAvailable,
                id.to_string() + " does not respond, and may hold records of this source"
            );
    }
    std::vector<PartitionId> placement;
    for (std::int32_t i = 0; i < topic.partition_count; ++i)
        placement.emplace_back(static_cast<std::int32_t>((i + shift) % count));
    keep_placed(found, board.source_cluster_id, topic, placement);
    board.topics[topic.name].placement = std::move(placement);
    co_return Status{};
}

PartitionId placed_partition(
    const LinkBoard& board, const std::string& source_topic, std::int32_t index
) {
    const auto topic = board.topics.find(source_topic);
    if (topic == board.topics.end() || index >= std::ssize(topic->second.placement))
        return PartitionId(index);
    return topic->second.placement[static_cast<std::size_t>(index)];
}

}  // namespace sealane::mirror
