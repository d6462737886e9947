#include "common/client/connect_failures.hpp"

#include <gtest/gtest.h>

namespace sealane::client {
namespace {

FailingAddress failed_at(
    std::string host, Duration at, ErrorCode code = ErrorCode::kConnectionRefused
) {
    return {{std::move(host), 9092, ""}, Instant{} + at, Instant{} + at + 1s, Error(code)};
}

TEST(ConnectFailures, RepeatedFailuresAddUpUntilTheAddressIsLeftAlone) {
    ConnectFailures failures(20s);
    failures.note(failed_at("one", 0s));
    failures.note(failed_at("one", 10s));
    failures.note(failed_at("two", 10s));
    const auto worst = failures.worst(Instant{} + 12s);
    ASSERT_TRUE(worst);
    EXPECT_EQ(worst->address.host, "one");
    EXPECT_EQ(worst->until - worst->since, 11s);
    EXPECT_FALSE(failures.worst(Instant{} + 31s));
    failures.note(failed_at("one", 60s));
    EXPECT_EQ(failures.worst(Instant{} + 61s)->since, Instant{} + 60s);
}

TEST(ConnectFailures, AnotherClusterComesBeforeALongerOutage) {
    ConnectFailures failures(20s);
    failures.note(failed_at("down", 0s));
    failures.note(failed_at("down", 10s));
    failures.note(failed_at("stranger", 10s, ErrorCode::kInconsistentClusterId));
    EXPECT_EQ(failures.worst(Instant{} + 12s)->address.host, "stranger");
    failures.forget({"stranger", 9092, ""});
    EXPECT_EQ(failures.worst(Instant{} + 12s)->address.host, "down");
}

}  // namespace
}  // namespace sealane::client
