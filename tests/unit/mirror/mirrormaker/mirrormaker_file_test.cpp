// tests/interop/mirror_maker_files compares these rules with MirrorMaker itself.
#include "mirror/app/config_file.hpp"
#include "mirror/link/name_filter.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace sealane::mirror {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

constexpr std::string_view kGood = R"(# as in MirrorMaker's own example
clusters = east, west
east.bootstrap.servers = e1:9092, e2:9092
west.bootstrap.servers = w1:9092
west.security.protocol = SASL_SSL
west.sasl.mechanism = SCRAM-SHA-512
west.sasl.jaas.config = org.apache.kafka.common.security.scram.ScramLoginModule required \
    username="mirror" password="a \\"b\\" c";

east->west.enabled = true
east->west.topics = orders, logs\\..*
west->east.enabled = false
replication.factor=3
)";

MirrorConfig read(const std::string& text) {
    const auto config = parse_config(text, "mm2.properties");
    EXPECT_TRUE(config) << config.error().detail();
    return config ? *config : MirrorConfig{};
}
std::string trouble(const std::string& more) {
    const auto config = parse_config(std::string(kGood) + more, "mm2.properties");
    return config ? "" : config.error().detail();
}

TEST(MirrorMakerFile, ReadsOAuthClientCredentials) {
    const std::string oauth = R"(east.security.protocol = SASL_SSL
east.sasl.mechanism = OAUTHBEARER
east.sasl.login.callback.handler.class = \
    org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler
east.sasl.jaas.config = m required clientId="me" clientSecret="s" extension_logicalCluster="lkc";
east.sasl.oauthbearer.token.endpoint.url = )";
    const MirrorConfig config = read(std::string(kGood) + oauth + "https://login.example/token");
    ASSERT_EQ(config.clusters.size(), 2U);
    const config::TokenAccess expected{
        {{"logicalCluster", "lkc"}}, "https://login.example/token", "me"
    };
    EXPECT_EQ(config.clusters[0].tokens, expected);
    EXPECT_EQ(config.clusters[0].sasl->secret, "s");
    EXPECT_TRUE(trouble(oauth + "http://login.example/token").contains("must be an https URL"));
}

TEST(MirrorMakerFile, ReadsAKerberosLogin) {
    const MirrorConfig config = read(std::string(kGood) + R"(east.security.protocol = SASL_PLAINTEXT
east.sasl.kerberos.service.name = broker
east.sasl.kerberos.ticket.renew.jitter = 0.1
east.sasl.jaas.config = m required useKeyTab=true keyTab="/etc/mm.keytab" principal="mm@CORP";
)");
    ASSERT_EQ(config.clusters.size(), 2U);
    const client::SaslOptions& sasl = config.clusters[0].sasl.value();
    EXPECT_EQ(sasl.mechanism, client::SaslMechanism::kGssapi);
    EXPECT_EQ(sasl.user, "mm@CORP");
    EXPECT_EQ(sasl.secret_file, "/etc/mm.keytab");
    EXPECT_EQ(sasl.kerberos_service, "broker");
}

TEST(MirrorMakerFile, BecomesBothHalvesOfEachEnabledLink) {
    const MirrorConfig config = read(std::string(kGood));
    ASSERT_EQ(config.clusters.size(), 2U);
    EXPECT_EQ(config.clusters[0].bootstrap.size(), 2U);
    EXPECT_FALSE(config.clusters[0].tls);
    EXPECT_EQ(config.clusters[1].tls->ca_file, "/etc/ssl/certs/ca-certificates.crt");
    EXPECT_EQ(config.clusters[1].sasl->user, "mirror");
    EXPECT_EQ(config.clusters[1].sasl->secret, R"(a "b" c)");
    ASSERT_EQ(config.halves.size(), 2U);
    const HalfConfig& half = config.halves[1];
    EXPECT_EQ(half.link, "east->west");
    EXPECT_EQ(half.role, HalfRole::kProducer);
    EXPECT_EQ(half.cluster, "west");
    EXPECT_EQ(config.halves[0].socket, half.socket);
    EXPECT_EQ(half.kind, LinkKind::kAggregate);
    EXPECT_EQ(half.target_topic, "east.{topic}");
    EXPECT_THAT(half.topics_include, ElementsAre("orders", "logs.*"));
    EXPECT_THAT(half.topics_exclude, Contains("west.*"));  // came from there
    EXPECT_THAT(half.topics_exclude, Contains("*.replica"));
    EXPECT_THAT(half.groups_include, IsEmpty());
    EXPECT_EQ(half.begin.mirrormaker->offsets_topic, "mm2-offsets.east.internal");
    EXPECT_FALSE(half.begin.mirrormaker->is_certain);
    EXPECT_TRUE(half.begin.stops_at_existing_records);
    EXPECT_EQ(half.topic_policy.replication_factor, 3);
    EXPECT_THAT(config.notes, IsEmpty());
}

