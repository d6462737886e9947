#pragma once
// The warnings in a link's entry on a mirror's status page.

#include "topology/judge/link_facts.hpp"

#include <boost/json/object.hpp>

namespace sealane::topology {

// Adds those that the status does not have yet.
void add_mirror_warnings(const boost::json::object& entry, LinkStatus& status);

}  // namespace sealane::topology
