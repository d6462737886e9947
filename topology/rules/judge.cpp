// Applies all rules to a topology.

#include "topology/rules/rule_functions.hpp"
#include "topology/rules/rules.hpp"

#include <algorithm>
#include <tuple>

namespace sealane::topology {
namespace {

// A mistake in the template of a fleet is found once for each site. `sorted` is ordered by place.
Findings without_repetitions(const Findings& sorted) {
    constexpr std::ptrdiff_t kMostListed = 10;
    Findings kept;
    for (auto first = sorted.begin(); first != sorted.end();) {
        const auto end = std::find_if(first, sorted.end(), [first](const Finding& one) {
            return one.mark != first->mark || one.rule != first->rule;
        });
        const bool is_repeated = end - first > kMostListed && first->mark.line > 0;
        kept.insert(kept.end(), first, is_repeated ? first + 1 : end);
        if (is_repeated)
            kept.back().what += " (and " + std::to_string(end - first - 1) + " more like it)";
        first = end;
    }
    return kept;
}

}  // namespace

Findings judge(const Topology& topology) {
    Findings findings;
    for (const Rule& rule : all_rules()) {
        Judgement judgement(topology, rule.id, rule.severity, findings);
        rule.judge(judgement);
    }
    std::ranges::sort(findings, {}, [](const Finding& finding) {
        return std::tie(finding.mark, finding.rule, finding.where, finding.what);
    });
    return without_repetitions(findings);
}

}  // namespace sealane::topology
