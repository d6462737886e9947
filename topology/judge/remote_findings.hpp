#pragma once
// The status of a link whose site is behind NAT or intermittent, and does not respond to the
// operator. It comes from the mirror at the link's other end.

#include "topology/judge/inquiry.hpp"

namespace sealane::topology {

// Adds the finding for a source that has not reported its logs. That of a remote site says when it
// last reported, and how long it may stay away.
void judge_unread_source(
    Inquiry& inquiry, const Link& link, const Error& error, LinkStatus& status
);

// Whether the link has the finding that the remote `site` is unreachable.
[[nodiscard]] bool lacks_remote_site(
    const Topology& topology, const LinkStatus& status, const std::string& site
);

// Replaces that finding by what the link's other side says about the connection. Returns false if
// the site is offline, so that the report has nothing more to tell.
[[nodiscard]] bool judge_remote_site(
    const Topology& topology, const std::string& site, const SideReport& report, LinkStatus& status
);

// A remote source is not expected to respond to the operator. So beside another fault of its
// aggregate link, its silence is only a note. Call this last.
void excuse_remote_source(const Topology& topology, LinkStatus& status);

}  // namespace sealane::topology
