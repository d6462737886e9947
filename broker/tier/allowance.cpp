#include "broker/tier/allowance.hpp"

#include <algorithm>
#include <vector>

namespace sealane::broker {

void Allowance::Loan::shrink_to(std::size_t amount) {
    if (amount < amount_) of_.give_back(std::exchange(amount_, amount) - amount);
}

runtime::Task<Allowance::Loan> Allowance::borrow(std::size_t amount) {
    const auto waiter = std::make_shared<Waiter>(waits_, std::min(amount, total_));
    {
        const std::lock_guard guard(mutex_);
        waiters_.push_back(waiter);
    }
    give_back(0);
    const auto is_granted = [&waiter] { return waiter->is_granted.load(); };
    while (!is_granted()) (void)co_await waiter->granted.wait_unless(is_granted, Instant::never());
    co_return Loan(*this, waiter->amount);
}

void Allowance::give_back(std::size_t amount) {
    std::vector<std::shared_ptr<Waiter>> served;
    {
        const std::lock_guard guard(mutex_);
        used_ -= amount;
        while (!waiters_.empty() && used_ + waiters_.front()->amount <= total_) {
            used_ += waiters_.front()->amount;
            served.push_back(std::move(waiters_.front()));
            waiters_.pop_front();
        }
    }
    for (const auto& waiter : served) {
        waiter->is_granted = true;
        waiter->granted.notify_all();
    }
}

std::size_t Allowance::used() const {
    const std::lock_guard guard(mutex_);
    return used_;
}

std::size_t Allowance::available() const {
    const std::lock_guard guard(mutex_);
    return waiters_.empty() ? total_ - used_ : 0;
}

bool Allowance::has_waiters() const {
    const std::lock_guard guard(mutex_);
    return !waiters_.empty();
}

}  // namespace sealane::broker
