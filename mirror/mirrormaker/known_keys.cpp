#include "mirror/mirrormaker/known_keys.hpp"

#include "common/base/text.hpp"
#include "common/config/problems.hpp"
#include "common/config/scalar.hpp"

#include <algorithm>
#include <array>
#include <ranges>

namespace sealane::mirror::mirrormaker {
namespace {

// Every list of keys in this file holds globs that are separated by spaces.
struct HarmlessKeys {
    std::string_view reason;
    std::string_view keys;
};

constexpr auto kHarmlessKeys = std::to_array<HarmlessKeys>({
    {"the mirror notices changes within seconds",
     "refresh.topics.interval.seconds refresh.groups.interval.seconds "
     "sync.topic.configs.interval.seconds sync.topic.acls.interval.seconds "
     "sync.group.offsets.interval.seconds"},
    {"the mirror emits no heartbeats; /status and the metrics report lag",
     "emit.heartbeats.enabled emit.heartbeats.interval.seconds heartbeats.topic.* "
     "heartbeats.replication.enabled"},
    {"the mirror writes no checkpoints; sync.group.offsets.enabled=true commits group offsets at "
     "the target",
     "emit.checkpoints.enabled emit.checkpoints.interval.seconds checkpoints.topic.*"},
    {"the link stores its positions in its own topic at the target",
     "emit.offset-syncs.enabled offset-syncs.topic.* offset.lag.max offset.flush.* "
     "offset.storage.partitions offset.storage.replication.factor "
     "internal.topics.automatic.creation.enable"},
    {"the mirror always writes each record exactly once, with acks=all",
     "exactly.once.source.support exactly.once.support transaction.* transactional.id acks "
     "enable.idempotence"},
    {"the mirror replicates only committed records", "isolation.level"},
    {"the mirror never skips a record; it stops the partition and reports the cause",
     "errors.tolerance errors.retry.* errors.log.*"},
    {"records keep their partition and their compression",
     "compression.type compression.*.level partitioner.*"},
    {"the mirror creates topics with the source's partitions and settings",
     "topic.creation.* allow.auto.create.topics"},
    {"the mirror always alters settings incrementally", "use.incremental.alter.configs"},
    {"one process replicates all partitions", "tasks.max tasks.max.enforce"},
    {"the mirror serves Prometheus metrics at sealane.admin.address",
     "metric.reporters metric.names.formats metrics.* enable.metrics.push auto.include.jmx.reporter"
    },
    {"the mirror does not run on Kafka Connect",
     "access.control.* config.action.reload config.providers.*.param.* config.storage.* "
     "connect.protocol connector.class connector.client.config.override.policy dedicated.mode.* "
     "group.id inter.worker.* listeners listeners.* name plugin.* *.plugin.version "
     "rebalance.timeout.ms response.http.* rest.* scheduled.rebalance.max.delay.ms "
     "ssl.client.auth status.storage.* task.shutdown.graceful.timeout.ms topic.tracking.* worker.*"
    },
    {"the mirror copies keys, values and headers as bytes",
     "key.converter.* value.converter.* header.converter.* internal.*.converter* *.serializer "
     "*.deserializer"},
    {"the mirror negotiates TLS 1.3, or TLS 1.2 with ECDHE and an AEAD cipher",
     "ssl.cipher.suites ssl.enabled.protocols ssl.protocol ssl.provider ssl.keymanager.algorithm "
     "ssl.trustmanager.algorithm ssl.secure.random.implementation"},
    {"the mirror gets and renews Kerberos tickets and OAuth tokens by itself",
     "sasl.kerberos.* sasl.oauthbearer.* sasl.login.refresh.* sasl.login.retry.* "
     "sasl.login.*.timeout.ms"},
    {"the mirror fetches from partition leaders", "client.rack"},
    {"the mirror does not consume as a member of a group",
     "auto.commit.interval.ms enable.auto.commit exclude.internal.topics group.instance.id "
     "group.protocol group.remote.assignor heartbeat.interval.ms max.poll.* session.timeout.ms "
     "partition.assignment.strategy share.* internal.throw.on.fetch.stable.offset.unsupported"},
    {"it tunes a Java client, and the mirror tunes its own",
     "batch.size bootstrap.controllers bootstrap.resolve.timeout.ms buffer.memory "
     "buffer.memory.allocation.strategy check.crcs client.dns.lookup "
     "connections.max.idle.ms default.api.timeout.ms delivery.timeout.ms fetch.* linger.ms "
     "max.block.ms max.in.flight.requests.per.connection max.partition.fetch.bytes "
     "max.request.size metadata.* poll.timeout.ms receive.buffer.bytes reconnect.backoff.* "
     "request.timeout.ms retries retry.backoff.* send.buffer.bytes socket.connection.* timeout.ms"},
});

constexpr std::string_view kConnectorKeys =
    "topics topics.exclude topics.blacklist groups groups.exclude groups.blacklist "
    "config.properties.exclude config.properties.blacklist source.cluster.alias "
    "target.cluster.alias replication.factor replication.policy.class replication.policy.separator "
    "replication.policy.internal.topic.separator.enabled refresh.topics.enabled "
    "refresh.groups.enabled sync.topic.configs.enabled sync.topic.acls.enabled "
    "sync.group.offsets.enabled topic.filter.class group.filter.class config.property.filter.class "
    "forwarding.admin.class transforms predicates key.converter value.converter header.converter "
    "offsets.storage.topic sealane.on.existing.records";
// These are harmless unless they turn something off.
constexpr std::string_view kSwitchingKeys =
    "*.interval.seconds emit.checkpoints.enabled emit.offset-syncs.enabled";
constexpr std::string_view kOtherKeys =
    "clusters enabled use.defaults.from offset.storage.topic config.providers transforms.* "
    "predicates.* sealane.admin.address sealane.data.dir sealane.secrets.dir "
    "bootstrap.servers client.id auto.offset.reset interceptor.classes security.protocol "
    "security.providers sasl.mechanism sasl.jaas.config sasl.client.callback.handler.class "
    "sasl.login.callback.handler.class sasl.login.class ssl.engine.factory.class "
    "ssl.endpoint.identification.algorithm ssl.key.password ssl.keystore.certificate.chain "
    "ssl.keystore.key ssl.keystore.location ssl.keystore.password ssl.keystore.type "
    "ssl.truststore.certificates ssl.truststore.location ssl.truststore.password "
    "ssl.truststore.type";

auto keys_in(std::string_view list) {
    return list | std::views::split(' ') |
           std::views::transform([](auto word) { return std::string_view(word); });
}

bool lists_key(std::string_view list, std::string_view key) {
    return std::ranges::any_of(keys_in(list), [key](std::string_view glob) {
        return config::glob_matches(glob, key);
    });
}

std::string_view without_client_prefix(std::string_view name) {
    for (const std::string_view prefix :
         {"source.", "target.", "cluster.", "consumer.", "producer.", "admin.", "override."})
        if (name.starts_with(prefix) && !is_known_key(name)) name.remove_prefix(prefix.size());
    return name;
}

}  // namespace

std::string_view why_harmless(std::string_view key) {
    for (const HarmlessKeys& row : kHarmlessKeys)
        if (lists_key(row.keys, key)) return row.reason;
    return {};
}

bool is_known_key(std::string_view key) {
    return lists_key(kConnectorKeys, key) || lists_key(kOtherKeys, key) ||
           !why_harmless(key).empty();
}

bool is_inherited_by_connectors(std::string_view key) {
    return lists_key(kConnectorKeys, key) || (lists_key(kSwitchingKeys, key) && is_known_key(key));
}

std::string why_ignored(std::string_view name) {
    const std::string_view key = without_client_prefix(name);
    if (const std::string_view reason = why_harmless(key); !reason.empty())
        return concat("ignored: ", reason);
    if (key == "groups" || key.starts_with("groups.") || key == "refresh.groups.enabled")
        return "ignored: no flow that it applies to sets sync.group.offsets.enabled=true";
    if (is_known_key(key))
        return "ignored: it does not affect what MirrorMaker replicates either, because it is "
               "overridden, not needed, or not read at this level";
    std::vector<std::string_view> candidates;
    for (const std::string_view list : {kConnectorKeys, kOtherKeys})
        for (const std::string_view known : keys_in(list)) candidates.push_back(known);
    const std::string meant = config::nearest(key, candidates);
    return concat(
        "ignored: MirrorMaker does not know this key either",
        meant.empty() ? "" : "; did you mean '" + meant + "'?"
    );
}

}  // namespace sealane::mirror::mirrormaker
