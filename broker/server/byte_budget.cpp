#include "broker/server/byte_budget.hpp"

#include <utility>

namespace sealane::broker {

bool ByteBudget::take_if_it_fits(std::int64_t bytes) {
    for (std::int64_t used = used_; fits(used + bytes);)
        if (used_.compare_exchange_weak(used, used + bytes)) return true;
    return false;
}

void ByteBudget::release(std::size_t bytes) {
    if (bytes == 0) return;
    const std::int64_t left = used_ -= static_cast<std::int64_t>(bytes);
    SEALANE_ASSERT(left >= 0);
    freed_.notify_all();
}

bool ByteBudget::Claim::grow_to(std::size_t bytes, IfFull if_full) {
    const std::int64_t more = static_cast<std::int64_t>(bytes) - bytes_;
    if (more <= 0) return true;
    if (has_overdraft() || if_full == IfFull::kExceed) {
        budget_.used_ += more;
    } else if (!budget_.take_if_it_fits(more)) {
        const Claim* none = nullptr;
        if (if_full == IfFull::kWait || !budget_.overdrawn_by_.compare_exchange_strong(none, this))
            return false;
        budget_.used_ += more;
    }
    bytes_ += more;
    if (has_overdraft()) {
        budget_.overdraft_ = bytes_;
        budget_.freed_.notify_all();
    }
    return true;
}

runtime::Task<void> ByteBudget::Claim::wait_for_room(
    std::size_t bytes, IfFull if_full, Instant deadline
) {
    const auto has_room = [&] {
        return budget_.fits(budget_.used_ + static_cast<std::int64_t>(bytes) - bytes_) ||
               (if_full == IfFull::kOverdraw && budget_.overdrawn_by_ == nullptr);
    };
    (void)co_await budget_.freed_.wait_unless(has_room, deadline);
}

void ByteBudget::Claim::pass_to_request(std::size_t bytes) {
    const auto claimed = static_cast<std::size_t>(std::exchange(bytes_, 0));
    SEALANE_ASSERT(bytes <= claimed);
    budget_.release(claimed - bytes);
}

void ByteBudget::Claim::reset() {
    pass_to_request(0);
    if (!has_overdraft()) return;
    budget_.overdraft_ = 0;
    budget_.overdrawn_by_ = nullptr;
    budget_.freed_.notify_all();
}

}  // namespace sealane::broker
