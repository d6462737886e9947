#pragma once
// Drives a next_step() of the judge.

#include "common/runtime/task.hpp"
#include "topology/judge/next_step.hpp"

namespace sealane::topology {

// Awaits `fetch` for each fact that `step` asks for. A refusal or a failed fetch is the error.
template <class Decision, class Step, class Fetch>
[[nodiscard]] runtime::Task<Result<Decision>> fetch_until_decided(Step step, Fetch fetch) {
    while (true) {
        SEALANE_CO_TRY(const auto next, step());
        if (const auto* const decision = std::get_if<Decision>(&next)) co_return *decision;
        SEALANE_CO_CHECK(co_await fetch(std::get<0>(next)));
    }
}

}  // namespace sealane::topology
