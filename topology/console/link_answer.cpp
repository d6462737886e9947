#include "topology/console/link_answer.hpp"

#include "topology/base/response_timeout.hpp"
#include "topology/deploy/certificates/certificate_ends.hpp"
#include "topology/judge/mirror_findings.hpp"
#include "topology/links/mirror_page.hpp"
#include "topology/links/mirror_word.hpp"
#include "topology/links/surveyor.hpp"

#include <algorithm>
#include <set>

namespace sealane::topology {
namespace {

namespace json = boost::json;
using runtime::Task;

constexpr ResponseTimeout kPatience{3s};
constexpr std::size_t kPartitionsShown = 200;

json::array samples_of(const LagHistory& history) {
    json::array samples;
    for (const LagSample& one : history.samples())
        samples.push_back(
            json::array{one.at_ms, number_or_null(one.records), number_or_null(one.ms)}
        );
    return samples;
}

json::object partition_row(const LinkPartitionStatus& partition) {
    return {
        {"topic", partition.source.topic},
        {"partition", partition.source.partition.value},
        {"source_end", partition.source_end.value},
        {"next", partition.next.value},
        {"lag", std::max<std::int64_t>(0, partition.lag())},
        {"lag_ms", nullptr},
        {"cause", ""}
    };
}

using Rows = std::map<TopicPartition, json::object>;

// What the mirror knows beside: how old the lag is, and why a partition stands still.
void add_word(const json::object& entry, Rows& rows) {
    const json::value* partitions = entry.if_contains("partitions");
    if (partitions == nullptr || !partitions->is_array()) return;
    for (const json::value& value : partitions->get_array()) {
        const json::object* one = value.if_object();
        if (one == nullptr) continue;
        const auto index = static_cast<std::int32_t>(number_of(*one, "partition").value_or(-1));
        const auto row = rows.find({text_of(*one, "topic"), PartitionId(index)});
        if (row == rows.end()) continue;
        row->second["lag_ms"] = number_or_null(number_of(*one, "lag_ms"));
        const std::string cause = text_of(*one, "cause");
        const std::string detail = text_of(*one, "detail");
        const std::string trouble = text_of(*one, "trouble");
        if (cause != "NONE" && !cause.empty())
            row->second["cause"] = cause + (detail.empty() ? "" : ": " + detail);
        if (cause == "NONE" && !trouble.empty()) row->second["cause"] = trouble;
    }
}

Task<Rows> partition_rows(ConsoleState& state, const Link& link) {
    Rows rows;
    const LinkStatus* status = state.link(link.name.value);
    const std::string target = status != nullptr ? status->to : link.to.value;
    if (status != nullptr)
        for (const LinkPartitionStatus& partition : status->partitions)
            rows.emplace(partition.source, partition_row(partition));
    runtime::World& world = state.context().world;
    const auto entry = co_await ask_leading_mirror(
        world,
        addresses_in(state.mirrors(), state.topology().domain_of(target)),
        link.name.value,
        target,
        world.now() + kPatience
    );
    if (entry) add_word(*entry, rows);
    co_return rows;
}

// Those that stand still first, then the furthest behind.
json::array worst_of(Rows rows) {
    json::array all;
    for (auto& [partition, row] : rows) all.push_back(std::move(row));
    const auto key = [](const json::object& row) {
        return std::pair(row.at("cause").as_string().empty(), -row.at("lag").as_int64());
    };
    return first_by(key, std::move(all), kPartitionsShown);
}

// Of the domains at both ends, as far as their files are here.
json::object certificates_of(const ConsoleState& state, const Link& link) {
    std::set<std::string, std::less<>> domains;
    const Topology& topology = state.topology();
    for (const std::string& cluster : clusters_of_link(link))
        domains.emplace(topology.domain_of(cluster));
    const auto ends = certificate_ends(topology, state.context().world.wall());
    json::object answer{{"certificates", json::array()}};
    if (!ends) answer["certificates_trouble"] = ends.error().to_string();
    if (!ends) return answer;
    json::array& rows = answer["certificates"].as_array();
    for (const CertificateEnd& one : *ends)
        if (domains.contains(one.domain))
            rows.push_back(json::object{
                {"domain", one.domain}, {"file", one.file}, {"days", one.days}, {"ends", one.at}
            });
    return answer;
}

}  // namespace

Task<Result<json::object>> answer_link(ConsoleState& state, telemetry::HttpRequest request) {
    const std::string name = request.parameter("name");
    const Link* link = state.topology().find_link(name);
    if (link == nullptr) co_return fail(ErrorCode::kNotFound, "the topology has no link " + name);
    Rows partitions = co_await partition_rows(state, *link);
    json::object answer = certificates_of(state, *link);
    answer["link"] = *state.board().row("links", name);
    answer["rto_ms"] = ms_or_null(link->objectives.rto);
    answer["partitions_total"] = partitions.size();
    answer["partitions"] = worst_of(std::move(partitions));
    answer["events"] = state.board().events_of("links", name);
    answer["changed_by"] = "";
    answer["changed_at_ms"] = nullptr;
    if (const LagHistory* history = state.history(name)) answer["history"] = samples_of(*history);
    const LinkStatus* status = state.link(name);
    if (status != nullptr && !status->changed_by.empty()) {
        answer["changed_by"] = status->changed_by;
        answer["changed_at_ms"] = status->changed_at.ms;
    }
    if (status != nullptr && status->mirrors) answer["mirrors"] = mirrors_text(*status->mirrors);
    co_return answer;
}

json::object history_json(const ConsoleState& state) {
    json::object all;
    for (const Link& link : state.topology().links)
        if (const LagHistory* history = state.history(link.name.value))
            all[link.name.value] = samples_of(*history);
    return all;
}

}  // namespace sealane::topology
