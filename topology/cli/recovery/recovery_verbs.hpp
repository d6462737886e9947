#pragma once
// The four verbs of a recovery, for each kind of thing that their NAME can stand for.

#include "topology/cli/command.hpp"
#include "topology/model/subject.hpp"

namespace sealane::topology {

enum class RecoveryVerb : std::uint8_t { kSwitchover, kFailover, kRejoin, kFailback };

[[nodiscard]] runtime::Task<ExitCode> recover_pair(
    CommandContext context, const Topology& topology, std::string name, RecoveryVerb verb
);
[[nodiscard]] runtime::Task<ExitCode> recover_link(
    CommandContext context, const Topology& topology, std::string name, RecoveryVerb verb
);
// `site` is a datacenter or a cluster.
[[nodiscard]] runtime::Task<ExitCode> recover_site(
    CommandContext context, const Topology& topology, Subject site, RecoveryVerb verb
);

// Returns what a verb's NAME stands for. The noun of an alias decides its kind, and leaves it to
// the operation to look the name up.
[[nodiscard]] Result<Subject> recovery_subject(
    const Invocation& invocation, const Topology& topology
);
// Refuses arguments and flags that the verb does not take for this kind of subject.
[[nodiscard]] Status check_fits_subject(const Invocation& invocation, const Subject& subject);

// For a step of a longer command, whose standard output may hold only one JSON document.
[[nodiscard]] inline Invocation without_json(Invocation invocation) {
    invocation.flags.erase("output");
    return invocation;
}

}  // namespace sealane::topology
