#pragma once
// The status of one pair, from a survey: which cluster is the primary, whether the pair's clients
// would follow a failover, and what a loss of the primary would cost.

#include "topology/judge/inquiry.hpp"

namespace sealane::topology {

[[nodiscard]] PairStatus judge_pair(Inquiry& inquiry, const Pair& pair);

// `facts` has the reports of the standby and the primary.
void take_witness_verdict(const Result<kafka::WitnessAnswer>& verdict, PairFacts& facts);

}  // namespace sealane::topology
