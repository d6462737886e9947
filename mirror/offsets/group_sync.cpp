#include "mirror/offsets/group_sync.hpp"

#include "common/kafka/messages/link_mark.hpp"

#include <charconv>
#include <set>

namespace sealane::mirror {
namespace {

using kafka::kLinkMark;

std::string mark(const std::string& link, Offset source) {
    return std::string(kLinkMark) + link + " " + std::to_string(source.value);
}

std::string_view application_metadata(std::string_view metadata) {
    return metadata.starts_with(kLinkMark) ? std::string_view() : metadata;
}

}  // namespace

bool is_link_mark(std::string_view metadata) {
    return metadata.starts_with(kLinkMark);
}

std::optional<Offset> marked_offset(std::string_view metadata, std::string_view link) {
    if (!metadata.starts_with(kLinkMark)) return std::nullopt;
    metadata.remove_prefix(kLinkMark.size());
    if (!metadata.starts_with(link) || metadata.size() <= link.size() + 1) return std::nullopt;
    metadata.remove_prefix(link.size() + 1);
    std::int64_t offset = 0;
    const char* const end = metadata.data() + metadata.size();
    const auto read = std::from_chars(metadata.data(), end, offset);
    if (read.ec != std::errc{} || read.ptr != end) return std::nullopt;
    return Offset(offset);
}

void GroupSync::on_source(const std::string& group, const std::vector<Committed>& commits) {
    std::set<GroupPartition> told;
    for (const Committed& commit : commits) {
        told.insert(commit.which);
        Entry& entry = entries_[commit.which];
        if (commit.offset < entry.source.offset) entry.moved_back = true;
        if (commit != entry.source) entry.settled = false;
        entry.source = commit;
    }
    auto at = entries_.lower_bound({group, {}});
    while (at != entries_.end() && at->first.group == group)
        at = told.contains(at->first) ? std::next(at) : entries_.erase(at);
}

std::vector<std::string> GroupSync::groups(Which which) const {
    std::vector<std::string> all;
    for (const auto& [key, entry] : entries_) {
        const bool wanted = which == Which::kAll || !entry.settled;
        if (wanted && (all.empty() || all.back() != key.group)) all.push_back(key.group);
    }
    return all;
}

std::vector<GroupSync::Committed> GroupSync::committed(const std::string& group) const {
    std::vector<Committed> all;
    for (auto at = entries_.lower_bound({group, {}}); at != entries_.end(); ++at) {
        if (at->first.group != group) break;
        if (at->second.source.offset >= Offset(0)) all.push_back(at->second.source);
    }
    return all;
}

bool GroupSync::was_set_back(const Entry& entry, const TargetCommit& there) const {
    if (source_decides_) return true;
    // A consumer here has read on: links write no epochs.
    if (there.epoch != kNoLeaderEpoch) return false;
    if (const auto carried = marked_offset(there.metadata, link_))
        return *carried > entry.source.offset;
    // What the source's consumer had noted with it was carried too, and left no room for a mark.
    const bool carried = !there.metadata.empty() && !there.metadata.starts_with(kLinkMark);
    return carried || entry.moved_back;
}

std::optional<Offset> GroupSync::decide(
    const GroupPartition& which, const std::optional<TargetCommit>& there, Place place
) {
    const auto found = entries_.find(which);
    if (found == entries_.end()) return std::nullopt;
    Entry& entry = found->second;
    const bool beyond_data = there && there->offset > place.log_end;
    const bool behind = there && there->offset < place.offset && !place.only_first;
    const bool ahead = there && there->offset > place.offset && !place.only_first;
    const bool write = !there || beyond_data || behind || (ahead && was_set_back(entry, *there));
    const bool has_old_metadata =
        there && there->offset == place.offset &&
        (source_decides_ || there->epoch == kNoLeaderEpoch) &&
        application_metadata(there->metadata) != application_metadata(entry.source.metadata);
    if (write || has_old_metadata) return place.offset;
    entry.settled = place.arrived;
    entry.moved_back = false;
    return std::nullopt;
}

std::string GroupSync::metadata_for(const Committed& committed) const {
    const bool own = !committed.metadata.empty() && !committed.metadata.starts_with(kLinkMark);
    return own ? committed.metadata : mark(link_, committed.offset);
}

void GroupSync::on_written(const GroupPartition& which, Offset source_offset) {
    const auto found = entries_.find(which);
    if (found == entries_.end() || found->second.source.offset != source_offset) return;
    found->second.moved_back = false;
}

bool GroupSync::is_current(const Committed& committed) const {
    const auto found = entries_.find(committed.which);
    return found != entries_.end() && found->second.source == committed;
}

void GroupSync::on_settled(const Committed& committed) {
    if (is_current(committed)) entries_.at(committed.which).settled = true;
}

}  // namespace sealane::mirror
