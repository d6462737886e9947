#include "topology/recovery/kafka_rejoin.hpp"

#include "common/base/text.hpp"
#include "common/client/topic_settings.hpp"
#include "common/config/scalar.hpp"
#include "common/failover/carried_ranges.hpp"
#include "common/link/kafka_orders.hpp"
#include "common/link/link_topic.hpp"
#include "common/link/many_partitions.hpp"
#include "common/link/missing_records.hpp"
#include "common/link/rejoin_steps.hpp"
#include "common/link/role_topic.hpp"
#include "topology/links/kafka_standby.hpp"
#include "topology/recovery/record_stream.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr std::int64_t kLastOffsetsCompared = 100;

struct KafkaRejoin {
    client::ClusterClient& old_primary;
    client::ClusterClient& new_primary;
    Duration timeout;
    [[nodiscard]] Instant deadline() const { return old_primary.world().now() + timeout; }
};

Result<KafkaRejoin> open_kafka_rejoin(ClusterPool& pool, const RejoinPlan& plan, Duration timeout) {
    SEALANE_TRY(client::ClusterClient* const old_primary, pool.get(plan.link.from.value));
    SEALANE_TRY(client::ClusterClient* const new_primary, pool.get(plan.link.to.value));
    return KafkaRejoin{*old_primary, *new_primary, timeout};
}

const SalvagePart* tail_in(const RejoinPlan& plan, const TopicPartition& partition) {
    const auto found = std::ranges::find(plan.parts, partition, &SalvagePart::partition);
    return found == plan.parts.end() ? nullptr : &*found;
}

// Settings cannot tell this, because they may have been different for a moment.
Task<Result<bool>> was_compacted(
    client::ClusterClient& cluster, TopicPartition partition, LogRange range, Duration timeout
) {
    client::RangeReader reader(
        cluster, std::move(partition), range.from, range.to, client::Isolation::kReadUncommitted
    );
    Result<bool> found = false;
    while (found && !*found && !reader.at_end()) {
        const auto fetched = co_await reader.fetch(timeout);
        if (!fetched) {
            found = fail(fetched.error());
            break;
        }
        for (const kafka::RecordBatch& batch : fetched->batches) {
            if (batch->base_offset() > range.from ||
                batch->record_count() <= batch->last_offset_delta())
                found = true;
            range.from = batch->next_offset();
        }
    }
    co_await reader.stop();
    co_return found;
}

// Kafka acknowledges from the page cache, so a power failure can cost it records that it had
// replicated. The reverse link would never bring those back.
Task<Status> check_last_records(
    KafkaRejoin at, TopicPartition partition, const kafka::LinkPosition& history, LogRange at_new
) {
    const Error lost(
        ErrorCode::kCorrupt,
        partition.to_string() +
            ": the last replicated records differ, so one of the clusters has lost some; nothing "
            "was changed. Save the old primary's topic, which may have the only copy of them. Then "
            "delete it there, and rerun the command. It is then copied in full"
    );
    SEALANE_CO_TRY(
        const LogRange at_old, co_await log_range(at.old_primary, partition, false, at.deadline())
    );
    if (at_old.to < failover::target_end(history.ranges)) co_return fail(lost);
    if (history.ranges.empty()) co_return Status{};
    const kafka::CarriedRange last = history.ranges.back();
    const std::int64_t first = std::max(
        {std::int64_t{0},
         last.count - kLastOffsetsCompared,
         at_new.from - last.source,
         at_old.from - last.target}
    );
    std::map<std::int64_t, kafka::Record> expected;
    bool differs = false;
    const auto keep = [&](const kafka::Record& record) {
        expected[record.offset - last.source] = record;
    };
    const auto compare = [&](const kafka::Record& record) {
        const auto other = expected.find(record.offset - last.target);
        if (other != expected.end() &&
            (other->second.key != record.key || other->second.value != record.value))
            differs = true;
    };
    SEALANE_CO_CHECK(co_await client::visit_committed(
        at.new_primary, partition, {last.source + first, last.source + last.count}, keep, at.timeout
    ));
    SEALANE_CO_CHECK(co_await client::visit_committed(
        at.old_primary,
        partition,
        {last.target + first, last.target + last.count},
        compare,
        at.timeout
    ));
    co_return differs ? fail(lost) : Status{};
}

