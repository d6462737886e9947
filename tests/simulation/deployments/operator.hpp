#pragma once
// The operator, who reads `sealane status` and does only what it advises.

#include "tests/simulation/deployments/deployment.hpp"

namespace sealane::simulation::deployments {

struct ShownStatus {
    struct Answer {
        std::string writes;
        std::string protection;
        friend bool operator==(const Answer&, const Answer&) = default;
    };
    bool is_ok = false;
    std::map<std::string, Answer> answers;         // by the name of a place in the file
    std::map<std::string, std::string> primaries;  // by pair
    std::map<std::string, std::int64_t> lags;      // of the aggregate links that show one
    std::string command;                           // the advised one; empty if there is none
    std::string findings;                          // their texts, one a line
};
[[nodiscard]] ShownStatus read_status(Deployment& deployment);

// Follows the advice until the status is OK and has none, or until the time is over. Returns the
// last status. Starting a host or repairing the network is left to the event.
ShownStatus follow_advice(Deployment& deployment, Duration time);

}  // namespace sealane::simulation::deployments
