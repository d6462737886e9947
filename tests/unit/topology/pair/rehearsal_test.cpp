// What a rehearsal reads from running clusters.
#include "common/client/client_quotas.hpp"
#include "common/client/scram_users.hpp"
#include "common/kafka/messages/mirror_restore.hpp"
#include "tests/unit/topology/pair/pair_bench.hpp"
#include "topology/deploy/clusters/unfinished_mark.hpp"
#include "topology/drill/readiness.hpp"
#include "topology/drill/readiness_reader.hpp"
#include "topology/drill/report.hpp"

namespace sealane::topology::testing {
namespace {

Task<std::string> rehearse(PairBench& b) {
    co_await b.replicate();
    co_return checks_text(co_await check_readiness(*b.pool, b.link("link"), b.soon()));
}

Task<void> commit_at_source(PairBench& b, std::string group, Texts topics) {
    std::map<TopicPartition, client::CommittedOffset> offsets;
    for (const std::string& topic : topics) offsets[{topic, PartitionId(0)}].offset = Offset(0);
    must(co_await client::commit_offsets(b.bench.cluster("source"), group, offsets, {}, b.soon()));
}

void expect_line(const std::string& text, const std::string& line) {
    EXPECT_TRUE(text.contains(line)) << line << "\nis not in\n" << text;
}

TEST(Rehearsal, NamesWhatApplicationsWouldMiss) {
    PairBench().run([](PairBench& b) -> Task<void> {
        co_await b.bench.create("source", "orders", 1);
        co_await b.write("source", kOrders, {"a"});
        co_await commit_at_source(b, "count", {"orders"});
        std::string text = co_await rehearse(b);
        expect_line(text, "dependencies ok");
        expect_line(text, "clients      ok");
        expect_line(text, "unconfirmed: no check failed");

        const std::map<std::string, std::string> compact{{"cleanup.policy", "compact"}};
        co_await b.bench.create("source", "count-store-changelog", 1, compact);
        co_await b.bench.create("source", "connect-offsets", 1, compact);
        co_await b.bench.create("source", "prices", 1);
        co_await commit_at_source(b, "billing", {"orders", "prices"});
        client::ClusterClient& source = b.bench.cluster("source");
        must(co_await client::set_scram_password(source, "alice", "a long password", b.soon()));
        must(co_await client::change_quota(
            source, {{"user", "alice"}}, {{"producer_byte_rate", 1e6}}, b.soon()
        ));
        text = co_await rehearse(b);
        expect_line(
            text,
            "FAILED   Streams application count would lose its state at target; not replicated: "
            "count-store-changelog"
        );
        expect_line(text, "FAILED   group billing also reads prices, which target does not have");
        expect_line(text, "not replicated: connect-offsets (offset)");
        expect_line(text, "target lacks these SCRAM users: alice");
        expect_line(text, "quotas differ at target: user alice (missing)");
        expect_line(text, "NOT READY");
    });
}

TEST(Rehearsal, WarnsOfAnUnfinishedRestoreAndAnUnfinishedApply) {
    PairBench().run([](PairBench& b) -> Task<void> {
        co_await b.bench.create("source", "orders", 1);
        std::string text = co_await rehearse(b);
        EXPECT_FALSE(text.contains("status       warning")) << text;
        const std::map<std::string, std::string> mark{
            {std::string(kafka::kUnfinishedRestore), "same-offsets"}
        };
        co_await b.bench.create("target", "copy", 1, mark);
        const std::set<std::string> clusters{"source"};
        co_await set_unfinished_mark(b.world(), b.topology, clusters, {"revision 2", {"source"}});
        text = co_await rehearse(b);
        expect_line(
            text,
            "warning  target: records may be missing because of the unfinished restore of copy"
        );
        expect_line(text, "warning  topology: revision 2 is only partly applied");
        expect_line(text, "  sealane topology plan\n");
        expect_line(text, "unconfirmed: no check failed");
        co_await set_unfinished_mark(b.world(), b.topology, clusters, {"revision 2", {"target"}});
        text = co_await rehearse(b);
        expect_line(text, "revision 2 is still pending at target");
        EXPECT_FALSE(text.contains("no check failed")) << text;
    });
}

TEST(Rehearsal, CallsUnknownWhatItCannotRead) {
    PairBench().run([](PairBench& b) -> Task<void> {
        co_await b.set_running(b.bench.broker("target"), false);
        const std::string text = co_await rehearse(b);
        expect_line(text, "applications unknown");
        expect_line(text, "room         unknown");
        expect_line(text, "off site     unknown");
    });
}

}  // namespace
}  // namespace sealane::topology::testing
