#pragma once
// The last epochs of the metadata quorum, recorded in the metadata. A snapshot has no log to
// compare with, so only these entries tell a returning node whether the snapshot continues what it
// knows to be committed. Deciders only.

#include "broker/metadata/image.hpp"

namespace sealane::broker {

// `random` tells apart two leaders of one epoch, which voters that have forgotten it can elect.
[[nodiscard]] Records note_controller_epoch(
    const Image& image, LeaderEpoch epoch, Offset start, const Uuid& random
);

// `own` is the image of a committed log that ends at `end`, with a record of `last_epoch`. False
// also if `later` has no entries of that time.
[[nodiscard]] bool lacks_committed_metadata(
    const Image& later, const Image& own, LeaderEpoch last_epoch, Offset end
);

}  // namespace sealane::broker
