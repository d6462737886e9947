#pragma once
// DrillNotes: keeps a running drill in its journal, and finds it again.

#include "topology/drill/drill_journal.hpp"
#include "topology/drill/drill_state.hpp"

namespace sealane::topology {

class DrillNotes {
 public:
    DrillNotes(client::ClusterClient& standby, DrillResult& state);
    // Call before destroying.
    [[nodiscard]] runtime::Task<void> stop() { co_await journal_.stop(); }

    // How far the drill is, and the probes. Fails as stopped if the run was dismissed.
    [[nodiscard]] runtime::Task<Status> note();
    // What has changed of the probes since.
    [[nodiscard]] runtime::Task<Status> note_probes();
    // The end: the report stays, here and in the other cluster if that answers.
    [[nodiscard]] runtime::Task<Status> close(client::ClusterClient& primary, std::string report);

    // An operator cannot tell a hung run from a dead one, and may abort its drill or resume it
    // elsewhere. Either dismisses this run, and this call then fails as stopped.
    [[nodiscard]] runtime::Task<Status> check_not_dismissed(Duration timeout);
    // What has dismissed the run, as in "was aborted". Empty while the drill belongs to the run.
    [[nodiscard]] const std::string& dismissal() const { return dismissal_; }
    // Stores the other command's state again if a late note of this run has replaced it.
    [[nodiscard]] runtime::Task<Status> withdraw();

 private:
    void observe(const DrillJournal::Entry& entry);
    [[nodiscard]] std::vector<DrillJournal::Entry> changed_probes();

    runtime::World& world_;
    DrillResult& state_;
    DrillJournal journal_;
    std::vector<Probe> noted_;
    std::size_t settled_ = 0;  // probes below are noted and will not change
    Offset read_to_ = kNoOffset;
    std::string dismissal_;
    std::optional<std::string> others_state_;  // the last one that another command has stored
    std::optional<std::string> last_state_;
};

// Keys of the journal: the drill's name; behind a slash what belongs to it.
[[nodiscard]] std::string report_key(const std::string& drill);
// An abort stores this key before it reads or changes anything else.
[[nodiscard]] std::string abort_key(const std::string& drill);

// One drill with its probes; null: there is none of this name.
[[nodiscard]] Result<std::optional<DrillResult>> drill_from(
    const std::map<std::string, std::string>& entries,
    const std::string& drill,
    Instant now,
    WallTime wall
);

}  // namespace sealane::topology
