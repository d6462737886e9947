#pragma once
// HeldSyncs: a disk on which the syncs of some files do not end until the test says so.

#include "common/runtime/event.hpp"
#include "tests/unit/broker/log/fake_world.hpp"

#include <string>
#include <utility>

namespace sealane::broker {

class HeldSyncs {
 public:
    // Of the files whose path contains `part`.
    HeldSyncs(FakeWorld& world, std::string part)
        : world_(world), part_(std::move(part)), released_(world.waits()) {
        world_.files().during_sync = [this](std::string path) { return hold(std::move(path)); };
    }
    HeldSyncs(const HeldSyncs&) = delete;
    HeldSyncs& operator=(const HeldSyncs&) = delete;
    ~HeldSyncs() { release(); }

    [[nodiscard]] int waiting() const { return waiting_; }
    // Everything that can happen then has happened when it returns.
    void release() {
        world_.files().during_sync = nullptr;
        released_.notify_all();
        world_.settle();
    }

 private:
    runtime::Task<void> hold(std::string path) {
        if (!path.contains(part_)) co_return;
        ++waiting_;
        (void)co_await released_.wait_until(Instant::never());
        --waiting_;
    }

    FakeWorld& world_;
    std::string part_;
    runtime::Event released_;
    int waiting_ = 0;
};

}  // namespace sealane::broker
