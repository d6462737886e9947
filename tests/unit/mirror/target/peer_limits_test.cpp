// What each side keeps of the other side's frames is bounded (mirror/transport/peer_memory.hpp).
#include "mirror/link/progress_tracker.hpp"
#include "mirror/source/consumer_half.hpp"
#include "mirror/source/record_feed.hpp"
#include "mirror/target/change_confirmer.hpp"
#include "mirror/target/record_intake.hpp"
#include "mirror/target/schema_importer.hpp"
#include "tests/simulation/scenario/sim_process.hpp"
#include "tests/unit/mirror/link/source_batches.hpp"

#include <gtest/gtest.h>

namespace sealane::mirror {
namespace {

using runtime::Task;

constexpr std::size_t kSmallLimit = 1U << 20U;
const std::string kLongName(30'000, 'x');

// Returns how many of 1000 steps pass before one is refused as malformed.
int steps_until_refused(const std::function<Status(int)>& step) {
    for (int i = 0; i < 1000; ++i) {
        const Status taken = step(i);
        if (taken) continue;
        EXPECT_EQ(taken.error().code(), ErrorCode::kMalformed);
        return i;
    }
    return 1000;
}

// No cluster runs in this world.
class PeerLimits : public ::testing::Test {
 protected:
    PeerLimits() {
        config_.clusters.push_back({"here", {}, std::nullopt});
        config_.clusters.back().schema_registry = config::RegistryAccess{"http://registry"};
    }
    static HalfConfig half() {
        HalfConfig half;
        half.link = "link";
        half.cluster = "here";
        half.socket.unix_path = "/run/link.sock";
        half.groups_include = {"*"};
        return half;
    }
    static client::ClientOptions options() {
        client::ClientOptions options;
        options.bootstrap = {{"absent", 9092, ""}};
        return options;
    }
    void run(const std::function<Task<void>()>& script) {
        bool done = false;
        runtime::TaskGroup tasks(world_);
        tasks.spawn([&]() -> Task<void> {
            co_await script();
            co_await cluster_.stop();
            done = true;
        });
        simulator_.run_until([&done] { return done; }, simulator_.now() + 600s);
        EXPECT_TRUE(done) << "the script hangs";
        world_.drop_everything();
    }

    simulation::Simulator simulator_{1, false};
    simulation::SimNetwork network_{simulator_};
    simulation::Disk disk_;
    simulation::SimWorld world_{simulator_, network_, disk_, "mirror", "mirror"};
    client::ClusterClient cluster_{world_, options()};
    MirrorConfig config_;
    NearHalves near_;
    HalfContext context_{world_, config_, half(), cluster_, near_};
    LinkBoard board_{context_};
};

TEST_F(PeerLimits, AGroupNameCountsForEachOfItsOffsets) {
    GroupKeeper keeper(board_);
    Groups report{{{kLongName, std::vector<Groups::Offsets>(40'000)}}};
    EXPECT_EQ(steps_until_refused([&](int) { return keeper.on_groups(report); }), 0);
    EXPECT_TRUE(keeper.names().empty());
}

TEST_F(PeerLimits, AHundredThousandGroupsPassAgainAndAgain) {
    Groups report;
    const Groups::Offsets offset{std::string(40, 't'), PartitionId(0), Offset(1), ""};
    for (int i = 0; i < 100'000; ++i)
        report.groups.push_back({std::string(40, 'g') + std::to_string(i), {offset}});
    GroupKeeper keeper(board_);
    for (int i = 0; i < 2; ++i) EXPECT_TRUE(keeper.on_groups(report));
    Groups::Group large = report.groups.back();
    large.offsets.resize(20, offset);
    EXPECT_LT(100'000 * GroupKeeper::memory_for(large), kMostKeptBytes);
}

TEST_F(PeerLimits, AssignmentsAreBoundedAndAnEndedOneMakesRoom) {
    run([this]() -> Task<void> {
        runtime::TaskGroup tasks(world_);
        SourceHold hold(context_, [](const std::string&) { return true; });
        std::optional<SourcePair> pair;
        const bool has_pair_logs = false;
        FeedSession session{
            tasks, hold, pair, has_pair_logs, [] { return Status{}; }, [] { return 0; }, [] {}
        };
        session.most_kept_bytes = kSmallLimit;
        RecordFeed feed(context_, session, nullptr);
        const auto assign = [&feed](int i) {
            return feed.assign({i, kLongName, {}, PartitionId(i)});
        };
        const int accepted = steps_until_refused(assign);
        EXPECT_LT(accepted, 40);
        feed.unassign(0);
        EXPECT_TRUE(assign(accepted));
        co_await tasks.stop_and_join();
        co_await feed.stop();
    });
    const Assign ordinary{1, std::string(40, 't'), {}, PartitionId(0)};
    EXPECT_LT(1'000'000 * (RecordFeed::memory_for(ordinary) + 200), kMostKeptBytes);
}

TEST_F(PeerLimits, FramesThatAwaitADataConnectionAreBounded) {
    runtime::Event drained(world_.waits());
    StripeSender sender(drained, kSmallLimit);
    const auto send = [&sender](int i) {
        sender.send(Stopped{i, 0, kLongName});
        return sender.check_memory();
    };
    EXPECT_LT(steps_until_refused(send), 40);
}

TEST_F(PeerLimits, ConnectionsWithoutAHelloAreFewAndSmall) {
    run([this]() -> Task<void> {
        TargetReports targets;
        ConsumerHalf source({context_, targets, [this]() -> const MirrorConfig& { return config_; }}
        );
        EXPECT_TRUE(co_await source.start());
        const Instant deadline = world_.now() + 5s;
        auto large = co_await world_.network().connect(half().socket, std::nullopt, deadline);
        const BufferSlice length = BufferSlice::copy_of(std::string_view("\1\0\0\0", 4));
        EXPECT_TRUE(co_await large.value()->write(length, deadline));
        co_await world_.sleep(1s);
        EXPECT_TRUE(source.status().trouble.contains("a frame of 16777216 bytes"));
        std::vector<std::unique_ptr<runtime::Stream>> silent;
        for (int i = 0; i < 300; ++i) {
            auto one = co_await world_.network().connect(half().socket, std::nullopt, deadline);
            if (one) silent.push_back(*std::move(one));
        }
        co_await world_.sleep(1s);
        EXPECT_TRUE(source.status().trouble.contains("too many connections"));
        co_await source.stop();
    });
}

TEST_F(PeerLimits, TheLinksOfARouteCountForEachOfItsTopics) {
    Watermark mark;
    mark.upstream.emplace_back().hops = {{"first"}};
    mark.upstream[0].topics.resize(100);
    ProgressTracker tracker(kSmallLimit);
    EXPECT_TRUE(tracker.add(mark, {"link"}, {1}));
    mark.upstream[0].hops = {{kLongName}};
    EXPECT_FALSE(tracker.add(mark, {"link"}, {1}));
}

TEST_F(PeerLimits, TopicsThatStayInTheProgressAreBounded) {
    ProgressTracker tracker(kSmallLimit);
    const auto add = [&tracker](int i) {
        Watermark mark;
        mark.upstream.emplace_back().hops = {{"first"}};
        mark.upstream[0].topics = {{kLongName + std::to_string(i), "", "log"}};
        const Status added = tracker.add(mark, {"link"}, {1});
        if (added)
            tracker.update([](const std::string& name) { return TopicAtTarget{name, {}, {}, true}; }
            );
        return added;
    };
    EXPECT_LT(steps_until_refused(add), 40);
    EXPECT_TRUE(add(0)) << "the next session must work";
}

schemas::RegistryUpdate subject_with_level(int number, schemas::SchemaId id) {
    const std::string subject = kLongName + std::to_string(number);
    return {.changes = {{subject, 1, id}}, .levels = {{subject, "FULL"}}};
}

TEST_F(PeerLimits, TheLevelsOfSubjectsAreBoundedAcrossSessions) {
    SchemaImporter importer(board_, [] {}, kSmallLimit);
    const auto add_and_remove = [&importer](int i) {
        const Status added = importer.take(subject_with_level(i, 1));
        return added ? importer.take(subject_with_level(i, 0)) : added;
    };
    EXPECT_EQ(steps_until_refused(add_and_remove), 1000);
    const auto add_in_new_session = [&importer](int i) {
        importer.begin_session();
        return importer.take(subject_with_level(i, 1));
    };
    EXPECT_LT(steps_until_refused(add_in_new_session), 40);
    EXPECT_TRUE(add_in_new_session(0)) << "the next session must work";
}

TEST_F(PeerLimits, WatchedSchemaIdsCountInBytes) {
    SchemaWatch watch(board_, kSmallLimit);
    const auto add = [&watch](int i) { return watch.take({{{"log", false, i}, kLongName}}); };
    const int accepted = steps_until_refused(add);
    EXPECT_LT(accepted, 40);
    EXPECT_TRUE(watch.take({{{"log", false, 0}}}));
    EXPECT_TRUE(add(accepted));
}

TEST_F(PeerLimits, UnconfirmedChangesCountInBytes) {
    run([this]() -> Task<void> {
        runtime::TaskGroup session(world_);
        auto [near, far] = join_near(world_.waits());
        const auto stream = frames_over(world_, session, near, board_.line);
        board_.stream = stream.get();
        board_.context.half.pair = "pair";
        TopicKeeper topics(board_);
        GroupKeeper groups(board_);
        const Confirmer confirmer(board_);
        ChangeConfirmer changes(board_, topics, groups, confirmer, kSmallLimit);
        changes.start(session);
        Changes frame;
        frame.synchronous.include = {kLongName};
        EXPECT_LT(steps_until_refused([&](int) { return changes.take(frame); }), 40);
        co_await world_.sleep(1s);
        EXPECT_TRUE(changes.take(frame)) << "the responses have made room";
        co_await session.stop_and_join();
    });
}

TEST_F(PeerLimits, ANewSessionForgetsTheEndsOfTheLastOne) {
    runtime::TaskGroup session(world_);
    RecordIntake intake(board_, session, {}, 0, nullptr);
    board_.source_ends[{"log", PartitionId(0)}] = Offset(1);
    EXPECT_TRUE(intake.on_welcome({}, {}));
    EXPECT_TRUE(board_.source_ends.empty());
}

TEST_F(PeerLimits, ARunWithoutRecordsHoldsCreditUntilItIsAppended) {
    RunSplitter::Rules rules{LinkKind::kAggregate, "target"};
    rules.relays = true;
    PartitionCopy copy(rules, OnGap::kStop);
    copy.position_asked();
    copy.on_position(1, {});
    Started started;
    started.run = {{{"root", {}, "log"}, kNoOffset, Offset(0)}, Offset(1), {"root"}};
    copy.on_started(Instant{1}, started);
    Data data;
    data.records = testing::bytes_of({testing::marker(1)});
    copy.on_data(Instant{1}, data);
    const std::int64_t at_once = copy.release();
    EXPECT_LT(at_once, std::ssize(data.records));
    const auto runs = copy.take(kSmallLimit);
    ASSERT_EQ(runs.size(), 1U);
    EXPECT_TRUE(runs[0].records.empty());
    copy.on_answer(Instant{2}, {ErrorCode::kNone, "", Offset(1)});
    EXPECT_EQ(at_once + copy.release(), std::ssize(data.records));
}

TEST_F(PeerLimits, LagsFromExtremeOffsetsDoNotOverflow) {
    LagGauge gauge;
    gauge.restart(kNoOffset);
    gauge.on_copied(kNoOffset, {1, 1000});
    gauge.on_source(Instant{1}, Offset(INT64_MAX));
    EXPECT_EQ(gauge.records(), INT64_MAX);
    EXPECT_EQ(gauge.bytes(), INT64_MAX);
    std::int64_t sum = 1;
    add_saturating(sum, gauge.records());
    EXPECT_EQ(sum, INT64_MAX);
}

}  // namespace
}  // namespace sealane::mirror
