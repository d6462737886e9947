#include "broker/api/response_memory.hpp"

#include "common/kafka/codec/byte_sink.hpp"

#include <algorithm>

namespace sealane::broker {

namespace {

struct ChargedRecords {
    ChargedRecords(const ResponseMemory& memory, std::size_t bytes, BufferChain held)
        : reservation(memory, bytes), records(std::move(held)) {}
    ResponseMemory::Reservation reservation;
    BufferChain records;
};

}  // namespace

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
    std::size_t retained = 0;
    for (const BufferSlice& slice : records.slices()) retained += slice.retained_bytes();
    const auto owner = std::make_shared<const ChargedRecords>(*this, retained, std::move(records));
    BufferChain charged;
    for (const BufferSlice& slice : owner->records.slices())
        charged.append(BufferSlice({owner, slice.data()}, slice.view()));
    return charged;
}

}  // namespace sealane::broker
