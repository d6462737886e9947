#include "common/link/salvage_keeper.hpp"

#include "common/base/crc32c.hpp"
#include "common/base/mutants.hpp"
#include "common/base/topic_name.hpp"
#include "common/client/admin.hpp"
#include "common/client/list_offsets.hpp"
#include "common/config/scalar.hpp"
#include "common/kafka/messages/mirror.hpp"
#include "common/kafka/records/record_batch_builder.hpp"
#include "common/link/link_order.hpp"
#include "common/link/many_partitions.hpp"
#include "common/link/record_stream.hpp"
#include "common/link/rejoin_steps.hpp"

#include <algorithm>

namespace sealane::client {
namespace {

using runtime::Task;

constexpr std::size_t kSalvageBatchBytes = 256U << 10U;
constexpr std::size_t kSalvageTransactionBytes = 2U << 20U;
constexpr Duration kSalvageTransactionTimeout = 60s;
// Whatever the old topic took is taken again.
constexpr std::int64_t kLargestRecord = 100 << 20U;

std::string kept_index_name(std::string_view failover) {
    return "salvage.kept." + std::string(failover);
}

Result<BufferSlice> salvage_batch_of(kafka::RecordBatchBuilder builder) {
    SEALANE_TRY(const auto batch, std::move(builder).build());
    return batch.bytes();
}

Result<BufferSlice> salvage_batch_of(const kafka::Record& record) {
    kafka::RecordBatchBuilder builder({});
    (void)builder.add(record);  // the first is always taken
    return salvage_batch_of(std::move(builder));
}

std::string numbered_salvage_topic(const std::string& name, const std::string& original) {
    constexpr std::size_t kKeptOfLongName = 220;
    return name.substr(0, kKeptOfLongName) + "-" +
           std::to_string(crc32c(std::as_bytes(std::span(original))));
}

Task<Status> create_salvage_topic(
    ClusterClient& cluster, std::string original, std::string name, Instant deadline
) {
    Admin admin(cluster);
    SEALANE_CO_TRY(const auto topic, co_await admin.describe_topic(original, deadline));
    NewTopic kept;
    kept.name = name;
    kept.partitions = static_cast<std::int32_t>(topic.partitions.size());
    kept.configs = {
        {"cleanup.policy", "delete"},
        {"retention.ms", "-1"},
        {"retention.bytes", "-1"},
        {"max.message.bytes", std::to_string(kLargestRecord)},
        {"segment.bytes", std::to_string(2 * kLargestRecord)}
    };
    // The cluster's defaults must neither refuse nor replace the records' timestamps.
    kept.configs["message.timestamp.type"] = "CreateTime";
    SEALANE_CO_CHECK(co_await cluster.refresh_all(deadline));
    if (cluster.metadata().topic(name) != nullptr) {
        // A topic from an earlier failover may have been given a retention since.
        const ConfigResource resource{.name = name};
        SEALANE_CO_TRY(auto present, co_await admin.describe_configs(resource, deadline));
        std::vector<ConfigChange> changes;
        for (const auto& [key, value] : kept.configs)
            if (present[key].value != value) changes.push_back({.key = key, .value = value});
        if (!changes.empty())
            SEALANE_CO_CHECK(co_await admin.alter_configs(resource, changes, deadline));
    }
    NewTopic unlimited = kept;
    for (const char* limit : {"message.timestamp.before.max.ms", "message.timestamp.after.max.ms"})
        unlimited.configs[limit] = std::to_string(INT64_MAX);
    Status made = co_await create_or_grow(cluster, std::move(unlimited), deadline);
    // Apache Kafka before 3.6 does not know these limits.
    if (!made && made.error().code() == ErrorCode::kInvalidConfig)
        made = co_await create_or_grow(cluster, std::move(kept), deadline);
    co_return made ? made : fail(made.error().in(name));
}

// The topics of a cluster that a link writes or has fenced.
std::set<std::string> topics_held_by(const kafka::MirrorLinksResponse& links) {
    std::set<std::string> held;
    for (const auto& link : links.links)
        for (const kafka::MirrorLinkTopic& topic : link.topics) held.insert(topic.target_topic);
    for (const auto& fence : links.fences)
        for (const kafka::MirrorLinkTopic& topic : fence.topics) held.insert(topic.source_topic);
    return held;
}

}  // namespace

Task<Status> for_each_part(
    runtime::World& world,
    const std::vector<SalvagePart>& parts,
    std::function<Task<Status>(const SalvagePart&)> step
) {
    const auto offsets = [&parts](std::size_t i) { return parts[i].to - parts[i].begin(); };
    const auto read = [&](std::size_t i) { return step(parts[i]); };
    co_return co_await for_each_read(world, parts.size(), offsets, read);
}

Offset SalvagePart::begin() const {
    Offset first = head_from < head_to ? head_from : from;
    for (const auto& [producer, start] : unended) first = std::min(first, start);
    return first;
}

bool SalvagePart::holds(const ConsumerRecord& record) const {
    if (excluded.contains(record.producer)) return false;
    if (record.record.offset >= head_from && record.record.offset < head_to) return true;
    if (record.record.offset >= from) return !refetched.contains(record.record.offset);
    const auto open = unended.find(record.producer);
    return open != unended.end() && record.record.offset >= open->second;
}

// A topic that the link has replicated holds what an earlier rejoin has kept, and is fenced now.
std::string SalvagedFailover::salvage_topic_of(const std::string& topic) const {
    std::string usual = "salvage." + topic;
    if (usual.size() > kLongestTopicName) usual = numbered_salvage_topic(usual, topic);
    const bool is_fenced =
        std::ranges::find(topics, usual, &kafka::MirrorLinkTopic::source_topic) != topics.end();
    return is_fenced ? usual + "." + std::to_string(authority_epoch) : usual;
}

Task<Result<SalvageTopics>> choose_salvage_topics(
    ClusterClient& old_primary,
    SalvagedFailover failover,
    std::vector<SalvagePart> parts,
    Instant deadline
) {
    SalvageTopics names;
    if (parts.empty()) co_return names;
    ConnectedPrimary own(old_primary);
    SEALANE_CO_TRY(const auto present, co_await own.topics(deadline));
    SEALANE_CO_TRY(
        const auto links,
        co_await send_link_request(old_primary, kafka::MirrorLinksRequest{}, deadline)
    );
    const std::set<std::string> held = topics_held_by(links);
    for (const SalvagePart& part : parts) {
        const std::string& topic = part.partition.topic;
        if (names.contains(topic)) continue;
        const std::string usual = failover.salvage_topic_of(topic);
        std::string name = usual;
        for (int attempt = 0; held.contains(name) || failover::collides(name, present); ++attempt) {
            name = numbered_salvage_topic(usual, topic);
            if (attempt > 0) name += "-" + std::to_string(attempt);
        }
        names[topic] = std::move(name);
    }
    co_return names;
}

Task<Result<std::int64_t>> keep_salvage(
    ClusterClient& old_primary,
    SalvagedFailover failover,
    std::vector<SalvagePart> parts,
    Duration timeout
) {
    SalvageKeeper writer(old_primary, failover.name());
    if (parts.empty() || SEALANE_MUTANT("cut-before-kept")) co_return 0;
    SEALANE_CO_CHECK(co_await writer.join(old_primary.world().now() + timeout));
    runtime::World& world = old_primary.world();
    SEALANE_CO_TRY(
        const SalvageTopics names,
        co_await choose_salvage_topics(old_primary, failover, parts, world.now() + timeout)
    );
    const std::vector<std::pair<std::string, std::string>> topics(names.begin(), names.end());
    const auto create = [&](std::size_t i) {
        const auto& [original, name] = topics[i];
        return create_salvage_topic(old_primary, original, name, world.now() + timeout);
    };
    SEALANE_CO_CHECK(co_await for_each_index(world, topics.size(), kChangesAtOnce, create));
    std::int64_t records = 0;
    const auto copy = [&](const SalvagePart& part) -> Task<Status> {
        const std::string& topic = names.at(part.partition.topic);
        SEALANE_CO_TRY(const std::int64_t some, co_await writer.write(part, topic, timeout));
        records += some;
        co_return Status{};
    };
    SEALANE_CO_CHECK(co_await for_each_part(world, parts, copy));
    co_return records;
}

void add_kept_origin(kafka::Record& record, const KeptOrigin& origin) {
    const std::string value = origin.failover + ":" + std::to_string(origin.offset.value);
    record.headers.push_back({std::string(kKeptOriginHeader), BufferSlice::copy_of(value)});
}

std::optional<KeptOrigin> take_kept_origin(kafka::Record& record) {
    if (record.headers.empty()) return std::nullopt;
    const kafka::RecordHeader& header = record.headers.back();
    if (header.key != kKeptOriginHeader || !header.value) return std::nullopt;
    const std::string_view value = header.value->text();
    const std::size_t colon = value.rfind(':');
    if (colon == std::string_view::npos) return std::nullopt;
    const auto offset = config::parse_int(value.substr(colon + 1));
    if (!offset || *offset < 0 || *offset == INT64_MAX) return std::nullopt;
    KeptOrigin origin{std::string(value.substr(0, colon)), Offset(*offset)};
    record.headers.pop_back();
    return origin;
}

std::string kept_index_topic(std::string_view failover) {
    return kafka::positions_topic_of(kept_index_name(failover));
}

SalvageKeeper::SalvageKeeper(ClusterClient& old_writer, std::string failover)
    : cluster_(old_writer),
      failover_(std::move(failover)),
      reader_(old_writer, kept_index_name(failover_)),
      producer_(old_writer, "sealane-" + kept_index_name(failover_), kSalvageTransactionTimeout) {}

Task<Status> SalvageKeeper::make_topic(Instant deadline) {
    SEALANE_CO_TRY(const bool there, co_await reader_.exists(deadline));
    if (there) co_return Status{};
    Admin admin(cluster_);
    NewTopic topic;
    topic.name = reader_.partition().topic;
    topic.partitions = 1;
    topic.configs = {{"cleanup.policy", "compact"}};
    const Status made = co_await admin.create_topic(std::move(topic), deadline);
    if (made || made.error().code() == ErrorCode::kTopicAlreadyExists) co_return Status{};
    co_return made;
}

Task<Status> SalvageKeeper::join(Instant deadline) {
    SEALANE_CO_CHECK(co_await make_topic(deadline));
    // Kafka lists a new topic before its leader serves it, and a transaction retries nothing.
    SEALANE_CO_CHECK(
        co_await list_offset(cluster_, reader_.partition(), StartAt::latest(), deadline)
    );
    SEALANE_CO_CHECK(co_await producer_.begin_anew(deadline));
    // A word of our own, behind everything that was committed before.
    const kafka::LinkOwner me{cluster_.world().random_uuid(), 0};
    SEALANE_CO_TRY(const auto word, kafka::owner_record(me, cluster_.world().wall()));
    SEALANE_CO_TRY(BufferSlice batch, salvage_batch_of(word));
    std::vector<TransactionalProducer::Batches> parts;
    parts.push_back({reader_.partition(), {batch}});
    SEALANE_CO_TRY(const auto written, co_await producer_.write(std::move(parts), deadline));
    if (written.front().error) co_return fail(*written.front().error);
    SEALANE_CO_CHECK(co_await producer_.commit(deadline));
    co_return co_await reader_.read_to(me, deadline);
}

kafka::MirrorOrigin SalvageKeeper::origin_of(const SalvagePart& part) const {
    return {
        cluster_.metadata().cluster_id(),
        part.topic_id,
        part.partition.topic,
        part.partition.partition
    };
}

Task<Status> SalvageKeeper::commit(SalvagePart part, Bunch bunch, Duration timeout) {
    kafka::LinkPosition position;
    position.target_topic = bunch.topic;
    position.next = bunch.next;
    position.last_epoch = bunch.last_epoch;
    position.others = part.diverged_at;
    SEALANE_CO_TRY(
        const auto record,
        kafka::position_record(origin_of(part), position, cluster_.world().wall())
    );
    waiting_.push_back({record, {{bunch.topic, part.partition.partition}, {}}});
    if (bunch.batch) waiting_.back().records.batches.push_back(*std::move(bunch.batch));
    const std::size_t mine = ++queued_;
    while (committed_ < mine) {
        if (failure_) co_return fail(*failure_);
        if (std::exchange(is_committing_, true)) {
            co_await progress_.wait_until(Instant::never());
            continue;
        }
        const auto count = co_await commit_waiting(cluster_.world().now() + timeout);
        if (!count) failure_ = count.error();
        committed_ += count.value_or(0);
        is_committing_ = false;
        progress_.notify_all();
    }
    co_return Status{};
}

Task<Result<std::size_t>> SalvageKeeper::commit_waiting(Instant deadline) {
    kafka::RecordBatchBuilder positions({.size_limit = kSalvageBatchBytes});
    std::vector<TransactionalProducer::Batches> parts;
    std::size_t count = 0;
    std::size_t bytes = 0;
    while (!waiting_.empty() && bytes < kSalvageTransactionBytes) {
        Waiting& next = waiting_.front();
        const auto is_same = [&next](const auto& one) {
            return one.partition == next.records.partition;
        };
        if (std::ranges::any_of(parts, is_same) || !positions.add(next.position)) break;
        for (const BufferSlice& batch : next.records.batches) bytes += batch.size();
        if (!next.records.batches.empty()) parts.push_back(std::move(next.records));
        waiting_.pop_front();
        ++count;
    }
    SEALANE_CO_TRY(BufferSlice index, salvage_batch_of(std::move(positions)));
    parts.push_back({reader_.partition(), {index}});
    SEALANE_CO_TRY(const auto written, co_await producer_.write(std::move(parts), deadline));
    for (const auto& one : written)
        if (one.error) co_return fail(*one.error);
    SEALANE_CO_CHECK(co_await producer_.commit(deadline));
    co_return count;
}

Task<Result<OffsetRanges>> SalvageKeeper::find_saved(
    SalvagePart part, std::string topic, Offset unmarked_to, Duration timeout
) {
    const auto deadline = [&] { return cluster_.world().now() + timeout; };
    const TopicPartition copy{std::move(topic), part.partition.partition};
    SEALANE_CO_TRY(
        const auto start, co_await list_offset(cluster_, copy, StartAt::earliest(), deadline())
    );
    SEALANE_CO_TRY(
        const auto end, co_await list_offset(cluster_, copy, StartAt::latest(), deadline())
    );
    OffsetRanges saved;
    if (start.offset == end.offset) co_return saved;
    bool has_only_rest_of_part = start.offset > Offset(0);
    const auto add = [&](kafka::Record record) {
        const auto origin = take_kept_origin(record);
        const bool is_own = origin && origin->failover == failover_;
        if (is_own) saved.add(origin->offset, origin->offset + 1);
        if (!origin && unmarked_to > Offset(0)) saved.add(Offset(0), unmarked_to);
        if (!is_own || origin->offset <= part.begin() || origin->offset >= part.to)
            has_only_rest_of_part = false;
    };
    SEALANE_CO_CHECK(
        co_await visit_committed(cluster_, copy, {start.offset, end.offset}, add, timeout)
    );
    if (!has_only_rest_of_part) co_return saved;
    // The copy has lost its first records, and begins again so that all stay in their order.
    Admin admin(cluster_);
    SEALANE_CO_CHECK(co_await admin.delete_records(copy, end.offset, deadline()));
    co_return OffsetRanges{};
}

Task<Result<std::int64_t>> SalvageKeeper::write(
    SalvagePart part, std::string topic, Duration patience
) {
    const auto& known = reader_.positions().positions;
    const auto before = known.find(origin_of(part));
    OffsetRanges saved;
    if (before != known.end()) {
        // Only versions that did not mark their records have left out the point of divergence.
        const Offset unmarked_to =
            before->second.others == kNoOffset ? before->second.next : Offset(0);
        SEALANE_CO_TRY(saved, co_await find_saved(part, topic, unmarked_to, patience));
    }
    const Offset first = part.begin();
    if (first >= part.to) co_return 0;
    LeaderEpoch last_epoch = before == known.end() ? kNoLeaderEpoch : before->second.last_epoch;
    // The salvage topic may be new too.
    const TopicPartition salvage{topic, part.partition.partition};
    SEALANE_CO_CHECK(co_await list_offset(
        cluster_, salvage, StartAt::latest(), cluster_.world().now() + patience
    ));
    RecordStream records(cluster_, part.partition, first, part.to, Isolation::kReadCommitted);
    const kafka::BatchOptions options{
        .codec = kafka::Codec::kLz4, .size_limit = kSalvageBatchBytes
    };
    kafka::RecordBatchBuilder builder(options);
    std::int64_t count = 0;
    Status status{};
    for (bool more = true; more && status;) {
        auto next = co_await records.next(patience);
        if (!next) {
            status = fail(next.error());
            break;
        }
        more = next->has_value();
        if (more && (!part.holds(**next) || saved.contains((**next).record.offset))) continue;
        if (more) add_kept_origin((**next).record, {failover_, (**next).record.offset});
        if (more) last_epoch = std::max(last_epoch, (**next).leader_epoch);
        const bool taken = more && builder.add((**next).record);
        if (taken) ++count;
        if (taken) continue;
        const Offset until = more ? (**next).record.offset : part.to;
        std::optional<BufferSlice> full;
        if (!builder.empty()) {
            auto batch =
                salvage_batch_of(std::exchange(builder, kafka::RecordBatchBuilder(options)));
            if (!batch) status = fail(batch.error());
            if (batch) full = *std::move(batch);
        }
        if (status)
            status = co_await commit(part, {topic, std::move(full), until, last_epoch}, patience);
        if (more && status && builder.add((**next).record)) ++count;
    }
    co_await records.stop();
    if (!status) co_return fail(status.error());
    co_return count;
}

}  // namespace sealane::client
