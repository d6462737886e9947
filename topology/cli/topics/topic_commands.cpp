// sealane topic create, list, describe. Produce and consume are in topic_records.hpp.

#include "common/base/printable.hpp"
#include "common/base/text.hpp"
#include "common/base/tier_setting.hpp"
#include "common/client/admin.hpp"
#include "common/client/topic_settings.hpp"
#include "topology/cli/cluster/setting_changes.hpp"
#include "topology/cli/cluster_session.hpp"
#include "topology/cli/commands.hpp"
#include "topology/cli/completion.hpp"
#include "topology/cli/name_value.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/pair_forms.hpp"
#include "topology/cli/topics/origins_command.hpp"
#include "topology/cli/topics/topic_patterns.hpp"
#include "topology/cli/topics/topic_records.hpp"
#include "topology/cluster/cluster_reader.hpp"
#include "topology/cluster/cluster_state.hpp"

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include <ranges>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr std::size_t kTopicArgumentsMax = 1000;

Result<std::map<std::string, std::string>> parse_configs(const Invocation& invocation) {
    std::map<std::string, std::string> configs;
    const auto given = invocation.flags.find("config");
    if (given == invocation.flags.end()) return configs;
    for (const std::string& pair : given->second) {
        const auto setting = parse_name_value(pair);
        if (!setting) return fail(setting.error().in("--config"));
        configs.insert_or_assign(setting->first, setting->second);
    }
    return configs;
}

// Any topic lists the settings that topics have.
Task<Error> explain_refused_topic(
    ClusterSession& session, const client::NewTopic& topic, Error error
) {
    if (error.code() != ErrorCode::kInvalidConfig) co_return error;
    const auto others = co_await names_in_cluster(session.cluster, "TOPIC", session.deadline);
    if (others.empty()) co_return error;
    std::vector<std::string> typed;
    for (const auto& entry : topic.configs) typed.push_back(entry.first);
    const client::ConfigResource example{client::ConfigResource::Type::kTopic, others.front()};
    co_return co_await with_nearest_setting(session, example, std::move(typed), std::move(error));
}

Task<Result<ExitCode>> create(ClusterSession& session) {
    const Invocation& invocation = session.context.invocation;
    client::Admin admin(session.cluster);
    client::NewTopic topic;
    topic.partitions = static_cast<std::int32_t>(invocation.number("partitions"));
    topic.replication = static_cast<std::int16_t>(invocation.number("replication-factor"));
    SEALANE_CO_TRY(topic.configs, parse_configs(invocation));
    for (const std::string& name : invocation.arguments) {
        topic.name = name;
        SEALANE_CO_TRY(const Instant deadline, command_deadline(session.context));
        const Status created = co_await admin.create_topic(topic, deadline);
        if (!created && created.error().code() == ErrorCode::kTopicAlreadyExists &&
            invocation.enabled("if-not-exists")) {
            note("topic " + name + " exists in " + session.name + ", and was not changed");
            continue;
        }
        if (!created)
            co_return fail(co_await explain_refused_topic(session, topic, created.error()));
        std::int64_t partitions = topic.partitions;
        if (partitions < 0) {  // the cluster has chosen
            SEALANE_CO_TRY(const auto made, co_await session.cluster.topic(name, deadline));
            partitions = std::ssize(made.partitions);
        }
        note(
            "topic " + name + " created in " + session.name + ", " + count_text(partitions) +
            " partition(s)"
        );
    }
    for (const auto& [key, value] : topic.configs)
        note_if_without_effect(config::SettingOf::kTopic, key);
    co_return ExitCode::kOk;
}

// First and next offset of every partition.
struct Extent {
    Offset start = kNoOffset;
    Offset end = kNoOffset;
};

