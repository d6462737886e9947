#include "tests/simulation/scenario/moving_clients.hpp"

#include "common/client/admin.hpp"
#include "common/client/committed_offsets.hpp"
#include "common/client/consumer.hpp"
#include "common/client/list_offsets.hpp"
#include "common/client/producer.hpp"
#include "common/client/transactional_producer.hpp"
#include "common/kafka/records/record_batch_builder.hpp"
#include "tests/simulation/scenario/recovery_commands.hpp"
#include "tests/simulation/scenario/topology_servers.hpp"

namespace sealane::simulation {
namespace {

using checker::WrittenRecord;
using runtime::Task;

client::ClientOptions client_options(const std::string& cluster) {
    client::ClientOptions options;
    options.bootstrap = {broker_at(cluster)};
    options.connect_timeout = 1s;
    options.request_timeout = 3s;
    return options;
}

// Sends to one cluster until that refuses or is silent, then to the other.
class Writer final : public Program {
 public:
    Writer(
        SimWorld& world,
        const topology::Topology& topology,
        MovingWriter& state,
        const Simulator& clock
    )
        : world_(world), topology_(topology), clock_(clock), state_(state) {}

    Task<Status> run() override {
        for (std::size_t side = 0; !state_.stop; ++side) {
            at_ = state_.clusters[side % state_.clusters.size()];
            client::ClusterClient cluster(world_, client_of(topology_, at_));
            if (state_.transactional) co_await write_transactions(cluster);
            if (!state_.transactional) co_await write_records(cluster);
            co_await cluster.stop();
            co_await world_.sleep(100ms);
        }
        state_.finished = true;
        co_return Status{};
    }

 private:
    kafka::Record next_record() {
        const std::int64_t number = state_.sent++;
        const std::string text = WrittenRecord{state_.name, number}.text();
        const std::string key = state_.keys == 0 ? text : std::to_string(number % state_.keys);
        return kafka::text_record(key, text, world_.wall());
    }
    Task<void> write_records(client::ClusterClient& cluster) {
        client::Producer producer(cluster, {.linger = 1ms, .delivery_timeout = 2s});
        bool takes = true;
        while (takes && !state_.stop) {
            const kafka::Record record = next_record();
            const std::string value(record.value->text());
            const Instant began = clock_.now();
            const auto sent = co_await producer.send(
                state_.partition.topic, state_.partition.partition, record, world_.now() + 3s
            );
            takes = sent.has_value();
            if (takes) state_.acknowledged.insert(value);
            if (takes) state_.answers.push_back({at_, began, clock_.now()});
            co_await world_.sleep(Duration(world_.rng().between(2'000'000, state_.pause_max.count())
            ));
        }
        co_await producer.stop();
    }
    Task<void> write_transactions(client::ClusterClient& cluster) {
        client::TransactionalProducer producer(cluster, state_.name, state_.transaction_timeout);
        if (!co_await producer.begin_anew(world_.now() + 5s)) co_return;
        while (!state_.stop) {
            kafka::RecordBatchBuilder builder({});
            std::vector<std::string> values;
            for (int i = 0; i < 3; ++i) {
                const kafka::Record record = next_record();
                values.emplace_back(record.value->text());
                (void)builder.add(record);
            }
            const auto batch = std::move(builder).build();
            std::vector<client::TransactionalProducer::Batches> parts;
            parts.push_back({state_.partition, {batch->bytes()}});
            const auto written = co_await producer.write(std::move(parts), world_.now() + 3s);
            if (!written || written->front().error) co_return;
            co_await world_.sleep(Duration(world_.rng().between(1'000'000, 900'000'000)));
            const Instant began = clock_.now();
            if (!co_await producer.commit(world_.now() + 3s)) co_return;
            state_.answers.push_back({at_, began, clock_.now()});
            state_.acknowledged.insert(values.begin(), values.end());
        }
    }