TEST(MirrorMakerFile, NotesPatternsThatAreLikelyMistakes) {
    const auto notes = [](const std::string& list) {
        return read(std::string(kGood) + "east->west.topics.exclude = " + list + "\n").notes;
    };
    EXPECT_THAT(notes("orders # only these"), ElementsAre(HasSubstr("# begins a comment only")));
    EXPECT_THAT(notes("a, orders*"), ElementsAre(HasSubstr("in orders*, * repeats only")));
    EXPECT_THAT(notes("orders.*, v[0-9]*"), IsEmpty());
}

TEST(MirrorMakerFile, WhatIsSaidForALinkGoesBeforeWhatIsSaidForAll) {
    const MirrorConfig config = read(
        std::string(kGood) +
        "topics.exclude=secret\neast->west.topics.exclude=private\n"
        "sync.group.offsets.enabled=true\ngroups=app-.*\n"
        "replication.policy.class=org.apache.kafka.connect.mirror.IdentityReplicationPolicy\n"
        "east.consumer.auto.offset.reset=latest\noffset.storage.topic=connect-offsets\n"
        "sealane.data.dir=/data\nsealane.admin.address=127.0.0.1:9650\n"
    );
    const HalfConfig& half = config.halves.at(1);
    EXPECT_THAT(half.topics_exclude, Contains("private"));
    EXPECT_THAT(half.topics_exclude, testing::Not(Contains("secret")));
    EXPECT_THAT(half.groups_include, ElementsAre("app-*"));
    EXPECT_EQ(half.target_topic, "{topic}");
    EXPECT_EQ(half.begin.place, BeginAt::Place::kLatest);
    EXPECT_EQ(half.begin.mirrormaker->offsets_topic, "connect-offsets");
    EXPECT_EQ(config.data_dir, "/data");
    EXPECT_EQ(config.admin_address->port, 9650);
    EXPECT_THAT(config.notes, ElementsAre(HasSubstr(":14: topics.exclude: ignored: it does not")));
}

TEST(MirrorMakerFile, NamesEachKeyThatDoesNothing) {
    const MirrorConfig config = read(
        std::string(kGood) +
        "east->west.tasks.max=4\neast->west.topic=a\nwest->east.topics=b\n"
        "west.producer.linger.ms=5\n"
    );
    EXPECT_THAT(
        config.notes,
        ElementsAre(
            "mm2.properties:14: east->west.tasks.max: ignored: one process replicates all "
            "partitions",
            HasSubstr("does not know this key either; did you mean 'topics'?"),
            HasSubstr("west->east is not enabled"),
            HasSubstr("it tunes a Java client")
        )
    );
}

// As it stands in files that people have.
TEST(MirrorMakerFile, TakesOddSpellings) {
    const MirrorConfig config = read(R"(
! another kind of comment
enabled = false
clusters: dc1.prod,dc2.prod , lab
dc1.prod.bootstrap.servers = PLAINTEXT://k1:9092,SASL_SSL://k2:9092
  dc2.prod.bootstrap.servers=k3:9092
lab.bootstrap.servers=k4:9092
dc2.prod.security.protocol = sasl_ssl
dc2.prod.sasl.mechanism = PLAIN
dc2.prod.sasl.jaas.config = a.PlainLoginModule required username = 'me' serviceName=x password=se-cret;
dc2.prod.ssl.truststore.type = pem
dc2.prod.ssl.truststore.location = /etc/ca.pem
dc2.prod.ssl.endpoint.identification.algorithm =
dc1.prod->dc2.prod.enabled = True
dc1.prod->dc2.prod.topics = [a-c]\\.log, (eu|us)-.+,
dc1.prod->dc2.prod.tasks.max = 4
dc1.prod->dc2.prod.replication.policy.class = io.strimzi.kafka.connect.mirror.IdentityReplicationPolicy
)");
    ASSERT_EQ(config.halves.size(), 2U);
    EXPECT_EQ(config.halves[0].link, "dc1.prod->dc2.prod");
    EXPECT_THAT(
        config.halves[0].topics_include, ElementsAre("a.log", "b.log", "c.log", "eu-?*", "us-?*")
    );
    EXPECT_EQ(config.halves[1].target_topic, "{topic}");
    EXPECT_EQ(config.clusters[0].bootstrap[1].to_string(), "k2:9092");
    EXPECT_EQ(config.clusters[1].sasl->user, "me");
    EXPECT_EQ(config.clusters[1].sasl->secret, "se-cret");
    EXPECT_EQ(config.clusters[1].tls->ca_file, "/etc/ca.pem");
    EXPECT_FALSE(config.clusters[1].tls->verifies_host_name);
    EXPECT_THAT(
        config.notes,
        ElementsAre(
            HasSubstr(": enabled: ignored"),
            HasSubstr("lab.bootstrap.servers: ignored"),
            HasSubstr("dc1.prod->dc2.prod.tasks.max: ignored")
        )
    );
}

