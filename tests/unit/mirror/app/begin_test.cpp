// Where a link begins when the target has nothing: told once, and kept however often the mirror
// restarts before the first record arrives.
#include "tests/unit/mirror/app/transactional_writer.hpp"

namespace sealane::mirror {
namespace {

using runtime::Task;
using testing::LinkBench;
using testing::Target;

const TopicPartition kNew0{"new", PartitionId(0)};

struct Kind {
    const char* name;
    LinkKind kind;
    Target target;
};
constexpr Kind kKinds[] = {
    {"aggregate", LinkKind::kAggregate, Target::kSealane},
    {"replica", LinkKind::kReplica, Target::kSealane},
    {"foreign", LinkKind::kAggregate, Target::kForeign}
};

using Texts = std::vector<std::string>;

// The mirror starts only when the source holds what it is to begin behind.
void begin_at(const Kind& kind, BeginAt begin, std::function<Task<void>(LinkBench&)> script) {
    SCOPED_TRACE(kind.name);
    LinkBench bench(kind.kind, OnGap::kStop, 1, kind.target);
    bench.mirror().crash();
    for (HalfConfig& half : bench.mirror_config().halves) half.begin = begin;
    bench.run(std::move(script));
}

Task<void> restart(LinkBench& b) {
    b.crash_soon(b.mirror(), 0ms, 200ms);
    co_await b.sleep(300ms);
}

Task<void> expect_texts(LinkBench& b, TopicPartition partition, Texts wanted) {
    Texts found;
    for (int i = 0; i < 100 && found != wanted; ++i) {
        found = co_await b.read("target", partition);
        co_await b.sleep(200ms);
    }
    EXPECT_EQ(found, wanted) << b.status().cause;
}

TEST(Begin, AtTheLatestRecordOfWhatIsThereAndTheFirstOfWhatComesLater) {
    for (const Kind& kind : kKinds) {
        begin_at(kind, {.place = BeginAt::Place::kLatest}, [](LinkBench& b) -> Task<void> {
            co_await b.create("source", "log", 2);
            EXPECT_TRUE(co_await b.produce("source", kLog0, "old", 5));
            co_await restart(b);
            EXPECT_TRUE(co_await b.eventually([&b] { return b.status().verdict == Verdict::kOk; }));
            co_await b.sleep(2s);
            // What comes while the mirror is down is behind the place where it began.
            b.crash_soon(b.mirror(), 0ms, 2s);
            co_await b.sleep(100ms);
            EXPECT_TRUE(co_await b.produce("source", kLog0, "a", 2));
            EXPECT_TRUE(co_await b.produce("source", kLog1, "b", 2));
            co_await b.create("source", "new", 1);
            EXPECT_TRUE(co_await b.produce("source", kNew0, "c", 2));
            co_await expect_texts(b, kLog0, {"a0", "a1"});
            co_await expect_texts(b, kLog1, {"b0", "b1"});
            co_await expect_texts(b, kNew0, {"c0", "c1"});
        });
    }
}

TEST(Begin, AtTheLatestRecordWhereThereWasNoneYet) {
    for (const Kind& kind : kKinds) {
        begin_at(kind, {.place = BeginAt::Place::kLatest}, [](LinkBench& b) -> Task<void> {
            co_await b.create("source", "log", 1);
            co_await restart(b);
            EXPECT_TRUE(co_await b.eventually([&b] { return b.status().verdict == Verdict::kOk; }));
            co_await b.sleep(2s);
            b.crash_soon(b.mirror(), 0ms, 2s);
            co_await b.sleep(100ms);
            EXPECT_TRUE(co_await b.produce("source", kLog0, "a", 2));
            co_await expect_texts(b, kLog0, {"a0", "a1"});
        });
    }
}

// Wherever the mirror dies before it has begun with all partitions, what there was when the link
// began is not wanted, and what came later is.
TEST(Begin, AtTheLatestRecordHoweverOftenItIsRestartedBefore) {
    for (const Kind& kind : kKinds) {
        for (const Duration lives : {100ms, 400ms, 700ms, 1000ms, 1500ms, 2000ms}) {
            SCOPED_TRACE(to_ms(lives));
            begin_at(kind, {.place = BeginAt::Place::kLatest}, [lives](LinkBench& b) -> Task<void> {
                co_await b.create("source", "log", 2);
                EXPECT_TRUE(co_await b.produce("source", kLog0, "old", 5));
                EXPECT_TRUE(co_await b.produce("source", kLog1, "old", 5));
                for (int i = 0; i < 3; ++i) {
                    co_await restart(b);
                    co_await b.sleep(lives);
                }
                co_await b.sleep(10s);
                EXPECT_TRUE(co_await b.produce("source", kLog0, "a", 2));
                EXPECT_TRUE(co_await b.produce("source", kLog1, "b", 2));
                co_await expect_texts(b, kLog0, {"a0", "a1"});
                co_await expect_texts(b, kLog1, {"b0", "b1"});
            });
        }
    }
}

TEST(Begin, AtTheFirstRecordOfATime) {
    for (const Kind& kind : kKinds) {
        BeginAt begin{.place = BeginAt::Place::kTime};
        begin.time = WallTime{2'000'000};
        begin_at(kind, begin, [](LinkBench& b) -> Task<void> {
            co_await b.create("source", "log", 2);
            EXPECT_TRUE(co_await b.produce("source", kLog0, "old", 5));  // of the time 1'000'000
            client::Producer producer(b.cluster("source"), {.linger = 0ms});
            for (const char* text : {"x", "y"}) {
                const auto record = kafka::text_record(std::nullopt, text, WallTime{2'000'000});
                EXPECT_TRUE(co_await producer.send("log", PartitionId(0), record, b.soon()));
            }
            co_await producer.stop();
            co_await restart(b);
            co_await expect_texts(b, kLog0, {"x", "y"});
            co_await restart(b);
            EXPECT_TRUE(co_await b.produce("source", kLog1, "b", 2));
            co_await b.sleep(2s);
            co_await expect_texts(b, kLog0, {"x", "y"});
        });
    }
}

// What Kafka Connect has noted for MirrorMaker's connector.
Task<void> note_offset(LinkBench& b, const TopicPartition& of, std::int64_t last) {
    client::Producer producer(b.cluster("target"), {.linger = 0ms});
    const std::string key = R"(["MirrorSourceConnector",{"cluster":"east","partition":)" +
                            std::to_string(of.partition.value) + R"(,"topic":")" + of.topic +
                            R"("}])";
    const std::string value = R"({"offset":)" + std::to_string(last) + "}";
    const auto record = kafka::text_record(key, value, WallTime{1'000'000});
    EXPECT_TRUE(
        co_await producer.send("mm2-offsets.east.internal", PartitionId(0), record, b.soon())
    );
    co_await producer.stop();
}

