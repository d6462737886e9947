// A link whose halves run on two hosts, each in its own domain: they meet over the network.
#include "mirror/transport/link_door.hpp"
#include "tests/unit/mirror/app/link_bench.hpp"

namespace sealane::mirror {
namespace {

using runtime::Task;
using testing::LinkBench;

const runtime::Endpoint kDoor{.host = "mirror", .port = 9790, .unix_path = {}};

// One half, and who its process is to others: the simulated network takes the certificate's path
// for its subject.
MirrorConfig one_half(MirrorConfig config, HalfRole role, std::string me, std::string peer) {
    std::erase_if(config.halves, [role](const HalfConfig& half) { return half.role != role; });
    LinkAccess access;
    access.tls.certificate_file = std::move(me);
    HalfConfig& half = config.halves.front();
    half.peer = "User:CN=" + peer;
    half.socket = {};
    if (role == HalfRole::kConsumer) access.address = kDoor;
    if (role == HalfRole::kProducer) half.socket = kDoor;
    config.links = std::move(access);
    return config;
}

class FarHalves : public ::testing::Test {
 protected:
    FarHalves() : bench_(LinkKind::kAggregate), both_(bench_.mirror_config()) {
        bench_.mirror().crash();
        bench_.mirror_config() = one_half(both_, HalfRole::kConsumer, "seoul", "korea");
        bench_.mirror().start();
    }
    void connect_as(std::string me, std::string expected = "seoul") {
        bench_.mirror_config() =
            one_half(both_, HalfRole::kProducer, std::move(me), std::move(expected));
        bench_.second().start();
    }
    void expect_refusal(const std::string& words) {
        bench_.run([&words](LinkBench& b) -> Task<void> {
            EXPECT_TRUE(co_await b.eventually([&] {
                return LinkBench::status_of(b.second()).cause.contains(words);
            })) << LinkBench::status_of(b.second()).cause;
            EXPECT_FALSE(b.mirror().failed());
        });
    }
    LinkBench bench_;
    MirrorConfig both_;
};

TEST_F(FarHalves, CarryAsIfTheyWereOne) {
    connect_as("korea");
    bench_.run([](LinkBench& b) -> Task<void> {
        co_await b.create("source", "log", 1);
        EXPECT_TRUE(co_await b.produce("source", kLog0, "a", 30));
        EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0))
            << LinkBench::status_of(b.second()).cause;
        // Either may go away and come back.
        b.crash_soon(b.second(), 0ms, 5s);
        EXPECT_TRUE(co_await b.produce("source", kLog0, "b", 30));
        EXPECT_TRUE(co_await b.target_equals_source(kLog0, kLog0))
            << LinkBench::status_of(b.second()).cause;
        EXPECT_EQ((co_await b.read("target", kLog0)).size(), 60U);
    });
}

TEST_F(FarHalves, SilentConnectionsDoNotKeepThePeerOut) {
    bench_.run([this](LinkBench& b) -> Task<void> {
        runtime::World& world = b.cluster("source").world();
        runtime::TaskGroup silent(world);
        for (std::size_t i = 0; i < LinkDoor::kMostWaiting + 20; ++i) {
            silent.spawn([&]() -> Task<void> {
                while (co_await silent.sleep(10ms)) {
                    const auto stream =
                        co_await world.network().connect(kDoor, runtime::TlsIdentity{}, b.soon());
                    std::array<std::byte, 1> none{};
                    if (stream) (void)co_await (*stream)->read_some(none, b.soon());
                }
            });
        }
        co_await b.sleep(1s);
        b.simulator().schedule(b.simulator().now(), [this] { connect_as("korea"); });
        co_await b.sleep(2s);
        EXPECT_TRUE(LinkBench::status_of(b.second()).connected);
        co_await silent.stop_and_join();
    });
}

TEST_F(FarHalves, NobodyElseMayHaveALink) {
    connect_as("spy");
    expect_refusal("link link is for User:CN=korea, not for User:CN=spy");
}

TEST_F(FarHalves, NobodyElseMayBeTheSource) {
    connect_as("korea", "busan");
    expect_refusal("mirror:9790 is User:CN=seoul, not User:CN=busan");
}

TEST_F(FarHalves, ALinkThatDoesNotBeginThereIsNamed) {
    both_.halves.back().link = "other";
    connect_as("korea");
    expect_refusal("no link other begins here");
}

}  // namespace
}  // namespace sealane::mirror
