#pragma once
// Checks what the product says against what the applications see, in both directions.

#include "tests/simulation/deployments/deployment.hpp"

namespace sealane::simulation::deployments {

// While something is broken: the operator reacts, the sites write, and "Writes", "Protected" and
// "complete until" must be true.
void check_during_fault(Deployment& deployment);

// When all hosts run and are connected: the advice must lead to a healthy deployment, every promise
// must hold, and the status, "complete until" and `verify` must say so.
void check_quiet_moment(Deployment& deployment);

// While all hosts run, the far standby is the primary and the operator leaves it so: the
// applications, the links and the group must work there, and the status must say so.
void check_at_far_standby(Deployment& deployment);

// A restored aggregate must have what it had at the last quiet moment, before any link adds to it.
void check_restored(Deployment& deployment, const Place& place);

// Each record that the pair's old primary had must be at the pair or in its salvage.
void check_salvaged(Deployment& deployment, const Place& pair, const std::set<RecordId>& stranded);

// Call it after the quiet moment that follows the rehearsed move.
void check_rehearsal(Deployment& deployment, const Reply& rehearsal);

}  // namespace sealane::simulation::deployments