TEST(Begin, WhereMirrorMakerStopped) {
    BeginAt begin;
    begin.mirrormaker = MirrorMakerBefore{"east", "mm2-offsets.east.internal"};
    for (const Kind& kind : {kKinds[0], kKinds[2]}) {
        begin_at(kind, begin, [](LinkBench& b) -> Task<void> {
            co_await b.create("source", "log", 2);
            EXPECT_TRUE(co_await b.produce("source", kLog0, "a", 6));
            EXPECT_TRUE(co_await b.produce("source", kLog1, "b", 2));
            std::map<TopicPartition, client::CommittedOffset> commit;
            commit[kLog0] = {Offset(2), kNoLeaderEpoch, ""};
            EXPECT_TRUE(
                co_await client::commit_offsets(b.cluster("source"), "g", commit, {}, b.soon())
            );
            co_await restart(b);
            // Without the word of MirrorMaker nothing is carried twice.
            EXPECT_TRUE(co_await b.eventually([&b] {
                return b.cause_of("log", 0) == Cause::kTargetRefused;
            }));
            EXPECT_NE(b.status().cause.find("mm2-offsets.east.internal"), std::string::npos)
                << b.status().cause;
            // MirrorMaker has carried four records of one partition, and the group.
            b.crash_soon(b.mirror(), 0ms, 5s);
            co_await b.sleep(100ms);
            co_await b.create("target", "mm2-offsets.east.internal", 1);
            EXPECT_TRUE(co_await b.produce("target", kLog0, "a", 4));
            commit[kLog0] = {Offset(2), kNoLeaderEpoch, ""};
            EXPECT_TRUE(
                co_await client::commit_offsets(b.cluster("target"), "g", commit, {}, b.soon())
            );
            co_await note_offset(b, kLog0, 2);
            co_await note_offset(b, kLog0, 3);
            co_await expect_texts(b, kLog0, {"a0", "a1", "a2", "a3", "a4", "a5"});
            co_await expect_texts(b, kLog1, {"b0", "b1"});
            // The group stays where MirrorMaker has put it until it reads on.
            co_await b.sleep(10s);
            const auto there =
                co_await client::fetch_committed(b.cluster("target"), "g", std::nullopt, b.soon());
            EXPECT_TRUE(there && there->at(kLog0).offset == Offset(2));
            commit[kLog0] = {Offset(5), kNoLeaderEpoch, ""};
            EXPECT_TRUE(
                co_await client::commit_offsets(b.cluster("source"), "g", commit, {}, b.soon())
            );
            Offset moved;
            for (int i = 0; i < 100 && moved <= Offset(2); ++i) {
                co_await b.sleep(200ms);
                const auto now = co_await client::fetch_committed(
                    b.cluster("target"), "g", std::nullopt, b.soon()
                );
                if (now && now->contains(kLog0)) moved = now->at(kLog0).offset;
            }
            client::Consumer consumer(
                b.cluster("target"), {.isolation = client::Isolation::kReadCommitted}
            );
            consumer.assign(kLog0, client::StartAt::at(moved));
            const auto records = co_await consumer.poll(b.soon());
            EXPECT_TRUE(records && !records->empty());
            if (records && !records->empty())
                EXPECT_EQ(records->front().record.value->text(), "a5");
            co_await consumer.stop();
        });
    }
}

