#include "broker/config/kafka_only.hpp"

#include <algorithm>
#include <array>

namespace sealane::broker {

namespace {

// A name that ends with a dot stands for all that begin with it.
bool covers(std::string_view name, std::string_view key) {
    return name.ends_with('.') ? key.starts_with(name) : key == name;
}

constexpr auto kWithoutMeaning = std::to_array<std::string_view>({
    // Threads, buffers and the rhythm of background work.
    "add.partitions.to.txn.",
    "background.threads",
    "delete.records.purgatory.purge.interval.requests",
    "fetch.purgatory.purge.interval.requests",
    "internal.",
    "log.cleaner.io.buffer.load.factor",
    "log.cleaner.io.buffer.size",
    "log.cleaner.threads",
    "log.dir.failure.timeout.ms",
    "log.flush.",
    "log.initial.task.delay.ms",
    "max.request.partition.size.limit",
    "num.io.threads",
    "num.network.threads",
    "num.recovery.threads.per.data.dir",
    "num.replica.alter.log.dirs.threads",
    "num.replica.fetchers",
    "offsets.commit.timeout.ms",
    "offsets.load.buffer.size",
    "offsets.retention.check.interval.ms",
    "offsets.topic.compression.codec",
    "producer.id.expiration.check.interval.ms",
    "producer.purgatory.purge.interval.requests",
    "queued.max.requests",
    "replica.fetch.backoff.ms",
    "replica.fetch.min.bytes",
    "replica.high.watermark.checkpoint.interval.ms",
    "replica.socket.",
    "request.timeout.ms",
    "socket.connection.setup.",
    "socket.listen.backlog.size",
    "socket.receive.buffer.bytes",
    "socket.send.buffer.bytes",
    "transaction.abort.timed.out.transaction.cleanup.interval.ms",
    "transaction.partition.verification.enable",
    "transaction.remove.expired.transaction.cleanup.interval.ms",
    "transaction.state.log.load.buffer.size",
    // The quorum and the metadata log.
    "controlled.shutdown.",
    "controller.",
    "early.start.listeners",
    "initial.broker.registration.timeout.ms",
    "metadata.",
    "server.max.startup.time.ms",
    "unclean.leader.election.interval.ms",
    "unstable.",
    // Quotas and metrics.
    "alter.log.dirs.replication.quota.",
    "connection_creation_rate",
    "consumer_byte_rate",
    "controller_mutation_rate",
    "kafka.metrics.",
    "max.connection.creation.rate",
    "max.connections.per.ip.overrides",
    "metric.reporters",
    "metrics.",
    "producer_byte_rate",
    "quota.window.",
    "replication.quota.",
    "request_percentage",
    "telemetry.max.bytes",
    // What there is not: storage plugins, dead-letter topics, a share coordinator, groups of
    // Streams' own protocol, tokens of Kafka.
    "delegation.token.",
    "errors.deadletterqueue.",
    "follower.fetch.last.tiered.offset.enable",
    "group.share.",
    "group.streams.",
    "log.local.",
    "log.remote.",
    "remote.",
    "share.",
    "transaction.two.phase.commit.enable",
    // Kerberos, logins at identity providers, and Java's TLS machinery.
    "config.providers.",
    "sasl.kerberos.",
    "sasl.login.",
    "sasl.oauthbearer.allow.unverified.",
    "sasl.oauthbearer.assertion.",
    "sasl.oauthbearer.client.credentials.",
    "sasl.oauthbearer.jwks.endpoint.retry.",
    "sasl.oauthbearer.scope",
    "sasl.oauthbearer.scope.claim.name",
    "sasl.oauthbearer.token.endpoint.url",
    "ssl.allow.",
    "ssl.keymanager.algorithm",
    "ssl.protocol",
    "ssl.secure.random.implementation",
    "ssl.trustmanager.algorithm",
    // The coordinator of groups.
    "group.consumer.",
    "group.coordinator.",
    // Of Kafka before 4.
    "broker.id.generation.enable",
    "inter.broker.protocol.version",
    "log.message.",
    "reserved.broker.max.id",
});

struct Promise {
    std::string_view key;
    std::string_view harmless;  // the value that asks for nothing
    std::string_view why;
};

constexpr std::string_view kJava = "it names a Java class, which cannot run here";
constexpr auto kPromises = std::to_array<Promise>({
    {"alter.config.policy.class.name", "", kJava},
    {"client.quota.callback.class", "", kJava},
    {"create.topic.policy.class.name",
     "",
     "it names a Java class, which cannot run here; use sealane.topic.max.partitions and the other "
     "limits on topics"},
    {"listener.name.",
     "",
     "listeners with settings of their own are written in YAML, as a list below 'listeners'"},
    {"principal.builder.class",
     "org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder",
     kJava},
    {"sealane.broker.drain", "false", "set it at run time, for the broker that shall be drained"},
    {"sealane.log.cleanup.paused", "false", "set it at run time, for all brokers"},
    {"ssl.cipher.suites", "", "the ciphers are chosen by this broker: take the line out"},
    {"ssl.engine.factory.class", "", kJava},
    {"zookeeper.connect",
     "",
     "there is no ZooKeeper: take it out, and name the brokers of a cluster with "
     "controller.quorum.voters=ID@HOST:PORT,..."},
});

}  // namespace

bool has_no_meaning_here(std::string_view key) {
    return std::ranges::any_of(kWithoutMeaning, [key](auto name) { return covers(name, key); }) ||
           std::ranges::any_of(kPromises, [key](const auto& row) { return covers(row.key, key); });
}

std::optional<std::string> promise_not_kept(std::string_view key, std::string_view value) {
    for (const Promise& row : kPromises) {
        if (!covers(row.key, key) || value.empty() || value == row.harmless) continue;
        return std::string(row.why);
    }
    return std::nullopt;
}

}  // namespace sealane::broker
