#pragma once
// RecordInspector: looks at the records of produced batches before they are stored. Most take a
// fraction of a millisecond; while a large one is decompressed, other tasks of the shard have their
// turns. A helper does the work when the owner is full.

#include "common/kafka/records/produce_validation.hpp"
#include "common/runtime/event.hpp"
#include "common/runtime/world.hpp"

#include <memory>
#include <vector>

namespace sealane::broker {

struct Inspection {
    Result<kafka::RecordBatch> batch;             // or why it may not be stored
    std::vector<kafka::RecordFault> faults = {};  // of single records, when it is refused for them
    WallTime max_timestamp = {};                  // -1: no record has a time
};

class RecordInspector {
 public:
    explicit RecordInspector(runtime::World& world) : world_(world), returned_(world.waits()) {}

    [[nodiscard]] runtime::Task<Inspection> inspect(BufferSlice records, kafka::ProduceRules rules);

 private:
    // Further batches wait: that bounds the memory that decompressing takes (its window, up to
    // 128 MiB for what was made with zstd's highest levels). Between the two: one for each shard in
    // use.
    static constexpr std::size_t kLeastAtOnce = 2;
    static constexpr std::size_t kMostAtOnce = 8;
    using CheckPtr = std::unique_ptr<kafka::RecordCheck>;
    class Lease;
    [[nodiscard]] runtime::Task<Inspection> inspect_in_steps(
        kafka::RecordBatch batch, kafka::RecordRules rules
    );

    runtime::World& world_;
    runtime::Event returned_;
    std::vector<CheckPtr> idle_;
    std::size_t made_ = 0;
};

}  // namespace sealane::broker
