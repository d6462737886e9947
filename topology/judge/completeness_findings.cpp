#include "topology/judge/completeness_findings.hpp"

#include "common/base/text.hpp"
#include "topology/base/text_format.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

// Three reports. A mirror sends one every 10 s, plus 5 ms for each partition.
std::int64_t standstill_ms(const LinkStatus& link, const kafka::RouteProgress& route) {
    std::int64_t partitions = 0;
    for (const kafka::TopicProgress& topic : route.topics)
        if (!topic.hops.empty()) partitions += std::ssize(topic.hops.back().ends);
    return 3 * (10'000 + 5 * std::max<std::int64_t>(partitions, std::ssize(link.partitions)));
}

std::optional<StatusFinding> judge_held_topic(
    const LinkStatus& link, const CompletenessFacts& facts, const kafka::TopicProgress& topic
) {
    const std::string held = concat(
        "\"complete until\" stands still for ", topic.site_topic, " of ", link.from, ", because "
    );
    const std::int64_t old_before = facts.route.listed_ms - standstill_ms(link, facts.route) / 3;
    for (const auto& open : facts.transactions) {
        const auto is_held = [&topic](const auto& one) { return one.topic == topic.site_topic; };
        if (open.transaction_start_time_ms < old_before &&
            std::ranges::any_of(open.topics, is_held))
            return StatusFinding{
                FindingKind::kOpenTransaction,
                link.from,
                concat(
                    held,
                    "the transaction of ",
                    open.transactional_id,
                    " has been open since ",
                    utc_text({open.transaction_start_time_ms})
                ),
                SuggestedCommand{"transaction list", {}, {{"cluster", link.from}}}
            };
    }
    // A new topic is not complete for any time until the next report.
    if (topic.until_ms == kafka::kNeverComplete) return std::nullopt;
    if (link.verdict == LinkHealth::kLagging && link.throttled != true) return std::nullopt;
    return StatusFinding{
        FindingKind::kCompletenessStalled,
        link.from,
        held + (link.throttled == true
                    ? "records wait for the bandwidth limit"
                    : "the link has not reached the end of the topic. After a backlog, this ends "
                      "with the next report; if it lasts, look there for an open transaction or a "
                      "partition without a leader")
    };
}

}  // namespace

std::vector<kafka::TopicProgress> held_topics(
    const LinkStatus& link, const kafka::RouteProgress& route
) {
    const std::int64_t limit = route.listed_ms - standstill_ms(link, route);
    std::vector<kafka::TopicProgress> held;
    // A deleted topic has a finding of its own.
    for (const kafka::TopicProgress& topic : route.topics)
        if (topic.until_ms < limit && std::ranges::count(link.deleted, topic.site_topic) == 0)
            held.push_back(topic);
    return held;
}

StatusFindings judge_completeness(const LinkStatus& link, const Result<CompletenessFacts>& read) {
    if (!read)
        return {
            {FindingKind::kCompletenessStalled,
             link.from,
             "\"complete until\" cannot be read at " + link.to + ": " + read.error().to_string()}
        };
    const CompletenessFacts& facts = *read;
    const kafka::RouteProgress& route = facts.route;
    if (!link.runs() || route.heard_ms < 0) return {};
    const std::int64_t limit = standstill_ms(link, route);
    const std::string subject = "\"complete until\" of " + link.from;
    if (route.heard_ms < facts.read_at.ms - limit)
        return {
            {FindingKind::kCompletenessStalled,
             link.from,
             concat(
                 subject,
                 " stands still, because its last report is of ",
                 utc_text({route.heard_ms}),
                 ". After a restart or a change of the primary, this ends with the next report. If "
                 "it lasts, one of its brokers does not respond to its mirror, or the clock of the "
                 "mirror of ",
                 link.to,
                 " is slow"
             )}
        };
    if (route.listed_ms < 0)
        return {
            {FindingKind::kCompletenessStalled,
             link.from,
             subject + " is unknown, because ACLs may hide topics from its mirror"}
        };
    StatusFindings findings;
    // The source's mirror dates a report, and the target's mirror notes when it has arrived.
    if (const std::int64_t behind = route.heard_ms - route.listed_ms; behind > limit)
        findings.push_back(
            {FindingKind::kSlowClock,
             link.from,
             concat(
                 subject,
                 " is late, because the clock of its mirror is ",
                 count_text(behind / 1000),
                 " s behind that of ",
                 link.to
             )}
        );
    for (const kafka::TopicProgress& topic : held_topics(link, route))
        if (auto finding = judge_held_topic(link, facts, topic))
            findings.push_back(*std::move(finding));
    return findings;
}

}  // namespace sealane::topology
