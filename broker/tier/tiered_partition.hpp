#pragma once
// TieredPartition: one replica's part in the tier. The Partition owns it, and its tasks keep the
// Partition alive. It belongs to the partition's shard, and touches the log only while the
// partition is not closed.
//
// A  The committed catalogue has committed records only, without a gap.
// B  A replica deletes a segment only if the committed catalogue covers it and the digests agree.
// C  A leader takes records out of the catalogue before it takes them out of its log.
// D  A log that lacks or contradicts the catalogue's last record takes no writes.

#include "broker/replication/replica.hpp"
#include "broker/tier/read_windows.hpp"

namespace sealane::broker {

// What the tiered partitions of a broker share.
struct TierContext {
    runtime::World& world;
    const TierConfig& config;
    TierStore& store;
    runtime::TaskGroup& tasks;
    Allowance& memory;   // bytes of downloaded records
    Allowance& uploads;  // segments
    // Any shard may call these. The first has an error for each partition, in their order.
    std::function<
        runtime::Task<std::vector<Status>>(std::vector<kafka::CommitTierRequest::Partition>)>
        commit;
    std::function<runtime::Task<Status>()> announce;  // as LogDirectory::announce_tier
    std::function<runtime::Task<void>(PartitionPtr)> take_role_again;
    std::function<bool()> pauses_cleanup;
};

class TieredPartition final : public PartitionTier {
 public:
    TieredPartition(
        TierContext& context, const PartitionPtr& partition, std::string_view cluster_id
    );

    // tiered_partition.cpp
    // The metadata has this commit. An older one than the replica knows means that metadata was
    // lost.
    void on_stored(const TierCommit& commit);
    [[nodiscard]] TierExtent extent() const override;
    [[nodiscard]] bool has_lost_records() const override {
        return troubles_.damage && troubles_.damage->offsets.to > partition_.log_start();
    }
    [[nodiscard]] const TierCommit& commit() const { return commit_; }

    // tiered_checks.cpp
    // Checks that the store has the catalogue, or the segment that was found damaged.
    [[nodiscard]] runtime::Task<void> probe();
    [[nodiscard]] bool is_inventory_due() const;
    runtime::Task<Status> check_intact() override;

    struct Waiting {
        Offset from;  // of the oldest sealed segment that is not committed
        Instant since;
    };
    struct Troubles {
        std::optional<Waiting> waiting;
        std::optional<Error> upload;  // why the last upload or commit has failed
        std::optional<Error> upkeep;  // of local retention, or of catching up
        std::optional<Error> sweep;
        std::optional<TierDamage> damage;
    };
    [[nodiscard]] const Troubles& troubles() const { return troubles_; }

    // tiered_queries.cpp
    runtime::Task<Result<std::optional<LogReadOutcome>>> read(LogRead request, Download download)
        override;
    runtime::Task<Result<std::vector<AbortedRange>>> aborted_in(Offset from, Offset to) override;
    runtime::Task<Result<std::optional<TimestampOffset>>> offset_for_timestamp(
        WallTime at, Offset up_to
    ) override;
    runtime::Task<Result<std::optional<TimestampOffset>>> max_timestamp_record() override;
    runtime::Task<Result<std::int64_t>> count_records(Offset from, Offset to) override;
    runtime::Task<Result<RangeDigest>> digest_of_range(Offset from, Offset to) override;
    runtime::Task<Status> scan_history(const LogState& state, HistoryScan scan) override;

    // tiered_commits.cpp
    void upload_if_due();
    // Whether the disk has the records of the first segment that the store has lost.
    [[nodiscard]] bool has_lost_segment_on_disk() const;
    // Whether the store has lost the catalogue, and the disk has all records.
    [[nodiscard]] bool has_lost_catalogue_on_disk() const;
    // Stores the next catalogue if there is a reason for one. Call on_commit() with the outcome.
    [[nodiscard]] runtime::Task<std::optional<kafka::CommitTierRequest::Partition>> prepare_commit(
    );
    void on_commit(const TierCommit& proposed, const Status& outcome);
    runtime::Task<Status> truncate_to(Offset end) override;
    runtime::Task<Status> restart_at(Offset start) override;

    // tiered_retention.cpp
    runtime::Task<std::vector<SegmentFacts>> segments_if_expiring(WallTime now) override;
    struct DiskShare {
        bool is_short = false;
        // The size at which the active segment is rolled while the disk is short.
        std::int64_t active_bytes = INT64_MAX;
    };
    // Saves the commit, and applies local retention.
    [[nodiscard]] runtime::Task<void> maintain(WallTime now, DiskShare disk);
    [[nodiscard]] bool will_free_space() const override;
    [[nodiscard]] runtime::Task<void> sweep_if_due(WallTime now);

    // tiered_catch_up.cpp
    [[nodiscard]] bool is_ahead_of_log() const override;
    [[nodiscard]] bool leaves_gap() const override;
    void catch_up() override;

 private:
    void adopt(const TierCommit& commit);
    void spawn(std::function<runtime::Task<void>()> body);
    [[nodiscard]] PartitionLog& log() const { return partition_.log(); }
    [[nodiscard]] Offset local_start() const { return partition_.local_start().offset; }
    [[nodiscard]] bool has_tiered_part() const { return partition_.log_start() < local_start(); }
    [[nodiscard]] Status check_open() const;
    [[nodiscard]] TieredLog log_of(CataloguePtr catalogue);
    // The catalogue of that commit, which may be empty.
    [[nodiscard]] runtime::Task<Result<TieredLog>> open(TierCommit commit);
    // The current one. Fails if it ends below `needed_end`.
    [[nodiscard]] runtime::Task<Result<TieredLog>> open_up_to(Offset needed_end);
    void note_missing_catalogue(const TierCommit& commit, const Error& cause);
    [[nodiscard]] Error note_gap(Offset needed_end);

