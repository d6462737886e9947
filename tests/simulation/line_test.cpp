// What a link sends between two sites, and how its topics share a narrow line.

#include "tests/simulation/scale_sites.hpp"

namespace sealane::simulation {
namespace {

using runtime::Task;
using Content = ScaleSites::Content;
using topology::number_of;
using topology::text_of;

// Bytes between the sites for each record of 200 B, which is written alone.
double bytes_for_each_record(const std::string& flows) {
    constexpr int kRecords = 50;
    ScaleSites s({flows});
    const auto one = s.stock("shop.sales", 1, 1);
    s.wait(5s);
    s.crossed_bytes = 0;
    for (int i = 0; i < kRecords; ++i) s.run("alpha", s.write("alpha", one, 1, 200));
    s.wait(100ms);
    const double bytes = static_cast<double>(s.crossed_bytes) / kRecords;
    s.catch_up(one);
    s.verify(kRecords + 1);
    return bytes;
}

TEST(Line, SmallRecordsShrinkUnlessTheLinkOrACrossingForbidsThat) {
    EXPECT_LT(bytes_for_each_record(ScalePlan::link("kind: aggregate")), 120);
    EXPECT_GT(bytes_for_each_record(ScalePlan::link("kind: aggregate, compression: false")), 300);
    const std::string crossing =
        "crossings: [{from: alpha, to: beta, topics: [shop.*], why: test, compression: false}]\n";
    EXPECT_GT(bytes_for_each_record(crossing + ScalePlan::link("kind: aggregate")), 300);
}

TEST(Line, TheBandwidthLimitCountsCompressedBytes) {
    constexpr double kLimit = 20 << 10;
    ScaleSites s({ScalePlan::link("kind: replica, bandwidth: 20KiB/s")});
    const auto all = s.stock("shop.logs", 1, 2);
    s.run("alpha", s.write("alpha", all, 150, 10'000, Content::kQuarterRandom));
    s.wait(5s);
    const auto before = s.status_at(1);
    s.wait(20s);
    const auto after = s.status_at(1);
    const auto rate = [&](std::string_view key) {
        return static_cast<double>(number_of(after, key).value() - number_of(before, key).value()) /
               20;
    };
    EXPECT_NEAR(rate("line_bytes"), kLimit, kLimit / 10);
    EXPECT_GT(rate("copied_bytes"), 3 * kLimit);
    EXPECT_TRUE(after.at("throttled").as_bool());
}

TEST(Line, ALingerDoesNotKeepALinkBelowItsLimit) {
    ScaleSites s({ScalePlan::link("kind: replica, bandwidth: 2MiB/s, linger: 1s")});
    const auto all = s.stock("shop.logs", 1, 2);
    s.run("alpha", s.write("alpha", all, 1000, 10'000));
    EXPECT_LT(s.catch_up(all), 12);
}

// All connections to beta's mirror share one line, whose router queues without limit.
void narrow_line(ScaleSites& s, std::int64_t bytes_per_second) {
    s.sites.network().extra_delay = [&s, bytes_per_second, free_at = Instant{}](
                                        const Pipe& pipe, std::size_t bytes
                                    ) mutable -> Duration {
        if (pipe.from_host == "m-beta1" && pipe.to_host == "m-alpha1") return 50ms;
        if (pipe.from_host != "m-alpha1" || pipe.to_host != "m-beta1") return 0ms;
        const Duration takes = Duration(1s) * static_cast<std::int64_t>(bytes) / bytes_per_second;
        free_at = std::max(free_at, s.now()) + takes;
        return free_at - s.now() + 50ms;
    };
}

std::int64_t copied_bytes(ScaleSites& s) {
    return number_of(s.status_at(1), "copied_bytes").value();
}

TEST(Line, AnotherTopicPassesABacklogOnAFullLine) {
    for (const std::int64_t rate : {250'000, 1'250'000}) {
        SCOPED_TRACE(rate);
        ScaleSites s({ScalePlan::link()});
        const auto payments = s.stock("shop.payments", 1, 1);
        const auto logs = s.stock("shop.logs", 1, 20);
        narrow_line(s, rate);
        const int records = static_cast<int>(rate * 50 / 20 / 10'000);
        s.run("alpha", s.write("alpha", logs, records, 10'000));
        const Instant began = s.now();
        const std::int64_t before = copied_bytes(s);
        while (s.now() - began < 25s) {
            s.run("alpha", s.write("alpha", payments));
            EXPECT_LT(s.catch_up(payments), 7);
        }
        const auto copied = static_cast<double>(copied_bytes(s) - before);
        EXPECT_GT(copied / ScaleSites::seconds(s.now() - began), 0.9 * static_cast<double>(rate));
        EXPECT_GT(s.catch_up(logs), 10) << "the backlog must outlast the writes";
    }
}

TEST(Line, AFullLineIsLaggingAndSaysWhenItWillCatchUp) {
    ScaleSites s({ScalePlan::link()});
    const auto logs = s.stock("shop.logs", 1, 40);
    narrow_line(s, 50'000);
    s.run("alpha", s.write("alpha", logs, 15, 10'000));
    for (int i = 0; i < 12; ++i) {
        s.wait(5s);
        EXPECT_NE(text_of(s.status_at(1), "verdict"), "STALLED") << i;
    }
    const auto status = s.status_at(1);
    EXPECT_EQ(text_of(status, "verdict"), "LAGGING");
    EXPECT_NEAR(
        static_cast<double>(number_of(status, "line_bytes_per_second").value()), 50'000, 10'000
    );
    const double estimate = static_cast<double>(number_of(status, "catch_up_ms").value()) / 1000;
    EXPECT_NEAR(s.catch_up(logs), estimate, estimate / 4);
    s.wait(2s);
    EXPECT_EQ(number_of(s.status_at(1), "catch_up_ms"), 0);
}

TEST(Line, ALinkWhoseAppendsHangIsStalled) {
    ScaleSites s({ScalePlan::link("kind: replica, queue_bytes: 1MiB")});
    const auto logs = s.stock("shop.logs", 1, 4);
    s.sites.network().extra_delay = [](const Pipe& pipe, std::size_t bytes) {
        return pipe.to_host == "beta1" && bytes > 10'000 ? 1000s : 0s;
    };
    s.run("alpha", s.write("alpha", logs, 50, 10'000));
    s.wait(45s);
    EXPECT_EQ(text_of(s.status_at(1), "verdict"), "STALLED");
}

TEST(Line, AnIdleIntermittentSiteSendsLittleAndStillReportsAtOnce) {
    ScalePlan plan{ScalePlan::link("kind: aggregate, dial: source")};
    plan.edits = {{"    datacenter: alpha\n", "    datacenter: alpha\n    intermittent: true\n"}};
    std::size_t bytes = 0;  // outlives the sites, whose connections send as they close
    ScaleSites s(plan);
    const auto all = s.stock("shop.sales", 1, 3);
    s.wait(20s);
    // Each write takes a TLS record, a packet and an acknowledgement.
    constexpr std::size_t kPacketOverhead = 22 + 2 * 52;
    s.sites.network().extra_delay = [&bytes](const Pipe& pipe, std::size_t size) {
        if (pipe.from_host.starts_with("m-") && pipe.to_host.starts_with("m-"))
            bytes += size + kPacketOverhead;
        return 0ms;
    };
    for (int second = 0; second < 60; ++second) {
        s.wait(1s);
        EXPECT_EQ(number_of(s.status_at(1), "lag_records"), 0) << second;
    }
    EXPECT_LT(bytes * 24 * 60, 10'000'000);
    s.run("alpha", s.write("alpha", all));
    s.wait(200ms);
    EXPECT_EQ(number_of(s.status_at(1), "copied_records"), 6);
    s.sites.network().cut("m-alpha1", "m-beta1");
    s.wait(12s);
    EXPECT_EQ(number_of(s.status_at(1), "lag_records"), std::nullopt);
}

// What beta's mirror sends to its broker until a link with record rules has replicated a new topic.
std::size_t connections_for_first_records(std::int32_t partitions) {
    ScaleSites s({ScalePlan::link("kind: aggregate, records: [{key: drop}]")});
    std::size_t connections = 0;
    s.detour = [&connections](const Pipe& pipe) {
        const bool is_new = pipe.last_delivery == Instant{};
        if (is_new && pipe.from_host == "m-beta1" && pipe.to_host == "beta1") ++connections;
        return 0ms;
    };
    s.stock("shop.sales", 1, partitions);
    return connections;
}

TEST(Line, AMaskedLinkOpensNoConnectionsForEachPartition) {
    const std::size_t few = connections_for_first_records(10);
    EXPECT_GT(few, 0);
    EXPECT_LE(connections_for_first_records(100), few + 6);
}

class ThreeRacks : public ::testing::Test {
 protected:
    static ScalePlan plan() {
        ScalePlan plan{ScalePlan::link(), 3};
        for (int id = 1; id <= 3; ++id)
            plan.edits.emplace_back(
                fmt::format("listeners: [{{name: tls, address: 'alpha{}:", id),
                fmt::format("rack: r{0}, listeners: [{{name: tls, address: 'alpha{0}:", id)
            );
        plan.edits.emplace_back("host: m-alpha1,", "host: m-alpha1, rack: r2,");
        return plan;
    }
    // The share of a burst of records that the mirror reads in its own rack.
    double share_of_own_rack() {
        std::map<std::string, double> read;
        s_.detour = [&read](const Pipe& pipe) {
            if (pipe.to_host == "m-alpha1")
                read[pipe.from_host] += static_cast<double>(pipe.unread);
            return 0ms;
        };
        s_.run("alpha", s_.write("alpha", all_, 1, 200'000));
        s_.catch_up(all_);
        s_.detour = [](const Pipe&) { return 0ms; };
        return read["alpha2"] / (read["alpha1"] + read["alpha2"] + read["alpha3"]);
    }

    ScaleSites s_{plan()};
    ScaleSites::Partitions all_ = s_.stock("shop.orders", 1, 6);
};

TEST_F(ThreeRacks, AMirrorReadsInItsOwnRackAndElsewhereWhileThatIsDown) {
    s_.wait(3s);
    EXPECT_GT(share_of_own_rack(), 0.95);
    s_.sites.kill({"alpha2"}, 40s);
    s_.wait(15s);
    EXPECT_LT(share_of_own_rack(), 0.05);
    s_.sites.wait_until_faults_end();
    s_.wait(70s);
    EXPECT_GT(share_of_own_rack(), 0.95);
    s_.verify(24);
}

TEST_F(ThreeRacks, AFollowerThatFallsBehindHidesNoLag) {
    s_.wait(3s);
    for (const std::string leader : {"alpha1", "alpha3"}) s_.sites.network().cut(leader, "alpha2");
    s_.run("alpha", s_.write("alpha", all_));
    s_.wait(5s);
    const auto status = s_.status_at(1);
    if (number_of(status, "lag_records") == 0) EXPECT_EQ(number_of(status, "copied_records"), 12);
    EXPECT_LT(s_.catch_up(all_), 30);
}

}  // namespace
}  // namespace sealane::simulation
