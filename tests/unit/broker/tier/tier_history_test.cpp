// Offset translation, counts and digests of an aggregate whose runs are in the tier.

#include "broker/mirrored/origin_index.hpp"
#include "broker/mirrored/origin_lookup.hpp"
#include "tests/unit/broker/tier/tiered_cluster.hpp"

namespace sealane::broker {
namespace {

class TierHistory : public TieredCluster {
 protected:
    struct Site {
        kafka::MirrorOrigin origin;
        std::vector<Offset> targets = {};  // by source offset
    };
    void mirror_one(Site& site) {
        const kafka::RecordBatch data = next_batch();
        const Offset source(std::ssize(site.targets));
        kafka::MirrorRunRecord run;
        run.origin = site.origin;
        run.expected_source_offset = site.targets.empty() ? kNoOffset : source;
        run.source_base_offset = run.source_last_offset = source;
        run.batch_crcs = {static_cast<std::int32_t>(data->crc())};
        BufferChain batches(kafka::build_run_batch(run, client_world_.wall())->bytes());
        batches.append(data.bytes());
        append(std::move(batches));
        site.targets.push_back(led().log_end() - 1);
    }
    Result<std::vector<FoundRun>> runs_of(
        const Site& site, std::int64_t source, std::size_t limit
    ) {
        std::vector<FoundRun> found;
        Status done;
        at_leader([&](Partition& partition) -> runtime::Task<void> {
            const OriginIndex& index = *partition.state<OriginIndex>();
            done = co_await partition.scan_history(
                index,
                runs_from(index.map(), site.origin, Offset(source), limit, found),
                partition.reign()
            );
        });
        SEALANE_CHECK(done);
        return found;
    }
    void expect_all_runs(const Site& site) {
        std::vector<Offset> targets;
        const auto found = runs_of(site, 0, SIZE_MAX);
        ASSERT_TRUE(found) << found.error().to_string();
        for (const FoundRun& one : *found) targets.push_back(one.run.target_base);
        EXPECT_EQ(targets, site.targets);
    }
    void restart_leader() {
        const std::size_t broker = leader();
        stop(broker);
        start(broker);
        wait_for_leader();
    }

    Site east_{{"east", Uuid{{1}}, "orders"}};
    Site west_{{"west", Uuid{{2}}, "orders"}};
};

TEST_F(TierHistory, TranslatesAnyOffsetWithFewRequests) {
    begin(1);
    for (int i = 0; i < 1500; ++i) mirror_one(i % 10 == 0 ? west_ : east_);
    wait_until_tiered(east_.targets[1320]);
    ASSERT_GT(objects(".log.").size(), 200U);
    for (const std::int64_t source : {0, 700, 1300}) {
        restart_leader();
        pass(1s);
        const int before = reads_of(".index.");
        const auto found = runs_of(east_, source, 1);
        ASSERT_TRUE(found && !found->empty());
        EXPECT_EQ(found->front().run.target_base, east_.targets[static_cast<std::size_t>(source)]);
        EXPECT_LT(reads_of(".index.") - before, 16) << source;
    }
    expect_all_runs(east_);
    expect_all_runs(west_);
}

TEST_F(TierHistory, WaitsForTheBucketOnlyWithOldOffsets) {
    configs_["local.retention.bytes"] = "100000";
    begin(1);
    for (int i = 0; i < 400; ++i) mirror_one(east_);
    wait_until_tiered(east_.targets[100]);
    s3_.crash();
    restart_leader();
    const auto recent = runs_of(east_, 280, 1);
    ASSERT_TRUE(recent) << recent.error().to_string();
    EXPECT_EQ(recent->at(0).run.target_base, east_.targets[280]);
    EXPECT_EQ(runs_of(east_, 5, 1).error().code(), ErrorCode::kKafkaStorageError);
    EXPECT_FALSE(led().damage());
}

TEST_F(TierHistory, IsTheSameAtAReplicaThatNeverHadIt) {
    configs_["local.retention.bytes"] = "-1";
    begin();
    for (int i = 0; i < 100; ++i) mirror_one(i % 3 == 0 ? west_ : east_);
    const auto measure = [&] {
        std::vector<std::pair<RangeDigest, std::int64_t>> all;
        at_leader([&](Partition& partition) -> runtime::Task<void> {
            for (const OffsetRange range :
                 {OffsetRange{Offset(0), Offset(201)},
                  OffsetRange{Offset(17), Offset(120)},
                  OffsetRange{Offset(50), Offset(199)}}) {
                const auto digest = co_await partition.digest(range.from, range.to);
                const auto count = co_await partition.count_records(range.from, range.to);
                EXPECT_TRUE(digest && count);
                all.emplace_back(digest.value_or(RangeDigest{}), count.value_or(-1));
            }
        });
        return all;
    };
    const auto on_the_disk = measure();
    set_topic_config("local.retention.bytes", "4096");
    wait_until_tiered(Offset(150));
    EXPECT_EQ(measure(), on_the_disk);
    const std::size_t replaced = (leader() + 1) % 3;
    replace(replaced);
    wait_in_sync(replaced);
    let_lead(replaced);
    EXPECT_EQ(measure(), on_the_disk);
    for (int i = 0; i < 40; ++i) mirror_one(east_);
    wait_until_tiered(east_.targets[80]);
    expect_all_runs(east_);
    expect_all_runs(west_);
}

}  // namespace
}  // namespace sealane::broker
