// The console on real brokers and a real mirror in a simulated world.
#include "common/kafka/messages/mirror_restore.hpp"
#include "tests/unit/topology/pair/pair_bench.hpp"
#include "tests/unit/topology/pair/surveyed_status.hpp"
#include "topology/console/pair_watch.hpp"
#include "topology/console/record_search.hpp"
#include "topology/console/records_answer.hpp"
#include "topology/console/topic_answer.hpp"
#include "topology/deploy/clusters/unfinished_mark.hpp"

#include <boost/json/serialize.hpp>
#include <gmock/gmock.h>

namespace sealane::topology::testing {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

class WatchedPair : public PairBench {
 public:
    void play(const std::function<Task<void>(WatchedPair&)>& script) {
        // With this address, the mirror stores its status at the target.
        bench.mirror_config().admin_address = runtime::Endpoint{"127.0.0.1", 0, ""};
        bench.mirror().crash();
        bench.mirror().start();
        run([this, &script](PairBench&) -> Task<void> {
            co_await bench.create("source", "orders", 2);
            state.emplace(ConsoleContext{context(), DemoHome::at("/no-demo")}, topology);
            PairWatch pairs(*state);
            state->start();
            pairs.start();
            co_await replicate();
            co_await script(*this);
            co_await state->stop();
        });
        state.reset();
    }

    Task<void> expect_answer_of_status() {
        const auto status =
            co_await surveyed_status(state->context().world, topology, whole_scope(topology));
        const NextStep& step = status.answer.next;
        const std::string command = step.command ? state->commands().line(*step.command) : "";
        const boost::json::value all = state->board().changes_since(0);
        // A warning has a row of its own.
        const Texts rows = step.urgency >= kCanWait && step.urgency < kNeedsNoAction
                               ? Texts{"/answer", "/answer/warnings/0"}
                               : Texts{"/answer", "/pairs/0", "/links/0", "/links/1"};
        for (const std::string& path : rows) {
            EXPECT_EQ(all.at_pointer(path).at("advice"), step.advice.c_str()) << path;
            EXPECT_EQ(all.at_pointer(path).at("next"), command.c_str()) << path;
        }
        EXPECT_EQ(all.at("answer").at("writes"), writes_line(status.answer).c_str());
        EXPECT_EQ(all.at("answer").at("protected"), protection_line(status.answer).c_str());
    }

    // Fields of the pair's row, once the console has caught up.
    Task<Texts> shown(Texts fields) {
        co_await bench.sleep(60s);
        co_await expect_answer_of_status();
        const boost::json::object& row = *state->board().row("pairs", "link");
        for (std::string& field : fields) {
            const boost::json::value& value = row.at(field);
            const std::string text = value.is_string() ? value.get_string().c_str() : "null";
            field = text.substr(0, text.find(" --topology"));
        }
        co_return fields;
    }

