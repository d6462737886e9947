// Stores a SourceRenewal at the target. A Sealane cluster gets the positions before the link
// accepts the new IDs, so that the mirror never begins without them. Apache Kafka gets one
// transaction.

#include "common/base/text.hpp"
#include "common/client/transactional_producer.hpp"
#include "common/failover/carried_ranges.hpp"
#include "common/kafka/messages/mirror.hpp"
#include "common/kafka/messages/mirror_append.hpp"
#include "common/kafka/messages/mirror_renewal.hpp"
#include "common/link/contested_transaction.hpp"
#include "common/link/leader_retry.hpp"
#include "common/link/link_notebook.hpp"
#include "common/link/link_order.hpp"
#include "common/link/link_writers.hpp"
#include "common/link/many_partitions.hpp"
#include "common/link/open_intents.hpp"
#include "common/link/role_topic.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/base/text_format.hpp"
#include "topology/links/link_lag.hpp"
#include "topology/links/link_source.hpp"
#include "topology/links/mirror_word.hpp"
#include "topology/recovery/source_renewal.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;
using PositionsByOrigin = std::map<kafka::MirrorOrigin, kafka::LinkPosition>;

// The runs without records that move an origin's position. Each needs an append of its own.
std::vector<kafka::MirrorAppendRequest::Run> runs_to(const ResumePoint& point) {
    std::vector<kafka::MirrorAppendRequest::Run> runs;
    Offset at = point.before ? point.before->next : kNoOffset;
    const auto move_to = [&](Offset next, std::int8_t reason) {
        auto& run = runs.emplace_back();
        run.expected_source_offset = std::exchange(at, next);
        run.source_base_offset = next;
        run.hole_reason = reason;
        if (next == point.after.next) run.source_epoch = point.after.last_epoch;
    };
    if (point.before) move_to(point.fork, point.fork < at ? kafka::kForked : kafka::kRestated);
    if (at < point.after.next)
        move_to(point.after.next, point.before ? kafka::kHoleControlBatches : kafka::kNoHole);
    return runs;
}

Task<Status> store_resume_point(
    client::ClusterClient& target,
    const LinkStatus& link,
    const ResumePoint& point,
    Duration timeout
) {
    const TopicPartition partition{point.after.target_topic, point.target_partition};
    const Instant deadline = target.world().now() + timeout;
    auto runs = runs_to(point);
    for (auto run = runs.begin(); run != runs.end();) {
        kafka::MirrorAppendRequest request;
        request.link_name = link.link;
        request.link_epoch = link.epoch;
        request.timeout_ms = static_cast<std::int32_t>(to_ms(timeout / 2));
        request.is_renewal = true;
        request.topics.push_back({partition.topic, {{partition.partition, point.origin, {*run}}}});
        SEALANE_CO_TRY(const auto leader, co_await target.leader(partition, deadline));
        SEALANE_CO_TRY(
            const auto response,
            co_await target.send_to(leader.broker, client::Lane::kControl, request, deadline)
        );
        if (response.error_code != ErrorCode::kNone)
            co_return fail(response.error_code, response.error_message.value_or(""));
        if (response.topics.empty() || response.topics.front().partitions.empty())
            co_return fail(ErrorCode::kMalformed, "the response lacks " + partition.to_string());
        const auto& result = response.topics.front().partitions.front();
        if (result.error_code != ErrorCode::kNone &&
            co_await client::await_other_leader(target, partition, result.error_code, deadline))
            continue;
        // The mirror has replicated more since the plan.
        if (result.error_code == ErrorCode::kOutOfOrderSequenceNumber &&
            run->hole_reason == kafka::kForked &&
            result.next_source_offset > run->expected_source_offset) {
            run->expected_source_offset = result.next_source_offset;
            continue;
        }
        ++run;
        if (result.error_code != ErrorCode::kNone)
            co_return fail(
                result.error_code, partition.to_string() + ": " + result.error_message.value_or("")
            );
    }
    co_return Status{};
}

kafka::AlterMirrorLinkRequest source_replacement(const SourceRenewal& plan) {
    kafka::AlterMirrorLinkRequest request;
    request.link_name = plan.link.name.value;
    request.operation = kafka::kLinkReplaceSource;
    request.source_cluster_id = plan.source_id;
    request.topics = plan.topics;
    return request;
}

std::vector<kafka::MirrorLinkTopic> ended_topics(const SourceRenewal& plan) {
    std::vector<kafka::MirrorLinkTopic> topics = plan.recreated;
    topics.insert(topics.end(), plan.deleted.begin(), plan.deleted.end());
    return topics;
}

