#include "tests/checker/job_ledger.hpp"

#include "common/base/text.hpp"
#include "tests/checker/report.hpp"

#include <algorithm>
#include <utility>

namespace sealane::checker {
namespace {

// A long run loses many responses. Without this bound, they would excuse any released job.
constexpr std::int64_t kMostUnseenDeliveries = 2;

}  // namespace

void JobLedger::deliver(const std::string& job, int count, Moment requested, std::int64_t offset) {
    Job& known = jobs_[job];
    if (std::exchange(known.offset, offset) != offset) known.confirmed = 0;
    known.highest_count = std::max(known.highest_count, count);
    known.lost_responses = lost_responses_;
    if (known.confirmed != 0 && known.confirmed < requested) known.is_repeated = true;
}

void JobLedger::confirm(const std::string& job) {
    if (Job& known = jobs_[job]; known.confirmed == 0) known.confirmed = now();
}

void JobLedger::excuse_repeats(Moment since) {
    for (auto& [name, job] : jobs_) {
        if (job.confirmed < since) continue;
        job.confirmed = 0;
        job.is_repeated = false;
    }
}

bool JobLedger::is_finished(const std::string& job) const {
    const auto found = jobs_.find(job);
    if (found == jobs_.end()) return false;
    const Job& known = found->second;
    const auto unseen = std::min(lost_responses_ - known.lost_responses, kMostUnseenDeliveries);
    return known.settlements > 0 || known.highest_count + unseen >= kDeliveryLimit;
}

std::vector<Violation> JobLedger::judge(const std::vector<std::string>& owed) const {
    Report report;
    for (const std::string& job : owed) {
        if (is_finished(job)) continue;
        const int count = was_delivered(job) ? jobs_.at(job).highest_count : 0;
        report.add(
            "skipped-job", concat("job ", job, " is unfinished after ", count, " deliveries")
        );
    }
    for (const auto& [name, job] : jobs_) {
        if (job.is_repeated)
            report.add("repeated-job", "job " + name + " came again after its confirmation");
        if (job.highest_count > kDeliveryLimit)
            report.add("over-delivered", concat("job ", name, " had delivery ", job.highest_count));
    }
    return report.take();
}

}  // namespace sealane::checker
