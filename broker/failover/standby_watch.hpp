#pragma once
// StandbyWatch: what the active controller of a standby knows about an automatic failover. The
// standby's mirrors bring it the witness's verdicts, so its report is complete even when the
// primary is lost, and shows it when no mirror reaches the witness.

#include "broker/api/services.hpp"
#include "broker/failover/link_state.hpp"
#include "broker/failover/published_view.hpp"

#include <map>
#include <string>

namespace sealane::broker {

class StandbyWatch final : public runtime::MetricSource {
 public:
    StandbyWatch(Services& broker, PublishedView<LinkTable>& links)
        : broker_(broker), links_(links) {}

    void hear(const std::string& link, const kafka::MirrorWatch& watch);
    // Leaves out `primary_silent`.
    [[nodiscard]] kafka::StandbyReport report(const Image& image, const LinkState& link) const;
    void collect(runtime::MetricSink& sink) const override;

 private:
    // Each part is kept for a few seconds, because a link may have a second mirror that lacks it.
    struct Heard {
        kafka::StandbyClaim asked;
        kafka::WitnessAnswer witness;
        Instant witness_until;
        std::string rejoin_problem;
        ErrorCode rejoin_error = ErrorCode::kNone;
        std::int8_t rejoin_phase = 0;
        Instant rejoin_problem_until;
    };

    Services& broker_;
    PublishedView<LinkTable>& links_;
    std::map<std::string, Heard, std::less<>> heard_;
};

}  // namespace sealane::broker
