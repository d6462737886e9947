// Produce: validates the one batch of each partition in place, records too, appends it, and answers
// as acks asks: 0 nothing, 1 after the write, all when the high watermark has passed it. Requests
// of one connection append in their order; only the wait for durability happens beside later
// requests. The shards that own the partitions append in parallel.

#include "common/kafka/messages/produce.hpp"

#include "broker/api/by_owner.hpp"
#include "broker/api/drill_access.hpp"
#include "broker/api/handlers.hpp"
#include "broker/api/own_clients.hpp"
#include "broker/api/partition_lookup.hpp"
#include "broker/api/produce_order.hpp"
#include "broker/api/record_inspector.hpp"
#include "broker/api/rights.hpp"
#include "broker/api/transaction_gate.hpp"
#include "broker/errors/error_map.hpp"
#include "broker/replication/first_writes.hpp"
#include "common/base/mutants.hpp"
#include "common/base/own_topics.hpp"
#include "common/config/relay_topics.hpp"
#include "common/config/salvage_producer.hpp"
#include "common/kafka/records/batch_patch.hpp"
#include "common/kafka/records/compression.hpp"
#include "common/kafka/records/produce_validation.hpp"
#include "common/runtime/on_shard.hpp"

namespace sealane::broker {

using kafka::ProduceRequest;
using kafka::ProduceResponse;
using runtime::Task;
using PartitionAnswer = ProduceResponse::PartitionProduceResponse;

namespace {

constexpr kafka::ApiKey kApi = kafka::ApiKey::kProduce;
constexpr std::int16_t kAcksAll = -1;
constexpr std::int16_t kLeaderHintsSince = 10;
constexpr std::int16_t kTopicIdsSince = 13;
constexpr std::string_view kAdminClient = "__admin_client";  // may write internal topics

// One partition of a request. While the shards work in parallel, only its owner touches it.
struct ProducedPart {
    // The batch is written, but not visible yet.
    struct Pending {
        Offset end;
        std::uint64_t reign = 0;  // in which it was written
        Commit commit = Commit::kRecords;
    };

    const TopicName& topic;
    ProduceRequest::PartitionProduceData& data;
    PartitionAnswer& answer;
    std::optional<runtime::ShardId> owner;
    std::optional<ProduceOrder::Batch> sequenced;
    Result<PartitionPtr> written = nullptr;
    std::optional<Pending> pending = std::nullopt;
};

void set_error(PartitionAnswer& answer, const Error& error, std::int16_t version) {
    answer.error_code = wire_code(error.code(), kApi, version);
    answer.error_message = wire_message(error);
    answer.base_offset = kNoOffset;
    answer.log_append_time_ms = -1;
}

kafka::ProduceRules rules_for(const TopicConfig& config, WallTime now, std::int16_t version) {
    kafka::ProduceRules rules;
    rules.max_batch_bytes = static_cast<std::size_t>(config.max_message_bytes);
    rules.api_version = version;
    rules.records.key_required = config.cleanup_compact;
    rules.records.max_decompressed_record = config.max_decompressed_bytes;
    if (!config.log_append_time) {
        // Unset is the largest number: then times before 1970 pass too.
        const bool far_back = config.timestamp_before_max_ms == INT64_MAX;
        rules.records.earliest =
            WallTime{far_back ? INT64_MIN : now.ms - config.timestamp_before_max_ms};
        const bool far = config.timestamp_after_max_ms > INT64_MAX - now.ms;
        rules.records.latest = WallTime{far ? INT64_MAX : now.ms + config.timestamp_after_max_ms};
    }
    return rules;
}

// Returns nothing if batches are stored as they come. A mirror produces only to a target that it
// treats as Apache Kafka.
std::optional<StoredForm> stored_form(const Partition& partition, const RequestContext& context) {
    constexpr int kFastLz4Level = 9;  // Kafka's default selects the fast compressor
    const TopicConfig& config = partition.config();
    if (config.compression_type == "producer" || has_mirror_client_id(context) ||
        is_internal_topic(partition.id().topic))
        return std::nullopt;
    kafka::Compression wanted{
        kafka::codec_named(config.compression_type).value_or(kafka::Codec::kNone)
    };
    if (wanted.codec == kafka::Codec::kGzip) wanted.level = config.gzip_level;
    if (wanted.codec == kafka::Codec::kZstd) wanted.level = config.zstd_level;
    if (wanted.codec == kafka::Codec::kLz4 && config.lz4_level != kFastLz4Level)
        wanted.level = config.lz4_level;
    // A restore or a replay must be able to write every record that the topic once held.
    return StoredForm{wanted, has_own_client_id(context)};
}

class ProduceCall {
 public:
    ProduceCall(
        Services& services,
        RecordInspector& inspector,
        RequestContext context,
        ProduceRequest request
    )
        : services_(services),
          inspector_(inspector),
          context_(std::move(context)),
          request_(std::move(request)),
          gate_(services, context_) {
        list_parts();
    }

