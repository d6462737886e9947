#include "topology/cli/topics/offset_choice.hpp"

#include "common/client/partition_offsets.hpp"
#include "common/config/scalar.hpp"
#include "topology/cluster/start_place.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using client::StartAt;
using runtime::Task;

std::optional<std::int64_t> number_of_digits(std::string_view text) {
    if (text.empty() || text.find_first_not_of("0123456789") != std::string_view::npos)
        return std::nullopt;
    const auto number = config::parse_int(text);
    return number ? std::optional(*number) : std::nullopt;
}

// What follows an @. The size of a Unix time tells its unit: in seconds, 10^11 is the year 5138,
// and in milliseconds it is 1973.
std::optional<WallTime> time_after_at_sign(std::string_view text, WallTime now) {
    constexpr std::int64_t kSecondsMax = 100'000'000'000;
    if (auto number = number_of_digits(text)) {
        if (*number < kSecondsMax) return WallTime{*number * 1000};
        while (*number >= kSecondsMax * 1000) *number /= 1000;
        return WallTime{*number};
    }
    if (text.starts_with('-')) {
        const auto ago = config::parse_duration(text.substr(1));
        return ago && *ago >= 0s
                   ? std::optional(WallTime{std::max<std::int64_t>(0, now.ms - to_ms(*ago))})
                   : std::nullopt;
    }
    const auto time = config::parse_time(text);
    return time ? std::optional(*time) : std::nullopt;
}

std::optional<OffsetRange> range_of_parts(
    const std::string& from, const std::string& until, WallTime now
) {
    const auto start =
        from.empty() || from == "@" ? OffsetChoice{} : parse_offset_choice(from, now);
    if (!start) return std::nullopt;
    if (until.empty()) return OffsetRange{*start};
    const bool are_times = from.starts_with('@') && until != "end";
    if (const auto span = config::parse_duration(until);
        span && *span > 0s && are_times && from != "@")
        return OffsetRange{
            *start, OffsetChoice{StartAt::time({start->place.timestamp.ms + to_ms(*span)})}
        };
    const auto end = parse_offset_choice(are_times ? "@" + until : until, now);
    return end ? std::optional(OffsetRange{*start, *end}) : std::nullopt;
}

Task<Result<PartitionOffsets>> offsets_at(
    ClusterSession& session, const std::vector<TopicPartition>& partitions, StartAt place
) {
    SEALANE_CO_TRY(const Instant deadline, command_deadline(session.context));
    co_return co_await client::partition_offsets(
        session.cluster,
        std::set(partitions.begin(), partitions.end()),
        place,
        reads_committed_only(session.context.invocation),
        deadline
    );
}

}  // namespace

Result<OffsetChoice> parse_offset_choice(const std::string& text, WallTime now) {
    if (text == "start" || text == "earliest" || text == "oldest") return OffsetChoice{};
    if (text == "latest" || text == "newest") return OffsetChoice{StartAt::latest()};
    if (const auto place = parse_start(text)) return OffsetChoice{*place};
    if (text.starts_with('@') || text.starts_with("s@")) {
        if (const auto time = time_after_at_sign(text.substr(text.find('@') + 1), now))
            return OffsetChoice{StartAt::time(*time)};
    } else if (text.starts_with('-') || text.starts_with('+')) {
        if (const auto shift = number_of_digits(text.substr(1)))
            return text[0] == '-' ? OffsetChoice{StartAt::latest(), -*shift}
                                  : OffsetChoice{StartAt::earliest(), *shift};
    }
    return fail(
        ErrorCode::kBadConfig,
        "an offset is beginning, end, a number, -5 (before the end), a time such as "
        "2026-12-01T08:00Z, "
        "or @-1h (an hour ago), not '" +
            text + "'"
    );
}

Result<OffsetRange> parse_offset_range(const std::string& text, WallTime now) {
    const auto whole = parse_offset_choice(text, now);
    if (whole) return OffsetRange{*whole};
    // Times have colons of their own.
    for (auto at = text.find(':'); at != std::string::npos; at = text.find(':', at + 1))
        if (const auto range = range_of_parts(text.substr(0, at), text.substr(at + 1), now))
            return *range;
    return fail(whole.error());
}

Offset shifted_within(Offset from, std::int64_t shift, Offset start, Offset end) {
    return from + std::clamp(shift, std::min(start, end) - from, end - from);
}

bool reads_committed_only(const Invocation& invocation) {
    return invocation.text("isolation") == "read_committed";
}

Task<Result<PartitionOffsets>> find_offsets(
    ClusterSession& session, std::vector<TopicPartition> partitions, OffsetChoice choice
) {
    const StartAt::Kind kind = choice.place.kind;
    PartitionOffsets found;
    if (kind != StartAt::Kind::kOffset) {
        SEALANE_CO_TRY(found, co_await offsets_at(session, partitions, choice.place));
        if (kind != StartAt::Kind::kTimestamp && choice.shift == 0) co_return found;
    }
    SEALANE_CO_TRY(
        const auto starts, co_await offsets_at(session, partitions, StartAt::earliest())
    );
    SEALANE_CO_TRY(const auto ends, co_await offsets_at(session, partitions, StartAt::latest()));
    for (const auto& [partition, end] : ends) {
        Offset& place = found.try_emplace(partition, choice.place.offset).first->second;
        // No record is as new as the time.
        if (place == kNoOffset) place = end;
        place = shifted_within(place, choice.shift, starts.at(partition), end);
    }
    co_return found;
}

bool is_chosen_partition(const Invocation& invocation, PartitionId partition) {
    const std::vector<std::string> named = invocation.list("partition");
    return named.empty() || std::ranges::any_of(named, [partition](const std::string& text) {
               return config::parse_int(text) == partition.value;
           });
}

Task<Result<std::vector<TopicPartition>>> chosen_partitions_of(
    ClusterSession& session, std::vector<std::string> topics
) {
    const Invocation& invocation = session.context.invocation;
    std::vector<TopicPartition> chosen;
    for (const std::string& name : topics) {
        SEALANE_CO_TRY(const auto topic, co_await session.cluster.topic(name, session.deadline));
        for (const std::string& text : invocation.list("partition")) {
            const std::int64_t number = config::parse_int(text).value_or(-1);
            if (number < 0 || number >= std::ssize(topic.partitions))
                co_return fail(
                    ErrorCode::kUnknownTopicOrPartition, name + " has no partition " + text
                );
        }
        for (const auto& partition : topic.partitions)
            if (is_chosen_partition(invocation, partition.id))
                chosen.push_back({name, partition.id});
    }
    co_return chosen;
}

Task<std::vector<TopicPartition>> other_partitions(
    ClusterSession& session, std::set<TopicPartition> partitions
) {
    std::vector<TopicPartition> others;
    std::set<std::string> names;
    for (const TopicPartition& partition : partitions) names.insert(partition.topic);
    // The callers report the errors of a topic that has no metadata, with its known partitions.
    if (names.empty() || !co_await session.cluster.refresh(names, session.deadline))
        co_return others;
    for (const std::string& name : names) {
        const client::TopicInfo* const topic = session.cluster.metadata().topic(name);
        if (topic == nullptr) continue;
        for (const auto& one : topic->partitions)
            if (!partitions.contains({name, one.id})) others.push_back({name, one.id});
    }
    co_return others;
}

}  // namespace sealane::topology
