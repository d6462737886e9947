// DescribeConfigs, AlterConfigs, IncrementalAlterConfigs, ListConfigResources.

#include "broker/api/configs/config_decisions.hpp"
#include "broker/api/security/rules.hpp"
#include "broker/config/pair_config.hpp"
#include "broker/config/per_group_settings.hpp"
#include "common/kafka/messages/configs.hpp"

namespace sealane::broker {

namespace {

// Topics and groups by their own name; brokers, their loggers and client metrics by the cluster.
bool may(const Asker& asker, AclOperation operation, std::int8_t type, const std::string& name) {
    if (type == kTopicResource) return asker.topic(operation, name);
    if (type == kGroupResource) return asker.group(operation, name);
    return asker.cluster(operation);
}

// The settings of brokers also hold outside the pair, so its clients may only read them.
bool is_closed_to_pairs(AclOperation operation, std::int8_t type) {
    if (type == kBrokerResource) return operation != AclOperation::kDescribeConfigs;
    return type != kTopicResource && type != kGroupResource;
}

std::string closed_to_pairs_text(const PairConfig& pair) {
    return "A pair listener does not administer brokers. Use an ordinary listener, or change both "
           "clusters with: sealane cluster config set --pair=" +
           pair.name;
}

template <class Answer, class Resource>
void refuse_resource(Answer& answer, const Resource& resource) {
    answer.resource_type = resource.resource_type;
    answer.resource_name = resource.resource_name;
    answer.error_code =
        resource.resource_type == kTopicResource   ? ErrorCode::kTopicAuthorizationFailed
        : resource.resource_type == kGroupResource ? ErrorCode::kGroupAuthorizationFailed
                                                   : ErrorCode::kClusterAuthorizationFailed;
    answer.error_message = "Authorization failed.";
}

template <class Request, class Answers>
void guard_resources(
    ApiRegistry& registry, Services& services, AclOperation operation, Answers answers
) {
    using Response = typename Request::Response;
    registry.guard<Request>(
        [&services,
         operation,
         answers](const RequestContext& context, Request& request) -> AccessVerdict {
            const Asker asker(services, context);
            auto denied = take_denied(request.resources, [&](const auto& resource) {
                if (context.pair != nullptr &&
                    is_closed_to_pairs(operation, resource.resource_type))
                    return false;
                return may(asker, operation, resource.resource_type, resource.resource_name);
            });
            if (denied.empty()) return {};
            AccessVerdict verdict;
            verdict.amend_with<Response>([denied = std::move(denied),
                                          answers,
                                          operation,
                                          pair = context.pair](Response& response) {
                for (const auto& resource : denied) {
                    auto& answer = (response.*answers).emplace_back();
                    refuse_resource(answer, resource);
                    if (pair != nullptr && is_closed_to_pairs(operation, resource.resource_type))
                        answer.error_message = closed_to_pairs_text(*pair);
                }
            });
            return verdict;
        }
    );
}

}  // namespace

void guard_config_apis(ApiRegistry& registry, Services& services) {
    guard_resources<kafka::DescribeConfigsRequest>(
        registry, services, AclOperation::kDescribeConfigs, &kafka::DescribeConfigsResponse::results
    );
    guard_resources<kafka::AlterConfigsRequest>(
        registry, services, AclOperation::kAlterConfigs, &kafka::AlterConfigsResponse::responses
    );
    guard_resources<kafka::IncrementalAlterConfigsRequest>(
        registry,
        services,
        AclOperation::kAlterConfigs,
        &kafka::IncrementalAlterConfigsResponse::responses
    );
    guard_by_cluster<kafka::ListConfigResourcesRequest>(
        registry, services, AclOperation::kDescribeConfigs
    );
}

}  // namespace sealane::broker