// Where a Kafka cluster's own records begin since it took over.
Task<Result<std::map<TopicPartition, Offset>>> read_own_ends(
    KafkaRejoin at, const RejoinPlan& plan
) {
    std::map<TopicPartition, Offset> ends;
    if (!plan.back.from_kafka || !plan.moved.closed.empty()) co_return ends;
    SEALANE_CO_TRY(
        client::KafkaRoles roles, co_await client::read_roles(at.new_primary, at.deadline())
    );
    if (const auto* opened = roles.find(plan.moved.link))
        for (const kafka::MirrorLinkEnd& end : opened->own_ends)
            ends[{end.topic, end.partition_index}] = end.end_offset;
    co_return ends;
}

Task<Status> plan_positions(KafkaRejoin at, RejoinPlan& plan) {
    SEALANE_CO_TRY(auto own_ends, co_await read_own_ends(at, plan));
    const kafka::LinkPositions kept = plan.moved.kept.value_or(kafka::LinkPositions{});
    const std::string old_id = at.old_primary.metadata().cluster_id();
    std::vector<std::pair<const failover::RejoinTopic*, kafka::MirrorLinkEnd>> partitions;
    for (const failover::RejoinTopic& topic : plan.topics)
        for (const kafka::MirrorLinkEnd& end : topic.common)
            if (topic.action == failover::RejoinTopic::Action::kTruncate)
                partitions.emplace_back(&topic, end);
    const auto plan_one = [&](std::size_t i) -> Task<Status> {
        const auto& [topic, end] = partitions[i];
        const TopicPartition partition{topic->name, end.partition_index};
        const kafka::MirrorOrigin origin{
            at.new_primary.metadata().cluster_id(),
            topic->at_new.id,
            topic->name,
            end.partition_index
        };
        kafka::LinkPosition position;
        bool ends_with_marker = plan.back.from_kafka;
        if (!plan.moved.closed.empty()) {
            position = kept.position_in(origin, topic->at_old.id);
        } else if (plan.back.from_kafka) {
            auto outbound = kept.position_in(
                {old_id, topic->at_old.id, topic->name, end.partition_index}, topic->at_new.id
            );
            ends_with_marker = !outbound.ends_without_marker;
            failover::truncate_to_target(outbound, own_ends[partition]);
            position = failover::reversed(outbound, own_ends[partition]);
        } else {
            position.next = end.end_offset;
            position.ranges = {{Offset(0), Offset(0), end.end_offset.value}};
        }
        if (end.partition_index.value < topic->at_new.partitions) {
            SEALANE_CO_TRY(
                const LogRange log,
                co_await log_range(at.new_primary, partition, false, at.deadline())
            );
            SEALANE_CO_CHECK(co_await check_last_records(at, partition, position, log));
            // Retention in an idle partition also deletes the marker after the last record.
            if (position.ranges.empty() || (ends_with_marker && log.from == position.next + 1))
                position.next = std::max(position.next, log.from);
        }
        position.target_topic = topic->name;
        position.target_topic_id = topic->at_old.id;
        plan.positions[origin] = std::move(position);
        co_return Status{};
    };
    co_return co_await client::for_each_index(
        at.old_primary.world(), partitions.size(), client::kShortReadsAtOnce, plan_one
    );
}

struct CutLogs {
    TopicPartition partition;
    LogRange truncated;  // at the old primary
    LogRange at_kafka;   // what replaces it
    bool is_whole = false;
};

