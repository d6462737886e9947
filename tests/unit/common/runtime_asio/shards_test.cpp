#include "common/runtime/shards.hpp"

#include "tests/unit/common/runtime_asio/world_fixture.hpp"

#include <array>
#include <set>
#include <unistd.h>

namespace sealane::asio_runtime {
namespace {

using runtime::Task;

constexpr AsioWorldOptions kThreeShards{.shards = 3, .restless = true};

class Sharded : public WorldTest {
 protected:
    Sharded() : WorldTest(kThreeShards) {}
};

TEST_F(Sharded, WorkRunsOnThreadsOfItsOwnAndItsTaskGoesOnAtHome) {
    run([this]() -> Task<void> {
        const auto home = ::gettid();
        std::set<pid_t> seen;
        for (runtime::ShardId turn = 0; turn < 30; ++turn) {
            co_await world_.shards().run(turn % 3, [&] { seen.insert(::gettid()); });
            EXPECT_EQ(::gettid(), home);
        }
        EXPECT_EQ(seen.size(), 3U);
    });
}

// Sends numbers and expects the same of its peer, for ever; tells when it has had so many.
Task<void> count_with_peer(runtime::Stream& stream, int& behind, runtime::Event& changed) {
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

TEST_F(Sharded, AWorldMayEndWhileItsStreamsAreAnywhere) {
    const auto live_and_end = [this] {
        AsioWorld world(sink_, kThreeShards);
        runtime::TaskGroup tasks(world);
        runtime::Event changed(world.waits());
        int behind = 40;
        const auto count = [&](const std::shared_ptr<runtime::Stream>& stream) {
            tasks.spawn([&, stream] { return count_with_peer(*stream, behind, changed); });
        };
        return world.run([&](StopSignal&) -> Task<int> {
            const auto listener = *co_await world.network().listen({"127.0.0.1", 0, {}}, {});
            for (int pairs = behind / 2; pairs > 0; --pairs) {
                count(*co_await world.network().connect(listener->local(), {}, soon()));
                count(*co_await listener->accept());
            }
            (void)co_await changed.wait_until(world.now() + 60s);
            co_return behind;
        });
    };
    EXPECT_EQ(live_and_end(), 0);  // leaves what a process opens once
    const auto before = open_descriptors();
    for (int round = 0; round < 5; ++round) EXPECT_EQ(live_and_end(), 0);
    EXPECT_EQ(open_descriptors(), before);
}

}  // namespace
}  // namespace sealane::asio_runtime