BeginAt as_in_mirrormakers_file() {
    BeginAt begin;
    begin.mirrormaker = MirrorMakerBefore{"east", "mm2-offsets.east.internal", false};
    begin.stops_at_existing_records = true;
    return begin;
}

TEST(Begin, NotInAPartitionThatHasRecordsButNoPosition) {
    for (const Kind& kind : {kKinds[0], kKinds[2]}) {
        begin_at(kind, as_in_mirrormakers_file(), [](LinkBench& b) -> Task<void> {
            for (const char* cluster : {"source", "target"}) co_await b.create(cluster, "log", 2);
            EXPECT_TRUE(co_await b.produce("source", kLog0, "a", 3));
            EXPECT_TRUE(co_await b.produce("source", kLog1, "b", 1));
            EXPECT_TRUE(co_await b.produce("target", kLog0, "a", 2));
            co_await restart(b);
            co_await expect_texts(b, kLog1, {"b0"});
            co_await b.sleep(30s);
            co_await expect_texts(b, kLog0, {"a0", "a1"});
            EXPECT_EQ(b.status().verdict, Verdict::kBroken);
            EXPECT_TRUE(b.status().cause.contains("on.existing.records=append"))
                << b.status().cause;
            for (HalfConfig& half : b.mirror_config().halves)
                half.begin.stops_at_existing_records = false;
            co_await restart(b);
            co_await expect_texts(b, kLog0, {"a0", "a1", "a0", "a1", "a2"});
        });
    }
}