Task<std::map<TopicPartition, Result<Extent>>> extents(
    ClusterSession& session, std::vector<TopicPartition> partitions
) {
    std::map<TopicPartition, client::StartAt> first;
    std::map<TopicPartition, client::StartAt> last;
    for (const auto& partition : partitions) {
        first.emplace(partition, client::StartAt::earliest());
        last.emplace(partition, client::StartAt::latest());
    }
    // An unavailable partition must leave time for the ends of the others.
    const Instant now = session.context.world.now();
    const auto starts = co_await client::list_offsets(
        session.cluster, first, false, now + (session.deadline - now) * 3 / 4
    );
    const auto ends = co_await client::list_offsets(session.cluster, last, false, session.deadline);
    std::map<TopicPartition, Result<Extent>> all;
    for (const auto& [partition, start] : starts) {
        const auto& end = ends.at(partition);
        if (start && end) {
            all.emplace(partition, Extent{start->offset, end->offset});
        } else {
            all.emplace(partition, fail((start ? end : start).error().in(partition.to_string())));
        }
    }
    co_return all;
}

std::vector<TopicPartition> partitions_of(const std::vector<client::TopicInfo>& topics) {
    std::vector<TopicPartition> partitions;
    for (const auto& topic : topics) {
        for (const auto& partition : topic.partitions)
            partitions.push_back({topic.name, partition.id});
    }
    return partitions;
}

// The topics that set all the settings of --config themselves, each with their values.
Task<Result<std::map<std::string, client::TopicSettings>>> topics_with_settings(
    ClusterSession& session, const std::vector<client::TopicInfo>& topics
) {
    std::map<std::string, std::optional<std::string>> wanted;
    for (const std::string& text : session.context.invocation.flags.at("config")) {
        const std::size_t equals = text.find('=');
        wanted[text.substr(0, equals)] =
            equals == std::string::npos ? std::nullopt : std::optional(text.substr(equals + 1));
    }
    std::vector<std::string> names;
    std::vector<std::string> keys;
    std::ranges::transform(topics, std::back_inserter(names), &client::TopicInfo::name);
    std::ranges::copy(std::views::keys(wanted), std::back_inserter(keys));
    std::set<std::string> forbidden;
    SEALANE_CO_TRY(
        auto found,
        co_await client::read_topic_settings(
            session.cluster, std::move(names), keys, session.deadline, &forbidden
        )
    );
    for (const std::string& topic : forbidden)
        note("warning: " + topic + " is left out, because you may not describe its settings");
    for (const std::string& key : keys)
        if (!found.empty() && std::ranges::none_of(found, [&key](const auto& topic) {
                return topic.second.contains(key);
            }))
            co_return fail(
                ErrorCode::kInvalidConfig,
                "topics have no setting '" + key + "'; see: sealane topic describe TOPIC --all"
            );
    std::erase_if(found, [&wanted](const auto& topic) {
        return !std::ranges::all_of(wanted, [&topic](const auto& one) {
            const auto setting = topic.second.find(one.first);
            return setting != topic.second.end() && setting->second.own &&
                   (!one.second || *one.second == setting->second.value);
        });
    });
    co_return found;
}

void add_own_settings(
    const client::TopicSettings& settings, std::vector<std::string>& cells, boost::json::object& row
) {
    std::string text;
    boost::json::object values;
    for (const auto& [key, setting] : settings) {
        text += concat(text.empty() ? "" : " ", key, "=", setting.value);
        values[key] = setting.value;
    }
    cells.push_back(std::move(text));
    row["configs"] = std::move(values);
}

