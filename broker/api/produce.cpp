// Produce: validates the one batch of each partition in place, records too, appends it, and answers
// as acks asks: 0 nothing, 1 after the write, all when the high watermark has passed it. Requests
// of one connection append in their order; only the wait for durability happens beside later
// requests.

#include "common/kafka/messages/produce.hpp"

#include "broker/api/drill_access.hpp"
#include "broker/api/handlers.hpp"
#include "broker/api/own_clients.hpp"
#include "broker/api/partition_lookup.hpp"
#include "broker/api/record_inspector.hpp"
#include "broker/api/rights.hpp"
#include "broker/api/transaction_gate.hpp"
#include "broker/errors/error_map.hpp"
#include "broker/replication/first_writes.hpp"
#include "common/base/mutants.hpp"
#include "common/base/own_topics.hpp"
#include "common/config/relay_topics.hpp"
#include "common/kafka/records/batch_patch.hpp"
#include "common/kafka/records/compression.hpp"
#include "common/kafka/records/produce_validation.hpp"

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

// A partition whose batch is written but not visible yet.
struct Waiting {
    PartitionPtr partition;
    Offset end;
    std::uint64_t reign = 0;  // in which it was written
    std::size_t topic = 0;    // where its answer stands
    std::size_t index = 0;
    Commit commit = Commit::kRecords;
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
          gate_(services, context_) {}

    // Appends everything, in the order of the request.
    Task<void> append_all() {
        co_await gate_.ask(request_);
        for (auto& topic : request_.topic_data) {
            auto& topic_answer = response_.responses.emplace_back();
            topic_answer.name = topic.name;
            topic_answer.topic_id = topic.topic_id;
            const TopicName name{topic.name, topic.topic_id};
            for (auto& partition : topic.partition_data) {
                auto& answer = topic_answer.partition_responses.emplace_back();
                answer.index = partition.index;
                answer.log_append_time_ms = -1;
                Status done = co_await append_one(name, partition);
                if (!done) {
                    failed_ = true;
                    report(done.error(), name, partition.index);
                    refuse(current(), name, done.error());
                }
            }
        }
    }

    // Waits until every append is visible; the rest of acks=all.
    Task<Result<ProduceResponse>> wait_visible() {
        const Instant deadline =
            context_.received + std::chrono::milliseconds(std::max(request_.timeout_ms, 0));
        for (const Waiting& waiting : waiting_) {
            Status seen = co_await waiting.partition->wait_visible(
                waiting.end, deadline, waiting.reign, waiting.commit
            );
            if (seen) seen = may_acknowledge(*waiting.partition);
            if (seen) continue;
            auto& topic = response_.responses[waiting.topic];
            const TopicName name{topic.name, topic.topic_id};
            refuse(topic.partition_responses[waiting.index], name, seen.error());
        }
        co_return take_response();
    }

    [[nodiscard]] bool must_wait() const {
        if (SEALANE_MUTANT("early-acks")) return false;
        for (const Waiting& waiting : waiting_) {
            const Partition& partition = *waiting.partition;
            if (partition.reign() != waiting.reign) return true;
            if (partition.acknowledged_end(waiting.commit) < waiting.end) return true;
        }
        return false;
    }
    [[nodiscard]] bool failed() const { return failed_; }
    [[nodiscard]] std::int16_t acks() const { return request_.acks; }
    [[nodiscard]] ProduceResponse take_response() {
        if (!leaders_.empty()) {
            add_endpoints(services_, context_.listener, leaders_, response_.node_endpoints);
        }
        return std::move(response_);
    }

 private:
    PartitionAnswer& current() { return response_.responses.back().partition_responses.back(); }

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
    Status refuse_producer(const Partition& partition, const Error& error) {
        if (error.code() == ErrorCode::kUnknownProducerId)
            current().log_start_offset = partition.log_start();
        return fail(error);
    }

