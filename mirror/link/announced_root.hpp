#pragma once
// AnnouncedRoot: follows one announced run of a source that is itself an aggregate, and gives each
// batch its place in the root. A core.

#include "common/kafka/messages/mirror_root_types.hpp"

#include <utility>

namespace sealane::mirror {

class AnnouncedRoot {
 public:
    // `base` is the source offset at which the run begins.
    AnnouncedRoot(kafka::RootRun run, Offset base) : next_(std::move(run)), base_(base) {}

    // The place of the source offsets [from, end). `hole_reason` explains the run's offsets that
    // were left out before them.
    [[nodiscard]] kafka::RootRun take(Offset from, Offset end, std::int8_t hole_reason) {
        kafka::RootRun place = next_;
        place.base = next_.base + (from - base_);
        if (from > base_) {
            if (place.expected == kNoOffset) place.expected = next_.base;
            if (!kafka::is_gap(place.hole_reason)) place.hole_reason = hole_reason;
        }
        if (from < base_) place.expected = place.base;
        next_.expected = next_.base = place.base + (end - from);
        next_.hole_reason = kafka::kNoHole;
        base_ = end;
        return place;
    }

 private:
    kafka::RootRun next_;
    Offset base_;
};

}  // namespace sealane::mirror