Task<Result<ExitCode>> list_topics(ClusterSession& session) {
    client::Admin admin(session.cluster);
    SEALANE_CO_TRY(auto topics, co_await admin.list_topics(session.deadline));
    SEALANE_CO_TRY(const auto is_chosen, topics_of_chosen_pair(session.context));
    const std::vector<std::string>& patterns = session.context.invocation.arguments;
    std::erase_if(topics, [&](const client::TopicInfo& topic) {
        return !is_chosen(topic.name) || !passes_globs(patterns, topic.name);
    });
    std::vector<std::string> heads{"TOPIC", "PARTITIONS", "OFFSETS", "INTERNAL"};
    std::map<std::string, client::TopicSettings> settings;
    if (session.context.invocation.has("config")) {
        SEALANE_CO_TRY(settings, co_await topics_with_settings(session, topics));
        std::erase_if(topics, [&settings](const auto& one) {
            return !settings.contains(one.name);
        });
        heads.emplace_back("CONFIGS");
    }
    const auto ranges = co_await extents(session, partitions_of(topics));
    std::optional<Error> unknown;
    Table table(std::move(heads));
    boost::json::array rows;
    for (const auto& topic : topics) {
        const bool is_internal = topic.internal || topic.name.starts_with("__sealane_");
        std::optional<std::int64_t> offsets = 0;
        for (const auto& partition : topic.partitions) {
            const Result<Extent>& range = ranges.at({topic.name, partition.id});
            if (range && offsets) *offsets += range->end - range->start;
            if (!range) offsets.reset();
            if (!range) unknown = range.error();
        }
        std::vector<std::string> cells{
            topic.name,
            std::to_string(topic.partitions.size()),
            offsets ? count_text(*offsets) : "unknown",
            is_internal ? "yes" : ""
        };
        boost::json::object row{
            {"topic", topic.name},
            {"id", topic.id.to_string()},
            {"partitions", topic.partitions.size()},
            {"offsets", offsets ? boost::json::value(*offsets) : boost::json::value()},
            // The same number under its released name.
            {"records", offsets ? boost::json::value(*offsets) : boost::json::value()},
            {"internal", is_internal},
        };
        if (settings.contains(topic.name)) add_own_settings(settings.at(topic.name), cells, row);
        table.row(std::move(cells));
        rows.push_back(std::move(row));
    }
    if (session.context.invocation.json()) {
        print_json(boost::json::object{{"cluster", session.name}, {"topics", std::move(rows)}});
    } else {
        print(table.text());
    }
    if (unknown) co_return fail(*unknown);
    co_return ExitCode::kOk;
}

boost::json::array broker_ids_json(const std::vector<BrokerId>& ids) {
    boost::json::array numbers;
    for (const BrokerId id : ids) numbers.emplace_back(id.value);
    return numbers;
}

// Returns what the leaders report. A partition is missing if its leader does not answer.
Task<std::map<TopicPartition, TieredSizes>> read_tiered_sizes(
    ClusterSession& session, const client::TopicInfo& topic
) {
    std::set<BrokerId> leaders;
    for (const auto& partition : topic.partitions)
        if (partition.leader != kNoBroker) leaders.insert(partition.leader);
    ClusterState asked;
    for (const BrokerId leader : leaders) asked.brokers.emplace_back().id = leader;
    const auto disks = co_await read_disks(session.cluster, asked, session.deadline);
    std::map<TopicPartition, TieredSizes> all;
    for (const auto& partition : topic.partitions) {
        const TopicPartition id{topic.name, partition.id};
        if (const auto sizes = tiered_sizes_at(disks, partition.leader, id))
            all.emplace(id, *sizes);
    }
    co_return all;
}

void add_tiered_sizes(
    const TieredSizes* sizes, std::vector<std::string>& cells, boost::json::object& row
) {
    if (sizes == nullptr) {
        cells.insert(cells.end(), {"?", "?", "?"});
        for (const char* const key : {"local_start", "local_bytes", "remote_bytes"})
            row[key] = nullptr;
        return;
    }
    cells.push_back(count_text(sizes->local_start.value));
    cells.push_back(bytes_text(static_cast<double>(sizes->local_bytes)));
    cells.push_back(bytes_text(static_cast<double>(sizes->remote_bytes)));
    row["local_start"] = sizes->local_start.value;
    row["local_bytes"] = sizes->local_bytes;
    row["remote_bytes"] = sizes->remote_bytes;
}

std::vector<std::string> described_partition_cells(
    const client::PartitionInfo& partition, const Result<Extent>& range
) {
    return {
        std::to_string(partition.id.value),
        std::to_string(partition.leader.value),
        std::to_string(partition.leader_epoch.value),
        id_list(partition.replicas),
        id_list(partition.in_sync),
        range ? count_text(range->start.value) : "?",
        range ? count_text(range->end.value) : "?"
    };
}

boost::json::object described_partition_json(
    const client::PartitionInfo& partition, const Result<Extent>& range
) {
    return boost::json::object{
        {"partition", partition.id.value},
        {"leader", partition.leader.value},
        {"leader_epoch", partition.leader_epoch.value},
        {"replicas", broker_ids_json(partition.replicas)},
        {"in_sync", broker_ids_json(partition.in_sync)},
        {"start", range ? boost::json::value(range->start.value) : boost::json::value()},
        {"end", range ? boost::json::value(range->end.value) : boost::json::value()},
    };
}