// The topics of which the old primary has values that Kafka's compaction has removed, or may
// remove.
Task<Result<std::set<std::string>>> find_topics_with_history(
    KafkaRejoin at, const RejoinPlan& plan, const std::vector<CutLogs>& logs
) {
    std::set<std::string> found;
    std::vector<std::string> names;
    for (const failover::RejoinTopic& topic : plan.topics)
        if (topic.action == failover::RejoinTopic::Action::kTruncate) names.push_back(topic.name);
    if (names.empty()) co_return found;
    const std::vector<std::string> keys{"cleanup.policy", "min.compaction.lag.ms"};
    SEALANE_CO_TRY(
        auto here, co_await client::read_topic_settings(at.old_primary, names, keys, at.deadline())
    );
    SEALANE_CO_TRY(
        auto there, co_await client::read_topic_settings(at.new_primary, names, keys, at.deadline())
    );
    const auto history_ms = [](client::TopicSettings& settings) -> std::int64_t {
        if (settings["cleanup.policy"].value == "delete") return INT64_MAX;
        return config::parse_int(settings["min.compaction.lag.ms"].value).value_or(0);
    };
    for (const std::string& name : names)
        if (history_ms(here[name]) > history_ms(there[name])) found.insert(name);
    const auto offsets = [&logs](std::size_t i) {
        return logs[i].at_kafka.to - logs[i].at_kafka.from;
    };
    const auto scan = [&](std::size_t i) -> Task<Status> {
        const std::string& name = logs[i].partition.topic;
        if (found.contains(name) || history_ms(here[name]) != INT64_MAX ||
            logs[i].truncated.from >= logs[i].truncated.to)
            co_return Status{};
        SEALANE_CO_TRY(
            const bool compacted,
            co_await was_compacted(at.new_primary, logs[i].partition, logs[i].at_kafka, at.timeout)
        );
        if (compacted) found.insert(name);
        co_return Status{};
    };
    SEALANE_CO_CHECK(
        co_await client::for_each_read(at.old_primary.world(), logs.size(), offsets, scan)
    );
    co_return found;
}

// Adds the records of `at_old` that precede Kafka's offset `kafka_start` to the salvage.
Task<Status> salvage_head(
    KafkaRejoin at, RejoinPlan& plan, TopicPartition partition, LogRange at_old, Offset kafka_start
) {
    const auto topic =
        std::ranges::find(plan.topics, partition.topic, &failover::RejoinTopic::name);
    const auto common = std::ranges::find(
        topic->common, partition.partition, &kafka::MirrorLinkEnd::partition_index
    );
    Offset retained = kafka_start;  // without a link into Kafka, the offsets are the same
    if (plan.moved.kept)
        retained = failover::first_retained(
            plan.moved.kept->position_in(
                {at.old_primary.metadata().cluster_id(),
                 topic->at_old.id,
                 topic->name,
                 partition.partition},
                topic->at_new.id
            ),
            kafka_start
        );
    retained = std::min({retained, common->end_offset, at_old.to});
    if (retained <= at_old.from) co_return Status{};
    SalvagePart head{partition, topic->at_old.id, retained, retained, common->end_offset};
    head.head_from = at_old.from;
    head.head_to = retained;
    SEALANE_CO_CHECK(co_await client::skip_expired_head(at.old_primary, head, at.deadline()));
    SEALANE_CO_TRY(
        const auto any,
        co_await client::count_missing_records(at.old_primary, head, head.to, at.timeout, 1)
    );
    if (any == 0) co_return Status{};
    auto part = std::ranges::lower_bound(plan.parts, partition, {}, &SalvagePart::partition);
    if (part == plan.parts.end() || part->partition != partition)
        part = plan.parts.insert(part, head);
    part->head_from = head.head_from;
    part->head_to = head.head_to;
    co_return Status{};
}

Task<Status> salvage_truncated(KafkaRejoin at, RejoinPlan& plan, const std::vector<CutLogs>& logs) {
    SEALANE_CO_TRY(const auto with_history, co_await find_topics_with_history(at, plan, logs));
    const auto salvage = [&](std::size_t i) -> Task<Status> {
        const CutLogs& log = logs[i];
        const bool has_history = with_history.contains(log.partition.topic);
        if (!log.is_whole && !has_history) co_return Status{};
        co_return co_await salvage_head(
            at,
            plan,
            log.partition,
            log.truncated,
            has_history ? log.at_kafka.to : log.at_kafka.from
        );
    };
    co_return co_await client::for_each_index(
        at.old_primary.world(), logs.size(), client::kShortReadsAtOnce, salvage
    );
}

