#pragma once
// Locked: a value that all shards change, with its mutex.

#include <mutex>

namespace sealane::runtime {

template <class T>
class Locked {
 public:
    // Holds the mutex, so it must not live across a suspension.
    class Access {
     public:
        explicit Access(Locked& of) : guard_(of.mutex_), value_(of.value_) {}
        T* operator->() const { return &value_; }

     private:
        std::lock_guard<std::mutex> guard_;
        T& value_;
    };

    [[nodiscard]] Access lock() { return Access(*this); }
    // Only for tasks on kEveryShard, beside which nothing runs.
    [[nodiscard]] const T& while_paused() const { return value_; }

 private:
    std::mutex mutex_;
    T value_;
};

}  // namespace sealane::runtime
