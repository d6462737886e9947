// sealane group list, describe.

#include "common/base/printable.hpp"
#include "common/client/admin.hpp"
#include "common/client/consumer_lag.hpp"
#include "common/client/group_kinds.hpp"
#include "common/client/group_membership.hpp"
#include "topology/cli/cluster_session.hpp"
#include "topology/cli/commands.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/topics/offset_choice.hpp"
#include "topology/cli/topics/topic_patterns.hpp"
#include "topology/cluster/group_lag.hpp"

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;

// The list of groups is useful without the lag of a partition that has no leader.
constexpr Duration kGroupLagTimeout = 5s;

Task<Result<ExitCode>> show_groups(ClusterSession& session) {
    const Invocation& invocation = session.context.invocation;
    client::Admin admin(session.cluster);
    SEALANE_CO_TRY(auto groups, co_await admin.list_groups(session.deadline));
    const std::string prefix = pair_prefix(invocation);
    std::erase_if(groups, [&](const auto& group) {
        return !group.group_id.starts_with(prefix) ||
               !passes_globs(invocation.arguments, group.group_id.substr(prefix.size()));
    });
    std::ranges::sort(groups, {}, [](const auto& group) { return group.group_id; });
    const std::vector<std::string> topics = invocation.list("topic");
    const auto is_asked = [&topics](const auto& offset) {
        return passes_globs(topics, offset.first.topic);
    };
    std::vector<std::string> names;
    for (const auto& group : groups) names.push_back(group.group_id);
    const Instant limit = invocation.has("timeout")
                              ? session.deadline
                              : session.context.world.now() + kGroupLagTimeout;
    const OffsetsByGroup committed =
        co_await read_group_offsets(session.cluster, names, groups, limit);
    const PartitionLags ends = co_await read_partition_lags(session.cluster, committed, limit);
    Table table({"GROUP", "STATE", "PROTOCOL", "LAG"});
    boost::json::array rows;
    for (const auto& group : groups) {
        const auto& offsets = committed.at(group.group_id);
        // A group whose offsets are unknown may read the topic too.
        if (!topics.empty() && offsets && std::ranges::none_of(*offsets, is_asked)) continue;
        const auto lag = offsets && !offsets->empty() ? consumer_lag(ends, *offsets) : std::nullopt;
        const std::string name = group.group_id.substr(prefix.size());
        table.row({name, group.group_state, group.protocol_type, lag ? count_text(*lag) : "unknown"}
        );
        rows.push_back(boost::json::object{
            {"group", name},
            {"state", group.group_state},
            {"protocol", group.protocol_type},
            {"lag", lag ? boost::json::value(*lag) : boost::json::value()}
        });
    }
    if (session.context.invocation.json()) {
        print_json(boost::json::object{{"cluster", session.name}, {"groups", std::move(rows)}});
    } else {
        print(table.text());
    }
    co_return ExitCode::kOk;
}

struct GroupPartition {
    std::optional<Offset> committed;
    std::optional<std::size_t> member;  // its owner, by its position in the group's members
    Result<client::PartitionLag> end;
};

struct GroupDetails {
    kafka::DescribeGroupsResponse::DescribedGroup group;
    // All partitions of the topics that are assigned to a member, or have a committed offset.
    std::map<TopicPartition, GroupPartition> partitions;
    std::vector<std::int64_t>
        assigned;  // for each member; those of a share group have partitions in common
};

Task<Result<GroupDetails>> read_group_details(ClusterSession& session, std::string name) {
    client::Admin admin(session.cluster);
    GroupDetails details;
    SEALANE_CO_TRY(details.group, co_await admin.describe_group(name, session.deadline));
    SEALANE_CO_TRY(
        const auto committed,
        co_await client::fetch_offsets_of(
            session.cluster, name, client::kind_of_described(details.group), session.deadline
        )
    );
    client::CommittedOffsets asked;
    for (const auto& [partition, offset] : committed) {
        details.partitions[partition].committed = offset.offset;
        asked[partition] = {offset.offset};
    }
    details.assigned.resize(details.group.members.size());
    for (std::size_t i = 0; i < details.group.members.size(); ++i) {
        const auto assigned = client::decode_assignment(details.group.members[i].member_assignment);
        if (!assigned || !client::is_assigned_partitions(details.group)) continue;
        for (const TopicPartition& partition : *assigned) {
            details.partitions[partition].member = i;
            ++details.assigned[i];
            asked.try_emplace(partition);
        }
    }
    std::set<TopicPartition> known;
    for (const auto& [id, offset] : asked) known.insert(id);
    for (const TopicPartition& other : co_await other_partitions(session, std::move(known)))
        asked.try_emplace(other);
    const auto ends = co_await client::list_lags(session.cluster, asked, session.deadline);
    for (const auto& [id, end] : ends) details.partitions[id].end = end;
    co_return details;
}

