// Access control, credentials, quotas over the wire. Decisions are in broker/metadata
// (security_decisions.hpp); changes run on the active controller, one decision each.

#include "broker/api/own_clients.hpp"
#include "broker/api/registry.hpp"
#include "broker/api/security/access_policy.hpp"
#include "broker/api/security/fake_salt.hpp"
#include "broker/api/security/limited_hosts.hpp"
#include "broker/api/security/request_quotas.hpp"
#include "broker/api/security/security_target.hpp"
#include "broker/api/services.hpp"
#include "broker/errors/error_map.hpp"
#include "broker/metadata/security_decisions.hpp"
#include "common/identity/scram.hpp"

namespace sealane::broker {

using runtime::Task;

namespace {

constexpr Duration kLookUpPatience = 10s;

ScramKeys derive(identity::ScramMechanism mechanism, std::string_view salted) {
    identity::ScramCredential made = identity::scram_credential(mechanism, salted, "", 0);
    return {std::move(made.stored_key), std::move(made.server_key)};
}

// Fills every error of the answer's parts.
template <class Parts>
void refuse_all(Parts& parts, const Error& error) {
    for (auto& part : parts) {
        part.error_code = wire_code(error);
        part.error_message = wire_message(error);
    }
}

// Asks `decide(image)` for a decision and commits its records.
template <class Response, class Decide>
Task<Status> commit(SecurityTarget target, Decide decide, Response* response) {
    co_return co_await target.change([&decide, response](const Image& image) {
        auto decision = decide(image);
        *response = std::move(decision.response);
        return Result<Records>(std::move(decision.records));
    });
}

template <class Response>
Response refusal_of_whole(const Error& error) {
    Response response;
    response.error_code = wire_code(error);
    response.error_message = wire_message(error);
    return response;
}

// Links and restores copy ACLs that exist elsewhere, and one that matches no client must
// not stop them. `sealane` checks the hosts of the ACLs that it creates itself.
AclOrigin origin_of_acls(const RequestContext& context) {
    if (has_mirror_client_id(context)) return AclOrigin::kMirrored;
    const bool is_mirror = context.private_apis && !context.cluster_action;
    const bool copies = is_mirror || has_own_client_id(context);
    return copies ? AclOrigin::kCopied : AclOrigin::kNew;
}

Task<Reply<kafka::CreateAclsResponse>> create(
    SecurityTarget target, kafka::CreateAclsRequest request, AclOrigin origin
) {
    runtime::World& world = target.services().world;
    kafka::CreateAclsResponse response;
    std::vector<std::string> for_names;
    const auto decide = [&](const Image& image) {
        AclCreation creation =
            create_acls(image, request, [&world] { return world.random_uuid(); }, origin);
        for_names = std::move(creation.for_names);
        return creation;
    };
    Status done = target.takes(request);
    if (done) done = co_await commit(target, decide, &response);
    if (done && !for_names.empty()) {
        world.log("access").warning(
            "ACLs were stored that match no client: a host must be an address or a subnet, and a "
            "principal a User",
            {{"example", for_names.front()}, {"acls", for_names.size()}}
        );
    }
    if (done) co_return response;
    response.results.resize(request.creations.size());
    refuse_all(response.results, done.error());
    co_return response;
}

Task<Reply<kafka::DeleteAclsResponse>> remove(
    SecurityTarget target, kafka::DeleteAclsRequest request
) {
    kafka::DeleteAclsResponse response;
    const auto decide = [&request](const Image& image) { return delete_acls(image, request); };
    Status done = target.has_acls();
    if (done) done = co_await commit(target, decide, &response);
    if (done) co_return response;
    response = {};
    response.filter_results.resize(request.filters.size());
    refuse_all(response.filter_results, done.error());
    co_return response;
}

Task<Reply<kafka::DescribeAclsResponse>> describe(
    SecurityTarget target, kafka::DescribeAclsRequest request
) {
    const Status has = target.has_acls();
    if (!has) co_return refusal_of_whole<kafka::DescribeAclsResponse>(has.error());
    co_return describe_acls(target.image(), request);
}

Task<Reply<kafka::DescribeUserScramCredentialsResponse>> describe(
    SecurityTarget target, kafka::DescribeUserScramCredentialsRequest request
) {
    const Status known = target.exists();
    if (!known)
        co_return refusal_of_whole<kafka::DescribeUserScramCredentialsResponse>(known.error());
    co_return describe_scram(target.image(), request);
}

Task<Reply<kafka::DescribeClientQuotasResponse>> describe(
    SecurityTarget target, kafka::DescribeClientQuotasRequest request
) {
    const Status known = target.exists();
    if (!known) co_return refusal_of_whole<kafka::DescribeClientQuotasResponse>(known.error());
    co_return describe_quotas(target.image(), request);
}

Task<Reply<kafka::AlterUserScramCredentialsResponse>> alter(
    SecurityTarget target, kafka::AlterUserScramCredentialsRequest request
) {
    kafka::AlterUserScramCredentialsResponse response;
    const Uuid one = target.services().world.random_uuid();
    const Uuid other = target.services().world.random_uuid();
    const auto decide = [&](const Image& image) {
        auto decision = target.alter_users(image, request, derive);
        if (!decision.records.empty()) add_fake_salt_key(image, one, other, decision.records);
        return decision;
    };
    Status done = target.takes(request);
    if (done) done = co_await commit(target, decide, &response);
    if (done) co_return response;
    // The decider may not have run, and a response without results would read as a success.
    response = decide(target.newest()).response;
    refuse_all(response.results, done.error());
    co_return response;
}

Task<Reply<kafka::AlterClientQuotasResponse>> alter(
    SecurityTarget target, kafka::AlterClientQuotasRequest request
) {
    runtime::World& world = target.services().world;
    const HostAddresses hosts =
        co_await look_up(world, hosts_limited_by(request), world.now() + kLookUpPatience);
    const auto decide = [&](const Image& image) { return alter_quotas(image, request, hosts); };
    kafka::AlterClientQuotasResponse response;
    Status done = target.takes(request);
    if (done && request.validate_only) co_return decide(target.newest()).response;
    if (done) done = co_await commit(target, decide, &response);
    if (done) co_return response;
    response = decide(target.newest()).response;
    refuse_all(response.entries, done.error());
    co_return response;
}

// On listeners without SASL, and after authentication where it cannot be repeated.
template <class Request>
auto illegal_state() {
    return [](RequestContext, Request) -> Task<Reply<typename Request::Response>> {
        typename Request::Response response;
        response.error_code = ErrorCode::kIllegalSaslState;
        if constexpr (requires { response.error_message; }) {
            response.error_message = "This listener has no SASL.";
        }
        co_return response;
    };
}

template <class Request>
auto with(
    Services& services, Task<Reply<typename Request::Response>> (*serve)(SecurityTarget, Request)
) {
    return [&services, serve](const RequestContext& context, Request request) {
        return serve(SecurityTarget(services, context), std::move(request));
    };
}

}  // namespace

void register_security_apis(ApiRegistry& registry, Services& services) {
    using kafka::DescribeClientQuotasRequest;
    using kafka::DescribeUserScramCredentialsRequest;
    register_access_policy_api(registry, services);
    services.on_ready.push_back([&services] { services.quotas.follow_hosts(services.tasks); });
    registry.add<kafka::SaslHandshakeRequest>({0, 1}, illegal_state<kafka::SaslHandshakeRequest>());
    registry.add<kafka::SaslAuthenticateRequest>(
        {0, 2}, illegal_state<kafka::SaslAuthenticateRequest>()
    );
    registry.add<kafka::DescribeAclsRequest>(
        {0, 3}, with<kafka::DescribeAclsRequest>(services, &describe)
    );
    registry.add_controller<kafka::CreateAclsRequest>(
        {0, 3},
        [&services](const RequestContext& context, kafka::CreateAclsRequest request) {
            return create(
                SecurityTarget(services, context), std::move(request), origin_of_acls(context)
            );
        }
    );
    registry.add_controller<kafka::DeleteAclsRequest>({0, 3}, with(services, &remove));
    registry.add_controller<kafka::AlterUserScramCredentialsRequest>(
        {0, 0}, with<kafka::AlterUserScramCredentialsRequest>(services, &alter)
    );
    registry.add_controller<kafka::AlterClientQuotasRequest>(
        {0, 1}, with<kafka::AlterClientQuotasRequest>(services, &alter)
    );
    registry.add<DescribeUserScramCredentialsRequest>(
        {0, 0}, with<DescribeUserScramCredentialsRequest>(services, &describe)
    );
    registry.add<DescribeClientQuotasRequest>(
        {0, 1}, with<DescribeClientQuotasRequest>(services, &describe)
    );
}

}  // namespace sealane::broker
