#include "topology/recovery/promoted_registry.hpp"

#include "common/base/printable.hpp"
#include "common/base/text.hpp"
#include "common/config/drill_topic.hpp"
#include "common/schemas/ids_in_use.hpp"
#include "topology/model/internal_topics.hpp"

#include <ranges>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr Duration kLookAtRegistryEvery = 250ms;
constexpr std::size_t kMostNamedIds = 50;

std::string closed_registry_text(
    const std::string& cluster, const std::string& url, const Result<std::string>& mode
) {
    return concat(
        "The schema registry of ",
        cluster,
        mode ? " is in " + printable(*mode) + " mode"
             : " may still be in IMPORT mode (" + mode.error().detail() + ")",
        ", in which applications cannot register schemas. The mirror of ",
        cluster,
        " ends IMPORT mode, so check that it runs. Otherwise run, with the registry's "
        "credentials:\n",
        R"(  curl -X PUT -H 'Content-Type: application/json' -d '{"mode":"READWRITE"}' )",
        url,
        "/mode\n"
    );
}

std::string missing_ids_text(const Link& link, const std::vector<schemas::UsedId>& missing) {
    std::string text = concat(
        "The schema registry of ",
        link.to.value,
        " lacks schemas that records use, so consumers cannot decode those records:\n"
    );
    for (const schemas::UsedId& one : missing | std::views::take(kMostNamedIds))
        text += concat(
            "  schema ID ",
            schemas::wire_id_text(one.wire()),
            one.is_key ? " in the keys of " : " in the values of ",
            one.topic,
            "\n"
        );
    if (missing.size() > kMostNamedIds)
        text += concat("  and ", missing.size() - kMostNamedIds, " more\n");
    return text + "Import them under these IDs, from the registry of " + link.from.value +
           " or from the producers' code.\n";
}

Task<Status> sample_promoted_topics(
    ClusterPool& pool, const Link& link, schemas::IdsInUse& ids, Instant deadline
) {
    SEALANE_CO_TRY(client::ClusterClient* const cluster, pool.get(link.to.value));
    SEALANE_CO_CHECK(co_await cluster->refresh_all(deadline));
    std::set<std::string> topics;
    for (const std::string& name : cluster->metadata().topic_names())
        if (link.topics.selects(name) && !is_internal_to(link, name) &&
            !config::is_drill_topic(name))
            topics.insert(name);
    co_return co_await ids.sample(
        *cluster, std::move(topics), schemas::IdsInUse::Sample::kNewestOfAllPartitions, deadline
    );
}

}  // namespace

Task<std::string> check_promoted_registry(
    ClusterPool& pool, const Link& link, Duration timeout, std::function<bool()> interrupted
) {
    // While waves move topics, the registry stays with the first primary.
    if (!link.schemas.imports || !link.wave_of.empty()) co_return "";
    const auto& access = pool.topology().find_cluster(link.to.value)->schema_registry;
    if (!access) co_return "";
    runtime::World& world = pool.world();
    schemas::Registry registry(world, *access);
    const Instant deadline = world.now() + timeout;
    Result<std::string> mode = co_await registry.mode();
    while (mode.value_or("IMPORT") == "IMPORT" && world.now() < deadline && !interrupted()) {
        co_await world.sleep(kLookAtRegistryEvery);
        mode = co_await registry.mode();
    }
    std::string problems;
    if (mode.value_or("") != "READWRITE")
        problems = closed_registry_text(link.to.value, access->url, mode);
    schemas::IdsInUse ids;
    Status checked = fail(Error::stopped());
    if (!interrupted())
        checked = co_await sample_promoted_topics(pool, link, ids, world.now() + timeout);
    const auto missing = co_await ids.missing_from(registry);
    if (!missing) checked = fail(missing.error());
    if (missing && !missing->empty()) problems += missing_ids_text(link, *missing);
    if (!checked)
        problems += "Not all schema IDs in the newest records of " + link.to.value +
                    " were checked: " + checked.error().to_string() + "\n";
    co_return problems;
}

}  // namespace sealane::topology
