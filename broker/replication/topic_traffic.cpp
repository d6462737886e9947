#include "broker/replication/topic_traffic.hpp"

namespace sealane::broker {

std::map<std::string_view, TopicTotals> totals_by_topic(const PartitionTable& table) {
    std::map<std::string_view, TopicTotals> topics;
    for (const auto& [id, partition] : table.all()) {
        if (partition->closed()) continue;
        TopicTotals& sum = topics[partition->id().topic];
        const PartitionTraffic& one = partition->traffic();
        sum.traffic.records_in += one.records_in;
        sum.traffic.bytes_in += one.bytes_in;
        sum.traffic.bytes_out += one.bytes_out;
        sum.bytes += partition->log().size_bytes();
    }
    return topics;
}

void TopicTraffic::collect(runtime::MetricSink& sink) const {
    for (const auto& [topic, sum] : totals_by_topic(table_)) {
        const std::pair<std::string_view, std::string> label{"topic", std::string(topic)};
        const auto counter = [&](std::string_view name, std::string_view help, auto value) {
            sink.counter(name, help, static_cast<double>(value), {label});
        };
        counter("sealane_topic_records_in_total", "Written here.", sum.traffic.records_in);
        counter("sealane_topic_bytes_in_total", "Written here.", sum.traffic.bytes_in);
        counter(
            "sealane_topic_bytes_out_total", "Read by consumers.", sum.traffic.bytes_out.load()
        );
        sink.gauge("sealane_topic_bytes", "On disk.", static_cast<double>(sum.bytes), {label});
    }
}

}  // namespace sealane::broker
