#pragma once
// LostMarkers: the transaction markers that a log needs in the offsets that it gives up. Without
// its marker, a transaction would stay open or take the outcome of its producer's next one. A
// producer snapshot from before the damage knows the true outcomes. A core.

#include "broker/log/log_state.hpp"
#include "common/kafka/records/record_batch.hpp"

#include <map>
#include <vector>

namespace sealane::broker {

class LostMarkers {
 public:
    // The producer state at the offset `end`, with its history in memory. It knows nothing about
    // records below `start`.
    struct Snapshot {
        LogState* producers = nullptr;
        Offset start{0};
        Offset end{0};
    };
    explicit LostMarkers(Snapshot snapshot) : snapshot_(snapshot) {}

    // Call these in the order of the log.
    void on_batch(const kafka::RecordBatchView& batch);
    void on_hole(Offset from, Offset to) { holes_.push_back({from, to}); }
    void on_end();

    struct Marker {
        ProducerId producer;
        ProducerEpoch epoch;
        WallTime time;
        bool commits = false;
    };
    using Markers = std::map<Offset, Marker>;
    [[nodiscard]] const Markers& markers() const { return markers_; }
    // Transactions that may have ended in a hole, and whose outcome the snapshot does not know.
    [[nodiscard]] bool has_doubts() const { return !doubts_.empty(); }
    [[nodiscard]] bool is_in_doubt(const kafka::RecordBatchView& batch) const;

 private:
    enum class Outcome : std::uint8_t { kUnknown, kOpen, kCommitted, kAborted };
    struct Range {
        Offset from;
        Offset to;
    };
    struct Open {
        Range records;
        Marker marker;
    };
    [[nodiscard]] Outcome outcome_at(ProducerId producer, Offset offset) const;
    [[nodiscard]] bool precedes_hole(const Open& open) const;
    // `next` is the outcome that the transaction would take without a marker.
    void settle(Open open, Outcome next);

    Snapshot snapshot_;
    std::map<ProducerId, Open> open_;
    std::vector<Range> holes_;  // without the offsets that markers have taken
    Markers markers_;
    std::multimap<ProducerId, Range> doubts_;
};

}  // namespace sealane::broker
