// The access policy changes roles, revokes identities and tries ACLs while a broker runs.

#include "broker/api/security/access_policy.hpp"

#include "broker/api/security/access.hpp"
#include "common/kafka/messages/sasl.hpp"
#include "tests/unit/broker/app/access_fixture.hpp"

#include <fstream>

namespace sealane::broker {
namespace {

class AccessPolicyTest : public AccessTest {
 protected:
    AccessPolicyTest() {
        config_.authorizer.enabled = false;
        config_.super_users = {"User:operator", "User:alice"};
        config_.mirror_principals = {"User:mirror"};
        ListenerConfig& listener = config_.listeners.emplace_back();
        listener.name = "sasl";
        listener.address.host = "127.0.0.1";
        listener.sasl.emplace().mechanisms = {SaslMechanism::kPlain};
        listener.sasl->plain_users_file = directory_ + "/users";
        std::ofstream(directory_ + "/users") << "operator plain:x\nalice plain:x\nbob plain:x\n";
        std::filesystem::permissions(directory_ + "/users", std::filesystem::perms(0600));
    }
    // Empty if the broker closes the connection instead.
    Task<std::optional<RawClient>> log_in(Broker& broker, std::string user) {
        RawClient raw = co_await RawClient::connect(world_, broker.endpoint("sasl"));
        kafka::SaslHandshakeRequest handshake;
        handshake.mechanism = "PLAIN";
        (void)co_await raw.call(handshake, 1);
        kafka::SaslAuthenticateRequest proof;
        proof.auth_bytes = BufferSlice::copy_of('\0' + user + '\0' + "x");
        co_await raw.send(RawClient::frame_of(proof, 2, 2));
        if (co_await raw.closed_by_broker()) co_return std::nullopt;
        co_return raw;
    }
    Task<ErrorCode> store(Broker& broker, std::int64_t revision, std::string user = "operator") {
        auto raw = co_await log_in(broker, std::move(user));
        policy_.revision = revision;
        co_return (co_await raw->call(kafka::AccessPolicyRequest{policy_}, 0)).error_code;
    }
    Task<ErrorCode> write(RawClient& raw) {
        co_return only(
            co_await raw.call(produce_request("orders", batch_bytes(1, world_.wall())), 9)
        )
            .error_code;
    }

    kafka::AccessPolicy policy_;
};

TEST_F(AccessPolicyTest, ARevocationEndsConnectionsAndOutlastsARestartWithTheOldFile) {
    with_broker([this](Broker& broker) -> Task<void> {
        auto alice = co_await log_in(broker, "alice");
        auto bob = co_await log_in(broker, "bob");
        co_await make_topic(*alice, "orders");
        policy_.revoked = {"User:alice"};
        EXPECT_EQ(co_await store(broker, 1, "alice"), ErrorCode::kPolicyViolation);
        EXPECT_EQ(co_await store(broker, 1), ErrorCode::kNone);
        EXPECT_TRUE(co_await alice->closed_by_broker());
        EXPECT_EQ(co_await write(*bob), ErrorCode::kNone);
    });
    with_broker([this](Broker& broker) -> Task<void> {
        EXPECT_FALSE(co_await log_in(broker, "alice"));
        EXPECT_EQ(co_await store(broker, 1), ErrorCode::kNone) << "a retry";
        policy_.revoked.clear();
        EXPECT_EQ(co_await store(broker, 1), ErrorCode::kInvalidRequest);
        EXPECT_EQ(co_await store(broker, 2), ErrorCode::kNone);
        EXPECT_TRUE(co_await log_in(broker, "alice"));
    });
}

TEST_F(AccessPolicyTest, RolesChangeWithoutARestart) {
    with_broker([this](Broker& broker) -> Task<void> {
        auto alice = co_await log_in(broker, "alice");
        co_await make_topic(*alice, "orders");
        policy_.admins = {"User:bob"};
        policy_.viewers = {"User:alice"};
        EXPECT_EQ(co_await store(broker, 1), ErrorCode::kNone);
        EXPECT_TRUE(co_await alice->closed_by_broker());
        alice = co_await log_in(broker, "alice");
        EXPECT_EQ(co_await write(*alice), ErrorCode::kTopicAuthorizationFailed);
        EXPECT_EQ(co_await store(broker, 2, "bob"), ErrorCode::kNone);
    });
}

TEST_F(AccessPolicyTest, ADeletedUserLosesItsSessionAndANewPasswordDoesNot) {
    with_broker([this](Broker& broker) -> Task<void> {
        auto alice = co_await log_in(broker, "alice");
        auto bob = co_await log_in(broker, "bob");
        std::ofstream(directory_ + "/users") << "bob plain:new\n";
        EXPECT_TRUE(co_await alice->closed_by_broker());
        co_await make_topic(*bob, "orders");
    });
}

TEST_F(AccessPolicyTest, ATrialLogsEachMissingPermissionOnceAndDeniesNothing) {
    with_broker([this](Broker& broker) -> Task<void> {
        RawClient raw = co_await client(broker);
        policy_.scopes.push_back({.pair = "", .trial = true});
        EXPECT_EQ(co_await store(broker, 1), ErrorCode::kNone);
        co_await permit(broker, Type::kTopic, "granted", Op::kCreate);
        co_await make_topic(raw, "granted");
        EXPECT_EQ(sink_.count("would be denied"), 0U);
        co_await make_topic(raw, "orders");
        for (int i = 0; i < 3; ++i) EXPECT_EQ(co_await write(raw), ErrorCode::kNone);
        EXPECT_EQ(sink_.count("would be denied"), 2U);
    });
}

TEST_F(AccessPolicyTest, AGrantIsForMirrorsOnlyAndYieldsToADenial) {
    config_.authorizer.enabled = true;
    with_broker([this](Broker& broker) -> Task<void> {
        policy_.mirror_grants.push_back(
            {static_cast<std::int8_t>(Type::kTopic), 1 << static_cast<int>(Op::kRead), {"a*"}, {}}
        );
        EXPECT_EQ(co_await store(broker, 1), ErrorCode::kNone);
        co_await permit(
            broker,
            Type::kTopic,
            "a2",
            Op::kAll,
            identity::PatternType::kLiteral,
            identity::AclPermission::kDeny
        );
        RequestContext context;
        context.principal = "User:ANONYMOUS";
        const auto may = [&](Op operation, std::string_view topic) {
            return broker.services().access.would_allow(context, operation, Type::kTopic, topic);
        };
        EXPECT_FALSE(may(Op::kRead, "a1"));
        context.private_apis = true;
        EXPECT_TRUE(may(Op::kRead, "a1"));
        EXPECT_FALSE(may(Op::kWrite, "a1"));
        EXPECT_FALSE(may(Op::kRead, "a2"));
        EXPECT_FALSE(may(Op::kRead, "b"));
    });
}

TEST_F(AccessPolicyTest, ARetiredAddressIsClosedOnlyToBrokersAndMirrors) {
    config_.mirror_principals = {"User:ANONYMOUS"};
    with_broker([this](Broker& broker) -> Task<void> {
        RawClient mirror = co_await client(broker);
        policy_.retired_addresses = {"127.0.0.1"};
        EXPECT_EQ(co_await store(broker, 1), ErrorCode::kNone);
        EXPECT_TRUE(co_await mirror.closed_by_broker());
        EXPECT_TRUE(co_await log_in(broker, "bob"));
        EXPECT_TRUE(check_not_revoked(broker.services(), "User:ANONYMOUS", "127.0.0.2:1"));
    });
}

}  // namespace
}  // namespace sealane::broker
