#pragma once
// Advice that several causes of a stopped link share. An aggregate topic has records that exist
// nowhere else, so no advice for an aggregate link deletes it.

#include "common/base/shell_word.hpp"

#include <string>
#include <string_view>

namespace sealane::client {

inline constexpr std::string_view kSecondCopyAdvice =
    "replicate the topic under another target name with a new link";

[[nodiscard]] inline std::string renewal_advice(std::string_view link) {
    return "to continue and keep the target's records, run: sealane link renew " + shell_word(link);
}

}  // namespace sealane::client
