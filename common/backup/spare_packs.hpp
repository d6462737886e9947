#pragma once
// SparePacks: the packs of a pair's other members that have the offsets of a plan's gaps. Batches
// from there replace a run only if they have the hash that the run's own manifest names, so the
// restore stays exact.

#include "common/backup/restore_plan.hpp"

namespace sealane::backup {

class SparePacks {
 public:
    // The batches of runs, by log and first offset.
    using Runs = std::map<std::pair<Uuid, Offset>, BufferSlice>;

    // Reads manifests, but no packs. `others` must outlive the result.
    [[nodiscard]] static runtime::Task<Result<std::shared_ptr<const SparePacks>>> find(
        Archive& own, std::vector<Archive*> others, const RestorePlan& plan
    );
    SparePacks(Archive& other, std::shared_ptr<const SparePacks> further)
        : other_(other), further_(std::move(further)) {}

    // Returns those of the runs that have an identical copy.
    [[nodiscard]] runtime::Task<Result<Runs>> read(std::vector<RunExtent> runs) const;

 private:
    using LostRanges = std::map<Uuid, std::vector<OffsetGap>>;  // by the plan's log
    struct Piece {
        Offset from;
        Offset to;
        std::size_t section = 0;  // in `sections_`
        std::size_t run = 0;      // in that section
    };
    [[nodiscard]] runtime::Task<Status> add_generation(
        const Generation& generation, const RestorePlan& plan, const LostRanges& lost
    );

    Archive& other_;
    std::shared_ptr<const SparePacks> further_;  // of the next member; may be null
    std::vector<SectionEntry> sections_;
    // By the plan's log, and then by the other backup's. The pieces of a log are in order.
    std::map<Uuid, std::map<Uuid, std::vector<Piece>>> pieces_;
};

}  // namespace sealane::backup
