#include "broker/api/response_memory.hpp"

#include "common/kafka/codec/byte_sink.hpp"

#include <algorithm>

namespace sealane::broker {

class ResponseMemory::Charge {
 public:
    Charge(std::shared_ptr<Counter> used, BufferChain records)
        : used_(std::move(used)), records_(std::move(records)) {
        for (const BufferSlice& slice : slices()) bytes_ += slice.retained_bytes();
        *used_ += bytes_;
    }
    ~Charge() { *used_ -= bytes_; }
    Charge(const Charge&) = delete;
    Charge& operator=(const Charge&) = delete;

    [[nodiscard]] const std::vector<BufferSlice>& slices() const { return records_.slices(); }

 private:
    std::shared_ptr<Counter> used_;
    BufferChain records_;
    std::size_t bytes_ = 0;
};

std::size_t ResponseMemory::allowance(std::size_t collected) const {
    const std::size_t free = limit_ - std::min(limit_, used_->load());
    return std::max(free, kGuaranteedBytes - std::min(kGuaranteedBytes, collected));
}

BufferChain ResponseMemory::charge(BufferChain records) {
    // The encoder copies small slices and releases them, which would end their charge too early.
    const auto is_small = [](const auto& bytes) {
        return bytes.size() < kafka::ByteSink::kReferenceBytes;
    };
    if (records.has_stretches() || is_small(records)) return records;
    if (std::ranges::all_of(records.slices(), is_small)) records = records.joined();
    const auto owner = std::make_shared<const Charge>(used_, std::move(records));
    BufferChain charged;
    for (const BufferSlice& slice : owner->slices())
        charged.append(BufferSlice({owner, slice.data()}, slice.view()));
    return charged;
}

}  // namespace sealane::broker