    SimWorld& world_;
    const topology::Topology& topology_;
    const Simulator& clock_;
    MovingWriter& state_;
    std::string at_;
};

class GroupReader final : public Program {
 public:
    GroupReader(SimWorld& world, const topology::Topology& topology, MovingGroup& state)
        : world_(world), topology_(topology), state_(state) {}

    Task<Status> run() override {
        while (true) {
            const std::string at = state_.cluster;
            client::ClusterClient cluster(world_, client_of(topology_, at));
            client::Consumer consumer(cluster, {.max_wait = 200ms});
            (void)co_await read(cluster, consumer, at);  // whatever ends it, it begins again
            co_await consumer.stop();
            co_await cluster.stop();
            co_await world_.sleep(200ms);
        }
    }

 private:
    Task<Status> read(client::ClusterClient& cluster, client::Consumer& consumer, std::string at) {
        SEALANE_CO_TRY(
            auto offsets,
            co_await client::fetch_committed(cluster, state_.name, std::nullopt, world_.now() + 2s)
        );
        Offset& next = offsets[state_.partition].offset;
        consumer.assign(state_.partition, client::StartAt::at(std::max(next, Offset(0))));
        Instant due;
        while (true) {
            SEALANE_CO_TRY(const auto records, co_await consumer.poll(world_.now() + 500ms));
            if (state_.cluster != at) co_return Status{};
            if (records.empty()) continue;
            for (const auto& one : records) state_.read.emplace(one.record.value->text());
            next = records.back().record.offset + 1;
            if (world_.now() < due) continue;
            SEALANE_CO_CHECK(co_await client::commit_offsets(
                cluster, state_.name, offsets, {}, world_.now() + 2s
            ));
            due = world_.now() + 300ms;
        }
    }

    SimWorld& world_;
    const topology::Topology& topology_;
    MovingGroup& state_;
};

Task<bool> make_topic(SimWorld& world, std::string at, std::string name) {
    client::ClusterClient cluster(world, client_options(at));
    client::Admin admin(cluster);
    client::NewTopic topic;
    topic.name = std::move(name);
    topic.partitions = kMovedPartitions;
    const Status made = co_await admin.create_topic(topic, world.now() + 10s);
    co_await cluster.stop();
    co_return made || made.error().code() == ErrorCode::kTopicAlreadyExists;
}

// Types each command until it says that it is done, also after the tool was killed in the middle.
class Mover final : public Program {
 public:
    Mover(SimWorld& world, const MovesPlan& plan, MoverState& state)
        : world_(world), plan_(plan), state_(state) {}

    Task<Status> run() override {
        while (state_.next < plan_.moves.size()) {
            const Move& move = plan_.moves[state_.next];
            if (!state_.begun) {
                co_await world_.sleep(move.before);
                state_.begun = true;
                state_.on_first_try(move);
            }
            world_.log("op").info("types", {{"move", to_string(move)}});
            const Status done = co_await type(move);
            world_.log("op").info(
                "is told", {{"result", done ? "done" : done.error().to_string()}}
            );
            if (done) {
                state_.on_done(move);
                ++state_.next;
                state_.begun = false;
            } else {
                co_await world_.sleep(1s);
            }
        }
        co_return Status{};
    }

 private:
    Task<Status> type(const Move& move) {
        if (move.kind == Move::Kind::kNewTopic) {
            if (co_await make_topic(world_, move.target(), "notes." + std::to_string(state_.next)))
                co_return Status{};
            co_return fail(ErrorCode::kDeadlineExceeded, "the topic was not created");
        }
        using enum RecoveryCommand;
        // In the order of Move::Kind.
        constexpr RecoveryCommand kCommands[] = {kSwitchover, kFailover, kAbandonTarget, kRejoin};
        const RecoveryCommand command = kCommands[static_cast<std::size_t>(move.kind)];
        const topology::Link& link = *plan_.topology.find_link(move.link);
        SEALANE_CO_CHECK(co_await run_recovery_command(world_, plan_.topology, link, command));
        co_return Status{};
    }

