#pragma once
// WitnessCall: how either half of a link asks its witness, with one connection for each question.

#include "mirror/link/half_context.hpp"

#include <optional>
#include <string>

namespace sealane::mirror {

class WitnessCall {
 public:
    explicit WitnessCall(HalfContext& context) : context_(context) {}
    // Nothing: it does not answer, or refuses. Why is logged when it changes.
    [[nodiscard]] runtime::Task<std::optional<Welcome>> ask(WitnessQuestion question);

 private:
    [[nodiscard]] runtime::Task<Result<Welcome>> call(WitnessQuestion question);

    HalfContext& context_;
    std::string trouble_;
};

}  // namespace sealane::mirror
