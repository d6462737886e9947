#pragma once
// SchemaImporter: for a link with `schemas: import`, keeps the target's registry in IMPORT mode
// while the target is the standby, and copies the source's schemas there with their IDs. Once the
// target is the primary, it sets READWRITE. That needs no source, so it outlives the sessions.

#include "common/runtime/task_group.hpp"
#include "common/schemas/registry.hpp"
#include "mirror/target/link_board.hpp"

namespace sealane::mirror {

class SchemaImporter {
 public:
    // `ping` sends round() to the source side at once.
    SchemaImporter(LinkBoard& board, std::function<void()> ping);

    [[nodiscard]] runtime::Task<void> loop(
        runtime::TaskGroup& tasks, std::function<bool()> is_active
    );
    void begin_session();
    void take(const schemas::RegistryUpdate& update);
    [[nodiscard]] std::int64_t round() const { return round_; }
    // Returns nothing if the registry is as the target's role needs it.
    [[nodiscard]] std::optional<LinkFinding> finding() const;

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
    void ask_for_listing();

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
    bool has_news_ = false;
    runtime::Event woken_;
};

}  // namespace sealane::mirror