// Up to its own takeover, a Sealane cluster has Kafka's batches at Kafka's offsets.
Task<Status> plan_cuts(KafkaRejoin at, RejoinPlan& plan) {
    SEALANE_CO_TRY(
        const auto own,
        co_await client::send_link_request(
            at.old_primary, kafka::MirrorLinksRequest{}, at.deadline()
        )
    );
    failover::SharedTopics identical;
    for (const auto& link : own.links) {
        const bool is_whole = link.name == plan.back.name.value;
        if (!kafka::has_opened(link.state) ||
            (!is_whole && link.split_from != plan.back.name.value))
            continue;
        for (auto& [name, topic] : failover::shared_topics(link.topics, link.ends, true))
            if (is_whole || !identical.contains(name)) identical[name] = std::move(topic);
    }
    for (const failover::RejoinTopic& topic : plan.topics) {
        if (topic.action != failover::RejoinTopic::Action::kTruncate) continue;
        failover::SharedTopic& shared = identical[topic.name];
        if (shared.old_id != topic.at_old.id || shared.new_id != topic.at_new.id)
            shared.ends.clear();
        for (const kafka::MirrorLinkEnd& end : topic.common)
            plan.cuts.push_back(
                {topic.name, end.partition_index, shared.ends[end.partition_index].end_offset}
            );
    }
    std::vector<CutLogs> logs;
    // A partition is copied in full if retention or compaction has passed that offset.
    const auto check = [&](std::size_t i) -> Task<Status> {
        Offset& cut = plan.cuts[i].end_offset;
        const TopicPartition partition{plan.cuts[i].topic, plan.cuts[i].partition_index};
        const auto topic =
            std::ranges::find(plan.topics, partition.topic, &failover::RejoinTopic::name);
        if (partition.partition.value >= topic->at_new.partitions) co_return Status{};
        SEALANE_CO_TRY(
            const LogRange here, co_await log_range(at.old_primary, partition, false, at.deadline())
        );
        SEALANE_CO_TRY(
            const LogRange there,
            co_await log_range(at.new_primary, partition, false, at.deadline())
        );
        SEALANE_CO_TRY(
            const Offset compacted,
            co_await client::compacted_to(at.old_primary, partition, here.from, at.deadline())
        );
        if (std::max({here.from, there.from, compacted}) > cut) cut = Offset(0);
        logs.push_back(
            {partition,
             {std::max(here.from, cut), here.to},
             {std::max(there.from, cut), there.to},
             cut == Offset(0)}
        );
        if (there.to >= cut) co_return Status{};
        co_return fail(
            ErrorCode::kCorrupt,
            partition.to_string() +
                ": Kafka has lost records that only the old primary has now; nothing was changed"
        );
    };
    SEALANE_CO_CHECK(co_await client::for_each_index(
        at.old_primary.world(), plan.cuts.size(), client::kShortReadsAtOnce, check
    ));
    SEALANE_CO_CHECK(co_await salvage_truncated(at, plan, logs));
    plan.common = plan.cuts;
    plan.cuts_nothing = false;
    SEALANE_CO_CHECK(co_await client::idle_groups(at.old_primary, plan.common, at.deadline()));
    co_return Status{};
}

// In a compacted topic, a value of the tail would stay the last one of its key. Returns the
// primary's value or a tombstone for each such key, unless the link will bring a newer one.
Task<Result<std::vector<kafka::Record>>> find_repairs(
    KafkaRejoin at, const SalvagePart& tail, Offset next
) {
    std::map<std::string, kafka::Record, std::less<>> repairs;
    const WallTime now = at.old_primary.world().wall();
    const auto add_key = [&](client::ConsumerRecord& one) -> Result<Reading> {
        if (one.record.key && tail.holds(one))
            repairs.emplace(
                one.record.key->text(),
                kafka::text_record(one.record.key->text(), std::nullopt, now)
            );
        return Reading::kContinue;
    };
    SEALANE_CO_CHECK(co_await read_committed(
        at.old_primary, tail.partition, {tail.begin(), tail.to}, add_key, at.timeout
    ));
    // Compaction may have removed a tombstone of the tail together with its key.
    SEALANE_CO_TRY(
        const bool may_lack_keys,
        co_await was_compacted(at.old_primary, tail.partition, {tail.from, tail.to}, at.timeout)
    );
    std::set<std::string, std::less<>> old_keys;
    if (may_lack_keys) {
        const auto note_key = [&old_keys](const kafka::Record& record) {
            if (record.key) old_keys.emplace(record.key->text());
        };
        SEALANE_CO_TRY(
            const LogRange all,
            co_await log_range(at.old_primary, tail.partition, true, at.deadline())
        );
        SEALANE_CO_CHECK(co_await client::visit_committed(
            at.old_primary, tail.partition, all, note_key, at.timeout
        ));
    }
    // A slice would keep its whole fetch in memory.
    const auto detach = [](std::optional<BufferSlice>& bytes) {
        if (bytes) bytes = BufferSlice::copy_of(bytes->view());
    };
    const auto add_value = [&](const kafka::Record& record) {
        if (may_lack_keys && record.key && !old_keys.contains(record.key->text()))
            repairs.try_emplace(std::string(record.key->text()));
        const auto found = record.key ? repairs.find(record.key->text()) : repairs.end();
        if (found == repairs.end()) return;
        kafka::Record& repair = found->second = record;
        detach(repair.key);
        detach(repair.value);
        for (kafka::RecordHeader& header : repair.headers) detach(header.value);
    };
    SEALANE_CO_TRY(
        const LogRange log, co_await log_range(at.new_primary, tail.partition, true, at.deadline())
    );
    SEALANE_CO_CHECK(
        co_await client::visit_committed(at.new_primary, tail.partition, log, add_value, at.timeout)
    );
    std::vector<kafka::Record> records;
    for (auto& [key, record] : repairs)
        if (record.offset < next) records.push_back(std::move(record));
    co_return records;
}

