#include "tests/simulation/accidents/accident_clients.hpp"

#include "common/client/admin.hpp"
#include "common/client/admin_request.hpp"
#include "common/client/producer.hpp"
#include "common/client/transactional_producer.hpp"
#include "common/kafka/messages/reassignments.hpp"
#include "common/kafka/records/batch_cursor.hpp"
#include "common/kafka/records/record_batch_builder.hpp"
#include "tests/simulation/scenario/recording_clients.hpp"

namespace sealane::simulation {
namespace {

using runtime::Task;

constexpr Duration kAttemptTimeout = 5s;
constexpr Duration kTransactionTimeout = 3s;

// Repeats one step, with a random pause of up to `longest_pause`, while the workload runs.
class SteppingClient : public Program {
 public:
    SteppingClient(SimWorld& world, Workload& workload, Duration longest_pause)
        : world_(world),
          workload_(workload),
          ledger_(workload.ledger),
          cluster_(world, recording_client_options(workload.plan.cluster.bootstrap())),
          longest_pause_(longest_pause) {}

    Task<Status> run() final {
        while (true) {
            co_await world_.sleep(draw_duration(world_.rng(), 1ms, longest_pause_));
            if (workload_.paused) continue;
            workload_.busy_clients.insert(world_.host());
            const Status status = co_await step();
            workload_.busy_clients.erase(world_.host());
            if (!status) world_.log("client").info("step failed", {{"error", status.error()}});
        }
    }

 protected:
    virtual Task<Status> step() = 0;
    [[nodiscard]] Instant deadline() const { return world_.now() + kAttemptTimeout; }

    // The keys in use change over time, so that a key's last value or tombstone grows old.
    kafka::Record draw_record(const std::string& topic, std::size_t transaction) {
        Rng& rng = world_.rng();
        const std::string key =
            world_.host() + "." + std::to_string(sent_[topic]++ / 4 + rng.below(6));
        const bool is_tombstone = topic == kCompactedTopic && rng.chance(1, 3);
        auto record = kafka::text_record(key, std::string(rng.below(200), 'x'), world_.wall());
        if (is_tombstone) record.value.reset();
        set_record_number(
            record, ledger_.add({topic, key, is_tombstone, world_.now(), transaction})
        );
        return record;
    }

    SimWorld& world_;
    Workload& workload_;
    RecordLedger& ledger_;
    client::ClusterClient cluster_;

 private:
    Duration longest_pause_;
    std::map<std::string, std::uint64_t> sent_;
};

class IdempotentClient final : public SteppingClient {
 public:
    IdempotentClient(SimWorld& world, Workload& workload, std::string topic)
        : SteppingClient(world, workload, 1s),
          topic_(std::move(topic)),
          producer_(cluster_, {.linger = 0ms, .delivery_timeout = 24h}) {}

 private:
    Task<Status> step() override {
        const std::size_t transaction = ledger_.begin_transaction();
        ledger_.set_outcome(transaction, TransactionOutcome::kUnknown);
        const kafka::Record record = draw_record(topic_, transaction);
        const Instant sent = world_.now();
        workload_.waiting_since.emplace(topic_, sent);
        SEALANE_CO_TRY(
            const auto delivery,
            co_await producer_.send(topic_, PartitionId(0), record, world_.now() + 24h)
        );
        workload_.waiting_since.erase(topic_);
        // A retry after the producer has expired is appended again, as in Kafka. Compaction then
        // keeps the later copy, which need not be the acknowledged one.
        if (topic_ != kCompactedTopic || world_.now() - sent < kShortestProducerExpiration)
            ledger_.acknowledge(*record_number(record), delivery.offset);
        ledger_.set_outcome(transaction, TransactionOutcome::kCommitted);
        co_return Status{};
    }

    std::string topic_;
    client::Producer producer_;
};

// Commits two thirds of its transactions. The others are aborted when it initializes again, or time
// out because it continues under another transactional ID. Unused IDs expire.
class TransactionClient final : public SteppingClient {
 public:
    TransactionClient(SimWorld& world, Workload& workload)
        : SteppingClient(world, workload, 600ms) {}

