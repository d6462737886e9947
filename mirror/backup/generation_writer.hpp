#pragma once
// GenerationWriter: extends one generation of a backup. In each interval it looks for an exact
// restore point, and then writes a manifest.
//
// Invariants:
//   A. A manifest names only packs that are durable, and has a point only if all records below the
//      point's ends are named by it or by earlier manifests.
//   B. Creating the next manifest is the only lock. A writer that finds it taken stops.

#include "mirror/backup/generation_audit.hpp"
#include "mirror/backup/log_copier.hpp"

#include <map>
#include <optional>
#include <set>

namespace sealane::mirror {

// The end of a generation's chain, from which a writer continues.
struct ChainEnd {
    std::int64_t generation = 0;
    std::int64_t next_number = 0;
    BufferSlice digest = {};
    std::string source_cluster_id = {};
    WallTime began = {};
    WallTime first_point = {};
    WallTime last_point = {};
    LogCursors cursors = {};
    BufferSlice copy_of_last = {};
    WallTime earlier_point = {0};
};
// kCorrupt: the generation has lost manifests, so it must not be continued.
[[nodiscard]] runtime::Task<Result<ChainEnd>> read_chain_end(
    backup::Archive& archive, const backup::Generation& generation
);

class GenerationWriter {
 public:
    // Called after a manifest, with the offset below which the source may delete a log's records.
    using OnStored = std::function<void(const TopicPartition&, const Uuid& topic_id, Offset)>;
    GenerationWriter(BackupContext& context, ChainEnd end, OnStored on_stored);

    // Writes a manifest, which fences any other writer. kAlreadyExists: another one was quicker.
    [[nodiscard]] runtime::Task<Status> claim();
    void start();
    // Ends waits without joining, so that claim() returns as well.
    void interrupt() { tasks_.stop(); }
    [[nodiscard]] runtime::Task<void> stop();

    [[nodiscard]] const ChainEnd& end() const { return end_; }
    [[nodiscard]] const LogCopier& copier() const { return copier_; }
    [[nodiscard]] const std::set<std::string>& replicas() const { return survey_.roles.replicas; }
    // The selected topics that points leave out until their restore has finished.
    [[nodiscard]] std::vector<std::string> topics_being_restored() const;
    // When the source was last as the newest stored point has it. -1: there is no point.
    [[nodiscard]] WallTime current_as_of() const { return current_as_of_; }
    // Why the last interval had no point. Empty if it had one.
    [[nodiscard]] const std::string& obstacle() const { return obstacle_; }
    // Set once the writer has ended by itself.
    [[nodiscard]] const std::optional<Error>& failure() const { return failure_; }
    // Set once an audit has found that the generation has lost an object. The writer continues,
    // because its points still serve the topics that do not need that object.
    [[nodiscard]] const LastingError& damage() const { return damage_; }
    // Why the last audit could not tell.
    [[nodiscard]] const LastingError& audit_error() const {
        return read_back_error_.error ? read_back_error_ : audit_error_;
    }
    [[nodiscard]] const std::optional<backup::RestorePoint>& stored_point() const {
        return stored_point_;
    }
    // While this is set, the writer takes no point that lacks an offline partition.
    void require_all_partitions(bool required) { requires_all_partitions_ = required; }

 private:
    struct Candidate {
        backup::RestorePoint point;
        std::map<TopicPartition, backup::SavedPartition> partitions;
        bool is_confirmed = false;
        std::set<ProducerId> waiting_commits = {};
        bool lacks_transaction_coordinator = false;
        std::set<ProducerId> known_producers = {};  // in that case, those of the other coordinators
        std::map<TopicPartition, Offset> first_ends = {};  // as in SourceRound
    };
    [[nodiscard]] runtime::Task<void> run();
    [[nodiscard]] runtime::Task<void> audit_loop();
    [[nodiscard]] runtime::Task<void> checkpoint_loop();
    [[nodiscard]] std::int64_t copy_bandwidth() const;
    [[nodiscard]] runtime::Task<void> read_back(const std::vector<backup::SectionEntry>& uploaded);
    [[nodiscard]] Status add_offline_partitions(Candidate& candidate);
    [[nodiscard]] runtime::Task<Status> fill_from_previous_point(backup::RestorePoint& point);
    [[nodiscard]] backup::SavedPartition copied_part_of(const TopicPartition& id);
    void add_copies(backup::RestorePoint& point);
    void add_transactions_in_doubt();
    void trim_connect_offsets();
    void add_point(backup::Manifest& manifest, const backup::RestorePoint& point) const;
    [[nodiscard]] runtime::Task<Status> survey();
    [[nodiscard]] runtime::Task<Result<backup::RestorePoint>> find_point(Instant until);
    [[nodiscard]] runtime::Task<Status> try_round(Instant until);
    [[nodiscard]] runtime::Task<Status> propose();
    void discard_candidate();
    // kBusy: the logs have not been read up to the candidate's ends yet.
    [[nodiscard]] Status check_read() const;
    [[nodiscard]] Status check_exact();
    [[nodiscard]] Status check_transactions_are_listed();
    [[nodiscard]] Status check_clock(WallTime now) const;
    [[nodiscard]] bool reserve(WallTime point);
    [[nodiscard]] runtime::Task<bool> is_idle_manifest_due();
    void release_stored(const backup::RestorePoint* point);
    [[nodiscard]] runtime::Task<Status> commit(std::optional<backup::RestorePoint> point);

    BackupContext& context_;
    ChainEnd end_;
    OnStored on_stored_;
    runtime::TaskGroup tasks_;
    LogCopier copier_;
    GenerationAudit audit_;
    LastingError damage_;
    LastingError audit_error_;
    std::optional<backup::SectionEntry> read_back_sample_;
    LastingError read_back_error_;
    bool requires_all_partitions_ = false;
    SourceSurvey survey_;
    std::set<ProducerId> known_producers_;
    // When each open transaction that no coordinator lists was first seen, by producer and offset.
    std::map<std::pair<ProducerId, Offset>, Instant> unlisted_since_;
    std::optional<Candidate> candidate_;
    std::optional<backup::RestorePoint> stored_point_;  // the last one that this writer stored
    std::optional<Instant> written_at_;
    bool needs_successor_ = false;  // the last manifest has a point, and so far no copy
    // The store's newest point, read only if it is needed before `stored_point_` is set.
    std::optional<backup::RestorePoint> inherited_point_;
    WallTime current_as_of_;
    std::int64_t clock_offset_ms_;  // of the wall clock from the monotonic one, at the start
    std::string obstacle_;
    std::optional<Error> failure_;
};

}  // namespace sealane::mirror
