#include "mirror/target/partition_spread.hpp"

#include "common/base/mutants.hpp"
#include "mirror/link/topic_settings.hpp"
#include "mirror/target/target_leaders.hpp"

#include <charconv>

namespace sealane::mirror {

using runtime::Task;

namespace {

// Rotates the first `count` partitions by a hash of `name`. Names that differ only in a serial
// number get different partitions.
struct Rotation {
    std::string name;
    std::int32_t count = 0;

    [[nodiscard]] PartitionId place(std::int32_t partition) const {
        if (partition >= count) return PartitionId(partition);
        constexpr std::int64_t kPrime = 1'000'003;
        std::int64_t shift = 0;
        for (const char c : name) shift = (shift * kPrime + static_cast<unsigned char>(c)) % count;
        return PartitionId(static_cast<std::int32_t>((partition + shift) % count));
    }
};

// All links of a site have this name in common.
std::string rotation_name_of(const HalfConfig& half) {
    const std::string& shared = half.topic_policy.spread_as;
    return shared.empty() || SEALANE_MUTANT("spread-by-link-name") ? half.link : shared;
}

// Returns the rotation that the link has noted for this target topic, if it has noted one.
std::optional<Rotation> noted_rotation(
    const kafka::LinkNotes& notes,
    const std::string& note_name,
    const std::string& link,
    const client::TopicInfo& target
) {
    if (!notes.settings.contains(note_name)) return std::nullopt;
    std::map<std::string, std::string> values;
    for (const auto& [key, value] : notes.settings.at(note_name).settings) values[key] = value;
    const auto present = static_cast<std::int32_t>(target.partitions.size());
    // Earlier versions noted no rotation, and used the link's name and the present count.
    if (!values.contains("name")) return Rotation{link, present};
    if (values["topic.id"] != target.id.to_string() || SEALANE_MUTANT("spread-follows-growth"))
        return std::nullopt;
    Rotation rotation{values["name"]};
    const std::string& count = values["count"];
    std::from_chars(count.data(), count.data() + count.size(), rotation.count);
    return rotation;
}

// The first rotation is stored, so that a rebuilt site gets its old partitions after the target
// has grown.
Task<Result<Rotation>> settle_rotation(
    LinkBoard& board, std::string note_name, const client::TopicInfo& target, Instant deadline
) {
    const HalfConfig& half = board.context.half;
    if (auto noted = noted_rotation(board.notebook.notes(), note_name, half.link, target))
        co_return *std::move(noted);
    // Topics are placed concurrently, so each uses a reader of its own.
    client::LinkNotebook notebook(board.notebook);
    if (notebook.is_listed()) SEALANE_CO_CHECK(co_await notebook.read(deadline));
    if (auto noted = noted_rotation(notebook.notes(), note_name, half.link, target))
        co_return *std::move(noted);
    Rotation rotation{rotation_name_of(half), static_cast<std::int32_t>(target.partitions.size())};
    const kafka::LinkSettings values{
        {{"partitions", "spread"},
         {"name", rotation.name},
         {"count", std::to_string(rotation.count)},
         {"topic.id", target.id.to_string()}}
    };
    SEALANE_CO_TRY(auto note, kafka::note_of(note_name, values, board.world().wall()));
    SEALANE_CO_CHECK(co_await notebook.write(std::vector(1, note), deadline));
    co_return rotation;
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
    // No topic has a space in its name.
    const std::string note_name = topic.name + " spread";
    const bool was_spread = board.notebook.notes().settings.contains(note_name);
    // A renamed link, or the other cluster of a target pair, lacks the note.
    if (!spreads && !was_spread && count == topic.partition_count) co_return Status{};
    Rotation rotation;
    if (spreads && !compacts(topic.configs)) {
        SEALANE_CO_TRY(rotation, co_await settle_rotation(board, note_name, there, deadline));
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
    for (std::int32_t i = 0; i < topic.partition_count; ++i) placement.push_back(rotation.place(i));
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
