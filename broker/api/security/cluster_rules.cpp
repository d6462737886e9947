// What is about the cluster as a whole: one operation on the cluster resource each.

#include "broker/api/security/rules.hpp"
#include "common/kafka/messages/acls.hpp"
#include "common/kafka/messages/cluster.hpp"
#include "common/kafka/messages/log_dirs.hpp"
#include "common/kafka/messages/quorum_admin.hpp"
#include "common/kafka/messages/quotas.hpp"
#include "common/kafka/messages/reassignments.hpp"
#include "common/kafka/messages/sasl.hpp"
#include "common/kafka/messages/voters.hpp"

#include <set>

namespace sealane::broker {

namespace {

constexpr ErrorCode kClusterDenied = ErrorCode::kClusterAuthorizationFailed;
constexpr const char* kClusterWords = "Cluster authorization failed.";

// Answers that have an error for each part of the request and none for the whole.
template <class Request, class Refusal>
void guard_parts(
    ApiRegistry& registry, Services& services, AclOperation operation, Refusal refusal
) {
    guard_whole<Request>(
        registry,
        services,
        [operation](const Asker& asker, const Request&) { return asker.cluster(operation); },
        refusal
    );
}

void guard_acls(ApiRegistry& registry, Services& services) {
    guard_by_cluster<kafka::DescribeAclsRequest>(registry, services, AclOperation::kDescribe);
    guard_parts<kafka::CreateAclsRequest>(
        registry,
        services,
        AclOperation::kAlter,
        [](const kafka::CreateAclsRequest& request) {
            kafka::CreateAclsResponse response;
            for (std::size_t i = 0; i < request.creations.size(); ++i) {
                response.results.push_back({kClusterDenied, kClusterWords});
            }
            return response;
        }
    );
    guard_parts<kafka::DeleteAclsRequest>(
        registry,
        services,
        AclOperation::kAlter,
        [](const kafka::DeleteAclsRequest& request) {
            kafka::DeleteAclsResponse response;
            for (std::size_t i = 0; i < request.filters.size(); ++i) {
                response.filter_results.push_back({kClusterDenied, kClusterWords, {}});
            }
            return response;
        }
    );
}

using AlterScramRequest = kafka::AlterUserScramCredentialsRequest;
using AlterScramResponse = kafka::AlterUserScramCredentialsResponse;

// Whoever sets a user's password can be that user: a super user's is for super users. Everybody
// else's is for those who may ALTER the cluster.
AccessVerdict alter_scram_rule(
    const Services& services, const RequestContext& context, AlterScramRequest& request
) {
    const bool may_alter = Asker(services, context).cluster(AclOperation::kAlter);
    const auto& super_users = services.config.super_users;
    std::set<std::string> denied;
    const auto refuses = [&](const auto& change) {
        const bool above =
            !context.cluster_action && !context.trusted &&
            std::ranges::find(super_users, "User:" + change.name) != super_users.end();
        if (may_alter && !above) return false;
        denied.insert(change.name);
        return true;
    };
    std::erase_if(request.deletions, refuses);
    std::erase_if(request.upsertions, refuses);
    if (denied.empty()) return {};
    const auto refuse = [denied, may_alter](AlterScramResponse& response) {
        const char* const said =
            may_alter ? "Only super users may change a super user's password." : kClusterWords;
        for (const std::string& user : denied)
            response.results.push_back({user, kClusterDenied, said});
    };
    AccessVerdict verdict;
    if (may_alter) {
        verdict.amend_with<AlterScramResponse>(refuse);
    } else {
        refuse(verdict.answer_with<AlterScramResponse>());
    }
    return verdict;
}

void guard_credentials(ApiRegistry& registry, Services& services) {
    guard_by_cluster<kafka::DescribeUserScramCredentialsRequest>(
        registry, services, AclOperation::kDescribe
    );
    registry.guard<AlterScramRequest>([&services](
                                          const RequestContext& context, AlterScramRequest& request
                                      ) { return alter_scram_rule(services, context, request); });
}

void guard_quotas(ApiRegistry& registry, Services& services) {
    guard_by_cluster<kafka::DescribeClientQuotasRequest>(
        registry, services, AclOperation::kDescribeConfigs
    );
    guard_parts<kafka::AlterClientQuotasRequest>(
        registry,
        services,
        AclOperation::kAlterConfigs,
        [](const kafka::AlterClientQuotasRequest& request) {
            kafka::AlterClientQuotasResponse response;
            for (const auto& entry : request.entries) {
                auto& answer = response.entries.emplace_back();
                answer.error_code = kClusterDenied;
                answer.error_message = kClusterWords;
                for (const auto& part : entry.entity) {
                    answer.entity.push_back({part.entity_type, part.entity_name});
                }
            }
            return response;
        }
    );
}

kafka::AlterReplicaLogDirsResponse refuse_moves(const kafka::AlterReplicaLogDirsRequest& request) {
    kafka::AlterReplicaLogDirsResponse response;
    response.error_code = kClusterDenied;
    for (const auto& directory : request.dirs) {
        for (const auto& topic : directory.topics) {
            response.results.push_back({topic.name, {}});
            for (const PartitionId index : topic.partitions)
                response.results.back().partitions.push_back({index, kClusterDenied});
        }
    }
    return response;
}

}  // namespace

void guard_cluster_apis(ApiRegistry& registry, Services& services) {
    using enum AclOperation;
    guard_acls(registry, services);
    guard_credentials(registry, services);
    guard_quotas(registry, services);
    guard_parts<kafka::AlterReplicaLogDirsRequest>(registry, services, kAlter, refuse_moves);
    guard_by_cluster<kafka::DescribeLogDirsRequest>(registry, services, kDescribe);
    guard_by_cluster<kafka::DescribeQuorumRequest>(registry, services, kDescribe);
    guard_by_cluster<kafka::ListPartitionReassignmentsRequest>(registry, services, kDescribe);
    guard_by_cluster<kafka::AlterPartitionReassignmentsRequest>(registry, services, kAlter);
    guard_by_cluster<kafka::ElectLeadersRequest>(registry, services, kAlter);
    guard_by_cluster<kafka::UnregisterBrokerRequest>(registry, services, kAlter);
    guard_by_cluster<kafka::UpdateFeaturesRequest>(registry, services, kAlter);
    guard_by_cluster<kafka::AddRaftVoterRequest>(registry, services, kAlter);
    guard_by_cluster<kafka::RemoveRaftVoterRequest>(registry, services, kAlter);
    guard_by_cluster<kafka::UpdateRaftVoterRequest>(registry, services, kClusterAction);
}

}  // namespace sealane::broker
