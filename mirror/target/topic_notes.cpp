// TopicKeeper: what the link metadata topic records about each topic's settings. An aggregate link
// records what it has passed on. A replica link records the source's values of the settings that it
// overrides or does not copy, and the reverse link reads them (mirror/source/local_settings.hpp).

#include "mirror/target/topic_keeper.hpp"

#include <algorithm>

namespace sealane::mirror {

using runtime::Task;

namespace {

std::optional<std::vector<Topics::Config>> noted_settings(
    const kafka::LinkNotes& notes, const std::string& topic
) {
    const auto found = notes.settings.find(topic);
    if (found == notes.settings.end()) return std::nullopt;
    std::vector<Topics::Config> configs;
    for (const auto& setting : found->second.settings)
        configs.push_back({setting.name, setting.value});
    return configs;
}

std::vector<Topics::Config> as_noted_settings(const client::RetentionNote& note) {
    std::vector<Topics::Config> configs;
    const kafka::LinkSettings encoded = note.encode();
    for (const auto& [name, value] : encoded.settings) configs.push_back({name, value});
    return configs;
}

std::string size_limit_in(const std::vector<Topics::Config>& settings) {
    const auto found = std::ranges::find(settings, "retention.bytes", &Topics::Config::name);
    return found == settings.end() ? "" : found->value;
}

}  // namespace

client::RetentionNote TopicKeeper::retention_note(const CarriedTopic& topic) const {
    if (topic.retention) return *topic.retention;
    if (auto noted = client::find_retention_note(board_.notebook.notes(), topic.source))
        return *std::move(noted);
    // Earlier versions recorded only the source's settings.
    client::RetentionNote note;
    if (const auto passed = passed_on(topic)) note.written_size = size_limit_in(*passed);
    return note;
}

void TopicKeeper::update_retention_note(
    CarriedTopic& topic,
    client::RetentionNote note,
    const TargetSettings& settings,
    bool is_accepted
) {
    if (board_.context.half.kind != LinkKind::kAggregate) return;
    config::Retention values;
    // The target's defaults alone are no reason to create the link's metadata topic.
    bool is_needed = board_.notebook.is_listed();
    for (const auto& [name, setting] : settings) {
        values[name] = setting.value;
        is_needed = is_needed || (setting.own && config::is_retention_setting(name));
    }
    if (is_accepted) note = note.with_retention(std::move(values), board_.world().wall());
    topic.retention = is_needed ? std::optional(std::move(note)) : std::nullopt;
}

// This precedes the creation of the topics, so that another link never takes their size limits for
// an operator's.
Task<void> TopicKeeper::note_size_limits(const std::vector<Topics::Topic>& topics) {
    if (board_.context.half.kind != LinkKind::kAggregate) co_return;
    std::map<std::string, std::vector<Topics::Config>> notes;
    for (const Topics::Topic& topic : topics) {
        if (board_.context.cluster.metadata().topic(target_of(topic.name)) != nullptr) continue;
        client::RetentionNote& note = board_.topics[topic.name].retention.emplace();
        note.written_size = size_limit_in(settings_for(topic));
        if (!note.written_size.empty())
            notes[client::retention_note_name(topic.name)] = as_noted_settings(note);
    }
    // After a failure, note_settings() tries again and logs the error.
    (void)co_await write_notes(std::move(notes));
}

std::optional<std::vector<Topics::Config>> TopicKeeper::passed_on(const CarriedTopic& topic) const {
    if (topic.compared) return topic.passed;
    return noted_settings(board_.notebook.notes(), topic.source);
}

// A setting that is no longer local stays in the note until the target has the source's value.
Task<Status> TopicKeeper::note_local_settings(const std::vector<Topics::Topic>& topics) {
    if (board_.context.half.kind != LinkKind::kReplica) co_return Status{};
    std::map<std::string, std::vector<Topics::Config>> settings;
    for (const Topics::Topic& topic : topics) {
        auto noted = noted_settings(board_.notebook.notes(), topic.name);
        if (noted && topic.settings_unknown) continue;
        auto local = local_settings(topic, board_.context.half.topic_policy);
        for (Topics::Config& old : std::move(noted).value_or(std::vector<Topics::Config>{}))
            if (std::ranges::find(local, old.name, &Topics::Config::name) == local.end())
                local.push_back(std::move(old));
        // The copy that is about to be created will have another id.
        if (board_.context.cluster.metadata().topic(target_of(topic.name)) == nullptr)
            std::erase_if(local, [](const auto& entry) { return entry.name == kNotedCopyId; });
        std::ranges::sort(local, {}, &Topics::Config::name);
        settings[topic.name] = std::move(local);
    }
    co_return co_await write_notes(std::move(settings));
}

// Without it an aggregate only misses what is reset at the source while no mirror runs.
Task<void> TopicKeeper::note_settings(const std::vector<Topics::Topic>& topics) {
    const HalfConfig& half = board_.context.half;
    std::map<std::string, std::vector<Topics::Config>> settings;
    for (const Topics::Topic& topic : topics) {
        const auto carried = board_.topics.find(topic.name);
        if (carried == board_.topics.end() || !carried->second.compared) continue;
        if (half.kind == LinkKind::kAggregate) {
            settings[topic.name] = carried->second.passed;
            if (const auto& note = carried->second.retention)
                settings[client::retention_note_name(topic.name)] = as_noted_settings(*note);
        } else if (!topic.settings_unknown) {
            auto local = local_settings(topic, half.topic_policy);
            const Uuid& copy = carried->second.target_id;
            if (!local.empty() && !copy.is_zero())
                local.push_back({std::string(kNotedCopyId), copy.to_string()});
            std::ranges::sort(local, {}, &Topics::Config::name);
            settings[topic.name] = std::move(local);
        }
    }
    const Status written = co_await write_notes(std::move(settings));
    if (!written)
        log_.warning(
            "settings that were passed on cannot be noted",
            {{"link", half.link}, {"error", written.error()}}
        );
}

Task<Status> TopicKeeper::write_notes(std::map<std::string, std::vector<Topics::Config>> settings) {
    std::vector<kafka::Record> notes;
    for (const auto& [topic, configs] : settings) {
        const auto before = noted_settings(board_.notebook.notes(), topic);
        // Changes that wait because of local producers, or are withheld, must outlast a restart.
        const auto carried = board_.topics.find(topic);
        const bool may_wait =
            carried != board_.topics.end() && (carried->second.has_local_producers ||
                                               carried->second.passed != carried->second.configs);
        if (before ? *before == configs : configs.empty() && !may_wait) continue;
        kafka::LinkSettings now;
        for (const Topics::Config& config : configs)
            now.settings.push_back({config.name, config.value});
        SEALANE_CO_TRY(auto note, kafka::note_of(topic, now, board_.world().wall()));
        notes.push_back(std::move(note));
    }
    if (notes.empty()) co_return Status{};
    co_return co_await board_.notebook.write(std::move(notes), board_.world().now() + kPatience);
}

}  // namespace sealane::mirror
