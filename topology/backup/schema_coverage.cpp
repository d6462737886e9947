#include "topology/backup/schema_coverage.hpp"

#include "common/schemas/ids_in_use.hpp"

namespace sealane::topology {

runtime::Task<schemas::IdVerdict> check_backed_up_schemas(
    client::ClusterClient& cluster,
    std::optional<config::RegistryAccess> access,
    const BackupDrillReport& drill
) {
    using enum schemas::IdMatch;
    const std::string registry_topic = schemas::registry_topic_in(cluster.metadata());
    if (drill.sample.topics_in_point == 0 || drill.known_topics.contains(registry_topic) ||
        (!access && registry_topic.empty()))
        co_return schemas::IdVerdict{};
    schemas::IdsInUse ids;
    const Status sampled = co_await ids.sample(
        cluster,
        drill.known_topics,
        schemas::IdsInUse::Sample::kOldestAndNewest,
        cluster.world().now() + 30s
    );
    std::optional<schemas::Registry> registry;
    if (access) registry.emplace(cluster.world(), *access);
    const auto meanings = co_await ids.resolve(registry ? &*registry : nullptr);
    if (meanings.empty() && !sampled)
        co_return schemas::IdVerdict{
            {}, kUnknown, "the sample of schema IDs is incomplete: " + sampled.error().to_string()
        };
    if (meanings.empty()) co_return schemas::IdVerdict{};
    const auto certain = std::ranges::find_if(meanings, [](const schemas::IdMeaning& one) {
        return one.doubt.empty();
    });
    const bool is_certain = certain != meanings.end();
    const schemas::UsedId& used = is_certain ? certain->used : meanings.front().used;
    const std::string text = "records of " + used.topic + (is_certain ? " have" : " may have") +
                             " schema IDs, but the backup lacks their schemas; ";
    if (registry_topic.empty())
        co_return schemas::IdVerdict{used, kUnknown, text + "back up the schema registry too"};
    co_return schemas::IdVerdict{
        used,
        is_certain ? kMissing : kUnknown,
        text + "add the registry's topic " + registry_topic + " to the backup"
    };
}

}  // namespace sealane::topology
