#pragma once
// ResponseMemory: limits the records that consumers' Fetch responses hold in memory, from their
// read until the socket has taken them. At the limit responses get small, but no consumer waits for
// another one. Records that are sent from their file take no memory. All shards share one instance.

#include "common/base/buffer.hpp"

#include <atomic>
#include <memory>

namespace sealane::broker {

class ResponseMemory {
    using Counter = std::atomic<std::size_t>;

 public:
    // Counts so many bytes for as long as it lives.
    class Reservation {
     public:
        Reservation(const ResponseMemory& memory, std::size_t bytes)
            : used_(memory.used_), bytes_(bytes) {
            *used_ += bytes_;
        }
        ~Reservation() { *used_ -= bytes_; }
        Reservation(const Reservation&) = delete;
        Reservation& operator=(const Reservation&) = delete;

     private:
        std::shared_ptr<Counter> used_;
        std::size_t bytes_;
    };

    static constexpr std::size_t kGuaranteedBytes = 256U << 10U;  // for each response

    explicit ResponseMemory(std::size_t limit) : limit_(limit) {}

    // How much more a response may read that has `collected` bytes.
    [[nodiscard]] std::size_t allowance(std::size_t collected) const;
    // Returns the same records, which count until the last slice of them is released.
    [[nodiscard]] BufferChain charge(BufferChain records);

 private:
    std::size_t limit_;
    // A response may outlive its handler.
    std::shared_ptr<Counter> used_ = std::make_shared<Counter>(0);
};

}  // namespace sealane::broker
