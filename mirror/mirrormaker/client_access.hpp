#pragma once
// How MirrorMaker's Java clients reach a cluster, as the mirror's ClusterAccess.

#include "mirror/config/mirror_config.hpp"
#include "mirror/mirrormaker/flow.hpp"

namespace sealane::mirror::mirrormaker {

// Strimzi keeps keys and passwords in files of their own, which Java's clients have no keys for.
inline constexpr std::string_view kKeyFileKey = "ssl.sealane.key.file";
inline constexpr std::string_view kUserKey = "sasl.sealane.user";
inline constexpr std::string_view kPasswordFileKey = "sasl.sealane.password.file";

// The addresses and the security settings: the only keys that clients inherit from their cluster.
[[nodiscard]] bool is_access_key(std::string_view key);
// Copies the access keys to "producer.", "consumer." and "admin.", unless they are set there.
void share_access_with_clients(Settings& cluster);

// The configuration of a connector's "consumer" or "admin" client at its "source" or "target".
[[nodiscard]] Settings settings_of_client(
    const Settings& connector, std::string_view side, std::string_view client
);

// The mirror has one connection where MirrorMaker has a consumer or producer and an admin client.
// These refuse a flow whose clients would reach a cluster in different ways.
[[nodiscard]] ClusterAccess access_to_source(const Flow& flow, SettingStore& store);
[[nodiscard]] ClusterAccess access_to_target(const Flow& flow, SettingStore& store);

}  // namespace sealane::mirror::mirrormaker
