#include "topology/links/mirror_warnings.hpp"

#include "common/audit/audit_event.hpp"
#include "topology/judge/reported_texts.hpp"
#include "topology/links/mirror_page.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

kafka::LinkWarningCode warning_code_at(
    const boost::json::object& entry, std::size_t index, std::string_view text
) {
    const auto* const codes = entry.if_contains("warning_codes");
    const auto* const sent =
        codes != nullptr && codes->is_array() ? codes->get_array().if_contains(index) : nullptr;
    if (sent == nullptr || !sent->is_object()) return code_of_released_warning(text);
    return {text_of(sent->get_object(), "code"), text_of(sent->get_object(), "topic")};
}

}  // namespace

void add_mirror_warnings(const boost::json::object& entry, LinkStatus& status) {
    const auto* const value = entry.if_contains("warnings");
    if (value == nullptr || !value->is_array()) return;
    const boost::json::array& warnings = value->get_array();
    for (std::size_t i = 0; i < warnings.size(); ++i) {
        if (!warnings[i].is_string()) continue;
        const std::string text(warnings[i].get_string());
        const auto [code, topic] = warning_code_at(entry, i, text);
        // A deleted topic has a warning already, with a command that fits this topology.
        if (std::ranges::count(status.deleted, topic) > 0) continue;
        // A drill deletes both copies of its probe topic, which the mirror learns seconds later.
        if (code == kafka::report_code::kTopicDeleted &&
            topic.starts_with(audit::kProbeTopicPrefix))
            continue;
        // Both sides may run in one process, and then have the same warning.
        if (std::ranges::count(status.warnings, text) > 0) continue;
        status.warnings.push_back(text);
        if (code == kafka::report_code::kTlsFiles) status.tls_warnings.push_back(text);
    }
}

}  // namespace sealane::topology
