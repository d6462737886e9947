#pragma once
// Protections that a pair can lose while it replicates as usual.

#include "topology/judge/inquiry.hpp"

namespace sealane::topology {

// Covers topics that only one cluster has, spare mirrors, certificates, the witness's lease and the
// brokers' settings. `status` has its link.
void judge_latent_risks(
    Inquiry& inquiry, const PairDirection& direction, const PairFacts& facts, PairStatus& status
);

}  // namespace sealane::topology
