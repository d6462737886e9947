#include "mirror/target/partition_spread.hpp"

#include "common/base/mutants.hpp"
#include "common/base/text.hpp"
#include "common/link/many_partitions.hpp"
#include "common/link/root_queries.hpp"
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
    friend bool operator==(const Rotation&, const Rotation&) = default;
};

// Target partitions by source partition.
using PlacedPartitions = std::map<std::int32_t, PartitionId>;

// What a link stores about one topic. A rebuilt site is a new origin, so only this gives it the
// partitions of its predecessor.
struct PlacementNote {
    Rotation rotation;  // its count is 0 until the link has spread the topic
    PlacedPartitions placed;
    friend bool operator==(const PlacementNote&, const PlacementNote&) = default;
};

// No topic has a space in its name.
std::string placement_note_name(const std::string& topic) {
    return topic + " spread";
}

// All links of a site have this name in common.
std::string rotation_name_of(const HalfConfig& half) {
    const std::string& shared = half.topic_policy.spread_as;
    return shared.empty() || SEALANE_MUTANT("spread-by-link-name") ? half.link : shared;
}

// Returns -1 unless the text is a number.
std::int32_t noted_number(std::string_view text) {
    std::int32_t number = -1;
    std::from_chars(text.data(), text.data() + text.size(), number);
    return number;
}

// The result is empty if the link has noted nothing about this target topic.
PlacementNote find_placement_note(
    const kafka::LinkNotes& notes,
    const std::string& topic,
    const std::string& link,
    const client::TopicInfo& target
) {
    const auto found = notes.settings.find(placement_note_name(topic));
    if (found == notes.settings.end()) return {};
    std::map<std::string, std::string> values;
    for (const auto& [key, value] : found->second.settings) values[key] = value;
    const auto present = static_cast<std::int32_t>(target.partitions.size());
    // Earlier versions noted no rotation, and used the link's name and the present count.
    if (!values.contains("name")) return {{link, present}, {}};
    if (values["topic.id"] != target.id.to_string() || SEALANE_MUTANT("spread-follows-growth"))
        return {};
    PlacementNote note{{values["name"], std::max(0, noted_number(values["count"]))}, {}};
    for (const auto& [key, value] : values)
        if (noted_number(key) >= 0 && noted_number(value) >= 0 &&
            !SEALANE_MUTANT("unnoted-placement"))
            note.placed[noted_number(key)] = PartitionId(noted_number(value));
    return note;
}

kafka::LinkSettings encode_placement_note(const PlacementNote& note, const Uuid& target_id) {
    kafka::LinkSettings values{
        {{"partitions", "spread"},
         {"name", note.rotation.name},
         {"count", std::to_string(note.rotation.count)},
         {"topic.id", target_id.to_string()}}
    };
    for (const auto& [index, partition] : note.placed)
        values.settings.push_back({std::to_string(index), std::to_string(partition.value)});
    return values;
}

// Without `spread_over`, the rotation depends on when the link began, so only its note knows it.
Rotation rotation_of(const HalfConfig& half, const Rotation& noted, std::int32_t target_count) {
    if (half.spread_over > 0 && !SEALANE_MUTANT("spread-over-present-count"))
        return {rotation_name_of(half), half.spread_over};
    return noted.count > 0 ? noted : Rotation{rotation_name_of(half), target_count};
}

// Adds the partitions that have no place yet. `stored` are those whose records the target has.
void add_places(
    PlacedPartitions& placed, const PlacedPartitions& stored, Rotation rotation, std::int32_t count
) {
    const auto began_unspread = [&rotation](const auto& one) {
        return one.second.value == one.first && rotation.place(one.first) != one.second;
    };
    // The empty partitions stay with the others, so that undoing the option is enough.
    if (placed.empty() && std::ranges::any_of(stored, began_unspread)) rotation = {};
    for (const auto& [index, partition] : stored) placed[index] = partition;
    for (std::int32_t i = 0; i < count; ++i) placed.try_emplace(i, rotation.place(i));
}

using HeldOrigins = std::vector<std::pair<kafka::MirrorOrigin, PartitionId>>;

// A refill link has brought the site's records, in the partitions that its own source has them in.
Task<Status> add_refilled_roots(
    LinkBoard& board, std::vector<TopicPartition> partitions, HeldOrigins& held, Instant deadline
) {
    const auto add = [&](std::size_t i) -> Task<Status> {
        SEALANE_CO_TRY(
            const auto roots,
            co_await client::read_root_states(board.context.cluster, partitions[i], deadline)
        );
        for (const kafka::RootState& root : roots)
            held.emplace_back(root.origin, partitions[i].partition);
        co_return Status{};
    };
    co_return co_await client::for_each_index(
        board.world(), partitions.size(), client::kShortReadsAtOnce, add
    );
}