// The first line of each case is the one at fault.
TEST(MirrorMakerFile, RefusesWithItsLineWhatItWouldDoDifferently) {
    const std::pair<const char*, const char*> cases[] = {
        {"west.ssl.truststore.certificates=-----BEGIN", "PEM file"},
        {"west.ssl.keystore.type=PKCS11", "JKS, PKCS12 or PEM"},
        {"west.ssl.engine.factory.class=x.Engine", "does not support this security setting"},
        {"west.sasl.login.callback.handler.class=x.Login", "does not support"},
        {"west.sasl.mechanism=GSSAPI", "needs a keytab"},
        {"west.sasl.mechanism=DIGEST-MD5", "SCRAM-SHA-512"},
        {"west.producer.sasl.mechanism=PLAIN", "the producer and the admin client"},
        {"east.admin.bootstrap.servers=e3:9092", "the consumer and the admin client"},
        {"east->west.consumer.interceptor.classes=x.Mask", "interceptor"},
        {"east->west.producer.override.interceptor.classes=x.Mask", "interceptor"},
        {"east.consumer.auto.offset.reset=none", "earliest or latest"},
        {"topics.exclude=\"a.*\"", "leave them out"},
        {"east->west.topics=", "replicates nothing"},
        {"east->west.topics=*", "any text is .*"},
        {"east->west.topics=a{1,3}", "splits the list at every comma"},
        {"east->west.topics=(?!a).*", "lookahead"},
        {"east->west.topics=[a-z&&b]+", "intersection"},
        {"east->west.topics=[[:alpha:]]+", "nested"},
        {"east->west.topics=a++a", "possessive"},
        {"east->west.topics=(?U)a+", "group (?U"},
        {R"(east->west.topics=(a)\\1)", R"(Java's \1)"},
        {"east->west.transforms=x", "lacks transforms.x.type"},
        {"topic.filter.class=x.Filter", "cannot run the Java class"},
        {"east->west.vendor.filter.class=x.Filter", "cannot run the Java class"},
        {"west.key.converter=x.JsonConverter", "ByteArrayConverter"},
        {"replication.policy.class=com.example.Own", "IdentityReplicationPolicy"},
        {"source.cluster.alias=\"\"", "cannot be part of a topic name"},
        {"source.cluster.alias=west\nreplication.policy.class=IdentityReplicationPolicy",
         "replicates none"},
        {"replication.factor=0", "at least 1"},
        {"east->west.use.defaults.from=source", "defaults"},
        {"emit.checkpoints.enabled=false\nsync.group.offsets.enabled=true", "keeps MirrorMaker from"
        },
        {"refresh.groups.enabled=false\nsync.group.offsets.enabled=true", "always discovers"},
        {"east->west.enabled=yes", "neither true nor false"},
        {"east->north.enabled=true", "not in clusters"},
        {"enabled=true\nclusters=east,west,north", "replicate east->north"},
        {"east->west.topics=${env:NONE}\nconfig.providers=env", "cannot resolve"},
        {"sealane.on.existing.records=skip", "stop or append"},
    };
    for (const auto& [lines, words] : cases) {
        const std::string found = trouble(std::string(lines) + "\n");
        EXPECT_THAT(found, HasSubstr("mm2.properties:14:1: ")) << lines;
        EXPECT_THAT(found, HasSubstr(words)) << lines;
    }
    EXPECT_THAT(trouble("east->west.enabled=false\n"), HasSubstr("no link is enabled"));
    EXPECT_THAT(
        trouble("clusters=east,west,north\neast->north.enabled=true\n"),
        HasSubstr("cluster north has no address")
    );
}

