#pragma once
// The status of a link whose site is behind NAT or intermittent, and does not respond to the
// operator. It comes from the mirror at the link's other end.

#include "topology/links/link_status.hpp"

#include <boost/json/object.hpp>

namespace sealane::topology {

// Adds to the finding about such a source when it last reported, and how long it may stay away.
[[nodiscard]] runtime::Task<void> describe_remote_source(
    ClusterPool& pool, LinkStatus& status, Instant deadline
);

// Whether the link has such a finding about `site`.
[[nodiscard]] bool lacks_remote_site(
    const Topology& topology, const LinkStatus& status, const std::string& site
);

// Replaces that finding by what `entry`, the status of the link's other half, says about the
// connection. Returns false if the site is offline, so that the entry has nothing more to tell.
[[nodiscard]] bool judge_remote_site(
    const Topology& topology,
    const std::string& site,
    const boost::json::object& entry,
    LinkStatus& status
);

}  // namespace sealane::topology