 private:
    Task<Status> step() override {
        Rng& rng = world_.rng();
        if (!std::exchange(initialized_, false)) {
            if (!producer_ || rng.chance(1, 4))
                producer_.emplace(
                    cluster_, "id-" + std::to_string(rng.below(3)), kTransactionTimeout
                );
            SEALANE_CO_CHECK(co_await producer_->begin_anew(deadline()));
        }
        const std::size_t transaction = ledger_.begin_transaction();
        for (auto left = rng.between(1, 3); left > 0; --left) {
            constexpr const char* kTopics[] = {
                kCompactedTopic, kCompactedTopic, kKeptTopic, kExpiringTopic
            };
            SEALANE_CO_CHECK(co_await write(kTopics[rng.below(std::size(kTopics))], transaction));
            co_await world_.sleep(draw_duration(rng, 0ms, 500ms));
        }
        if (rng.chance(1, 3)) co_return Status{};
        ledger_.set_outcome(transaction, TransactionOutcome::kUnknown);
        SEALANE_CO_CHECK(co_await producer_->commit(deadline()));
        ledger_.set_outcome(transaction, TransactionOutcome::kCommitted);
        initialized_ = true;
        co_return Status{};
    }
    Task<Status> write(std::string topic, std::size_t transaction) {
        const kafka::Record record = draw_record(topic, transaction);
        kafka::RecordBatchBuilder builder(kafka::BatchOptions{});
        SEALANE_ASSERT(builder.add(record));
        std::vector<client::TransactionalProducer::Batches> parts;
        parts.push_back({{topic, PartitionId(0)}, {std::move(builder).build()->bytes()}});
        SEALANE_CO_TRY(const auto written, co_await producer_->write(std::move(parts), deadline()));
        if (written.at(0).error) co_return fail(*written[0].error);
        ledger_.acknowledge(*record_number(record), written[0].offsets.at(0));
        co_return Status{};
    }

    std::optional<client::TransactionalProducer> producer_;
    bool initialized_ = false;
};

// Commits rising offsets for several groups, seldom enough that some of them expire.
class OffsetClient final : public SteppingClient {
 public:
    OffsetClient(SimWorld& world, Workload& workload) : SteppingClient(world, workload, 3s) {}

 private:
    struct Commit {
        Offset offset = kNoOffset;
        Instant expires;
    };
    Task<Status> step() override {
        const TopicPartition partition{kKeptTopic, PartitionId(0)};
        const std::string group = "group-" + std::to_string(world_.rng().below(5));
        SEALANE_CO_TRY(
            auto offsets,
            co_await client::fetch_committed(cluster_, group, std::vector{partition}, deadline())
        );
        Offset& offset = offsets[partition].offset;
        Commit& last = commits_[group];
        if (offset < last.offset && (offset != kNoOffset || world_.now() < last.expires)) {
            workload_.report.add(
                "lost-offset",
                group + " is at offset " + std::to_string(offset.value) + " after it committed " +
                    std::to_string(last.offset.value)
            );
        }
        offset = Offset(++count_);
        const Commit next{offset, world_.now() + (workload_.plan.offsets_retention - 1ms)};
        SEALANE_CO_CHECK(co_await client::commit_offsets(cluster_, group, offsets, {}, deadline()));
        last = next;
        co_return Status{};
    }

    std::map<std::string, Commit> commits_;
    std::int64_t count_ = 0;
};

class TrimmingClient final : public SteppingClient {
 public:
    TrimmingClient(SimWorld& world, Workload& workload) : SteppingClient(world, workload, 30s) {}

 private:
    Task<Status> step() override {
        const TopicPartition partition{kExpiringTopic, PartitionId(0)};
        SEALANE_CO_TRY(
            const auto end,
            co_await client::list_offset(cluster_, partition, client::StartAt::latest(), deadline())
        );
        Offset& trimmed_to = ledger_.rules(kExpiringTopic).trimmed_to;
        trimmed_to = std::max(trimmed_to, Offset(end.offset.value - world_.rng().between(0, 20)));
        SEALANE_CO_CHECK(co_await admin_.delete_records(partition, trimmed_to, deadline()));
        co_return Status{};
    }

