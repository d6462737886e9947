#include "topology/drill/schema_readiness.hpp"

#include "common/base/text.hpp"
#include "common/config/drill_topic.hpp"
#include "common/schemas/ids_in_use.hpp"
#include "topology/model/internal_topics.hpp"
#include "topology/model/schema_sharing.hpp"

namespace sealane::topology {
namespace {

constexpr Duration kSchemaSamplingTime = 5s;

std::unique_ptr<schemas::Registry> open_registry_of(ClusterPool& pool, const Text& cluster) {
    const auto& access = pool.topology().find_cluster(cluster.value)->schema_registry;
    return access ? std::make_unique<schemas::Registry>(pool.world(), *access) : nullptr;
}

std::string first_and_count(const std::vector<std::string>& texts) {
    return texts.front() + (texts.size() > 1 ? concat(" (and ", texts.size() - 1, " more)") : "");
}

}  // namespace

runtime::Task<SchemaFacts> read_schema_facts(
    ClusterPool& pool, const Link& link, Instant deadline
) {
    SchemaFacts facts;
    const auto primary = pool.get(link.from.value);
    if (!primary || pool.silent(link.from.value) != nullptr) co_return facts;
    client::ClusterClient& cluster = **primary;
    const Status listed = co_await cluster.refresh_all(deadline);
    const std::string registry_topic = schemas::registry_topic_in(cluster.metadata());
    if (replicates_registry(pool.topology(), link, registry_topic)) {
        facts.replicated_registry_topic = registry_topic;
        co_return facts;
    }
    std::set<std::string> topics;
    for (const std::string& name : cluster.metadata().topic_names())
        if (link.topics.selects(name) && !name.starts_with("__") && !is_internal_to(link, name) &&
            !config::is_drill_topic(name))
            topics.insert(name);
    schemas::IdsInUse ids;
    const Status sampled = co_await ids.sample(
        cluster,
        std::move(topics),
        schemas::IdsInUse::Sample::kOldestAndNewest,
        std::min(deadline, pool.world().now() + kSchemaSamplingTime)
    );
    const auto source = open_registry_of(pool, link.from);
    const auto target = open_registry_of(pool, link.to);
    if (source) facts.sampled = listed ? sampled : listed;
    const auto meanings = co_await ids.resolve(source.get());
    for (const schemas::IdMeaning& meaning : meanings) {
        const schemas::IdAtTarget at{
            link.to.value, meaning.used.topic, meaning.used.id, meaning.used.guid
        };
        facts.verdicts.push_back(co_await schemas::check_id(target.get(), meaning, at));
    }
    co_return facts;
}

std::vector<ReadinessCheck> judge_schemas(const Link& link, const SchemaFacts& facts) {
    const std::string& standby = link.to.value;
    std::vector<std::string> wrong;
    std::vector<std::string> unknown;
    // Applications cannot do without the standby's registry.
    for (const schemas::IdVerdict& one : facts.verdicts)
        if (one.match != schemas::IdMatch::kSame)
            (one.is_wrong() || one.is_target_silent ? wrong : unknown).push_back(one.text);
    if (!facts.sampled)
        unknown.push_back("the sample of IDs is incomplete: " + facts.sampled.error().to_string());
    std::vector<ReadinessCheck> checks;
    const auto add = [&checks](ReadinessCheck::Verdict verdict, std::string what, std::string fix) {
        checks.push_back({"schemas", verdict, std::move(what), std::move(fix)});
    };
    if (!wrong.empty())
        add(ReadinessCheck::Verdict::kFailed,
            first_and_count(wrong),
            link.schemas.imports
                ? "see why the import fails: sealane link status '" + link.name.value + "'"
                : "replicate the registry's topic, or add schemas: import to the link or pair");
    if (!unknown.empty())
        add(ReadinessCheck::Verdict::kUnknown,
            first_and_count(unknown),
            "replicate the registry's topic, or give both clusters a schema_registry that responds"
        );
    if (checks.empty() && !facts.verdicts.empty())
        add(ReadinessCheck::Verdict::kOk,
            concat(
                "the sampled schema IDs (", facts.verdicts.size(), ") mean the same at ", standby
            ),
            "");
    if (!facts.replicated_registry_topic.empty())
        add(ReadinessCheck::Verdict::kOk,
            "the registry's topic " + facts.replicated_registry_topic + " is replicated",
            "");
    return checks;
}

}  // namespace sealane::topology
