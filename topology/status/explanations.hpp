#pragma once
// What each code means: the findings of the status, the rules of a topology file, and the alerts.

#include <string>
#include <vector>

namespace sealane::topology {

struct Explanation {
    std::string code;
    std::string kind;  // "finding", "rule" or "alert"
    std::string title;
    std::string details = {};
    std::string fix = {};
    std::string manual = {};  // a page below ops/docs, with its anchor
};

// `codes_page` is the manual's reference/exit-codes.md, and `alert_rules` is sealane.rules.yml.
[[nodiscard]] std::vector<Explanation> all_explanations(
    std::string_view codes_page, std::string_view alert_rules
);
[[nodiscard]] std::string explanation_text(const Explanation& explanation);

}  // namespace sealane::topology
