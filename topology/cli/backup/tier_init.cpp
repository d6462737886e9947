#include "topology/cli/backup/tier_init.hpp"

#include "common/base/printable.hpp"
#include "common/base/text.hpp"
#include "topology/cli/cluster_session.hpp"
#include "topology/model/tier_store.hpp"

#include <fstream>

namespace sealane::topology {
namespace {

constexpr Duration kTierProbeRetries = 10s;

config::StoreAccess access_to_tier(config::StoreAccess store) {
    store.url = tier_url(store);
    return store;
}

runtime::Task<store::RuleFindings> judge_tier_lifecycle(store::Store& tier, std::string url) {
    const store::BucketRules rules = co_await tier.rules();
    // A tier needs neither locks nor older versions, so only an unread lifecycle is a warning.
    if (!rules.lifecycle) co_return store::RuleFindings{{}, rules.unknown};
    store::RuleFindings found;
    for (const store::BucketRules::Expiry& rule : *rules.lifecycle)
        found.problems.push_back(concat(
            "the bucket's lifecycle rule '",
            printable(rule.name),
            rule.archives ? "' archives" : "' deletes",
            " objects in ",
            url,
            ", whose records would become unreadable; change the rule"
        ));
    co_return found;
}

}  // namespace

runtime::Task<Status> check_tier_is_empty(runtime::World& world, config::StoreAccess store) {
    const config::StoreAccess access = access_to_tier(std::move(store));
    SEALANE_CO_TRY(const auto tier, store::open_store(world, access, kTierProbeRetries));
    SEALANE_CO_TRY(const auto objects, co_await tier->list(""));
    if (objects.empty()) co_return Status{};
    co_return fail(
        ErrorCode::kBadConfig,
        concat(
            access.key_file,
            " is missing, but ",
            access.url,
            " holds segments already; a new key could not read them"
        )
    );
}

runtime::Task<Result<ExitCode>> probe_tier_store(
    const CommandContext& context, const ChosenStore& chosen
) {
    const config::StoreAccess access = access_to_tier(chosen.access);
    // The folder belongs to the brokers' user, perhaps on other hosts.
    if (access.is_folder()) {
        print("the brokers create the folder " + access.url + " with their first upload\n");
        co_return ExitCode::kOk;
    }
    SEALANE_CO_TRY(const auto tier, store::open_store(context.world, access, kTierProbeRetries));
    SEALANE_CO_CHECK(co_await tier->list("probe/"));
    print(access.url + " accepts the credentials\n");
    const store::RuleFindings found = co_await judge_tier_lifecycle(*tier, access.url);
    for (const std::string& problem : found.problems) print("problem: " + problem + "\n");
    for (const std::string& warning : found.warnings)
        print("warning: " + printable(warning) + "\n");
    if (context.invocation.json())
        print_json(boost::json::object{
            {"problems", boost::json::array(found.problems.begin(), found.problems.end())},
            {"warnings", boost::json::array(found.warnings.begin(), found.warnings.end())}
        });
    co_return found.problems.empty() ? ExitCode::kOk : ExitCode::kObjectiveMissed;
}

runtime::Task<Status> check_tier_lifecycles(runtime::World& world, const Topology& topology) {
    for (const BackupStore& one : topology.stores) {
        if (find_tiered_cluster(topology, one.name.value) == nullptr ||
            !std::ifstream(one.access.credentials_file).is_open())
            continue;
        const config::StoreAccess access = access_to_tier(one.access);
        const auto tier = store::open_store(world, access, 0s);
        if (!tier) co_return fail(tier.error().in("store " + one.name.value));
        const store::RuleFindings found = co_await judge_tier_lifecycle(**tier, access.url);
        if (!found.problems.empty())
            co_return fail(
                ErrorCode::kBadConfig, "no host was contacted: " + found.problems.front()
            );
        for (const std::string& warning : found.warnings)
            note("warning: store " + one.name.value + ": " + printable(warning));
    }
    co_return Status{};
}

}  // namespace sealane::topology
