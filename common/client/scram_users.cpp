#include "common/client/scram_users.hpp"

#include "common/client/admin_request.hpp"
#include "common/identity/scram.hpp"
#include "common/kafka/messages/sasl.hpp"

namespace sealane::client {

using identity::ScramMechanism;
using runtime::Task;

namespace {

using AlterRequest = kafka::AlterUserScramCredentialsRequest;

std::string unguessable_salt(runtime::World& world) {
    const Uuid bytes = world.random_uuid();
    return {bytes.bytes.begin(), bytes.bytes.end()};
}

AlterRequest::ScramCredentialUpsertion credential_of(
    runtime::World& world,
    const std::string& user,
    const std::string& password,
    ScramMechanism mechanism
) {
    const std::string salt = unguessable_salt(world);
    AlterRequest::ScramCredentialUpsertion credential;
    credential.name = user;
    credential.mechanism = static_cast<std::int8_t>(mechanism);
    credential.iterations = identity::kMinScramIterations;
    credential.salt = BufferSlice::copy_of(salt);
    credential.salted_password = BufferSlice::copy_of(
        identity::salted_password(mechanism, password, salt, credential.iterations)
    );
    return credential;
}

Task<Status> alter_at_once(ClusterClient& cluster, AlterRequest request, Instant deadline) {
    const auto judge = [](const kafka::AlterUserScramCredentialsResponse& answer) -> Status {
        for (const auto& one : answer.results) {
            if (one.error_code != ErrorCode::kNone)
                return fail(refusal_of(one.error_code, one.error_message, "user " + one.user));
        }
        return {};
    };
    const auto answer = co_await ask_controller(cluster, std::move(request), judge, deadline);
    if (!answer) co_return fail(answer.error());
    co_return Status{};
}

// Apache Kafka takes only one change of a user in a request.
Task<Status> alter(ClusterClient& cluster, AlterRequest request, Instant deadline) {
    const Status all = co_await alter_at_once(cluster, request, deadline);
    if (all || all.error().code() != ErrorCode::kDuplicateResource) co_return all;
    std::vector<AlterRequest> singles;
    for (const auto& one : request.deletions) singles.emplace_back().deletions.push_back(one);
    for (const auto& one : request.upsertions) singles.emplace_back().upsertions.push_back(one);
    for (const AlterRequest& one : singles)
        SEALANE_CO_CHECK(co_await alter_at_once(cluster, one, deadline));
    co_return Status{};
}

}  // namespace

Task<Result<std::vector<ScramUser>>> list_scram_users(ClusterClient& cluster, Instant deadline) {
    kafka::DescribeUserScramCredentialsRequest request;
    request.users.reset();  // all
    const auto judge = [](const kafka::DescribeUserScramCredentialsResponse& answer) -> Status {
        if (answer.error_code == ErrorCode::kNone) return {};
        return fail(refusal_of(answer.error_code, answer.error_message, "list users"));
    };
    SEALANE_CO_TRY(
        const auto answer, co_await ask(cluster, std::nullopt, std::move(request), judge, deadline)
    );
    std::vector<ScramUser> users;
    for (const auto& found : answer.results) {
        ScramUser& user = users.emplace_back(found.user);
        for (const auto& credential : found.credential_infos)
            user.mechanisms.push_back(ScramMechanism{credential.mechanism});
    }
    co_return users;
}

Task<Status> set_scram_password(
    ClusterClient& cluster, std::string user, std::string password, Instant deadline
) {
    AlterRequest request;
    for (const ScramMechanism mechanism : {ScramMechanism::kSha256, ScramMechanism::kSha512})
        request.upsertions.push_back(credential_of(cluster.world(), user, password, mechanism));
    co_return co_await alter(cluster, std::move(request), deadline);
}

Task<Status> remove_scram_user(ClusterClient& cluster, ScramUser user, Instant deadline) {
    AlterRequest request;
    for (const ScramMechanism mechanism : user.mechanisms) {
        auto& deletion = request.deletions.emplace_back();
        deletion.name = user.name;
        deletion.mechanism = static_cast<std::int8_t>(mechanism);
    }
    co_return co_await alter(cluster, std::move(request), deadline);
}

Task<Status> import_scram_credentials(
    ClusterClient& cluster, identity::ScramCredentials credentials, Instant deadline
) {
    AlterRequest request;
    for (const auto& [key, credential] : credentials) {
        auto& upsertion = request.upsertions.emplace_back();
        upsertion.name = key.first;
        upsertion.mechanism = static_cast<std::int8_t>(key.second);
        upsertion.imported_iterations = credential.iterations;
        upsertion.salt = BufferSlice::copy_of(credential.salt);
        upsertion.stored_key = BufferSlice::copy_of(credential.stored_key);
        upsertion.server_key = BufferSlice::copy_of(credential.server_key);
    }
    co_return co_await alter(cluster, std::move(request), deadline);
}

}  // namespace sealane::client
