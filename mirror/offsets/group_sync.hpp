#pragma once
// GroupSync: the source's committed offsets of one link's groups, and which of them a replica link
// writes at the target. (commit_journal.hpp decides for aggregate links.) A core. It decides by
// what the target has committed, not by what was written once: that may have expired, or been set
// back, and another mirror may have written it.
//
//   the target has nothing, or less              the source's offset
//   more, written by this link for a later one   the source's offset: the group was set back there
//   more, written by somebody else               left alone: the group has moved and read on
//   more, at a target that was the primary       the source's offset: that commit is out of date
//
// Offsets are never beyond the target's data: until that has come, a group stands at its end.

#include "common/base/ids.hpp"
#include "common/kafka/messages/mirror_root_types.hpp"

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace sealane::mirror {

struct GroupPartition {
    std::string group;  // at the source
    TopicPartition source;
    bool is_upstream = false;  // `source` is the target's partition, of which the source has a copy
    friend auto operator<=>(const GroupPartition&, const GroupPartition&) = default;
};

// What the target has committed.
struct TargetCommit {
    Offset offset;
    LeaderEpoch epoch = kNoLeaderEpoch;
    std::string metadata;
};

// A link marks its commits in their metadata, unless the application has metadata of its own.
[[nodiscard]] bool is_link_mark(std::string_view metadata);
// The source offset for which `link` has committed; nothing if the mark is not that link's.
[[nodiscard]] std::optional<Offset> marked_offset(std::string_view metadata, std::string_view link);

class GroupSync {
 public:
    explicit GroupSync(std::string link) : link_(std::move(link)) {}

    // How far the group has read the source's copy of the target's partition.
    struct Upstream {
        Uuid topic_id;     // at the target
        Offset committed;  // in the copy
        Offset offset;     // the same place at the target; kNoOffset: not known at the moment
        friend bool operator==(const Upstream&, const Upstream&) = default;
    };
    struct Committed {
        GroupPartition which;
        Offset offset;  // at the source
        std::string metadata;
        std::optional<Upstream> upstream = std::nullopt;
        bool is_echo = false;      // the link in the opposite direction has made this commit
        bool has_members = false;  // known only for an echo
        std::optional<std::vector<kafka::RootPosition>> roots = std::nullopt;
        friend bool operator==(const Committed&, const Committed&) = default;
    };
    // All offsets of the group. The source has deleted any others, as it does with their topic.
    void on_source(const std::string& group, const std::vector<Committed>& commits);
    // Whether the source's offsets also replace those that consumers committed at the target.
    void set_source_decides(bool decides) { source_decides_ = decides; }
    // Groups to compare with the target: those that have moved, or all.
    enum class Which { kMoved, kAll };
    [[nodiscard]] std::vector<std::string> groups(Which which) const;
    [[nodiscard]] std::vector<Committed> committed(const std::string& group) const;
    [[nodiscard]] bool is_current(const Committed& committed) const;

    // Where the group goes on at the target.
    struct Place {
        Offset offset;
        bool arrived = true;  // what the group has read at the source is there up to its offset
        // No record from the source lies there: good for groups that have no offset yet.
        bool only_first = false;
        // The log ends there; what is committed beyond it is of a log that is gone.
        Offset log_end{INT64_MAX};
        // Only a groups link sets this: the place if the target's own commit does not count as
        // read.
        std::optional<Offset> by_roots = std::nullopt;
    };
    // The offset to write, nothing when there is nothing to do.
    [[nodiscard]] std::optional<Offset> decide(
        const GroupPartition& which, const std::optional<TargetCommit>& there, Place place
    );
    // What goes with it: the source's own metadata, or, where there is none, which source offset
    // this link has carried.
    [[nodiscard]] std::string metadata_for(const Committed& committed) const;
    // The write was done, for this source offset.
    void on_written(const GroupPartition& which, Offset source_offset);
    // The target needs no write for this commit, so its group no longer counts as moved.
    void on_settled(const Committed& committed);

 private:
    struct Entry {
        Committed source{{}, kNoOffset, {}};
        bool moved_back = false;  // the newest source offset is below an earlier one
        bool settled = false;     // the target had what it should when it was looked at last
    };
    [[nodiscard]] bool was_set_back(const Entry& entry, const TargetCommit& there) const;

    std::string link_;
    bool source_decides_ = false;
    std::map<GroupPartition, Entry> entries_;
};

}  // namespace sealane::mirror
