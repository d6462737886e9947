#pragma once
// One command's access to one cluster: chosen by --cluster from the topology, or by --bootstrap.
// With neither a topology nor an address, it is the broker on this machine.

#include "common/client/cluster_client.hpp"
#include "topology/base/suggested_command.hpp"
#include "topology/cli/command.hpp"
#include "topology/links/cluster_access.hpp"
#include "topology/model/topology.hpp"

#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace sealane::topology {

struct ClusterSession {
    const CommandContext& context;
    std::string name;    // of the topology, or the bootstrap list
    std::string access;  // `access_flags` as text: "--cluster=korea"
    client::ClusterClient& cluster;
    Instant deadline;                // of the whole command, from --timeout
    CommandFlags access_flags = {};  // by which a suggested command reaches the same cluster
    std::vector<BrokerId> declared_brokers = {};

    // The line that runs `command` on this cluster.
    [[nodiscard]] std::string line_of(const SuggestedCommand& command) const {
        return command.with(access_flags).text({});
    }
};

// The flags that choose a cluster and say how it is reached, behind a command's own.
[[nodiscard]] std::vector<std::string> with_access(std::vector<std::string> own = {});

using ClusterBody = std::function<runtime::Task<Result<ExitCode>>(ClusterSession&)>;

// Opens the chosen cluster, runs the body, closes it; errors are printed and become exit codes.
// With little patience a broker that is dead or paused is left for another one within seconds,
// which is right for questions that any broker can answer.
enum class Patience : std::uint8_t { kUsual, kLittle };
[[nodiscard]] runtime::Task<ExitCode> with_cluster(
    CommandContext context, ClusterBody body, Patience patience = Patience::kUsual
);

// Client options for the chosen cluster and its name; kBadConfig says what to type.
struct ChosenCluster {
    std::string name;
    client::ClientOptions options;
    CommandFlags access_flags = {};
    std::vector<BrokerId> declared_brokers = {};
    bool is_default = false;  // nothing named a cluster, so it is the local broker
};
[[nodiscard]] Result<ChosenCluster> choose_cluster(const Invocation& invocation);
// Whether the command names a topology or a cluster of one, or the demo provides it.
[[nodiscard]] bool has_topology(const Invocation& invocation);
// From the --sasl flags; nothing if none is given.
[[nodiscard]] Result<std::optional<client::SaslOptions>> sasl_options(const Invocation& invocation);
// What an ordinary listener puts before the groups and transactional IDs of --pair; else empty.
[[nodiscard]] std::string pair_prefix(const Invocation& invocation);
// now + --timeout.
[[nodiscard]] Result<Instant> command_deadline(const CommandContext& context);

}  // namespace sealane::topology
