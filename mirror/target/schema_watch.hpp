#pragma once
// SchemaWatch: checks, for one session, that the schema IDs which the source side has sampled mean
// the same at the target. What it finds changes the status, and stops no partition.

#include "common/link/copy_notes.hpp"
#include "common/runtime/task_group.hpp"
#include "common/schemas/id_check.hpp"
#include "mirror/target/link_board.hpp"
#include "mirror/transport/peer_memory.hpp"

namespace sealane::mirror {

class SchemaWatch {
 public:
    // The target's cluster must declare a registry.
    explicit SchemaWatch(LinkBoard& board, std::size_t most_bytes = kMostKeptBytes)
        : board_(board),
          registry_(board.world(), *board.context.config.registry_of(board.context.half.cluster)),
          budget_("schemas in use", most_bytes),
          woken_(board.world().waits()) {}

    void start(runtime::TaskGroup& session) {
        session.spawn([this, &session] { return loop(session); });
    }
    // kMalformed: the watched IDs need too much memory.
    [[nodiscard]] Status take(const std::vector<schemas::IdMeaning>& changes);

    // The first fault of each source topic.
    [[nodiscard]] std::map<std::string, std::string> faults() const;
    [[nodiscard]] std::vector<std::string> warnings() const;

 private:
    struct Watched {
        schemas::IdMeaning meaning;
        schemas::IdVerdict verdict = {};
        bool changes_keys = false;  // the link gives them another ID
        Instant next_check = {};
        bool awaits_import = false;  // it was missing once, perhaps only because it is new
    };
    [[nodiscard]] runtime::Task<void> loop(runtime::TaskGroup& session);
    [[nodiscard]] bool is_replicated(const std::string& registry_topic) const;
    // `notes` are read when they are first needed.
    [[nodiscard]] runtime::Task<void> check(
        schemas::IdMeaning meaning, std::optional<client::NotesOfCopies>& notes
    );
    void note(const schemas::IdMeaning& meaning, schemas::SchemaId id, schemas::IdVerdict verdict);

    LinkBoard& board_;
    schemas::Registry registry_;
    std::map<schemas::UsedId, Watched> watched_;
    MemoryBudget<schemas::UsedId> budget_;
    bool has_changes_ = false;
    runtime::Event woken_;
};

}  // namespace sealane::mirror
