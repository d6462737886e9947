#include "topology/judge/kafka_findings.hpp"

#include "topology/base/wave_name.hpp"
#include "topology/judge/failed_requests.hpp"
#include "topology/judge/stored_state.hpp"
#include "topology/model/kafka_fencing.hpp"
#include "topology/model/reverse_link.hpp"

namespace sealane::topology {
namespace {

bool may_move_in_waves(const Topology& topology, const Link& link, const LinkStatus& status) {
    return link.has_kafka() && status.target_follows() && reverse_link(topology, link) != nullptr;
}

void judge_waves(Inquiry& inquiry, const Link& link, LinkStatus& status) {
    if (!status.lag_is_known || !may_move_in_waves(inquiry.topology(), link, status)) return;
    const auto& waves = inquiry.part(&LinkSurvey::waves, link, status);
    if (!waves)
        return add_failure(
            {FindingKind::kCheckFailed, "", waves.error().in("checking the waves").to_string()},
            status
        );
    if (waves->empty()) return;
    const auto& [topic, wave] = *waves->begin();
    const SuggestedCommand rejoin = command_for_link("link rejoin", wave);
    status.add(
        {FindingKind::kWaveNotRejoined,
         "",
         topic + ": not replicated, because " + status.to +
             " does not follow yet; run: " + rejoin.text(),
         rejoin}
    );
}

void judge_other_producers(Inquiry& inquiry, const Link& link, LinkStatus& status) {
    // The positions show that there are such records, even if they cannot be counted.
    const bool are_noted = std::ranges::any_of(status.kept->positions, [&status](const auto& one) {
        return one.second.others != kNoOffset && status.binds(one.first.topic_name);
    });
    const SuggestedCommand rejoin = suggested_rejoin(link);
    if (are_noted)
        status.add(
            {FindingKind::kStandbyWritten,
             status.to,
             "other producers have written " +
                 inquiry.part(&LinkSurvey::stray_records, link, status).value_or("records") +
                 " at the standby " + status.to +
                 ". Stop them. To salvage their records and resume: " + rejoin.text(),
             rejoin}
        );
    if (status.has(FindingKind::kTargetNotRejoined) ||
        is_fenced_by_hand(inquiry.topology(), status.to))
        return;
    const auto& open = inquiry.part(&LinkSurvey::open_standby, link, status);
    if (!open) return add_failure(failed_check(status.to + " is fenced", open.error()), status);
    if (!open->empty()) status.add({FindingKind::kStandbyNotFenced, status.to, *open});
}

Status judge_kafka_logs(Inquiry& inquiry, const Link& link, LinkStatus& status) {
    SEALANE_TRY(const LostLogEnds lost, inquiry.part(&LinkSurvey::lost_ends, link, status));
    for (LinkPartitionStatus& one : status.partitions)
        if (const auto next = lost.next.find(one.source); next != lost.next.end())
            one.next = next->second;
    if (!lost.fault.empty()) status.add({FindingKind::kTargetLostRecords, status.to, lost.fault});
    // Between two waves, both clusters have topics of their own.
    if (reverse_link(inquiry.topology(), link) == nullptr || !status.drilled.empty()) return {};
    SEALANE_TRY(
        const std::string topic, inquiry.part(&LinkSurvey::standby_only_topic, link, status)
    );
    if (!topic.empty())
        status.add(
            {FindingKind::kStandbyWritten,
             status.to,
             topic + ": only the standby " + status.to +
                 " has this topic, and its records are not replicated; exclude it from the "
                 "links, or save its records and delete it"}
        );
    return {};
}

}  // namespace

void note_reversed_topics(Inquiry& inquiry, const Link& link, LinkStatus& status) {
    if (!may_move_in_waves(inquiry.topology(), link, status)) return;
    if (!status.drilled.empty())
        if (const auto& waves = inquiry.part(&LinkSurvey::waves, link, status))
            for (const auto& [topic, wave] : *waves) status.drilled.erase(topic);
    const auto other = replica_state(inquiry, *reverse_link(inquiry.topology(), link));
    if (!other || !other->target_follows()) return;
    for (const kafka::MirrorLinkTopic& topic : other->bound)
        if (!status.binds(topic.source_topic)) status.drilled.insert(topic.source_topic);
}

void judge_kafka_target(Inquiry& inquiry, const Link& link, LinkStatus& status) {
    judge_waves(inquiry, link, status);
    if (!status.kept || !status.target_follows() || status.bound.empty()) return;
    if (link.into_kafka) judge_other_producers(inquiry, link, status);
    if (status.rests || (!status.lag_is_known && !status.has(FindingKind::kTopicHidden))) return;
    if (const Status read = judge_kafka_logs(inquiry, link, status); !read)
        status.add(
            {FindingKind::kCheckFailed,
             status.to,
             read.error().in("checking the logs of " + status.to).to_string()}
        );
}

}  // namespace sealane::topology