    // A disk that is full or fails is the operator's business, other refusals the client's.
    void report(const Error& error, const TopicName& name, PartitionId partition) const {
        if (const auto led = find_partition(services_, name, partition, kNoLeaderEpoch))
            ++(*led)->requests().refused_produces;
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
        const auto topic = services_.metadata.image()->topic(partition.id().topic);
        if (topic == nullptr) return {};
        const auto setting = topic->configs.find(config::kRelayOnly);
        if (setting == topic->configs.end() || setting->second != "true") return {};
        return fail(
            ErrorCode::kPolicyViolation,
            "only links write to this topic; produce at one of their sources, or set "
            "sealane.relay.only to false, also in the links' topic_config"
        );
    }
    [[nodiscard]] Status may_produce(const Partition& partition) const {
        SEALANE_CHECK(check_not_relay(partition));
        return services_.may_produce(*services_.metadata.image(), partition.id().topic);
    }
    // Before an answer: another cluster may have taken the topic over meanwhile.
    [[nodiscard]] Status may_acknowledge(const Partition& partition) const {
        SEALANE_CHECK(check_not_relay(partition));
        return services_.may_acknowledge(*services_.metadata.image(), partition.id().topic);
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

    Task<void> prepare_logs() {
        const auto written = [this](const auto& topic, const auto& data) {
            return admit({topic.name, topic.topic_id}, data.index).value_or(nullptr);
        };
        constexpr auto kEntries = &ProduceRequest::TopicProduceData::partition_data;
        return first_writes_.prepare(services_.world, request_.topic_data, kEntries, written);
    }

    Task<Status> append_one(const TopicName& name, ProduceRequest::PartitionProduceData& data) {
        SEALANE_CO_TRY(const PartitionPtr partition, admit(name, data.index));
        if (!data.records) co_return fail(ErrorCode::kInvalidRecord, "no records");
        if (first_writes_.is_due(*partition)) co_await prepare_logs();
        const auto rules =
            rules_for(partition->config(), services_.world.wall(), context_.api_version);
        SEALANE_CO_TRY(
            const kafka::RecordBatch batch,
            accept(
                co_await inspector_.inspect(*data.records, rules, stored_form(*partition, context_))
            )
        );
        if (const Status verified = gate_.check(*partition, batch.view()); !verified)
            co_return refuse_producer(*partition, verified.error());
        const Commit commit = batch->is_transactional() ? Commit::kTransaction : Commit::kRecords;
        if (request_.acks == kAcksAll) SEALANE_CO_CHECK(partition->check_standby(commit));
        const std::uint64_t reign = partition->reign();
        // Again, and nothing waits from here until the log has taken the call: who asks for the end
        // of a topic that was closed meanwhile hears of this append.
        SEALANE_CO_CHECK(may_produce(*partition));
        const auto outcome = co_await partition->append(batch.bytes(), AppendOrigin::kClient);
        if (!outcome) co_return refuse_producer(*partition, outcome.error());
        SEALANE_CO_CHECK(may_acknowledge(*partition));
        ++partition->requests().produced;
        if (partition->id().topic == kDrillTopic)
            services_.on_drill_records(context_, batch.bytes());
        PartitionAnswer& answer = current();
        answer.base_offset = outcome->base_offset;
        answer.log_append_time_ms = outcome->append_time.ms;
        answer.log_start_offset = outcome->log_start_offset;
        if (request_.acks == kAcksAll) {
            waiting_.push_back(Waiting{
                .partition = partition,
                .end = outcome->last_offset + 1,
                .reign = reign,
                .topic = response_.responses.size() - 1,
                .index = response_.responses.back().partition_responses.size() - 1,
                .commit = commit,
            });
        }
        co_return Status{};
    }

    // The batch, with the largest time of its records in the header: not every client says it.
    Result<kafka::RecordBatch> accept(Inspection found) {
        for (kafka::RecordFault& fault : found.faults) {
            auto& told = current().record_errors.emplace_back();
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
    std::vector<Waiting> waiting_;
    std::set<BrokerId> leaders_;  // of partitions that are led elsewhere
    bool failed_ = false;
    FirstWrites first_writes_;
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
}

}  // namespace sealane::broker