using KeyRepairs = std::map<TopicPartition, std::vector<kafka::Record>>;

Task<Result<KeyRepairs>> find_all_repairs(KafkaRejoin at, const RejoinPlan& plan) {
    KeyRepairs repairs;
    std::set<std::string> topics;
    for (const SalvagePart& part : plan.parts) topics.insert(part.partition.topic);
    if (topics.empty()) co_return repairs;
    const std::vector<std::string> keys{"cleanup.policy"};
    SEALANE_CO_TRY(
        auto settings,
        co_await client::read_topic_settings(
            at.old_primary, {topics.begin(), topics.end()}, keys, at.deadline()
        )
    );
    for (const auto& [origin, position] : plan.positions) {
        const SalvagePart* const tail = tail_in(plan, {origin.topic_name, origin.partition_index});
        if (tail == nullptr) continue;
        const std::string& policy = settings[origin.topic_name][keys.front()].value;
        if (policy.empty())
            co_return fail(
                ErrorCode::kTopicAuthorizationFailed,
                "the cleanup.policy of " + origin.topic_name + " cannot be read"
            );
        if (!policy.contains("compact")) continue;
        SEALANE_CO_TRY(auto records, co_await find_repairs(at, *tail, position.next));
        if (!records.empty()) repairs[tail->partition] = std::move(records);
    }
    co_return repairs;
}

Task<Status> write_handovers(
    KafkaRejoin at,
    const RejoinPlan& plan,
    const KeyRepairs& repairs,
    client::TransactionalProducer& producer
) {
    std::vector<kafka::Record> records;
    for (auto [origin, position] : plan.positions) {
        const TopicPartition partition{origin.topic_name, origin.partition_index};
        const SalvagePart* const tail = tail_in(plan, partition);
        Offset end = tail != nullptr ? tail->to : plan.old_ends.at(partition);
        if (const auto repair = repairs.find(partition); repair != repairs.end()) {
            SEALANE_CO_TRY(
                const Offset first,
                co_await client::write_in_transaction(
                    producer, partition, repair->second, at.deadline()
                )
            );
            SEALANE_CO_TRY(
                const auto late,
                co_await client::first_committed(
                    at.old_primary, partition, {end, first}, at.timeout
                )
            );
            if (late)
                co_return fail(
                    ErrorCode::kInvalidRequest,
                    "a producer still writes to " + partition.to_string() +
                        "; stop it, and rerun the command"
                );
            end = first + std::ssize(repair->second);
        }
        failover::add_handover(position, end, tail != nullptr);
        SEALANE_CO_TRY(
            auto record, kafka::position_record(origin, position, at.old_primary.world().wall())
        );
        records.push_back(std::move(record));
    }
    if (records.empty()) co_return Status{};
    const TopicPartition positions{kafka::positions_topic_of(plan.back.name.value), PartitionId(0)};
    SEALANE_CO_CHECK(co_await client::write_in_transaction(
        producer, positions, std::move(records), at.deadline()
    ));
    co_return Status{};
}

}  // namespace

