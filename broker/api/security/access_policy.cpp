#include "broker/api/security/access_policy.hpp"

#include "broker/api/rights.hpp"
#include "broker/api/security/access.hpp"
#include "broker/errors/error_map.hpp"

namespace sealane::broker {
namespace {

using kafka::AccessPolicy;
using kafka::AccessPolicyRequest;
using kafka::AccessPolicyResponse;

constexpr const char* kPolicyFamily = "access";
constexpr const char* kPolicyName = "policy";
constexpr std::size_t kMostPolicyBytes = 1'000'000;

BufferSlice policy_bytes_in(const Image& image) {
    const Image::Extensions& all = image.extensions(kPolicyFamily);
    const auto found = all.find(kPolicyName);
    return found == all.end() ? BufferSlice() : found->second;
}

Result<AccessPolicy> decode_policy(const BufferSlice& bytes) {
    if (bytes.empty()) return AccessPolicy{};
    SEALANE_TRY(auto stored, kafka::decode<AccessPolicyResponse>(bytes, 0));
    return std::move(stored.policy);
}

// A cluster could not undo a policy that shuts out its brokers or the sender.
Status check_no_lockout(
    const BrokerConfig& config, const RequestContext& context, const AccessPolicy& policy
) {
    for (const auto* restricted : {&policy.revoked, &policy.viewers})
        for (const std::string& principal : *restricted)
            if (principal == context.principal ||
                std::ranges::count(config.cluster.broker_principals, principal) > 0)
                return fail(
                    ErrorCode::kPolicyViolation,
                    principal + " is a broker or the sender, so it cannot be revoked or be a viewer"
                );
    return {};
}

Result<Records> replace_policy(const Image& image, const AccessPolicy& policy) {
    SEALANE_TRY(const AccessPolicy stored, decode_policy(policy_bytes_in(image)));
    if (stored == policy) return Records{};
    if (policy.revision != stored.revision + 1)
        return fail(ErrorCode::kInvalidRequest, "it has changed meanwhile; rerun the command");
    AccessPolicyResponse record;
    record.policy = policy;
    SEALANE_TRY(BufferSlice bytes, kafka::encode(record, 0));
    if (bytes.size() > kMostPolicyBytes)
        return fail(ErrorCode::kPolicyViolation, "it exceeds 1 MB; declare fewer users and ACLs");
    return Records{ExtensionRecord{kPolicyFamily, kPolicyName, std::move(bytes)}};
}

runtime::Task<Result<AccessPolicy>> read_or_replace_policy(
    Services& services, RequestContext context, AccessPolicyRequest request
) {
    if (!is_operator(services.config, context))
        co_return fail(ErrorCode::kClusterAuthorizationFailed, "it is only for super users");
    if (request.is_read()) co_return services.access.policy();
    SEALANE_CO_CHECK(check_no_lockout(services.config, context, request.policy));
    SEALANE_CO_CHECK(co_await services.metadata.change([&request](const Image& image) {
        return replace_policy(image, request.policy);
    }));
    co_return AccessPolicy{};
}

runtime::Task<Reply<AccessPolicyResponse>> serve_policy(
    Services& services, RequestContext context, AccessPolicyRequest request
) {
    auto policy = co_await read_or_replace_policy(services, std::move(context), std::move(request));
    AccessPolicyResponse response;
    if (policy) {
        response.policy = *std::move(policy);
    } else {
        response.error_code = wire_code(policy.error());
        response.error_message = policy.error().detail();
    }
    co_return response;
}

std::vector<std::string> holders_of_role(
    std::vector<std::string> in_file,
    const AccessPolicy& policy,
    const std::vector<std::string>& in_policy
) {
    for (const auto* named : {&policy.admins, &policy.viewers, &policy.former, &policy.revoked})
        for (const std::string& principal : *named) std::erase(in_file, principal);
    in_file.insert(in_file.end(), in_policy.begin(), in_policy.end());
    return in_file;
}

}  // namespace

void register_access_policy_api(ApiRegistry& registry, Services& services) {
    registry.add_controller<AccessPolicyRequest>(
        {0, 0},
        [&services](RequestContext context, AccessPolicyRequest request) {
            return serve_policy(services, std::move(context), std::move(request));
        }
    );
    registry.keep_local(
        kafka::kAccessPolicyApi,
        [](const RequestContext&, const BufferSlice& body) {
            const auto request = kafka::decode<AccessPolicyRequest>(body, 0);
            return !request || request->is_read();
        }
    );
}

bool PolicyFollower::follow(Services& services, BrokerConfig& config) {
    BufferSlice bytes = policy_bytes_in(*services.metadata.image());
    if (bytes.data() == followed_.data()) return false;
    followed_ = std::move(bytes);
    auto policy = decode_policy(followed_);
    if (!policy) {
        services.world.log("broker.audit")
            .error(
                "the access policy cannot be read; the old one stays in use",
                {{"error", policy.error()}}
            );
        return false;
    }
    const BrokerConfig& file = services.file_config;
    config.super_users = holders_of_role(file.super_users, *policy, policy->admins);
    config.authorizer.viewers = holders_of_role(file.authorizer.viewers, *policy, policy->viewers);
    services.access.set_policy(*std::move(policy));
    return true;
}

Status check_not_revoked(
    const Services& services, std::string_view principal, std::string_view address
) {
    if (services.access.is_revoked(principal))
        return fail(ErrorCode::kPermissionDenied, std::string(principal) + " is revoked");
    const BrokerConfig& config = services.config;
    // The hosts of a domain share these certificates, so only the address tells them apart.
    const bool is_of_host = std::ranges::count(config.cluster.broker_principals, principal) > 0 ||
                            std::ranges::count(config.mirror_principals, principal) > 0;
    if (!is_of_host ||
        std::ranges::count(services.access.policy().retired_addresses, host_of(address)) == 0)
        return {};
    return fail(
        ErrorCode::kPermissionDenied,
        "its host is retired; to use it again, add it to the topology file and apply that"
    );
}

}  // namespace sealane::broker
