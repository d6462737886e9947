#pragma once
// Reads and checks the names and the patterns of a topology file.

#include "common/config/object_reader.hpp"
#include "topology/model/topology.hpp"

namespace sealane::topology {

// `beyond` lists the characters that this name may have in addition to the usual ones.
void check_name(
    config::ObjectReader& r, std::string_view key, const Text& name, std::string_view beyond
);
void read_name(config::ObjectReader& r, Text& name);

// The value is either a mapping with include and exclude, or the list of includes alone.
void read_selection(config::ObjectReader& r, std::string_view key, Selection& selection);
void read_required_selection(config::ObjectReader& r, std::string_view key, Selection& selection);

}  // namespace sealane::topology
