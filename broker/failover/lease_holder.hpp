#pragma once
// LeaseHolder: the leases that this broker has for links that its cluster is the source of.
// They are process-wide: answer() renews them on kEveryShard, and each check reads the clock.

#include "broker/api/services.hpp"
#include "broker/failover/fence.hpp"
#include "broker/failover/lease.hpp"
#include "broker/failover/lease_times.hpp"
#include "broker/failover/published_view.hpp"
#include "common/runtime/locked.hpp"

#include <set>

namespace sealane::broker {

class LeaseHolder final : public runtime::MetricSource {
 public:
    LeaseHolder(Services& broker, PublishedView<FenceTable>& fences)
        : broker_(broker), fences_(fences) {}

    // kNotLeaderOrFollower, which producers retry: the topic needs a lease that has run out.
    [[nodiscard]] Status check(std::string_view topic);
    // Whether that may be so of any topic.
    [[nodiscard]] bool lacks_any() const;
    [[nodiscard]] kafka::MirrorLeaseResponse answer(const kafka::MirrorLeaseRequest& request);
    void collect(runtime::MetricSink& sink) const override;

 private:
    struct Held {
        HeldLease of_target;
        HeldLease of_witness;
    };
    struct Left {
        Duration of_target{0};
        Duration of_witness{0};
        [[nodiscard]] bool holds() const { return of_target + of_witness > Duration(0); }
    };
    [[nodiscard]] const LeaseTable& table() const { return leases_.get(); }
    [[nodiscard]] kafka::LeaseToken now() const;
    [[nodiscard]] Left left(std::string_view link, const kafka::LeaseTerms& terms) const;
    void log_change(const std::string& link, bool refuses);

    Services& broker_;
    PublishedView<FenceTable>& fences_;
    mutable PublishedView<LeaseTable> leases_{broker_.metadata};
    std::int64_t life_ = 0;  // drawn for the first token
    std::map<std::string, Held, std::less<>> held_;
    runtime::Locked<std::set<std::string>> logged_as_ended_;  // links
    std::atomic<bool> has_logged_end_ = false;                // that set is not empty
};

}  // namespace sealane::broker
