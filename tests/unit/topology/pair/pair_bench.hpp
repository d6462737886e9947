#pragma once
// The clusters "source" and "target" with the replica links "link" and "back" for orders*, and an
// operator who runs the real operations on them.

#include "tests/unit/mirror/app/link_bench.hpp"
#include "topology/base/operation.hpp"
#include "topology/model/parse.hpp"
#include "topology/recovery/failover.hpp"
#include "topology/recovery/record_stream.hpp"
#include "topology/recovery/rejoin.hpp"
#include "topology/recovery/switchover.hpp"

namespace sealane::topology::testing {

using runtime::Task;
using Texts = std::vector<std::string>;

template <class T>
T must(Result<T> result) {
    EXPECT_TRUE(result) << result.error().to_string();
    return result ? *std::move(result) : T{};
}
inline void must(const Status& status) {
    EXPECT_TRUE(status) << status.error().to_string();
}

// From here on, the pool's handshakes with the cluster fail, as with a rejected certificate.
inline Task<void> reject_operator(ClusterPool& pool, std::string cluster) {
    client::ClusterClient* const accepted = must(pool.get(cluster));
    client::ClientOptions options = accepted->options();
    options.tls = options.tls ? std::nullopt : std::optional(runtime::TlsIdentity{});
    co_await accepted->stop();
    pool.open(cluster, std::move(options));
    co_await pool.call({cluster}, pool.world().now() + 30s);
    EXPECT_NE(pool.refusal(cluster), nullptr);
}

template <class T>
std::string error_text(const Result<T>& result) {
    return result ? "" : result.error().to_string();
}

using mirror::testing::copy_disk_tree;

class PairBench {
 public:
    explicit PairBench(int target_brokers = 1)
        : bench(
              mirror::LinkKind::kReplica,
              mirror::OnGap::kStop,
              1,
              mirror::testing::Target::kSealane,
              target_brokers
          ),
          topology(parse()) {
        std::vector<mirror::HalfConfig>& halves = bench.mirror_config().halves;
        for (std::size_t i = 0; i < 2; ++i) {
            halves[i].topics_include = {"orders*"};
            mirror::HalfConfig back = halves[i];
            back.link = "back";
            back.cluster = back.cluster == "source" ? "target" : "source";
            back.socket.unix_path = "/run/back.sock";
            halves.push_back(back);
        }
        bench.mirror().crash();
        bench.mirror().start();
    }

    void run(const std::function<Task<void>(PairBench&)>& script) {
        bench.run([this, &script](mirror::testing::LinkBench& b) -> Task<void> {
            pool.emplace(b.cluster("source").world(), topology);
            co_await script(*this);
            co_await pool->stop();
            pool.reset();
        });
    }

    [[nodiscard]] runtime::World& world() { return pool->world(); }
    [[nodiscard]] OperationContext context() {
        return {world(), [] { return false; }};
    }
    [[nodiscard]] Instant soon() const { return bench.soon(); }
    [[nodiscard]] const Link& link(const std::string& name) const {
        return *topology.find_link(name);
    }

    // Records are "value", "key=value", or "key=" for a tombstone.
    Task<void> write(
        std::string cluster, TopicPartition to, Texts records, std::optional<WallTime> at = {}
    ) {
        client::Producer producer(bench.cluster(cluster), {.linger = 0ms, .delivery_timeout = 20s});
        for (const std::string_view text : records) {
            const std::size_t equals = text.find('=');
            std::optional<std::string_view> key;
            std::optional<std::string_view> value = text.substr(equals + 1);
            if (equals != std::string_view::npos) key = text.substr(0, equals);
            if (value->empty()) value.reset();
            kafka::Record record = kafka::text_record(key, value, at.value_or(world().wall()));
            record.headers.push_back({"trace", BufferSlice::copy_of(text)});
            const auto sent = co_await producer.send(to.topic, to.partition, record, soon());
            EXPECT_TRUE(sent) << sent.error().to_string();
        }
        co_await producer.stop();
    }
    // Also checks that the record has the one header that write() gave it.
    static std::string text_of(const kafka::Record& record) {
        const std::string text = (record.key ? std::string(record.key->text()) + "=" : "") +
                                 (record.value ? std::string(record.value->text()) : "");
        EXPECT_TRUE(record.headers.size() == 1 && record.headers.front().value->text() == text);
        return text;
    }
    Task<Texts> read(std::string cluster, TopicPartition from) {
        Texts texts;
        const auto add = [&texts](client::ConsumerRecord& one) -> Result<Reading> {
            texts.push_back(text_of(one.record));
            return Reading::kContinue;
        };
        const LogRange range =
            must(co_await log_range(bench.cluster(cluster), from, false, soon()));
        must(co_await read_committed(bench.cluster(cluster), from, range, add, 30s));
        co_return texts;
    }

    Task<void> set_running(simulation::SimProcess& process, bool running) {
        bench.simulator().schedule(bench.simulator().now(), [&process, running] {
            running ? process.start() : process.crash();
        });
        co_await bench.sleep(running ? 3s : 10ms);
    }
    Task<void> replicate() { co_await bench.sleep(5s); }
    // What the primary is written from here on stays there.
    Task<void> stop_mirror() {
        co_await replicate();
        co_await set_running(bench.mirror(), false);
    }
    // After stop_mirror(). The old primary stays down.
    Task<void> lose_primary(std::string name = "link") {
        co_await set_running(bench.broker(link(name).from.value), false);
        co_await set_running(bench.mirror(), true);
        const auto plan = must(co_await plan_failover(*pool, link(name), {.force = true}, soon()));
        must(co_await run_failover(*pool, plan, soon()));
    }
    Task<void> restart(std::string cluster) {
        co_await set_running(bench.broker(cluster), true);
        co_await bench.sleep(10s);
        co_await pool->call({cluster}, soon());
    }
    Task<void> fail_over(std::string name = "link") {
        co_await lose_primary(name);
        co_await restart(link(name).from.value);
    }
    Task<void> rejoin(std::string name = "link") {
        const RejoinPlan plan = must(co_await plan_rejoin(*pool, link(name), soon()));
        must(co_await run_rejoin(*pool, plan, soon()));
        co_await replicate();
    }
    Task<void> switch_over(std::string name) {
        co_await replicate();
        const SwitchoverPlan plan = must(co_await plan_switchover(*pool, link(name), soon()));
        EXPECT_TRUE(must(co_await run_switchover(*pool, plan, 30s)).source_follows);
        co_await replicate();
    }

    mirror::testing::LinkBench bench;
    Topology topology;
    std::optional<ClusterPool> pool;

 private:
    static Topology parse() {
        return must(parse_topology(
            R"(version: 1
name: pair
domains: [{name: test}]
clusters:
  - {name: source, domain: test, brokers: [{id: 1, listeners: [{name: plain, address: 'source:9092', tls: none}]}]}
  - {name: target, domain: test, brokers: [{id: 1, listeners: [{name: plain, address: 'target:9092', tls: none}]}]}
links:
  - {name: link, from: source, to: target, kind: replica, topics: ['orders*'], groups: ['*'], detection: 1s}
  - {name: back, from: target, to: source, kind: replica, topics: ['orders*'], groups: ['*'], detection: 1s}
)",
            "pair.yaml"
        ));
    }
};

inline const TopicPartition kOrders{"orders", PartitionId(0)};

}  // namespace sealane::topology::testing
