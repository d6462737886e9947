// ApiVersions (KIP-35, KIP-511): what this broker serves, to whom. A version that is not served is
// answered in version 0 with UNSUPPORTED_VERSION and our own range (the body is not read).

#include "common/kafka/messages/api_versions.hpp"

#include "broker/api/handlers.hpp"
#include "broker/api/rights.hpp"
#include "broker/api/services.hpp"
#include "broker/metadata/feature_decisions.hpp"
#include "common/base/endian.hpp"

#include <algorithm>

namespace sealane::broker {

using kafka::ApiVersionsRequest;
using kafka::ApiVersionsResponse;
using runtime::Task;

namespace {

constexpr auto kApiVersionsKey = static_cast<std::int16_t>(kafka::ApiKey::kApiVersions);
const ServedVersions kServed{0, 5};
constexpr std::int16_t kFeaturesSince = 3;
constexpr std::int16_t kZeroLevelsSince = 4;

bool alphanumeric(char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
}

// [a-zA-Z0-9](?:[a-zA-Z0-9\-.]*[a-zA-Z0-9])?
bool legal_software(std::string_view text) {
    return !text.empty() && alphanumeric(text.front()) && alphanumeric(text.back()) &&
           std::ranges::all_of(text, [](char c) {
               return alphanumeric(c) || c == '-' || c == '.';
           });
}

// KIP-1242: whether this is the broker that the client meant to reach.
bool is_meant(const ApiVersionsRequest& request, const Services& services, const PairConfig* pair) {
    const BrokerId self = services.config.node_id;
    if (pair == nullptr)
        return request.cluster_id == services.cluster_id && request.node_id == self;
    if (request.cluster_id != pair->cluster_id) return false;
    // A second address stands in for a broker of the other cluster, so it must not refuse.
    return pair->is_second_address || request.node_id == pair->shown(self);
}

ErrorCode check(
    const ApiVersionsRequest& request, const Services& services, const RequestContext& context
) {
    const std::int16_t version = context.api_version;
    if (version >= 3 && !(legal_software(request.client_software_name) &&
                          legal_software(request.client_software_version))) {
        return ErrorCode::kInvalidRequest;
    }
    if (version >= 5) {
        const bool has_node = request.node_id != kNoBroker;
        if (request.cluster_id.has_value() != has_node) return ErrorCode::kInvalidRequest;
        if (has_node && !is_meant(request, services, context.pair))
            return ErrorCode::kRebootstrapRequired;
    }
    return ErrorCode::kNone;
}

// After REBOOTSTRAP_REQUIRED, Java 4.4 closes only the connections of the nodes in its metadata.
// That leaves out a group coordinator, and any node if the client has just bootstrapped again.
// Unless the broker closes such a connection, the client cannot use the node until it expires.
std::optional<Error> reason_to_close(const BufferChain& response) {
    // Every version begins with the error code.
    const ErrorCode code{load_be<std::int16_t>(response.joined().data())};
    if (code != ErrorCode::kRebootstrapRequired) return std::nullopt;
    return Error(code, "the client expected another cluster or broker at this address");
}

ApiVersionsResponse::ApiVersion row(
    std::int16_t key, const ServedVersions& versions, bool to_node = false
) {
    ApiVersionsResponse::ApiVersion row;
    row.api_key = key;
    row.min_version = versions.advertised_min;
    row.max_version = to_node ? versions.max : versions.clients_max;
    return row;
}

// What clients look at before they use newer protocols (KIP-584).
void add_features(const Services& services, std::int16_t version, ApiVersionsResponse& response) {
    const auto image = services.metadata.image();
    if (image == nullptr) return;
    // Clients of version 3 do not understand levels that begin at 0 (KAFKA-17011).
    if (version >= kZeroLevelsSince) {
        for (const KnownFeature& feature : kKnownFeatures) {
            auto& supported = response.supported_features.emplace_back();
            supported.name = feature.name;
            supported.min_version = feature.min;
            supported.max_version = feature.max;
        }
    }
    response.finalized_features_epoch = services.metadata.applied().value;
    for (const auto& [name, level] : image->features()) {
        if (level == 0) continue;
        auto& finalized = response.finalized_features.emplace_back();
        finalized.name = name;
        finalized.max_version_level = level;
        finalized.min_version_level = level;
    }
    const std::string metadata(kMetadataFeature);
    response.supported_features.push_back({metadata, kMetadataLevel, kMetadataLevel});
    response.finalized_features.push_back({metadata, kMetadataLevel, kMetadataLevel});
}

BufferChain unsupported_version() {
    ApiVersionsResponse response;
    response.error_code = ErrorCode::kUnsupportedVersion;
    response.api_keys.push_back(row(kApiVersionsKey, kServed));
    auto body = kafka::encode(response, 0);
    SEALANE_ASSERT(body.has_value());
    return BufferChain(*std::move(body));
}

}  // namespace

void add_api_versions(ApiRegistry& registry, Services& services) {
    registry.add<ApiVersionsRequest>(
        kServed,
        [&services, &registry](
            RequestContext context, ApiVersionsRequest request
        ) -> Task<Reply<ApiVersionsResponse>> {
            ApiVersionsResponse response;
            response.error_code = check(request, services, context);
            if (response.error_code == ErrorCode::kNone) {
                const Rights rights = rights_of(services.config, context);
                const bool controls = services.config.is_controller_listener(context.listener);
                for (const auto& [key, api] : registry.entries()) {
                    if (controls && !is_served_by_controllers(api, key)) continue;
                    if (!may_use(api, key, rights)) continue;
                    if (api.is_offered && !api.is_offered()) continue;
                    response.api_keys.push_back(row(key, api.versions, rights.node));
                }
                if (context.api_version >= kFeaturesSince)
                    add_features(services, context.api_version, response);
            }
            co_return response;
        }
    );
    registry.answer_unsupported(kApiVersionsKey, unsupported_version);
    registry.close_after(kafka::ApiKey::kApiVersions, reason_to_close);
}

}  // namespace sealane::broker
