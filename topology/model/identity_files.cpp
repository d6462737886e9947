#include "topology/model/identity_files.hpp"

namespace sealane::topology {

IdentityFiles role_identity(const Domain& domain, const std::string& role) {
    const std::string& folder = domain.secrets.value;
    return {
        .ca = domain.ca ? domain.ca->value : folder + "/ca.crt",
        .certificate = folder + "/" + role + ".crt",
        .key = folder + "/" + role + ".key",
        .common_name = role,
        .principal = "User:CN=" + role + ",O=" + domain.name.value,
    };
}

IdentityFiles broker_identity(const Domain& domain, const Broker& broker) {
    return role_identity(domain, broker.identity);
}

IdentityFiles mirror_identity(const Domain& domain) {
    return role_identity(domain, "mirror");
}
IdentityFiles links_identity(const Domain& domain) {
    IdentityFiles files = role_identity(domain, "links");
    files.ca = domain.secrets.value + "/peers.crt";
    return files;
}
std::string peer_authority_file(const Domain& domain, const std::string& peer) {
    return domain.secrets.value + "/peers/" + peer + ".crt";
}
IdentityFiles operator_identity(const Domain& domain) {
    return role_identity(domain, "operator");
}
IdentityFiles acting_identity(const Domain& domain) {
    return role_identity(domain, domain.acting_role);
}
std::string role_named_by(const std::string& principal) {
    const std::size_t begin = principal.find(principal.contains('=') ? '=' : ':') + 1;
    return principal.substr(begin, principal.find_first_of(",/.", begin) - begin);
}
std::vector<std::string> personal_roles(const Domain& domain) {
    std::vector<std::string> roles;
    for (const auto* principals : {&domain.admins, &domain.viewers})
        for (const std::string& principal : *principals) {
            const std::string role = role_named_by(principal);
            if (role != "ca" && role_identity(domain, role).principal == principal)
                roles.push_back(role);
        }
    return roles;
}
std::string authority_chain_file(const Domain& domain) {
    return domain.secrets.value + "/chain.pem";
}
IdentityFiles client_identity(const Domain& domain) {
    return role_identity(domain, "client");
}

}  // namespace sealane::topology
