#include "topology/deploy/revisions/revision_history.hpp"

#include "common/base/mutants.hpp"
#include "common/base/text.hpp"
#include "topology/base/text_format.hpp"

#include <algorithm>
#include <set>

namespace sealane::topology {
namespace {

constexpr std::size_t kPastRevisionsMax = 100;
constexpr std::size_t kPastValueBytesMax = 64 * 1024;
constexpr std::size_t kShownRevisionsMax = 3;
constexpr std::size_t kShownChangesMax = 8;

using OptionalValue = std::optional<std::string>;
using ValueChanges = std::vector<ValueChange>;

OptionalValue value_at(const FileValues& values, const std::string& path) {
    const auto found = values.find(path);
    return found == values.end() ? OptionalValue() : found->second;
}

std::size_t bytes_of_values(const PastRevision& one) {
    std::size_t bytes = 0;
    for (const std::string& path : one.added) bytes += path.size();
    for (const auto& [path, value] : one.replaced) bytes += path.size() + value.size();
    return bytes;
}

// Returns what each revision has changed, in the order of the history.
std::vector<ValueChanges> changes_of_revisions(const RevisionHistory& history, FileValues values) {
    std::vector<ValueChanges> all(history.size());
    for (std::size_t i = history.size(); i-- > 0;) {
        for (const std::string& path : history[i].added) {
            all[i].push_back({path, std::nullopt, value_at(values, path)});
            values.erase(path);
        }
        for (const auto& [path, before] : history[i].replaced) {
            all[i].push_back({path, before, value_at(values, path)});
            values[path] = before;
        }
        std::ranges::sort(all[i], {}, &ValueChange::path);
    }
    return all;
}

// A shallow clone shows only that it is not newer than a revision.
bool is_missing_in_git(const PastRevision& past, const LocalFile& local) {
    const Checkout& then = past.checkout;
    const Checkout& now = local.checkout;
    if (then.commit.empty() || now.commit.empty() || past.revision <= local.revision_in_git)
        return false;
    return !local.is_shallow_clone || now.commit == then.commit ||
           now.commit_time_s < then.commit_time_s;
}

bool was_applied_from_here(const PastRevision& past, const LocalFile& local) {
    return past.checkout.person == local.checkout.person &&
           past.checkout.folder == local.checkout.folder;
}

// Each job of a pipeline creates the same folder anew, usually on a host with another name.
bool was_applied_by_earlier_job(const PastRevision& past, const LocalFile& local) {
    const auto user_of = [](const Checkout& one) {
        return one.person.substr(0, one.person.find('@'));
    };
    return user_of(past.checkout) == user_of(local.checkout) &&
           past.checkout.folder == local.checkout.folder &&
           local.folder_created_ms > past.applied_at_ms;
}

// Git has no trace of a file that was edited before it was applied, but it shows a checkout that
// lacks the commit on which that edit was made.
bool is_commit_missing(const PastRevision& past, const LocalFile& local) {
    return is_missing_in_git(past, local) &&
           (past.checkout.is_committed || local.lacked_commits.contains(past.checkout.commit) ||
            local.checkout.commit_time_s < past.checkout.commit_time_s);
}

bool has_had_revision(const PastRevision& past, const LocalFile& local) {
    if (past.revision <= local.revision_in_git || SEALANE_MUTANT("every-file-descends"))
        return true;
    if (is_commit_missing(past, local)) return false;
    return was_applied_from_here(past, local) || was_applied_by_earlier_job(past, local);
}

// Returns how many revisions the file is known to descend from. A value that first appeared in a
// revision shows that the file's author has had that revision, unless git shows otherwise.
std::size_t count_ancestors(
    const RevisionHistory& history,
    const std::vector<ValueChanges>& changes,
    const FileValues& file,
    const LocalFile& local
) {
    std::size_t count = 0;
    std::set<std::pair<std::string, OptionalValue>> earlier;
    for (std::size_t i = 0; i < history.size(); ++i) {
        if (has_had_revision(history[i], local)) count = i + 1;
        for (const ValueChange& change : changes[i]) {
            earlier.emplace(change.path, change.before);
            if (!is_commit_missing(history[i], local) &&
                value_at(file, change.path) == change.after &&
                !earlier.contains({change.path, change.after}))
                count = i + 1;
        }
    }
    return count;
}

// A checkout that is merely old has not been written since the last revision was applied. The rerun
// of a pipeline's job recreates the file, even in the same folder, but lacks the later commits.
bool is_deliberate_revert(
    const std::vector<UndoneRevision>& undone, const PastRevision& last, const LocalFile& local
) {
    const auto is_missing = [&local](const UndoneRevision& one) {
        return is_missing_in_git(*one.revision, local);
    };
    return local.repeats_a_revision && std::ranges::none_of(undone, is_missing) &&
           local.written_ms > last.applied_at_ms;
}

// Returns the revisions from the index `first` on whose changes the file lacks, the newest first. A
// third value may be a deliberate edit of the applied one, unless `conflicts` holds for the
// revision.
std::vector<UndoneRevision> revisions_lacked(
    const RevisionHistory& history,
    const std::vector<ValueChanges>& changes,
    std::size_t first,
    const FileValues& applied,
    const FileValues& file,
    auto conflicts
) {
    std::vector<UndoneRevision> lacked;
    std::set<std::string> reported;
    for (std::size_t i = history.size(); i-- > first;) {
        UndoneRevision one{&history[i], {}};
        for (const ValueChange& change : changes[i]) {
            ValueChange now{
                change.path, value_at(applied, change.path), value_at(file, change.path)
            };
            const bool is_lost = now.after == change.before || conflicts(history[i]);
            if (is_lost && now.before != now.after && reported.insert(change.path).second)
                one.changes.push_back(std::move(now));
        }
        if (!one.changes.empty()) lacked.push_back(std::move(one));
    }
    return lacked;
}

std::string change_phrase(const ValueChange& change) {
    if (!change.after) return "remove " + change.path;
    if (change.before)
        return concat("set ", change.path, " from ", *change.before, " to ", *change.after);
    return "add " + change.path + (change.after->empty() ? "" : ": " + *change.after);
}

std::string undone_revision_text(const UndoneRevision& one) {
    const std::vector<std::string> phrases = change_phrases(one.changes);
    std::string list;
    for (std::size_t i = 0; i < std::min(phrases.size(), kShownChangesMax); ++i)
        list += (i == 0 ? "" : "; ") + phrases[i];
    if (phrases.size() > kShownChangesMax)
        list += concat("; and ", phrases.size() - kShownChangesMax, " more");
    const Checkout& checkout = one.revision->checkout;
    return concat(
        "revision ",
        one.revision->revision,
        ", which ",
        checkout.person,
        " applied from ",
        checkout.folder,
        " at ",
        utc_text(WallTime{one.revision->applied_at_ms}),
        " (it would ",
        list,
        ")"
    );
}

}  // namespace

std::vector<ValueChange> value_changes(const FileValues& from, const FileValues& to) {
    ValueChanges changes;
    for (const auto& [path, value] : from)
        if (value_at(to, path) != value) changes.push_back({path, value, value_at(to, path)});
    for (const auto& [path, value] : to)
        if (!from.contains(path)) changes.push_back({path, std::nullopt, value});
    std::ranges::sort(changes, {}, &ValueChange::path);
    return changes;
}

std::vector<std::string> change_phrases(const std::vector<ValueChange>& changes) {
    std::vector<std::string> phrases;
    std::string item;
    for (const ValueChange& change : changes) {
        if (!item.empty() && change.path.starts_with(item)) continue;
        const bool is_whole_item = change.path.ends_with(']') && (!change.before || !change.after);
        item = is_whole_item ? change.path + "." : "";
        phrases.push_back(change_phrase(change));
    }
    return phrases;
}

void add_revision(
    RevisionHistory& history, PastRevision revision, const std::vector<ValueChange>& changes
) {
    for (const ValueChange& change : changes) {
        if (change.before) revision.replaced[change.path] = *change.before;
        if (!change.before) revision.added.push_back(change.path);
    }
    history.push_back(std::move(revision));
    std::size_t bytes = 0;
    for (const PastRevision& one : history) bytes += bytes_of_values(one);
    while (history.size() > kPastRevisionsMax || (history.size() > 1 && bytes > kPastValueBytesMax)
    ) {
        bytes -= bytes_of_values(history.front());
        history.erase(history.begin());
    }
}

std::vector<UndoneRevision> undone_revisions(
    const RevisionHistory& history,
    const FileValues& applied,
    const FileValues& file,
    const LocalFile& local
) {
    const std::vector<ValueChanges> changes = changes_of_revisions(history, applied);
    const std::size_t ancestors = count_ancestors(history, changes, file, local);
    const auto is_missing = [&local](const PastRevision& past) {
        return is_missing_in_git(past, local);
    };
    auto undone = revisions_lacked(history, changes, ancestors, applied, file, is_missing);
    if (!undone.empty() && is_deliberate_revert(undone, history.back(), local)) undone.clear();
    return undone;
}

std::vector<UndoneRevision> reverted_revisions(
    const RevisionHistory& history,
    const FileValues& applied,
    const FileValues& file,
    const LocalFile& local
) {
    // Otherwise, every removal from a file outside git would name the revision that added the item.
    const bool has_whole_history = !local.checkout.commit.empty() && !local.is_shallow_clone;
    std::size_t first = history.size();
    while (first > 0 && history[first - 1].revision > local.revision_in_git &&
           (first == history.size() ||
            (has_whole_history && !history[first - 1].checkout.commit.empty())))
        --first;
    const auto never = [](const PastRevision&) { return false; };
    return revisions_lacked(
        history, changes_of_revisions(history, applied), first, applied, file, never
    );
}

std::string undone_text(const std::vector<UndoneRevision>& undone) {
    std::string text;
    for (std::size_t i = 0; i < std::min(undone.size(), kShownRevisionsMax); ++i)
        text += (i == 0 ? "" : ", and ") + undone_revision_text(undone[i]);
    if (undone.size() > kShownRevisionsMax)
        text += concat(", and ", undone.size() - kShownRevisionsMax, " more");
    return text;
}

}  // namespace sealane::topology
