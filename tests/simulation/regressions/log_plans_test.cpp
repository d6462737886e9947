// Plans for one log, where no other replica can hide a loss.

#include "common/runtime/task_group.hpp"
#include "tests/simulation/regressions/expected_mark.hpp"
#include "tests/unit/broker/log/log_bench.hpp"

namespace sealane::simulation {
namespace {

TEST(LogPlan, ABatchWhoseBaseOffsetWasTornIsSetAside) {
    broker::LogBench bench;
    ASSERT_TRUE(bench.open());
    for (int i = 0; i < 5; ++i) ASSERT_TRUE(bench.append(broker::make_batch("v")));
    bench.drop();
    const std::string segment = bench.path("00000000000000000000.log");
    std::string& bytes = bench.world.files().content(segment);
    const std::size_t batch_size = bytes.size() / 5;
    // The lost bytes are the fourth batch and the base offset of the fifth.
    const std::size_t position = 3 * batch_size;
    const std::size_t lost = batch_size + sizeof(std::int64_t);
    bytes.replace(position, lost, lost, '\0');
    const std::string tail = bytes.substr(position);

    ExpectedMark mark("intact-batch-behind-damage");
    ASSERT_TRUE(bench.open());
    EXPECT_EQ(bench.log->end_offset(), Offset(3));
    const std::string copy = segment + ".damaged-" + std::to_string(position);
    ASSERT_TRUE(bench.world.files().has(copy));
    EXPECT_EQ(bench.world.files().content(copy), tail);
}

runtime::Task<void> scrub_after(broker::LogBench& bench, int file_calls) {
    for (int call = 0; call < file_calls; ++call)
        (void)co_await bench.world.files().list(bench.path(""));
    const auto read =
        co_await bench.log->scrub([](std::uint64_t) -> runtime::Task<bool> { co_return true; });
    EXPECT_TRUE(read) << read.error().to_string();
}

TEST(LogPlan, AScrubMayBeginAtEveryStepOfATruncation) {
    for (const bool drops_all : {false, true}) {
        broker::LogBench bench;
        ASSERT_TRUE(bench.open());
        for (int segment = 0; segment < 4; ++segment) {
            ASSERT_TRUE(bench.append(broker::make_batch("v")));
            ASSERT_TRUE(bench.world.run(bench.log->roll()));
        }
        ASSERT_TRUE(bench.sync());

        ExpectedMark mark("scrub-while-segments-change");
        runtime::TaskGroup scrubs(bench.world);
        for (int calls = 0; calls < 100; ++calls)
            scrubs.spawn([&bench, calls] { return scrub_after(bench, calls); });
        EXPECT_TRUE(bench.world.run(
            drops_all ? bench.log->restart_at(Offset(50)) : bench.log->truncate_to(Offset(1))
        ));
        bench.world.run(scrubs.join());
        EXPECT_TRUE(bench.log->suspect_segments().empty());
    }
}

}  // namespace
}  // namespace sealane::simulation
