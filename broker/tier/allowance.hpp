#pragma once
// Allowance: an amount, such as bytes of memory, that tasks of all shards borrow from in the order
// of their requests.

#include "common/runtime/event.hpp"

#include <deque>
#include <memory>
#include <mutex>

namespace sealane::broker {

class Allowance {
 public:
    Allowance(runtime::WaitQueue& waits, std::size_t total) : waits_(waits), total_(total) {}

    // Returns its amount when it is destroyed.
    class [[nodiscard]] Loan {
     public:
        Loan(Allowance& of, std::size_t amount) : of_(of), amount_(amount) {}
        Loan(Loan&& other) noexcept : of_(other.of_), amount_(std::exchange(other.amount_, 0)) {}
        Loan& operator=(Loan&&) = delete;
        ~Loan() { shrink_to(0); }
        void shrink_to(std::size_t amount);

     private:
        Allowance& of_;
        std::size_t amount_;
    };
    // More than the total gets the total. Every borrower must end without waiting for another loan.
    [[nodiscard]] runtime::Task<Loan> borrow(std::size_t amount);

    [[nodiscard]] std::size_t used() const;
    [[nodiscard]] std::size_t available() const;  // 0 while somebody waits
    [[nodiscard]] bool has_waiters() const;

 private:
    struct Waiter {
        Waiter(runtime::WaitQueue& waits, std::size_t wanted) : amount(wanted), granted(waits) {}
        std::size_t amount;
        std::atomic<bool> is_granted = false;
        runtime::Event granted;
    };
    void give_back(std::size_t amount);

    runtime::WaitQueue& waits_;
    std::size_t total_;
    mutable std::mutex mutex_;
    std::size_t used_ = 0;
    std::deque<std::shared_ptr<Waiter>> waiters_;
};

}  // namespace sealane::broker
