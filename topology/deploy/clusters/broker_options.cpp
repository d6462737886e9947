#include "topology/deploy/clusters/broker_options.hpp"

#include "common/base/text.hpp"
#include "common/client/admin.hpp"

namespace sealane::topology {
namespace {

bool is_other_option_value(const std::string& one, const std::string& other) {
    const auto is_truth = [](const std::string& text) { return text == "true" || text == "false"; };
    if (is_truth(one) && is_truth(other)) return one != other;
    const auto first = config::parse_int(one);
    const auto second = config::parse_int(other);
    return first && second && *first != *second;
}

}  // namespace

runtime::Task<Status> find_other_options(
    client::ClusterClient& client,
    const Cluster& cluster,
    const ClusterState& state,
    Differences& found,
    Instant deadline
) {
    std::map<std::pair<const BrokerOption*, std::string>, std::vector<BrokerId>> others;
    client::Admin admin(client);
    for (const ClusterBroker& broker : state.brokers) {
        if (broker.fenced || cluster.options.empty()) continue;
        SEALANE_CO_TRY(
            const auto settings,
            co_await admin.describe_configs(
                {client::ConfigResource::Type::kBroker, std::to_string(broker.id.value)}, deadline
            )
        );
        for (const BrokerOption& option : cluster.options) {
            const auto shown = settings.find(option.key.value);
            if (shown == settings.end() || shown->second.changed_live) continue;
            const std::string value = shown->second.value.value_or("");
            if (is_other_option_value(value, option.value))
                others[{&option, value}].push_back(broker.id);
        }
    }
    for (const auto& [setting, brokers] : others) {
        const auto& [option, value] = setting;
        found.push_back(
            {concat(option->key.value, " of ", cluster.name.value, " is ", value, " at broker ") +
                 id_list(brokers) + "; the file says " + option->value,
             "deploy the file to these brokers, which restarts them"}
        );
    }
    co_return Status{};
}

}  // namespace sealane::topology