    [[nodiscard]] runtime::Task<Status> probe_catalogue(TierCommit commit);
    [[nodiscard]] runtime::Task<Status> check_store();
    [[nodiscard]] runtime::Task<Status> take_inventory();
    [[nodiscard]] runtime::Task<bool> is_repaired(TierDamage known);

    // Repeats a query of both tiers if segments have left the disk meanwhile.
    template <class Query>
    [[nodiscard]] std::invoke_result_t<Query&, Offset> at_stable_start(Query query);
    [[nodiscard]] runtime::Task<Result<DownloadedWindow>> download(
        LogRead request, std::optional<TierPlace> place
    );
    [[nodiscard]] runtime::Task<Result<std::vector<AbortedRange>>> find_aborted(OffsetRange range);
    [[nodiscard]] runtime::Task<bool> may_have_in_tier(
        std::string_view suffix, const HistoryScan& scan
    );
    // A copy of a segment's contents beside the log lets scans for recent entries skip the tier.
    [[nodiscard]] runtime::Task<Status> save_contents(SegmentContents contents);

    [[nodiscard]] Offset next_upload_start() const;
    [[nodiscard]] std::optional<OffsetRange> due_upload();
    [[nodiscard]] bool may_upload_again() const;
    [[nodiscard]] runtime::Task<Status> upload_again();
    [[nodiscard]] runtime::Task<void> run_uploads();
    [[nodiscard]] runtime::Task<Status> upload(OffsetRange range);
    [[nodiscard]] runtime::Task<Result<std::optional<UploadedSegment>>> upload_after(
        std::optional<TieredSegment> previous, OffsetRange range
    );
    [[nodiscard]] bool may_trim() const;
    [[nodiscard]] bool is_being_removed() const;
    [[nodiscard]] bool may_begin_again() const;
    [[nodiscard]] runtime::Task<Result<TierCommit>> next_commit(TierCommit before);
    [[nodiscard]] runtime::Task<Result<TierCommit>> store_catalogue(
        const Catalogue& catalogue, TierCommit before, Offset empty_at
    );
    [[nodiscard]] kafka::CommitTierRequest::Partition proposal_of(const TierCommit& commit) const;
    [[nodiscard]] runtime::Task<Status> propose(TierCommit commit);
    enum class Cut : std::uint8_t { kTail, kEverything };
    [[nodiscard]] runtime::Task<Status> cut(Cut what, Offset end);
    [[nodiscard]] runtime::Task<Status> cut_catalogue(Cut what, Offset end);

    [[nodiscard]] runtime::Task<Status> apply_local_retention(WallTime now);
    // Whether the local log has the same batches there as the tier.
    [[nodiscard]] runtime::Task<Result<bool>> agrees(const TieredLog& tiered, OffsetRange range);
    [[nodiscard]] runtime::Task<void> restore_tiered_part();
    [[nodiscard]] runtime::Task<Status> sweep(WallTime now);

    [[nodiscard]] bool contradicts_tier() const;
    [[nodiscard]] runtime::Task<void> run_catch_up();
    [[nodiscard]] runtime::Task<Status> catch_up_once();
    [[nodiscard]] runtime::Task<Result<bool>> has_only_tiered_records();
    [[nodiscard]] runtime::Task<Status> set_own_records_aside();
    [[nodiscard]] runtime::Task<Status> give_up_tier();
    [[nodiscard]] runtime::Task<Status> compare_untrusted_end();
    enum class OwnRecords : std::uint8_t { kArePrefix, kAreDropped, kAreSetAside };
    [[nodiscard]] runtime::Task<Status> load(OwnRecords own);
    [[nodiscard]] runtime::Task<Status> restart_from(
        const TieredLog& tiered,
        TierCommit commit,
        std::optional<std::size_t> segment,
        OwnRecords own,
        const std::function<Status()>& check
    );

    TierContext& context_;
    Partition& partition_;
    std::weak_ptr<Partition> owner_;
    TierFolder folder_;
    runtime::Log log_lines_;
    struct Inventory {
        bool is_running = false;
        Instant valid_until = {};  // the last one has found every object
        Instant next = {};
    };
    Inventory inventory_;
    runtime::Event inventory_ended_;
    TierCommit commit_;
    TierCommit stored_;  // at the controller; it is older after a loss of metadata
    // The highest that this process has proposed. Until that or a later generation is committed,
    // the proposal may still be accepted.
    std::int64_t proposed_generation_ = 0;
    Offset proposed_end_ = kNoOffset;
    std::vector<UploadedSegment> uncommitted_;
    struct Replacement {
        TieredSegment lost;
        TieredSegment uploaded;
    };
    std::optional<Replacement> replacement_;  // for the next commit
    std::optional<TierObjectId> being_uploaded_;
    bool runs_uploads_ = false;
    Instant next_upload_;  // after a failure
    bool is_cutting_ = false;
    std::uint64_t cuts_ = 0;
    bool runs_catch_up_ = false;
    bool is_restarting_ = false;
    Instant next_sweep_;
    DiskShare disk_;
    std::optional<SegmentContents> saved_contents_;
    Troubles troubles_;
    ReadWindows windows_;
};

}  // namespace sealane::broker