    std::optional<ConsoleState> state;
};

telemetry::HttpRequest request_with(const std::string& query) {
    telemetry::HttpRequest request;
    request.query = query;
    return request;
}

TEST(WatchedPair, FollowsAFailoverAndTheRejoin) {
    WatchedPair().play([](WatchedPair& pair) -> Task<void> {
        const Texts fields{"verdict", "primary", "link", "next"};
        EXPECT_THAT(co_await pair.shown(fields), ElementsAre("READY", "source", "link", ""));
        co_await pair.stop_mirror();
        const Texts unreplicated{"1", "2", "3"};
        co_await pair.write("source", kOrders, unreplicated);
        const Texts loss{"if_primary_lost"};
        EXPECT_THAT(co_await pair.shown(loss), ElementsAre(HasSubstr("loses up to 3 records")));
        co_await pair.set_running(pair.bench.broker("source"), false);
        EXPECT_THAT(
            co_await pair.shown(fields),
            ElementsAre("PRIMARY_LOST", "source", "link", "sealane failover 'link'")
        );
        co_await pair.lose_primary();
        EXPECT_THAT(co_await pair.shown(fields), ElementsAre("FAILED_OVER", "target", "back", ""));
        co_await pair.restart("source");
        EXPECT_THAT(
            co_await pair.shown(fields),
            ElementsAre("FAILED_OVER", "target", "back", "sealane rejoin 'link'")
        );
        co_await pair.rejoin();
        const Texts rejoined{"verdict", "primary", "failback"};
        EXPECT_THAT(
            co_await pair.shown(rejoined),
            ElementsAre("READY", "target", "sealane switchover 'back'")
        );
        co_await pair.set_running(pair.bench.broker("source"), false);
        const Texts lost{"verdict", "cause"};
        EXPECT_THAT(
            co_await pair.shown(lost),
            ElementsAre("NOT_READY", "the standby source does not answer")
        );
    });
}

TEST(WatchedPair, ShowsAnUnfinishedApplyAndAnUnfinishedRestore) {
    WatchedPair().play([](WatchedPair& pair) -> Task<void> {
        const auto warnings = [&pair] {
            return boost::json::serialize(
                pair.state->board().changes_since(0).at("answer").at("warnings")
            );
        };
        const std::set<std::string> clusters{"source"};
        co_await set_unfinished_mark(pair.world(), pair.topology, clusters, {"revision 2"});
        co_await pair.bench.sleep(30s);
        co_await pair.expect_answer_of_status();
        EXPECT_THAT(warnings(), HasSubstr("revision 2 is only partly applied"));
        co_await set_unfinished_mark(pair.world(), pair.topology, clusters, {});
        co_await pair.bench.sleep(30s);
        EXPECT_EQ(warnings(), "[]");
        const std::map<std::string, std::string> mark{
            {std::string(kafka::kUnfinishedRestore), "same-offsets"}
        };
        co_await pair.bench.create("target", "copy", 1, mark);
        co_await pair.bench.sleep(30s);
        co_await pair.expect_answer_of_status();
        EXPECT_THAT(warnings(), HasSubstr("the unfinished restore of copy"));
    });
}

TEST(WatchedPair, ATopicHasItsPartitionsAndLinks) {
    WatchedPair().play([](WatchedPair& pair) -> Task<void> {
        const Texts records{"1", "2"};
        co_await pair.write("source", kOrders, records);
        const auto topic =
            must(co_await answer_topic(*pair.state, request_with("cluster=source&name=orders")));
        EXPECT_EQ(topic.at("offsets"), 2);
        EXPECT_EQ(topic.at("partitions_total"), 2);
        EXPECT_EQ(topic.at("partitions").at(0).at("end"), 2);
        EXPECT_GT(topic.at("bytes").as_int64(), 0);
        EXPECT_EQ(topic.at("links").at(0), "link");
        EXPECT_THAT(boost::json::serialize(topic.at("settings")), HasSubstr("retention.ms"));
        const auto none = co_await answer_topic(*pair.state, request_with("cluster=source&name=x"));
        EXPECT_EQ(none.error().code(), ErrorCode::kNotFound);
    });
}

TEST(RecordSearch, ResumesWithoutSkippingOrRepeatingAMatch) {
    WatchedPair().play([](WatchedPair& pair) -> Task<void> {
        const Texts first{"needle=a", "hay", "b NEEDLE", "hay", "deleted needle="};
        const Texts second{"hay", "Needles"};
        co_await pair.write("source", kOrders, first);
        co_await pair.write("source", {"orders", PartitionId(1)}, second);
        RecordAnswers records(*pair.state);
        const std::string query = "cluster=source&topic=orders&search=nEedle&count=2&resume=";
        Texts found;
        std::int64_t searched = 0;
        std::string resume;
        do {
            const auto page = must(co_await records.answer(request_with(query + resume)));
            for (const auto& one : page.at("records").as_array())
                found.emplace_back(one.at("headers").at(0).at("value").as_string());
            searched += page.at("searched").as_int64();
            resume = page.at("resume").is_null() ? "" : page.at("resume").as_string().c_str();
        } while (!resume.empty() && found.size() < 10);
        EXPECT_THAT(found, ElementsAre("needle=a", "b NEEDLE", "deleted needle=", "Needles"));
        EXPECT_EQ(searched, 7);
        EXPECT_FALSE(co_await records.answer(request_with(query + "7")));
        const std::string too_long = "cluster=source&topic=orders&search=" + std::string(257, 'x');
        EXPECT_FALSE(co_await records.answer(request_with(too_long)));
    });
}

TEST(RecordSearch, StopsAtEachOfItsLimits) {
    WatchedPair().play([](WatchedPair& pair) -> Task<void> {
        const Texts hay(10, std::string(100, 'h'));
        co_await pair.write("source", kOrders, hay);
        const PartitionSpans spans{{kOrders, {Offset(0), Offset(10), Offset(0)}}};
        const std::array<std::pair<SearchLimits, std::int64_t>, 3> cases{
            {{{.records = 4}, 4}, {{.bytes = 500}, 3}, {{.time = 0s}, 0}}
        };
        for (const auto& [limits, records] : cases) {
            const SearchProgress progress = must(co_await search_records(
                pair.bench.cluster("source"), spans, "x", limits, [](const auto&) { return true; }
            ));
            EXPECT_EQ(progress.records, records);
            EXPECT_EQ(progress.resume, std::pair(PartitionId(0), Offset(records)));
        }
    });
}

}  // namespace
}  // namespace sealane::topology::testing
