#include "common/client/group_settings.hpp"

#include "common/client/admin.hpp"
#include "common/client/admin_request.hpp"

namespace sealane::client {
namespace {

using runtime::Task;

constexpr auto kGroupConfigResource = static_cast<std::int8_t>(ConfigResource::Type::kGroup);
constexpr std::int8_t kSetOnGroup = 8;  // a ConfigSource
constexpr std::size_t kGroupConfigsAtOnce = 200;
constexpr Duration kRepeatDeniedAfter = 60s;

}  // namespace

Task<Result<std::set<std::string>>> GroupSettingsReader::candidates(
    std::set<std::string> known, Instant deadline
) {
    Admin admin(cluster_);
    SEALANE_CO_TRY(const ApiRanges served, co_await admin.api_versions(std::nullopt, deadline));
    const auto has_version_1 = [&served](kafka::ApiKey key) {
        const auto versions = served.advertised(key);
        return versions && versions->last >= 1;
    };
    // Group settings came with Kafka 4.0, as did that heartbeat. Their listing came with 4.1.
    if (!has_version_1(kafka::ApiKey::kListConfigResources)) {
        if (!has_version_1(kafka::ApiKey::kConsumerGroupHeartbeat)) known.clear();
        co_return known;
    }
    if (cluster_.world().now() < next_listing_) co_return known;
    const kafka::ListConfigResourcesRequest request{{kGroupConfigResource}};
    SEALANE_CO_TRY(const auto listed, co_await cluster_.send_any(request, deadline));
    if (is_retriable(listed.error_code)) co_return fail(listed.error_code, "list group settings");
    if (listed.error_code != ErrorCode::kNone) {
        next_listing_ = cluster_.world().now() + kRepeatDeniedAfter;
        co_return known;
    }
    known.clear();
    for (const auto& one : listed.config_resources)
        if (one.resource_type == kGroupConfigResource) known.insert(one.resource_name);
    co_return known;
}

Task<Result<SettingsByGroup>> GroupSettingsReader::read(
    std::set<std::string> known, Selects selects, Instant deadline
) {
    const Error denied(ErrorCode::kGroupAuthorizationFailed, "grant DescribeConfigs on the groups");
    if (cluster_.world().now() < next_description_) co_return fail(denied);
    SEALANE_CO_TRY(auto names, co_await candidates(std::move(known), deadline));
    std::erase_if(names, std::not_fn(selects));
    SettingsByGroup all;
    for (auto name = names.begin(); name != names.end();) {
        kafka::DescribeConfigsRequest request;
        for (; name != names.end() && request.resources.size() < kGroupConfigsAtOnce; ++name)
            request.resources.push_back({kGroupConfigResource, *name, std::nullopt});
        SEALANE_CO_TRY(
            const auto response, co_await cluster_.send_any(std::move(request), deadline)
        );
        for (const auto& one : response.results) {
            if (one.error_code == denied.code() ||
                one.error_code == ErrorCode::kClusterAuthorizationFailed) {
                next_description_ = cluster_.world().now() + kRepeatDeniedAfter;
                co_return fail(denied);
            }
            // A broker that does not know the resource type calls the request invalid.
            if (one.error_code != ErrorCode::kNone && one.error_code != ErrorCode::kInvalidRequest)
                co_return fail(
                    refusal_of(one.error_code, one.error_message, "group " + one.resource_name)
                );
            for (const auto& config : one.configs)
                if (config.config_source == kSetOnGroup && config.value)
                    all[one.resource_name][config.name] = *config.value;
        }
    }
    co_return all;
}

Task<Status> change_group_settings(
    ClusterClient& cluster,
    std::string group,
    GroupSettings current,
    GroupSettings wanted,
    Instant deadline
) {
    std::vector<ConfigChange> changes;
    for (const auto& [key, value] : wanted)
        if (!current.contains(key) || current.at(key) != value)
            changes.push_back({key, ConfigChange::Operation::kSet, value});
    for (const auto& [key, value] : current)
        if (!wanted.contains(key))
            changes.push_back({key, ConfigChange::Operation::kDelete, std::nullopt});
    if (changes.empty()) co_return Status{};
    Admin admin(cluster);
    co_return co_await admin.alter_configs(
        {ConfigResource::Type::kGroup, std::move(group)}, std::move(changes), deadline
    );
}

}  // namespace sealane::client
