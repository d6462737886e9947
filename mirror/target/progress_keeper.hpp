#pragma once
// ProgressKeeper: stores at the target how far each site is complete, and exports it as a metric.

#include "common/runtime/metrics.hpp"
#include "common/runtime/task_group.hpp"
#include "mirror/ledger/gap_ledger.hpp"
#include "mirror/link/name_filter.hpp"
#include "mirror/link/progress_tracker.hpp"
#include "mirror/target/gap_exchange.hpp"
#include "mirror/target/link_board.hpp"
#include "mirror/target/readable_positions.hpp"

namespace sealane::mirror {

class ProgressKeeper {
 public:
    ProgressKeeper(LinkBoard& board, const GapLedger& ledger, const GapExchange& gaps);

    [[nodiscard]] bool is_supported() const {
        return board_.context.half.kind == LinkKind::kAggregate && board_.foreign == nullptr;
    }
    void begin_session(Hello& hello) {
        hello.wants_watermarks = is_supported();
        tracker_.forget_watermarks();
    }
    [[nodiscard]] Status take(Watermark mark);
    // `is_active` is false while another mirror, or the other cluster of a pair, has the link.
    [[nodiscard]] runtime::Task<void> loop(
        runtime::TaskGroup& tasks, std::function<bool()> is_active
    );
    void collect(runtime::MetricSink& sink) const;

 private:
    [[nodiscard]] runtime::Task<Status> restore();
    [[nodiscard]] TopicAtTarget look_up(const std::string& source_topic);

    LinkBoard& board_;
    const GapLedger& ledger_;
    const GapExchange& gaps_;
    NameFilter filter_;
    ProgressTracker tracker_;
    ReadablePositions readable_;
    std::function<bool()> is_active_;
    std::string restored_from_;  // the ID of the target whose stored progress the tracker has
    bool has_new_watermark_ = false;
    runtime::Event woken_;
};

}  // namespace sealane::mirror
