#pragma once
// Decides whether a topology file descends from the applied revision, and so contains what others
// have applied. The evidence is git's history, the checkout from which each revision was applied,
// and what each revision has changed.

#include "topology/model/file_values.hpp"

#include <cstdint>
#include <optional>
#include <set>
#include <vector>

namespace sealane::topology {

// Where a topology file is. The members about git are empty unless git tracks the file.
struct Checkout {
    std::string person;  // "alice@laptop"
    std::string folder;
    std::string commit = {};  // HEAD
    std::int64_t commit_time_s = 0;
    std::string blob = {};      // git's hash of the file
    bool is_committed = false;  // the commit has exactly this file
};

struct PastRevision {
    std::int64_t revision = 0;
    std::int64_t applied_at_ms = 0;
    Checkout checkout;
    std::vector<std::string> added = {};  // paths
    FileValues replaced = {};             // what the changed and removed paths had before
};
using RevisionHistory = std::vector<PastRevision>;  // the newest is last

// The file that is about to be applied. A time is 0 if the file system does not report it.
struct LocalFile {
    Checkout checkout;
    std::int64_t folder_created_ms = 0;
    std::int64_t written_ms = 0;
    bool is_shallow_clone = false;
    std::int64_t revision_in_git = 0;  // the newest one that git's history contains
    bool repeats_a_revision = false;   // it deploys the same as an earlier revision
    // The commits of later revisions that git's whole history shows to be no ancestors of HEAD.
    std::set<std::string> lacked_commits = {};
};

// An empty side means that the path does not exist there.
struct ValueChange {
    std::string path;
    std::optional<std::string> before;
    std::optional<std::string> after;
};
[[nodiscard]] std::vector<ValueChange> value_changes(const FileValues& from, const FileValues& to);
// One phrase for each change, such as "set PATH from 1 to 2". An item that is added or removed
// stands for its contents. `changes` is ordered by path.
[[nodiscard]] std::vector<std::string> change_phrases(const std::vector<ValueChange>& changes);

// Appends a revision, and drops the oldest ones so that the history stays small.
void add_revision(
    RevisionHistory& history, PastRevision revision, const std::vector<ValueChange>& changes
);

struct UndoneRevision {
    const PastRevision* revision = nullptr;
    std::vector<ValueChange> changes;  // from the applied values to those of the file
};
// Returns the revisions that the file lacks by accident, the newest first. The result is empty if
// the file descends from the applied revision, or deliberately reverts to an earlier one.
[[nodiscard]] std::vector<UndoneRevision> undone_revisions(
    const RevisionHistory& history,
    const FileValues& applied,
    const FileValues& file,
    const LocalFile& local
);
// For a file that is accepted, returns the revisions whose values it sets back although git does
// not have them. A deliberate edit cannot be told from a lost one, as after `git stash`.
[[nodiscard]] std::vector<UndoneRevision> reverted_revisions(
    const RevisionHistory& history,
    const FileValues& applied,
    const FileValues& file,
    const LocalFile& local
);
// "revision 2, which alice@laptop applied from /srv/kafka at TIME (it would remove PATH)"
[[nodiscard]] std::string undone_text(const std::vector<UndoneRevision>& undone);

}  // namespace sealane::topology
