// Many producers of keyed records and their consumers on one thread, which leaves most of the CPU
// time to the brokers. No Produce request is retried, so any error fails the measurement.

#include "tests/bench/keyed.hpp"

#include "common/client/consumer.hpp"
#include "common/client/list_offsets.hpp"
#include "common/client/partitioner.hpp"
#include "common/kafka/messages/producers.hpp"
#include "common/runtime/task_group.hpp"
#include "tests/bench/keyed_sender.hpp"

namespace sealane::bench {
namespace {

using runtime::Task;

constexpr Duration kTick = 1ms;
constexpr Duration kPoll = 100ms;
constexpr Duration kTimeout = 60s;
// Without a rate, each producer keeps this many records unacknowledged.
constexpr std::int64_t kWindow = 200;

class KeyedRun {
 public:
    KeyedRun(client::ClusterClient& cluster, const Load& load)
        : cluster_(cluster), world_(cluster.world()), load_(load), tasks_(world_) {}

    Task<Result<Report>> measure(std::int32_t consumers) {
        for (std::int32_t i = 0; i < load_.partitions; ++i) {
            const TopicPartition id{load_.topic, PartitionId(i)};
            SEALANE_CO_TRY(const auto leader, co_await cluster_.leader(id, deadline()));
            leaders_.push_back(leader.broker);
            topic_id_ = leader.topic_id;
        }
        while (producers_.size() < load_.clients) SEALANE_CO_CHECK(co_await add_producer());
        while (std::ssize(consumers_) < consumers) SEALANE_CO_CHECK(co_await add_consumer());
        const double cpu_before = own_cpu_seconds();
        start_ = world_.now();
        while (!is_done()) {
            SEALANE_CO_CHECK(outcome_);
            if (world_.now() < end()) add_due_records();
            for (Producer& producer : producers_) SEALANE_CO_CHECK(send_ready(producer));
            co_await world_.sleep(kTick);
        }
        Report report;
        const auto bytes = measured_ * static_cast<std::int64_t>(load_.record_bytes);
        report.add_throughput(bytes, measured_, seconds_of(load_.duration));
        latencies_.add_to(report);
        report.add("sent", static_cast<double>(sent_));
        report.add("acknowledged", static_cast<double>(acknowledged_));
        report.add("read_back", static_cast<double>(read_) / std::max(consumers, 1));
        report.add(
            "client_cores", (own_cpu_seconds() - cpu_before) / seconds_of(world_.now() - start_)
        );
        co_return report;
    }

    Task<void> stop() {
        co_await tasks_.stop_and_join();
        for (client::Consumer& consumer : consumers_) co_await consumer.stop();
    }

 private:
    struct Route {
        std::shared_ptr<client::Connection> connection;
        KeyedSender sender;
    };
    struct Producer {
        std::map<BrokerId, Route> routes;
        std::int64_t unacknowledged = 0;
    };

    [[nodiscard]] Instant deadline() const { return world_.now() + kTimeout; }
    [[nodiscard]] Instant begin() const { return start_ + load_.warm_up; }
    [[nodiscard]] Instant end() const { return begin() + load_.duration; }
    // After the timeout, the report's counts show what is missing.
    [[nodiscard]] bool is_done() const {
        const bool is_complete = acknowledged_ == sent_ && read_ >= sent_ * std::ssize(consumers_);
        return world_.now() >= (is_complete ? end() : end() + kTimeout);
    }
    void note(const Status& status) {
        if (outcome_) outcome_ = status;
    }

    Task<Result<ProducerId>> new_producer_id() {
        kafka::InitProducerIdRequest request;
        request.transactional_id = std::nullopt;
        for (const Instant limit = deadline();;) {
            SEALANE_CO_TRY(const auto response, co_await cluster_.send_any(request, limit));
            if (response.error_code == ErrorCode::kNone) co_return response.producer_id;
            if (!is_retriable(response.error_code)) co_return fail(response.error_code);
            co_await world_.sleep(kPoll);
        }
    }

    Task<Status> add_producer() {
        SEALANE_CO_TRY(const ProducerId id, co_await new_producer_id());
        const client::Lane lane = cluster_.own_lane(client::Lane::kProduce);
        auto& routes = producers_.emplace_back().routes;
        for (const BrokerId leader : leaders_) {
            if (routes.contains(leader)) continue;
            SEALANE_CO_TRY(auto connection, co_await cluster_.connection(leader, lane, deadline()));
            routes.emplace(leader, Route{std::move(connection), {load_, topic_id_, id}});
        }
        co_return Status{};
    }

