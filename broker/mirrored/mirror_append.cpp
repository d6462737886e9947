// MirrorAppend: checks the link, appends every partition's runs, and answers when they are on every
// in-sync replica. What continues and what is a retry is decided under the log's own append order:
// by OriginIndex for aggregates, by the log end for replicas. A partition is written in the one
// leadership in which its append began: what another one made of it, its own log says.
// The shards that own the partitions append in parallel.

#include "broker/api/by_owner.hpp"
#include "broker/log/directory/disk_space.hpp"
#include "broker/mirrored/append_bytes.hpp"
#include "broker/mirrored/mirror_services.hpp"
#include "broker/mirrored/root_append.hpp"
#include "broker/replication/first_writes.hpp"
#include "broker/replication/set_aside_records.hpp"
#include "common/kafka/messages/mirror_restore.hpp"
#include "common/runtime/on_shard.hpp"

#include <algorithm>

namespace sealane::broker {
namespace {

using Request = kafka::MirrorAppendRequest;
using Response = kafka::MirrorAppendResponse;
using runtime::Task;

constexpr std::int32_t kLongestWaitMs = 60'000;
constexpr Duration kBehindMirror = 500ms;

void refuse(Response::Partition& answer, ErrorCode code, std::string why) {
    answer.error_code = is_wire_code(code) ? code : ErrorCode::kKafkaStorageError;
    answer.error_message = std::move(why);
}

// Whether the link may write this partition; the pin names source topic and target topic.
Status check_pinned(
    const LinkState& link, const std::string& topic, const kafka::MirrorOrigin& origin
) {
    if (origin.cluster_id != link.source_cluster_id)
        return fail(ErrorCode::kInconsistentClusterId, "the link's source is another cluster");
    constexpr auto kName = &kafka::MirrorLinkTopic::source_topic;
    auto pin = std::ranges::lower_bound(link.topics, origin.topic_name, {}, kName);
    // A link that has taken its topics back has them in the order in which they were given.
    if (pin == link.topics.end() || pin->source_topic != origin.topic_name)
        pin = std::ranges::find(link.topics, origin.topic_name, kName);
    if (pin == link.topics.end() || pin->target_topic != topic)
        return fail(ErrorCode::kResourceNotFound, "the topic is not bound to this link");
    if (pin->source_topic_id != origin.topic_id)
        return fail(ErrorCode::kInconsistentTopicId, "the source topic's id is not the bound one");
    return {};
}

// A renewal precedes the pins of its origins, so it may append no records.
Status check_allowed(
    const LinkState& link,
    const Request& request,
    const std::string& topic,
    const Request::Partition& asked
) {
    if (!request.is_renewal) return check_pinned(link, topic, asked.origin);
    const auto is_empty = [](const Request::Run& run) { return run.records.empty(); };
    if (link.kind != kafka::kAggregateLink || !std::ranges::all_of(asked.runs, is_empty))
        return fail(
            ErrorCode::kInvalidRequest, "a renewal only moves positions of an aggregate link"
        );
    return {};
}

// Where the origin continues at this target partition.
Offset next_source_offset(
    Partition& partition, const LinkState& link, const kafka::MirrorOrigin& origin
) {
    if (link.kind == kafka::kReplicaLink)
        return partition.log_end() == Offset(0) ? kNoOffset : partition.log_end();
    const auto* index = partition.state<OriginIndex>();
    const auto position = index == nullptr ? std::nullopt : index->map().position(origin);
    return position ? position->next : kNoOffset;
}

// Where one partition's runs go.
struct Target {
    MirrorServices& mirror;
    const LinkState& link;
    PartitionPtr partition;
    std::uint64_t reign = 0;
    bool only_trims = false;  // that must work while full disks keep replicas out of the ISR

