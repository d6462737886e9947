#include "mirror/control/status_json.hpp"

#include "common/link/link_report_json.hpp"
#include "common/link/link_state.hpp"

#include <boost/json.hpp>

namespace sealane::mirror {
namespace {

namespace json = boost::json;

// A lag that is not known is null; what was known last stands beside it, with its age.
void put_lag(json::object& out, const LagStatus& lag) {
    const auto put = [&out](std::string_view name, const std::optional<Lag>& from) {
        const std::string prefix(name);
        out[prefix + "_records"] = from ? json::value(from->records) : json::value(nullptr);
        out[prefix + "_bytes"] = from ? json::value(from->bytes) : json::value(nullptr);
        out[prefix + "_ms"] = from ? json::value(from->ms) : json::value(nullptr);
    };
    put("lag", lag.now);
    put("last_lag", lag.last);
    if (lag.last && !lag.last->is_dated) out["lag_may_be_older"] = true;
    out["last_lag_age_ms"] = lag.now ? 0 : lag.age_ms;
}

// One line for each cause that has stopped partitions. Command lines up to 0.4.0 read it.
json::array stops_of(const LinkStatus& link) {
    std::map<Cause, const PartitionStatus*> first;
    for (const PartitionStatus& one : link.partitions)
        if (one.cause.cause != Cause::kNone) first.emplace(one.cause.cause, &one);
    json::array lines;
    for (const auto& [cause, one] : first)
        lines.emplace_back(
            TopicPartition{one->source_topic, one->partition}.to_string() + " has stopped with " +
            std::string(name_of(cause)) + ": " + one->cause.detail
        );
    return lines;
}

json::object head_of(const LinkStatus& link) {
    json::object out{
        {"link", link.link},
        {"role", link.role},
        {"cluster", link.cluster},
        {"kind", link.kind},
        {"socket", link.socket}
    };
    for (const auto& [key, value] : kafka::report_json(report_of(link))) out[key] = value;
    if (!link.target.empty()) out["target"] = link.target;
    if (link.kind != "backup") out["line_bytes"] = link.line_bytes;
    if (link.role == "consumer") {
        out["sent_bytes"] = link.sent_bytes;
        out["credit_bytes"] = link.credit_bytes;
        return out;
    }
    out["state"] = name_of(link_state_of(link.link_state));
    out["epoch"] = link.link_epoch;
    out["changed_by"] = link.changed.by;
    out["changed_at_ms"] = link.changed.at_ms;
    out["source_cluster_id"] = link.source_cluster_id;
    out["target_cluster_id"] = link.target_cluster_id;
    out["source_heard_ms_ago"] =
        link.source_heard_ms_ago ? json::value(*link.source_heard_ms_ago) : json::value(nullptr);
    if (link.rights.follow)
        out["acls"] =
            json::object{{"carried", link.rights.carried}, {"trouble", link.rights.trouble}};
    put_lag(out, link.lag);
    if (link.kind == "backup") out["partition_count"] = link.partitions.size();
    out["copied_records"] = link.copied_records;
    out["copied_bytes"] = link.copied_bytes;
    out["queued_bytes"] = link.queued_bytes;
    out["gaps"] = link.gaps;
    out["stops"] = stops_of(link);
    return out;
}

json::object partition_of(const PartitionStatus& partition) {
    json::object out{
        {"topic", partition.source_topic},
        {"target_topic", partition.target_topic},
        {"partition", partition.partition.value},
        {"verdict", name_of(partition.verdict)},
        {"cause", name_of(partition.cause.cause)},
        {"detail", partition.cause.detail},
        {"trouble", partition.trouble},
        {"position", partition.position.value},
        {"source_end", partition.source_end.value},
        {"copied_records", partition.copied_records},
        {"copied_bytes", partition.copied_bytes}
    };
    put_lag(out, partition.lag);
    if (partition.source_rate) out["source_records_per_second"] = *partition.source_rate;
    return out;
}

json::object whole(const LinkStatus& link) {
    json::object out = head_of(link);
    json::array topics;
    for (const TopicStatus& topic : link.topics)
        topics.push_back(json::object{
            {"topic", topic.source_topic},
            {"target_topic", topic.target_topic},
            {"cause", name_of(topic.cause.cause)},
            {"detail", topic.cause.detail},
            {"trouble", topic.trouble}
        });
    json::array partitions;
    for (const PartitionStatus& partition : link.partitions)
        partitions.push_back(partition_of(partition));
    json::array groups;
    for (const GroupStatus& group : link.groups)
        groups.push_back(json::object{
            {"group", group.group},
            {"target_group", group.target_group},
            {"offsets_written", group.offsets},
            {"reread_at_most", group.reread},
            {"obstacle", group.obstacle},
            {"trouble", group.trouble}
        });
    out["topics"] = std::move(topics);
    out["partitions"] = std::move(partitions);
    out["groups"] = std::move(groups);
    return out;
}

}  // namespace

std::string status_json(const ProcessStatus& status) {
    json::array links;
    for (const LinkStatus& link : status.links) links.push_back(head_of(link));
    const json::object out{
        {"domain", status.domain}, {"gaps", status.gaps}, {"links", std::move(links)}
    };
    return json::serialize(out) + "\n";
}

std::string links_json(const std::vector<LinkStatus>& links) {
    json::array all;
    for (const LinkStatus& link : links) all.push_back(whole(link));
    return json::serialize(json::object{{"links", std::move(all)}}) + "\n";
}

std::string gaps_json(const std::vector<GapEntry>& gaps) {
    std::string out = "[";
    for (const GapEntry& gap : gaps) out += (out.size() > 1 ? ",\n" : "\n") + to_line(gap);
    return out + "\n]\n";
}

}  // namespace sealane::mirror
