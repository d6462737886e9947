#include "topology/console/groups_answer.hpp"

#include "common/client/admin.hpp"
#include "common/client/consumer_lag.hpp"
#include "common/client/group_kinds.hpp"
#include "common/client/group_membership.hpp"
#include "common/client/groups_committed.hpp"
#include "common/config/pair_logs.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/cluster/group_lag.hpp"
#include "topology/links/link_topics.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

namespace json = boost::json;
using runtime::Task;

constexpr ResponseTimeout kGroupsPatience{8s};
constexpr std::size_t kGroupsShown = 500;
constexpr std::size_t kPartitionsShown = 500;

// Keeps only the offsets of the topic, and only the groups that have some or could not be asked.
void narrow_to_topic(OffsetsByGroup& groups, const std::string& topic) {
    for (auto& [group, offsets] : groups)
        if (offsets)
            std::erase_if(*offsets, [&topic](const auto& one) { return one.first.topic != topic; });
    std::erase_if(groups, [](const auto& one) { return one.second && one.second->empty(); });
}

using DescribedGroup = kafka::DescribeGroupsResponse::DescribedGroup;

// Also fills `owners` with the client ID of the member that each partition is assigned to.
json::array member_rows(
    const DescribedGroup& group, std::map<TopicPartition, std::string>& owners
) {
    json::array rows;
    for (const auto& member : group.members) {
        json::object row{
            {"id", member.member_id},
            {"client", member.client_id},
            {"host", member.client_host},
            {"partitions", nullptr}
        };
        const auto assigned = client::decode_assignment(member.member_assignment);
        if (assigned && client::is_assigned_partitions(group)) {
            row["partitions"] = assigned->size();
            for (const TopicPartition& partition : *assigned) owners[partition] = member.client_id;
        }
        rows.push_back(std::move(row));
    }
    return rows;
}

// The largest numbers first; what is not known comes last.
json::array worst(std::string_view by, json::array rows, std::size_t most) {
    const auto key = [by](const json::object& row) {
        const json::value& value = row.at(by);
        return value.is_int64() ? -value.as_int64() : 1;
    };
    return first_by(key, std::move(rows), most);
}

// `copies` has the target's name for each of `names`.
Task<std::pair<OffsetsByGroup, OffsetsByGroup>> read_both_sides(
    client::ClusterClient& source,
    client::ClusterClient& target,
    std::vector<kafka::ListGroupsResponse::ListedGroup> listed,
    std::vector<std::string> names,
    std::vector<std::string> copies,
    Instant deadline
) {
    client::GroupTypes types = client::types_of_groups(listed);
    for (std::size_t i = 0; i < names.size(); ++i)
        if (types.contains(names[i])) types[copies[i]] = types.at(names[i]);
    const auto unset = client::UnsetStart::kOmit;
    auto here = co_await client::fetch_group_offsets(source, names, types, unset, deadline);
    auto there = co_await client::fetch_group_offsets(target, copies, types, unset, deadline);
    co_return std::pair(std::move(here), std::move(there));
}

}  // namespace

Task<Result<json::object>> answer_groups(ConsoleState& state, telemetry::HttpRequest request) {
    SEALANE_CO_TRY(
        client::ClusterClient* const cluster, state.pool().get(request.parameter("cluster"))
    );
    const Instant deadline = state.context().world.now() + kGroupsPatience;
    client::Admin admin(*cluster);
    SEALANE_CO_TRY(const auto listed, co_await admin.list_groups(deadline));
    std::vector<std::string> names;
    const std::string match = request.parameter("match");
    for (const auto& group : listed)
        if (group.group_id.contains(match)) names.push_back(group.group_id);
    OffsetsByGroup committed = co_await read_group_offsets(*cluster, names, listed, deadline);
    if (const std::string topic = request.parameter("topic"); !topic.empty())
        narrow_to_topic(committed, topic);
    const PartitionLags ends = co_await read_partition_lags(*cluster, committed, deadline);
    json::array rows;
    for (const auto& group : listed) {
        if (!committed.contains(group.group_id)) continue;
        const auto& offsets = committed.at(group.group_id);
        json::object row{
            {"name", group.group_id},
            {"state", group.group_state},
            {"partitions", nullptr},
            {"lag", nullptr}
        };
        if (offsets) row["partitions"] = offsets->size();
        if (offsets) row["lag"] = number_or_null(consumer_lag(ends, *offsets));
        rows.push_back(std::move(row));
    }
    const std::size_t total = rows.size();
    co_return json::object{
        {"groups", worst("lag", std::move(rows), kGroupsShown)}, {"groups_total", total}
    };
}

