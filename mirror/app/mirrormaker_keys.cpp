#include "mirror/app/mirrormaker_keys.hpp"

#include "common/config/problems.hpp"

#include <algorithm>
#include <array>
#include <vector>

namespace sealane::mirror {
namespace {

struct Row {
    std::string_view key;  // or what it begins with, when it ends with a dot
    std::string_view words;
    bool must_be_followed = false;
};

constexpr std::string_view kTakenKeys[] = {
    "bootstrap.servers",
    "clusters",
    "consumer.auto.offset.reset",
    "enabled",
    "groups",
    "groups.exclude",
    "offset.storage.topic",
    "replication.policy.class",
    "replication.policy.separator",
    "sealane.admin.address",
    "sealane.data.dir",
    "security.protocol",
    "sync.group.offsets.enabled",
    "sync.topic.acls.enabled",
    "topics",
    "topics.exclude",
};

constexpr std::string_view kNoConnect = "of no meaning here: there is no Kafka Connect";
constexpr std::string_view kOwnClients = "of no meaning here: the mirror sets its clients itself";
constexpr std::string_view kSettings =
    "of no meaning here: the settings that a reader sees always follow";
constexpr std::string_view kSeenSoon = "of no meaning here: changes are seen within seconds";
constexpr std::string_view kNoHeartbeats =
    "of no meaning here: /status and the metrics tell lag and verdict";
constexpr std::string_view kOwnPositions =
    "of no meaning here: the link keeps positions in a topic of its own";
constexpr std::string_view kNotCarried = "of no use: the link or what it belongs to is not enabled";
constexpr std::string_view kNoPlugins = "the mirror runs no Java classes; leave it out";

// The first that fits holds.
constexpr std::array kRows{
    Row{"config.providers", "write the values themselves, or passwords into this file", true},
    Row{"transforms", kNoPlugins, true},
    Row{"transforms.", kNoPlugins, true},
    Row{"predicates", kNoPlugins, true},
    Row{"predicates.", kNoPlugins, true},
    Row{"topic.filter.class", kNoPlugins, true},
    Row{"group.filter.class", kNoPlugins, true},
    Row{"forwarding.admin.class", kNoPlugins, true},
    Row{"config.property.filter.class", kSettings},
    Row{"config.properties.", kSettings},
    Row{"sync.topic.configs.", kSettings},
    Row{"use.incremental.alter.configs", kSettings},
    Row{"sync.topic.acls.", kSeenSoon},
    Row{"replication.factor", "of no meaning here: new topics have the target's default"},
    Row{"refresh.topics.", kSeenSoon},
    Row{"refresh.groups.", kSeenSoon},
    Row{"sync.group.offsets.interval.seconds", kSeenSoon},
    Row{"emit.heartbeats.", kNoHeartbeats},
    Row{"heartbeats.", kNoHeartbeats},
    Row{"emit.checkpoints.", "of no meaning here: sync.group.offsets.enabled moves the groups"},
    Row{"checkpoints.", "of no meaning here: sync.group.offsets.enabled moves the groups"},
    Row{"emit.offset-syncs.", kOwnPositions},
    Row{"offset-syncs.", kOwnPositions},
    Row{"offset.lag.max", kOwnPositions},
    Row{"replication.policy.", kOwnPositions},
    Row{"exactly.once.source.support", "of no meaning here: each record arrives exactly once"},
    Row{"tasks.max", "of no meaning here: one process carries everything"},
    Row{"groups", "of no use without sync.group.offsets.enabled=true"},
    Row{"groups.", "of no use without sync.group.offsets.enabled=true"},
    Row{"consumer.", kOwnClients},
    Row{"producer.", kOwnClients},
    Row{"admin.", kOwnClients},
    Row{"source.", kOwnClients},
    Row{"target.", kOwnClients},
    Row{"client.", kOwnClients},
    Row{"ssl.endpoint.identification.algorithm",
        "of no meaning here: the name in a certificate is always checked"},
    Row{"ssl.", "of no use: nothing here asks for it"},
    Row{"sasl.", "of no use: nothing here asks for it"},
    Row{"enabled", "of no use: links are enabled one by one, A->B.enabled=true"},
    Row{"topics", kNotCarried},
    Row{"topics.", kNotCarried},
    Row{"bootstrap.servers", kNotCarried},
    Row{"security.protocol", kNotCarried},
    Row{"config.storage.", kNoConnect},
    Row{"offset.storage.", kNoConnect},
    Row{"status.storage.", kNoConnect},
    Row{"offset.flush.", kNoConnect},
    Row{"dedicated.mode.", kNoConnect},
    Row{"key.converter", kNoConnect},
    Row{"value.converter", kNoConnect},
    Row{"header.converter", kNoConnect},
    Row{"errors.", kNoConnect},
    Row{"group.id", kNoConnect},
    Row{"listeners", kNoConnect},
    Row{"metric.reporters", kNoConnect},
    Row{"metrics.", kNoConnect},
    Row{"name", kNoConnect},
    Row{"connector.", kNoConnect},
    Row{"plugin.", kNoConnect},
    Row{"rest.", kNoConnect},
    Row{"task.", kNoConnect},
    Row{"worker.", kNoConnect},
};

}  // namespace

KeyMeaning meaning_of_mirrormaker_key(std::string_view key) {
    const auto row = std::ranges::find_if(kRows, [key](const Row& one) {
        return one.key.ends_with('.') ? key.starts_with(one.key) : key == one.key;
    });
    if (row != kRows.end()) return {std::string(row->words), row->must_be_followed};
    const std::string meant = config::nearest(key, {std::begin(kTakenKeys), std::end(kTakenKeys)});
    const std::string words = "MirrorMaker knows no such key";
    return {meant.empty() ? words : words + "; did you mean '" + meant + "'?"};
}

}  // namespace sealane::mirror
