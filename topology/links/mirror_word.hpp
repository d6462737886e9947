#pragma once
// What the mirror processes themselves say of their links, beside what the clusters say: a mirror
// that is down or stuck is named even while nothing lags yet.

#include "topology/links/link_status.hpp"

#include <boost/json/value.hpp>

#include <map>
#include <string>

namespace sealane::topology {

// The addresses that the topology file gives, as far as this machine can reach them. A domain's
// second mirror has the key "DOMAIN+2".
[[nodiscard]] MirrorAddresses mirror_addresses(const Topology& topology);

// The /status page of each domain's mirror process; nothing: it does not answer.
using MirrorPages = std::map<std::string, std::optional<boost::json::value>>;
[[nodiscard]] runtime::Task<std::optional<boost::json::value>> ask_mirror(
    runtime::World& world, std::string address, Instant deadline
);
// The link's entry on the /links page of the mirror that leads it at `target`, with its partitions.
[[nodiscard]] runtime::Task<std::optional<boost::json::object>> ask_leading_mirror(
    runtime::World& world,
    std::vector<std::string> addresses,
    std::string link,
    std::string target,
    Instant deadline
);
[[nodiscard]] std::vector<std::string> addresses_in(
    const MirrorAddresses& known, std::string_view domain
);
// Of the mirrors that run the links, all at once.
[[nodiscard]] runtime::Task<MirrorPages> ask_mirrors(
    ClusterPool& pool, std::vector<const Link*> links, Instant deadline
);

// What the mirror processes of both ends of the link say, as far as there are pages of them: a
// worse verdict than the one found so far replaces it, with its cause.
void add_mirror_word(
    const Topology& topology,
    const MirrorAddresses& addresses,
    const MirrorPages& pages,
    LinkStatus& status
);

// How the links stand, in their order: all clusters and mirrors are asked at once, and one that
// does not answer keeps nobody else waiting.
[[nodiscard]] runtime::Task<std::vector<LinkStatus>> ask_links(
    ClusterPool& pool, std::vector<const Link*> links, Instant deadline
);

}  // namespace sealane::topology
