#include "common/kafka/messages/api_table.hpp"

#include "common/kafka/messages/access_policy.hpp"
#include "common/kafka/messages/clients.hpp"
#include "common/kafka/messages/mirror.hpp"
#include "common/kafka/messages/mirror_append.hpp"
#include "common/kafka/messages/mirror_lease.hpp"
#include "common/kafka/messages/mirror_promote.hpp"
#include "common/kafka/messages/mirror_queries.hpp"
#include "common/kafka/messages/mirror_roots.hpp"
#include "common/kafka/messages/node_status.hpp"
#include "common/kafka/messages/pair.hpp"
#include "common/kafka/messages/replica_logs.hpp"
#include "common/kafka/messages/share_state.hpp"
#include "common/kafka/messages/tier.hpp"

#include <algorithm>
#include <array>
#include <functional>

namespace sealane::kafka {
namespace {

template <class Request>
constexpr ApiInfo api_of_request() {
    using Api = ApiTraits<Request>;
    std::string_view name = Request::kSchema.name;
    name.remove_suffix(std::string_view("Request").size());
    return {Api::kKey, name, Api::kMinVersion, Api::kMaxVersion, Api::kFlexibleSince};
}

constexpr std::array kPrivateApis{
    api_of_request<MirrorPositionsRequest>(),   api_of_request<MirrorAppendRequest>(),
    api_of_request<MirrorLinksRequest>(),       api_of_request<AlterMirrorLinkRequest>(),
    api_of_request<MirrorTranslateRequest>(),   api_of_request<PartitionDigestRequest>(),
    api_of_request<MirrorRunsRequest>(),        api_of_request<MirrorPromoteRequest>(),
    api_of_request<MirrorLeaseRequest>(),       api_of_request<AlterMirrorLeaseRequest>(),
    api_of_request<DescribePairRequest>(),      api_of_request<UpdatePairRequest>(),
    api_of_request<ReportReplicaLogsRequest>(), api_of_request<ReadStoredBatchesRequest>(),
    api_of_request<NodeStatusRequest>(),        api_of_request<DescribeClientsRequest>(),
    api_of_request<AccessPolicyRequest>(),      api_of_request<MirrorRootsRequest>(),
    api_of_request<CommitTierRequest>(),        api_of_request<StoreShareStateRequest>(),
};

constexpr auto kAllApis = [] {
    std::array<ApiInfo, kKafkaApis.size() + kPrivateApis.size()> all{};
    std::ranges::copy(kPrivateApis, std::ranges::copy(kKafkaApis, all.begin()).out);
    return all;
}();
static_assert(
    std::ranges::adjacent_find(kAllApis, std::greater_equal{}, &ApiInfo::key) == kAllApis.end(),
    "the API keys must be distinct and ascending"
);

}  // namespace

std::span<const ApiInfo> all_apis() {
    return kAllApis;
}

std::optional<ApiInfo> find_api(std::int16_t key) {
    if (key < kFirstPrivateApiKey) return find_kafka_api(key);
    for (const ApiInfo& api : kPrivateApis) {
        if (api.key == ApiKey{key}) return api;
    }
    return std::nullopt;
}

std::string_view name_of(ApiKey key) {
    const std::optional<ApiInfo> api = find_api(static_cast<std::int16_t>(key));
    return api ? api->name : std::string_view("Unknown");
}

}  // namespace sealane::kafka