HalfConfig link_with(const std::string& more) {
    const MirrorConfig config = read(std::string(kGood) + "east->west.topics=.*\n" + more);
    return config.halves.empty() ? HalfConfig{} : config.halves.back();
}

// The name at the target, or nothing if the topic is not replicated.
std::string copy_of(const HalfConfig& half, const std::string& topic) {
    const bool is_taken = NameFilter(half.topics_include, half.topics_exclude).takes(topic);
    return is_taken ? half.target_topic_of(topic) : "";
}

TEST(MirrorMakerFile, NamesAndSkipsTopicsAsTheReplicationPolicyDoes) {
    const char* const identity =
        "replication.policy.class=org.apache.kafka.connect.mirror.IdentityReplicationPolicy";
    const std::array<const char*, 3> cases[] = {
        {"", "bills-internal", "east.bills-internal"},
        {"", "bills.internal", "east.bills.internal"},
        {"topics.exclude=", "mm2-offsets.north.internal", ""},
        {"topics.exclude=", "north.checkpoints.internal", ""},
        {"topics.blacklist=x", "bills-internal", ""},
        {"", "north.west.bills", ""},
        {"", "north.west", "east.north.west"},
        {"source.cluster.alias=north", "bills", "north.bills"},
        {"target.cluster.alias=south", "west.bills", "east.west.bills"},
        {"replication.policy.separator=_", "west_bills", ""},
        {"replication.policy.separator=", "midwest-bills", "eastmidwest-bills"},
        {"replication.policy.separator=\nsource.cluster.alias=", "bills", "bills"},
        {identity, "west.bills", "west.bills"},
        {identity, "heartbeats", "east.heartbeats"},
        {identity, "west.heartbeats", ""},
        {R"(east->west.topics=a\\d{2}, (?i)b)", "a12", "east.a12"},
        {R"(east->west.topics=a\\d{2}, (?i)b)", "a123", ""},
        {R"(east->west.topics=a\\d{2}, (?i)b, c)", "C", "east.C"},
    };
    for (const auto& [lines, topic, copy] : cases)
        EXPECT_EQ(copy_of(link_with(std::string(lines) + "\n"), topic), copy)
            << lines << " " << topic;
}

TEST(MirrorMakerFile, SaysWhichSettingsAndTopicsFollow) {
    EXPECT_TRUE(link_with("").topic_policy.sync);
    EXPECT_TRUE(link_with("").topic_policy.follow_retention);
    EXPECT_TRUE(link_with("").topic_policy.excludes("min.insync.replicas"));
    EXPECT_FALSE(link_with("sync.topic.configs.enabled=false\n").topic_policy.sync);
    EXPECT_FALSE(link_with("sync.topic.configs.interval.seconds=-1\n").topic_policy.sync);
    EXPECT_FALSE(link_with("replication.policy.separator=\n").topic_policy.sync);
    EXPECT_THAT(
        link_with("config.properties.exclude=retention.\\\\w+\n").topic_policy.exclude,
        ElementsAre("retention.bytes", "retention.ms")
    );
    EXPECT_FALSE(link_with("refresh.topics.enabled=false\n").discovers_topics);
    EXPECT_FALSE(link_with("sealane.on.existing.records=append\n").begin.stops_at_existing_records);
    const HalfConfig aliased = link_with("source.cluster.alias=north\n");
    EXPECT_EQ(aliased.link, "east->west");
    EXPECT_EQ(
        aliased.begin.mirrormaker, (MirrorMakerBefore{"north", "mm2-offsets.east.internal", false})
    );
}

TEST(MirrorMakerFile, GivesEachClientItsOwnIdAndStores) {
    const MirrorConfig config = read(
        std::string(kGood) +
        "west->east.enabled=true\neast.consumer.client.id=reader\neast.producer.client.id=writer\n"
        "ssl.truststore.location=t.jks\nssl.truststore.password=a\n"
        "west.ssl.keystore.location=k.p12\nwest.ssl.keystore.password=b\nwest.ssl.key.password=c\n"
    );
    ASSERT_EQ(config.clusters.size(), 3U);
    EXPECT_EQ(config.clusters[0].client_id, "reader");
    EXPECT_EQ(config.clusters[2].client_id, "writer");
    EXPECT_EQ(config.halves.at(3).cluster, config.clusters[2].name);
    const runtime::TlsIdentity& tls = *config.clusters[1].tls;
    EXPECT_EQ(tls.ca_file + " " + tls.key_file, "t.jks k.p12");
    EXPECT_EQ(tls.trust_store_password + tls.key_store_password + tls.key_password, "abc");
}