// A mirror that has not noticed the end of a topic yet pins its old ID again, which undoes the
// renewal. Returns whether the link has none of these IDs, and has pinned the recreated topics.
Task<Result<bool>> keep_old_ids_unpinned(
    ClusterPool& pool, const SourceRenewal& plan, const LinkStatus& now, Instant deadline
) {
    if (plan.state.kept || plan.replaces_source() || now.to != plan.link.to.value) co_return true;
    kafka::AlterMirrorLinkRequest request;
    request.link_name = now.link;
    request.operation = kafka::kLinkUnpinTopics;
    request.expected_epoch = now.epoch;
    for (const kafka::MirrorLinkTopic& topic : ended_topics(plan))
        if (std::ranges::count(now.bound, topic) > 0) request.topics.push_back(topic);
    if (request.topics.empty())
        co_return std::ranges::all_of(plan.recreated, [&now](const kafka::MirrorLinkTopic& topic) {
            return now.binds(topic.source_topic);
        });
    SEALANE_CO_TRY(client::ClusterClient* const target, pool.get(now.to));
    const auto unpinned = co_await send_link_order(*target, std::move(request), deadline);
    // The status may have come from a broker that has not applied the last change yet.
    if (!unpinned && unpinned.error().code() != ErrorCode::kFencedStateEpoch &&
        !client::is_transient_for_order(unpinned.error().code()))
        co_return fail(unpinned.error().in("repeating the renewal at " + now.to));
    co_return false;
}

Task<Status> renew_at_sealane(
    client::ClusterClient& target, const SourceRenewal& plan, Duration timeout
) {
    const auto store = [&](std::size_t i) {
        return store_resume_point(target, plan.state, plan.resumed[i], timeout);
    };
    SEALANE_CO_CHECK(co_await client::for_each_index(
        target.world(), plan.resumed.size(), client::kChangesAtOnce, store
    ));
    kafka::AlterMirrorLinkRequest request = source_replacement(plan);
    request.expected_epoch = plan.state.epoch;
    if (!plan.replaces_source()) {
        request.operation = kafka::kLinkUnpinTopics;
        request.topics = ended_topics(plan);
    }
    const Instant deadline = target.world().now() + timeout;
    SEALANE_CO_TRY(const auto response, co_await send_link_order(target, request, deadline));
    if (response.link_epoch > plan.state.epoch) co_return Status{};
    // The mirror retries its stopped partitions in a new epoch.
    request.operation = kafka::kLinkVoidOrders;
    SEALANE_CO_CHECK(co_await send_link_order(target, request, deadline));
    co_return Status{};
}

// Retired positions tell later renewals, and the mirror's check for duplicates, which records of
// the target the link has written.
PositionsByOrigin renewed_positions(
    const SourceRenewal& plan, const client::MetadataCache& target
) {
    PositionsByOrigin renewed;
    const auto retire =
        [&renewed](kafka::MirrorOrigin origin, const kafka::LinkPosition& position) {
            if (position.ranges.empty() || position.has_lost_tail) return;
            origin.cluster_id +=
                concat(kafka::kRetiredOrigin, failover::target_end(position.ranges).value);
            renewed[origin] = position;
            renewed[origin].intent = {};
        };
    for (const auto& [origin, position] : plan.state.kept->positions) {
        const kafka::MirrorLinkTopic topic{
            origin.topic_name, origin.topic_id, position.target_topic
        };
        const bool has_ended = origin.cluster_id != plan.source_id ||
                               std::ranges::count(plan.recreated, topic) > 0 ||
                               std::ranges::count(plan.deleted, topic) > 0;
        if (has_ended && !kafka::is_retired(origin)) {
            retire(origin, position);
        } else {
            renewed[origin] = position;
        }
    }
    for (const client::FormerPosition& one : plan.adopted) renewed[one.origin] = one.position;
    for (const ResumePoint& point : plan.resumed) {
        if (point.before) retire(point.origin, *point.before);
        renewed[point.origin] = point.after;
        renewed[point.origin].intent = {};
        if (const client::TopicInfo* const topic = target.topic(point.after.target_topic))
            renewed[point.origin].target_topic_id = topic->id;
    }
    return renewed;
}

