#include "topology/links/side_reports.hpp"

#include "common/link/link_report_json.hpp"
#include "topology/judge/reported_texts.hpp"
#include "topology/links/mirror_page.hpp"

namespace sealane::topology {
namespace {

std::optional<bool> reported_flag(const boost::json::object& entry, std::string_view key) {
    const auto* const value = entry.if_contains(key);
    return value != nullptr && value->is_bool() ? std::optional(value->get_bool()) : std::nullopt;
}

std::vector<std::string> reported_lines(const boost::json::object& entry, std::string_view key) {
    std::vector<std::string> lines;
    if (const auto* const list = entry.if_contains(key); list != nullptr && list->is_array())
        for (const boost::json::value& line : list->get_array())
            if (line.is_string()) lines.emplace_back(line.get_string());
    return lines;
}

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

SideReport side_report_of(const boost::json::object& entry) {
    SideReport report;
    report.link = text_of(entry, "link");
    report.role = text_of(entry, "role");
    report.cause = text_of(entry, "cause");
    report.cause_code = text_of(entry, "cause_code");
    if (entry.contains("target")) report.target = text_of(entry, "target");
    report.verdict = link_health_named(text_of(entry, "verdict"));
    report.findings = kafka::findings_in(entry);
    for (const std::string& text : reported_lines(entry, "warnings"))
        report.warnings.push_back({text, warning_code_at(entry, report.warnings.size(), text)});
    if (const auto* const acls = entry.if_contains("acls"); acls != nullptr && acls->is_object())
        report.acl_trouble = text_of(acls->get_object(), "trouble");
    report.lag_may_be_older = entry.contains("lag_may_be_older");
    report.stops = reported_lines(entry, "stops");
    report.missing_topics = reported_lines(entry, "missing_topics");
    report.connected = reported_flag(entry, "connected");
    report.throttled = reported_flag(entry, "throttled");
    report.bandwidth_limit = number_of(entry, "bandwidth_limit");
    report.line_rate = number_of(entry, "line_bytes_per_second");
    report.catch_up_ms = number_of(entry, "catch_up_ms");
    report.lag_ms = number_of(entry, "lag_ms");
    report.last_lag_ms = number_of(entry, "last_lag_ms");
    report.last_lag_records = number_of(entry, "last_lag_records");
    report.source_heard_ms_ago = number_of(entry, "source_heard_ms_ago");
    report.last_lag_age_ms = number_of(entry, "last_lag_age_ms").value_or(0);
    report.partition_count = number_of(entry, "partition_count").value_or(0);
    report.unlisted_findings = number_of(entry, "unlisted_findings").value_or(0);
    return report;
}

Result<std::vector<SideReport>> sides_on_page(
    const std::optional<boost::json::value>& page, std::string_view link
) {
    if (!page) return fail(ErrorCode::kNetworkException, "the mirror does not serve its status");
    std::vector<SideReport> sides;
    const auto* const links = page->is_object() ? page->get_object().if_contains("links") : nullptr;
    if (links == nullptr || !links->is_array()) return sides;
    for (const boost::json::value& entry : links->get_array())
        if (entry.is_object() && (link.empty() || text_of(entry.get_object(), "link") == link))
            sides.push_back(side_report_of(entry.get_object()));
    return sides;
}

}  // namespace sealane::topology
