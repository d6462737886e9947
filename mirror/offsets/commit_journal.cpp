#include "mirror/offsets/commit_journal.hpp"

#include "common/kafka/records/versioned_record.hpp"

#include <utility>

namespace sealane::kafka {

template struct MessageCodec<mirror::JournalHeader>;
template struct MessageCodec<mirror::JournalKey>;
template struct MessageCodec<mirror::JournalEntry>;

}  // namespace sealane::kafka

namespace sealane::mirror {

JournalEntry JournalEntry::unchanged(const GroupSync::Committed& committed) {
    JournalEntry entry;
    entry.is_checked = true;
    entry.source = committed.offset;
    if (committed.upstream) entry.copy = committed.upstream->committed;
    return entry;
}

// A link commits no epoch, and always some metadata: its mark, or the application's own.
bool JournalEntry::has_written(std::string_view link, const TargetCommit& commit) const {
    if (commit.epoch != kNoLeaderEpoch || commit.metadata.empty()) return false;
    if (is_link_mark(commit.metadata)) return marked_offset(commit.metadata, link).has_value();
    return commit.offset == written || commit.offset == written_before;
}

// Another link takes this link's commit as read, and may have advanced it.
bool JournalEntry::may_skip(std::string_view link, const TargetCommit& commit) const {
    if (is_checked) return false;
    return has_written(link, commit) || (written != kNoOffset && is_link_mark(commit.metadata));
}

std::optional<Offset> JournalEntry::decide(
    std::string_view link,
    const GroupSync::Committed& committed,
    const std::optional<TargetCommit>& there,
    const GroupSync::Place& place
) {
    if (place.by_roots) return decide_for_sibling(link, committed, there, place);
    const bool own = there && has_written(link, *there);
    is_checked = !there || there->offset <= place.offset || !may_skip(link, *there);
    const auto write = [&] {
        written = place.offset;
        written_before = own ? there->offset : kNoOffset;
        return place.offset;
    };
    if (committed.is_echo) return there ? std::nullopt : std::optional(write());
    if (const JournalEntry now = unchanged(committed); now.source != source || now.copy != copy) {
        // What was committed before the reverse link ran may have passed the target's own records.
        const bool became_two_way = own && copy == kNoOffset && now.copy != kNoOffset;
        const bool still_rewinds = rewinds && there && there->offset == outdated;
        rewinds = now.source < source || now.copy < copy || became_two_way || still_rewinds;
        outdated = there && (!own || rewinds) ? there->offset : kNoOffset;
        source = now.source;
        copy = now.copy;
    }
    if (!there || !is_checked) return write();
    const bool by_link = own || is_link_mark(there->metadata);
    const bool is_outdated = there->offset == outdated;
    const bool may_rewind = own || (!by_link && there->epoch == kNoLeaderEpoch);
    const bool was_ahead = own && marked_offset(there->metadata, link).value_or(source) > source;
    const bool advances = there->offset < place.offset && (by_link || is_outdated);
    const bool goes_back =
        there->offset > place.offset && may_rewind && (was_ahead || (is_outdated && rewinds));
    if (!place.only_first && (advances || goes_back)) return write();
    if (place.arrived || !is_outdated) settle();
    return std::nullopt;
}

std::optional<Offset> JournalEntry::decide_for_sibling(
    std::string_view link,
    const GroupSync::Committed& committed,
    const std::optional<TargetCommit>& there,
    const GroupSync::Place& place
) {
    const bool own = there && has_written(link, *there);
    const auto write = [&](Offset offset) {
        written = offset;
        written_before = own ? there->offset : kNoOffset;
        return offset;
    };
    const Offset before = std::exchange(source, committed.offset);
    if (!there) {
        // An echo fills a rebuilt cluster, but does not restore a deleted or expired group.
        if (committed.is_echo && is_checked && !committed.has_members) return std::nullopt;
        return write(*place.by_roots);
    }
    is_checked = true;
    if (committed.is_echo || there->offset != outdated) settle();
    if (!committed.is_echo && source != before) {
        rewinds = rewinds || source < before;
        outdated = there->offset;
    }
    if (rewinds && *place.by_roots < there->offset) return write(*place.by_roots);
    rewinds = false;
    if (there->offset < place.offset && (own || there->offset == outdated))
        return write(place.offset);
    return std::nullopt;
}

Status CommitJournal::apply(const kafka::Record& record) {
    SEALANE_TRY(const JournalKey key, kafka::read_versioned<JournalKey>(record.key));
    if (!record.value) {
        entries.erase(key);
    } else if (key.group.empty()) {
        SEALANE_TRY(header, kafka::read_versioned<JournalHeader>(record.value));
    } else {
        SEALANE_TRY(const auto entry, kafka::read_versioned<JournalEntry>(record.value));
        entries.insert_or_assign(key, entry);
    }
    return {};
}

Result<kafka::Record> CommitJournal::record_of(const JournalKey& key, WallTime at) const {
    kafka::Record record;
    record.timestamp = at;
    SEALANE_TRY(record.key, kafka::versioned(key));
    if (key.group.empty() && header) {
        SEALANE_TRY(record.value, kafka::versioned(*header));
    } else if (const auto entry = entries.find(key); entry != entries.end()) {
        SEALANE_TRY(record.value, kafka::versioned(entry->second));
    }
    return record;
}

bool CommitJournal::has_written(
    std::string_view link,
    const std::string& group,
    const TopicPartition& partition,
    const TargetCommit& commit
) const {
    JournalKey wanted{group, partition.topic, partition.partition};
    for (auto at = entries.lower_bound(wanted); at != entries.end(); ++at) {
        wanted.source_topic = at->first.source_topic;
        if (at->first != wanted) break;
        if (at->second.has_written(link, commit)) return true;
    }
    return JournalEntry{}.has_written(link, commit);
}

}  // namespace sealane::mirror
