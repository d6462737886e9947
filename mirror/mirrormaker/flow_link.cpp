#include "mirror/mirrormaker/flow_link.hpp"

#include "common/base/text.hpp"
#include "common/base/words.hpp"
#include "mirror/link/name_filter.hpp"
#include "mirror/link/topic_settings.hpp"
#include "mirror/mirrormaker/client_access.hpp"
#include "mirror/mirrormaker/java_patterns.hpp"
#include "mirror/mirrormaker/known_keys.hpp"
#include "mirror/mirrormaker/replication_policy.hpp"
#include "mirror/mirrormaker/transforms.hpp"

#include <algorithm>
#include <array>
#include <cctype>

namespace sealane::mirror::mirrormaker {
namespace {

constexpr std::string_view kTopicsExcludedByDefault = R"(mm2.*\.internal, .*\.replica, __.*)";
constexpr std::string_view kGroupsExcludedByDefault = "console-consumer-.*, connect-.*, __.*";
// MirrorMaker also excludes message.timestamp.type, to keep the source's timestamps. The link does
// that by itself.
constexpr std::string_view kSettingsExcludedByDefault =
    "follower.replication.throttled.replicas, leader.replication.throttled.replicas, "
    "message.timestamp.difference.max.ms, unclean.leader.election.enable, min.insync.replicas";

// The keys that name a plugin, and the one class whose behavior the mirror has.
constexpr auto kBuiltInPlugins = std::to_array<std::pair<std::string_view, std::string_view>>({
    {"topic.filter.class", "DefaultTopicFilter"},
    {"group.filter.class", "DefaultGroupFilter"},
    {"config.property.filter.class", "DefaultConfigPropertyFilter"},
    {"forwarding.admin.class", "ForwardingAdmin"},
});

class FlowReader {
 public:
    FlowReader(const Flow& flow, SettingStore& store)
        : flow_(flow),
          connector_(flow.connector),
          store_(store),
          policy_(ReplicationPolicy::read(flow.connector, store)) {}

    HalfConfig read() {
        half_.link = flow_.link;
        half_.role = HalfRole::kProducer;
        half_.kind = LinkKind::kAggregate;
        half_.standby = true;  // one file may run on several hosts, as with MirrorMaker
        refuse_plugins(connector_);
        read_topics();
        read_topic_settings();
        read_groups();
        read_start();
        read_transforms(connector_, store_, half_);
        refuse_converters();
        half_.acls = store_.boolean(connector_, "sync.topic.acls.enabled", false);
        return std::move(half_);
    }

 private:
    // Lists that MirrorMaker accepts, but that do not select what they seem to.
    static std::string likely_mistake_in(const std::string& list) {
        if (list.contains(" #") || list.contains("\t#"))
            return "# begins a comment only at the start of a line; here it is part of a pattern";
        for (const std::string& item : words_of(list, ',')) {
            if (item.size() < 2 || !item.ends_with('*')) continue;
            const char repeated = item[item.size() - 2];
            const bool is_literal = std::isalnum(static_cast<unsigned char>(repeated)) != 0 ||
                                    repeated == '-' || repeated == '_';
            if (is_literal && !item.contains('\\'))
                return "in " + item + ", * repeats only the last character; any text is .*";
        }
        return {};
    }

    std::vector<std::string> patterns(Setting* list, std::string_view fallback) {
        if (list == nullptr) return *patterns_of_java_list(fallback);
        auto found = patterns_of_java_list(list->value);
        if (std::string note = likely_mistake_in(list->value); !note.empty())
            list->note = std::move(note);
        if (found) return *std::move(found);
        store_.refuse(*list, found.error().detail());
        return {};
    }

    // Before Kafka 4, KEY.blacklist was another name for KEY.exclude.
    static Setting* exclusions(const Settings& settings, std::string_view key) {
        Setting* const list = settings.use(concat(key, ".exclude"));
        return list != nullptr ? list : settings.use(concat(key, ".blacklist"));
    }

    // The line that turns a periodic task off: TASK.enabled=false, or a negative interval.
    Setting* turned_off(const Settings& settings, std::string_view task) {
        const std::string enabled = concat(task, ".enabled");
        const std::string interval = concat(task, ".interval.seconds");
        if (!store_.boolean(settings, enabled, true)) return settings.use(enabled);
        return store_.number(settings, interval).value_or(0) < 0 ? settings.use(interval) : nullptr;
    }

