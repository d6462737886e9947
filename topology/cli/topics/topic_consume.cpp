// sealane topic consume: from an offset, as a member of a group, or the newest records.

#include "common/client/committed_offsets.hpp"
#include "common/client/group_consumer.hpp"
#include "common/runtime/at_once.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/topics/offset_choice.hpp"
#include "topology/cli/topics/queue_consume.hpp"
#include "topology/cli/topics/record_printer.hpp"
#include "topology/cli/topics/topic_patterns.hpp"
#include "topology/cli/topics/topic_records.hpp"
#include "topology/recovery/record_stream.hpp"

#include <algorithm>
#include <deque>
#include <set>
#include <utility>

namespace sealane::topology {
namespace {

using client::ConsumerRecord;
using client::StartAt;
using runtime::Task;

constexpr Duration kPollForRecords = 200ms;
constexpr Duration kLookForNewPartitions = 5s;
constexpr Duration kWaitForNewPartitions = 1s;
// --last keeps its records in memory.
constexpr std::int64_t kLastRecordsMax = 100'000;

struct ReadPlan {
    std::vector<std::string> topics;
    std::vector<TopicPartition> partitions;
    OffsetChoice from;
    std::optional<PartitionOffsets> ends;  // nothing: wait for new records
};

client::Isolation chosen_isolation(const Invocation& invocation) {
    return reads_committed_only(invocation) ? client::Isolation::kReadCommitted
                                            : client::Isolation::kReadUncommitted;
}

Status refuse_together(
    const Invocation& invocation, const std::string& flag, const std::vector<std::string>& others
) {
    for (const std::string& other : others)
        if (invocation.has(flag) && invocation.has(other))
            return fail(ErrorCode::kBadConfig, "--" + flag + " cannot be combined with --" + other);
    return {};
}

Task<Result<ReadPlan>> plan_read(ClusterSession& session) {
    const Invocation& invocation = session.context.invocation;
    SEALANE_CO_CHECK(refuse_together(invocation, "group", {"partition", "last"}));
    SEALANE_CO_CHECK(refuse_together(invocation, "last", {"offset"}));
    if (!reads_committed_only(invocation) && invocation.text("isolation") != "read_uncommitted")
        co_return fail(ErrorCode::kBadConfig, "--isolation is read_committed or read_uncommitted");
    const WallTime now = session.context.world.wall();
    const std::string offset = invocation.has("offset") ? invocation.text("offset") : "beginning";
    SEALANE_CO_TRY(OffsetRange range, parse_offset_range(offset, now));
    if (invocation.has("until")) {
        SEALANE_CO_TRY(range.until, parse_offset_choice(invocation.text("until"), now));
    }
    if (!range.until && (invocation.enabled("exit") || invocation.has("last")))
        range.until = OffsetChoice{StartAt::latest()};
    ReadPlan plan{{}, {}, range.from, std::nullopt};
    SEALANE_CO_TRY(plan.topics, co_await named_topics(session));
    SEALANE_CO_TRY(plan.partitions, co_await chosen_partitions_of(session, plan.topics));
    if (range.until) {
        SEALANE_CO_TRY(plan.ends, co_await find_offsets(session, plan.partitions, *range.until));
    }
    co_return plan;
}

void drop_beyond_ends(const ReadPlan& plan, std::vector<ConsumerRecord>& records) {
    if (!plan.ends) return;
    std::erase_if(records, [&ends = *plan.ends](const ConsumerRecord& read) {
        const auto end = ends.find(read.partition);
        return end == ends.end() || read.record.offset >= end->second;
    });
}

// Stops reading the partitions that were read to their end.
void drop_finished(client::Consumer& consumer, PartitionOffsets& ends) {
    std::erase_if(ends, [&consumer](const auto& entry) {
        const auto position = consumer.position(entry.first);
        const bool is_finished = entry.second.value == 0 || (position && *position >= entry.second);
        if (is_finished) consumer.unassign(entry.first);
        return is_finished;
    });
}

// Nothing came for --timeout although the end is not reached.
Error stuck(const client::Consumer& consumer, const PartitionOffsets& ends) {
    const auto& [partition, end] = *ends.begin();
    const Offset at = consumer.position(partition).value_or(kNoOffset);
    return {
        ErrorCode::kDeadlineExceeded,
        "no more records came: " + partition.to_string() + " is at offset " +
            std::to_string(at.value) + ", its end is " + std::to_string(end.value)
    };
}

// Partitions that were added since the command began are read from their beginning.
Task<void> assign_new_partitions(
    ClusterSession& session, client::Consumer& consumer, const std::vector<std::string>& names
) {
    const std::set<std::string> topics(names.begin(), names.end());
    const Instant deadline = session.context.world.now() + kWaitForNewPartitions;
    if (!co_await session.cluster.refresh(topics, deadline)) co_return;
    const std::vector<TopicPartition> assigned = consumer.assigned();
    const std::set<TopicPartition> known(assigned.begin(), assigned.end());
    for (const std::string& name : topics) {
        const client::TopicInfo* const topic = session.cluster.metadata().topic(name);
        if (topic == nullptr) continue;
        for (const auto& partition : topic->partitions)
            if (!known.contains({name, partition.id}))
                consumer.assign({name, partition.id}, StartAt::earliest());
    }
}

Task<Status> read_from_offsets(
    ClusterSession& session, client::Consumer& consumer, ReadPlan plan, RecordPrinter& printer
) {
    runtime::World& world = session.context.world;
    if (plan.from.shift == 0) {
        for (const TopicPartition& partition : plan.partitions)
            consumer.assign(partition, plan.from.place);
    } else {
        SEALANE_CO_TRY(
            const auto starts, co_await find_offsets(session, plan.partitions, plan.from)
        );
        for (const auto& [partition, start] : starts)
            consumer.assign(partition, StartAt::at(start));
    }
    SEALANE_CO_TRY(Instant deadline, command_deadline(session.context));
    const bool follows_topics = !plan.ends && !session.context.invocation.has("partition");
    Instant next_look = world.now() + kLookForNewPartitions;
    while (!session.context.interrupted() && !printer.is_done()) {
        if (follows_topics && world.now() >= next_look) {
            co_await assign_new_partitions(session, consumer, plan.topics);
            next_look = world.now() + kLookForNewPartitions;
        }
        if (plan.ends) {
            drop_finished(consumer, *plan.ends);
            if (plan.ends->empty()) break;
            if (world.now() >= deadline) co_return fail(stuck(consumer, *plan.ends));
        }
        SEALANE_CO_TRY(auto records, co_await consumer.poll(world.now() + kPollForRecords));
        if (records.empty()) continue;
        drop_beyond_ends(plan, records);
        SEALANE_CO_CHECK(co_await printer.print_records(records));
        SEALANE_CO_TRY(deadline, command_deadline(session.context));
    }
    co_return Status{};
}

// Appends the records of a range to `into`, but no more than `most`.
Task<Status> read_offset_range(
    ClusterSession& session,
    TopicPartition partition,
    LogRange range,
    std::size_t most,
    std::deque<ConsumerRecord>& into
) {
    SEALANE_CO_TRY(const Instant deadline, command_deadline(session.context));
    const Duration timeout = deadline - session.context.world.now();
    RecordStream records(
        session.cluster,
        std::move(partition),
        range.from,
        range.to,
        chosen_isolation(session.context.invocation)
    );
    Status status{};
    for (std::size_t read = 0; read < most; ++read) {
        auto next = co_await records.next(timeout);
        if (!next) status = fail(next.error());
        if (!next || !*next) break;
        into.push_back(**std::move(next));
    }
    co_await records.stop();
    co_return status;
}

// Markers and compaction leave offsets without records, so it reads further back until it has
// enough.
Task<Result<std::deque<ConsumerRecord>>> newest_of_partition(
    ClusterSession& session, TopicPartition partition, LogRange log, std::int64_t count
) {
    std::deque<ConsumerRecord> newest;
    for (std::int64_t step = count; std::ssize(newest) < count && log.from < log.to;
         step = std::min(2 * step, kLastRecordsMax)) {
        const Offset from = log.to + -std::min(step, log.to - log.from);
        std::deque<ConsumerRecord> older;
        SEALANE_CO_CHECK(
            co_await read_offset_range(session, partition, {from, log.to}, SIZE_MAX, older)
        );
        newest.insert(newest.begin(), older.begin(), older.end());
        log.to = from;
    }
    co_return newest;
}

// The newest `count` of both by timestamp. The records of each keep their order.
std::deque<ConsumerRecord> newest_of_both(
    std::deque<ConsumerRecord> a, std::deque<ConsumerRecord> b, std::int64_t count
) {
    std::deque<ConsumerRecord> newest;
    while (std::ssize(newest) < count && !(a.empty() && b.empty())) {
        const bool from_b =
            a.empty() || (!b.empty() && a.back().record.timestamp <= b.back().record.timestamp);
        std::deque<ConsumerRecord>& later = from_b ? b : a;
        newest.push_front(std::move(later.back()));
        later.pop_back();
    }
    return newest;
}

Task<Status> read_newest(ClusterSession& session, ReadPlan plan, RecordPrinter& printer) {
    const std::int64_t count = session.context.invocation.number("last");
    if (count < 1 || count > kLastRecordsMax)
        co_return fail(ErrorCode::kBadConfig, "--last is 1 to " + count_text(kLastRecordsMax));
    SEALANE_CO_TRY(const auto starts, co_await find_offsets(session, plan.partitions, {}));
    const PartitionOffsets ends = plan.ends.value_or(starts);
    std::deque<ConsumerRecord> newest;
    Status status{};
    const auto add = [&](TopicPartition partition) -> Task<void> {
        if (!status) co_return;
        auto some = co_await newest_of_partition(
            session, partition, {starts.at(partition), ends.at(partition)}, count
        );
        if (!some) status = fail(some.error());
        if (some) newest = newest_of_both(std::move(newest), *std::move(some), count);
    };
    co_await runtime::for_each_at_once<TopicPartition>(session.context.world, plan.partitions, add);
    SEALANE_CO_CHECK(status);
    std::vector<ConsumerRecord> records(newest.begin(), newest.end());
    SEALANE_CO_CHECK(co_await printer.print_records(records));
    co_return Status{};
}

using MemberOffsets = std::map<TopicPartition, client::CommittedOffset>;

Task<Status> commit_as_member(
    ClusterSession& session, const client::GroupConsumer& member, MemberOffsets offsets
) {
    if (offsets.empty() || output_error()) co_return Status{};
    const client::CommitIdentity identity{
        member.membership().member_id(), member.membership().generation()
    };
    SEALANE_CO_TRY(const Instant deadline, command_deadline(session.context));
    const Status done = co_await client::commit_offsets(
        session.cluster,
        session.context.invocation.text("group"),
        std::move(offsets),
        identity,
        deadline
    );
    if (done) co_return Status{};
    const ErrorCode why = done.error().code();
    if (why != ErrorCode::kRebalanceInProgress && why != ErrorCode::kIllegalGeneration &&
        why != ErrorCode::kUnknownMemberId)
        co_return fail(done.error().in("committing offsets"));
    note(
        "warning: the group is rebalancing, so the last records were not committed and will be "
        "read again"
    );
    co_return Status{};
}

// The consumer would commit all that it has fetched, which is more than --count lets through.
MemberOffsets offsets_after_printed(const std::vector<ConsumerRecord>& records) {
    MemberOffsets offsets;
    for (const ConsumerRecord& read : records)
        offsets[read.partition] = {read.record.offset + 1, read.leader_epoch, ""};
    return offsets;
}

// Whether no record is left before the ends of the member's partitions. Offsets do not tell: the
// last ones may be transaction markers. If so, it commits the ends, so that the group has no lag.
Task<Result<bool>> finish_at_ends(
    ClusterSession& session, const client::GroupConsumer& member, const ReadPlan& plan
) {
    if (!plan.ends || member.membership().state() != client::GroupMembership::State::kJoined)
        co_return false;
    const std::vector<TopicPartition> assigned = member.assigned();
    SEALANE_CO_TRY(const Instant deadline, command_deadline(session.context));
    SEALANE_CO_TRY(
        const auto committed,
        co_await client::fetch_committed(
            session.cluster, session.context.invocation.text("group"), std::nullopt, deadline
        )
    );
    SEALANE_CO_TRY(const auto starts, co_await find_offsets(session, assigned, plan.from));
    MemberOffsets ends;
    for (const TopicPartition& partition : assigned) {
        const Offset from =
            committed.contains(partition) ? committed.at(partition).offset : starts.at(partition);
        const auto end = plan.ends->find(partition);
        if (end == plan.ends->end() || from >= end->second) continue;
        std::deque<ConsumerRecord> left;
        SEALANE_CO_CHECK(
            co_await read_offset_range(session, partition, {from, end->second}, 1, left)
        );
        if (!left.empty()) co_return false;
        ends[partition].offset = end->second;
    }
    SEALANE_CO_CHECK(co_await commit_as_member(session, member, std::move(ends)));
    co_return true;
}

Task<Status> read_as_member(
    ClusterSession& session,
    client::GroupConsumer& member,
    const ReadPlan& plan,
    RecordPrinter& printer
) {
    while (!session.context.interrupted() && !printer.is_done()) {
        SEALANE_CO_TRY(
            auto records, co_await member.poll(session.context.world.now() + kPollForRecords)
        );
        drop_beyond_ends(plan, records);
        SEALANE_CO_CHECK(co_await printer.print_records(records));
        SEALANE_CO_CHECK(co_await commit_as_member(session, member, offsets_after_printed(records))
        );
        if (!records.empty()) continue;
        SEALANE_CO_TRY(const bool is_at_ends, co_await finish_at_ends(session, member, plan));
        if (is_at_ends) break;
    }
    co_return Status{};
}

Task<Status> read_in_group(ClusterSession& session, ReadPlan plan, RecordPrinter& printer) {
    if (plan.from.shift != 0 || plan.from.place.kind == StartAt::Kind::kOffset)
        co_return fail(
            ErrorCode::kBadConfig,
            "a group resumes from its committed offsets; --offset says only where it starts "
            "without one, and "
            "is beginning, end or a time. To move the group, use `sealane group reset`"
        );
    client::GroupOptions options;
    options.group_id = session.context.invocation.text("group");
    options.topics = plan.topics;
    options.auto_commit = false;
    options.consumer.isolation = chosen_isolation(session.context.invocation);
    options.without_commit = plan.from.place;
    client::GroupConsumer member(session.cluster, std::move(options));
    const Status status = co_await read_as_member(session, member, plan, printer);
    co_await member.stop();
    if (status || status.error().code() != ErrorCode::kInconsistentGroupProtocol) co_return status;
    co_return fail(
        status.error().code(),
        "group " + session.context.invocation.text("group") +
            " is a share group, or its members use another protocol or assignor than this command. "
            "To join a share group, add --share. To read the records without the group, leave out "
            "--group"
    );
}

Task<Status> read_as_asked(ClusterSession& session, RecordPrinter& printer) {
    const Invocation& invocation = session.context.invocation;
    if (invocation.enabled("share")) co_return co_await read_in_share_group(session, printer);
    SEALANE_CO_TRY(ReadPlan plan, co_await plan_read(session));
    if (invocation.has("group"))
        co_return co_await read_in_group(session, std::move(plan), printer);
    if (invocation.has("last")) co_return co_await read_newest(session, std::move(plan), printer);
    client::Consumer consumer(session.cluster, {.isolation = chosen_isolation(invocation)});
    const Status status = co_await read_from_offsets(session, consumer, std::move(plan), printer);
    co_await consumer.stop();
    co_return status;
}

}  // namespace

Task<Result<ExitCode>> consume_records(ClusterSession& session) {
    begin_json_lines();
    SEALANE_CO_TRY(RecordPrinter printer, RecordPrinter::create(session));
    const Status status = co_await read_as_asked(session, printer);
    if (!status) co_return fail(status.error());
    // A pipe whose reader has had enough, as with `| head`, is no failure.
    if (output_error() && output_error() != std::errc::broken_pipe)
        co_return fail(
            ErrorCode::kIo, "cannot write to standard output: " + output_error().message()
        );
    if (printer.undecoded() > 0)
        co_return fail(
            ErrorCode::kMalformed,
            count_text(printer.undecoded()) +
                " key(s) or value(s) could not be decoded, and were printed as they are"
        );
    co_return ExitCode::kOk;
}

}  // namespace sealane::topology
