#pragma once
// The keys of a link that the mirror's configuration and the topology file have in common.

#include "common/config/link_options.hpp"
#include "common/config/object_reader.hpp"
#include "common/config/topic_naming.hpp"
#include "common/config/topic_policy.hpp"

namespace sealane::config {

struct LinkEntry {
    enum class Kind : std::uint8_t { kTopologyLink, kTopologyPair, kMirrorHalf };
    Kind kind;
    std::string source = {};  // the source cluster's name
    bool is_replica = true;
};
// Reads every option of link_option_table() that this kind of entry accepts.
void read_link_option_keys(
    ObjectReader& reader, const LinkEntry& entry, DeclaredLinkOptions& options
);

// `separator` joins the words of a key: '.' in the mirror's file, '_' in a topology.
[[nodiscard]] TopicPolicy read_topic_policy(ObjectReader& link, char separator);
// Only a mirror's file has this key. A topology lists the topics under their cluster.
void read_declared_topics(ObjectReader& half, TopicPolicy& policy);
[[nodiscard]] std::vector<RenameRule> read_renames(ObjectReader& link);
// In bytes per second; 0: the link has no limit.
[[nodiscard]] std::int64_t read_bandwidth(ObjectReader& link, std::string_view key = "bandwidth");

}  // namespace sealane::config