    client::Admin admin_{cluster_};
};

// Reads one topic after another from its beginning, also in the middle of an accident.
class ConsumingClient final : public SteppingClient {
 public:
    ConsumingClient(SimWorld& world, Workload& workload)
        : SteppingClient(world, workload, 3s),
          consumer_(
              cluster_,
              {.isolation = client::Isolation::kReadCommitted,
               .out_of_range = client::OutOfRange::kEarliest}
          ) {}

 private:
    Task<Status> step() override {
        const TopicPartition partition = draw_one(world_.rng(), workload_.plan.partitions());
        consumer_.assign(partition, client::StartAt::earliest());
        for (const Instant until = world_.now() + 500ms; world_.now() < until;) {
            SEALANE_CO_TRY(const auto records, co_await consumer_.poll(until));
            for (const auto& one : records)
                ledger_.note_read(record_number(one.record).value(), "the consumer");
        }
        consumer_.unassign(partition);
        co_return Status{};
    }

    client::Consumer consumer_;
};

class UncleanElector final : public Program {
 public:
    UncleanElector(
        SimWorld& world, Workload& workload, const std::vector<TopicPartition>& partitions
    )
        : world_(world),
          cluster_(world, recording_client_options(workload.plan.cluster.bootstrap())) {
        constexpr std::int8_t kUnclean = 1;
        request_.election_type = kUnclean;
        request_.timeout_ms = static_cast<std::int32_t>(to_ms(kAttemptTimeout));
        for (const auto& [topic, partition] : partitions)
            request_.topic_partitions->push_back({topic, {partition}});
    }

    Task<Status> run() override {
        // The scenario watches for the leader, so the response does not matter.
        const auto accept = [](const kafka::ElectLeadersResponse&) { return Status{}; };
        while (true) {
            (void)co_await cluster_.refresh({}, world_.now() + kAttemptTimeout);
            (void)co_await client::ask_controller(
                cluster_, request_, accept, world_.now() + kAttemptTimeout
            );
            co_await world_.sleep(1s);
        }
    }

 private:
    SimWorld& world_;
    client::ClusterClient cluster_;
    kafka::ElectLeadersRequest request_;
};

class DiskOperator final : public Program {
 public:
    DiskOperator(
        SimWorld& world,
        const AccidentPlan& plan,
        BrokerId broker,
        kafka::AlterReplicaLogDirsRequest request
    )
        : world_(world),
          cluster_(world, recording_client_options(plan.cluster.bootstrap())),
          broker_(broker),
          request_(std::move(request)) {}

    Task<Status> run() override {
        while (true) {
            (void)co_await cluster_.refresh({}, world_.now() + kAttemptTimeout);
            const auto response = co_await cluster_.send_to(
                broker_, client::Lane::kControl, request_, world_.now() + kAttemptTimeout
            );
            if (response && response->reason.empty()) co_return Status{};
            co_await world_.sleep(1s);
        }
    }

 private:
    SimWorld& world_;
    client::ClusterClient cluster_;
    BrokerId broker_;
    kafka::AlterReplicaLogDirsRequest request_;
};

class ReplicaReader final : public Program {
 public:
    ReplicaReader(
        SimWorld& world, const AccidentPlan& plan, BrokerId broker, Offset start, ServedLog& log
    )
        : world_(world),
          cluster_(world, recording_client_options(plan.cluster.bootstrap())),
          broker_(broker),
          position_(start),
          log_(log) {}

