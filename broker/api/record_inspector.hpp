#pragma once
// RecordInspector: looks at the records of produced batches before they are stored. Most take a
// fraction of a millisecond; while a large one is decompressed, other tasks of the shard have their
// turns. All shards share one inspector.

#include "common/kafka/records/produce_validation.hpp"
#include "common/kafka/records/recompression.hpp"
#include "common/runtime/event.hpp"
#include "common/runtime/world.hpp"

#include <memory>
#include <mutex>
#include <vector>

namespace sealane::broker {

struct Inspection {
    Result<kafka::RecordBatch> batch;             // or why it may not be stored
    std::vector<kafka::RecordFault> faults = {};  // of single records, when it is refused for them
    WallTime max_timestamp = {};                  // -1: no record has a time
};

// The compression in which a topic stores its batches.
struct StoredForm {
    kafka::Compression compression;
    // Whether a batch that would exceed the size limit is stored as it came, instead of refused.
    bool keeps_oversized = false;
};

class RecordInspector {
 public:
    explicit RecordInspector(runtime::World& world) : world_(world), returned_(world.waits()) {}

    // A batch whose codec differs from that of `form` is recompressed.
    [[nodiscard]] runtime::Task<Inspection> inspect(
        BufferSlice records,
        kafka::ProduceRules rules,
        std::optional<StoredForm> form = std::nullopt
    );

 private:
    // Further batches wait: that bounds the memory that decompressing takes (its window, up to
    // 128 MiB for what was made with zstd's highest levels). Between the two: one for each shard.
    static constexpr std::size_t kLeastAtOnce = 2;
    static constexpr std::size_t kMostAtOnce = 8;
    using CheckPtr = std::unique_ptr<kafka::RecordCheck>;
    class Lease;
    // Returns null if as many are in use as may be.
    [[nodiscard]] CheckPtr take_check();
    [[nodiscard]] runtime::Task<Inspection> inspect_in_steps(
        kafka::RecordBatch batch, kafka::ProduceRules rules, std::optional<StoredForm> form
    );
    [[nodiscard]] runtime::Task<Result<kafka::RecordBatch>> recompress(
        kafka::RecordBatch batch, std::size_t plain_bytes, StoredForm form, std::size_t max_bytes
    );

    runtime::World& world_;
    runtime::Event returned_;
    std::mutex mutex_;  // for the next two
    std::vector<CheckPtr> idle_;
    std::size_t made_ = 0;
};

}  // namespace sealane::broker
