#include "topology/links/who_asks.hpp"

#include "topology/model/identity_files.hpp"

#include <array>
#include <pwd.h>
#include <unistd.h>

namespace sealane::topology {

std::string this_host() {
    std::array<char, 256> name{};
    return ::gethostname(name.data(), name.size() - 1) == 0 ? std::string(name.data()) : "?";
}

std::string who_sits_here() {
    std::string who = std::to_string(::getuid());
    std::array<char, 4096> room{};
    passwd entry{};
    passwd* found = nullptr;
    if (::getpwuid_r(::getuid(), &entry, room.data(), room.size(), &found) == 0 && found != nullptr)
        who = found->pw_name;
    return who + "@" + this_host();
}

std::string who_asks(const Topology& topology, std::string_view cluster) {
    const Cluster* known = topology.find_cluster(cluster);
    const Domain* domain = topology.find_domain(topology.domain_of(cluster));
    const bool is_named =
        known != nullptr && domain != nullptr && known->uses_domain_ca() && !known->sasl;
    if (known != nullptr && known->sasl && !known->sasl->user.empty() &&
        known->sasl->mechanism != identity::SaslMechanism::kGssapi)
        return who_sits_here() + " as User:" + known->sasl->user;
    if (!is_named) return who_sits_here();
    return who_sits_here() + " as " + acting_identity(*domain).principal;
}

}  // namespace sealane::topology