// A mirror that dies in its first transaction leaves aborted records and no position.
TEST(Begin, AfterAbortedRecords) {
    begin_at(kKinds[2], as_in_mirrormakers_file(), [](LinkBench& b) -> Task<void> {
        for (const char* cluster : {"source", "target"}) co_await b.create(cluster, "log", 1);
        EXPECT_TRUE(co_await b.produce("source", kLog0, "a", 2));
        testing::TransactionalWriter writer(b, kLog0, "earlier", 0, "target");
        co_await writer.transact("a", 2, testing::End::kAbort);
        co_await restart(b);
        co_await expect_texts(b, kLog0, {"a0", "a1"});
    });
}

// Adds a copy of the bench's link under another name.
void add_link(MirrorConfig& config, const std::string& name, bool reverse) {
    for (HalfConfig half : std::vector(config.halves)) {
        half.link = name;
        half.socket.unix_path += name;
        if (reverse) half.cluster = half.cluster == "source" ? "target" : "source";
        config.halves.push_back(std::move(half));
    }
}

TEST(Begin, AfterTheRecordsOfAnotherLinkOfTheSameFile) {
    begin_at(kKinds[2], as_in_mirrormakers_file(), [](LinkBench& b) -> Task<void> {
        for (const char* topic : {"log", "new"}) co_await b.create("source", topic, 1);
        EXPECT_TRUE(co_await b.produce("source", kLog0, "a", 1));
        EXPECT_TRUE(co_await b.produce("source", kNew0, "b", 1));
        for (HalfConfig& half : b.mirror_config().halves) half.topics_include = {"regex:l[o]+g"};
        co_await restart(b);
        co_await expect_texts(b, kLog0, {"a0"});
        add_link(b.mirror_config(), "second", false);
        for (HalfConfig& half : b.mirror_config().halves) {
            if (half.link != "second") continue;
            half.topics_include = {"new"};
            half.target_topic = "log";
        }
        co_await restart(b);
        co_await expect_texts(b, kLog0, {"a0", "b0"});
    });
}

TEST(Begin, NotInALoopThroughATargetThatRecordsNoOrigins) {
    begin_at(kKinds[2], {}, [](LinkBench& b) -> Task<void> {
        for (const char* topic : {"log", "new"}) co_await b.create("source", topic, 1);
        EXPECT_TRUE(co_await b.produce("source", kLog0, "a", 2));
        EXPECT_TRUE(co_await b.produce("source", kNew0, "b", 1));
        add_link(b.mirror_config(), "back", true);
        for (HalfConfig& half : b.mirror_config().halves)
            if (half.link == "back") half.topics_include = {"regex:l[o]+g"};
        co_await restart(b);
        co_await expect_texts(b, kNew0, {"b0"});
        co_await b.sleep(30s);
        EXPECT_EQ(co_await b.read("source", kLog0), (Texts{"a0", "a1"}));
        EXPECT_EQ(b.status().verdict, Verdict::kBroken);
        EXPECT_TRUE(b.status().cause.contains("topic log is replicated in a loop (link, back)"))
            << b.status().cause;
    });
}

TEST(Begin, WithLaterTopicsOnlyAfterARestartIfItDiscoversNone) {
    begin_at(kKinds[2], {}, [](LinkBench& b) -> Task<void> {
        for (HalfConfig& half : b.mirror_config().halves) half.discovers_topics = false;
        co_await b.create("source", "log", 1);
        EXPECT_TRUE(co_await b.produce("source", kLog0, "a", 1));
        co_await restart(b);
        co_await expect_texts(b, kLog0, {"a0"});
        co_await b.create("source", "new", 1);
        client::Admin admin(b.cluster("source"));
        EXPECT_TRUE(co_await admin.create_partitions("log", 2, b.soon()));
        EXPECT_TRUE(co_await b.produce("source", kNew0, "c", 1));
        co_await b.sleep(30s);
        EXPECT_EQ(b.status().partitions.size(), 1U);
        EXPECT_EQ(b.status().verdict, Verdict::kOk) << b.status().cause;
        co_await restart(b);
        co_await expect_texts(b, kNew0, {"c0"});
        EXPECT_TRUE(co_await b.eventually([&b] { return b.status().partitions.size() == 3; }));
    });
}

}  // namespace
}  // namespace sealane::mirror