Task<Status> plan_with_kafka(ClusterPool& pool, RejoinPlan& plan, Instant deadline) {
    SEALANE_CO_TRY(
        const KafkaRejoin at, open_kafka_rejoin(pool, plan, deadline - pool.world().now())
    );
    co_return co_await (plan.back.into_kafka ? plan_positions : plan_cuts)(at, plan);
}

Task<Result<bool>> plan_stray_records(ClusterPool& pool, RejoinPlan& plan, Instant deadline) {
    if (!plan.back.into_kafka) co_return false;
    SEALANE_CO_TRY(client::ClusterClient* const standby, pool.get(plan.back.to.value));
    SEALANE_CO_TRY(plan.parts, co_await find_stray_records(*standby, plan.moved, deadline));
    if (plan.parts.empty()) co_return false;
    std::swap(plan.link.from, plan.link.to);
    plan.cuts_nothing = true;
    for (const auto& [origin, position] : plan.moved.kept->positions)
        if (tail_in(plan, {origin.topic_name, origin.partition_index}) != nullptr)
            plan.positions[origin] = position;
    co_return true;
}

Task<Status> resume_at_kafka(ClusterPool& pool, const RejoinPlan& plan, Duration timeout) {
    SEALANE_CO_TRY(const KafkaRejoin at, open_kafka_rejoin(pool, plan, timeout));
    SEALANE_CO_TRY(const KeyRepairs repairs, co_await find_all_repairs(at, plan));
    const std::string& name = plan.back.name.value;
    SEALANE_CO_CHECK(co_await client::make_link_topic(
        at.old_primary, kafka::positions_topic_of(name), at.deadline()
    ));
    SEALANE_CO_CHECK(co_await at.new_primary.refresh({}, at.deadline()));
    SEALANE_CO_TRY(
        const auto facts, co_await client::read_kafka_facts(at.old_primary, at.deadline())
    );
    kafka::AlterMirrorLinkRequest request;
    request.link_name = name;
    request.operation = kafka::kLinkRejoin;
    request.source_cluster_id = at.new_primary.metadata().cluster_id();
    // Positions from an outdated plan would replicate records twice.
    request.expected_epoch = plan.back_epoch;
    for (const failover::RejoinTopic& topic : plan.topics)
        if (topic.action == failover::RejoinTopic::Action::kTruncate)
            request.topics.push_back({topic.name, topic.at_new.id, topic.name});
    const auto rejoin = [&](client::KafkaRoles& roles,
                            client::TransactionalProducer& producer) -> Task<Status> {
        SEALANE_CO_CHECK(client::apply_order(roles, facts, request));
        co_return co_await write_handovers(at, plan, repairs, producer);
    };
    co_return co_await client::change_roles_with(at.old_primary, rejoin, at.deadline());
}

std::string kafka_rejoin_text(const RejoinPlan& plan) {
    const std::string& old = plan.link.from.value;
    const std::string& now = plan.link.to.value;
    const std::string follows = " follows " + now + " over link " + plan.back.name.value + ".";
    const bool saves_heads = std::ranges::any_of(plan.parts, [](const SalvagePart& part) {
        return part.head_from < part.head_to;
    });
    if (!plan.back.into_kafka)
        return "The offsets of " + now + " differ since " + old + " became the primary. " + old +
               " is truncated to that point, and" + follows + "\nUntil the lag is 0, only " + now +
               " has the records after that point." +
               (saves_heads ? "\nThe salvage may include records that " + now +
                                  " still has, and producing it duplicates those."
                            : "");
    std::string text;
    std::set<std::string> deleted;
    for (const failover::RejoinTopic& topic : plan.topics)
        if (topic.deletes_at_old()) deleted.insert(topic.name);
    for (const SalvagePart& part : plan.parts)
        if (!deleted.contains(part.partition.topic))
            text += concat(
                "  ",
                part.partition.to_string(),
                ": offsets ",
                part.begin().value,
                " to ",
                part.to.value - 1,
                "\n"
            );
    if (!text.empty())
        text = "Kafka cannot truncate, so these also stay in the logs of " + old + ":\n" + text +
               "Groups that have passed this point skip them, and slower groups read them. In "
               "compacted topics, their keys get the values of " +
               now + ".\n";
    return text + old + follows;
}

}  // namespace sealane::topology
