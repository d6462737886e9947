#include "topology/deploy/revisions/cluster_revision.hpp"

#include "common/base/text.hpp"
#include "common/client/admin.hpp"
#include "common/client/admin_request.hpp"
#include "common/config/revision_keys.hpp"

namespace sealane::topology {
namespace {

// A string of the Kafka protocol has at most 32,767 bytes. The first shorter part ends the record.
constexpr std::size_t kRevisionPartBytes = 30'000;

}  // namespace

runtime::Task<Result<std::map<std::string, std::string>>> read_revision_keys(
    client::ClusterClient& cluster, Instant deadline
) {
    kafka::DescribeConfigsRequest request;
    auto& asked = request.resources.emplace_back();
    asked.resource_type = std::to_underlying(client::ConfigResource::Type::kBroker);
    asked.configuration_keys = std::vector{std::string(config::kRevisionKeyPrefix)};
    const auto judge = [](const auto& response) {
        return client::all_taken(response.results, "the applied revision");
    };
    SEALANE_CO_TRY(
        const auto response,
        co_await client::ask(cluster, std::nullopt, std::move(request), judge, deadline)
    );
    std::map<std::string, std::string> parts;
    for (const auto& result : response.results)
        for (const auto& part : result.configs) parts[part.name] = part.value.value_or("");
    co_return parts;
}

runtime::Task<Result<std::string>> read_cluster_revision(
    client::ClusterClient& cluster, Instant deadline
) {
    SEALANE_CO_TRY(auto parts, co_await read_revision_keys(cluster, deadline));
    std::string record;
    for (std::size_t i = 0; record.size() == i * kRevisionPartBytes; ++i)
        record += parts[concat(config::kRevisionKeyPrefix, i)];
    co_return record;
}

runtime::Task<Status> write_cluster_revision(
    client::ClusterClient& cluster, std::string record, Instant deadline
) {
    std::vector<client::ConfigChange> parts;
    for (std::size_t i = 0; i * kRevisionPartBytes <= record.size(); ++i)
        parts.push_back(
            {.key = concat(config::kRevisionKeyPrefix, i),
             .value = record.substr(i * kRevisionPartBytes, kRevisionPartBytes)}
        );
    client::Admin admin(cluster);
    co_return co_await admin.alter_configs(
        {client::ConfigResource::Type::kBroker, ""}, std::move(parts), deadline
    );
}

}  // namespace sealane::topology
