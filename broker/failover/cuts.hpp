#pragma once
// What a reader of this cluster's topics may have read that is not in them any more, or never was,
// because two clusters took turns in writing them: where it has to go back to.

#include "common/kafka/messages/mirror_turns.hpp"

#include <vector>

namespace sealane::broker {

using MirrorCuts = std::vector<kafka::MirrorCut>;

// Keeps of each partition those that matter still: an older one only where it goes further back.
void add_cuts(MirrorCuts& cuts, MirrorCuts made);

}  // namespace sealane::broker
