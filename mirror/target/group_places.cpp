// GroupKeeper: where the groups of a round resume at the target.

#include "common/base/mutants.hpp"
#include "common/client/list_offsets.hpp"
#include "common/failover/carried_ranges.hpp"
#include "common/link/origin_runs.hpp"
#include "common/runtime/at_once.hpp"
#include "mirror/link/ask_translation.hpp"
#include "mirror/target/group_keeper.hpp"
#include "mirror/target/kafka/foreign_target.hpp"

#include <algorithm>

namespace sealane::mirror {

using runtime::Task;

namespace {

constexpr std::size_t kTranslationsAtOnce = 100;

// Offsets of another topic of the same name say nothing about this one.
bool has_topic(const LinkBoard& board, const std::string& name, const Uuid& id) {
    const client::TopicInfo* topic = board.context.cluster.metadata().topic(name);
    return topic != nullptr && !id.is_zero() && topic->id == id;
}

// Where the records end that MirrorMaker wrote before the first run of any link. The result is 0
// if `held` is not among them, or if the target does not respond.
Task<Offset> mirrormaker_copies_end(
    client::ClusterClient& cluster,
    TopicPartition partition,
    kafka::MirrorOrigin origin,
    Offset held
) {
    const Instant deadline = cluster.world().now() + kPatience;
    const kafka::MirrorTranslateRequest request{
        partition.topic, partition.partition, {}, {}, {origin, {held}}
    };
    const auto back = co_await ask_translation(cluster, request, deadline);
    if (!back || back->to_origin != std::vector{Offset(0)}) co_return Offset(0);
    const kafka::MirrorRunsRequest first{partition.topic, partition.partition, {}, Offset(0), 1};
    const auto found = co_await client::request_runs(cluster, first, deadline);
    if (!found) co_return Offset(0);
    co_return found->runs.empty() ? back->high_watermark : found->runs.front().target_base_offset;
}

// The target offset before which the copies of all records below `source` are.
Offset end_of_copies(const std::vector<kafka::CarriedRange>& ranges, Offset source) {
    const Offset least = failover::translated(ranges, source).value_or(Offset(0));
    const auto next = std::ranges::upper_bound(ranges, source, {}, &kafka::CarriedRange::source);
    if (next == ranges.begin()) return Offset(0);
    const bool is_exact =
        next == ranges.end() || source <= std::prev(next)->source + std::prev(next)->count;
    // One offset between two ranges is usually the marker of a transaction.
    return is_exact || next->target - least <= 1 ? least : next->target;
}

}  // namespace

Task<void> GroupKeeper::find_places() {
    if (board_.context.half.into_kafka && !compared_.empty()) {
        const auto follows =
            co_await board_.foreign->check_standby(board_.world().now() + kPatience);
        if (!follows || !board_.foreign->joined()) co_return;
    }
    Some replicas;
    Some upstream;
    std::map<TopicPartition, Some> by_source;
    for (auto& [group, offsets] : compared_) {
        for (Compared& one : offsets) {
            const GroupPartition& which = one.source.which;
            if (board_.moved.contains(which.source.topic)) continue;
            if (board_.context.half.copy_kind() == LinkKind::kReplica) {
                replicas.push_back(&one);
            } else {
                (which.is_upstream ? upstream : by_source[which.source]).push_back(&one);
            }
        }
    }
    if (!replicas.empty()) co_await find_replica_places(std::move(replicas));
    if (!upstream.empty()) co_await find_upstream_places(std::move(upstream));
    std::vector<Some> partitions;
    Some translated;
    for (auto& [source, all] : by_source) {
        // An offset in a recreated or restored log says nothing about the replicated records.
        const auto copy = board_.copies.find({source.topic, source.partition});
        if (is_aggregate() && copy != board_.copies.end() &&
            !copy->second.copy.is_source_confirmed())
            continue;
        translated.insert(translated.end(), all.begin(), all.end());
        partitions.push_back(std::move(all));
    }
    co_await runtime::for_each_at_once<Some>(
        board_.world(),
        std::move(partitions),
        [this](Some all) {
            return board_.foreign != nullptr ? translate_foreign(std::move(all))
                                             : translate(std::move(all));
        },
        kTranslationsAtOnce
    );
    if (board_.foreign != nullptr && is_aggregate())
        co_await hold_back_foreign(std::move(translated));
}

Task<void> GroupKeeper::find_replica_places(Some all) {
    std::set<TopicPartition> asked;
    for (const Compared* one : all) asked.insert(one->target);
    const TargetPositions positions =
        co_await ask_target_positions(board_, std::move(asked), board_.world().now() + kPatience);
    if (positions.link_has_stopped && !SEALANE_MUTANT("group-past-takeover")) co_return;
    for (Compared* one : all) {
        const auto found = positions.partitions.find(one->target);
        if (found == positions.partitions.end()) continue;
        const auto& position = found->second;
        if (position.error_code != ErrorCode::kNone) continue;
        one->has_position = true;
        const Offset offset = one->source.offset;
        // A copy that has not begun has no place yet, but for the very beginning.
        if (position.log_end_offset == Offset(0) && offset > Offset(0)) continue;
        GroupSync::Place& at = one->place.emplace();
        at.arrived = offset <= position.high_watermark || SEALANE_MUTANT("group-ahead-of-data");
        at.offset = at.arrived ? offset : position.high_watermark;
        at.log_end = position.log_end_offset;
        one->read_end = at.offset;
    }
}

// The source side has translated these. An offset outside the log would make the consumer apply
// auto.offset.reset, which may skip records.
Task<void> GroupKeeper::find_upstream_places(Some all) {
    std::erase_if(all, [this](const Compared* one) {
        return !has_topic(board_, one->target.topic, one->source.upstream->topic_id);
    });
    std::map<TopicPartition, client::StartAt> earliest;
    std::map<TopicPartition, client::StartAt> latest;
    for (const Compared* one : all) {
        earliest.emplace(one->target, client::StartAt::earliest());
        latest.emplace(one->target, client::StartAt::latest());
    }
    client::ClusterClient& cluster = board_.context.cluster;
    const auto starts = co_await client::list_offsets(
        cluster, std::move(earliest), false, board_.world().now() + kPatience
    );
    const auto ends = co_await client::list_offsets(
        cluster, std::move(latest), false, board_.world().now() + kPatience
    );
    for (Compared* one : all) {
        const auto& start = starts.at(one->target);
        const auto& end = ends.at(one->target);
        const Offset offset = one->source.upstream->offset;
        if (start && end && offset <= end->offset)
            one->read_end = one->place.emplace().offset = std::max(offset, start->offset);
    }
}

// The group has read the target's own records below this offset, as copies at the source.
Offset GroupKeeper::read_at_target(const Compared& one) const {
    const auto& upstream = one.source.upstream;
    const bool counts = upstream && has_topic(board_, one.target.topic, upstream->topic_id);
    return counts ? upstream->offset : Offset(0);
}

// The group has read all records below this offset of the target, at one cluster or another.
Offset GroupKeeper::trusted_commit(const Compared& one) const {
    const bool counts = one.there && !journal_.may_skip(journal_key(one), *one.there);
    return counts ? one.there->offset : Offset(0);
}

Task<void> GroupKeeper::translate(Some all) {
    co_await translate_from(all, Offset(0));
    co_await advance_by_roots(all);
    const TopicPartition source = all.front()->source.which.source;
    const auto carried = board_.copies.find({source.topic, source.partition});
    if (carried == board_.copies.end() || carried->second.others_end == kNoOffset) co_return;
    // These groups have read what MirrorMaker has copied, which looks like local records.
    std::erase_if(all, [](const Compared* one) {
        return !one->place || one->place->offset >= one->read_end;
    });
    if (all.empty()) co_return;
    const Compared* first =
        std::ranges::min(all, {}, [](const Compared* one) { return one->place->offset; });
    const Offset end = co_await mirrormaker_copies_end(
        board_.context.cluster, first->target, carried->second.origin, first->place->offset
    );
    if (end > first->place->offset) co_await translate_from(std::move(all), end);
}

Task<void> GroupKeeper::translate_from(Some all, Offset copied_end) {
    const TopicPartition source = all.front()->source.which.source;
    const auto carried = board_.copies.find({source.topic, source.partition});
    if (carried == board_.copies.end()) co_return;
    kafka::MirrorTranslateRequest request;
    request.topic_name = carried->second.target_topic;
    request.partition_index = source.partition;
    kafka::MirrorTranslateRequest::Query query;
    query.origin = carried->second.origin;
    const PartitionCopy& copy = carried->second.copy;
    for (const Compared* one : all) {
        query.source_offsets.push_back(copy.known_place(one->source.offset));
        const Offset there = trusted_commit(*one);
        query.read_here.push_back(
            one->source.upstream ? read_at_target(*one) : std::max(there, copied_end)
        );
        request.to_origin.target_offsets.push_back(there);
    }
    request.to_origin.origin = query.origin;
    // The second query finds the places that the groups would have without any other records.
    kafka::MirrorTranslateRequest::Query alone = query;
    alone.read_here.assign(all.size(), Offset(INT64_MAX));
    // What has arrived ends there: groups that are further on wait there for the rest.
    const LagGauge& lag = copy.lag();
    const Offset position = lag.position();
    const bool nothing_to_come = lag.told_at() && lag.records() == 0;
    query.source_offsets.push_back(copy.known_place(position));
    request.to_target = {std::move(query), alone};
    const auto asked = co_await ask_translation(
        board_.context.cluster, std::move(request), board_.world().now() + kPatience
    );
    // The others have leaders of their own; this one is asked for again in the next round.
    if (!asked || asked->to_target.size() != 2) co_return;
    const auto& [found, unread] = asked->to_target.front();
    if (found.size() != all.size() + 1) co_return;
    const Offset end = asked->high_watermark;
    for (std::size_t i = 0; i < all.size(); ++i) {
        Compared& one = *all[i];
        const std::vector<Offset>& exact = asked->to_target.back().first_unread;
        if (found.back() != kNoOffset && i < exact.size() && i < asked->to_origin.size()) {
            one.read_end = exact[i];
            one.read_after_there =
                std::min(alone.source_offsets[i], position) - asked->to_origin[i];
        }
        if (one.source.upstream && i < unread.size()) {
            one.place = {unread[i], one.source.offset <= position && found[i] <= end};
            continue;
        }
        GroupSync::Place at;
        at.arrived = found[i] != kNoOffset;
        at.offset = at.arrived ? found[i] : found.back();
        at.only_first = at.offset == kNoOffset;
        if (at.only_first && !nothing_to_come) continue;
        if (at.only_first) at.offset = end;
        at.arrived = at.arrived && at.offset <= end;
        at.offset = i < unread.size() ? unread[i] : std::min(at.offset, end);
        // An older broker cannot tell which of its own records come first.
        if (one.source.upstream) at.offset = std::min(at.offset, read_at_target(one));
        one.place = at;
    }
}

Task<void> GroupKeeper::translate_foreign(Some all) {
    const TopicPartition source = all.front()->source.which.source;
    const auto carried = board_.copies.find({source.topic, source.partition});
    if (carried == board_.copies.end()) co_return;
    const LagGauge& lag = carried->second.copy.lag();
    const Offset position = carried->second.copy.known_place(lag.position());
    const bool nothing_to_come = lag.told_at() && lag.records() == 0;
    std::optional<Offset> end;
    for (Compared* one : all) {
        const auto again = board_.copies.find({source.topic, source.partition});
        if (again == board_.copies.end()) co_return;
        GroupSync::Place at;
        const Offset offset = again->second.copy.known_place(one->source.offset);
        auto there = board_.foreign->translated(again->second, offset);
        at.arrived = there.has_value();
        if (!there) there = board_.foreign->translated(again->second, position);
        at.only_first = !there;
        if (at.only_first && !nothing_to_come) continue;
        if (at.only_first && !end) {
            const auto listed = co_await client::list_offset(
                board_.context.cluster,
                one->target,
                client::StartAt::latest(),
                board_.world().now() + kPatience
            );
            if (!listed) co_return;
            end = listed->offset;
        }
        at.offset = at.only_first ? *end : *there;
        const auto copy = board_.copies.find({source.topic, source.partition});
        if (copy == board_.copies.end()) co_return;
        const auto ranges = board_.foreign->position_of(copy->second).ranges;
        if (!ranges.empty()) {
            // The group has not read what the link has left out, and the target may have those
            // records.
            if (board_.context.half.begin.place != BeginAt::Place::kEarliest &&
                offset < ranges.front().source)
                at.only_first = true;
            const auto back = failover::translated_back(ranges, trusted_commit(*one));
            one->read_end = end_of_copies(ranges, offset);
            one->read_after_there =
                std::min(offset, position) - back.value_or(ranges.front().source);
        }
        if (one->source.upstream) at.offset = std::min(at.offset, read_at_target(*one));
        one->place = at;
    }
}

// translate_foreign() has stopped at the other records that follow the link's first one.
Task<void> GroupKeeper::hold_back_foreign(Some all) {
    std::erase_if(all, [](const Compared* one) { return !one->place; });
    if (all.empty()) co_return;
    std::map<TopicPartition, client::StartAt> earliest;
    for (const Compared* one : all) earliest.emplace(one->target, client::StartAt::earliest());
    const auto starts = co_await client::list_offsets(
        board_.context.cluster, std::move(earliest), false, board_.world().now() + kPatience
    );
    std::vector<std::pair<Compared*, client::OffsetSpan>> doubtful;
    std::map<TopicPartition, client::OffsetSpan> spans;
    for (Compared* one : all) {
        const TopicPartition& source = one->source.which.source;
        const auto copy = board_.copies.find({source.topic, source.partition});
        const auto& start = starts.at(one->target);
        if (!start || copy == board_.copies.end()) {
            one->place.reset();
            continue;
        }
        // Below the log's start, a consumer would apply auto.offset.reset, which may skip records.
        Offset& place = one->place->offset;
        place = std::max(place, start->offset);
        const Offset read = std::max({start->offset, read_at_target(*one), trusted_commit(*one)});
        const auto ranges = board_.foreign->position_of(copy->second).ranges;
        // A reset at the source goes back no further than to the record that it names.
        if (const auto exact = failover::translated(ranges, one->source.offset);
            exact && !one->source.upstream)
            place = std::max(place, std::min(*exact, read));
        const Offset first = ranges.empty() ? place : ranges.front().target;
        // The group has read what MirrorMaker has copied before the link began.
        if (read >= first || copy->second.others_end != kNoOffset) continue;
        doubtful.emplace_back(one, client::OffsetSpan{read, first});
        spans[one->target] = {start->offset, std::max(spans[one->target].end, first)};
    }
    const auto found = co_await earlier_.first_in(std::move(spans), *board_.foreign);
    for (const auto& [one, unread] : doubtful)
        if (found.at(one->target) < unread.end)
            one->place->offset = std::min(one->place->offset, unread.start);
}

}  // namespace sealane::mirror