// Changes positions in the open transaction, unless a mirror has moved them since the plan.
// The link's leading mirror must be fenced.
Task<Status> replace_positions(
    client::ClusterClient& target,
    client::TransactionalProducer& producer,
    std::string link,
    PositionsByOrigin before,
    PositionsByOrigin after,
    Instant deadline
) {
    client::LinkPositionsReader reader(target, link);
    SEALANE_CO_CHECK(
        co_await client::fence_and_read(target, link, client::Writers::kWorkers, reader, deadline)
    );
    PositionsByOrigin all = after;
    all.insert(before.begin(), before.end());
    std::vector<kafka::Record> records;
    for (const auto& [origin, position] : all) {
        if (after.contains(origin) && before[origin] == position) continue;
        if (reader.positions().position_in(origin, position.target_topic_id) != before[origin])
            co_return fail(
                ErrorCode::kBusy,
                "link " + link + " has replicated more of " + origin.topic_name + " meanwhile"
            );
        SEALANE_CO_TRY(
            auto record, kafka::position_record(origin, position, target.world().wall())
        );
        if (!after.contains(origin)) record.value.reset();
        records.push_back(std::move(record));
    }
    if (!records.empty())
        SEALANE_CO_CHECK(co_await client::write_in_transaction(
            producer, reader.partition(), std::move(records), deadline
        ));
    co_return Status{};
}

// Returns the plan with the positions that the fenced mirror has reached in partitions that go
// back.
Task<Result<SourceRenewal>> with_final_positions(
    client::ClusterClient& target, SourceRenewal plan, Instant deadline
) {
    const std::string& link = plan.link.name.value;
    client::LinkPositionsReader reader(target, link);
    SEALANE_CO_CHECK(
        co_await client::fence_and_read(target, link, client::Writers::kWorkers, reader, deadline)
    );
    for (ResumePoint& point : plan.resumed) {
        if (!point.goes_back()) continue;
        const auto now =
            reader.positions().position_in(point.origin, point.before->target_topic_id);
        if (now.next < point.before->next || now.target_topic.empty()) continue;
        if (now.next > point.before->next || now.intent != point.before->intent)
            point.before = plan.state.kept->positions[point.origin] = now;
        SEALANE_CO_TRY(
            point.before,
            co_await client::read_intent(
                target,
                point.origin.partition_index,
                *point.before,
                failover::OtherProducers::kAllowed,
                deadline - target.world().now()
            )
        );
    }
    co_return plan;
}

Task<Status> commit_renewal(
    client::ClusterClient& target, const SourceRenewal& plan, Instant deadline
) {
    constexpr Duration kRenewalTransactionTimeout = 60s;
    const std::string& link = plan.link.name.value;
    std::map<std::string, PositionsByOrigin> former;
    for (const client::FormerPosition& one : plan.adopted)
        former[one.link][one.origin] = one.position;
    for (const auto& [name, positions] : former) {
        client::LinkPositionsReader reader(target, name);
        SEALANE_CO_CHECK(
            co_await client::fence_and_read(target, name, client::Writers::kAll, reader, deadline)
        );
    }
    client::LinkNotebook notebook(target, link);
    SEALANE_CO_CHECK(co_await notebook.read(deadline));
    client::TransactionalProducer producer(
        target, client::transactional_id_of(link), kRenewalTransactionTimeout
    );
    SEALANE_CO_CHECK(co_await producer.begin_anew(deadline));
    for (const auto& [name, positions] : former)
        SEALANE_CO_CHECK(co_await replace_positions(target, producer, name, positions, {}, deadline)
        );
    SourceRenewal current = plan;
    // In a later epoch, another renewal may have moved the positions.
    if (notebook.notes().order.epoch == plan.state.epoch) {
        SEALANE_CO_TRY(current, co_await with_final_positions(target, plan, deadline));
    }
    SEALANE_CO_CHECK(co_await replace_positions(
        target,
        producer,
        link,
        current.state.kept->positions,
        renewed_positions(current, target.metadata()),
        deadline
    ));
    // The mirror reads its positions again in a new epoch.
    kafka::LinkOrder order = notebook.notes().order;
    ++order.epoch;
    std::vector<kafka::Record> notes(1);
    SEALANE_CO_TRY(notes.front(), kafka::note_of(order, target.world().wall()));
    const TopicPartition notes_partition{kafka::positions_topic_of(link), kafka::kLinkNotes};
    SEALANE_CO_CHECK(
        co_await client::write_in_transaction(producer, notes_partition, std::move(notes), deadline)
    );
    co_return co_await producer.commit(deadline);
}

// The renewal uses the mirror's transactional ID, which a mirror takes back when it reconnects.
Task<Status> renew_at_kafka(
    client::ClusterClient& target, const SourceRenewal& plan, Duration timeout
) {
    const Instant deadline = target.world().now() + timeout;
    const auto attempt = [&] { return commit_renewal(target, plan, deadline); };
    co_return co_await client::repeat_transaction(
        target, attempt, client::means_aborted_transaction, deadline
    );
}

// Whether the link has nothing to replicate, or has replicated something since `earlier`.
bool has_progressed_since(const LinkStatus& earlier, const LinkStatus& now) {
    constexpr auto kNext = &LinkPartitionStatus::next;
    return now.lag() == 0 ||
           !std::ranges::equal(earlier.partitions, now.partitions, {}, kNext, kNext);
}