    // Before every write: neither the leadership nor the link has moved on since the request began.
    [[nodiscard]] Status check() const {
        if (!partition->leads() || partition->reign() != reign)
            return fail(ErrorCode::kNotLeaderOrFollower, "the leadership has changed");
        const LinkState* now = mirror.table().find(link.name);
        if (now == nullptr || now->epoch != link.epoch)
            return fail(ErrorCode::kFencedStateEpoch, "the link's epoch moved on");
        const bool fills = link.kind == kafka::kAggregateLink ||
                           mirror.table().owner_of(partition->id().topic) == now;
        if (!fills) return fail(ErrorCode::kResourceNotFound, "another link has the topic now");
        return only_trims ? Status{} : partition->check_min_isr();
    }
    [[nodiscard]] bool is_standby_of_pair() const {
        return std::ranges::any_of(mirror.broker.config.listeners, [this](const auto& listener) {
            return listener.pair && std::ranges::count(listener.pair->links, link.name) > 0;
        });
    }
    // A primary keeps the batches that it accepted under a higher limit, and so must its standby.
    [[nodiscard]] std::size_t max_batch() const {
        if (is_standby_of_pair()) return SIZE_MAX;
        return static_cast<std::size_t>(partition->config().max_message_bytes);
    }
};

// An aggregate link writes only where clients may: not at a standby, and not at a primary that is
// fenced or has lost its lease. The error is retriable, because this cluster may be the primary
// again.
Status check_primary(const Target& target) {
    const Services& broker = target.mirror.broker;
    const Status open = broker.may_produce(broker.metadata.current(), target.partition->id().topic);
    if (open) return {};
    return fail(ErrorCode::kNotLeaderOrFollower, open.error().detail());
}

Task<Status> append_aggregate(const Target& target, const Request::Partition& asked) {
    AggregateAppend append{asked, target.mirror.broker.world.wall(), target.max_batch()};
    const auto* const index = target.partition->state<OriginIndex>();
    if (index != nullptr && asked.runs.size() == 1 && asked.runs[0].hole_reason == kafka::kRestated)
        append.restated_roots = index->roots().offered_by(asked.origin);
    SEALANE_CO_TRY(BufferChain bytes, aggregate_bytes(append));
    SEALANE_CO_CHECK(target.check());
    SEALANE_CO_CHECK(check_primary(target));
    auto outcome = co_await target.partition->append(std::move(bytes), AppendOrigin::kCoordinator);
    if (!outcome) co_return fail(outcome.error());
    // After a failover of the source, equal source offsets need not be the same records: a crash
    // here may have lost the run that moved the position back. The mirror asks for the position
    // again, and finds the divergence again.
    if (outcome->kind == AppendOutcome::Kind::kDuplicate && target.link.source_reign > 0)
        co_return fail(ErrorCode::kOutOfOrderSequenceNumber, "the origin is past these offsets");
    co_return Status{};
}

Task<Status> append_by_roots(
    const Target& target,
    const Request& request,
    const Request::Partition& asked,
    Response::Partition& answer
) {
    SEALANE_CO_CHECK(target.check());
    SEALANE_CO_TRY(
        const RootPlan plan, plan_aggregate_append(target.mirror, *target.partition, request, asked)
    );
    answer.is_deferred = asked.may_defer && plan.only_passes_duplicates();
    if (answer.is_deferred) co_return Status{};
    if (plan.rest || !plan.append.runs.empty())
        SEALANE_CO_CHECK(co_await append_aggregate(target, plan.append));
    co_return plan.rest;
}

// Offsets go on where the source's do, also when there is no record that would say so.
Task<Status> begin_empty(const Target& target, Offset at) {
    SEALANE_CO_CHECK(target.check());
    if (target.partition->log_end() != Offset(0)) co_return Status{};
    co_return co_await target.partition->restart_at(at);
}

// The source's log starts at the run's offset. A replica that ends before it begins again there,
// but only if it ends where the mirror expects.
Task<Status> follow_log_start(const Target& target, const Request::Run& run) {
    SEALANE_CO_CHECK(target.check());
    Partition& partition = *target.partition;
    const Offset start = run.source_base_offset;
    if (start <= partition.log_start()) co_return Status{};
    if (start <= partition.high_watermark()) co_return co_await partition.delete_records(start);
    if (start > partition.log_end() && run.expected_source_offset == partition.log_end())
        co_return co_await partition.restart_at(start);
    co_return fail(
        ErrorCode::kOutOfOrderSequenceNumber,
        "the log is committed up to " + std::to_string(partition.high_watermark().value)
    );
}

// A target may keep history that its source has dropped: old values if it does not compact, and
// old records if it has its own log start. A pair's standby must be able to take over.
bool may_outlast_source(const Target& target) {
    const TopicConfig& topic = target.partition->config();
    return !topic.cleanup_compact || (topic.cleanup_delete && !target.is_standby_of_pair());
}

// A replica that has missed a purge is set aside and emptied. The mirror then finds no position,
// and copies the partition from the source's log start.
Task<Status> follow_source_purges(const Target& target, Offset purged_to) {
    Partition& partition = *target.partition;
    const Status followed = co_await partition.follow_purges(purged_to);
    SEALANE_CO_CHECK(target.check());
    if (followed || followed.error().code() != ErrorCode::kOffsetOutOfRange) co_return followed;
    const std::string& why = followed.error().detail();
    if (may_outlast_source(target)) {
        co_return fail(
            ErrorCode::kPolicyViolation,
            why +
                ". The target topic may have older records than the source, so it is left as it "
                "is. To copy it again, delete it at the target"
        );
    }
    target.mirror.broker.world.log("broker.mirrored")
        .warning(
            "compaction at the source has overtaken the link; the partition is copied again",
            {{"link", target.link.name}, {"partition", partition.id().to_string()}, {"cause", why}}
        );
    const SetAsideReason reason{
        SetAsideKind::kDamaged,
        "an outdated log of " + partition.id().to_string() + ", which its link copies again"
    };
    Services& broker = target.mirror.broker;
    // The store of what is set aside is process-wide.
    const auto empty_log = [&]() -> Task<Status> {
        SEALANE_CO_CHECK(target.check());
        SEALANE_CO_CHECK(co_await set_aside_records(
            partition.directory(),
            target.partition,
            partition.local_start().offset,
            reason,
            broker.tasks
        ));
        SEALANE_CO_CHECK(target.check());
        co_return co_await partition.restart_at(Offset(0));
    };
    SEALANE_CO_CHECK(co_await runtime::on_every_shard(broker.world, empty_log));
    co_return fail(ErrorCode::kOutOfOrderSequenceNumber, why);
}

Task<Status> append_replica_run(const Target& target, const Request::Run& run) {
    const PartitionPtr& partition = target.partition;
    if (run.records.empty() && run.expected_source_offset == kNoOffset &&
        run.source_base_offset > Offset(0))
        co_return co_await begin_empty(target, run.source_base_offset);
    if (run.records.empty() && run.expected_source_offset != kNoOffset)
        co_return co_await follow_log_start(target, run);
    SEALANE_CO_TRY(const Offset end, check_replica_run(run, target.max_batch()));
    SEALANE_CO_CHECK(target.check());
    const Offset log_end = partition->log_end();
    if (end <= log_end) co_return Status{};  // an earlier try got through
    const bool empty = log_end == Offset(0);
    const bool begins = empty && run.expected_source_offset == kNoOffset;
    if (!begins && run.expected_source_offset != log_end)
        co_return fail(
            ErrorCode::kOutOfOrderSequenceNumber, "the log ends at " + std::to_string(log_end.value)
        );
    // The source's log may start inside a batch, which is replicated whole.
    const bool begins_earlier =
        partition->log_start() == log_end && run.source_base_offset < log_end;
    const bool hole =
        !begins && !begins_earlier && run.source_base_offset != run.expected_source_offset;
    if (hole && (run.hole_reason == kafka::kNoHole || run.source_base_offset < log_end))
        co_return fail(ErrorCode::kInvalidRequest, "a hole before the run without a reason");
    // A replica's log starts where its source's did.
    if (begins_earlier || (empty && run.source_base_offset > Offset(0))) {
        SEALANE_CO_CHECK(co_await partition->restart_at(run.source_base_offset));
        SEALANE_CO_CHECK(target.check());
    }
    if (run.source_purged_to > Offset(0))
        SEALANE_CO_CHECK(co_await follow_source_purges(target, run.source_purged_to));
    const auto outcome = co_await partition->append_as_is(run.records, OffsetGaps::kAllowed);
    if (!outcome) co_return fail(outcome.error());
    if (outcome->kind == AppendOutcome::Kind::kUnexpectedPosition)
        co_return fail(
            ErrorCode::kOutOfOrderSequenceNumber,
            "the log ends at " + std::to_string(outcome->expected.value)
        );
    co_return Status{};
}

Task<Status> append_replica(const Target& target, const Request::Partition& asked) {
    for (const Request::Run& run : asked.runs)
        SEALANE_CO_CHECK(co_await append_replica_run(target, run));
    co_return Status{};
}

// One partition of the answer, and what must become durable before it may be sent.
struct Appended {
    PartitionPtr partition;  // null: nothing to wait for
    std::uint64_t reign = 0;
    Offset end = kNoOffset;
    Response::Partition answer;
};

Task<void> prepare_mirrored_logs(
    MirrorServices& mirror, const Request& request, FirstWrites& first_writes
) {
    const auto written = [&mirror](const Request::Topic& topic, const Request::Partition& asked) {
        const bool is_own =
            runtime::holds_shard(mirror.shard_of(topic.name, asked.partition_index));
        return asked.runs.empty() || !is_own
                   ? nullptr
                   : mirror.led(topic.name, asked.partition_index).value_or(nullptr);
    };
    return first_writes.prepare(
        mirror.broker.world, request.topics, &Request::Topic::partitions, written
    );
}

// A restore is faster than the uploads. It waits before the disk is full, because a full disk takes
// replicas out of the ISR, and stops the other topics.
bool restore_waits_for_tier(const LinkState& link, Partition& partition) {
    return link.name.starts_with(kafka::kRestoreLinkPrefix) && partition.tier() != nullptr &&
           partition.directory().disk().budget().is_short_for_tier() &&
           partition.tier()->will_free_space();
}

Task<Appended> append_partition(
    MirrorServices& mirror,
    const LinkState& link,
    std::string topic,
    const Request::Partition& asked,
    const Request& request,
    FirstWrites& first_writes
) {
    Appended result;
    result.answer.partition_index = asked.partition_index;
    const auto led = mirror.led(topic, asked.partition_index);
    Status done = led ? check_allowed(link, request, topic, asked) : Status(fail(led.error()));
    if (!done) {
        refuse(result.answer, done.error().code(), done.error().detail());
        co_return result;
    }
    if (!asked.runs.empty() && first_writes.is_due(**led))
        co_await prepare_mirrored_logs(mirror, request, first_writes);
    const bool only_trims = link.follows_log_start && asked.runs.size() == 1 &&
                            asked.runs.front().records.empty() &&
                            asked.runs.front().source_base_offset <= (*led)->high_watermark();
    const Target target{mirror, link, *led, (*led)->reign(), only_trims};
    // The way to this shard and earlier partitions took time: a promotion may have begun meanwhile.
    if (done = target.check(); !done) {
        refuse(result.answer, done.error().code(), done.error().detail());
        co_return result;
    }
    if (restore_waits_for_tier(link, **led)) {
        refuse(
            result.answer, ErrorCode::kKafkaStorageError, "the disk waits for uploads to the tier"
        );
        co_return result;
    }
    const TopicPartition id{topic, asked.partition_index};
    const bool is_planned = link.kind == kafka::kAggregateLink && needs_root_plan(**led, asked);
    const Instant deadline = mirror.broker.world.now() + std::chrono::milliseconds(kLongestWaitMs);
    AppendsUnderWay& appends = mirror.appends.at(target.partition->owner());
    if (is_planned && !co_await appends.wait_idle(id, deadline)) {
        refuse(result.answer, ErrorCode::kRequestTimedOut, "another append has not ended");
        co_return result;
    }
    appends.begin(id);
    if (link.kind == kafka::kReplicaLink) {
        done = co_await append_replica(target, asked);
    } else if (is_planned) {
        done = co_await append_by_roots(target, request, asked, result.answer);
    } else {
        done = co_await append_aggregate(target, asked);
    }
    appends.end(id);
    if (!done) refuse(result.answer, done.error().code(), done.error().detail());
    if (!target.partition->leads() || target.partition->reign() != target.reign) {
        // Whatever was written is for the next leader to judge.
        refuse(result.answer, ErrorCode::kNotLeaderOrFollower, "the leadership has changed");
        co_return result;
    }
    // Also after an error: what an earlier try wrote must be durable before it counts.
    result.partition = target.partition;
    result.reign = target.reign;
    result.end = target.partition->log_end();
    result.answer.next_source_offset = next_source_offset(*target.partition, link, asked.origin);
    co_return result;
}

// Whether the link is as the mirror knows it: not older, and with the topics it writes bound.
bool is_known(const LinkState* link, const Request& request) {
    if (link == nullptr || link->epoch < request.link_epoch) return false;
    if (link->epoch > request.link_epoch || request.is_renewal) return true;
    for (const Request::Topic& topic : request.topics)
        for (const Request::Partition& partition : topic.partitions)
            if (!check_pinned(*link, topic.name, partition.origin)) return false;
    return true;
}

// The link, a little later if need be: a mirror may hear of a change before this broker does.
Task<std::shared_ptr<const LinkState>> known_link(MirrorServices& mirror, const Request& request) {
    const Instant deadline = mirror.broker.world.now() + kBehindMirror;
    while (true) {
        const auto table = mirror.links.shared();
        const LinkState* link = table->find(request.link_name);
        if (is_known(link, request) || mirror.broker.world.now() >= deadline)
            co_return std::shared_ptr<const LinkState>(table, link);
        (void)co_await mirror.broker.metadata.changed().wait_until(deadline);
    }
}

Response refused(const LinkState* link, ErrorCode code, std::string why) {
    Response response;
    response.error_code = code;
    response.error_message = std::move(why);
    if (link != nullptr) {
        response.link_state = link->state;
        response.link_epoch = link->epoch;
    }
    return response;
}

// While the shards work in parallel, each touches only the parts that it owns.
struct Pending {
    struct Part {
        std::size_t topic = 0;  // these two are positions in the request
        std::size_t index = 0;
        runtime::ShardId owner = runtime::kFirstShard;
        Appended appended = {};
        bool is_answered = false;
    };
    Response response;
    std::vector<Part> parts;

