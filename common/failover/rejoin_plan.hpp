#pragma once
// Decides what a rejoin does with each fenced topic of the old primary. Topics may have been
// created, grown, deleted or recreated on either side since the clusters last agreed. Pure.

#include "common/kafka/messages/mirror_turns.hpp"
#include "common/kafka/messages/mirror_types.hpp"

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace sealane::failover {

using LinkEnds = std::vector<kafka::MirrorLinkEnd>;
using TopicTest = std::function<bool(const std::string&)>;

struct TopicShape {
    Uuid id;
    std::int32_t partitions = 0;
};
using TopicShapes = std::map<std::string, TopicShape>;

// A topic that both clusters had when the link's target took over. It has an id on each side.
struct SharedTopic {
    std::optional<Uuid> old_id;  // none: an earlier version did not record it
    std::optional<Uuid> new_id;
    std::map<PartitionId, kafka::MirrorLinkEnd> ends;  // where the logs diverge
};
using SharedTopics = std::map<std::string, SharedTopic>;

// From the topics and ends of a promoted link. Its target is the old primary if it was abandoned.
[[nodiscard]] SharedTopics shared_topics(
    const std::vector<kafka::MirrorLinkTopic>& pinned, const LinkEnds& ends, bool target_is_old
);

struct RejoinTopic {
    // In each case the records that the new primary never got are salvaged first.
    enum class Action : std::uint8_t {
        kTruncate,  // the usual case; the new primary gets any partitions that it lacks
        kCreate,    // it never reached the new primary: created there, and replicated from there
        kReplace,   // the new primary has another topic of that name, which is replicated instead
        kDelete,    // the new primary has deleted it
        kLeave,     // the reverse link does not cover it, so it stays fenced as it is
        kCollide,   // as kCreate, but the name collides with one at the new primary, so it is
                    // deleted
    };
    std::string name;
    Action action = Action::kTruncate;
    TopicShape at_old;
    TopicShape at_new;  // without partitions if it does not exist
    LinkEnds common;    // for each partition at the old primary; 0 without common history

    [[nodiscard]] bool deletes_at_old() const {
        return action != Action::kTruncate && action != Action::kLeave;
    }
    [[nodiscard]] bool grows_at_new() const {
        return action == Action::kTruncate && at_old.partitions > at_new.partitions;
    }
};

// Whether a broker refuses the name beside these topics, since only '.' and '_' tell it from one.
[[nodiscard]] bool collides(std::string_view name, const TopicShapes& topics);

// `fenced`: the fenced topics that the old primary still has. `rejoins` selects those that the
// reverse link replicates.
[[nodiscard]] std::vector<RejoinTopic> plan_rejoin_topics(
    const TopicShapes& fenced,
    const TopicShapes& at_new,
    const SharedTopics& shared,
    const TopicTest& rejoins
);

// The offsets of one of the old primary's logs that the new primary lacks.
struct MissingOffsets {
    Offset head_from{};  // the new primary had deleted these before it took over
    Offset head_to{};
    Offset tail_from{};  // and it never got these
    Offset tail_to{};
};
// The old primary's log holds the offsets from `start` up to `end`.
[[nodiscard]] MissingOffsets missing_offsets(
    Offset start, Offset end, const kafka::MirrorLinkEnd& common
);

// The last step that a rejoin has completed. The numbers are on the wire.
enum class RejoinPhase : std::int8_t { kFenced = 0, kCompared = 1, kSaved = 2, kUnfenced = 3 };

[[nodiscard]] std::string_view name_of(RejoinPhase phase);

}  // namespace sealane::failover
