#pragma once
// A fleet is a template for many sites. Each gets a domain and a cluster of its name, so nothing
// but the parser knows of fleets.

#include "common/config/object_reader.hpp"

namespace sealane::topology {

// Appends the entries of every site to the lists of the file. `check` reads the entries of a site,
// so that a mistake in a template is reported once.
[[nodiscard]] config::Node expand_fleets(
    config::Node file,
    config::Problems& problems,
    const std::function<void(config::ObjectReader&)>& check
);

}  // namespace sealane::topology
