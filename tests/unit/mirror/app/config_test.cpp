#include "mirror/app/config_file.hpp"

#include <gtest/gtest.h>

namespace sealane::mirror {
namespace {

constexpr std::string_view kGood = R"(domain: korea
data.dir: /var/lib/sealane/mirror-korea
admin.address: 127.0.0.1:0
topic.interval.ms: 1000
clusters:
  - name: korea
    bootstrap: ["127.0.0.1:19093"]
    tls: {domain: korea, ca: ca.pem, certificate: c.pem, key: k.pem}
halves:
  - link: seoul->korea
    role: producer
    cluster: korea
    socket: unix:/run/sealane/seoul-korea.sock
    kind: aggregate
    topics: {include: ["*"], exclude: ["__*"]}
    groups: {include: ["*"]}
    queue.bytes: 32MiB
    on.gap: ledger
    group.prefix: "seoul."
)";

std::string with(std::string_view from, std::string_view to) {
    std::string text(kGood);
    text.replace(text.find(from), from.size(), to);
    return text;
}
std::string trouble(const std::string& text) {
    const auto config = parse_config(text, "m.yaml");
    return config ? "" : config.error().detail();
}

TEST(MirrorConfigFile, HalvesOnTwoHostsKnowEachOther) {
    constexpr std::string_view kSocket = "socket: unix:/run/sealane/seoul-korea.sock";
    const std::string far =
        with(kSocket, "socket: mirror.seoul.example:9790\n    peer: User:CN=links,O=seoul");
    EXPECT_NE(trouble(far).find("links.tls"), std::string::npos) << trouble(far);
    const std::string known =
        far + "links: {tls: {domain: korea, ca: peers.pem, certificate: l.pem, key: l.key}}\n";
    EXPECT_EQ(trouble(known), "");
    const std::string open = with(kSocket, "socket: mirror.seoul.example:9790");
    EXPECT_NE(trouble(open).find("name the peer"), std::string::npos) << trouble(open);
    EXPECT_EQ(trouble(with(kSocket, "socket: 127.0.0.1:9790")), "");
}

TEST(MirrorConfigFile, APeersCaMustBeForAPeerThatExists) {
    const std::string far =
        with(
            "socket: unix:/run/sealane/seoul-korea.sock", "socket: m:9790\n    peer: User:CN=seoul"
        ) +
        "links: {tls: {domain: korea, ca: peers.pem, certificate: l.pem, key: l.key}}\npeers:\n";
    const std::string entry = "  - {principal: 'User:CN=seoul', ca: seoul.pem}\n";
    EXPECT_EQ(
        parse_config(far + entry, "m.yaml").value().peer_trust("User:CN=seoul")->ca_file,
        "seoul.pem"
    );
    EXPECT_TRUE(trouble(far + entry + entry).contains("listed twice"));
    EXPECT_TRUE(trouble(far + "  - {principal: 'CN=seoul', ca: seoul.pem}\n")
                    .contains("no half has the peer CN=seoul"));
}

TEST(MirrorConfigFile, AnAddressMapAndAServerNameMustBeWhatTheySay) {
    const auto with_map = [](const std::string& map) {
        return with("    tls:", "    address.map: " + map + "\n    tls:");
    };
    EXPECT_EQ(trouble(with_map("{'b1:9093': '[::1]:1'}")), "");
    EXPECT_TRUE(trouble(with_map("{b1: 'tunnel:1'}")).contains("'b1' is not an address"));
    EXPECT_TRUE(
        trouble(with_map("{'b1:9093': 'tunnel:0'}")).contains("'tunnel:0' is not an address")
    );
    EXPECT_TRUE(
        trouble(with("key: k.pem", "key: k.pem, server.name: 'b1:9093'")).contains("without a port")
    );
}

TEST(MirrorConfigFile, ReadsEverything) {
    const auto config = parse_config(kGood, "m.yaml");
    ASSERT_TRUE(config) << config.error().to_string();
    EXPECT_EQ(config->domain, "korea");
    EXPECT_EQ(config->topic_interval, 1s);
    ASSERT_EQ(config->halves.size(), 1U);
    const HalfConfig& half = config->halves[0];
    EXPECT_EQ(half.role, HalfRole::kProducer);
    EXPECT_EQ(half.kind, LinkKind::kAggregate);
    EXPECT_EQ(half.on_gap, OnGap::kLedger);
    EXPECT_EQ(half.queue_bytes, 32U << 20U);
    EXPECT_EQ(half.socket.unix_path, "/run/sealane/seoul-korea.sock");
    EXPECT_EQ(config->clusters[0].tls->key_file, "k.pem");
}

TEST(MirrorConfigFile, TakesAPasswordInsteadOfACertificate) {
    const std::string text = with(
        "tls: {domain: korea, ca: ca.pem, certificate: c.pem, key: k.pem}",
        "tls: {domain: korea, ca: ca.pem}\n"
        "    sasl: {mechanism: PLAIN, user: mirror, secret.file: secret}"
    );
    const auto config = parse_config(text, "m.yaml");
    ASSERT_TRUE(config) << config.error().to_string();
    EXPECT_EQ(config->clusters[0].tls->certificate_file, "");
    EXPECT_EQ(config->clusters[0].sasl->user, "mirror");
    EXPECT_NE(trouble(with(", key: k.pem", "")).find("go together"), std::string::npos);
}

TEST(MirrorConfigFile, SaysWhereALinkBegins) {
    const auto begin_of = [](const std::string& lines) {
        const auto config = parse_config(with("on.gap: ledger", lines), "m.yaml");
        EXPECT_TRUE(config) << config.error().to_string();
        return config ? config->halves[0].begin : BeginAt{};
    };
    EXPECT_EQ(begin_of("on.gap: ledger").place, BeginAt::Place::kEarliest);
    EXPECT_EQ(begin_of("begin: earliest").place, BeginAt::Place::kEarliest);
    EXPECT_EQ(begin_of("begin: latest").place, BeginAt::Place::kLatest);
    EXPECT_EQ(begin_of("begin: 1970-01-02").time, WallTime{86'400'000});
    EXPECT_EQ(
        begin_of("begin: mirrormaker").mirrormaker->offsets_topic, "mm2-offsets.seoul.internal"
    );
    const BeginAt named = begin_of("begin: mirrormaker\n    mirrormaker.alias: a");
    EXPECT_EQ(named.mirrormaker->alias, "a");
    EXPECT_EQ(named.mirrormaker->offsets_topic, "mm2-offsets.a.internal");
    const std::string connect = "begin: mirrormaker\n    mirrormaker.offsets: connect-offsets";
    EXPECT_EQ(begin_of(connect).mirrormaker->offsets_topic, "connect-offsets");
    EXPECT_NE(
        trouble(with("on.gap: ledger", "begin: newest")).find("write earliest"), std::string::npos
    );
    EXPECT_NE(
        trouble(with("on.gap: ledger", "mirrormaker.alias: a")).find("leave it out"),
        std::string::npos
    );
}

TEST(MirrorConfigFile, ReadsHowALinkShapesItsTopics) {
    const std::string text = std::string(kGood) + R"(    bandwidth: 10MiB/s
    rename: [{from: "prod.*", to: "seoul.*"}]
    replication.factor: 2
    alter.shared.topics: true
    topic.config: {sync: false, exclude: ["segment.*"], override: {retention.ms: -1}}
)";
    const auto config = parse_config(text, "m.yaml");
    ASSERT_TRUE(config) << config.error().to_string();
    const HalfConfig& half = config->halves[0];
    EXPECT_EQ(half.bandwidth, 10 << 20);
    EXPECT_EQ(half.target_topic_of("prod.orders"), "seoul.orders");
    const config::TopicPolicy policy{false, {"segment.*"}, {{"retention.ms", "-1"}}, 2, true};
    EXPECT_EQ(half.topic_policy, policy);
}