// Prints the text, or appends to `described` for JSON. It does so too if it then fails for offsets
// that are unknown.
Task<Status> show_topic_details(
    ClusterSession& session, const std::string& name, boost::json::array& described
) {
    client::Admin admin(session.cluster);
    SEALANE_CO_TRY(const auto topic, co_await admin.describe_topic(name, session.deadline));
    SEALANE_CO_TRY(
        const auto configs,
        co_await admin.describe_configs(
            {client::ConfigResource::Type::kTopic, name}, session.deadline
        )
    );
    const auto tier_setting = configs.find(kTierSetting);
    const bool is_tiered =
        tier_setting != configs.end() && enables_tier(tier_setting->second.value.value_or(""));
    std::map<TopicPartition, TieredSizes> tiered;
    if (is_tiered) tiered = co_await read_tiered_sizes(session, topic);
    // An unavailable partition uses up the timeout, so the offsets are read last.
    const auto ranges = co_await extents(session, partitions_of({topic}));
    std::string unknown;
    std::optional<Error> cause;
    std::vector<std::string> heads{
        "PARTITION", "LEADER", "EPOCH", "REPLICAS", "IN SYNC", "START", "END"
    };
    if (is_tiered) heads.insert(heads.end(), {"LOCAL START", "LOCAL", "REMOTE"});
    Table table(std::move(heads));
    boost::json::array rows;
    for (const auto& partition : topic.partitions) {
        const Result<Extent>& range = ranges.at({name, partition.id});
        if (!range) {
            unknown += (cause ? ", " : "") + std::to_string(partition.id.value);
            cause = range.error();
        }
        std::vector<std::string> cells = described_partition_cells(partition, range);
        boost::json::object row = described_partition_json(partition, range);
        const auto sizes = tiered.find({name, partition.id});
        if (is_tiered)
            add_tiered_sizes(sizes == tiered.end() ? nullptr : &sizes->second, cells, row);
        table.row(std::move(cells));
        rows.push_back(std::move(row));
    }
    boost::json::object changed;
    std::string config_lines;
    for (const auto& [key, entry] : configs) {
        if (entry.is_default && !session.context.invocation.enabled("all")) continue;
        changed[key] = entry.value.value_or("");
        config_lines += "  " + key + "=" + printable(entry.value.value_or("")) + "\n";
    }
    if (session.context.invocation.json()) {
        described.push_back(boost::json::object{
            {"cluster", session.name},
            {"topic", name},
            {"id", topic.id.to_string()},
            {"partitions", std::move(rows)},
            {"configs", std::move(changed)}
        });
    } else {
        print(name + "  id " + topic.id.to_string() + "  in " + session.name + "\n" + table.text());
        if (!config_lines.empty()) print("configs\n" + config_lines);
    }
    if (cause)
        co_return fail(
            cause->code(),
            "the offsets of partition(s) " + unknown + " are unknown; see sealane status"
        );
    co_return Status{};
}

// The JSON of a single name is that topic's object, and that of anything else is a list.
Task<Result<ExitCode>> describe_named_topics(ClusterSession& session) {
    const Invocation& invocation = session.context.invocation;
    SEALANE_CO_TRY(const auto names, co_await named_topics(session));
    const bool is_single =
        invocation.arguments.size() == 1 && !is_topic_pattern(invocation.arguments.front());
    boost::json::array described;
    Status status{};
    for (const std::string& name : names) {
        if (!invocation.json() && name != names.front()) print("\n");
        SEALANE_CO_TRY(session.deadline, command_deadline(session.context));
        status = co_await show_topic_details(session, name, described);
        if (!status && !is_single) status = fail(status.error().in(name));
        if (!status) break;
    }
    if (is_single && !described.empty()) print_json(described.front());
    if (!is_single && invocation.json())
        print_json(boost::json::object{{"cluster", session.name}, {"topics", std::move(described)}}
        );
    SEALANE_CO_CHECK(status);
    co_return ExitCode::kOk;
}

