#pragma once
// GrowingBytes: bytes that are only appended to, so a reader can keep their present state without
// a copy.

#include "common/base/buffer.hpp"

namespace sealane::broker {

class GrowingBytes {
 public:
    GrowingBytes() = default;
    ~GrowingBytes() = default;
    // Two owners would append to the same block.
    GrowingBytes(const GrowingBytes&) = delete;
    GrowingBytes& operator=(const GrowingBytes&) = delete;

    void append(ByteView bytes) {
        if (size_ + bytes.size() > capacity_) move_to_new_block(view(), 2 * size_ + bytes.size());
        std::ranges::copy(bytes, block_.get() + size_);
        size_ += bytes.size();
    }
    void keep_last(std::size_t count) { move_to_new_block(view().last(count), count); }
    void clear() { keep_last(0); }

    [[nodiscard]] std::size_t size() const { return size_; }
    [[nodiscard]] bool empty() const { return size_ == 0; }
    // No later call changes the slice.
    [[nodiscard]] BufferSlice snapshot() const { return {block_, view()}; }

 private:
    [[nodiscard]] ByteView view() const { return {block_.get(), size_}; }
    void move_to_new_block(ByteView kept, std::size_t capacity) {
        auto block =
            capacity == 0 ? nullptr : std::make_shared_for_overwrite<std::byte[]>(capacity);
        std::ranges::copy(kept, block.get());
        block_ = std::move(block);
        size_ = kept.size();
        capacity_ = capacity;
    }

    std::shared_ptr<std::byte[]> block_;
    std::size_t size_ = 0;
    std::size_t capacity_ = 0;
};

}  // namespace sealane::broker