    [[nodiscard]] std::vector<runtime::ShardId> unanswered_shards() const {
        return owning_shards(parts, [](const Part& part) { return !part.is_answered; });
    }
};

bool is_durable(const Pending& pending, runtime::ShardId shard) {
    return std::ranges::all_of(parts_on(shard, pending.parts), [](const Pending::Part& part) {
        const Appended& one = part.appended;
        return !one.partition || one.partition->high_watermark() >= one.end;
    });
}

Task<void> answer_when_durable(Pending& pending, runtime::ShardId shard, Instant deadline) {
    for (Pending::Part& part : parts_on(shard, pending.parts)) {
        Appended& one = part.appended;
        if (one.partition) {
            const Status seen = co_await one.partition->wait_visible(one.end, deadline, one.reign);
            if (!seen) {
                refuse(one.answer, seen.error().code(), seen.error().detail());
                one.answer.next_source_offset = kNoOffset;
            }
            one.answer.high_watermark = one.partition->high_watermark();
        }
        pending.response.topics[part.topic].partitions[part.index] = std::move(one.answer);
        part.is_answered = true;
    }
}

Task<Result<Response>> when_durable(
    runtime::World& world, std::shared_ptr<Pending> pending, Instant deadline
) {
    const std::vector<runtime::ShardId> shards = pending->unanswered_shards();
    co_await runtime::on_each_shard(world, shards, [&](runtime::ShardId shard) {
        return answer_when_durable(*pending, shard, deadline);
    });
    co_return std::move(pending->response);
}

}  // namespace

Task<Reply<Response>> mirror_append(MirrorServices& mirror, Request request) {
    const std::shared_ptr<const LinkState> found = co_await known_link(mirror, request);
    if (found == nullptr)
        co_return refused(nullptr, ErrorCode::kResourceNotFound, "no link of this name");
    const bool renews_paused = request.is_renewal && found->state == kafka::kLinkPaused;
    if (found->state != kafka::kLinkRunning && !renews_paused)
        co_return refused(&*found, ErrorCode::kPolicyViolation, "the link does not run");
    if (found->epoch != request.link_epoch)
        co_return refused(&*found, ErrorCode::kFencedStateEpoch, "the link's epoch moved on");
    const LinkState& link = *found;
    auto pending = std::make_shared<Pending>();
    pending->response.link_state = link.state;
    pending->response.link_epoch = link.epoch;
    for (std::size_t t = 0; t < request.topics.size(); ++t) {
        const Request::Topic& topic = request.topics[t];
        Response::Topic& answered = pending->response.topics.emplace_back();
        answered.name = topic.name;
        answered.partitions.resize(topic.partitions.size());
        for (std::size_t i = 0; i < topic.partitions.size(); ++i)
            pending->parts.push_back(
                {t, i, mirror.shard_of(topic.name, topic.partitions[i].partition_index)}
            );
    }
    runtime::World& world = mirror.broker.world;
    const std::chrono::milliseconds wait(std::clamp(request.timeout_ms, 1, kLongestWaitMs));
    const auto append_on = [&](runtime::ShardId shard) -> Task<void> {
        FirstWrites first_writes;
        for (Pending::Part& part : parts_on(shard, pending->parts)) {
            const Request::Topic& topic = request.topics[part.topic];
            part.appended = co_await append_partition(
                mirror, link, topic.name, topic.partitions[part.index], request, first_writes
            );
        }
        if (is_durable(*pending, shard))
            co_await answer_when_durable(*pending, shard, world.now() + wait);
    };
    const std::vector<runtime::ShardId> owners = pending->unanswered_shards();
    co_await runtime::on_each_shard(world, owners, append_on);
    if (std::ranges::all_of(pending->parts, &Pending::Part::is_answered))
        co_return std::move(pending->response);
    co_return Reply<Response>::later([&world, pending, deadline = world.now() + wait] {
        return when_durable(world, pending, deadline);
    });
}

}  // namespace sealane::broker