Task<Result<json::object>> answer_group(ConsoleState& state, telemetry::HttpRequest request) {
    SEALANE_CO_TRY(
        client::ClusterClient* const cluster, state.pool().get(request.parameter("cluster"))
    );
    const std::string name = request.parameter("name");
    const Instant deadline = state.context().world.now() + kGroupsPatience;
    client::Admin admin(*cluster);
    SEALANE_CO_TRY(const auto group, co_await admin.describe_group(name, deadline));
    const OffsetsByGroup committed{
        {name,
         co_await client::fetch_offsets_of(
             *cluster, name, client::kind_of_described(group), deadline
         )}
    };
    const auto& offsets = committed.at(name);
    if (!offsets) co_return fail(offsets.error());
    const PartitionLags ends = co_await read_partition_lags(*cluster, committed, deadline);
    std::map<TopicPartition, std::string> owners;
    json::array members = member_rows(group, owners);
    json::array rows;
    for (const auto& [partition, offset] : *offsets) {
        const auto end = ends.find(partition);
        const bool has_end = end != ends.end() && end->second;
        const auto owner = owners.find(partition);
        rows.push_back(json::object{
            {"topic", partition.topic},
            {"partition", partition.partition.value},
            {"committed", offset.offset.value},
            {"end", has_end ? json::value(end->second->end.value) : json::value()},
            {"lag", number_or_null(consumer_lag(ends, partition, offset.offset))},
            {"client", owner != owners.end() ? json::value(owner->second) : json::value()}
        });
    }
    const std::size_t total = rows.size();
    co_return json::object{
        {"name", name},
        {"state", group.group_state},
        {"lag", number_or_null(consumer_lag(ends, *offsets))},
        {"members", std::move(members)},
        {"offsets", worst("lag", std::move(rows), kPartitionsShown)},
        {"offsets_total", total}
    };
}

Task<Result<json::object>> answer_link_groups(ConsoleState& state, telemetry::HttpRequest request) {
    const Link* link = state.topology().find_link(request.parameter("name"));
    if (link == nullptr) co_return fail(ErrorCode::kNotFound, "the topology has no such link");
    const LinkStatus* status = state.link(link->name.value);
    const std::string from = status != nullptr ? status->from : link->from.value;
    const std::string to = status != nullptr ? status->to : link->to.value;
    SEALANE_CO_TRY(client::ClusterClient* const source, state.pool().get(from));
    SEALANE_CO_TRY(client::ClusterClient* const target, state.pool().get(to));
    const Instant deadline = state.context().world.now() + kGroupsPatience;
    client::Admin admin(*source);
    SEALANE_CO_TRY(const auto listed, co_await admin.list_groups(deadline));
    std::vector<std::string> names;
    std::vector<std::string> copies;
    std::size_t pair_groups = 0;  // they move with the pair's coordinator log, not as offsets
    for (const auto& group : listed) {
        const auto of_pair = config::PairKey::parse(group.group_id);
        const std::string plain(of_pair ? of_pair->key : group.group_id);
        if (of_pair && of_pair->pair == link->pair) {
            ++pair_groups;
        } else if (link->groups.selects(plain)) {
            names.push_back(group.group_id);
            copies.push_back(link->group_prefix + plain);
        }
    }
    const auto [here, there] =
        co_await read_both_sides(*source, *target, listed, names, copies, deadline);
    const bool same_offsets = link->kind == LinkKind::kReplica;
    json::array rows;
    for (std::size_t i = 0; i < names.size(); ++i) {
        const auto& at_source = here.at(names[i]);
        const auto& at_target = there.at(copies[i]);
        if (!at_source || !at_target) continue;
        std::int64_t carried = 0;
        std::int64_t missing = 0;
        std::int64_t again = 0;
        for (const auto& [partition, committed] : *at_source) {
            if (!link->topics.selects(partition.topic)) continue;
            ++carried;
            const auto copy =
                at_target->find({target_topic_of(*link, partition.topic), partition.partition});
            if (copy == at_target->end()) ++missing;
            if (copy != at_target->end() && same_offsets)
                again += std::max<std::int64_t>(0, committed.offset - copy->second.offset);
        }
        if (carried == 0) continue;
        rows.push_back(json::object{
            {"name", names[i]},
            {"at_target", copies[i]},
            {"partitions", carried},
            {"missing", missing},
            {"again", same_offsets ? json::value(again) : json::value()}
        });
    }
    const std::size_t total = rows.size();
    const auto key = [](const json::object& row) {
        const json::value& by = row.at("again");
        return std::pair(-row.at("missing").as_int64(), by.is_int64() ? -by.as_int64() : 0);
    };
    co_return json::object{
        {"groups", first_by(key, std::move(rows), kGroupsShown)},
        {"groups_total", total},
        {"pair_groups", pair_groups}
    };
}

}  // namespace sealane::topology
