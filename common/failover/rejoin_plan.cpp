#include "common/failover/rejoin_plan.hpp"

#include "common/base/assert.hpp"

#include <algorithm>

namespace sealane::failover {
namespace {

using Action = RejoinTopic::Action;

bool is_same_topic(const std::optional<Uuid>& recorded, const Uuid& id) {
    return !recorded || *recorded == id;
}

Action action_for(const RejoinTopic& topic, const SharedTopic* shared) {
    if (topic.at_new.partitions == 0) return shared == nullptr ? Action::kCreate : Action::kDelete;
    const bool continues = shared != nullptr && is_same_topic(shared->old_id, topic.at_old.id) &&
                           is_same_topic(shared->new_id, topic.at_new.id);
    return continues ? Action::kTruncate : Action::kReplace;
}

LinkEnds common_ends_of(const RejoinTopic& topic, const SharedTopic* shared) {
    const bool has_history = shared != nullptr && is_same_topic(shared->old_id, topic.at_old.id);
    LinkEnds ends;
    for (std::int32_t i = 0; i < topic.at_old.partitions; ++i) {
        kafka::MirrorLinkEnd& end = ends.emplace_back(topic.name, PartitionId(i), Offset(0));
        if (!has_history || !shared->ends.contains(end.partition_index)) continue;
        end = shared->ends.at(end.partition_index);
        end.topic_id = shared->new_id.value_or(Uuid{});
    }
    return ends;
}

}  // namespace

SharedTopics shared_topics(
    const std::vector<kafka::MirrorLinkTopic>& pinned, const LinkEnds& ends, bool target_is_old
) {
    std::map<std::string_view, Uuid> source_ids;
    for (const kafka::MirrorLinkTopic& topic : pinned)
        source_ids[topic.target_topic] = topic.source_topic_id;
    SharedTopics shared;
    for (const kafka::MirrorLinkEnd& end : ends) {
        const auto source_id = source_ids.find(end.topic);
        if (source_id == source_ids.end()) continue;
        SharedTopic& topic = shared[end.topic];
        // The log start and the open transactions of an abandoned target say nothing about its
        // source.
        topic.ends[end.partition_index] =
            target_is_old
                ? kafka::
                      MirrorLinkEnd{end.topic, end.partition_index, end.end_offset, {}, kNoOffset, Offset(0)}
                : end;
        (target_is_old ? topic.new_id : topic.old_id) = source_id->second;
        if (!end.topic_id.is_zero()) (target_is_old ? topic.old_id : topic.new_id) = end.topic_id;
    }
    return shared;
}

bool collides(std::string_view name, const TopicShapes& topics) {
    const auto folded = [](char letter) { return letter == '.' ? '_' : letter; };
    return std::ranges::any_of(topics, [&](const auto& other) {
        return other.first != name && std::ranges::equal(other.first, name, {}, folded, folded);
    });
}

std::vector<RejoinTopic> plan_rejoin_topics(
    const TopicShapes& fenced,
    const TopicShapes& at_new,
    const SharedTopics& shared,
    const TopicTest& rejoins
) {
    std::vector<RejoinTopic> topics;
    for (const auto& [name, shape] : fenced) {
        RejoinTopic& topic = topics.emplace_back();
        topic.name = name;
        topic.at_old = shape;
        if (const auto there = at_new.find(name); there != at_new.end())
            topic.at_new = there->second;
        const auto found = shared.find(name);
        const SharedTopic* const history = found == shared.end() ? nullptr : &found->second;
        topic.action = rejoins(name) ? action_for(topic, history) : Action::kLeave;
        if (topic.action == Action::kCreate && collides(name, at_new))
            topic.action = Action::kCollide;
        topic.common = common_ends_of(topic, history);
    }
    return topics;
}

MissingOffsets missing_offsets(Offset start, Offset end, const kafka::MirrorLinkEnd& common) {
    end = std::max(start, end);
    const Offset tail = std::clamp(common.end_offset, start, end);
    const MissingOffsets missing{start, std::clamp(common.start_offset, start, tail), tail, end};
    // Whatever lies between the two ranges is at the new primary.
    SEALANE_ASSERT(
        missing.head_to == tail ||
        (missing.head_to >= common.start_offset && tail <= common.end_offset)
    );
    return missing;
}

std::string_view name_of(RejoinPhase phase) {
    if (phase == RejoinPhase::kUnfenced) return "not fenced";
    if (phase == RejoinPhase::kCompared) return "compared";
    return phase == RejoinPhase::kSaved ? "saved" : "fenced";
}

}  // namespace sealane::failover
