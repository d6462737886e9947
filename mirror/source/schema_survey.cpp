#include "mirror/source/schema_survey.hpp"

#include "common/config/drill_topic.hpp"
#include "mirror/link/schema_intervals.hpp"

namespace sealane::mirror {
namespace {

constexpr std::size_t kSchemaBytesInPing = 256U << 10U;
constexpr std::size_t kSchemaIdsInPing = 500;

}  // namespace

runtime::Task<void> SchemaSurvey::loop(
    runtime::TaskGroup& tasks, const std::map<std::string, std::int32_t>& topics
) {
    const config::RegistryAccess* const access = context_.config.registry_of(context_.half.cluster);
    if (access == nullptr) co_return;
    registry_.emplace(context_.world, *access);
    tasks.on_stop([this] {
        registry_->stop();
        ids_.stop();
    });
    for (Duration pause = context_.config.topic_interval; co_await tasks.sleep(pause);
         pause = schema_sample_interval(context_.config)) {
        std::set<std::string> names;
        // Record rules may withhold the records that a sample has.
        for (const auto& [name, partitions] : topics)
            if (partitions > 0 && !name.starts_with("__") && !config::is_drill_topic(name) &&
                config::rules_of_topic(context_.half.records, name).empty())
                names.insert(name);
        co_await survey(std::move(names));
    }
}

runtime::Task<void> SchemaSurvey::survey(std::set<std::string> topics) {
    // The link reports a topic that cannot be read, and the next round continues the sample.
    (void)co_await ids_.sample(
        context_.cluster,
        std::move(topics),
        schemas::IdsInUse::Sample::kNewest,
        context_.world.now() + schema_check_interval(context_.config) / 2
    );
    const auto is_due = [this](const schemas::UsedId& id) {
        const auto found = reported_.find(id);
        return found == reported_.end() || context_.world.now() >= found->second.next_check;
    };
    auto meanings = co_await ids_.resolve(&*registry_, is_due);
    for (schemas::IdMeaning& meaning : meanings) note(std::move(meaning));
    for (const auto& [id, one] : reported_)
        if (!ids_.contains(id)) changed_.insert(id);
    std::erase_if(reported_, [this](const auto& entry) { return !ids_.contains(entry.first); });
}

void SchemaSurvey::note(schemas::IdMeaning meaning) {
    const config::SchemaFraming framing = context_.half.schemas.framing_of(meaning.used.topic);
    const bool is_translated = framing.translates(meaning.used.is_key, meaning.used.is_in_header);
    // Bytes that only look like an ID may name the schema of a topic that must not cross.
    if (!meaning.doubt.empty() || (!is_translated && !context_.half.shares_schemas))
        meaning.schemas.clear();
    meaning.registry_topic = schemas::registry_topic_in(context_.cluster.metadata());
    Reported& known = reported_[meaning.used];
    // An ID keeps its meaning while the registry is down.
    if (meaning.digest.empty() && !known.meaning.digest.empty()) return;
    if (!meaning.digest.empty())
        known.next_check = context_.world.now() + schema_check_interval(context_.config);
    if (known.meaning == meaning) return;
    changed_.insert(meaning.used);
    known.meaning = std::move(meaning);
}

std::vector<schemas::IdMeaning> SchemaSurvey::take_changes() {
    std::vector<schemas::IdMeaning> changes;
    std::size_t bytes = 0;
    while (!changed_.empty() && bytes < kSchemaBytesInPing && changes.size() < kSchemaIdsInPing) {
        const schemas::UsedId id = changed_.extract(changed_.begin()).value();
        const auto found = reported_.find(id);
        changes.push_back(
            found == reported_.end() ? schemas::IdMeaning{id} : found->second.meaning
        );
        for (const schemas::Schema& schema : changes.back().schemas) bytes += schema.text.size();
    }
    return changes;
}

}  // namespace sealane::mirror
