// RecordFeed: how assignments begin. All that wait are asked about together, a question a
// leader: the source may be far away, and have many partitions.

#include "common/client/list_offsets.hpp"
#include "common/client/log_extents.hpp"
#include "common/link/many_partitions.hpp"
#include "common/link/source_mark.hpp"
#include "mirror/link/restored_source.hpp"
#include "mirror/source/record_feed.hpp"

#include <algorithm>
#include <set>
#include <utility>

namespace sealane::mirror {

using client::LogExtent;
using client::StartAt;
using runtime::Task;

namespace {

// Whether the record before the position is still the one that was copied, as far as leader epochs
// can tell (KIP-101).
std::optional<Stopped> history_differs(const Assign& what, const LogExtent& log) {
    if (!client::epochs_contradict(what.offset, what.last_epoch, log)) return std::nullopt;
    const Offset end = log.epoch->end;
    const bool unknown = end == kNoOffset;
    const std::string epoch = std::to_string(what.last_epoch.value);
    return stopped(
        Cause::kTruncated,
        unknown ? "the source has no leader epoch " + epoch + " any more"
                : "leader epoch " + epoch + " ends at " + std::to_string(end.value) +
                      " in the source, the mirror is at " + std::to_string(what.offset.value),
        unknown ? what.offset : end
    );
}

std::optional<Stopped> is_outside(Offset from, const LogExtent& log) {
    if (from >= log.start && from <= log.end) return std::nullopt;
    const bool expired = from < log.start;
    const std::string start = std::to_string(log.start.value);
    const std::string what = log.start == log.end ? "is empty and goes on at offset " + start
                                                  : "holds offsets " + start + " to " +
                                                        std::to_string(log.end.value - 1);
    return stopped(
        expired ? Cause::kExpired : Cause::kTruncated,
        "the source " + what + ", the mirror is at " + std::to_string(from.value),
        from,
        expired ? log.start : kNoOffset
    );
}

Stopped stopped_by_mark(const Assign& what, const HalfConfig& half) {
    const Offset marked = what.mark.offset;
    if (what.topic_id.is_zero())
        return stopped(Cause::kTopicRecreated, different_record_text(marked), what.offset);
    return stopped(Cause::kTruncated, restored_source_text(marked, half), marked);
}

// The assigned offset, or that of `what.begin`, which is `place` when it is a time. That may lie
// behind the end: of what can be read, or as it was when that was asked for.
Offset beginning(const Assign& what, const LogExtent& log, Offset place) {
    if (what.offset != kNoOffset) return what.offset;
    if (what.begin == kBeginEarliest) return log.start;
    if (what.begin == kBeginLatest || place == kNoOffset) return log.end;
    return std::max(place, log.start);
}

}  // namespace

Stopped stopped(Cause cause, std::string detail, Offset position, Offset resume) {
    Stopped why;
    why.cause = static_cast<std::int8_t>(cause);
    why.detail = std::move(detail);
    why.position = position;
    why.resume_offset = resume;
    return why;
}

bool refuses_for_good(ErrorCode code) {
    return code == ErrorCode::kTopicAuthorizationFailed ||
           code == ErrorCode::kClusterAuthorizationFailed ||
           code == ErrorCode::kUnsupportedForMessageFormat || code == ErrorCode::kInvalidRecord;
}

Task<void> RecordFeed::begin_loop() {
    while (!tasks_.stopping()) {
        const Instant now = context_.world.now();
        Instant wake = now + 1s;
        std::vector<Assign> due;
        for (auto& [partition, assigned] : assigned_) {
            if (assigned.started || assigned.asked) continue;
            if (assigned.not_before > now) {
                wake = std::min(wake, assigned.not_before);
                continue;
            }
            assigned.asked = true;
            due.push_back(assigned.what);
        }
        if (due.empty()) {
            co_await changed_.wait_until(wake);
        } else {
            co_await find_logs(std::move(due));
        }
    }
}

Task<void> RecordFeed::find_logs(std::vector<Assign> due) {
    std::set<std::string> topics;
    for (const Assign& what : due) topics.insert(what.topic);
    const Status asked =
        co_await context_.cluster.refresh(std::move(topics), context_.world.now() + kPatience);
    std::map<BrokerId, std::vector<Assign>> by_leader;
    for (const Assign& what : due) {
        const TopicPartition partition{what.topic, what.partition};
        Assigned* assigned = current(partition, what.assignment);
        if (assigned == nullptr) continue;
        if (!asked) {
            begin_later(*assigned, asked.error());
        } else if (is_same_topic(*assigned)) {
            const auto leader = context_.cluster.metadata().leader(partition);
            if (leader) by_leader[leader->broker].push_back(what);
            if (!leader)
                begin_later(*assigned, Error(ErrorCode::kLeaderNotAvailable, "it has no leader"));
        }
    }
    for (auto& [leader, partitions] : by_leader) {
        tasks_.spawn([this, leader, led = std::move(partitions)] { return begin_at(leader, led); });
    }
}

// False: it was stopped, or put off.
bool RecordFeed::is_same_topic(Assigned& assigned) {
    const Assign what = assigned.what;
    const client::MetadataCache& metadata = context_.cluster.metadata();
    if (const client::TopicInfo* topic = metadata.topic(what.topic)) {
        assigned.unknown_since.reset();
        if (session_.pair && session_.pair->told_id(topic->name, topic->id) == what.topic_id)
            assigned.what.topic_id = topic->id;
        if (topic->id == assigned.what.topic_id) return true;
        const std::string ids = topic->id.to_string() + " now, not " + what.topic_id.to_string();
        stop_assignment(
            what.assignment,
            stopped(Cause::kTopicRecreated, "the source's topic id is " + ids, what.offset)
        );
        return false;
    }
    const ErrorCode why = metadata.topic_error(what.topic);
    const Instant now = context_.world.now();
    if (!assigned.unknown_since) assigned.unknown_since = now;
    // Brokers learn of topics late.
    const bool gone =
        why == ErrorCode::kUnknownTopicOrPartition &&
        now - *assigned.unknown_since >= context_.cluster.options().unknown_topic_grace;
    if (gone) {
        stop_assignment(
            what.assignment,
            stopped(Cause::kTopicDeleted, "the source has no topic " + what.topic, what.offset)
        );
    } else {
        begin_later(assigned, Error(why, "topic " + what.topic));
    }
    return false;
}

// What the extent of the log does not tell: where a time is in it, and how far it goes on behind an
// open transaction.
std::optional<StartAt> RecordFeed::unknown_place(const Assign& what, const LogExtent& log) const {
    if (what.offset == kNoOffset && what.begin >= 0) return StartAt::time(WallTime{what.begin});
    if (context_.half.reads_committed() && what.offset > log.end) return StartAt::latest();
    return std::nullopt;
}

Task<void> RecordFeed::begin_at(BrokerId leader, std::vector<Assign> led) {
    std::map<TopicPartition, LeaderEpoch> asked;
    for (const Assign& what : led)
        asked[{what.topic, what.partition}] =
            what.offset < Offset(0) ? kNoLeaderEpoch : what.last_epoch;
    const auto logs = co_await client::log_extents(
        context_.cluster,
        leader,
        std::move(asked),
        context_.half.reads_committed(),
        context_.world.now() + kPatience
    );
    std::map<TopicPartition, StartAt> places;
    for (const Assign& what : led) {
        const TopicPartition partition{what.topic, what.partition};
        const Result<LogExtent>& log = logs.at(partition);
        const auto place = log ? unknown_place(what, *log) : std::nullopt;
        if (place) places.emplace(partition, *place);
    }
    std::map<TopicPartition, Result<client::ListedOffset>> found;
    if (!places.empty())
        found = co_await client::list_offsets(
            context_.cluster, std::move(places), false, context_.world.now() + kPatience
        );
    auto marks = co_await check_marks(led, logs);
    const auto add_run = [&](std::size_t i) -> Task<Status> {
        const TopicPartition partition{led[i].topic, led[i].partition};
        const auto place = found.find(partition);
        const Offset at = place != found.end() && place->second ? place->second->offset : kNoOffset;
        if (const Result<LogExtent>& log = logs.at(partition))
            co_await add_run_in_progress(partition, beginning(led[i], *log, at), marks[i]);
        co_return Status{};
    };
    if (context_.half.relays)
        (void)co_await client::for_each_index(
            context_.world, led.size(), client::kShortReadsAtOnce, add_run
        );
    for (std::size_t i = 0; i < led.size(); ++i) {
        const Assign& what = led[i];
        const TopicPartition partition{what.topic, what.partition};
        Assigned* assigned = current(partition, what.assignment);
        if (assigned == nullptr) continue;
        const Result<LogExtent>& log = logs.at(partition);
        const auto place = found.find(partition);
        if (!log) {
            context_.cluster.leader_changed(partition);
            begin_later(*assigned, log.error());
        } else if (place != found.end() && !place->second) {
            begin_later(*assigned, place->second.error());
        } else if (!marks[i]) {
            begin_later(*assigned, marks[i].error());
        } else {
            begin_reading(
                *assigned, *log, place == found.end() ? kNoOffset : place->second->offset, *marks[i]
            );
        }
    }
}

void RecordFeed::begin_reading(
    Assigned& assigned, const LogExtent& log, Offset place, const MarkCheck& mark
) {
    // A replica has the source's offsets, so it cannot go back without a rejoin.
    if (session_.pair && context_.half.kind == LinkKind::kAggregate &&
        !begins_in_common(assigned, log))
        return;
    const Assign what = assigned.what;
    const Offset from = beginning(what, log, place);
    if (from > log.end && from <= place)
        return begin_later(
            assigned, Error(ErrorCode::kBusy, "the starting position cannot be read yet")
        );
    std::optional<Stopped> trouble = history_differs(what, log);
    if (!trouble) trouble = is_outside(from, log);
    if (mark.is_contradicted && what.mark.offset != kNoOffset &&
        (!trouble || what.topic_id.is_zero()))
        trouble = stopped_by_mark(what, context_.half);
    if (trouble) return stop_assignment(what.assignment, *std::move(trouble));
    Started started;
    started.assignment = what.assignment;
    started.offset = from;
    started.log_start = log.start;
    started.high_watermark = log.end;
    started.forked = std::exchange(assigned.forked, false);
    started.last_epoch = what.last_epoch;
    if (!started.forked) started.last_record = mark.last_record;
    if (!started.forked) started.run = mark.run;
    out_.send(started);
    session_.hold.began({what.topic, what.partition}, what.topic_id, from);
    assigned.started = true;
    assigned.told = true;
    assigned.leader = mark.session;
    assigned.leader_lost_at.reset();
    assigned.asked = false;
    assigned.trouble.clear();
    assigned.backoff.reset();
    assigned.unsent = StartAt::at(from, what.last_epoch);
    fetch_from_unsent({what.topic, what.partition}, assigned);
}

// The target may have records that only the other cluster of the pair had when this one took over:
// then it begins before them. False: it is put off.
bool RecordFeed::begins_in_common(Assigned& assigned, const LogExtent& log) {
    const LeaderEpoch last = assigned.what.last_epoch;
    if (!log.epoch || last == kNoLeaderEpoch) return true;
    const TopicPartition partition{assigned.what.topic, assigned.what.partition};
    client::EpochEnd common =
        session_.pair->common_end(partition, assigned.what.offset, last, *log.epoch);
    if (common.end == Offset(0)) common.end = log.start;
    const bool unknown = common.end == kNoOffset;
    if (!unknown && common.end >= assigned.what.offset) {
        // The consumer would take an epoch that this log lacks for a truncation.
        assigned.what.last_epoch = common.epoch;
        return true;
    }
    if (assigned.told) {
        begin_anew(partition);
        return false;
    }
    if (unknown || common.end > log.end) {
        begin_later(
            assigned,
            Error(
                ErrorCode::kBusy,
                unknown ? "the target has records of a later primary than this cluster knows of"
                        : "the offset at which this cluster took over cannot be read yet"
            )
        );
        return false;
    }
    log_.info(
        "the target has records that this cluster never got",
        {{"link", context_.half.link},
         {"partition", partition.to_string()},
         {"from", common.end.value},
         {"to", assigned.what.offset.value}}
    );
    assigned.what.offset = common.end;
    assigned.what.last_epoch = common.epoch;
    assigned.what.mark = {};
    assigned.forked = true;
    return true;
}

void RecordFeed::begin_later(Assigned& assigned, const Error& why) {
    const Assign what = assigned.what;
    if (refuses_for_good(why.code()))
        return stop_assignment(
            what.assignment, stopped(Cause::kRefused, why.to_string(), what.offset)
        );
    if (assigned.trouble != why.to_string()) {
        assigned.trouble = why.to_string();
        log_.info(
            "assignment waits for the source",
            {{"link", context_.half.link},
             {"partition", TopicPartition{what.topic, what.partition}.to_string()},
             {"error", why}}
        );
    }
    assigned.asked = false;
    assigned.not_before = context_.world.now() + assigned.backoff.next(context_.world.rng());
    changed_.notify_all();
}

}  // namespace sealane::mirror
