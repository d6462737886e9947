// Any bytes as a tier's catalogue, as a segment's table of contents, and as a key in the store.

#include "broker/tier/object_layout.hpp"

#include <cstdint>

namespace {

using namespace sealane;
using namespace sealane::broker;

void read_catalogue(const BufferSlice& input) {
    auto catalogue = decode_catalogue(input);
    if (!catalogue) return;
    SEALANE_ASSERT(decode_catalogue(*kafka::encode(*catalogue, 0)) == *catalogue);
    const TierCommit commit = commit_of(*catalogue, {1, Uuid{{1}}}, {}, kNoOffset);
    SEALANE_ASSERT(commit.start < commit.end && commit.bytes >= 0);
    const Offset middle = commit.start + (commit.end - commit.start) / 2;
    const auto facts = facts_for_retention(*catalogue, commit.start, middle);
    SEALANE_ASSERT(facts.empty() || facts.back().next_base == middle);
    catalogue->drop_below(middle);
    SEALANE_ASSERT(decode_catalogue(*kafka::encode(*catalogue, 0)).has_value());
    catalogue->drop_beyond(middle);
    SEALANE_ASSERT(catalogue->segments.empty());
}

void read_contents(const BufferSlice& input) {
    const auto contents = decode_contents(input);
    if (!contents) return;
    SEALANE_ASSERT(decode_contents(*kafka::encode(*contents, 0)) == *contents);
    for (const LatestEntries& history : contents->latest)
        (void)contents->summary_of(history.suffix).has_entry_for({Offset(0), {}});
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* bytes, std::size_t size) {
    const auto input = BufferSlice::copy_of(std::as_bytes(std::span(bytes, size)));
    read_catalogue(input);
    read_contents(input);
    (void)id_in_key(input.text());
    return 0;
}
