#include "common/link/link_report_json.hpp"

#include <boost/json/array.hpp>

namespace sealane::kafka {
namespace {

std::string reported_text(const boost::json::object& object, std::string_view key) {
    const boost::json::value* const value = object.if_contains(key);
    return value != nullptr && value->is_string() ? std::string(value->get_string()) : "";
}

}  // namespace

boost::json::object report_json(const LinkReport& report) {
    namespace json = boost::json;
    json::object out{
        {"connected", report.connected},
        {"verdict", report.verdict},
        {"cause", report.cause},
        {"cause_code", report.cause_code}
    };
    json::array findings;
    for (const LinkFinding& one : report.findings)
        findings.push_back(json::object{
            {"code", one.code}, {"verdict", one.verdict}, {"topic", one.topic}, {"text", one.text}
        });
    out["findings"] = std::move(findings);
    out["unlisted_findings"] = report.unlisted_findings;
    out["warnings"] = json::array(report.warnings.begin(), report.warnings.end());
    json::array codes;
    for (const LinkWarningCode& one : report.warning_codes)
        codes.push_back(json::object{{"code", one.code}, {"topic", one.topic}});
    out["warning_codes"] = std::move(codes);
    out["missing_topics"] = json::array(report.missing_topics.begin(), report.missing_topics.end());
    if (report.bandwidth_limit >= 0) {
        out["bandwidth_limit"] =
            report.bandwidth_limit > 0 ? json::value(report.bandwidth_limit) : json::value();
        out["throttled"] = report.throttled;
    }
    if (report.line_rate >= 0) out["line_bytes_per_second"] = report.line_rate;
    if (report.catch_up_ms >= 0) out["catch_up_ms"] = report.catch_up_ms;
    if (!report.acl_trouble.empty()) out["acls"].emplace_object()["trouble"] = report.acl_trouble;
    return out;
}

std::vector<LinkFinding> findings_in(const boost::json::object& entry) {
    std::vector<LinkFinding> findings;
    if (const auto* const list = entry.if_contains("findings"); list != nullptr && list->is_array())
        for (const boost::json::value& value : list->get_array())
            if (const boost::json::object* const one = value.if_object())
                findings.push_back(
                    {reported_text(*one, "code"),
                     reported_text(*one, "verdict"),
                     reported_text(*one, "topic"),
                     reported_text(*one, "text")}
                );
    LinkFinding only{
        reported_text(entry, "cause_code"),
        reported_text(entry, "verdict"),
        "",
        reported_text(entry, "cause")
    };
    if (findings.empty() && (only.verdict != "OK" || !only.text.empty()))
        findings.push_back(std::move(only));
    return findings;
}

}  // namespace sealane::kafka