    SimWorld& world_;
    const MovesPlan& plan_;
    MoverState& state_;
};

class TopicMaker final : public Program {
 public:
    TopicMaker(SimWorld& world, std::string cluster, std::string topic, bool& done)
        : world_(world), cluster_(std::move(cluster)), topic_(std::move(topic)), done_(done) {}

    Task<Status> run() override {
        while (!co_await make_topic(world_, cluster_, topic_)) co_await world_.sleep(500ms);
        done_ = true;
        co_return Status{};
    }

 private:
    SimWorld& world_;
    std::string cluster_;
    std::string topic_;
    bool& done_;
};

class WholeReader final : public Program {
 public:
    WholeReader(SimWorld& world, client::ClientOptions cluster, WholeCluster& out)
        : world_(world), out_(out), cluster_(world, std::move(cluster)) {}

    Task<Status> run() override {
        while (!out_.done) {
            out_.logs.clear();
            out_.done = (co_await read()).has_value();
            if (!out_.done) co_await world_.sleep(500ms);
        }
        co_return Status{};
    }

 private:
    Task<Status> read() {
        const Instant limit = world_.now() + 20s;
        client::Admin admin(cluster_);
        SEALANE_CO_TRY(const auto topics, co_await admin.list_topics(limit));
        for (const client::TopicInfo& topic : topics) {
            if (topic.internal || topic.name.starts_with("__")) continue;
            for (const auto& partition : topic.partitions)
                SEALANE_CO_CHECK(co_await read_log({topic.name, partition.id}, limit));
        }
        co_return Status{};
    }
    Task<Status> read_log(TopicPartition partition, Instant limit) {
        const auto latest = client::StartAt::latest();
        SEALANE_CO_TRY(
            const auto end, co_await client::list_offset(cluster_, partition, latest, limit, true)
        );
        checker::LogContent& log = out_.logs[partition];
        client::Consumer consumer(
            cluster_, {.isolation = client::Isolation::kReadCommitted, .max_wait = 50ms}
        );
        consumer.assign(partition, client::StartAt::earliest());
        Status status{};
        while (status && consumer.position(partition).value_or(Offset(0)) < end.offset) {
            const auto records = co_await consumer.poll(world_.now() + 1s);
            if (!records) status = fail(records.error());
            if (world_.now() > limit) status = fail(ErrorCode::kDeadlineExceeded);
            if (!status) break;
            for (const auto& record : *records) {
                const std::string_view text =
                    record.record.value ? record.record.value->text() : "";
                log.push_back({record.record.offset, WrittenRecord::parse(text)});
            }
        }
        co_await consumer.stop();
        co_return status;
    }

    SimWorld& world_;
    WholeCluster& out_;
    client::ClusterClient cluster_;
};

}  // namespace

SimProcess::Factory moving_writer_program(
    const topology::Topology& topology, MovingWriter& state, const Simulator& clock
) {
    return [&topology, &state, &clock](SimWorld& world) {
        return std::make_unique<Writer>(world, topology, state, clock);
    };
}

SimProcess::Factory moving_group_program(const topology::Topology& topology, MovingGroup& state) {
    return [&topology, &state](SimWorld& world) {
        return std::make_unique<GroupReader>(world, topology, state);
    };
}

SimProcess::Factory mover_program(const MovesPlan& plan, MoverState& state) {
    return [&plan, &state](SimWorld& world) { return std::make_unique<Mover>(world, plan, state); };
}

SimProcess::Factory topic_program(std::string cluster, std::string topic, bool& done) {
    return [cluster, topic, &done](SimWorld& world) {
        return std::make_unique<TopicMaker>(world, cluster, topic, done);
    };
}

SimProcess::Factory whole_reader_program(
    const topology::Topology& topology, std::string cluster, WholeCluster& out
) {
    return [options = client_of(topology, cluster), &out](SimWorld& world) {
        return std::make_unique<WholeReader>(world, options, out);
    };
}

}  // namespace sealane::simulation
