#include "common/runtime/shards.hpp"

#include "tests/unit/common/runtime_asio/world_fixture.hpp"

#include <array>
#include <atomic>

namespace sealane::asio_runtime {
namespace {

using runtime::kEveryShard;
using runtime::ShardId;
using runtime::Task;
using runtime::this_shard;

// Variables without a lock are deliberate: ThreadSanitizer checks that the shards order them.
class Sharded : public WorldTest, public testing::WithParamInterface<bool> {
 protected:
    Sharded() : WorldTest(options()) {}
    static AsioWorldOptions options() { return {.shards = 3, .hands_over_all = GetParam()}; }
};

INSTANTIATE_TEST_SUITE_P(OwnThreads, Sharded, testing::Bool());

TEST_P(Sharded, ATaskReturnsToItsShard) {
    run_on_each_shard([this]() -> Task<void> {
        const ShardId home = this_shard();
        for (const ShardId shard : {0U, 1U, 2U, kEveryShard}) {
            co_await runtime::on_shard(world_, shard, [&]() -> Task<void> {
                co_await world_.sleep(1ms);
                EXPECT_EQ(this_shard(), shard);
            });
            EXPECT_EQ(this_shard(), home);
        }
    });
}

// Occupies the calling thread, so that the others have time to show what they do meanwhile.
void stay_busy(const runtime::World& world, Duration time) {
    const Instant end = world.now() + time;
    while (world.now() < end) {
    }
}

TEST_P(Sharded, BusyShardsRunAtTheSameTime) {
    std::atomic<int> inside = 0;
    std::atomic<bool> have_met = false;
    run_on_each_shard([&]() -> Task<void> {
        for (const Instant deadline = soon(); !have_met && world_.now() < deadline;) {
            if (++inside == 3) have_met = true;
            stay_busy(world_, 5ms);
            --inside;
            co_await world_.waits().give_way();
        }
    });
    EXPECT_TRUE(have_met);
}

// All four stay busy until each has had its turns.
TEST_P(Sharded, APauseExcludesAllShardsAndNeitherSideStarves) {
    std::array<int, 3> turns{};
    bool is_done = false;
    const Instant deadline = world_.now() + 60s;
    run([&]() -> Task<void> {
        runtime::TaskGroup tasks(world_);
        for (ShardId shard = 0; shard < 3; ++shard) {
            tasks.spawn_on(shard, [&, shard]() -> Task<void> {
                for (; !is_done && world_.now() < deadline; ++turns.at(shard))
                    co_await world_.waits().give_way();
            });
        }
        for (int pauses = 0; !is_done && world_.now() < deadline; ++pauses) {
            const auto before = turns;
            stay_busy(world_, 50us);
            EXPECT_EQ(turns, before);
            is_done = pauses >= 100 && std::ranges::min(turns) >= 100;
            co_await world_.waits().give_way();
        }
        co_await tasks.join();
    });
    EXPECT_TRUE(is_done);
    EXPECT_GT(world_.shards().paused_time(), Duration(0));
}

TEST_P(Sharded, MessagesKeepTheirOrder) {
    run_on_each_shard([this]() -> Task<void> {
        for (const ShardId to : {0U, 1U, 2U, kEveryShard}) {
            if (to == this_shard()) continue;
            int received = 0;
            for (int sent = 0; sent < 1000; ++sent) {
                world_.waits().post(to, [&received, sent] { EXPECT_EQ(received++, sent); });
                if (sent % 7 == 0) co_await world_.waits().give_way();
            }
            co_await runtime::on_shard(world_, to, []() -> Task<void> { co_return; });
            EXPECT_EQ(received, 1000);
        }
    });
}

// The shards count in turn, so one missed notification stops them all.
TEST_P(Sharded, WaitUnlessMissesNoNotification) {
    std::atomic<ShardId> count = 0;
    runtime::Event counted(world_.waits());
    run_on_each_shard([&]() -> Task<void> {
        for (ShardId mine = this_shard(); mine < 3000; mine += 3) {
            const auto is_my_turn = [&] { return count == mine; };
            do {
                if (!co_await counted.wait_unless(is_my_turn, soon())) co_return;
            } while (!is_my_turn());
            ++count;
            counted.notify_all();
        }
    });
    EXPECT_EQ(count, 3000U);
}

TEST_P(Sharded, AllShardsUseFilesAndPools) {
    for (const bool gathers : {false, true}) {
        world_.files().gather_syncs(gathers);
        run_on_each_shard([this]() -> Task<void> {
            const ShardId home = this_shard();
            const std::string name = path(std::to_string(home));
            const auto file = *co_await world_.files().open(name, runtime::OpenMode::kCreate);
            EXPECT_TRUE(co_await file->write_at(0, BufferSlice::copy_of(name)));
            EXPECT_TRUE(co_await file->sync());
            for (int round = 0; round < 50; ++round)
                EXPECT_TRUE(co_await world_.files().list(directory_));
            const auto read = co_await file->read_at(0, name.size());
            EXPECT_EQ(read->text(), name);
            EXPECT_TRUE(co_await world_.files().remove(name));
            EXPECT_EQ(this_shard(), home);
        });
    }
}

TEST_P(Sharded, TasksStandStillBetweenTwoRuns) {
    runtime::TaskGroup tasks(world_);
    int turns = 0;
    int turns_at_end = 0;
    run([&]() -> Task<void> {
        tasks.spawn_on(1, [&]() -> Task<void> {
            for (; !tasks.stopping(); ++turns) co_await world_.waits().move_to(3 - this_shard());
        });
        while (turns < 100) co_await world_.waits().give_way();
        turns_at_end = turns;
    });
    stay_busy(world_, 20ms);
    EXPECT_EQ(turns, turns_at_end);
    run([&] { return tasks.stop_and_join(); });
}

// Sends numbers and expects the same of its peer, for ever; tells when it has had so many.
Task<void> count_with_peer(
    runtime::Stream& stream, std::atomic<int>& behind, runtime::Event& changed
) {
    for (int number = 0;; ++number) {
        const std::string text = std::to_string(1000 + number % 9000);
        std::array<std::byte, 4> got{};
        EXPECT_TRUE(co_await stream.write(BufferSlice::copy_of(text), Instant::never()));
        EXPECT_TRUE(co_await runtime::read_exactly(stream, got, Instant::never()));
        EXPECT_EQ(as_text(got), text);
        if (number == 100 && --behind == 0) changed.notify_all();
    }
}

std::ptrdiff_t open_descriptors() {
    return std::distance(std::filesystem::directory_iterator("/proc/self/fd"), {});
}

TEST_P(Sharded, AWorldMayEndWithTasksOnAllShards) {
    const auto live_and_end = [this] {
        AsioWorld world(sink_, options());
        runtime::TaskGroup tasks(world);
        runtime::Event changed(world.waits());
        std::atomic<int> behind = 40;
        ShardId streams = 0;
        const auto count = [&](const std::shared_ptr<runtime::Stream>& stream) {
            tasks.spawn_on(++streams % 3, [&, stream] {
                return count_with_peer(*stream, behind, changed);
            });
            // This task ends inside a message, and would keep the socket open if it leaked.
            tasks.spawn([&world, stream]() -> Task<void> {
                for (ShardId next = 0; stream != nullptr; ++next)
                    co_await world.waits().move_to(next % 3);
            });
        };
        return world.run([&](StopSignal&) -> Task<int> {
            const auto listener = *co_await world.network().listen({"127.0.0.1", 0, {}}, {});
            for (int pairs = behind / 2; pairs > 0; --pairs) {
                count(*co_await world.network().connect(listener->local(), {}, soon()));
                count(*co_await listener->accept());
            }
            (void)co_await changed.wait_unless([&] { return behind == 0; }, world.now() + 60s);
            co_return behind.load();
        });
    };
    EXPECT_EQ(live_and_end(), 0);  // leaves what a process opens once
    const auto before = open_descriptors();
    for (int round = 0; round < 5; ++round) EXPECT_EQ(live_and_end(), 0);
    EXPECT_EQ(open_descriptors(), before);
}

}  // namespace
}  // namespace sealane::asio_runtime
