#pragma once
// The commands that the console offers for copying. Each is built from typed parts, never from the
// text of an error, because a mirror or a broker of another domain can influence that text.

#include "topology/base/suggested_command.hpp"

#include <string>

namespace sealane::topology {

struct OfferedCommands {
    CommandFlags place = {};   // --topology or --home, so that a command works in any directory
    CommandFlags access = {};  // --bootstrap and its credentials; empty if there is a topology

    [[nodiscard]] std::string line(const SuggestedCommand& command) const {
        return command.text(place);
    }
    [[nodiscard]] CommandFlags cluster_flags(const std::string& cluster) const {
        return access.empty() ? CommandFlags{{"cluster", cluster}} : access;
    }
    // For a command that works on one cluster.
    [[nodiscard]] std::string line(const SuggestedCommand& command, const std::string& cluster)
        const {
        return line(command.with(cluster_flags(cluster)));
    }
};

}  // namespace sealane::topology
