#include "broker/audit/request_filter.hpp"

#include "broker/api/registry.hpp"
#include "broker/audit/change_events.hpp"
#include "common/base/own_topics.hpp"
#include "common/kafka/messages/clients.hpp"
#include "common/kafka/messages/mirror.hpp"
#include "common/kafka/messages/mirror_append.hpp"
#include "common/kafka/messages/mirror_lease.hpp"
#include "common/kafka/messages/mirror_queries.hpp"
#include "common/kafka/messages/mirror_roots.hpp"
#include "common/kafka/messages/pair.hpp"

namespace sealane::broker {
namespace {

bool only_reads_status(const RequestContext& context, const BufferSlice& body) {
    switch (kafka::ApiKey{context.api_key}) {
        case kafka::kMirrorPositionsApi:
        case kafka::kMirrorLinksApi:
        case kafka::kMirrorTranslateApi:
        case kafka::kMirrorRunsApi:
        case kafka::kMirrorRootsApi:
        case kafka::kDescribeClientsApi:
            return true;
        case kafka::kDescribePairApi: {
            const auto request =
                audited_message<kafka::DescribePairRequest>(body, context.api_version);
            return request && request->sync_link.empty() && request->poll == kafka::ChangePoll{};
        }
        case kafka::kMirrorLeaseApi: {
            const auto request =
                audited_message<kafka::MirrorLeaseRequest>(body, context.api_version);
            return request && request->promise == kafka::LeasePromise{} &&
                   request->heartbeat.id == 0;
        }
        case kafka::kAlterMirrorLeaseApi: {
            const auto request =
                audited_message<kafka::AlterMirrorLeaseRequest>(body, context.api_version);
            return request && (request->operation == kafka::kWitnessDescribe ||
                               request->operation == kafka::kStandbyDescribe);
        }
        default:
            return false;
    }
}

bool binds_audit_log(const RequestContext& context, const BufferSlice& body) {
    if (kafka::ApiKey{context.api_key} != kafka::kAlterMirrorLinkApi) return false;
    const auto request = audited_message<kafka::AlterMirrorLinkRequest>(body, context.api_version);
    return request && std::ranges::any_of(request->topics, [&request](const auto& topic) {
               return topic.target_topic == kAuditTopic ||
                      (request->operation == kafka::kLinkFence && topic.source_topic == kAuditTopic
                      );
           });
}

template <class Response>
std::optional<BufferChain> encoded_refusal(const Error& why, std::int16_t version) {
    Response response;
    response.error_code = why.code();
    response.error_message = why.detail();
    auto bytes = kafka::encode_chain(response, version);
    if (!bytes) return std::nullopt;
    return *std::move(bytes);
}

}  // namespace

Status check_private_request(
    const BrokerConfig& config, const RequestContext& context, const BufferSlice& body
) {
    if (context.api_key < ApiRegistry::kFirstPrivateKey) return {};
    if (config.authorizer.is_viewer(context.principal) && !only_reads_status(context, body))
        return fail(
            ErrorCode::kClusterAuthorizationFailed,
            context.principal + " is a viewer; use the certificate of the operator or of an admin"
        );
    if (config.audit_enable && binds_audit_log(context, body))
        return fail(
            ErrorCode::kPolicyViolation,
            "a link cannot write the audit log; exclude the topics __* from it"
        );
    return {};
}

std::optional<BufferChain> private_refusal(const RequestContext& context, const Error& why) {
    const kafka::ApiKey api{context.api_key};
    if (api == kafka::kAlterMirrorLinkApi)
        return encoded_refusal<kafka::AlterMirrorLinkResponse>(why, context.api_version);
    if (api == kafka::kAlterMirrorLeaseApi)
        return encoded_refusal<kafka::AlterMirrorLeaseResponse>(why, context.api_version);
    return std::nullopt;
}

}  // namespace sealane::broker
