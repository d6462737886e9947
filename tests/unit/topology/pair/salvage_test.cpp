// The salvage of a link through failovers, rejoins and failbacks.
#include "common/kafka/records/record_batch_builder.hpp"
#include "tests/unit/topology/pair/pair_bench.hpp"
#include "topology/recovery/salvage_replay.hpp"

namespace sealane::topology::testing {
namespace {

const TopicPartition kOrders1{"orders", PartitionId(1)};
const TopicPartition kState{"orders-state", PartitionId(0)};
const TopicPartition kOther{"orders-other", PartitionId(0)};

Task<SalvageCatalog> catalog_of(
    PairBench& b, SalvageFilter filter = {}, std::string link = "link"
) {
    co_return must(co_await read_salvage_catalog(*b.pool, b.link(link), filter, 30s));
}

// As "orders-0@2 c".
Task<Texts> salvaged(PairBench& b, std::string link = "link") {
    const SalvageCatalog catalog = co_await catalog_of(b, {}, link);
    Texts texts;
    const auto add = [&texts](const client::ConsumerRecord& one) -> Status {
        texts.push_back(
            one.partition.to_string() + "@" + std::to_string(one.record.offset.value) + " " +
            PairBench::text_of(one.record)
        );
        return {};
    };
    for (const SalvageTail& tail : catalog.tails)
        must(co_await read_tail(*b.pool, catalog, tail, add, 30s));
    co_return texts;
}

// As the status counts them.
Task<std::int64_t> waiting_records(PairBench& b) {
    const SalvageCatalog catalog = co_await catalog_of(b);
    const auto tails = must(co_await summarize_tails(*b.pool, catalog, {}, 30s));
    std::int64_t records = 0;
    for (const TailSummary& tail : tails) records += tail.waiting;
    co_return records;
}

// Also checks that the plan says what the run then does.
Task<Replay> replay(PairBench& b, ReplayOptions options = {}, std::string link = "link") {
    const SalvageCatalog catalog = co_await catalog_of(b, options.filter, link);
    const Replay plan = must(co_await plan_replay(b.context(), *b.pool, catalog, options));
    Replay done = must(co_await run_replay(b.context(), *b.pool, catalog, options));
    EXPECT_EQ(plan.total(&TailReplay::written), done.total(&TailReplay::written));
    co_return done;
}
Task<std::int64_t> written(PairBench& b, SalvageFilter filter = {}, std::string link = "link") {
    co_return (co_await replay(b, {.filter = filter}, link)).total(&TailReplay::written);
}
SalvageFilter offsets(std::int64_t from, std::int64_t until) {
    SalvageFilter filter;
    filter.from_offset = Offset(from);
    filter.until_offset = Offset(until);
    return filter;
}

// Both clusters have a and b; only the source has c, d and e.
Task<void> strand_orders(PairBench& b) {
    co_await b.bench.create("source", "orders", 2);
    co_await b.write("source", kOrders, {"a", "b"});
    co_await b.stop_mirror();
    co_await b.write("source", kOrders, {"c", "d", "e"});
}
const Texts kStranded{"orders-0@2 c", "orders-0@3 d", "orders-0@4 e"};

Task<void> create_state(PairBench& b, Texts records) {
    co_await b.bench.create("source", kState.topic, 1, {{"cleanup.policy", "compact"}});
    co_await b.write("source", kState, records);
    co_await b.stop_mirror();
}

TEST(Salvage, IsEmptyBeforeAnyFailover) {
    PairBench().run([](PairBench& b) -> Task<void> {
        co_await strand_orders(b);
        const auto catalog = must(co_await read_salvage_catalog(*b.pool, b.link("link"), {}, 30s));
        EXPECT_FALSE(catalog.has_moved);
        EXPECT_TRUE(catalog.tails.empty());
    });
}

TEST(Salvage, ProducesEachRecordOnceAcrossRejoinAndFailback) {
    PairBench().run([](PairBench& b) -> Task<void> {
        co_await strand_orders(b);
        co_await b.fail_over();
        co_await b.write("target", kOrders, {"new"});
        EXPECT_EQ(co_await salvaged(b), kStranded);
        EXPECT_EQ(co_await written(b, offsets(3, 4)), 1);
        co_await b.rejoin();
        EXPECT_EQ(co_await written(b, offsets(0, 4)), 1);
        // The old primary's log now has other records at the same offsets, and more of them.
        co_await b.replicate();
        EXPECT_EQ(co_await salvaged(b), kStranded);
        co_await b.switch_over("back");
        EXPECT_EQ(co_await salvaged(b), kStranded);
        const Replay last = co_await replay(b);
        EXPECT_EQ(last.primary, "source");
        EXPECT_EQ(last.total(&TailReplay::written), 1);
        EXPECT_EQ(last.total(&TailReplay::produced_before), 2);
        co_await b.switch_over("link");
        EXPECT_EQ(co_await written(b), 0);
        EXPECT_EQ(co_await b.read("target", kOrders), (Texts{"a", "b", "new", "d", "c", "e"}));
    });
}

TEST(Salvage, SelectsTopicsPartitionsAndTimes) {
    PairBench().run([](PairBench& b) -> Task<void> {
        co_await b.bench.create("source", "orders", 2);
        co_await b.bench.create("source", kOther.topic, 1);
        co_await b.stop_mirror();
        const std::int64_t now = b.world().wall().ms;
        co_await b.write("source", kOrders, {"late"}, WallTime{now + 2});
        co_await b.write("source", kOrders, {"early"}, WallTime{now});
        co_await b.write("source", kOrders, {"middle"}, WallTime{now + 1});
        co_await b.write("source", kOrders1, {"one"}, WallTime{now + 1});
        co_await b.write("source", kOther, {"other"}, WallTime{now + 1});
        co_await b.fail_over();
        co_await b.rejoin();
        SalvageFilter filter;
        filter.topics = {"orders"};
        filter.partitions = {PartitionId(0)};
        filter.from_time = WallTime{now + 1};
        filter.until_time = WallTime{now + 2};
        EXPECT_EQ(co_await written(b, filter), 1);
        EXPECT_EQ(co_await b.read("target", kOrders), Texts{"middle"});
        EXPECT_EQ(co_await written(b), 4);
        EXPECT_EQ(co_await b.read("target", kOrders), (Texts{"middle", "late", "early"}));
    });
}

TEST(Salvage, KeepsFailoversWithTheSameOffsetsApart) {
    PairBench().run([](PairBench& b) -> Task<void> {
        co_await strand_orders(b);
        co_await b.fail_over();
        co_await b.rejoin();
        co_await b.switch_over("back");
        co_await b.stop_mirror();
        co_await b.write("source", kOrders, {"x"});
        co_await b.fail_over();
        Texts both = kStranded;
        both.push_back("orders-0@2 x");
        EXPECT_EQ(co_await salvaged(b), both);
        co_await b.rejoin();
        EXPECT_EQ(co_await salvaged(b), both);
        EXPECT_EQ(co_await written(b), 4);
        EXPECT_EQ(co_await b.read("target", kOrders), (Texts{"a", "b", "c", "d", "e", "x"}));
    });
}

TEST(Salvage, SurvivesAFailoverInTheOtherDirection) {
    PairBench().run([](PairBench& b) -> Task<void> {
        co_await strand_orders(b);
        co_await b.fail_over();
        co_await b.rejoin();
        EXPECT_EQ(co_await written(b, offsets(2, 3)), 1);
        co_await b.stop_mirror();
        co_await b.write("target", kOrders, {"y"});
        co_await b.lose_primary("back");
        EXPECT_EQ(co_await salvaged(b), kStranded);
        // Only the lost cluster knows that c was produced.
        const auto refused = co_await run_replay(b.context(), *b.pool, co_await catalog_of(b), {});
        EXPECT_TRUE(!refused && refused.error().detail().contains("--force"));
        co_await b.restart("target");
        EXPECT_EQ(co_await written(b), 2);
        EXPECT_EQ(co_await written(b, {}, "back"), 1);
        EXPECT_EQ(co_await b.read("source", kOrders), (Texts{"a", "b", "c", "d", "e", "y"}));
    });
}

TEST(Salvage, OutlivesATopicThatTheNewPrimaryDeleted) {
    PairBench().run([](PairBench& b) -> Task<void> {
        co_await b.bench.create("source", kOther.topic, 1);
        co_await b.write("source", kOther, {"common"});
        co_await strand_orders(b);
        co_await b.write("source", kOther, {"stranded"});
        co_await b.fail_over();
        client::Admin admin(b.bench.cluster("target"));
        must(co_await admin.delete_topic(kOther.topic, b.soon()));
        Texts all = kStranded;
        all.push_back("orders-other-0@1 stranded");
        EXPECT_EQ(co_await salvaged(b), all);
        const Replay done = co_await replay(b);
        EXPECT_EQ(done.total(&TailReplay::written), 3);
        EXPECT_EQ(done.total(&TailReplay::without_destination), 1);
        EXPECT_EQ(done.tails.back().destination, ReplayDestination::kDeleted);
        co_await b.rejoin();
        EXPECT_EQ(co_await salvaged(b), all);
        EXPECT_EQ(co_await waiting_records(b), 1) << "ACLs may only hide the topic";
        co_await b.bench.create("target", kOther.topic, 1);
        EXPECT_EQ(co_await written(b), 1);
        EXPECT_EQ(co_await b.read("target", kOther), Texts{"stranded"});
    });
}

TEST(Salvage, LetsTheRejoinDeleteAProtectedTopicThatTheNewPrimaryDeleted) {
    PairBench().run([](PairBench& b) -> Task<void> {
        co_await b.bench.create("source", kOther.topic, 1);
        client::Admin old(b.bench.cluster("source"));
        must(co_await old.alter_configs(
            {client::ConfigResource::Type::kBroker, ""},
            {{.key = "sealane.topic.protected", .value = "orders*"}},
            b.soon()
        ));
        co_await strand_orders(b);
        EXPECT_FALSE(co_await old.delete_topic(kOther.topic, b.soon()));
        co_await b.fail_over();
        must(co_await client::Admin(b.bench.cluster("target")).delete_topic(kOther.topic, b.soon())
        );
        co_await b.rejoin();
        EXPECT_FALSE(co_await old.describe_topic(kOther.topic, b.soon()));
        EXPECT_EQ(co_await salvaged(b), kStranded);
    });
}

TEST(Salvage, WritesOtherTopicsWhenOneRefusesItsRecords) {
    PairBench().run([](PairBench& b) -> Task<void> {
        co_await b.bench.create("source", kOther.topic, 1);
        co_await strand_orders(b);
        co_await b.write("source", kOther, {"stranded"});
        co_await b.fail_over();
        client::Admin admin(b.bench.cluster("target"));
        const std::vector<client::ConfigChange> changes{
            {.key = "cleanup.policy", .value = "compact"}
        };
        must(co_await admin.alter_configs({.name = "orders"}, changes, b.soon()));
        const auto done = co_await run_replay(
            b.context(), *b.pool, co_await catalog_of(b), {.filter = {}, .overwrite = true}
        );
        EXPECT_EQ(done ? ErrorCode::kNone : done.error().code(), ErrorCode::kInvalidRecord);
        EXPECT_EQ(co_await b.read("target", kOther), Texts{"stranded"});
    });
}

TEST(Salvage, NamesWhatTheOldPrimaryDeleted) {
    PairBench().run([](PairBench& b) -> Task<void> {
        co_await b.bench.create("source", kOther.topic, 1);
        co_await strand_orders(b);
        co_await b.write("source", kOther, {"stranded"});
        co_await b.fail_over();
        client::Admin admin(b.bench.cluster("source"));
        must(co_await admin.delete_topic(kOther.topic, b.soon()));
        EXPECT_EQ(co_await salvaged(b), kStranded);
        EXPECT_EQ(
            (co_await catalog_of(b)).notes,
            Texts{"orders-other was deleted at source, with any records that only source had"}
        );
        co_await b.rejoin();
        must(co_await admin.delete_topic("salvage.orders", b.soon()));
        const SalvageCatalog catalog = co_await catalog_of(b);
        EXPECT_TRUE(catalog.tails.empty());
        EXPECT_TRUE(catalog.notes.front().starts_with("salvage.orders was deleted at source"));
    });
}

TEST(Salvage, WaitsForAPartitionThatThePrimaryNeverGot) {
    PairBench().run([](PairBench& b) -> Task<void> {
        co_await strand_orders(b);
        client::Admin source(b.bench.cluster("source"));
        must(co_await source.create_partitions("orders", 3, b.soon()));
        const TopicPartition added{"orders", PartitionId(2)};
        co_await b.write("source", added, {"late"});
        co_await b.fail_over();
        const Replay done = co_await replay(b);
        EXPECT_EQ(done.total(&TailReplay::written), 3);
        EXPECT_EQ(done.tails.back().destination, ReplayDestination::kNeverCreated);
        EXPECT_EQ(co_await waiting_records(b), 1);
        client::Admin target(b.bench.cluster("target"));
        must(co_await target.create_partitions("orders", 3, b.soon()));
        EXPECT_EQ(co_await written(b), 1);
        EXPECT_EQ(co_await b.read("target", added), Texts{"late"});
    });
}

TEST(Salvage, HasAllOfTopicsThatWereCreatedJustBeforeTheFailure) {
    PairBench().run([](PairBench& b) -> Task<void> {
        co_await strand_orders(b);
        client::Admin admin(b.bench.cluster("source"));
        must(co_await admin.delete_topic("orders", b.soon()));
        co_await b.bench.create("source", "orders", 1);
        co_await b.bench.create("source", kOther.topic, 1);
        co_await b.write("source", kOrders, {"again"});
        co_await b.write("source", kOther, {"late"});
        co_await b.fail_over();
        const Texts all{"orders-0@0 again", "orders-other-0@0 late"};
        EXPECT_EQ(co_await salvaged(b), all);
        const Replay done = co_await replay(b);
        EXPECT_EQ(done.total(&TailReplay::written), 1);
        EXPECT_EQ(done.total(&TailReplay::without_destination), 1);
        co_await b.rejoin();
        EXPECT_EQ(co_await salvaged(b), all);
        EXPECT_EQ((co_await catalog_of(b)).notes, Texts{});
        EXPECT_EQ(co_await written(b), 1);
        EXPECT_EQ(co_await b.read("target", kOther), Texts{"late"});
    });
}

TEST(Salvage, LeavesNewerValuesAndTombstonesAlone) {
    for (const bool rejoins : {false, true})
        PairBench().run([rejoins](PairBench& b) -> Task<void> {
            co_await create_state(b, {"count=10", "idle=1", "kept=1"});
            co_await b.write("source", kState, {"count=30", "gone=2", "idle=2", "kept=", "idle=3"});
            co_await b.fail_over();
            // Offsets decide, whatever the producers' clocks say.
            co_await b.write("target", kState, {"count=9000", "gone=", "kept=5"}, WallTime{1});
            if (rejoins) co_await b.rejoin();
            const Replay done = co_await replay(b);
            EXPECT_EQ(done.total(&TailReplay::newer_value), 3);
            EXPECT_EQ(done.tails.front().left_out_keys, (Texts{"count", "gone", "kept"}));
            Texts expected{
                "count=10", "idle=1", "kept=1", "count=9000", "gone=", "kept=5", "idle=2", "idle=3"
            };
            EXPECT_EQ(co_await b.read("target", kState), expected);
            co_await replay(b, {.filter = {}, .overwrite = true});
            expected.insert(expected.end(), {"count=30", "gone=2", "kept="});
            EXPECT_EQ(co_await b.read("target", kState), expected);
        });
}

TEST(Salvage, NoLongerWaitsOnceARunHasLeftItOut) {
    PairBench().run([](PairBench& b) -> Task<void> {
        co_await create_state(b, {"a=0"});
        co_await b.write("source", kState, {"a=1", "b=1"});
        co_await b.fail_over();
        co_await b.write("target", kState, {"a=2", "b=2"});
        co_await b.rejoin();
        must(co_await plan_replay(b.context(), *b.pool, co_await catalog_of(b), {}));
        EXPECT_EQ(co_await waiting_records(b), 2);
        EXPECT_EQ(co_await written(b, offsets(1, 2)), 0);
        EXPECT_EQ(co_await waiting_records(b), 1);
        EXPECT_EQ((co_await replay(b)).total(&TailReplay::newer_value), 2);
        EXPECT_EQ(co_await waiting_records(b), 0);
        co_await replay(b, {.filter = {}, .overwrite = true});
        EXPECT_EQ(co_await b.read("target", kState), (Texts{"a=0", "a=2", "b=2", "a=1", "b=1"}));
    });
}

TEST(Salvage, IsTheOnlyProducerThatARelayTopicAdmits) {
    PairBench().run([](PairBench& b) -> Task<void> {
        co_await strand_orders(b);
        co_await b.fail_over();
        client::ClusterClient& target = b.bench.cluster("target");
        client::Admin admin(target);
        const std::vector<client::ConfigChange> changes{
            {.key = "sealane.relay.only", .value = "true"}
        };
        must(co_await admin.alter_configs({.name = "orders"}, changes, b.soon()));
        kafka::RecordBatchBuilder records({});
        EXPECT_TRUE(records.add(kafka::text_record(std::nullopt, "other", b.world().wall())));
        std::vector<client::TransactionalProducer::Batches> parts;
        parts.push_back({kOrders, {std::move(records).build()->bytes()}});
        client::TransactionalProducer other(target, "application", 60s);
        must(co_await other.begin_anew(b.soon()));
        const auto outcomes = must(co_await other.write(std::move(parts), b.soon()));
        EXPECT_TRUE(
            outcomes.at(0).error && outcomes.at(0).error->code() == ErrorCode::kPolicyViolation
        );
        EXPECT_EQ(co_await written(b), 3);
        EXPECT_EQ(co_await b.read("target", kOrders), (Texts{"a", "b", "c", "d", "e"}));
    });
}

TEST(Salvage, KeepsTheOrderOfAKeyAcrossRuns) {
    PairBench().run([](PairBench& b) -> Task<void> {
        co_await create_state(b, {"k=0"});
        co_await b.write("source", kState, {"k=1", "k=2", "k=3"});
        co_await b.fail_over();
        EXPECT_EQ(co_await written(b, offsets(2, 3)), 1);
        co_await b.rejoin();
        EXPECT_EQ((co_await replay(b)).total(&TailReplay::newer_value), 1);
        EXPECT_EQ(co_await b.read("target", kState), (Texts{"k=0", "k=2", "k=3"}));
    });
}

TEST(Salvage, NeverOvertakesAClientThatWritesMeanwhile) {
    PairBench().run([](PairBench& b) -> Task<void> {
        constexpr int kKeys = 400;
        Texts old;
        for (int i = 0; i < kKeys; ++i) old.push_back("k" + std::to_string(i) + "=old");
        co_await create_state(b, {"first=0"});
        co_await b.write("source", kState, old);
        co_await b.fail_over();
        const SalvageCatalog catalog = co_await catalog_of(b);
        Texts fresh;
        for (int i = 0; i < kKeys; ++i) fresh.push_back("k" + std::to_string(i) + "=new");
        runtime::TaskGroup clients(b.world());
        clients.spawn([&]() -> Task<void> { return b.write("target", kState, fresh); });
        const Replay done = must(co_await run_replay(b.context(), *b.pool, catalog, {}));
        co_await clients.join();
        EXPECT_GT(done.total(&TailReplay::newer_value), 0);
        EXPECT_EQ(done.total(&TailReplay::newer_value) + done.total(&TailReplay::written), kKeys);
        std::map<std::string, std::string> latest;
        for (const std::string& text : co_await b.read("target", kState))
            latest[text.substr(0, text.find('='))] = text;
        for (const std::string& text : old) EXPECT_NE(latest[text.substr(0, text.find('='))], text);
    });
}

TEST(Salvage, ContinuesAfterAnInterruption) {
    PairBench().run([](PairBench& b) -> Task<void> {
        co_await b.bench.create("source", "orders", 1, {{"max.message.bytes", "1000"}});
        co_await b.stop_mirror();
        Texts records;
        for (int i = 0; i < 50; ++i) records.push_back("r" + std::to_string(i));
        co_await b.write("source", kOrders, records);
        co_await b.fail_over();
        int asked = 0;
        const OperationContext stops{b.world(), [&asked] { return ++asked > 20; }};
        const auto stopped = co_await run_replay(stops, *b.pool, co_await catalog_of(b), {});
        EXPECT_TRUE(!stopped && stopped.error().is_stopped());
        EXPECT_FALSE((co_await b.read("target", kOrders)).empty());
        co_await b.rejoin();
        // Two operators who read the catalog at the same time.
        const SalvageCatalog catalog = co_await catalog_of(b);
        must(co_await run_replay(b.context(), *b.pool, catalog, {}));
        must(co_await run_replay(b.context(), *b.pool, catalog, {}));
        EXPECT_EQ(co_await b.read("target", kOrders), records);
    });
}

TEST(Salvage, IsAtTheTargetWhenThatWasAbandoned) {
    PairBench().run([](PairBench& b) -> Task<void> {
        co_await strand_orders(b);
        co_await b.fail_over();
        co_await b.write("target", kOrders, {"y"});
        EXPECT_EQ(co_await written(b), 3);
        const auto plan =
            must(co_await plan_abandon_target(*b.pool, b.link("link"), {.force = true}, b.soon()));
        must(co_await run_abandon_target(*b.pool, plan, b.soon()));
        co_await b.replicate();
        // The source has never lost c, d and e, so their copies are no salvage.
        EXPECT_EQ(co_await salvaged(b), Texts{"orders-0@2 y"});
        co_await b.rejoin();
        EXPECT_EQ(co_await written(b), 1);
        EXPECT_EQ(co_await b.read("source", kOrders), (Texts{"a", "b", "c", "d", "e", "y"}));
    });
}

// Writes what the released version wrote: plain records, and a position in the same transaction.
Task<void> write_as_released(
    PairBench& b, std::string cluster, std::string name, std::string topic, Texts texts
) {
    client::ClusterClient& client = b.bench.cluster(cluster);
    const TopicPartition index{kafka::positions_topic_of(name), PartitionId(0)};
    co_await b.bench.create(cluster, index.topic, 1, {{"cleanup.policy", "compact"}});
    const auto origin = must(co_await b.bench.cluster("source").topic("orders", b.soon()));
    kafka::LinkPosition position;
    position.target_topic = topic;
    position.next = Offset(2 + std::ssize(texts));
    const WallTime now = b.world().wall();
    kafka::RecordBatchBuilder positions({});
    kafka::RecordBatchBuilder records({});
    EXPECT_TRUE(positions.add(must(kafka::position_record(
        {b.bench.cluster("source").metadata().cluster_id(), origin.id, "orders", PartitionId(0)},
        position,
        now
    ))));
    for (const std::string& text : texts) {
        kafka::Record record = kafka::text_record(std::nullopt, text, now);
        record.headers.push_back({"trace", BufferSlice::copy_of(text)});
        EXPECT_TRUE(records.add(record));
    }
    std::vector<client::TransactionalProducer::Batches> parts;
    parts.push_back({index, {std::move(positions).build()->bytes()}});
    parts.push_back({{topic, PartitionId(0)}, {std::move(records).build()->bytes()}});
    client::TransactionalProducer producer(client, "sealane-" + name, 60s);
    must(co_await producer.begin_anew(b.soon()));
    must(co_await producer.write(std::move(parts), b.soon()));
    must(co_await producer.commit(b.soon()));
}

TEST(Salvage, ReadsWhatTheReleasedVersionKeptAndProduced) {
    PairBench().run([](PairBench& b) -> Task<void> {
        co_await strand_orders(b);
        co_await b.fail_over();
        co_await write_as_released(b, "target", "salvage.link@1", "orders", {"c"});
        co_await b.bench.create("source", "salvage.orders", 2);
        co_await write_as_released(
            b, "source", "salvage.kept.link@1", "salvage.orders", {"c", "d", "e"}
        );
        co_await b.rejoin();
        EXPECT_EQ(co_await salvaged(b), kStranded);
        EXPECT_EQ(co_await written(b), 2);
        EXPECT_EQ(co_await b.read("target", kOrders), (Texts{"a", "b", "c", "d", "e"}));
    });
}

}  // namespace
}  // namespace sealane::topology::testing
