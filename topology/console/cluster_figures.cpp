#include "topology/console/cluster_figures.hpp"

#include "common/runtime/task_group.hpp"
#include "common/telemetry/http.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/demo/admin_addresses.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

namespace json = boost::json;
using runtime::Task;

constexpr ResponseTimeout kFiguresPatience{3s};
constexpr Duration kFresh = 900ms;  // what was measured since serves a second page too
// Rates are of about this time.
constexpr Duration kWindow = 20s;
constexpr Duration kForgotten = 60s;
constexpr std::size_t kLargestPage = 64U << 20U;
constexpr std::size_t kTopicsShown = 50;
constexpr std::size_t kApisShown = 40;
constexpr std::size_t kPartitionsShown = 100;

json::value rate_of(double later, double earlier, Duration span) {
    if (span <= Duration(0)) return nullptr;
    return std::max(0.0, later - earlier) / (static_cast<double>(span.count()) / 1e9);
}

json::array broker_rows(
    const ClusterState& state, const ClusterMeasure& first, const ClusterMeasure& last
) {
    json::array rows;
    const auto loads = broker_loads(state);
    for (const ClusterBroker& broker : state.brokers) {
        const auto load = loads.find(broker.id);
        const BrokerLoad its = load == loads.end() ? BrokerLoad{} : load->second;
        json::object row{
            {"id", broker.id.value},
            {"address", broker.address},
            {"rack", broker.rack},
            {"state", broker.fenced ? "fenced" : "up"},
            {"controller", broker.id == state.controller},
            {"leads", its.leads},
            {"holds", its.holds},
            {"out_of_sync", its.out_of_sync},
            {"used_bytes", nullptr},
            {"free_bytes", nullptr},
            {"memory_bytes", nullptr},
            {"cpu", nullptr}
        };
        if (const auto disk = last.disks.find(broker.id); disk != last.disks.end()) {
            row["used_bytes"] = disk->second.used_bytes;
            if (disk->second.free_bytes >= 0) row["free_bytes"] = disk->second.free_bytes;
        }
        const auto now = last.brokers.find(broker.id);
        const auto then = first.brokers.find(broker.id);
        if (now != last.brokers.end() && now->second.memory_bytes)
            row["memory_bytes"] = *now->second.memory_bytes;
        if (now != last.brokers.end() && then != first.brokers.end() && now->second.cpu_seconds &&
            then->second.cpu_seconds)
            row["cpu"] =
                rate_of(*now->second.cpu_seconds, *then->second.cpu_seconds, last.at - first.at);
        rows.push_back(std::move(row));
    }
    return rows;
}

void add_care(
    const ClusterState& state,
    const std::vector<TopicPartition>& partitions,
    std::string_view why,
    json::array& rows
) {
    for (const TopicPartition& id : partitions) {
        if (rows.size() >= kPartitionsShown) return;
        const ClusterPartition* partition = state.partition(id);
        if (partition == nullptr) continue;
        json::object row = partition_placement(*partition);
        row["why"] = why;
        rows.push_back(std::move(row));
    }
}

// The most frequent first.
json::array api_rows(const ClusterMeasure& first, const ClusterMeasure& last) {
    LatenciesByApi all;
    for (const auto& [id, broker] : last.brokers) {
        const auto before = first.brokers.find(id);
        const bool measured = &first != &last && before != first.brokers.end();
        add(all, measured ? since(before->second.latencies, broker.latencies) : broker.latencies);
    }
    json::array rows;
    for (const auto& [api, counts] : all) {
        if (requests_in(counts) <= 0) continue;
        const auto ms = [&counts](double share) { return *quantile(counts, share) * 1000; };
        rows.push_back(json::object{
            {"api", api},
            {"requests", requests_in(counts)},
            {"per_second", rate_of(requests_in(counts), 0, last.at - first.at)},
            {"p50_ms", ms(0.5)},
            {"p99_ms", ms(0.99)}
        });
    }
    const auto key = [](const json::object& row) { return -row.at("requests").as_double(); };
    return first_by(key, std::move(rows), kApisShown);
}

struct TopicFigures {
    std::int64_t partitions = 0;
    std::int64_t bytes = 0;
    bool bytes_are_known = true;
    double written = 0;
    double read = 0;
    bool internal = false;
};

using Traffic = std::map<std::string, double> ClusterMeasure::Broker::*;

// What was written to a topic, or read from it, between the two. A broker that has started anew
// since counts from there.
double traffic_of(
    const std::string& topic, Traffic way, const ClusterMeasure& first, const ClusterMeasure& last
) {
    double bytes = 0;
    for (const auto& [id, broker] : last.brokers) {
        const auto before = first.brokers.find(id);
        const auto now = (broker.*way).find(topic);
        if (now == (broker.*way).end() || before == first.brokers.end()) continue;
        const auto then = (before->second.*way).find(topic);
        const double had = then == (before->second.*way).end() ? 0 : then->second;
        bytes += now->second >= had ? now->second - had : now->second;
    }
    return bytes;
}

