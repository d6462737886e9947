// Users, ACLs and quotas on a pair listener. They are always those of the listener's pair, whatever
// the client ID says.

#include "broker/pair/pair_apis.hpp"
#include "common/kafka/messages/acls.hpp"
#include "common/kafka/messages/quotas.hpp"
#include "common/kafka/messages/sasl.hpp"

#include <set>

namespace sealane::broker {
namespace {

using runtime::Task;

// The client ID selects the SecurityTarget, also after the request was forwarded.
RequestContext addressed_to(const Pair& pair, RequestContext context) {
    context.client_id = std::string(kafka::kPairClientIdPrefix) + pair.config().name;
    return context;
}

std::string lacks_acls_text(const Pair& pair) {
    return "pair " + pair.config().name + " does not enforce ACLs; set acls: true for it";
}

template <class Request>
Task<PairReply> describe_identities(
    Pair& pair, const ApiEntry& ordinary, RequestContext context, Request request
) {
    const PairRoute route = co_await pair.await_route(context.received);
    const bool is_current = route == PairRoute::kServe ||
                            (route == PairRoute::kRedirect && pair.identities().match_primary());
    if (!is_current) co_return pair.turn_away();
    co_return co_await ordinary.decoded(addressed_to(pair, std::move(context)), std::move(request));
}

template <class Request>
Task<PairReply> change_identities(
    Pair& pair, const ApiEntry& ordinary, RequestContext context, Request request
) {
    return change_at_primary(
        pair, ordinary, addressed_to(pair, std::move(context)), std::move(request)
    );
}

Task<PairReply> pair_describe_acls(
    Pair& pair, const ApiEntry& ordinary, RequestContext context, kafka::DescribeAclsRequest request
) {
    if (pair.config().acls)
        return describe_identities(pair, ordinary, std::move(context), std::move(request));
    kafka::DescribeAclsResponse response;
    response.error_code = ErrorCode::kSecurityDisabled;
    response.error_message = lacks_acls_text(pair);
    return reply_now(std::move(response));
}

Task<PairReply> pair_delete_acls(
    Pair& pair, const ApiEntry& ordinary, RequestContext context, kafka::DeleteAclsRequest request
) {
    if (pair.config().acls)
        return change_identities(pair, ordinary, std::move(context), std::move(request));
    kafka::DeleteAclsResponse response;
    response.filter_results.assign(
        request.filters.size(), {ErrorCode::kSecurityDisabled, lacks_acls_text(pair), {}}
    );
    return reply_now(std::move(response));
}

// Without ACLs, every application could take over the other users, and outlast its own removal.
Task<PairReply> pair_alter_users(
    Pair& pair,
    const ApiEntry& ordinary,
    RequestContext context,
    kafka::AlterUserScramCredentialsRequest request
) {
    // Only a cluster's operator may copy its credentials. The controller refuses 0 iterations.
    for (auto& user : request.upsertions)
        if (user.iterations == kafka::kCopyClusterCredential) user.iterations = 0;
    if (pair.config().acls)
        return change_identities(pair, ordinary, std::move(context), std::move(request));
    std::set<std::string> users;
    for (const auto& user : request.deletions) users.insert(user.name);
    for (const auto& user : request.upsertions) users.insert(user.name);
    const std::string why = lacks_acls_text(pair) + ", or change its users with sealane user";
    kafka::AlterUserScramCredentialsResponse response;
    for (const std::string& user : users)
        response.results.push_back({user, ErrorCode::kClusterAuthorizationFailed, why});
    return reply_now(std::move(response));
}

}  // namespace

void add_pair_security_apis(const PairApis& apis) {
    using DescribeUsers = kafka::DescribeUserScramCredentialsRequest;
    using DescribeQuotas = kafka::DescribeClientQuotasRequest;
    using AlterQuotas = kafka::AlterClientQuotasRequest;
    apis.add_waiting<kafka::DescribeAclsRequest>(pair_describe_acls);
    apis.add_waiting<kafka::CreateAclsRequest>(change_identities<kafka::CreateAclsRequest>);
    apis.add_waiting<kafka::DeleteAclsRequest>(pair_delete_acls);
    apis.add_waiting<DescribeUsers>(describe_identities<DescribeUsers>);
    apis.add_waiting<kafka::AlterUserScramCredentialsRequest>(pair_alter_users);
    apis.add_waiting<DescribeQuotas>(describe_identities<DescribeQuotas>);
    apis.add_waiting<AlterQuotas>(change_identities<AlterQuotas>);
}

}  // namespace sealane::broker
