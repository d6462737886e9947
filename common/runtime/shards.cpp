#include "common/runtime/shards.hpp"

namespace sealane::runtime {

void Shards::collect(MetricSink& sink) const {
    using Seconds = std::chrono::duration<double>;
    sink.gauge("sealane_shards_in_use", "Event loops that share the work.", count());
    for (ShardId shard = 0; shard < count(); ++shard) {
        sink.counter(
            "sealane_shard_cpu_seconds_total",
            "CPU time of each shard's thread.",
            Seconds(cpu_time(shard)).count(),
            {{"shard", std::to_string(shard)}}
        );
    }
    sink.counter(
        "sealane_shards_paused_seconds_total",
        "Time in which all shards paused for work that concerns the whole process.",
        Seconds(paused_time()).count()
    );
}

}  // namespace sealane::runtime
