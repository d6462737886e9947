#include "broker/server/byte_budget.hpp"

#include <utility>

namespace sealane::broker {

runtime::Task<void> ByteBudget::wait_for_release(Instant deadline) {
    (void)co_await freed_.wait_unless([this] { return !is_exceeded(); }, deadline);
}

void ByteBudget::Claim::use_share_of_mirrors() {
    if (share_ == &budget_.mirrors_) return;
    end_overdraft();
    share_ = &budget_.mirrors_;
    budget_.used_by_mirrors_ += held_;
}

bool ByteBudget::Claim::fits(std::int64_t used, std::int64_t more) const {
    const std::int64_t overdrafts = budget_.clients_.overdraft + budget_.mirrors_.overdraft;
    if (used + more - overdrafts <= budget_.limit_) return true;
    return share_ == &budget_.mirrors_ &&
           budget_.used_by_mirrors_ + more - share_->overdraft <= budget_.limit_ / 8;
}

bool ByteBudget::Claim::take_if_it_fits(std::int64_t bytes) {
    for (std::int64_t used = budget_.used_; fits(used, bytes);)
        if (budget_.used_.compare_exchange_weak(used, used + bytes)) return true;
    return false;
}

void ByteBudget::Claim::count(std::int64_t bytes) {
    held_ += bytes;
    SEALANE_ASSERT(held_ >= 0);
    if (share_ == &budget_.mirrors_) budget_.used_by_mirrors_ += bytes;
}

void ByteBudget::Claim::release(std::size_t bytes) {
    if (bytes == 0) return;
    count(-static_cast<std::int64_t>(bytes));
    budget_.used_ -= static_cast<std::int64_t>(bytes);
    budget_.freed_.notify_all();
}

bool ByteBudget::Claim::grow_to(std::size_t bytes, IfFull if_full) {
    const std::int64_t more = static_cast<std::int64_t>(bytes) - bytes_;
    if (more <= 0) return true;
    if (has_overdraft() || if_full == IfFull::kExceed) {
        budget_.used_ += more;
    } else if (!take_if_it_fits(more)) {
        const Claim* none = nullptr;
        if (if_full == IfFull::kWait || !share_->overdrawn_by.compare_exchange_strong(none, this))
            return false;
        budget_.used_ += more;
    }
    bytes_ += more;
    count(more);
    if (has_overdraft()) {
        share_->overdraft = bytes_;
        budget_.freed_.notify_all();
    }
    return true;
}

runtime::Task<void> ByteBudget::Claim::wait_for_room(
    std::size_t bytes, IfFull if_full, Instant deadline
) {
    const auto has_room = [&] {
        return fits(budget_.used_, static_cast<std::int64_t>(bytes) - bytes_) ||
               (if_full == IfFull::kOverdraw && share_->overdrawn_by == nullptr);
    };
    (void)co_await budget_.freed_.wait_unless(has_room, deadline);
}

void ByteBudget::Claim::pass_to_request(std::size_t bytes) {
    const auto claimed = static_cast<std::size_t>(std::exchange(bytes_, 0));
    SEALANE_ASSERT(bytes <= claimed);
    release(claimed - bytes);
}

void ByteBudget::Claim::reset() {
    pass_to_request(0);
    end_overdraft();
}

void ByteBudget::Claim::end_overdraft() {
    if (!has_overdraft()) return;
    share_->overdraft = 0;
    share_->overdrawn_by = nullptr;
    budget_.freed_.notify_all();
}

}  // namespace sealane::broker
