#pragma once
// What `sealane domain check` tries where. It reads the domains' certificates, and connects to
// nothing.

#include "common/runtime/network.hpp"
#include "topology/model/topology.hpp"

#include <set>
#include <string>
#include <vector>

namespace sealane::topology {

struct TrialCredential {
    std::string domain;
    std::string name;
    std::string certificate = {};
    std::string key = {};
    std::string obstacle = {};             // why it cannot be tried; empty if it can
    std::set<std::string> own_links = {};  // at a link port: those that the topology gives it
    std::string issuer = {};               // the file of its domain's CA
};

// One listener or link port, with the credentials that it must refuse.
struct TrialTarget {
    enum class Kind : std::uint8_t { kTlsListener, kPlainListener, kLinkPort };
    Kind kind = Kind::kTlsListener;
    std::string domain;
    std::string name;
    runtime::Endpoint address = {};  // after the cluster's address map
    // A refusal counts only if it comes from a server with this name and CA.
    std::string server_name = {};
    std::string ca_file = {};
    std::string obstacle = {};
    std::vector<TrialCredential> credentials = {};
    bool is_behind_nat = false;
};

// Tries the credentials of `only_domain`, or of all domains if that is empty.
[[nodiscard]] std::vector<TrialTarget> plan_isolation_check(
    const Topology& topology, std::string_view only_domain, WallTime now
);

}  // namespace sealane::topology
