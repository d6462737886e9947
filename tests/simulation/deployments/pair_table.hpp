#pragma once
// Counts in how many plans two values of options, or a value and a kind of event, occur together.

#include "tests/simulation/deployments/plan.hpp"

namespace sealane::simulation::deployments {

class PairTable {
 public:
    PairTable();
    void add(const Plan& plan);
    // The pairs that some allowed plan has, but none of the added ones.
    [[nodiscard]] std::vector<std::string> missing() const;
    [[nodiscard]] std::string text() const;

 private:
    // '.' if the pair is impossible, or else its count, with '+' for 10 or more.
    [[nodiscard]] char cell(std::size_t row, std::size_t column) const;

    std::vector<std::string> labels_;  // every "option=value", and then every kind of event
    std::size_t value_count_ = 0;
    std::vector<std::vector<int>> counts_;  // by label, for each earlier label that is a value
};

}  // namespace sealane::simulation::deployments
