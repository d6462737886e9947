#pragma once
// The verdicts that `sealane drill run` stores in the drill topic. The topic's leader reports them
// as metrics.

#include "broker/api/services.hpp"
#include "common/audit/audit_event.hpp"

namespace sealane::broker {

struct StoredVerdict {
    audit::DrillVerdict verdict;
    bool is_copy = false;  // see audit::kCopiedVerdictKeySuffix
};
[[nodiscard]] std::vector<StoredVerdict> verdicts_in(const BufferSlice& batches);

class DrillVerdicts final : public runtime::MetricSource {
 public:
    explicit DrillVerdicts(Services& services) : services_(services) {}
    // Runs until the broker stops.
    [[nodiscard]] runtime::Task<void> follow();
    void collect(runtime::MetricSink& sink) const override;

 private:
    struct Latest {
        WallTime passed_at{0};
        WallTime attempted_at{0};
        bool has_passed = false;  // the last attempt
    };
    [[nodiscard]] runtime::Task<void> read_on(PartitionPtr partition);

    Services& services_;
    Uuid topic_id_;
    Offset next_{0};
    std::map<std::pair<std::string, std::string>, Latest> latest_;  // by subject and kind
};

}  // namespace sealane::broker
