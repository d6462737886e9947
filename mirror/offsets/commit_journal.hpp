#pragma once
// CommitJournal: what an aggregate link has last done with each group offset, and the rule that
// follows from it. A core. A client's commit at the target overwrites the link's mark, so only the
// journal can tell a restarted mirror whether the source has committed since.
//
//   the target has                           the link commits
//   nothing                                  always
//   less, from a link                        always
//   less, from a client                      if the source has committed since
//   more, from this link or without epoch    if the source has moved back since
//   more, from a link of 0.3.0 or earlier    once: it may have passed other sources' records
//
// It is stored in partition 2 of the link's topic at the target. Keys and values begin with int16
// version 0. The key with an empty group holds the JournalHeader.

#include "common/kafka/codec/codec.hpp"
#include "common/kafka/records/record.hpp"
#include "mirror/offsets/group_sync.hpp"

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace sealane::mirror {

// Tells the link in the opposite direction whose journal this is.
struct JournalHeader {
    static constexpr kafka::MessageSchema kSchema{
        "JournalHeader", kafka::MessageKind::kData, 0x5EB0, {0, 0}, 0
    };
    std::string link;
    std::string source_cluster_id;
    // The groups that keep their names on this link; none with a group prefix.
    std::vector<std::string> groups_include;
    std::vector<std::string> groups_exclude;
    static void fields(auto& io, auto& m) {
        io.field("Link", m.link, kafka::Since{0});
        io.field("SourceClusterId", m.source_cluster_id, kafka::Since{0});
        io.field("GroupsInclude", m.groups_include, kafka::Since{0});
        io.field("GroupsExclude", m.groups_exclude, kafka::Since{0});
    }
    friend bool operator==(const JournalHeader&, const JournalHeader&) = default;
};

struct JournalKey {
    static constexpr kafka::MessageSchema kSchema{
        "JournalKey", kafka::MessageKind::kData, 0x5EB1, {0, 0}, 0
    };
    std::string group;  // at the target, as are the topic and the partition
    std::string topic;
    PartitionId partition{};
    std::string source_topic = {};  // empty: the source has a copy of the target's topic
    static void fields(auto& io, auto& m) {
        io.field("Group", m.group, kafka::Since{0});
        io.field("Topic", m.topic, kafka::Since{0});
        io.field("Partition", m.partition, kafka::Since{0});
        io.field("SourceTopic", m.source_topic, kafka::Since{0});
    }
    friend auto operator<=>(const JournalKey&, const JournalKey&) = default;
};

struct JournalEntry {
    static constexpr kafka::MessageSchema kSchema{
        "JournalEntry", kafka::MessageKind::kData, 0x5EB2, {0, 0}, 0
    };
    // The source's commit that the link has seen last: Committed::offset and Upstream::committed.
    Offset source = kNoOffset;
    Offset copy = kNoOffset;
    // An entry is stored before its commit is sent, so the target may hold either of these.
    Offset written = kNoOffset;
    Offset written_before = kNoOffset;
    // The target's commit that is older than `source` and still has to be replaced.
    Offset outdated = kNoOffset;
    bool rewinds = false;  // even by a lower offset
    // The target's commit is known not to pass unread records. Version 0.3.0 drops this field.
    // In a groups link, it says that the target has had a commit.
    bool is_checked = false;
    static void fields(auto& io, auto& m) {
        io.field("Source", m.source, kafka::Since{0});
        io.field("Copy", m.copy, kafka::Since{0});
        io.field("Written", m.written, kafka::Since{0});
        io.field("WrittenBefore", m.written_before, kafka::Since{0});
        io.field("Outdated", m.outdated, kafka::Since{0});
        io.field("Rewinds", m.rewinds, kafka::Since{0});
        io.field("IsChecked", m.is_checked, kafka::Since{0}, kafka::Tagged{0});
    }
    friend bool operator==(const JournalEntry&, const JournalEntry&) = default;

    // An entry that takes the source's commit for unchanged, for use while the journal is unread.
    [[nodiscard]] static JournalEntry unchanged(const GroupSync::Committed& committed);
    // The offset that `link` has to commit, or nothing. Store the entry before committing.
    [[nodiscard]] std::optional<Offset> decide(
        std::string_view link,
        const GroupSync::Committed& committed,
        const std::optional<TargetCommit>& there,
        const GroupSync::Place& place
    );
    // The same for a groups link, where both clusters hold one group's place in the same records.
    [[nodiscard]] std::optional<Offset> decide_for_sibling(
        std::string_view link,
        const GroupSync::Committed& committed,
        const std::optional<TargetCommit>& there,
        const GroupSync::Place& place
    );
    // The target holds what it should.
    void settle() {
        outdated = kNoOffset;
        rewinds = false;
        is_checked = true;
    }
    // Whether an older version of `link` may have moved the commit past other sources' records.
    [[nodiscard]] bool may_skip(std::string_view link, const TargetCommit& commit) const;
    [[nodiscard]] bool has_written(std::string_view link, const TargetCommit& commit) const;
};

struct CommitJournal {
    std::optional<JournalHeader> header;
    std::map<JournalKey, JournalEntry> entries;

    // kMalformed: the record does not belong to a journal.
    [[nodiscard]] Status apply(const kafka::Record& record);
    // The record with the key's entry, or a tombstone if there is none.
    [[nodiscard]] Result<kafka::Record> record_of(const JournalKey& key, WallTime at) const;
    // Whether `link`, whose journal this is, has made the commit.
    [[nodiscard]] bool has_written(
        std::string_view link,
        const std::string& group,
        const TopicPartition& partition,
        const TargetCommit& commit
    ) const;
};

}  // namespace sealane::mirror
