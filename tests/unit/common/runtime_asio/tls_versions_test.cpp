// TLS 1.2 beside 1.3: two sessions that hand each other their bytes.

#include "common/runtime_asio/tls_session.hpp"
#include "tests/unit/common/runtime_asio/tls_fixture.hpp"

namespace sealane::asio_runtime {
namespace {

using Step = TlsSession::Step;

constexpr TlsVersions kOldOnly{TlsVersion::kTls12, TlsVersion::kTls12};
constexpr TlsVersions kNewOnly{TlsVersion::kTls13, TlsVersion::kTls13};

class TlsVersionsTest : public Tls {
 protected:
    struct Side {
        TlsIdentity identity;
        TlsVersions versions = {};
    };
    static TlsSession session(const Side& side, TlsRole role) {
        auto context = load_tls_context(side.identity, role, side.versions);
        EXPECT_TRUE(context) << context.error().to_string();
        const std::string name = role == TlsRole::kClient ? "127.0.0.1" : "";
        return {*context, role, {"seoul", "127.0.0.1:1", name, side.identity.certificate_file}, {}};
    }
    static void hand_over(TlsSession& from, TlsSession& to) {
        const std::vector<std::byte> bytes = from.take_output({});
        if (bytes.empty() || to.has_input()) return;
        std::ranges::copy(bytes, to.input_space().begin());
        to.input_came(bytes.size());
    }
    struct Outcome {
        std::optional<Error> server;
        std::optional<Error> client;
        std::string principal;
    };
    // Until both are done; then the client hears what the server thinks of it.
    static Outcome meet(const Side& serving, const Side& connecting) {
        TlsSession server = session(serving, TlsRole::kServer);
        TlsSession client = session(connecting, TlsRole::kClient);
        Step ours = Step::kNeedsInput;
        Step theirs = Step::kNeedsInput;
        for (int i = 0; i < 10 && (ours == Step::kNeedsInput || theirs == Step::kNeedsInput); ++i) {
            theirs = client.handshake();
            hand_over(client, server);
            ours = server.handshake();
            hand_over(server, client);
        }
        std::array<std::byte, 16> none{};
        std::size_t count = 0;
        if (theirs == Step::kDone) (void)client.read(none, count);
        const bool good = ours == Step::kDone && theirs == Step::kDone;
        return {server.error(), client.error(), good ? server.peer_principal() : ""};
    }
};

TEST_F(TlsVersionsTest, TheOldOneIsSpokenBesideTheNewOne) {
    const std::string mirror = "User:CN=mirror,O=seoul";
    EXPECT_EQ(meet({seoul("server")}, {seoul("client")}).principal, mirror);
    EXPECT_EQ(meet({seoul("server")}, {seoul("client"), kOldOnly}).principal, mirror);
    EXPECT_EQ(meet({seoul("server")}, {seoul("client"), kNewOnly}).principal, mirror);
    // As clients of managed clusters: a server of 1.2, and no certificate of their own.
    const Side managed{seoul("server", Auth::kNone), kOldOnly};
    EXPECT_EQ(meet(managed, {seoul("")}).principal, "User:ANONYMOUS");
}

TEST_F(TlsVersionsTest, RefusalsInTheOldOneSayWhyToo) {
    const Outcome nobody = meet({seoul("server")}, {seoul(""), kOldOnly});
    expect_refusal(fail(nobody.server.value()), {"presented no certificate"});
    expect_refusal(fail(nobody.client.value()), {"wants a client certificate"});
    const Outcome foreign = meet({seoul("server")}, {seoul("stranger"), kOldOnly});
    expect_refusal(fail(foreign.server.value()), {"CN=spy,O=seoul", "unknown CA"});
    expect_refusal(fail(foreign.client.value()), {path("stranger.pem"), "another domain"});
}

TEST_F(TlsVersionsTest, ADomainMaySpeakTheNewOneOnly) {
    const Outcome old = meet({seoul("server"), kNewOnly}, {seoul("client"), kOldOnly});
    expect_refusal(fail(old.server.value()), {"none of our TLS versions"});
    expect_refusal(fail(old.client.value()), {"none of our TLS versions"});
}

}  // namespace
}  // namespace sealane::asio_runtime
