#include "topology/deploy/isolation/trial_chains.hpp"

#include "common/identity/certificate_facts.hpp"
#include "common/identity/identity_files.hpp"

#include <cstdlib>
#include <filesystem>
#include <map>

namespace sealane::topology {

TrialChains::TrialChains(std::vector<TrialTarget>& targets) {
    std::map<std::string, Result<std::string>> chains;
    for (TrialTarget& target : targets) {
        for (TrialCredential& credential : target.credentials) {
            if (credential.issuer.empty() || !credential.obstacle.empty()) continue;
            if (!chains.contains(credential.certificate))
                chains.emplace(credential.certificate, chain_file_of(credential));
            const Result<std::string>& chain = chains.at(credential.certificate);
            if (chain) {
                credential.certificate = *chain;
            } else {
                credential.obstacle = chain.error().detail();
            }
        }
    }
}

TrialChains::~TrialChains() {
    std::error_code ignored;
    if (!folder_.empty()) std::filesystem::remove_all(folder_, ignored);
}

Result<std::string> TrialChains::chain_file_of(const TrialCredential& credential) {
    // A domain whose clusters bring their own CA has no such file.
    std::error_code error;
    if (!std::filesystem::exists(credential.issuer, error)) return credential.certificate;
    SEALANE_TRY(const std::string issuer, identity::read_pem_file(credential.issuer));
    SEALANE_TRY(const auto authorities, identity::read_certificates(issuer));
    if (authorities.front().subject == authorities.front().issuer) return credential.certificate;
    SEALANE_TRY(const std::string own, identity::read_pem_file(credential.certificate));
    if (folder_.empty()) {
        std::string name = std::filesystem::temp_directory_path(error) / "sealane-check-XXXXXX";
        if (error || mkdtemp(name.data()) == nullptr)
            return fail(ErrorCode::kPermissionDenied, "no temporary folder; set TMPDIR");
        folder_ = std::move(name);
    }
    std::string file = folder_ + "/" + std::to_string(++files_) + ".crt";
    SEALANE_CHECK(identity::write_secret_file(file, own + "\n" + issuer));
    return file;
}

}  // namespace sealane::topology