TEST(MirrorMakerFile, ResolvesReferencesOnlyIfProvidersAreDeclared) {
    config::ProviderSources sources;
    sources.environment = [](const std::string& name) { return "value of " + name; };
    const std::string text =
        std::string(kGood) + "west.sasl.jaas.config=m required username=u password=\"${env:P}\";\n";
    EXPECT_EQ(parse_config(text, "mm2.properties", sources)->clusters[1].sasl->secret, "${env:P}");
    const auto config = parse_config(
        text +
            "config.providers=env\n"
            "config.providers.env.class=org.apache.kafka.common.config.provider."
            "EnvVarConfigProvider\n",
        "mm2.properties",
        sources
    );
    ASSERT_TRUE(config) << config.error().detail();
    EXPECT_EQ(config->clusters[1].sasl->secret, "value of P");
    EXPECT_THAT(config->notes, IsEmpty());
}

TEST(MirrorMakerFile, FindsLoops) {
    const std::string both = "west->east.enabled=true\neast->west.topics=eu-.*\n";
    const std::string identity = "replication.policy.class=IdentityReplicationPolicy\n";
    EXPECT_EQ(trouble(both), "");
    EXPECT_EQ(trouble(both + identity + "west->east.topics=us-.*\n"), "");
    EXPECT_THAT(
        trouble(both + identity + "west->east.topics=.*-orders\n"),
        HasSubstr(":14:1: west->east.enabled: topic eu-example-orders is replicated in a loop")
    );
    EXPECT_THAT(
        trouble(both + "east->west.topics=.*\nsource.cluster.alias=dc\n"),
        HasSubstr("under a new name in each round")
    );
    // Between Sealane clusters this ring works, so only the target can refuse it.
    const MirrorConfig ring = read(
        "clusters=a,b,c\na.bootstrap.servers=a:1\nb.bootstrap.servers=b:1\nc.bootstrap.servers=c:"
        "1\n"
        "a->b.enabled=true\nb->c.enabled=true\nc->a.enabled=true\n" +
        identity
    );
    EXPECT_THAT(
        ring.notes,
        ElementsAre(
            HasSubstr(":7: c->a.enabled: topic example is replicated in a loop (a->b, b->c, c->a)")
        )
    );
}

constexpr std::string_view kResource = R"(apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaMirrorMaker2
metadata: {name: dr, annotations: {sealane.data.dir: /data}}
spec:
  version: 3.9.0
  replicas: 1
  connectCluster: west
  clusters:
    - alias: east
      bootstrapServers: e1:9093
      tls: {trustedCertificates: [{secretName: east-ca, certificate: ca.crt}]}
      authentication:
        type: scram-sha-512
        username: mirror
        passwordSecret: {secretName: user, password: password}
    - {alias: west, bootstrapServers: "w1:9092"}
  mirrors:
    - sourceCluster: east
      targetCluster: west
      topicsPattern: "bills.*"
      sourceConnector: {config: {topics: other, sync.topic.acls.enabled: "false"}}
      checkpointConnector: {config: {sync.group.offsets.enabled: true}}
)";

std::string trouble_of(std::string_view text, std::string_view old, std::string_view replacement) {
    std::string changed(text);
    changed.replace(changed.find(old), old.size(), replacement);
    const auto config = parse_config(changed, "file");
    return config ? "" : config.error().detail();
}

TEST(StrimziResource, BecomesALinkWithItsSecretsAsFiles) {
    const auto config = parse_config(kResource, "/etc/dr/mm2.yaml");
    ASSERT_TRUE(config) << config.error().detail();
    EXPECT_EQ(config->data_dir, "/data");
    EXPECT_EQ(config->clusters.at(0).tls->ca_file, "/etc/dr/east-ca/ca.crt");
    EXPECT_EQ(config->clusters.at(0).sasl->secret_file, "/etc/dr/user/password");
    const HalfConfig& half = config->halves.at(1);
    EXPECT_EQ(half.link, "east->west");
    EXPECT_EQ(copy_of(half, "bills"), "east.bills");
    EXPECT_EQ(copy_of(half, "bills-internal"), "");  // as in the version that it names
    EXPECT_THAT(half.groups_include, ElementsAre("*"));
    EXPECT_EQ(half.begin.mirrormaker->offsets_topic, "mirrormaker2-cluster-offsets");
    EXPECT_EQ(half.begin.mirrormaker->connector, "east->west.MirrorSourceConnector");
    EXPECT_THAT(
        config->notes, ElementsAre(HasSubstr(":6: replicas: "), HasSubstr(":21: topics: "))
    );
}