TEST(MirrorConfigFile, RefusesShapesThatCannotWork) {
    for (const auto& [lines, words] : std::vector<std::pair<std::string, std::string>>{
             {"bandwidth: 100Mbit/s", "such as 10MiB/s"},
             {"bandwidth: 0", "remove the key"},
             {"replication.factor: 0", "replication.factor"},
             {"topic.config: {exclude: [retention]}", "matches no setting"},
             {"topic.config: {override: {cleanup.policy: [compact]}}", "one plain value"},
             {"rename: [{from: 'a*b*', to: c}]", "at most one *"},
             {"rename: [{from: 'a*', to: '__*'}]", "do not begin with __"},
             {"rename: [{from: a, to: 'b*'}]", "add one to from"},
             {"rename: [{from: 'a*', to: 'b*'}, {from: ab, to: c}]", "never applies"},
             {"rename: [{from: 'a*', to: b}]\n    acls: true", "rename merges topics"},
         }) {
        const std::string found = trouble(with("on.gap: ledger", lines));
        EXPECT_TRUE(found.contains(words)) << lines << ": " << found;
    }
    const std::string misplaced =
        with("role: producer", "role: consumer\n    replication.factor: 2");
    EXPECT_TRUE(trouble(misplaced).contains("move them to the producer half"));
}

TEST(MirrorConfigFile, NamesThePlaceAndTheWayToMend) {
    EXPECT_NE(trouble(with("on.gap", "on.gpa")).find("m.yaml:18"), std::string::npos);
    EXPECT_NE(trouble(with("on.gap", "on.gpa")).find("did you mean 'on.gap'"), std::string::npos);
    EXPECT_NE(trouble(with("role: producer", "role: both")).find("producer"), std::string::npos);
}

TEST(MirrorConfigFile, RefusesWhatCannotWork) {
    EXPECT_NE(trouble(with("cluster: korea", "cluster: tokyo")), "");
    EXPECT_NE(trouble(with("topics: {include: [\"*\"], exclude: [\"__*\"]}", "")), "");
    EXPECT_NE(trouble(with("kind: aggregate", "kind: replica")), "");  // it has a group prefix
    EXPECT_NE(trouble(with("32MiB", "10kB")), "");
    EXPECT_NE(trouble(with("domain: korea\n", "")), "");
}

}  // namespace
}  // namespace sealane::mirror