    // Appends everything. Each shard keeps the order of the request.
    Task<void> append_all() {
        if (request_.transactional_id) co_await ask_gate();
        co_await runtime::on_each_shard(services_.world, owners_, [this](runtime::ShardId shard) {
            return append_on(shard);
        });
    }

    // Waits until every append is visible; the rest of acks=all.
    Task<Result<ProduceResponse>> wait_visible() {
        const Instant deadline =
            context_.received + std::chrono::milliseconds(std::max(request_.timeout_ms, 0));
        runtime::WaitQueue& waits = services_.world.waits();
        const runtime::ShardId home = runtime::this_shard();
        for (const runtime::ShardId shard : owners_) {
            for (ProducedPart& part : parts_on(shard, parts_)) {
                if (!part.pending) continue;
                if (!waits.is_on(shard)) co_await waits.move_to(shard);
                const auto [end, reign, commit] = *part.pending;
                const Status seen =
                    co_await (*part.written)->wait_visible(end, deadline, reign, commit);
                if (!seen) part.written = fail(seen.error());
            }
        }
        co_await waits.move_to(home);
        co_return take_response();
    }

    [[nodiscard]] bool must_wait() const {
        if (SEALANE_MUTANT("early-acks")) return false;
        return std::ranges::any_of(parts_, [](const auto& part) {
            return part.pending.has_value();
        });
    }
    [[nodiscard]] bool failed() const {
        return std::ranges::any_of(parts_, [](const auto& part) { return !part.written; });
    }
    [[nodiscard]] std::int16_t acks() const { return request_.acks; }

    // A topic may have been fenced while the request was on another shard, so this asks once more.
    // This check decides: a later wait on the connection is like a delay in the network.
    [[nodiscard]] ProduceResponse take_response() {
        const TopicName* checked = nullptr;
        Status allowed;
        for (const ProducedPart& part : parts_) {
            if (!part.written) {
                refuse(part.answer, part.topic, part.written.error());
                continue;
            }
            if (std::exchange(checked, &part.topic) != &part.topic)
                allowed = may_acknowledge(**part.written);
            if (!allowed) refuse(part.answer, part.topic, allowed.error());
        }
        if (!leaders_.empty()) {
            add_endpoints(services_, context_.listener, leaders_, response_.node_endpoints);
        }
        return std::move(response_);
    }

 private:
    // The parts refer to the elements of these lists, so each gets its whole size at once.
    void list_parts() {
        names_.reserve(request_.topic_data.size());
        response_.responses.reserve(request_.topic_data.size());
        std::size_t count = 0;
        for (const auto& topic : request_.topic_data) count += topic.partition_data.size();
        parts_.reserve(count);
        for (auto& topic : request_.topic_data) {
            const TopicName& name = names_.emplace_back(topic.name, topic.topic_id);
            auto& topic_answer = response_.responses.emplace_back();
            topic_answer.name = topic.name;
            topic_answer.topic_id = topic.topic_id;
            topic_answer.partition_responses.reserve(topic.partition_data.size());
            for (auto& data : topic.partition_data) {
                auto& answer = topic_answer.partition_responses.emplace_back();
                answer.index = data.index;
                answer.log_append_time_ms = -1;
                const auto owner = owner_of(services_, name, data.index);
                const auto sequenced = ProduceOrder::batch_of(context_, name, data);
                parts_.push_back({name, data, answer, owner, sequenced});
                if (!owner) settle(parts_.back(), fail(admit(name, data.index).error()));
            }
        }
        owners_ = owning_shards(parts_);
    }

    // What is not found here is refused by its append.
    Task<void> ask_gate() {
        const runtime::ShardId home = runtime::this_shard();
        for (const runtime::ShardId shard : owners_) {
            co_await services_.world.waits().move_to(shard);
            for (const ProducedPart& part : parts_on(shard, parts_)) {
                if (!part.data.records) continue;
                const auto led =
                    find_partition(services_, part.topic, part.data.index, kNoLeaderEpoch);
                if (led) gate_.look(**led, *part.data.records);
            }
        }
        co_await gate_.ask(*request_.transactional_id);
        co_await services_.world.waits().move_to(home);
    }

    Task<void> append_on(runtime::ShardId shard) {
        FirstWrites first_writes;
        for (ProducedPart& part : parts_on(shard, parts_))
            settle(part, co_await append_one(part, first_writes));
    }