    void refuse_plugins(const Settings& settings) {
        for (const auto& [key, built_in] : kBuiltInPlugins) {
            Setting* const plugin = settings.use(key);
            if (plugin != nullptr && simple_class_name(plugin->value) != built_in)
                store_.refuse(
                    *plugin,
                    "the mirror cannot run the Java class " + plugin->value,
                    "remove this key"
                );
        }
        // A distribution of Kafka may have plugins that Apache Kafka lacks.
        for (const auto& [key, setting] : settings.entries()) {
            const bool names_class = key.ends_with(".class") && !setting->value.empty();
            const bool is_own = !key.starts_with("source.") && !key.starts_with("target.") &&
                                !key.starts_with("consumer.") && !key.starts_with("producer.") &&
                                !key.starts_with("admin.") && !key.starts_with("config.providers.");
            if (names_class && is_own && !is_known_key(key))
                store_.refuse(
                    *setting,
                    "the mirror cannot run the Java class " + setting->value,
                    "remove this key"
                );
        }
    }

    void refuse_converters() {
        const bool adds_headers = std::ranges::any_of(half_.records, [](const auto& rule) {
            return !rule.added_headers.empty();
        });
        for (const char* key : {"key.converter", "value.converter", "header.converter"}) {
            Setting* converter = connector_.use(key);
            if (converter == nullptr) converter = flow_.worker.use(key);
            if (converter == nullptr) continue;
            const std::string_view name = simple_class_name(converter->value);
            // MirrorMaker can insert a header only with one of these converters.
            if (adds_headers && std::string_view(key) == "header.converter" &&
                (name == "StringConverter" || name == "SimpleHeaderConverter"))
                converter->note =
                    "the mirror keeps the bytes of a record's own headers, which this converter "
                    "re-encodes";
            else if (name != "ByteArrayConverter")
                store_.refuse(
                    *converter,
                    "with this converter MirrorMaker re-encodes records, but the mirror copies "
                    "their bytes",
                    "use org.apache.kafka.connect.converters.ByteArrayConverter"
                );
        }
    }

    void read_topics() {
        Setting* const topics = connector_.use("topics");
        half_.topics_include = patterns(topics, ".*");
        if (half_.topics_include.empty())
            store_.refuse(
                *topics, "an empty list replicates nothing", "name topics, or disable the flow"
            );
        half_.topics_exclude = patterns(exclusions(connector_, "topics"), kTopicsExcludedByDefault);
        const bool is_before_kafka_4 =
            flow_.is_before_kafka_4 ||
            std::ranges::any_of(connector_.entries(), [](const auto& entry) {
                return entry.first.ends_with(".blacklist");
            });
        for (std::string& glob : policy_.excluded_topics(is_before_kafka_4))
            if (std::ranges::find(half_.topics_exclude, glob) == half_.topics_exclude.end())
                half_.topics_exclude.push_back(std::move(glob));
        half_.target_topic = policy_.target_topic();
        half_.renames = policy_.renames();
        half_.discovers_topics = turned_off(connector_, "refresh.topics") == nullptr;
    }

    void read_topic_settings() {
        config::TopicPolicy& policy = half_.topic_policy;
        policy.alter_shared = true;
        policy.follow_retention = true;
        policy.sync = turned_off(connector_, "sync.topic.configs") == nullptr;
        if (policy.sync && !policy_.recognizes_its_topics()) {
            policy.sync = false;
            flow_.origin->note =
                "topic settings are copied only to new topics, as in MirrorMaker, which does not "
                "recognize its own topics with this alias and separator";
        }
        // The expressions are applied to the settings' names here, so the link needs none.
        const NameFilter excluded(
            patterns(exclusions(connector_, "config.properties"), kSettingsExcludedByDefault), {}
        );
        for (const config::ReplicatedSetting& setting : config::kReplicatedSettings)
            if (excluded.takes(setting.name)) policy.exclude.emplace_back(setting.name);
        for (const std::string_view name : kOtherTopicSettings)
            if (excluded.takes(name)) policy.exclude.emplace_back(name);
        half_.copies_all_topic_settings = true;
        Setting* const defaults = connector_.use("use.defaults.from");
        if (defaults != nullptr && defaults->value != "target")
            store_.refuse(
                *defaults,
                "the mirror does not copy the source cluster's defaults",
                "remove this key, and set those values on the topics"
            );
        const auto replicas = store_.number(connector_, "replication.factor");
        if (!replicas) return;
        Setting& line = *connector_.use("replication.factor");
        if (*replicas == 0 || *replicas < -1 || *replicas > INT16_MAX)
            store_.refuse(line, "it must be at least 1, or -1 for the target's default");
        policy.replication_factor = static_cast<std::int16_t>(*replicas);
    }