CommandSpec consume_command() {
    return {
        .words = "topic consume",
        .arguments = "TOPIC ...",
        .summary = "Print the records of topics",
        .details =
            "sealane topic consume orders --last=10\n"
            "It starts at the beginning by default. Without --exit, --until or --last, it waits "
            "for "
            "new records.\n"
            "--offset also takes -5 (before each partition's end), +5 (after its start), "
            "@UNIX_TIME, @-1h (an hour\n"
            "ago) and FROM:UNTIL. With --group, the command joins that consumer group, "
            "resumes from its offsets\n"
            "and commits what it prints; --offset then says where it starts if the group "
            "has no offset.\n"
            "With --share, it joins a share group and accepts all that it prints, so use --count "
            "instead of head.\n"
            "--exit then waits for other members, and fails after --timeout without progress.\n"
            "--template knows %t topic, %p partition, %o offset, %k key, %v or %s value, "
            "%K and %V their lengths,\n"
            "%h headers, and %d or %T timestamp. With --output=json, each record is one "
            "line of JSON.\n"
            "A pattern such as 'orders.*' stands for the topics that match it at the start.\n"
            "--decode and --registry read Avro, Protobuf and JSON Schema. With --output=json, they "
            "add key_decoded\n"
            "and value_decoded. A record that cannot be decoded is printed as it is, and the "
            "command fails at its end.",
        .flags = with_access(
            {"partition",
             "offset",
             "from-beginning",
             "until",
             "last",
             "group",
             "share",
             "isolation",
             "count",
             "exit",
             "key-separator",
             "template",
             "tombstone",
             "origin",
             "decode",
             "registry",
             "registry-user",
             "registry-secret-file",
             "registry-ca"}
        ),
        .arguments_min = 1,
        .arguments_max = kTopicArgumentsMax,
        .body = [](CommandContext context) { return with_cluster(context, consume_records); }
    };
}

}  // namespace

std::vector<CommandSpec> topic_commands() {
    const auto on_cluster = [](const ClusterBody& body) {
        return [body](CommandContext context) { return with_cluster(context, body); };
    };
    return {
        {.words = "topic create",
         .arguments = "TOPIC ...",
         .summary = "Create topics",
         .details = "",
         .flags = with_access({"partitions", "replication-factor", "config", "if-not-exists"}),
         .arguments_min = 1,
         .arguments_max = kTopicArgumentsMax,
         .body = on_cluster(create)},
        {.words = "topic list",
         .arguments = "[PATTERN ...]",
         .summary = "List topics with their partitions and offsets",
         .details =
             "OFFSETS is the distance from the start to the end of the logs. It exceeds the "
             "number of records if\n"
             "the topic is compacted, has transactions, or is the target of an aggregate link.\n"
             "--config=NAME or --config=NAME=VALUE lists only the topics that override that "
             "setting.",
         .flags = with_access({"config"}),
         .arguments_max = kTopicArgumentsMax,
         .body = on_cluster(list_topics)},
        {.words = "topic describe",
         .arguments = "TOPIC ...",
         .summary = "Show a topic's partitions, offsets and configs",
         .details = "",
         .flags = with_access({"all"}),
         .arguments_min = 1,
         .arguments_max = kTopicArgumentsMax,
         .body = on_cluster(describe_named_topics)},
        {.words = "topic produce",
         .arguments = "TOPIC",
         .summary = "Write lines of a file or of standard input as records",
         .details = "echo paid | sealane topic produce orders --key=1017 --header=source=shop\n"
                    "--input=json keeps each record's key, value and headers. The record gets a "
                    "new timestamp, and its key\n"
                    "or --partition chooses the partition.\n"
                    "With a schema, each value is JSON and is written as Avro. A field that is "
                    "left out gets its default.",
         .flags = with_access(
             {"file",
              "input",
              "key",
              "key-separator",
              "header",
              "tombstone",
              "partition",
              "partitioner",
              "compression",
              "acks",
              "schema",
              "schema-id",
              "schema-key-id",
              "registry",
              "registry-user",
              "registry-secret-file",
              "registry-ca"}
         ),
         .arguments_min = 1,
         .arguments_max = 1,
         .body = on_cluster(produce_records)},
        consume_command(),
        origins_command(),
    };
}

}  // namespace sealane::topology
