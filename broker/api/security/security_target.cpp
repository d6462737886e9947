#include "broker/api/security/security_target.hpp"

#include "broker/api/rights.hpp"
#include "broker/api/security/access.hpp"
#include "common/kafka/messages/pair.hpp"

#include <algorithm>

namespace sealane::broker {
namespace {

using ScramUpsertion = kafka::AlterUserScramCredentialsRequest::ScramCredentialUpsertion;

bool offers_scram(const ListenerConfig& listener) {
    return listener.sasl && std::ranges::any_of(listener.sasl->mechanisms, [](SaslMechanism one) {
               return one == SaslMechanism::kScramSha256 || one == SaslMechanism::kScramSha512;
           });
}

Result<identity::ScramCredential> credential_to_copy(
    const Services& services, const ScramUpsertion& asked
) {
    if (std::ranges::count(services.config.super_users, "User:" + asked.name) > 0)
        return fail(ErrorCode::kPolicyViolation, "a super user's credential stays in its cluster");
    const auto* credential = services.metadata.image()->security().credential(
        asked.name, identity::ScramMechanism{asked.mechanism}
    );
    if (credential == nullptr)
        return fail(ErrorCode::kResourceNotFound, "the cluster has no such credential");
    return *credential;
}

}  // namespace

SecurityTarget::SecurityTarget(Services& services, const RequestContext& context)
    : services_(&services), is_operator_(is_operator(services.config, context)) {
    if (!context.client_id.starts_with(kafka::kPairClientIdPrefix)) return;
    pair_name_ = context.client_id.substr(kafka::kPairClientIdPrefix.size());
    const Access::Pairs& pairs = services.access.pairs();
    if (const auto found = pairs.find(*pair_name_); found != pairs.end()) pair_ = found->second;
}

Status SecurityTarget::exists() const {
    if (!pair_name_ || pair_ != nullptr) return {};
    return fail(
        ErrorCode::kInvalidRequest,
        "broker " + std::to_string(services_->config.node_id.value) +
            " has no listener for the pair that the client id names"
    );
}

const kafka::AccessPolicy::Scope* SecurityTarget::declared() const {
    return is_operator_ ? services_->access.policy().find_scope(pair_name_.value_or("")) : nullptr;
}

Status SecurityTarget::has_acls() const {
    if (pair_name_ || services_->access.enabled()) return exists();
    if (const auto* scope = declared(); scope != nullptr && (scope->trial || !scope->acls.empty()))
        return {};
    return fail(
        ErrorCode::kSecurityDisabled, "No Authorizer is configured: set authorizer.class.name."
    );
}

Status SecurityTarget::takes(const kafka::CreateAclsRequest& /*request*/) const {
    if (pair_ == nullptr || pair_->listener().pair->acls || is_operator_) return has_acls();
    return fail(
        ErrorCode::kSecurityDisabled,
        "pair " + *pair_name_ + " does not enforce ACLs; set acls: true for it"
    );
}

Status SecurityTarget::takes(const kafka::AlterUserScramCredentialsRequest& request) const {
    if (pair_ == nullptr || request.upsertions.empty() || offers_scram(pair_->listener()))
        return exists();
    if (const auto* scope = declared(); scope != nullptr && !scope->users.empty()) return {};
    return fail(
        ErrorCode::kUnsupportedSaslMechanism,
        "pair " + *pair_name_ + " does not offer SCRAM; add it to its clients.sasl.mechanisms"
    );
}

Status SecurityTarget::takes(const kafka::AlterClientQuotasRequest& request) const {
    if (pair_ == nullptr) return exists();
    for (const auto& entry : request.entries)
        for (const auto& part : entry.entity)
            if (part.entity_type == quotas::kIp)
                return fail(
                    ErrorCode::kInvalidRequest,
                    "a pair has no quotas for hosts; set them in each of its clusters"
                );
    return {};
}

const Image& SecurityTarget::image() const {
    return pair_ != nullptr ? pair_->image() : *services_->metadata.image();
}

const Image& SecurityTarget::newest() const {
    return pair_ != nullptr ? pair_->image() : *services_->metadata.newest();
}

runtime::Task<Status> SecurityTarget::change(MetadataStore::Decider decide) const {
    SEALANE_CO_CHECK(exists());
    if (pair_ != nullptr) co_return co_await pair_->change(std::move(decide));
    co_return co_await services_->metadata.change(std::move(decide));
}

SecurityDecision<kafka::AlterUserScramCredentialsResponse> SecurityTarget::alter_users(
    const Image& image,
    kafka::AlterUserScramCredentialsRequest request,
    const ScramDerivation& derive
) const {
    const auto is_copy = [](const ScramUpsertion& asked) {
        return asked.iterations == kafka::kCopyClusterCredential;
    };
    const bool copies = pair_ != nullptr && request.deletions.empty() &&
                        std::ranges::all_of(request.upsertions, is_copy);
    if (!copies) return alter_scram(image, request, derive);
    SecurityDecision<kafka::AlterUserScramCredentialsResponse> decision;
    SecurityState copied;
    for (ScramUpsertion& asked : request.upsertions) {
        const auto credential = credential_to_copy(*services_, asked);
        if (credential)
            copied.scram[{asked.name, identity::ScramMechanism{asked.mechanism}}] = *credential;
        decision.response.results.push_back(
            {std::move(asked.name),
             credential ? ErrorCode::kNone : credential.error().code(),
             credential ? std::nullopt : std::optional(credential.error().detail())}
        );
    }
    copied.add_records(decision.records);
    return decision;
}

}  // namespace sealane::broker