std::string group_tables(const GroupDetails& details) {
    const auto& members = details.group.members;
    std::vector<std::string> columns{"TOPIC", "PARTITION", "COMMITTED", "END", "LAG"};
    if (!members.empty()) columns.insert(columns.end(), {"HOST", "MEMBER"});
    Table offsets(columns);
    for (const auto& [id, partition] : details.partitions) {
        const auto& [committed, member, end] = partition;
        std::vector<std::string> cells{
            id.topic,
            std::to_string(id.partition.value),
            committed ? count_text(committed->value) : "-",
            end ? count_text(end->end.value) : end.error().to_string(),
            end && committed ? count_text(end->records.at(*committed)) : "-"
        };
        if (member)
            cells.insert(cells.end(), {members[*member].client_host, members[*member].member_id});
        cells.resize(columns.size(), "-");
        offsets.row(std::move(cells));
    }
    if (members.empty()) return offsets.text();
    Table owners({"MEMBER", "CLIENT ID", "HOST", "PARTITIONS"});
    for (std::size_t i = 0; i < members.size(); ++i)
        owners.row(
            {members[i].member_id,
             members[i].client_id,
             members[i].client_host,
             count_text(details.assigned[i])}
        );
    return offsets.text() + "\n" + owners.text();
}

// Scripts compute with `offsets`, so the partitions without an offset have a list of their own.
void add_group_lists(const GroupDetails& details, boost::json::object& to) {
    boost::json::array offsets;
    boost::json::array uncommitted;
    for (const auto& [id, partition] : details.partitions) {
        const auto& [committed, member, end] = partition;
        boost::json::object row{{"topic", id.topic}, {"partition", id.partition.value}};
        if (committed) row["committed"] = committed->value;
        row["end"] = end ? end->end.value : -1;
        if (committed) row["lag"] = end ? end->records.at(*committed) : -1;
        if (member) row["member"] = details.group.members[*member].member_id;
        (committed ? offsets : uncommitted).push_back(std::move(row));
    }
    boost::json::array members;
    for (const auto& one : details.group.members)
        members.push_back(boost::json::object{
            {"member", one.member_id}, {"client_id", one.client_id}, {"host", one.client_host}
        });
    to["offsets"] = std::move(offsets);
    to["uncommitted"] = std::move(uncommitted);
    to["member_list"] = std::move(members);
}

Task<Result<ExitCode>> show_group(ClusterSession& session) {
    const std::string& name = session.context.invocation.arguments.front();
    SEALANE_CO_TRY(const GroupDetails details, co_await read_group_details(session, name));
    const auto& group = details.group;
    const bool is_share = client::kind_of_described(group) == client::GroupKind::kShare;
    if (session.context.invocation.json()) {
        boost::json::object document{
            {"cluster", session.name},
            {"group", name},
            {"is_share_group", is_share},
            {"state", group.group_state},
            {"members", group.members.size()}
        };
        add_group_lists(details, document);
        print_json(document);
    } else {
        print(
            printable(name) + "  " + group.group_state + ", " +
            std::to_string(group.members.size()) + " member(s) in " + session.name +
            (is_share ? " (share group)\n" : "\n") + group_tables(details)
        );
    }
    co_return ExitCode::kOk;
}

}  // namespace

std::vector<CommandSpec> group_commands() {
    const std::vector<std::string> access = with_access();
    return {
        {.words = "group list",
         .arguments = "[PATTERN ...]",
         .summary = "List consumer groups with their lag",
         .details =
             "LAG is the sum over the partitions in which the group has committed an offset.\n"
             "With --topic, it lists the groups that have an offset in that topic.",
         .flags = with_access({"topic"}),
         .arguments_max = 1000,
         .body = [](CommandContext context) { return with_cluster(context, show_groups); }},
        {.words = "group describe",
         .arguments = "GROUP",
         .summary = "Show a group's members, committed offsets and consumer lag",
         .details = "",
         .flags = access,
         .arguments_min = 1,
         .arguments_max = 1,
         .body = [](CommandContext context) { return with_cluster(context, show_group); }},
    };
}

}  // namespace sealane::topology