void add_topics(
    const ClusterState& state,
    const std::string& match,
    const ClusterMeasure& first,
    const ClusterMeasure& last,
    json::object& answer
) {
    std::map<std::string, TopicFigures> topics;
    for (const ClusterPartition& partition : state.partitions) {
        if (!partition.id.topic.contains(match)) continue;
        TopicFigures& topic = topics[partition.id.topic];
        ++topic.partitions;
        topic.internal = partition.internal || partition.id.topic.starts_with("__");
        const auto bytes = size_at_leader(last.disks, partition);
        topic.bytes += bytes.value_or(0);
        if (!bytes) topic.bytes_are_known = false;
    }
    for (auto& [name, topic] : topics) {
        topic.written = traffic_of(name, &ClusterMeasure::Broker::written, first, last);
        topic.read = traffic_of(name, &ClusterMeasure::Broker::read, first, last);
    }
    std::vector<const std::pair<const std::string, TopicFigures>*> busiest;
    for (const auto& topic : topics) busiest.push_back(&topic);
    std::ranges::sort(busiest, {}, [](const auto* topic) {
        const TopicFigures& its = topic->second;
        return std::tuple(
            its.internal, -its.written - its.read, -its.bytes, std::string_view(topic->first)
        );
    });
    // Without the brokers' metrics, the rates are unknown.
    const Duration measured = last.brokers.empty() ? Duration(0) : last.at - first.at;
    json::array rows;
    for (const auto* topic : busiest) {
        if (rows.size() == kTopicsShown) break;
        const TopicFigures& figures = topic->second;
        rows.push_back(json::object{
            {"name", topic->first},
            {"internal", figures.internal},
            {"partitions", figures.partitions},
            {"bytes", figures.bytes_are_known ? json::value(figures.bytes) : json::value()},
            {"written_per_second", rate_of(figures.written, 0, measured)},
            {"read_per_second", rate_of(figures.read, 0, measured)}
        });
    }
    answer["topics"] = std::move(rows);
    answer["topics_total"] = topics.size();
}

Task<void> read_metrics(
    runtime::World& world, std::string address, ClusterMeasure::Broker& broker, Instant deadline
) {
    const auto to = runtime::Endpoint::parse(address);
    if (!to) co_return;
    const auto page = co_await telemetry::http_get(world, *to, "/metrics", deadline);
    if (!page || page->status != 200) co_return;
    broker.latencies = request_latencies(page->body);
    broker.cpu_seconds = figure(page->body, "process_cpu_seconds_total");
    broker.memory_bytes = figure(page->body, "process_resident_memory_bytes");
    const auto topics =
        co_await telemetry::http_get(world, *to, "/metrics/topics", deadline, kLargestPage);
    if (!topics || topics->status != 200) co_return;
    broker.written = by_topic(topics->body, "sealane_topic_bytes_in_total");
    broker.read = by_topic(topics->body, "sealane_topic_bytes_out_total");
}

}  // namespace

Task<void> ClusterFigures::measure(std::string cluster, const ClusterState& state) {
    runtime::World& world = state_.context().world;
    const auto client = state_.pool().get(cluster);
    if (!client) co_return;
    ClusterMeasure measure;
    measure.at = world.now();
    const Instant limit = measure.at + kFiguresPatience;
    const auto pages = broker_pages(state_.topology(), cluster, state_.context().home);
    for (const auto& [id, address] : pages) measure.brokers[id];
    runtime::TaskGroup questions(world);
    for (const auto& [id, address] : pages)
        questions.spawn([&world, &measure, id, address, limit] {
            return read_metrics(world, address, measure.brokers[id], limit);
        });
    measure.disks = co_await read_disks(**client, state, limit);
    co_await questions.join();
    std::erase_if(measure.brokers, [](const auto& one) { return one.second.latencies.empty(); });
    Measures& kept = measures_[cluster];
    if (!kept.empty() && measure.at - kept.back().at > kForgotten) kept.clear();
    kept.push_back(std::move(measure));
    while (kept.size() > 2 && kept.back().at - kept[1].at >= kWindow) kept.pop_front();
}

Task<Result<json::object>> ClusterFigures::answer(std::string cluster, std::string match) {
    const SeenCluster* seen = state_.cluster(cluster);
    const json::object* row = state_.board().row("clusters", cluster);
    if (row == nullptr)
        co_return fail(ErrorCode::kNotFound, "the topology has no cluster " + cluster);
    json::object answer{
        {"cluster", *row}, {"events", state_.board().events_of("clusters", cluster)}
    };
    if (seen == nullptr || !seen->answers || !seen->state) co_return answer;
    // A copy: the next look replaces what was seen.
    const ClusterState state = *seen->state;
    const ClusterHealth health = seen->health;
    const Instant now = state_.context().world.now();
    const auto known = measures_.find(cluster);
    const bool fresh = known != measures_.end() && now - known->second.back().at < kFresh;
    if (!fresh) co_await measure(cluster, state);
    const auto found = measures_.find(cluster);
    if (found == measures_.end()) co_return answer;
    const ClusterMeasure& first = found->second.front();
    const ClusterMeasure& last = found->second.back();
    json::array care;
    add_care(state, health.leaderless, "no leader: cannot be read or written", care);
    add_care(state, health.under_min_in_sync, "refuses acks=all: too few in-sync replicas", care);
    add_care(state, health.under_replicated, "a replica is out of sync", care);
    answer["brokers"] = broker_rows(state, first, last);
    answer["care"] = std::move(care);
    answer["care_total"] =
        health.leaderless.size() + health.under_min_in_sync.size() + health.under_replicated.size();
    answer["apis"] = api_rows(first, last);
    answer["measured_ms"] = to_ms(last.at - first.at);
    add_topics(state, match, first, last, answer);
    co_return answer;
}

}  // namespace sealane::topology