    Task<Status> add_consumer() {
        std::map<TopicPartition, client::StartAt> places;
        for (std::int32_t i = 0; i < load_.partitions; ++i)
            places[{load_.topic, PartitionId(i)}] = client::StartAt::latest();
        const auto ends = co_await client::list_offsets(cluster_, places, false, deadline());
        auto& consumer = consumers_.emplace_back(cluster_, client::ConsumerOptions{.ranges = 1});
        for (const auto& [id, listed] : ends) {
            if (!listed) co_return fail(listed.error());
            consumer.assign(id, client::StartAt::at(listed->offset));
        }
        tasks_.spawn([this, &consumer]() -> Task<void> { note(co_await read(consumer)); });
        co_return Status{};
    }

    Task<Status> read(client::Consumer& consumer) {
        while (!tasks_.stopping()) {
            SEALANE_CO_TRY(
                const auto fetched, co_await consumer.poll_batches(world_.now() + kPoll)
            );
            if (!fetched) continue;
            if (fetched->error) co_return fail(*fetched->error);
            for (const auto& batch : fetched->batches) read_ += batch->record_count();
        }
        co_return Status{};
    }

    void add_due_records() {
        const Instant now = world_.now();
        if (load_.rate == 0) {
            for (Producer& producer : producers_) {
                while (producer.unacknowledged < kWindow) add_record(producer, now);
            }
            return;
        }
        const auto due = [this] { return start_ + Duration(1s) * sent_ / load_.rate; };
        while (due() <= now) add_record(producers_[rng_.below(producers_.size())], due());
    }

    void add_record(Producer& producer, Instant due) {
        std::string key = std::to_string(rng_.below(1'000'000'000));
        const PartitionId partition = client::partition_for_key(as_bytes(key), load_.partitions);
        const BrokerId leader = leaders_[static_cast<std::size_t>(partition.value)];
        producer.routes.at(leader).sender.add(partition, {std::move(key), due});
        ++producer.unacknowledged;
        ++sent_;
    }

    Status send_ready(Producer& producer) {
        const Instant now = world_.now();
        for (auto& [leader, route] : producer.routes) {
            while (route.sender.is_ready(now)) {
                SEALANE_TRY(auto request, route.sender.take(world_.wall()));
                SEALANE_TRY(auto reply, route.connection->start(request.message, deadline()));
                tasks_.spawn(
                    [this, &producer, &route, reply, due = std::move(request.due)](
                    ) mutable -> Task<void> {
                        note(acknowledge(co_await reply.wait(), due));
                        route.sender.note_response();
                        producer.unacknowledged -= std::ssize(due);
                    }
                );
            }
        }
        return {};
    }

    Status acknowledge(
        const Result<kafka::ProduceResponse>& response, const std::vector<Instant>& records
    ) {
        if (!response) return fail(response.error());
        for (const auto& partition : response->responses.at(0).partition_responses) {
            if (partition.error_code != ErrorCode::kNone) return fail(partition.error_code);
        }
        const Instant now = world_.now();
        acknowledged_ += std::ssize(records);
        if (now >= begin() && now < end()) measured_ += std::ssize(records);
        for (const Instant due : records) {
            if (due >= begin()) latencies_.add((now - due).count());
        }
        return {};
    }

    client::ClusterClient& cluster_;
    runtime::World& world_;
    const Load& load_;
    runtime::TaskGroup tasks_;
    Rng rng_{1};
    Uuid topic_id_;
    std::vector<BrokerId> leaders_;  // by partition
    std::deque<Producer> producers_;
    std::deque<client::Consumer> consumers_;
    Instant start_;
    Status outcome_;
    Latencies latencies_;
    std::int64_t sent_ = 0;
    std::int64_t acknowledged_ = 0;
    std::int64_t measured_ = 0;  // acknowledged between begin() and end()
    std::int64_t read_ = 0;      // by all consumers together
};

}  // namespace

Task<Result<Report>> produce_keyed(
    runtime::World& world, Access access, Load load, std::int32_t consumers
) {
    client::ClusterClient cluster(world, std::move(access));
    KeyedRun run(cluster, load);
    auto report = co_await run.measure(consumers);
    co_await run.stop();
    co_await cluster.stop();
    co_return report;
}

}  // namespace sealane::bench