    Task<Status> run() override {
        const Instant deadline = world_.now() + kAttemptTimeout;
        SEALANE_CO_TRY(const auto topic, co_await cluster_.topic(log_.topic, deadline));
        while (true) {
            SEALANE_CO_TRY(
                const auto response,
                co_await cluster_.send_to(
                    broker_, client::Lane::kFetch, request(topic.id), deadline
                )
            );
            if (response.error_code != ErrorCode::kNone) co_return fail(response.error_code);
            const auto& data = response.responses.at(0).partitions.at(0);
            SEALANE_CO_CHECK(take(data));
            log_.read_at = world_.now();
            if (position_ >= data.high_watermark) co_return Status{};
        }
    }

 private:
    [[nodiscard]] kafka::FetchRequest request(Uuid topic_id) const {
        kafka::FetchRequest fetch;
        fetch.isolation_level = std::to_underlying(client::Isolation::kReadCommitted);
        fetch.topics.push_back({log_.topic, topic_id, {}});
        auto& partition = fetch.topics[0].partitions.emplace_back();
        partition.fetch_offset = position_;
        partition.partition_max_bytes = 1 << 20;
        return fetch;
    }
    Status take(const kafka::FetchResponse::PartitionData& data) {
        const std::string where = "at offset " + std::to_string(position_.value);
        if (data.error_code != ErrorCode::kNone) return fail(data.error_code, where);
        if (data.last_stable_offset < data.high_watermark) {
            return fail(
                ErrorCode::kConcurrentTransactions,
                "a transaction is open from offset " + std::to_string(data.last_stable_offset.value)
            );
        }
        if (position_ >= data.high_watermark) return {};
        client::FetchedPartition fetched;
        fetched.from = position_;
        if (data.aborted_transactions) fetched.aborted = *data.aborted_transactions;
        SEALANE_TRY(
            fetched.batches,
            kafka::split_batches(data.records.value().joined(), kafka::Truncation::kIsEnd)
        );
        if (fetched.batches.empty()) return fail(ErrorCode::kNotFound, "no batch " + where);
        for (const kafka::RecordBatch& batch : fetched.batches) SEALANE_CHECK(batch->check_crc());
        position_ = fetched.next = fetched.batches.back()->next_offset();
        SEALANE_TRY(
            const auto records, client::records_of(fetched, client::Isolation::kReadCommitted)
        );
        for (const auto& one : records)
            log_.records[one.record.offset] = record_number(one.record).value();
        return {};
    }

    SimWorld& world_;
    client::ClusterClient cluster_;
    BrokerId broker_;
    Offset position_;
    ServedLog& log_;
};

template <class Client, class... Arguments>
SimProcess::Factory program_of(Workload& workload, Arguments... arguments) {
    return [&workload, arguments...](SimWorld& world) {
        return std::make_unique<Client>(world, workload, arguments...);
    };
}

}  // namespace

std::map<std::string, SimProcess::Factory> workload_programs(Workload& workload) {
    std::map<std::string, SimProcess::Factory> programs{
        {"transactions", program_of<TransactionClient>(workload)},
        {"offsets", program_of<OffsetClient>(workload)},
        {"trimmer", program_of<TrimmingClient>(workload)},
        {"consumer", program_of<ConsumingClient>(workload)},
    };
    for (const TopicPlan& topic : workload.plan.cluster.topics)
        programs["w-" + topic.name] = program_of<IdempotentClient>(workload, topic.name);
    return programs;
}

SimProcess::Factory unclean_elector(Workload& workload, std::vector<TopicPartition> partitions) {
    return program_of<UncleanElector>(workload, std::move(partitions));
}

SimProcess::Factory disk_operator(
    const AccidentPlan& plan, BrokerId broker, kafka::AlterReplicaLogDirsRequest request
) {
    return [&plan, broker, request = std::move(request)](SimWorld& world) {
        return std::make_unique<DiskOperator>(world, plan, broker, request);
    };
}

SimProcess::Factory replica_reader(
    const AccidentPlan& plan, BrokerId broker, Offset start, ServedLog& log
) {
    return [&plan, broker, start, &log](SimWorld& world) {
        return std::make_unique<ReplicaReader>(world, plan, broker, start, log);
    };
}

}  // namespace sealane::simulation
