#pragma once
// A wave is stored as a link with the name LINK/wave:GLOB,GLOB. Operators type LINK --topic=GLOB.

#include "topology/base/suggested_command.hpp"

#include <ranges>
#include <string_view>

namespace sealane::topology {

inline constexpr std::string_view kWaveInfix = "/wave:";

// `stored` is the name of a link or of a wave.
[[nodiscard]] inline SuggestedCommand command_for_link(std::string words, std::string_view stored) {
    const std::size_t at = stored.find(kWaveInfix);
    SuggestedCommand command{std::move(words), {std::string(stored.substr(0, at))}};
    if (at == std::string_view::npos) return command;
    for (const auto glob : std::views::split(stored.substr(at + kWaveInfix.size()), ','))
        command.flags.push_back({"topic", std::string(glob.begin(), glob.end())});
    return command;
}

}  // namespace sealane::topology
