#pragma once
// A mirror's report of a link, as part of an entry on its pages /status and /links.

#include "common/kafka/records/link_note.hpp"

#include <boost/json/object.hpp>

namespace sealane::kafka {

[[nodiscard]] boost::json::object report_json(const LinkReport& report);

// Returns the entry's findings. A mirror up to 0.4.0 has at most one: its verdict and cause.
[[nodiscard]] std::vector<LinkFinding> findings_in(const boost::json::object& entry);

}  // namespace sealane::kafka
