#include "common/base/buffer.hpp"

#include <atomic>

namespace sealane {

namespace {

// Smaller blocks are too frequent for a counter that all threads share, and are cheap to copy.
constexpr std::size_t kSmallestCountedBlock = 4096;

std::atomic<std::size_t> counted_block_bytes = 0;

// The deleter of a counted block, from which a slice can also learn the block's size.
struct CountedBlock {
    std::shared_ptr<void> memory;
    std::size_t size = 0;

    void operator()(const std::byte* /*block*/) const {
        counted_block_bytes.fetch_sub(size, std::memory_order_relaxed);
    }
};

std::shared_ptr<std::byte[]> own_block(
    std::shared_ptr<void> memory, std::byte* block, std::size_t size
) {
    if (size < kSmallestCountedBlock) return {std::move(memory), block};
    counted_block_bytes.fetch_add(size, std::memory_order_relaxed);
    return {block, CountedBlock{std::move(memory), size}};
}

}  // namespace

std::shared_ptr<std::byte[]> allocate_block(std::size_t size) {
    auto memory = std::make_shared_for_overwrite<std::byte[]>(size);
    std::byte* const block = memory.get();
    return own_block(std::move(memory), block, size);
}

std::size_t buffer_bytes_in_use() {
    return counted_block_bytes.load(std::memory_order_relaxed);
}

BufferSlice BufferSlice::copy_of(ByteView bytes) {
    if (bytes.empty()) return {};
    MutableBuffer block(bytes.size());
    std::memcpy(block.data(), bytes.data(), bytes.size());
    return std::move(block).freeze();
}

std::size_t BufferSlice::retained_bytes() const {
    const auto* const block = std::get_deleter<CountedBlock>(owner_);
    return block == nullptr ? size() : block->size;
}

BufferSlice BufferSlice::trimmed() const {
    const auto* const block = std::get_deleter<CountedBlock>(owner_);
    return block != nullptr && block->size <= size() + size() / 8 ? *this : copy_of(view_);
}

bool BufferSlice::extend(const BufferSlice& next) {
    const bool is_same_block =
        !owner_.owner_before(next.owner_) && !next.owner_.owner_before(owner_);
    if (!is_same_block || data() + size() != next.data()) return false;
    view_ = {data(), size() + next.size()};
    return true;
}

void BufferChain::append(const BufferChain& other) {
    for (const Stretch& stretch : other.stretches_) {
        stretches_.push_back({slices_.size() + stretch.before, stretch.bytes});
    }
    slices_.insert(slices_.end(), other.slices_.begin(), other.slices_.end());
    size_ += other.size_;
}

std::vector<StreamPart> BufferChain::parts() const {
    std::vector<StreamPart> parts(1);
    auto stretch = stretches_.begin();
    for (std::size_t i = 0; i <= slices_.size(); ++i) {
        for (; stretch != stretches_.end() && stretch->before == i; ++stretch) {
            parts.back().stretch = stretch->bytes;
            parts.emplace_back();
        }
        if (i < slices_.size()) parts.back().slices.append(slices_[i]);
    }
    return parts;
}

BufferSlice BufferChain::joined() const {
    SEALANE_ASSERT(!has_stretches());
    if (slices_.empty()) return {};
    BufferSlice adjacent = slices_.front();
    for (const BufferSlice& slice : std::span(slices_).subspan(1))
        if (!adjacent.extend(slice)) break;
    if (adjacent.size() == size_) return adjacent;
    MutableBuffer block(size_);
    std::size_t at = 0;
    for (const BufferSlice& slice : slices_) {
        std::memcpy(block.data() + at, slice.data(), slice.size());
        at += slice.size();
    }
    return std::move(block).freeze();
}

BufferSlice ByteWriter::freeze() && {
    // The string itself becomes the owner: no copy.
    auto owner = std::make_shared<std::string>(std::move(bytes_));
    const MutableByteView view = std::as_writable_bytes(std::span(*owner));
    const std::size_t capacity = owner->capacity();
    return {own_block(std::move(owner), view.data(), capacity), view};
}

}  // namespace sealane
