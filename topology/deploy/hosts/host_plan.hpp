#pragma once
// What differs between the topology file and the hosts, process by process.

#include "topology/base/operation.hpp"
#include "topology/deploy/hosts/process_file.hpp"
#include "topology/plan/host_folders.hpp"
#include "topology/plan/host_processes.hpp"
#include "topology/plan/host_scripts.hpp"

#include <boost/json/array.hpp>

#include <optional>
#include <set>
#include <string>
#include <vector>

namespace sealane::topology {

struct PlannedProcess {
    std::string name;  // "korea-1", "mirror-korea"
    HostProcess process;
    std::vector<WantedFile> wanted;
    ServiceState there;
    std::optional<Error> trouble;  // the host did not say how it stands
    // It has left the file, or is a mirror that no link needs. `wanted` only names its
    // configuration.
    bool is_retired = false;
    std::string data_dir = {};
    ProcessFile configured = {};         // the values of the host's file, which see() parses
    ProcessFile rendered = {};           // the values of the first wanted file, which want() parses
    bool reports_configuration = false;  // the running process has shown which values it uses

    void see(ServiceState state);
    void want(std::vector<WantedFile> files);
    // Leaves the configuration on the host as it is.
    void keep_configuration();

    // Null or empty if the host lacks the file.
    [[nodiscard]] const FileThere* file_there(const WantedFile& file) const;
    [[nodiscard]] std::string_view configuration_there() const;
    [[nodiscard]] std::vector<const WantedFile*> changed() const;
    // Changed keys and certificates are read anew without a restart.
    [[nodiscard]] ServiceAction action() const;
    [[nodiscard]] bool has_data() const;  // of a broker
    [[nodiscard]] bool has_work() const {
        return is_retired || !there.active || there.unread || !changed().empty();
    }
};

[[nodiscard]] PlannedProcess retired_process(std::string name, HostProcess process);

// The contents of a file that a host gets.
[[nodiscard]] Result<std::string> read_copied(const CopiedFile& file);
// Reads the keys that hosts get. kNotFound names one that is missing.
[[nodiscard]] Result<std::vector<PlannedProcess>> wanted_processes(const Topology& topology);
// Asks the host of every process that has no `trouble` yet; one that does not answer is asked once.
// Retired processes are dropped if their host has no configuration that was rendered from this
// topology.
[[nodiscard]] runtime::Task<void> look_at_hosts(
    OperationContext context,
    const Topology& topology,
    std::vector<PlannedProcess>& all,
    ProgressSink& progress
);

// The links that the hosts' mirrors are configured for, and that the file no longer has.
[[nodiscard]] std::set<std::string> dropped_links(
    const Topology& topology, const std::vector<PlannedProcess>& all
);
// Whether some broker has the pair's listener already.
[[nodiscard]] bool is_deployed(const Pair& pair, const std::vector<PlannedProcess>& all);
// The pairs whose cluster ID or node IDs would change on some broker.
[[nodiscard]] std::set<std::string> renumbered_pairs(
    const Topology& topology, const std::vector<PlannedProcess>& all
);
// The pairs whose listener would get another address on some broker.
[[nodiscard]] std::set<std::string> readdressed_pairs(
    const Topology& topology, const std::vector<PlannedProcess>& all
);
// The pairs whose running clusters have changed places in `clusters`.
[[nodiscard]] std::set<std::string> reordered_pairs(
    const Topology& topology, const std::vector<PlannedProcess>& all
);

// kDiff adds the changed lines, and the files of new processes.
enum class PlanDetail : std::uint8_t { kSummary, kDiff };
[[nodiscard]] std::string plan_text(const std::vector<PlannedProcess>& all, PlanDetail detail);
[[nodiscard]] boost::json::array plan_json(const std::vector<PlannedProcess>& all);

// kBadConfig if a certificate would be refused, or would have another role than the topology says.
// Missing files are reported when they are copied.
[[nodiscard]] Status check_identities(
    const Topology& topology, const std::vector<HostFolder>& folders
);

}  // namespace sealane::topology
