#pragma once
// SchemaImporter: for a link with `schemas: import`, keeps the target's registry in IMPORT mode
// while the target is the standby, and copies the source's schemas there with their IDs and
// compatibility levels. Once the target is the primary, it sets READWRITE. That needs no source, so
// it outlives the sessions.

#include "common/runtime/task_group.hpp"
#include "common/schemas/registry.hpp"
#include "mirror/target/link_board.hpp"
#include "mirror/transport/peer_memory.hpp"

#include <set>

namespace sealane::mirror {

class SchemaImporter {
 public:
    // `ping` sends request() to the source side at once.
    SchemaImporter(
        LinkBoard& board, std::function<void()> ping, std::size_t most_bytes = kMostKeptBytes
    );

    [[nodiscard]] runtime::Task<void> loop(
        runtime::TaskGroup& tasks, std::function<bool()> is_active
    );
    void begin_session();
    // kMalformed: the compatibility levels need too much memory.
    [[nodiscard]] Status take(const schemas::RegistryUpdate& update);
    [[nodiscard]] schemas::RegistryUpdate request() const {
        return {.round = round_, .is_last_round = phase_ == Phase::kLastRound};
    }
    // Returns nothing if the registry is as the target's role needs it.
    [[nodiscard]] std::optional<LinkFinding> finding() const;

    // These three keep records behind their schemas (schema_hold.cpp). The first one returns the
    // IDs for which the batches should wait.
    [[nodiscard]] std::set<schemas::WireId> awaited_ids(const BufferSlice& batches) const;
    // Returns when a listing from after this call is imported, after 2 s, or when the session stops
    // and calls wake().
    [[nodiscard]] runtime::Task<void> await_import(
        std::set<schemas::WireId> ids, const runtime::TaskGroup& session
    );
    void wake() { imported_.notify_all(); }

 private:
    enum class Phase : std::uint8_t {
        kUndecided,  // the link is idle, or has not begun
        kImporting,
        kLastRound,  // the target is the primary, and its registry is still in IMPORT mode
        kOpen,
    };
    [[nodiscard]] runtime::Task<Status> step();
    [[nodiscard]] runtime::Task<Status> follow(bool is_standby);
    [[nodiscard]] runtime::Task<Status> open();
    // Continues after a version that the registry refuses, and returns the first such error.
    [[nodiscard]] runtime::Task<Status> import_changes();
    [[nodiscard]] runtime::Task<Status> import_one(schemas::SubjectVersion one);
    [[nodiscard]] runtime::Task<Status> reserve_ids();
    // Leaves the levels that it has no time for, or that the registry refuses, for the next call.
    [[nodiscard]] runtime::Task<Status> import_levels(Duration time);
    [[nodiscard]] Status take_levels(const schemas::RegistryUpdate& update);
    void forget_level(const std::string& subject);
    void forget_levels();
    void ask_for_listing();
    [[nodiscard]] bool is_following() const;
    void note_imported_ids();

    LinkBoard& board_;
    std::function<void()> ping_;
    schemas::Registry registry_;
    Phase phase_ = Phase::kUndecided;
    Instant next_check_;  // of the registry's mode and content
    schemas::SubjectVersions wanted_;
    std::size_t wanted_bytes_ = 0;
    schemas::SubjectVersions present_;
    // Rounds are as in schemas::RegistryUpdate.
    std::int64_t last_round_ = 0;
    std::int64_t round_ = 0;
    std::int64_t listed_round_ = 0;
    std::int64_t imported_round_ = 0;
    Instant asked_at_;  // or when the last part of the listing arrived
    std::string source_error_;
    std::string target_error_;
    std::map<std::string, std::string> levels_;  // by subject, as the source last reported them
    std::set<std::string> due_levels_;           // their subjects
    MemoryBudget<std::string> level_budget_;
    std::string level_error_;  // of the source
    bool has_all_levels_ = false;
    bool has_imported_levels_ = false;  // all of them, at least once
    // Records do not wait for these IDs.
    schemas::SchemaId largest_imported_id_ = 0;
    std::set<schemas::WireId> settled_ids_;
    // Records with this ID have stopped waiting for that round.
    schemas::WireId overdue_id_;
    std::int64_t overdue_round_ = 0;
    bool has_news_ = false;
    runtime::Event woken_;
    runtime::Event imported_;
};

}  // namespace sealane::mirror
