#include "topology/links/pair_identities.hpp"

#include "common/client/access_rights.hpp"
#include "common/client/admin_request.hpp"
#include "common/client/client_quotas.hpp"
#include "common/client/scram_users.hpp"
#include "common/kafka/messages/pair.hpp"
#include "common/kafka/messages/sasl.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/base/suggested_command.hpp"
#include "topology/model/name_sets.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;

bool concerns_pair(const identity::AclEntry& entry, const Pair& pair) {
    using enum identity::ResourceType;
    using identity::AclOperation;
    const std::string& name = entry.resource_name;
    const bool is_prefix = entry.pattern_type == identity::PatternType::kPrefixed;
    switch (entry.resource_type) {
        case kTopic:
            if (!is_prefix) return name == identity::kWildcard || pair.topics.selects(name);
            return find_name({NameSet::of(pair.topics), NameSet::just(name + "*")}).has_value();
        case kGroup:
            return is_prefix || name == identity::kWildcard || pair.groups.selects(name);
        case kCluster:
            return entry.operation == AclOperation::kAll ||
                   entry.operation == AclOperation::kCreate ||
                   entry.operation == AclOperation::kIdempotentWrite;
        default:
            return entry.resource_type == kTransactionalId;
    }
}

// What a cluster has for some users, as far as the pair can use it.
struct IdentitiesToImport {
    std::vector<client::ScramUser> users;
    std::vector<identity::AclEntry> acls;
    std::vector<client::ClientQuota> quotas;
    std::set<std::string> found;  // the users who have any of it
};

Task<Result<IdentitiesToImport>> read_identities_to_import(
    client::ClusterClient& cluster, const Pair& pair, std::set<std::string> names, Instant deadline
) {
    IdentitiesToImport read;
    const auto takes = [&names, &read](const std::string& name) {
        if (names.contains(name)) read.found.insert(name);
        return names.contains(name);
    };
    if (pair.sasl && pair.sasl->offers_scram()) {
        SEALANE_CO_TRY(read.users, co_await client::list_scram_users(cluster, deadline));
        std::erase_if(read.users, [&takes](const auto& user) { return !takes(user.name); });
    }
    SEALANE_CO_TRY(read.quotas, co_await client::list_quotas(cluster, deadline));
    std::erase_if(read.quotas, [&takes](const client::ClientQuota& quota) {
        const auto user = quota.entity.find("user");
        return user == quota.entity.end() || !user->second || !takes(*user->second);
    });
    if (!pair.acls) co_return read;
    const auto acls = co_await client::read_acls(cluster, identity::ResourceType::kAny, deadline);
    if (!acls && acls.error().code() == ErrorCode::kSecurityDisabled) co_return read;
    if (!acls) co_return fail(acls.error());
    constexpr std::string_view kUser = "User:";
    for (const identity::AclEntry& entry : *acls) {
        if (!concerns_pair(entry, pair) || !entry.principal.starts_with(kUser)) continue;
        if (!identity::check_acl_host(entry.host)) continue;  // it matches no client
        if (entry.principal == identity::kEveryPrincipal ||
            takes(entry.principal.substr(kUser.size())))
            read.acls.push_back(entry);
    }
    co_return read;
}

// No API returns a credential, so the controller copies it.
Task<Status> copy_credentials(
    client::ClusterClient& of_pair, client::ScramUser user, Instant deadline
) {
    kafka::AlterUserScramCredentialsRequest request;
    for (const identity::ScramMechanism mechanism : user.mechanisms) {
        auto& copy = request.upsertions.emplace_back();
        copy.name = user.name;
        copy.mechanism = static_cast<std::int8_t>(mechanism);
        copy.iterations = kafka::kCopyClusterCredential;
    }
    const auto judge = [&user](const kafka::AlterUserScramCredentialsResponse& response) {
        return client::all_taken(response.results, "user " + user.name);
    };
    const auto response =
        co_await client::ask_controller(of_pair, std::move(request), judge, deadline);
    co_return response ? Status{} : Status(fail(response.error()));
}

}  // namespace

client::ClientOptions for_pair_identities(client::ClientOptions of_cluster, const Pair& pair) {
    of_cluster.client_id = std::string(kafka::kPairClientIdPrefix) + pair.name.value;
    return of_cluster;
}

Task<Result<bool>> standby_has_identities(
    client::ClusterClient& primary, const Pair& pair, Instant deadline
) {
    // The active controller has waited for the standby's view, and another broker may lack it yet.
    SEALANE_CO_CHECK(co_await primary.refresh({}, deadline));
    std::optional<Error> trouble;
    bool has_responded = false;
    for (const BrokerId broker : primary.metadata().broker_ids()) {
        const auto response = co_await primary.send_to(
            broker,
            client::Lane::kControl,
            kafka::DescribePairRequest{pair.name.value},
            std::min(deadline, primary.world().now() + ResponseTimeout(3s))
        );
        const ErrorCode code = response ? response->error_code : response.error().code();
        if (code == ErrorCode::kUnsupportedVersion || code == ErrorCode::kResourceNotFound)
            co_return fail(
                ErrorCode::kBadConfig,
                "broker " + std::to_string(broker.value) + " has no listener for the pair; run: " +
                    SuggestedCommand{"topology apply"}.text()
            );
        if (code == ErrorCode::kNone && response->other_has_identities) co_return true;
        if (code == ErrorCode::kNone) has_responded = true;
        if (!response) trouble = response.error();
    }
    if (!has_responded) co_return fail(trouble.value_or(Error(ErrorCode::kBrokerNotAvailable)));
    co_return false;
}

Task<Result<ImportedIdentities>> import_identities(
    client::ClusterClient& primary,
    client::ClusterClient& of_pair,
    const Pair& pair,
    std::vector<std::string> users,
    Instant deadline
) {
    SEALANE_CO_TRY(
        const IdentitiesToImport read,
        co_await read_identities_to_import(primary, pair, {users.begin(), users.end()}, deadline)
    );
    for (const std::string& user : users)
        if (!read.found.contains(user))
            co_return fail(
                ErrorCode::kResourceNotFound,
                "the primary has no credential, ACL or quota of user " + user +
                    " that the pair could use; nothing was imported"
            );
    // Limits and denials are in place before a user can log in.
    for (const client::ClientQuota& quota : read.quotas)
        SEALANE_CO_CHECK(co_await client::change_quota(
            of_pair, quota.entity, {quota.limits.begin(), quota.limits.end()}, deadline
        ));
    if (!read.acls.empty())
        SEALANE_CO_CHECK(co_await client::add_acls(of_pair, read.acls, deadline));
    for (const client::ScramUser& user : read.users)
        SEALANE_CO_CHECK(co_await copy_credentials(of_pair, user, deadline));
    co_return ImportedIdentities{
        std::ssize(read.users), std::ssize(read.acls), std::ssize(read.quotas)
    };
}

}  // namespace sealane::topology
