#pragma once
// Copies renewed certificates to their hosts. It changes nothing else, so it can run unattended.

#include "topology/deploy/hosts/host_survey.hpp"

namespace sealane::topology {

// Fails unless the file is the applied revision and the hosts trust the CAs of this machine.
// Otherwise new certificates could lack the name of a running host, or be refused there.
[[nodiscard]] Status check_renewable(const HostSurvey& survey);

// Returns a line for each process whose host does not answer. It leaves out the domains with
// `renewal: hosts`.
[[nodiscard]] runtime::Task<Result<std::vector<std::string>>> deliver_certificates(
    OperationContext context, const Topology& topology, ProgressSink& progress
);

}  // namespace sealane::topology