// With `needs_all`, it fails unless every partition responds.
Task<Result<HeldOrigins>> read_held_origins(
    LinkBoard& board, std::set<TopicPartition> all, bool needs_all, Instant deadline
) {
    HeldOrigins held;
    if (!board.context.half.refill_links.empty()) {
        std::vector partitions(all.begin(), all.end());
        SEALANE_CO_CHECK(co_await add_refilled_roots(board, std::move(partitions), held, deadline));
    }
    const TargetPositions found = co_await ask_target_positions(board, all, deadline);
    for (const TopicPartition& id : all) {
        const auto log = found.partitions.find(id);
        if (log != found.partitions.end() && log->second.error_code == ErrorCode::kNone) {
            for (const auto& one : log->second.origins) held.emplace_back(one.origin, id.partition);
        } else if (needs_all) {
            co_return fail(
                ErrorCode::kLeaderNotAvailable,
                id.to_string() + " does not respond, and may hold records of this source"
            );
        }
    }
    co_return held;
}

// A recreated topic follows its predecessor, whose records a restore check compares with its own.
PlacedPartitions stored_places(
    const HeldOrigins& held, const std::string& source_id, const Topics::Topic& topic
) {
    PlacedPartitions stored;
    for (const bool is_present_id : {false, true})
        for (const auto& [origin, partition] : held)
            if (origin.cluster_id == source_id && origin.topic_name == topic.name &&
                (origin.topic_id == topic.id) == is_present_id)
                stored[origin.partition_index.value] = partition;
    return stored;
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
    const std::string note_name = placement_note_name(topic.name);
    const bool may_be_spread = spreads || !half.refill_links.empty() ||
                               board.notebook.notes().settings.contains(note_name);
    // A renamed link, or the other cluster of a target pair, lacks the note.
    if (!may_be_spread && count == topic.partition_count) co_return Status{};
    // Topics are placed concurrently, so each uses a reader of its own.
    client::LinkNotebook notebook(board.notebook);
    if (may_be_spread && notebook.is_listed()) SEALANE_CO_CHECK(co_await notebook.read(deadline));
    const PlacementNote before =
        find_placement_note(notebook.notes(), topic.name, half.link, there);
    std::set<TopicPartition> all;
    for (std::int32_t i = 0; i < count; ++i) all.insert({target, PartitionId(i)});
    SEALANE_CO_TRY(
        const auto held, co_await read_held_origins(board, all, may_be_spread, deadline)
    );
    PlacementNote note = before;
    const bool rotates = spreads && !compacts(topic.configs);
    if (rotates) note.rotation = rotation_of(half, before.rotation, count);
    add_places(
        note.placed,
        stored_places(held, board.source_cluster_id, topic),
        rotates ? note.rotation : Rotation{},
        topic.partition_count
    );
    if (std::ranges::any_of(note.placed, [count](auto one) {
            return one.second.value >= count && one.second.value != one.first;
        }))
        co_return fail(
            ErrorCode::kInvalidPartitions,
            concat(target, " has only ", count, " partitions; add more, or lower spread_over")
        );
    // The first rotation stays, so that a warning can name it.
    if (before.rotation.count > 0) note.rotation = before.rotation;
    const auto has_moved = [](const auto& one) { return one.second.value != one.first; };
    if (note != before &&
        (note.rotation.count > 0 || std::ranges::any_of(note.placed, has_moved))) {
        SEALANE_CO_TRY(
            const auto record,
            kafka::note_of(note_name, encode_placement_note(note, there.id), board.world().wall())
        );
        SEALANE_CO_CHECK(co_await notebook.write(std::vector(1, record), deadline));
    }
    std::vector<PartitionId> placement;
    for (std::int32_t i = 0; i < topic.partition_count; ++i) placement.push_back(note.placed.at(i));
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

std::string describe_misplacement(const LinkBoard& board, const Topics::Topic& topic) {
    const HalfConfig& half = board.context.half;
    const bool is_open =
        half.partitions == config::PartitionPlacement::kSpread && half.spread_over == 0;
    const auto fits = [&](std::int32_t count) {
        const Rotation rotation{rotation_name_of(half), count};
        for (std::int32_t i = 0; i < topic.partition_count; ++i)
            if (placed_partition(board, topic.name, i) != rotation.place(i)) return false;
        return true;
    };
    const client::TopicInfo* const target =
        board.context.cluster.metadata().topic(half.target_topic_of(topic.name));
    if (is_open || target == nullptr || fits(half.spread_over) || compacts(topic.configs) ||
        SEALANE_MUTANT("silent-misplacement"))
        return "";
    const std::string problem =
        "its partitions stay where the link first placed them, but a rebuilt " + half.cluster +
        " would place them elsewhere, which stops the links to later tiers; ";
    const std::int32_t first =
        find_placement_note(board.notebook.notes(), topic.name, half.link, *target).rotation.count;
    // Several counts may fit one site, but only the first one also fits the rest of its fleet.
    for (std::int32_t i = -1; i <= std::ssize(target->partitions); ++i) {
        const std::int32_t count = i < 0 ? first : i;
        if (!fits(count)) continue;
        if (count == 0) return problem + "set `partitions: same`, without `spread_over`";
        return concat(problem, "set `partitions: spread` and `spread_over: ", count, "`");
    }
    return problem + "give the site's first link its earlier name, or refill " + half.cluster +
           " from a region without this warning";
}

}  // namespace sealane::mirror
