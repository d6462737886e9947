#pragma once
// Link status as text and JSON; shared by link, demo and topology commands.

#include "common/kafka/messages/mirror.hpp"
#include "topology/base/text_format.hpp"
#include "topology/links/link_status.hpp"

#include <boost/json/object.hpp>
#include <boost/json/value.hpp>

namespace sealane::topology {

// "1,234", or "unknown" with what was known last.
[[nodiscard]] std::string lag_text(const LinkStatus& link);
// Has only the first cause of each link, for use below answer_text().
[[nodiscard]] std::string link_table_text(const std::vector<LinkStatus>& links);
[[nodiscard]] std::string link_status_text(const std::vector<LinkStatus>& links);
[[nodiscard]] boost::json::value link_status_json(const std::vector<LinkStatus>& links);

// What the target answered to a change of a link's state.
[[nodiscard]] std::string altered_text(
    const Link& link, const kafka::AlterMirrorLinkResponse& answer
);
[[nodiscard]] boost::json::object altered_json(
    const Link& link, const kafka::AlterMirrorLinkResponse& answer
);

}  // namespace sealane::topology