    void read_groups() {
        const Settings& checkpoints = flow_.checkpoints;
        if (!store_.boolean(checkpoints, "sync.group.offsets.enabled", false)) return;
        Setting& origin = *checkpoints.use("sync.group.offsets.enabled");
        refuse_plugins(checkpoints);
        half_.groups_include = patterns(checkpoints.use("groups"), ".*");
        half_.groups_exclude =
            patterns(exclusions(checkpoints, "groups"), kGroupsExcludedByDefault);
        for (Setting* off :
             {turned_off(checkpoints, "sync.group.offsets"),
              turned_off(checkpoints, "emit.checkpoints"),
              turned_off(connector_, "emit.offset-syncs")})
            if (off != nullptr)
                store_.refuse(
                    *off,
                    "it keeps MirrorMaker from syncing group offsets although " + origin.key +
                        " is true",
                    "remove one of the two"
                );
        if (Setting* off = turned_off(checkpoints, "refresh.groups"))
            store_.refuse(
                *off,
                "the mirror always discovers new groups",
                "remove it, and name the groups in `groups`"
            );
        if (ReplicationPolicy::read(checkpoints, store_).target_topic() != half_.target_topic)
            store_.refuse(
                origin,
                "the checkpoint connector names target topics differently from the source "
                "connector",
                "give both the same replication policy and separator"
            );
        refuse_other_topics(checkpoints.use("topics"), connector_.use("topics"), ".*");
        refuse_other_topics(
            exclusions(checkpoints, "topics"), exclusions(connector_, "topics"), ""
        );
    }

    void refuse_other_topics(Setting* of_groups, const Setting* of_records, std::string_view all) {
        if (of_groups == nullptr || of_groups->value == all) return;
        if (of_records != nullptr &&
            words_of(of_records->value, ',') == words_of(of_groups->value, ','))
            return;
        store_.refuse(
            *of_groups,
            "the mirror syncs group offsets for all topics that it replicates",
            "give the checkpoint connector the source connector's topics"
        );
    }

    void read_start() {
        const Settings consumer = settings_of_client(connector_, "source", "consumer");
        if (Setting* reset = consumer.use("auto.offset.reset")) {
            const std::string place = lower_case(reset->value);
            if (place == "latest") half_.begin.place = BeginAt::Place::kLatest;
            if (place != "latest" && place != "earliest")
                store_.refuse(
                    *reset,
                    "the mirror cannot start at '" + reset->value + "'",
                    "write earliest or latest"
                );
        }
        std::string offsets = connector_.text("offsets.storage.topic");
        if (offsets.empty()) offsets = flow_.worker.text("offset.storage.topic");
        half_.begin.mirrormaker =
            MirrorMakerBefore{policy_.source_alias, offsets, false, flow_.connector_name};
        Setting* const choice = connector_.use("sealane.on.existing.records");
        half_.begin.stops_at_existing_records = choice == nullptr || choice->value != "append";
        if (choice != nullptr && choice->value != "append" && choice->value != "stop")
            store_.refuse(*choice, "'" + choice->value + "' is not valid", "write stop or append");
    }

    const Flow& flow_;
    const Settings& connector_;
    SettingStore& store_;
    ReplicationPolicy policy_;
    HalfConfig half_;
};

}  // namespace

HalfConfig link_of_flow(const Flow& flow, SettingStore& store) {
    return FlowReader(flow, store).read();
}

}  // namespace sealane::mirror::mirrormaker
