#include "topology/judge/link_facts.hpp"

#include "common/config/name_scope.hpp"
#include "common/config/pair_logs.hpp"

#include <algorithm>
#include <ranges>

namespace sealane::topology {

void LinkStatus::add(StatusFinding finding) {
    if (finding.row().level == FindingLevel::kWarning) warnings.push_back(finding.text);
    const auto place = std::ranges::upper_bound(findings, finding.kind, {}, &StatusFinding::kind);
    findings.insert(place, std::move(finding));
    conclude();
}

void LinkStatus::drop(const std::function<bool(const StatusFinding&)>& is_void) {
    std::erase_if(findings, is_void);
    conclude();
}

void LinkStatus::conclude() {
    const auto judged = std::ranges::find_if(findings, [](const StatusFinding& one) {
        return one.row().verdict.has_value();
    });
    verdict = judged == findings.end() ? LinkHealth::kOk : *judged->row().verdict;
    const auto worded =
        std::ranges::find_if(findings, [](const StatusFinding& one) { return !one.text.empty(); });
    cause = worded == findings.end() || worded->row().level == FindingLevel::kWarning
                ? ""
                : worded->text;
    remedy = findings.empty() ? std::nullopt : findings.front().remedy;
}

std::int64_t LinkStatus::lag() const {
    std::int64_t total = 0;
    for (const auto& partition : partitions) total += std::max<std::int64_t>(0, partition.lag());
    return total;
}

std::string LinkStatus::verdict_and_cause() const {
    return std::string(name_of(verdict)) + (cause.empty() ? "" : ", " + cause);
}

bool LinkStatus::binds(const std::string& source_topic) const {
    return std::ranges::find(bound, source_topic, &kafka::MirrorLinkTopic::source_topic) !=
           bound.end();
}

bool LinkStatus::covers(const Link& declared, const std::string& source_topic) const {
    return declared.topics.selects(source_topic) ||
           (!declared.pair.empty() && !config::is_pair_log(source_topic) &&
            config::scope_covers(scope, source_topic));
}

bool scope_has_dropped(const kafka::TopicScope& scope, const std::string& source_topic) {
    return !scope.empty() && !config::is_reserved_topic(source_topic) &&
           !config::scope_covers(scope, source_topic);
}

bool LinkStatus::has_dropped(const std::string& source_topic) const {
    return scope_has_dropped(scope, source_topic) && binds(source_topic);
}

bool LinkStatus::is_comparable(const std::string& source_topic) const {
    using enum FindingKind;
    return std::ranges::none_of(findings, [&source_topic](const StatusFinding& one) {
        if (one.kind == kSourceCloned || one.kind == kSourceReplaced || one.kind == kSourceEmptied)
            return true;
        return (one.kind == kTopicRecreated || one.kind == kTopicExists ||
                one.kind == kSourceTruncated) &&
               (one.subject.empty() || one.subject == source_topic);
    });
}

bool LinkStatus::may_be_own_salvage(const std::string& topic) const {
    return config::is_reserved_topic(topic) && !binds(topic);
}

}  // namespace sealane::topology
