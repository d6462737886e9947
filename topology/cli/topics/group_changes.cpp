// sealane group reset, delete-offsets.

#include "common/base/printable.hpp"
#include "common/client/admin.hpp"
#include "common/client/group_kinds.hpp"
#include "common/config/text_file.hpp"
#include "topology/base/suggested_command.hpp"
#include "topology/cli/cluster_session.hpp"
#include "topology/cli/commands.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/question.hpp"
#include "topology/cli/topics/offset_choice.hpp"
#include "topology/deploy/short_list.hpp"

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/parse.hpp>

#include <variant>

namespace sealane::topology {
namespace {

using runtime::Task;

struct FoundGroup {
    client::GroupKind kind = client::GroupKind::kConsumer;
    std::size_t members = 0;
    client::GroupOffsets offsets = {};

    [[nodiscard]] bool is_share_group() const { return kind == client::GroupKind::kShare; }
};

// An absent group counts as an empty consumer group.
Task<Result<FoundGroup>> find_group(ClusterSession& session, std::string group) {
    client::Admin admin(session.cluster);
    const auto described = co_await admin.describe_group(group, session.deadline);
    if (!described && described.error().code() != ErrorCode::kGroupIdNotFound)
        co_return fail(described.error());
    FoundGroup found;
    if (described) found = {client::kind_of_described(*described), described->members.size()};
    SEALANE_CO_TRY(
        found.offsets,
        co_await client::fetch_offsets_of(session.cluster, group, found.kind, session.deadline)
    );
    co_return found;
}

// Members would commit where they are and undo what is set.
Status check_empty(const std::string& group, const FoundGroup& found) {
    if (found.members == 0) return {};
    return fail(
        ErrorCode::kNonEmptyGroup,
        "group " + printable(group) + " has " + std::to_string(found.members) +
            " member(s), which would keep their current positions: stop them first"
    );
}

// What the group has read, or the topics that were named: of a new group, all partitions.
Task<Result<std::vector<TopicPartition>>> chosen_partitions(
    ClusterSession& session, const std::string& group, const PartitionOffsets& committed
) {
    const Invocation& invocation = session.context.invocation;
    const std::vector<std::string> topics = invocation.list("topic");
    std::vector<TopicPartition> chosen;
    for (const std::string& topic : topics) {
        SEALANE_CO_TRY(const auto found, co_await session.cluster.topic(topic, session.deadline));
        for (const auto& partition : found.partitions) chosen.push_back({topic, partition.id});
    }
    if (topics.empty() && invocation.has("topic"))
        note("warning: --topic is empty, so every topic of the group is chosen");
    if (topics.empty())
        for (const auto& [partition, offset] : committed) chosen.push_back(partition);
    std::erase_if(chosen, [&invocation](const TopicPartition& partition) {
        return !is_chosen_partition(invocation, partition.partition);
    });
    if (chosen.empty())
        co_return fail(
            ErrorCode::kInvalidRequest,
            "group " + printable(group) +
                " has no committed offsets there; name its topics: --topic=TOPIC"
        );
    co_return chosen;
}

std::string plan_of(const PartitionOffsets& now, const PartitionOffsets& then) {
    Table table({"TOPIC", "PARTITION", "NOW", "THEN"});
    for (const auto& [partition, offset] : then) {
        const auto at = now.find(partition);
        table.row(
            {partition.topic,
             std::to_string(partition.partition.value),
             at == now.end() ? "-" : count_text(at->second.value),
             count_text(offset.value)}
        );
    }
    return table.text();
}

boost::json::array reset_offsets_json(const PartitionOffsets& now, const PartitionOffsets& then) {
    boost::json::array rows;
    for (const auto& [partition, offset] : then) {
        const auto at = now.find(partition);
        rows.push_back(boost::json::object{
            {"topic", partition.topic},
            {"partition", partition.partition.value},
            {"previous",
             at == now.end() ? boost::json::value() : boost::json::value(at->second.value)},
            {"committed", offset.value}
        });
    }
    return rows;
}

struct OffsetsOfGroup {
    std::string name;
};
// A place in the log, a distance from the committed offset, another group's offsets, or saved ones.
using ResetTarget = std::variant<OffsetChoice, std::int64_t, OffsetsOfGroup, PartitionOffsets>;

Result<PartitionOffsets> read_saved_offsets(const std::string& file) {
    constexpr std::size_t kLargestOffsetsFile = 8U << 20U;
    SEALANE_TRY(const std::string text, config::read_text_file(file, kLargestOffsetsFile));
    const Error wrong(
        ErrorCode::kBadConfig,
        file + " is not the output of `sealane group describe GROUP --output=json`"
    );
    boost::system::error_code broken;
    boost::json::value saved = boost::json::parse(text, broken);
    auto* const rows = saved.is_object() ? saved.get_object()["offsets"].if_array() : nullptr;
    if (rows == nullptr) return fail(wrong);
    PartitionOffsets offsets;
    for (boost::json::value& value : *rows) {
        if (!value.is_object()) return fail(wrong);
        boost::json::object& row = value.get_object();
        const auto number = [&row](const char* key) {
            return row[key].is_int64() ? row[key].get_int64() : -1;
        };
        const std::int64_t index = number("partition");
        const Offset committed(number("committed"));
        if (!row["topic"].is_string() || index < 0 || index > INT32_MAX || committed.value < 0)
            return fail(wrong);
        offsets[{
            std::string(row["topic"].get_string()), PartitionId(static_cast<std::int32_t>(index))
        }] = committed;
    }
    return offsets;
}

Result<ResetTarget> reset_target(const CommandContext& context) {
    const Invocation& invocation = context.invocation;
    if (invocation.has("shift-by")) {
        if (invocation.has("offset"))
            return fail(ErrorCode::kBadConfig, "--shift-by cannot be combined with --offset");
        const std::string text = invocation.text("shift-by");
        const auto shift = config::parse_int(text.substr(text.starts_with('+') ? 1 : 0));
        if (!shift)
            return fail(
                ErrorCode::kBadConfig, "--shift-by is a number such as 1 or -10, not '" + text + "'"
            );
        return ResetTarget(*shift);
    }
    const std::string offset = invocation.text("offset");
    if (!invocation.has("offset"))
        return fail(
            ErrorCode::kBadConfig,
            "name the new offset, as in: " + invocation.command_line("--offset=" + offset)
        );
    if (constexpr std::string_view kFileTag = "file:"; offset.starts_with(kFileTag)) {
        SEALANE_TRY(PartitionOffsets saved, read_saved_offsets(offset.substr(kFileTag.size())));
        return ResetTarget(std::move(saved));
    }
    if (constexpr std::string_view kGroupTag = "group:"; offset.starts_with(kGroupTag)) {
        const std::string name = offset.substr(kGroupTag.size());
        const std::string prefix = pair_prefix(invocation);
        return ResetTarget(OffsetsOfGroup{name.starts_with(prefix) ? name : prefix + name});
    }
    SEALANE_TRY(const OffsetChoice choice, parse_offset_choice(offset, context.world.wall()));
    if (choice.shift != 0)
        note(
            "--offset=" + offset + " counts from the " + (choice.shift > 0 ? "beginning" : "end") +
            " of each partition; --shift-by counts from the group's offset"
        );
    return ResetTarget(choice);
}

// Keeps the offsets that --topic and --partition choose.
Result<PartitionOffsets> chosen_offsets(
    const Invocation& invocation, const PartitionOffsets& all, const std::string& owner
) {
    const std::vector<std::string> topics = invocation.list("topic");
    PartitionOffsets offsets;
    std::set<std::string> missing(topics.begin(), topics.end());
    for (const auto& [id, offset] : all) {
        if ((!topics.empty() && std::ranges::count(topics, id.topic) == 0) ||
            !is_chosen_partition(invocation, id.partition))
            continue;
        offsets.emplace(id, offset);
        missing.erase(id.topic);
    }
    if (!offsets.empty() && missing.empty()) return offsets;
    return fail(
        ErrorCode::kInvalidRequest,
        owner + " has no offsets to copy" + (missing.empty() ? "" : " in " + *missing.begin()) +
            "; nothing was changed"
    );
}

Task<Result<PartitionOffsets>> offsets_to_copy(ClusterSession& session, std::string group) {
    SEALANE_CO_TRY(const FoundGroup found, co_await find_group(session, group));
    PartitionOffsets all;
    for (const auto& [id, offset] : found.offsets) all.emplace(id, offset.offset);
    co_return chosen_offsets(session.context.invocation, all, "group " + printable(group));
}

// A consumer whose offset is outside the log may jump to its end, and skip records.
Task<Result<PartitionOffsets>> offsets_to_restore(ClusterSession& session, PartitionOffsets saved) {
    SEALANE_CO_TRY(auto offsets, chosen_offsets(session.context.invocation, saved, "the file"));
    std::vector<TopicPartition> partitions;
    for (const auto& [id, offset] : offsets) partitions.push_back(id);
    SEALANE_CO_TRY(const auto starts, co_await find_offsets(session, partitions, {}));
    SEALANE_CO_TRY(
        const auto ends, co_await find_offsets(session, partitions, {client::StartAt::latest()})
    );
    for (auto& [id, offset] : offsets) {
        if (offset > ends.at(id))
            co_return fail(
                ErrorCode::kOffsetOutOfRange,
                id.to_string() +
                    " ends before its saved offset, so the file belongs to another cluster or an "
                    "earlier topic; nothing was changed"
            );
        if (offset >= starts.at(id)) continue;
        note(
            "warning: the saved offset of " + id.to_string() +
            " has expired, so the group resumes at the log's start"
        );
        offset = starts.at(id);
    }
    co_return offsets;
}

// Without --topic, a reset sets only the partitions that have an offset, as Kafka's tool does.
Task<void> warn_of_omitted_partitions(ClusterSession& session, std::vector<TopicPartition> chosen) {
    if (session.context.invocation.has("partition")) co_return;
    std::set<TopicPartition> partitions(chosen.begin(), chosen.end());
    std::set<std::string> omitted;
    for (const TopicPartition& other : co_await other_partitions(session, std::move(partitions)))
        omitted.insert(other.to_string());
    if (omitted.empty()) co_return;
    std::set<std::string> topics;
    for (const TopicPartition& partition : chosen) topics.insert(partition.topic);
    CommandFlags flags;
    for (const std::string& topic : topics) flags.push_back({"topic", topic});
    note(
        "warning: the group has no offset in " + short_list(omitted) +
        ", so its consumers decide where they start there. To set all partitions, add " +
        flags_text(flags)
    );
}

Task<Result<PartitionOffsets>> offsets_after_reset(
    ClusterSession& session,
    const std::string& group,
    const PartitionOffsets& now,
    ResetTarget target
) {
    if (const auto* const other = std::get_if<OffsetsOfGroup>(&target))
        co_return co_await offsets_to_copy(session, other->name);
    if (const auto* const saved = std::get_if<PartitionOffsets>(&target))
        co_return co_await offsets_to_restore(session, *saved);
    SEALANE_CO_TRY(const auto partitions, co_await chosen_partitions(session, group, now));
    if (const auto* const choice = std::get_if<OffsetChoice>(&target)) {
        co_await warn_of_omitted_partitions(session, partitions);
        co_return co_await find_offsets(session, partitions, *choice);
    }
    for (const TopicPartition& partition : partitions)
        if (!now.contains(partition))
            co_return fail(
                ErrorCode::kInvalidRequest,
                "the group has no offset to shift in " + partition.to_string() +
                    ", so nothing was changed; choose partitions with --partition, or use --offset"
            );
    SEALANE_CO_TRY(const auto starts, co_await find_offsets(session, partitions, {}));
    SEALANE_CO_TRY(
        const auto ends, co_await find_offsets(session, partitions, {client::StartAt::latest()})
    );
    PartitionOffsets then;
    for (const auto& [partition, end] : ends)
        then[partition] = shifted_within(
            now.at(partition), std::get<std::int64_t>(target), starts.at(partition), end
        );
    co_return then;
}

// A new group is a share group with --share, or as the copy of one.
Task<Result<client::GroupKind>> kind_after_reset(
    ClusterSession& session, const FoundGroup& found, const ResetTarget& target
) {
    if (session.context.invocation.enabled("share")) co_return client::GroupKind::kShare;
    const auto* const other = std::get_if<OffsetsOfGroup>(&target);
    if (other == nullptr || !found.offsets.empty()) co_return found.kind;
    SEALANE_CO_TRY(const FoundGroup copied, co_await find_group(session, other->name));
    co_return copied.is_share_group() ? copied.kind : found.kind;
}

Task<Result<ExitCode>> reset(ClusterSession& session) {
    const Invocation& invocation = session.context.invocation;
    const std::string& group = invocation.arguments.front();
    SEALANE_CO_TRY(const ResetTarget wanted, reset_target(session.context));
    SEALANE_CO_TRY(const FoundGroup found, co_await find_group(session, group));
    SEALANE_CO_CHECK(check_empty(group, found));
    PartitionOffsets now;
    for (const auto& [partition, offset] : found.offsets) now.emplace(partition, offset.offset);
    SEALANE_CO_TRY(
        const PartitionOffsets then, co_await offsets_after_reset(session, group, now, wanted)
    );
    SEALANE_CO_TRY(const auto kind, co_await kind_after_reset(session, found, wanted));
    print(plan_of(now, then));
    if (kind == client::GroupKind::kConsumer && now.empty())
        note(printable(group) + " will be a consumer group; for a share group, add --share");
    if (invocation.enabled("dry-run")) {
        note("nothing was changed, because this is a dry run");
    } else {
        const auto no = co_await confirm(
            session.context, "Group " + printable(group) + " will resume from these offsets."
        );
        if (no) co_return *no;
        std::map<TopicPartition, client::CommittedOffset> offsets;
        for (const auto& [partition, offset] : then) offsets[partition].offset = offset;
        SEALANE_CO_TRY(const Instant limit, command_deadline(session.context));
        SEALANE_CO_CHECK(
            co_await client::set_group_offsets(session.cluster, group, kind, offsets, limit)
        );
        note("group " + printable(group) + " in " + session.name + " is set");
    }
    if (invocation.json())
        print_json(boost::json::object{
            {"cluster", session.name},
            {"group", group},
            {"dry_run", invocation.enabled("dry-run")},
            {"offsets", reset_offsets_json(now, then)}
        });
    co_return ExitCode::kOk;
}

Task<Result<ExitCode>> delete_offsets(ClusterSession& session) {
    const Invocation& invocation = session.context.invocation;
    const std::string& group = invocation.arguments.front();
    const std::vector<std::string> topics = invocation.list("topic");
    if (topics.empty()) co_return fail(ErrorCode::kBadConfig, "name the topics with --topic=TOPIC");
    SEALANE_CO_TRY(const FoundGroup found, co_await find_group(session, group));
    const bool is_share_group = found.is_share_group();
    if (is_share_group && invocation.has("partition"))
        co_return fail(
            ErrorCode::kBadConfig,
            "a share group loses the offsets of whole topics, so leave out --partition"
        );
    std::vector<TopicPartition> chosen;
    Table table({"TOPIC", "PARTITION", "COMMITTED"});
    for (const auto& [id, offset] : found.offsets) {
        if (std::ranges::count(topics, id.topic) == 0 ||
            !is_chosen_partition(invocation, id.partition))
            continue;
        chosen.push_back(id);
        table.row({id.topic, std::to_string(id.partition.value), count_text(offset.offset.value)});
    }
    for (const std::string& topic : topics)
        if (std::ranges::count(chosen, topic, &TopicPartition::topic) == 0)
            co_return fail(
                ErrorCode::kInvalidRequest,
                "group " + printable(group) + " has no such offsets in " + topic +
                    "; nothing was deleted"
            );
    print(table.text());
    if (const auto no = co_await confirm(
            session.context,
            std::string("Without these offsets, consumers start where ") +
                (is_share_group ? "share." : "") + "auto.offset.reset says."
        ))
        co_return *no;
    SEALANE_CO_TRY(const Instant limit, command_deadline(session.context));
    client::Admin admin(session.cluster);
    SEALANE_CO_CHECK(co_await (
        is_share_group ? client::delete_start_offsets(session.cluster, group, topics, limit)
                       : admin.delete_group_offsets(group, chosen, limit)
    ));
    note(
        count_text(std::ssize(chosen)) + " offset(s) of group " + printable(group) +
        " deleted in " + session.name
    );
    co_return ExitCode::kOk;
}

}  // namespace

std::vector<CommandSpec> group_changes() {
    return {
        {.words = "group reset",
         .arguments = "GROUP",
         .summary = "Reset the offsets of a consumer group or share group",
         .details =
             "Shows the group's current and new offsets, and asks for confirmation. The "
             "group must have no\n"
             "members. --offset or --shift-by is required. --offset=group:NAME copies the "
             "offsets of that group,\n"
             "and --offset=file:FILE restores the output of `group describe --output=json`.\n"
             "sealane group reset billing --offset=2026-12-01T08:00Z --topic=orders\n"
             "With --cluster, it takes --force to create a group that has the name of a "
             "pair's group.",
         .flags = with_access(
             {"offset", "shift-by", "topic", "partition", "share", "dry-run", "yes", "force"}
         ),
         .arguments_min = 1,
         .arguments_max = 1,
         .body = [](CommandContext context) { return with_cluster(context, reset); }},
        group_config_command(),
        {.words = "group delete-offsets",
         .arguments = "GROUP",
         .summary = "Delete a group's offsets in topics that it no longer reads",
         .details = "",
         .flags = with_access({"topic", "partition", "yes"}),
         .arguments_min = 1,
         .arguments_max = 1,
         .body = [](CommandContext context) { return with_cluster(context, delete_offsets); }},
        group_delete_command(),
    };
}

}  // namespace sealane::topology
