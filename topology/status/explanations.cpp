#include "topology/status/explanations.hpp"

#include "common/base/assert.hpp"
#include "common/base/text.hpp"
#include "common/config/yaml.hpp"
#include "topology/judge/status_answer.hpp"
#include "topology/rules/rules.hpp"

#include <algorithm>
#include <array>
#include <cctype>

namespace sealane::topology {
namespace {

// The page has a table whose rows are "| [title](link) | `code`, `code` |".
std::string manual_page_of(std::string_view code, std::string_view page) {
    const std::size_t at =
        page.find(concat("`", code, "`"), page.find("\n| [", page.find("## Finding codes")));
    if (at == std::string_view::npos) return "";
    const std::size_t begin = page.find("](", page.rfind('\n', at));
    if (begin > at) return "";
    const std::string link(page.substr(begin + 2, page.find(')', begin) - begin - 2));
    return link.starts_with("../") ? link.substr(3) : "reference/" + link;
}

Explanation explain_finding(const CatalogueRow& row, std::string_view page) {
    constexpr std::array kLevels{
        "It is a problem: something does not work now.",
        "It is a risk: the data is less protected than the topology says.",
        "It is a warning.",
        "It needs no action."
    };
    std::string details = kLevels.at(static_cast<std::size_t>(row.level));
    if (row.writes == Writes::kNo || row.writes == Writes::kPartly)
        details += " Writes may fail or wait.";
    if (row.verdict) details += concat(" It gives a link the verdict ", name_of(*row.verdict), ".");
    for (const FindingKind kind : row.explained_by)
        details += concat(
            kind == row.explained_by.front()
                ? "\nIf the status also has one of these, fix that first: "
                : ", ",
            catalogue_row(kind).code
        );
    std::string fix = step_for({row.kind, "NAME"}).advice;
    if (!fix.empty()) fix += ".";
    return {
        std::string(row.code),
        "finding",
        std::string(row.meaning),
        details,
        fix,
        manual_page_of(row.code, page)
    };
}

// Returns an alert's value with "LINK" for "{{ $labels.link }}", and "N" for "{{ $value }}".
std::string alert_field(const config::Node* parent, std::string_view key) {
    const config::Node* const node = parent == nullptr ? nullptr : parent->find(key);
    std::string text = node == nullptr ? "" : node->scalar;
    for (auto at = text.find("{{"); at != std::string::npos; at = text.find("{{", at)) {
        const std::string action = text.substr(at, text.find("}}", at) + 2 - at);
        constexpr std::string_view kLabel = "{{ $labels.";
        std::string word = action.contains("$value") ? "N" : "";
        if (action == "{{ else }}") word = " or ";
        if (action.starts_with(kLabel))
            for (const char letter :
                 action.substr(kLabel.size(), action.find(' ', kLabel.size()) - kLabel.size()))
                word += static_cast<char>(std::toupper(letter));
        text.replace(at, action.size(), word);
    }
    return text;
}

Explanation explain_alert(const config::Node& rule) {
    const config::Node* const notes = rule.find("annotations");
    std::string details = "Its severity is " + alert_field(rule.find("labels"), "severity") + ".";
    if (rule.find("for") != nullptr)
        details += " It fires after " + alert_field(&rule, "for") + ".";
    if (const std::string finding = alert_field(notes, "finding"); !finding.empty())
        details += " The status reports it as " + finding + ".";
    const std::string url = alert_field(notes, "runbook_url");
    constexpr std::string_view kManual = "/ops/docs/";
    return {
        alert_field(&rule, "alert"),
        "alert",
        alert_field(notes, "summary"),
        alert_field(notes, "description") + "\n" + details,
        "",
        url.contains(kManual) ? url.substr(url.find(kManual) + kManual.size()) : ""
    };
}

}  // namespace

std::vector<Explanation> all_explanations(
    std::string_view codes_page, std::string_view alert_rules
) {
    std::vector<Explanation> all;
    for (const CatalogueRow& row : finding_catalogue())
        all.push_back(explain_finding(row, codes_page));
    std::ranges::sort(all, {}, &Explanation::code);
    for (const Rule& rule : all_rules())
        all.push_back(
            {std::string(rule.id),
             "rule",
             std::string(rule.title),
             std::string(rule.explanation),
             std::string(rule.mend)}
        );
    config::Problems problems("sealane.rules.yml");
    const config::Node file = config::parse_yaml(alert_rules, problems);
    SEALANE_ASSERT(problems.empty());
    for (const config::Node& group : file.find("groups")->items)
        for (const config::Node& rule : group.find("rules")->items)
            if (rule.find("alert") != nullptr) all.push_back(explain_alert(rule));
    return all;
}

std::string explanation_text(const Explanation& explanation) {
    std::string text =
        explanation.code + ": " + explanation.title + "\n\n" + explanation.details + "\n";
    if (!explanation.fix.empty()) text += "\nTo fix it: " + explanation.fix + "\n";
    if (!explanation.manual.empty())
        text += "\nManual: ops/docs/" + explanation.manual + ", which `sealane console` serves\n";
    return text;
}

}  // namespace sealane::topology
