#pragma once
// ByteBudget: how many bytes of requests the whole broker holds at once. A connection that cannot
// get its share waits, which stops its reading and so its peer.
//
// A large request claims its memory in steps as it arrives, so partly read requests could use up
// the budget and then wait for each other. To prevent that, one request at a time may continue
// outside the limit. That is the overdraft, which also serves a request larger than the limit.

#include "common/runtime/event.hpp"
#include "common/runtime/world.hpp"

#include <atomic>
#include <cstdint>

namespace sealane::broker {

class ByteBudget {
 public:
    enum class IfFull : std::uint8_t { kWait, kOverdraw, kExceed };

    // The memory of the request that one connection is reading.
    class Claim {
     public:
        explicit Claim(ByteBudget& budget) : budget_(budget) {}

        // False: there is no room, and the claim is unchanged.
        [[nodiscard]] bool grow_to(std::size_t bytes, IfFull if_full);
        // Ends when grow_to() may succeed, or at the deadline.
        [[nodiscard]] runtime::Task<void> wait_for_room(
            std::size_t bytes, IfFull if_full, Instant deadline
        );
        // Leaves `bytes` in use until ByteBudget::release(), and frees the rest of the claim.
        void pass_to_request(std::size_t bytes);
        // Frees the claim and the overdraft.
        void reset();
        [[nodiscard]] bool has_overdraft() const { return budget_.overdrawn_by_ == this; }

     private:
        ByteBudget& budget_;
        std::int64_t bytes_ = 0;
    };

    ByteBudget(runtime::World& world, std::int64_t limit) : limit_(limit), freed_(world.waits()) {}

    void release(std::size_t bytes);
    [[nodiscard]] std::int64_t used() const { return used_; }
    [[nodiscard]] std::int64_t limit() const { return limit_; }

 private:
    [[nodiscard]] bool fits(std::int64_t total) const { return total - overdraft_ <= limit_; }
    [[nodiscard]] bool take_if_it_fits(std::int64_t bytes);

    std::int64_t limit_;
    std::atomic<std::int64_t> used_ = 0;  // includes the overdraft
    std::atomic<std::int64_t> overdraft_ = 0;
    std::atomic<const Claim*> overdrawn_by_ = nullptr;
    runtime::Event freed_;
};

}  // namespace sealane::broker
