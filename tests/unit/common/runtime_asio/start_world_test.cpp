// The real World when threads cannot be started. Threads are no part of the simulated World, so
// these tests limit the address space until only some thread stacks fit.

#include "common/runtime_asio/start_world.hpp"

#include "common/runtime/shards.hpp"
#include "tests/unit/common/runtime_asio/world_fixture.hpp"

#include <fstream>
#include <pthread.h>
#include <sys/resource.h>
#include <unistd.h>

namespace sealane::asio_runtime {
namespace {

// While it lives, that many more threads can start.
class ThreadLimit {
 public:
    explicit ThreadLimit(std::size_t threads) {
        EXPECT_EQ(::pthread_getattr_default_np(&attributes_), 0);
        EXPECT_EQ(::pthread_attr_getstacksize(&attributes_, &usual_stack_), 0);
        set_stack(kStackBytes);
        std::size_t pages = 0;
        std::ifstream("/proc/self/statm") >> pages;
        const std::size_t used = pages * static_cast<std::size_t>(::getpagesize());
        EXPECT_EQ(::getrlimit(RLIMIT_AS, &usual_limit_), 0);
        const rlimit limit{
            used + threads * kStackBytes + kStackBytes * 3 / 4, usual_limit_.rlim_max
        };
        EXPECT_EQ(::setrlimit(RLIMIT_AS, &limit), 0);
    }
    ThreadLimit(const ThreadLimit&) = delete;
    ThreadLimit& operator=(const ThreadLimit&) = delete;
    ~ThreadLimit() {
        EXPECT_EQ(::setrlimit(RLIMIT_AS, &usual_limit_), 0);
        set_stack(usual_stack_);
        ::pthread_attr_destroy(&attributes_);
    }

 private:
    static constexpr std::size_t kStackBytes = 1U << 30U;

    void set_stack(std::size_t bytes) {
        EXPECT_EQ(::pthread_attr_setstacksize(&attributes_, bytes), 0);
        EXPECT_EQ(::pthread_setattr_default_np(&attributes_), 0);
    }

    pthread_attr_t attributes_{};
    std::size_t usual_stack_ = 0;
    rlimit usual_limit_{};
};

// Three shards need 2 more threads, 21 for files, 3 for names and 4 for TLS. Each fails in turn.
TEST_F(WorldTest, StartsWithFewerThreadsOrSaysHowManyItNeeds) {
#if __has_feature(address_sanitizer) || __has_feature(thread_sanitizer)
    GTEST_SKIP() << "a sanitizer does not run under a limit on the address space";
#endif
    for (std::size_t threads = 0; threads <= 30; ++threads) {
        const ThreadLimit limit(threads);
        const auto world = start_world(world_.log_sink(), {.shards = 3});
        ASSERT_EQ(world.has_value(), threads >= 5) << threads;
        if (!world) {
            EXPECT_TRUE(world.error().detail().contains("needs at least 6"));
            continue;
        }
        EXPECT_EQ((*world)->shards().count(), threads == 30 ? 3U : 1U) << threads;
        const int code = (*world)->run([&world](StopSignal&) -> runtime::Task<int> {
            const auto free = co_await (*world)->files().free_bytes("/");
            co_return free ? 0 : 1;
        });
        EXPECT_EQ(code, 0) << threads;
    }
}

}  // namespace
}  // namespace sealane::asio_runtime
