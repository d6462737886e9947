#include "topology/drill/client_readiness.hpp"

#include <gtest/gtest.h>

namespace sealane::topology {
namespace {

class ClientReadiness : public ::testing::Test {
 protected:
    using enum ReadinessCheck::Verdict;

    ClientReadiness() {
        link_.pair = "main";
        link_.topics.include.emplace_back().value = "orders";
        client_.identity.library = "apache-kafka-java";
        client_.identity.library_version = "4.0.0";
        client_.connections = 1;
        client_.writes = {"orders"};
    }
    [[nodiscard]] ReadinessCheck::Verdict verdict() const {
        return judge_clients(link_, &pair_, {{client_}, {}}, WallTime{1000}).front().verdict;
    }

    Link link_;
    Pair pair_;
    SeenClient client_;
};

TEST_F(ClientReadiness, FailsOnlyForConnectedUsersOfThePairsTopicsOnOtherListeners) {
    EXPECT_EQ(verdict(), kFailed);
    client_.connections = 0;
    EXPECT_EQ(verdict(), kWarning);
    client_.writes = {"local"};
    EXPECT_EQ(verdict(), kOk);
    client_.has_more_names = true;
    EXPECT_EQ(verdict(), kUnknown);
}

TEST_F(ClientReadiness, JudgesTheLibraryAndCertificateOnThePairListener) {
    client_.identity.pair = "main";
    EXPECT_EQ(verdict(), kOk);
    for (const char* old : {"3.9.1", "7.6.0-ccs"}) {
        client_.identity.library_version = old;
        EXPECT_EQ(verdict(), kWarning) << old;
    }
    pair_.names.emplace();
    EXPECT_EQ(verdict(), kOk);
    client_.certificate_needs_renewal = true;
    client_.identity.certificate_expiry_ms = 2000;
    EXPECT_EQ(verdict(), kWarning);
    client_.identity.certificate_expiry_ms = 999;
    EXPECT_EQ(verdict(), kFailed);
}

TEST_F(ClientReadiness, IsNotOkWhileABrokerIsUnknown) {
    const auto checks = judge_clients(link_, &pair_, {{}, {"broker 2 is fenced"}}, WallTime{0});
    ASSERT_EQ(checks.size(), 1U);
    EXPECT_EQ(checks.front().verdict, kUnknown);
}

}  // namespace
}  // namespace sealane::topology
