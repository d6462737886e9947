#pragma once
// Two domains with authorities and certificates, and one attempt to connect as both ends see it.

#include "common/identity/identity_files.hpp"
#include "common/identity/issue.hpp"
#include "tests/unit/common/runtime_asio/stretch_check.hpp"
#include "tests/unit/common/runtime_asio/world_fixture.hpp"

#include <gmock/gmock.h>

namespace sealane::asio_runtime {

using identity::Credential;
using identity::Validity;
using runtime::Endpoint;
using runtime::Listener;
using runtime::Stream;
using runtime::Task;
using runtime::TlsIdentity;
using testing::HasSubstr;
using Auth = TlsIdentity::ClientAuth;

inline constexpr std::int64_t kDayMs = 86'400'000;

class Tls : public WorldTest {
 protected:
    explicit Tls(AsioWorldOptions options = {})
        : WorldTest(options),
          seoul_(*identity::make_authority({"seoul CA", "seoul"}, valid())),
          busan_(*identity::make_authority({"busan CA", "busan"}, valid())) {
        EXPECT_TRUE(identity::write_certificate(seoul_.certificate_pem, path("seoul.ca")));
        EXPECT_TRUE(identity::write_certificate(busan_.certificate_pem, path("busan.ca")));
        write_server(seoul_, "server", {"localhost", "127.0.0.1"}, valid());
        write_client(seoul_, "client", "mirror", valid());
        write_client(busan_, "stranger", "spy", valid());
    }

    [[nodiscard]] Validity valid() const { return Validity::days_from(world_.wall(), 30); }
    [[nodiscard]] Validity expired() const {
        const std::int64_t now = world_.wall().ms;
        return {{now - 2 * kDayMs}, {now - kDayMs}};
    }
    void write_server(
        const Credential& ca,
        const std::string& name,
        const std::vector<std::string>& names,
        Validity validity
    ) {
        const auto made =
            identity::make_server_certificate(ca, {"broker", "seoul"}, names, validity);
        EXPECT_TRUE(identity::write_credential(*made, path(name + ".pem"), path(name + ".key")));
    }
    void write_client(
        const Credential& ca,
        const std::string& name,
        const std::string& common_name,
        Validity validity
    ) {
        const auto made = identity::make_client_certificate(ca, {common_name, "seoul"}, validity);
        EXPECT_TRUE(identity::write_credential(*made, path(name + ".pem"), path(name + ".key")));
    }
    // The identity of domain seoul with the named certificate; empty: none.
    [[nodiscard]] TlsIdentity seoul(const std::string& name, Auth auth = Auth::kRequired) const {
        TlsIdentity result{"seoul", path("seoul.ca"), {}, {}, auth};
        if (!name.empty()) {
            result.certificate_file = path(name + ".pem");
            result.key_file = path(name + ".key");
        }
        return result;
    }
    [[nodiscard]] static Endpoint loopback() { return {"127.0.0.1", 0, {}}; }
    Task<std::unique_ptr<Listener>> listen(TlsIdentity tls) {
        auto listener = co_await world_.network().listen(loopback(), tls);
        EXPECT_TRUE(listener) << listener.error().to_string();
        co_return *std::move(listener);
    }

    // What both ends of one attempt saw. The client's second chance is its first read: in TLS 1.3
    // it has finished before the server judges its certificate.
    struct Attempt {
        Status server;
        Status client;
        runtime::Peer server_saw;
    };
    Task<Attempt> attempt(
        Listener& listener, std::optional<TlsIdentity> client, std::optional<Endpoint> to = {}
    ) {
        Attempt result;
        runtime::TaskGroup group(world_);
        group.spawn([&]() -> Task<void> {
            auto stream = *co_await listener.accept();
            result.server = co_await world_.network().handshake(*stream, soon());
            result.server_saw = stream->peer();
            if (!result.server) co_return;
            std::array<std::byte, 64> got{};
            const auto count = co_await stream->read_some(got, soon());
            if (!count) co_return;
            const BufferSlice echo = BufferSlice::copy_of(ByteView(got).first(*count));
            (void)co_await stream->write(echo, soon());
            stream->close();
        });
        const Endpoint at = to.value_or(listener.local());
        auto stream = co_await world_.network().connect(at, std::move(client), soon());
        if (stream) {
            const Status sent = co_await (*stream)->write(BufferSlice::copy_of("hello"), soon());
            std::array<std::byte, 5> got{};
            result.client = co_await read_exactly(**stream, got, soon());
            if (result.client) {
                EXPECT_EQ(as_text(got), "hello");
                const auto end = co_await (*stream)->read_some(got, soon());
                EXPECT_EQ(end.error().code(), ErrorCode::kEndOfStream);
            }
            (*stream)->close();
        } else {
            result.client = fail(stream.error());
        }
        co_await group.join();
        co_return result;
    }
    // Much at once in both directions, from memory and from a file.
    Task<void> send_both_ways() {
        const auto listener = co_await listen(seoul("server"));
        std::unique_ptr<Stream> server;
        runtime::TaskGroup accepting(world_);
        accepting.spawn([&]() -> Task<void> {
            server = *co_await listener->accept();
            EXPECT_TRUE(co_await world_.network().handshake(*server, soon()));
        });
        auto client = co_await world_.network().connect(listener->local(), seoul("client"), soon());
        EXPECT_TRUE(client);
        co_await accepting.join();
        const std::string shard = std::to_string(runtime::this_shard());
        runtime::TaskGroup back(world_);
        back.spawn([&]() -> Task<void> {
            co_await expect_stretches(world_, path("back" + shard), **client, *server);
        });
        co_await expect_stretches(world_, path("stored" + shard), *server, **client);
        co_await back.join();
    }
    static void expect_refusal(const Status& status, const std::vector<std::string>& words) {
        ASSERT_FALSE(status);
        EXPECT_EQ(status.error().code(), ErrorCode::kTlsFailed) << status.error().to_string();
        EXPECT_THAT(status.error().detail(), HasSubstr("TLS domain 'seoul', peer 127.0.0.1:"));
        for (const std::string& word : words) {
            EXPECT_THAT(status.error().detail(), HasSubstr(word));
        }
    }

    Credential seoul_;
    Credential busan_;
};

}  // namespace sealane::asio_runtime
