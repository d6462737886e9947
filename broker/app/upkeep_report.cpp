#include "broker/app/upkeep_report.hpp"

#include "broker/log/directory/upkeep.hpp"
#include "common/base/text.hpp"
#include "common/kafka/messages/broker_conditions.hpp"

namespace sealane::broker {

namespace {

struct PassAge {
    std::string task;
    std::string directory;
    Duration age;
    bool is_overdue = false;
    std::string_view remark;
};

// A task is overdue after twice its interval plus a grace period.
std::vector<PassAge> pass_ages(const Services& services) {
    using std::chrono::hours;
    const BrokerConfig& config = services.config;
    std::vector<PassAge> ages;
    if (!config.cluster.has(NodeRole::kBroker)) return ages;
    for (LogDirectory* directory : services.partitions.store().online()) {
        const Upkeep& upkeep = directory->upkeep();
        const auto add =
            [&](UpkeepTask task, Duration interval, Duration grace, std::string_view remark) {
                const Duration age = upkeep.age(task);
                ages.push_back(
                    {std::string(name_of_task(task)),
                     upkeep.directory(),
                     age,
                     (age - grace) / 2 > interval,
                     remark}
                );
            };
        if (const Duration interval = config.cluster.scrub_interval; interval > Duration::zero())
            add(UpkeepTask::kScrub,
                interval,
                hours(1),
                "; sealane.scrub.bytes.per.second limits its speed");
        add(UpkeepTask::kCompaction,
            config.cleaner.backoff,
            hours(24),
            "; log.cleaner.io.max.bytes.per.second limits its speed");
        add(UpkeepTask::kRetention, config.retention_check_interval, hours(1), "");
    }
    return ages;
}

}  // namespace

void add_upkeep_conditions(
    const Services& services,
    const Replication& replication,
    std::vector<NodeHealth::Condition>& conditions
) {
    for (const PassAge& pass : pass_ages(services)) {
        if (!pass.is_overdue) continue;
        conditions.push_back(
            {std::string(kafka::condition::kUpkeepOverdue),
             concat(
                 "the ",
                 pass.task,
                 " of ",
                 pass.directory,
                 " has not completed a pass for ",
                 pass.age / std::chrono::hours(1),
                 " h",
                 pass.remark
             ),
             {}}
        );
    }
    const auto waiting = replication.repairs_lacking_room();
    if (waiting.empty()) return;
    conditions.push_back(
        {std::string(kafka::condition::kRepairLacksSpace), waiting.begin()->second, {}}
    );
    for (const auto& [id, reason] : waiting)
        conditions.back().partitions.push_back({id.topic, id.partition});
}

void collect_upkeep(const Services& services, runtime::MetricSink& sink) {
    const std::vector<PassAge> ages = pass_ages(services);
    for (const PassAge& pass : ages) {
        sink.gauge(
            "sealane_log_upkeep_age_seconds",
            "Running time since the last complete pass of a background task.",
            std::chrono::duration<double>(pass.age).count(),
            {{"task", pass.task}, {"log_dir", pass.directory}}
        );
    }
    for (const PassAge& pass : ages) {
        sink.gauge(
            "sealane_log_upkeep_overdue",
            "1 while that pass is overdue.",
            pass.is_overdue ? 1 : 0,
            {{"task", pass.task}, {"log_dir", pass.directory}}
        );
    }
}

}  // namespace sealane::broker
