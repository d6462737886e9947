// A mirror that stops while it writes into a cluster without the mirror API, as Apache Kafka.
#include "common/link/record_stream.hpp"
#include "tests/unit/mirror/app/link_bench.hpp"

namespace sealane::mirror {
namespace {

using runtime::Task;
using testing::LinkBench;
using testing::SimProcess;
using testing::Target;

// Returns how long the mirror took to stop, as after SIGTERM.
Task<Duration> stop_cleanly(LinkBench& b, SimProcess& process) {
    Mirror& mirror = dynamic_cast<testing::Running<Mirror>&>(*process.program()).server;
    const Instant began = b.simulator().now();
    co_await mirror.stop();
    const Duration took = b.simulator().now() - began;
    b.crash_soon(process, 0ms, 1s);
    co_await b.sleep(2s);
    co_return took;
}

Task<std::vector<std::string>> read_uncommitted(LinkBench& b, TopicPartition id) {
    client::ClusterClient& target = b.cluster("target");
    const auto end = co_await client::list_offset(target, id, client::StartAt::latest(), b.soon());
    client::RecordStream stream(
        target, id, Offset(0), end.value().offset, client::Isolation::kReadUncommitted
    );
    std::vector<std::string> texts;
    while (const auto next = (co_await stream.next(b.soon())).value())
        texts.emplace_back(next->record.value->text());
    co_await stream.stop();
    co_return texts;
}

// Writes to both partitions without a pause while `meanwhile` runs.
Task<void> expect_each_record_once(LinkBench& b, std::function<Task<void>()> meanwhile) {
    runtime::TaskGroup writers(b.cluster("source").world());
    for (const TopicPartition& id : {kLog0, kLog1})
        writers.spawn([&b, &writers, id]() -> Task<void> {
            for (int i = 0; co_await writers.sleep(60ms); ++i)
                EXPECT_TRUE(co_await b.produce("source", id, std::to_string(i) + ".", 1));
        });
    co_await meanwhile();
    co_await writers.stop_and_join();
    for (const TopicPartition& id : {kLog0, kLog1}) {
        EXPECT_TRUE(co_await b.target_equals_source(id, id));
        const auto written = co_await b.read("source", id);
        const auto copied = co_await read_uncommitted(b, id);
        EXPECT_TRUE(copied == written) << copied.size() << " records of " << written.size();
    }
}

TEST(CleanStop, RepeatsNoRecordForReadUncommittedConsumers) {
    LinkBench bench(LinkKind::kAggregate, OnGap::kStop, 1, Target::kForeign);
    bench.run([](LinkBench& b) -> Task<void> {
        b.network().latency_min = b.network().latency_max = 10ms;
        co_await b.create("source", "log", 2);
        co_await expect_each_record_once(b, [&b]() -> Task<void> {
            for (int i = 0; i < 8; ++i) {
                EXPECT_TRUE(co_await b.eventually([&b] { return b.status().copied_records > 0; }));
                co_await b.sleep(23ms * i);
                EXPECT_LT(co_await stop_cleanly(b, b.mirror()), 2s);
            }
        });
    });
}

TEST(CleanStop, RepeatsNoRecordInARollingRestartOfTwoMirrors) {
    LinkBench bench(LinkKind::kAggregate, OnGap::kStop, 1, Target::kForeign);
    bench.mirror().crash();
    for (HalfConfig& half : bench.mirror_config().halves) {
        half.standby = true;
        half.standby_is_quick = half.role == HalfRole::kProducer;
    }
    bench.mirror().start();
    bench.second().start();
    bench.run([](LinkBench& b) -> Task<void> {
        b.network().latency_min = b.network().latency_max = 10ms;
        co_await b.create("source", "log", 2);
        const auto is_worker = [](SimProcess& process) {
            return LinkBench::status_of(process).cause.starts_with("this mirror replicates");
        };
        co_await expect_each_record_once(b, [&]() -> Task<void> {
            for (int i = 0; i < 6; ++i) {
                EXPECT_TRUE(co_await b.eventually([&] {
                    return is_worker(b.mirror()) || is_worker(b.second());
                }));
                co_await b.sleep(1s + 31ms * i);
                const bool stops_worker = i % 2 == 0;
                co_await stop_cleanly(
                    b, is_worker(b.mirror()) == stops_worker ? b.mirror() : b.second()
                );
            }
        });
    });
}

TEST(CleanStop, GivesUpOnATargetThatDoesNotRespond) {
    LinkBench bench(LinkKind::kAggregate, OnGap::kStop, 1, Target::kForeign);
    bench.run([](LinkBench& b) -> Task<void> {
        co_await b.create("source", "log", 1);
        EXPECT_TRUE(co_await b.produce("source", kLog0, "a", 1));
        EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0));
        b.simulator().schedule(b.simulator().now(), [&b] { b.broker("target").pause(); });
        EXPECT_TRUE(co_await b.produce("source", kLog0, "b", 1));
        co_await b.sleep(1s);
        const Duration took = co_await stop_cleanly(b, b.mirror());
        EXPECT_GE(took, 10s);
        // The client also waits for a connection attempt. The transaction would fail after 30 s.
        EXPECT_LT(took, 25s);
        b.simulator().schedule(b.simulator().now(), [&b] { b.broker("target").resume(); });
        EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0));
    });
}

}  // namespace
}  // namespace sealane::mirror
