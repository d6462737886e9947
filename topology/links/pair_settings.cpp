#include "topology/links/pair_settings.hpp"

#include "common/client/admin.hpp"
#include "common/runtime/at_once.hpp"
#include "topology/judge/setting_findings.hpp"

namespace sealane::topology {
namespace {

using runtime::Task;

// Fails only if no broker responds, because the status names silent brokers elsewhere.
Task<Result<SiteSettings>> read_site_settings(
    ClusterPool& pool, std::string name, Instant deadline
) {
    SEALANE_CO_TRY(client::ClusterClient* const cluster, pool.get(name));
    deadline = std::min(deadline, pool.world().now() + 2s);
    client::Admin admin(*cluster);
    SiteSettings site{name};
    Error error(ErrorCode::kBrokerNotAvailable);
    const auto ask = [&](BrokerId broker) -> Task<void> {
        const client::ConfigResource resource{
            client::ConfigResource::Type::kBroker, std::to_string(broker.value)
        };
        const auto entries = co_await admin.describe_configs(resource, deadline);
        if (!entries) {
            error = entries.error();
            co_return;
        }
        for (const auto& [key, entry] : *entries) {
            SiteSettings::Setting& setting = site.settings[key];
            setting.values.insert(entry.value.value_or(""));
            setting.is_set = setting.is_set || !entry.is_default;
            setting.needs_restart = entry.read_only;
        }
    };
    co_await runtime::for_each_at_once<BrokerId>(
        pool.world(), cluster->metadata().broker_ids(), ask
    );
    if (site.settings.empty()) co_return fail(error.in(name));
    co_return site;
}

}  // namespace

Task<void> compare_pair_settings(ClusterPool& pool, PairStatus& status, Instant deadline) {
    if (pool.silent(status.primary) != nullptr || pool.silent(status.standby) != nullptr ||
        status.has(FindingKind::kBrokerNotReady))
        co_return;
    const auto primary = co_await read_site_settings(pool, status.primary, deadline);
    const auto standby = co_await read_site_settings(pool, status.standby, deadline);
    if (!primary || !standby) {
        const Error& error = primary ? standby.error() : primary.error();
        status.add(
            {FindingKind::kOtherWarning,
             "",
             "the brokers' settings cannot be compared: " + error.to_string()}
        );
        co_return;
    }
    for (StatusFinding& one : judge_pair_settings(status.pair, *primary, *standby))
        status.add(std::move(one));
}

}  // namespace sealane::topology