    // Every part passes here once, whether it was appended or refused.
    void settle(ProducedPart& part, Result<PartitionPtr> written) {
        part.written = std::move(written);
        part.data.records.reset();  // the wait for the replicas does not need the request's memory
        if (part.written) {
            if (part.sequenced) services_.produce_order.on_stored(*part.sequenced);
            return;
        }
        const Error& error = part.written.error();
        const PartitionPtr led =
            find_partition(services_, part.topic, part.data.index, kNoLeaderEpoch)
                .value_or(nullptr);
        if (led != nullptr) ++led->requests().refused_produces;
        if (part.sequenced) services_.produce_order.on_refused(*part.sequenced, error, led.get());
        report(error, part.topic, part.data.index);
    }

    void refuse(PartitionAnswer& answer, const TopicName& name, const Error& error) {
        set_error(answer, error, context_.api_version);
        if (context_.api_version < kLeaderHintsSince || !wants_leader_hint(answer.error_code)) {
            return;
        }
        const LeaderHint hint = leader_hint(services_, name, answer.index);
        answer.current_leader.leader_id = hint.leader;
        answer.current_leader.leader_epoch = hint.epoch;
        if (hint.leader != kNoBroker) leaders_.insert(hint.leader);
    }

    // Java producers retry UNKNOWN_PRODUCER_ID until it comes with the log start offset.
    static std::unexpected<Error> refuse_producer(
        PartitionAnswer& answer, const Partition& partition, const Error& error
    ) {
        if (error.code() == ErrorCode::kUnknownProducerId)
            answer.log_start_offset = partition.log_start();
        return fail(error);
    }

    // A disk that is full or fails is the operator's business, other refusals the client's.
    void report(const Error& error, const TopicName& name, PartitionId partition) const {
        if (wire_code(error) != ErrorCode::kKafkaStorageError) return;
        services_.world.log("broker.produce")
            .error(
                "write refused",
                {{"topic", name.name.empty() ? name.id.to_string() : name.name},
                 {"partition", partition},
                 {"error", error}}
            );
    }

    // Links and DeleteRecords share the checks of Services, but not this one.
    [[nodiscard]] Status check_not_relay(const Partition& partition) const {
        const auto topic = services_.metadata.current().topic(partition.id().topic);
        if (topic == nullptr) return {};
        const auto setting = topic->configs.find(config::kRelayOnly);
        if (setting == topic->configs.end() || setting->second != "true") return {};
        const auto& producer = request_.transactional_id;
        if (producer && producer->starts_with(config::kSalvageProducerPrefix)) return {};
        return fail(
            ErrorCode::kPolicyViolation,
            "only links write to this topic; produce at one of their sources, or set "
            "sealane.relay.only to false, also in the links' topic_config"
        );
    }
    [[nodiscard]] Status may_produce(const Partition& partition) const {
        SEALANE_CHECK(check_not_relay(partition));
        return services_.may_produce(services_.metadata.current(), partition.id().topic);
    }
    // Before an answer: another cluster may have taken the topic over meanwhile.
    [[nodiscard]] Status may_acknowledge(const Partition& partition) const {
        SEALANE_CHECK(check_not_relay(partition));
        return services_.may_acknowledge(services_.metadata.current(), partition.id().topic);
    }

    [[nodiscard]] bool may_write_internal(const std::string& topic) const {
        if (topic == kAuditTopic) return is_from_node(services_.config, context_);
        return context_.client_id == kAdminClient;
    }

    Result<PartitionPtr> admit(const TopicName& name, PartitionId index) const {
        if (request_.acks < kAcksAll || request_.acks > 1) {
            return fail(ErrorCode::kInvalidRequiredAcks, "acks must be -1, 0 or 1");
        }
        if (context_.api_version >= kTopicIdsSince && name.id.is_zero()) {
            return fail(ErrorCode::kUnknownTopicId, "no topic id");
        }
        SEALANE_TRY(PartitionPtr partition, find_partition(services_, name, index, kNoLeaderEpoch));
        const std::string& topic = partition->id().topic;
        if (is_internal_topic(topic) && !may_write_internal(topic)) {
            return fail(ErrorCode::kInvalidTopicException, topic + " is internal");
        }
        if (topic == kDrillTopic && !may_record_drills(services_.config, context_))
            return fail(ErrorCode::kTopicAuthorizationFailed, "only super users record drills");
        SEALANE_CHECK(may_produce(*partition));
        if (request_.acks == kAcksAll) SEALANE_CHECK(partition->check_min_isr());
        return partition;
    }