Task<Status> read_lag_from(
    ClusterPool& pool, LinkSource& link_source, const Link& link, LinkStatus& status
) {
    constexpr ResponseTimeout kLagTimeout{10s};
    SEALANE_CO_TRY(client::ClusterClient* const source, co_await link_source.open(kLagTimeout));
    SEALANE_CO_TRY(client::ClusterClient* const target, pool.get(status.to));
    const Instant deadline = pool.world().now() + kLagTimeout;
    SEALANE_CO_TRY(const auto topics, co_await carried_topics(*source, link, deadline, status));
    SEALANE_CO_TRY(
        status.partitions,
        co_await read_partitions(*source, *target, link, topics, status, deadline)
    );
    co_return Status{};
}

// For a site behind NAT, the status has only the lag of its last report, which may be older than
// the renewal.
Task<void> add_lag_of_remote_site(ClusterPool& pool, const Link& link, LinkStatus& status) {
    if (status.lag_is_known || !status.runs() || !can_call_site(pool.topology(), link)) co_return;
    LinkSource source(pool, link, SourceForm::kDigests);
    status.lag_is_known = (co_await read_lag_from(pool, source, link, status)).has_value();
    co_await source.stop();
}

}  // namespace

Task<Status> run_source_renewal(ClusterPool& pool, const SourceRenewal& plan, Duration timeout) {
    SEALANE_CO_TRY(client::ClusterClient* const target, pool.get(plan.link.to.value));
    // A rerun at a Sealane target may find that only the new epoch is missing.
    if (plan.state.kept && !plan.changes_primary()) co_return Status{};
    const Status done =
        co_await (plan.state.kept ? renew_at_kafka : renew_at_sealane)(*target, plan, timeout);
    if (done) co_return done;
    co_return fail(
        done.error().code(),
        concat(
            plan.link.to.value,
            " has not confirmed the renewal: ",
            done.error().detail(),
            plan.state.kept ? "" : ". If its brokers are older than this command, upgrade them",
            ". To resume, rerun: ",
            link_command("renew", plan.link.name.value)
        )
    );
}

// The standby gets the positions with the log, and pins the topics when it takes over.
Task<Status> renew_standby(
    ClusterPool& pool, const SourceRenewal& plan, std::string name, Instant deadline
) {
    SEALANE_CO_TRY(client::ClusterClient* const standby, pool.get(name));
    const auto done = co_await send_link_order(*standby, source_replacement(plan), deadline);
    if (done) co_return Status{};
    co_return fail(
        done.error().code(),
        concat(
            "the link is renewed at ",
            plan.link.to.value,
            ", but would not follow a failover to ",
            name,
            " (",
            done.error().detail(),
            "). When that cluster is back, rerun: ",
            link_command("renew", plan.link.name.value)
        )
    );
}

// A mirror that retries a partition reports no cause until it fails again, so one good status
// proves nothing.
Task<Result<LinkStatus>> await_renewed_link(
    OperationContext context,
    ClusterPool& pool,
    const Link& link,
    const SourceRenewal* renewal,
    Instant deadline
) {
    constexpr Duration kBetweenStatuses = 1s;
    constexpr ResponseTimeout kStatusTimeout{10s};
    const std::vector<const Link*> links{&link};
    std::optional<LinkStatus> first;
    bool was_running = false;
    while (!context.interrupted()) {
        auto all = co_await ask_links(pool, links, pool.world().now() + kStatusTimeout);
        co_await add_lag_of_remote_site(pool, link, all.front());
        const LinkStatus& now = all.front();
        if (!first && now.lag_is_known) first = now;
        bool runs = first && now.runs();
        if (renewal != nullptr) {
            const Instant limit = pool.world().now() + kStatusTimeout;
            SEALANE_CO_TRY(
                const bool has_new_ids, co_await keep_old_ids_unpinned(pool, *renewal, now, limit)
            );
            runs = runs && has_new_ids;
        }
        if (now.verdict == LinkHealth::kPaused ||
            (runs && was_running && has_progressed_since(*first, now)))
            co_return now;
        if (pool.world().now() >= deadline && (was_running || !runs))
            co_return fail(
                ErrorCode::kInvalidRequest,
                concat(
                    "the renewal is stored, but link ",
                    now.link,
                    now.runs()
                        ? " has replicated nothing yet; check its mirrors, and the source for "
                          "open transactions"
                        : " is still " + now.verdict_and_cause()
                )
            );
        was_running = runs;
        co_await pool.world().sleep(kBetweenStatuses);
    }
    co_return fail(Error::stopped());
}

}  // namespace sealane::topology
