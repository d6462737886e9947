#pragma once
// At which cluster each topic of the topology file is created and changed. A replicated topic
// belongs to the current primary of its link, under whichever cluster the file lists it.

#include "topology/model/topology.hpp"

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace sealane::topology {

// The primary of each replica link, by the link's name. There is none during a switchover.
using LinkPrimaries = std::map<std::string, std::optional<std::string>>;

struct PlacedTopics {
    std::vector<WantedTopic> topics;
    std::set<std::string> adopted;  // those that the file lists under another cluster
    // By adopted topic: its listed settings that the link into this cluster overrides or does not
    // copy. They apply here only when the topic is created.
    std::map<std::string, std::vector<std::string>> local_settings;
    std::vector<std::string> notes;      // about the listed topics that are placed elsewhere
    std::vector<std::string> undecided;  // why listed topics cannot be placed now
};

// By cluster. A link that is missing in `primaries` has its source as the primary.
[[nodiscard]] std::map<std::string, PlacedTopics> place_topics(
    const Topology& topology, const LinkPrimaries& primaries
);
// Where a setting of a topic that `cluster` lists is changed. Empty if its link has no primary now.
[[nodiscard]] std::optional<std::string> cluster_of_setting(
    const Topology& topology,
    const LinkPrimaries& primaries,
    const std::string& cluster,
    const std::string& topic,
    const std::string& key
);

}  // namespace sealane::topology