    Task<void> prepare_logs(runtime::ShardId shard, FirstWrites& first_writes) {
        std::vector<PartitionPtr> written;
        for (const ProducedPart& part : parts_on(shard, parts_)) {
            if (auto admitted = admit(part.topic, part.data.index))
                written.push_back(*std::move(admitted));
        }
        return first_writes.prepare(services_.world, std::move(written));
    }

    Task<Result<PartitionPtr>> append_one(ProducedPart& part, FirstWrites& first_writes) {
        const ProduceRequest::PartitionProduceData& data = part.data;
        PartitionAnswer& answer = part.answer;
        SEALANE_CO_TRY(PartitionPtr partition, admit(part.topic, data.index));
        if (!data.records) co_return fail(ErrorCode::kInvalidRecord, "no records");
        if (first_writes.is_due(*partition))
            co_await prepare_logs(partition->owner(), first_writes);
        const auto rules =
            rules_for(partition->config(), services_.world.wall(), context_.api_version);
        SEALANE_CO_TRY(
            const kafka::RecordBatch batch,
            accept(
                answer,
                co_await inspector_.inspect(*data.records, rules, stored_form(*partition, context_))
            )
        );
        if (const Status verified = gate_.check(*partition, batch.view()); !verified)
            co_return refuse_producer(answer, *partition, verified.error());
        const Commit commit = batch->is_transactional() ? Commit::kTransaction : Commit::kRecords;
        if (request_.acks == kAcksAll) SEALANE_CO_CHECK(partition->check_standby(commit));
        const std::uint64_t reign = partition->reign();
        // Again, and nothing waits from here until the log has taken the call: who asks for the end
        // of a topic that was closed meanwhile hears of this append.
        SEALANE_CO_CHECK(may_produce(*partition));
        const AppendOrigin origin =
            part.sequenced ? services_.produce_order.origin_of(*part.sequenced, *partition)
                           : AppendOrigin::kClient;
        const auto outcome = co_await partition->append(batch.bytes(), origin);
        if (!outcome) co_return refuse_producer(answer, *partition, outcome.error());
        SEALANE_CO_CHECK(may_acknowledge(*partition));
        ++partition->requests().produced;
        if (partition->id().topic == kDrillTopic)
            services_.on_drill_records(context_, batch.bytes());
        answer.base_offset = outcome->base_offset;
        answer.log_append_time_ms = outcome->append_time.ms;
        answer.log_start_offset = outcome->log_start_offset;
        const Offset end = outcome->last_offset + 1;
        const bool is_visible =
            partition->reign() == reign && partition->acknowledged_end(commit) >= end;
        if (request_.acks == kAcksAll && !is_visible) part.pending = {end, reign, commit};
        co_return partition;
    }

    // The batch, with the largest time of its records in the header: not every client says it.
    static Result<kafka::RecordBatch> accept(PartitionAnswer& answer, Inspection found) {
        for (kafka::RecordFault& fault : found.faults) {
            auto& told = answer.record_errors.emplace_back();
            told.batch_index = fault.index;
            told.batch_index_error_message = std::move(fault.why);
        }
        SEALANE_TRY(kafka::RecordBatch batch, std::move(found.batch));
        if (found.max_timestamp != batch->max_timestamp()) {
            kafka::patch(kafka::writable(batch.view()), {.max_timestamp = found.max_timestamp});
        }
        return batch;
    }

    Services& services_;
    RecordInspector& inspector_;
    RequestContext context_;
    ProduceRequest request_;
    TransactionGate gate_;
    ProduceResponse response_;
    std::vector<TopicName> names_;
    std::vector<ProducedPart> parts_;
    std::vector<runtime::ShardId> owners_;
    std::set<BrokerId> leaders_;  // of partitions that are led elsewhere
};

}  // namespace

void add_produce(ApiRegistry& registry, Services& services) {
    registry.add<ProduceRequest>(
        {3, 13, 0},
        [&services, inspector = std::make_shared<RecordInspector>(services.world)](
            RequestContext context, ProduceRequest request
        ) -> Task<Reply<ProduceResponse>> {
            auto call = std::make_shared<ProduceCall>(
                services, *inspector, std::move(context), std::move(request)
            );
            co_await call->append_all();
            if (call->acks() == 0) {
                // The client sees only the end of its connection, and looks for the leader again.
                if (call->failed()) {
                    co_return Error(ErrorCode::kInvalidRequest, "a write with acks=0 failed");
                }
                co_return Reply<ProduceResponse>::none();
            }
            if (!call->must_wait()) co_return call->take_response();
            co_return Reply<ProduceResponse>::later([call]() -> Task<Result<ProduceResponse>> {
                return call->wait_visible();
            });
        }
    );
    registry.run_on(kApi, RunsOn::kAnyShard, ApiRegistry::anywhere);
}

}  // namespace sealane::broker