TEST(StrimziResource, MayBeTheOnlyItemOfAList) {
    std::string item = "- ";
    for (const char c : kResource) item += c == '\n' ? std::string("\n  ") : std::string(1, c);
    item += "\n";
    const std::string list = "apiVersion: v1\nkind: List\nitems:\n" + item;
    const auto config = parse_config(list, "file");
    ASSERT_TRUE(config) << config.error().detail();
    EXPECT_EQ(config->halves.at(1).link, "east->west");
    EXPECT_EQ(config->data_dir, "/data");
    EXPECT_THAT(trouble_of(list + item, "", ""), HasSubstr("the List has 2 resources"));
}

TEST(StrimziResource, WithoutReplicasSaysThatTheMirrorRuns) {
    std::string text(kResource);
    text[text.find("replicas: 1") + 10] = '0';
    const auto config = parse_config(text, "file");
    ASSERT_TRUE(config) << config.error().detail();
    EXPECT_THAT(config->notes, Contains(HasSubstr("but the mirror replicates")));
}

TEST(StrimziResource, IsRefusedWithTheLine) {
    const std::array<const char*, 3> cases[] = {
        {"topicsPattern", "topicPattern", "file:20:7: topicPattern: the mirror does not know"},
        {"connectCluster: west", "connectCluster: east", "file:19:22: targetCluster: "},
        {"sourceCluster: east", "sourceCluster: north", "file:18:22: sourceCluster: "},
        {"sourceConnector: {", "sourceConnector: {state: paused, ", "file:21:25: state: "},
        {"topics: other", "replication.policy.separator: _", "names target topics differently"},
        {"ca.crt}", "ca.crt}, {secretName: b, certificate: c}", "from one file"},
        {"      bootstrapServers: e1:9093\n", "", "bootstrapServers: this field is required"},
    };
    for (const auto& [old, replacement, words] : cases)
        EXPECT_THAT(trouble_of(kResource, old, replacement), HasSubstr(words));
}

constexpr std::string_view kConnectorKeys = R"(
    "connector.class": "org.apache.kafka.connect.mirror.MirrorSourceConnector",
    "source.cluster.alias": "east",
    "source.cluster.bootstrap.servers": "e1:9092",
    "target.cluster.bootstrap.servers": "w1:9092",
    "topics": "bills")";

TEST(Connectors, AreReadInEachFormThatConnectAndStrimziHave) {
    const std::string keys(kConnectorKeys);
    const std::string created = R"({"name": "copy", "config": {)" + keys + "}}";
    const std::string resource =
        "apiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaConnector\nmetadata: {name: copy}\n"
        "spec: {class: MirrorSourceConnector, config: {" +
        keys.substr(keys.find(',') + 1) + "}}";
    const std::string properties =
        "name=copy\nconnector.class=MirrorSourceConnector\nsource.cluster.alias=east\n"
        "source.cluster.bootstrap.servers=e1:9092\ntarget.cluster.bootstrap.servers=w1:9092\n";
    for (const std::string& text :
         {created,
          "[" + created + "]",
          R"({"copy": {"info": )" + created + "}}",
          R"({"name": "copy",)" + keys + "}",
          resource,
          properties}) {
        const auto config = parse_config(text, "file");
        ASSERT_TRUE(config) << config.error().detail() << text;
        const HalfConfig& half = config->halves.at(1);
        EXPECT_EQ(half.link, "copy");
        EXPECT_EQ(copy_of(half, "bills"), "east.bills");
        EXPECT_EQ(half.begin.mirrormaker->offsets_topic, "connect-offsets");
        EXPECT_THAT(config->notes, IsEmpty());
    }
    EXPECT_THAT(trouble_of(created, "MirrorSource", "FileSource"), HasSubstr("file:2:5: "));
    EXPECT_THAT(
        trouble_of(created, "MirrorSource", "MirrorCheckpoint"), HasSubstr("one JSON list")
    );
    EXPECT_THAT(
        trouble_of(
            created, R"("topics": "bills")", R"("producer.override.bootstrap.servers": "x:1")"
        ),
        HasSubstr("file:6:5: ")
    );
    EXPECT_THAT(trouble_of("[" + created + ",X]", "X", created), HasSubstr("two flows named copy"));
}

}  // namespace
}  // namespace sealane::mirror
