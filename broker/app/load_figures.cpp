#include "broker/app/load_figures.hpp"

#include "common/runtime/shards.hpp"

#include <fstream>
#include <numeric>

namespace sealane::broker {
namespace {

std::vector<double> cpu_seconds_of_shards(runtime::World& world) {
    struct Reader final : runtime::MetricSink {
        void counter(std::string_view name, std::string_view, double value, runtime::MetricLabels)
            override {
            if (name == "sealane_shard_cpu_seconds_total") seconds.push_back(value);
        }
        void gauge(std::string_view, std::string_view, double, runtime::MetricLabels) override {}
        std::vector<double> seconds;
    } reader;
    world.shards().collect(reader);
    return std::move(reader.seconds);
}

}  // namespace

LoadFigures::LoadFigures(runtime::World& world)
    : world_(world), measured_at_(world.now()), cpu_seconds_(cpu_seconds_of_shards(world)) {}

void LoadFigures::refresh() {
    const double elapsed = std::chrono::duration<double>(world_.now() - measured_at_).count();
    // Two scrapers in quick succession would measure only each other.
    if (elapsed <= (idle_.empty() ? 0 : 1)) return;
    measured_at_ = world_.now();
    std::vector<double> before = std::exchange(cpu_seconds_, cpu_seconds_of_shards(world_));
    before.resize(cpu_seconds_.size());
    idle_.clear();
    for (std::size_t shard = 0; shard < before.size(); ++shard)
        idle_.push_back(std::clamp(1 - (cpu_seconds_[shard] - before[shard]) / elapsed, 0.0, 1.0));
}

void LoadFigures::collect(runtime::MetricSink& sink) const {
    if (!idle_.empty()) {
        sink.gauge(
            "kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent",
            "Idle share of the busiest shard, from 0 to 1",
            std::ranges::min(idle_)
        );
        sink.gauge(
            "kafka_network_socketserver_networkprocessoravgidle_percent",
            "Mean idle share of all shards, from 0 to 1",
            std::reduce(idle_.begin(), idle_.end()) / static_cast<double>(idle_.size())
        );
    }
    // The file is missing if the kernel does not account for I/O.
    std::ifstream counters("/proc/self/io");
    std::string name;
    for (double bytes = 0; counters >> name >> bytes;) {
        if (name == "read_bytes:")
            sink.gauge(
                "kafka_server_kafkaserver_linux_disk_read_bytes", "Bytes read from disks", bytes
            );
        if (name == "write_bytes:")
            sink.gauge(
                "kafka_server_kafkaserver_linux_disk_write_bytes", "Bytes written to disks", bytes
            );
    }
}

}  // namespace sealane::broker
