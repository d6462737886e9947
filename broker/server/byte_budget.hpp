#pragma once
// ByteBudget: how many bytes of requests the whole broker holds at once. A connection that cannot
// get its share waits, which stops its reading and so its peer.
//
// A large request claims its memory in steps as it arrives, so partly read requests could use up
// the budget and then wait for each other. To prevent that, one request at a time may continue
// outside the limit. That is the overdraft, which also serves a request larger than the limit.
//
// Mirrors have their own overdraft, and may always hold an eighth of the limit. So clients cannot
// keep a mirror waiting.

#include "common/runtime/event.hpp"
#include "common/runtime/world.hpp"

#include <atomic>
#include <cstdint>

namespace sealane::broker {

class ByteBudget {
    struct Share;

 public:
    enum class IfFull : std::uint8_t { kWait, kOverdraw, kExceed };

    // The memory of the requests of one connection. The claim grows for the one that is being read.
    class Claim {
     public:
        explicit Claim(ByteBudget& budget) : budget_(budget), share_(&budget.clients_) {}
        void use_share_of_mirrors();

        // False: there is no room, and the claim is unchanged.
        [[nodiscard]] bool grow_to(std::size_t bytes, IfFull if_full);
        // Ends when grow_to() may succeed, or at the deadline.
        [[nodiscard]] runtime::Task<void> wait_for_room(
            std::size_t bytes, IfFull if_full, Instant deadline
        );
        // Leaves `bytes` in use until release(), and frees the rest of the claim.
        void pass_to_request(std::size_t bytes);
        void release(std::size_t bytes);
        // Frees the claim and the overdraft.
        void reset();
        [[nodiscard]] bool has_overdraft() const { return share_->overdrawn_by == this; }

     private:
        [[nodiscard]] bool fits(std::int64_t used, std::int64_t more) const;
        [[nodiscard]] bool take_if_it_fits(std::int64_t bytes);
        void count(std::int64_t bytes);
        void end_overdraft();

        ByteBudget& budget_;
        Share* share_;
        std::int64_t bytes_ = 0;
        std::int64_t held_ = 0;  // includes the requests that have been passed on
    };

    ByteBudget(runtime::World& world, std::int64_t limit) : limit_(limit), freed_(world.waits()) {}

    [[nodiscard]] bool is_exceeded() const { return used_ > limit_; }
    // Ends at once unless the limit is exceeded.
    [[nodiscard]] runtime::Task<void> wait_for_release(Instant deadline);
    [[nodiscard]] std::int64_t used() const { return used_; }
    [[nodiscard]] std::int64_t limit() const { return limit_; }

 private:
    struct Share {
        std::atomic<std::int64_t> overdraft = 0;
        std::atomic<const Claim*> overdrawn_by = nullptr;
    };

    std::int64_t limit_;
    std::atomic<std::int64_t> used_ = 0;  // includes the overdrafts
    std::atomic<std::int64_t> used_by_mirrors_ = 0;
    Share clients_;
    Share mirrors_;
    runtime::Event freed_;
};

}  // namespace sealane::broker
