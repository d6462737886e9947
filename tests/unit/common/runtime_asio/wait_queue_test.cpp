#include "common/runtime/wait_queue.hpp"

#include "common/base/rng.hpp"

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <gtest/gtest.h>

#include <set>
#include <vector>

namespace sealane::runtime {
namespace {

TEST(WaitQueue, WaitsExpireByDeadlineThenByAgeAndOldIdsEndNothing) {
    using Due = std::pair<Instant, std::size_t>;  // and which wait
    boost::asio::io_context io(1);
    WaitQueue queue(io.get_executor(), [](Instant) {});
    Rng rng(1);
    std::vector<std::pair<WaitQueue::WaitId, Due>> all;
    std::set<Due> open;
    std::vector<Due> expired;
    for (std::size_t i = 0; i < 2000; ++i) {
        const Due due{Instant{rng.between(1, 200)}, i};
        boost::asio::co_spawn(
            io,
            queue.wait(due.first, [&](WaitQueue::WaitId id) { all.emplace_back(id, due); }),
            [&expired, due](const std::exception_ptr&, WaitQueue::Outcome outcome) {
                if (outcome == WaitQueue::Outcome::kExpired) expired.push_back(due);
            }
        );
        io.restart();
        io.poll();
        open.insert(due);
        EXPECT_EQ(queue.next_deadline(), open.begin()->first);
        const auto& [id, other] = all[rng.below(all.size())];
        EXPECT_EQ(queue.signal(id), open.erase(other) == 1);
    }
    queue.expire(Instant{200});
    io.run();
    EXPECT_TRUE(expired == std::vector(open.begin(), open.end()));
    EXPECT_EQ(queue.size(), 0U);
}

// How many waits of a task end before a handler runs that the task has posted.
int waits_before_others(const std::function<Task<void>(WaitQueue&)>& wait) {
    boost::asio::io_context io(1);
    WaitQueue queue(io.get_executor(), [](Instant) {});
    int ended = 0;
    int seen = -1;
    const auto task = [&]() -> Task<void> {
        co_await wait(queue);
        boost::asio::post(io, [&] { seen = ended; });
        for (; ended < 100; ++ended) co_await wait(queue);
    };
    boost::asio::co_spawn(io, task(), [](const std::exception_ptr& failure) {
        EXPECT_FALSE(failure);
    });
    io.run();
    EXPECT_EQ(ended, 100);
    return seen;
}

TEST(WaitQueue, TasksThatWakeEachOtherShareATurnButDoNotKeepTheLoop) {
    const int ended = waits_before_others([](WaitQueue& queue) -> Task<void> {
        (void)co_await queue.wait(Instant::never(), [&queue](auto id) { queue.signal(id); });
    });
    EXPECT_EQ(ended, 3);
}

TEST(WaitQueue, WhoGivesWayEndsTheTurn) {
    EXPECT_EQ(waits_before_others([](WaitQueue& queue) { return queue.give_way(); }), 0);
}

}  // namespace
}  // namespace sealane::runtime
