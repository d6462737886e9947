#include "broker/config/ignored_effects.hpp"

#include <algorithm>
#include <array>

namespace sealane::broker {
namespace {

struct IgnoredEffect {
    std::string_view prefix;
    std::string_view effect;
};

constexpr auto kIgnoredEffects = std::to_array<IgnoredEffect>({
    {"controlled.shutdown.enable", "a broker always hands over its leaderships when it stops"},
    {"controller.quota.window.", "quotas always have 11 windows of 1 s"},
    {"quota.window.", "quotas always have 11 windows of 1 s"},
    {"delegation.token.", "clients cannot get or use delegation tokens"},
    {"errors.deadletterqueue.", "share groups have no dead-letter topics"},
    {"group.share.",
     "share groups are assigned at once by the assignor simple, and stored by the group coordinator"
    },
    {"group.consumer.assignment.interval.ms", "assignments are computed at once"},
    {"group.coordinator.rebalance.protocols",
     "classic, consumer and share groups are served, and no others; the feature levels "
     "group.version=0 and share.version=0 turn the last two off"},
    {"group.streams.", "Kafka Streams must use group.protocol=classic"},
    {"log.flush.interval.", "sealane.flush decides when data is synced"},
    {"max.connection.creation.rate",
     "it limits no connections; set the quota connection_creation_rate instead"},
    {"max.connections.per.ip.overrides",
     "max.connections.per.ip applies to every address; use a DENY ACL or a firewall to block one"},
    {"max.request.partition.size.limit",
     "a page of DescribeTopicPartitions has up to 2000 partitions"},
    {"offsets.commit.timeout.ms", "an offset commit times out after 5 s"},
    {"sasl.client.callback.handler.class", "nodes log in without this Java class"},
    {"sasl.login.callback.handler.class", "nodes log in without this Java class"},
    {"sasl.login.class", "nodes log in without this Java class"},
    {"sasl.oauthbearer.jwt.retriever.class", "nodes log in without this Java class"},
    {"sasl.jaas.config", "only listener.name.NAME.MECHANISM.sasl.jaas.config defines users"},
    {"sasl.oauthbearer.allow.unverified.", "the issuer and audience of a token are always verified"
    },
    {"sasl.oauthbearer.jwt.validator.class",
     "this Java class does not check tokens; each one with a valid signature, issuer, audience and "
     "expiry is accepted"},
    {"sasl.server.callback.handler.class", "this Java class does not check logins"},
    {"security.providers", "TLS uses OpenSSL, not this Java provider"},
    {"ssl.provider", "TLS uses OpenSSL, not this Java provider"},
    {"ssl.protocol", "ssl.enabled.protocols alone selects the TLS versions"},
    {"ssl.trustmanager.algorithm", "certificates are verified only against the trust store"},
    {"telemetry.max.bytes", "clients cannot push their metrics"},
    {"transaction.partition.verification.enable", "transactional writes are always verified"},
    {"transaction.two.phase.commit.enable", "producers cannot use two-phase commit"},
});

}  // namespace

std::string_view effect_of_ignoring(std::string_view key) {
    constexpr std::string_view kOfListener = "listener.name.";
    if (key.starts_with(kOfListener)) key.remove_prefix(key.find('.', kOfListener.size()) + 1);
    const auto found = std::ranges::find_if(kIgnoredEffects, [key](const IgnoredEffect& one) {
        return key.starts_with(one.prefix);
    });
    return found == kIgnoredEffects.end() ? std::string_view() : found->effect;
}

}  // namespace sealane::broker
