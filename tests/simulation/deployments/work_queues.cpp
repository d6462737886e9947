#include "tests/simulation/deployments/work_queues.hpp"

#include "common/base/text.hpp"
#include "tests/simulation/scenario/share_worker.hpp"

#include <algorithm>

namespace sealane::simulation::deployments {

void WorkQueues::start_missing() {
    const bool is_before_records = applications_.ledger().empty();
    for (const Place& place : layout_.places) {
        if (!layout_.has_workers(place) || groups_.contains(place.name)) continue;
        groups_[place.name].place = place.name;
        // An aggregate may get its topic only together with its first records.
        const bool starts_at_end = is_before_records && applications_.read(place).has_value();
        start_workers(place.name, settings_at(place.name, !starts_at_end));
    }
    // A group learns where the end is with its first fetch.
    if (is_before_records && !groups_.empty()) machines_.simulator().run_for(6s);
}

// An aggregate has no aborted records, so its groups keep the default isolation.
client::GroupSettings WorkQueues::settings_at(const std::string& place, bool starts_at_earliest)
    const {
    return share_group_settings(starts_at_earliest, !layout_.place_of(place).is_aggregate());
}

void WorkQueues::start_workers(const std::string& home, client::GroupSettings settings) {
    Group& group = groups_.at(home);
    for (const auto& worker : group.workers) worker->kill();
    group.workers.clear();
    const Place& place = layout_.place_of(group.place);
    const auto read_job = [this](const kafka::Record& record) {
        return std::to_string(applications_.id_of(record));
    };
    ShareWorkerPlan plan{
        application_options(layout_, place),
        {share_group_of(home), "", read_job},
        place.topic,
        std::move(settings)
    };
    for (const char* const number : {"-1", "-2"}) {
        plan.identity.member = plan.identity.group + number;
        group.workers.push_back(
            machines_.start_program(plan.identity.member, share_worker(plan, group.jobs))
        );
    }
}

void WorkQueues::stop_at(const std::string& place) {
    Simulator& simulator = machines_.simulator();
    for (const auto& [home, group] : groups_) {
        if (group.place != place) continue;
        for (const auto& worker : group.workers) worker->ask_to_stop();
        simulator.run_until(
            [&group] { return std::ranges::all_of(group.workers, &SimProcess::ended); },
            simulator.now() + 10s
        );
    }
}

void WorkQueues::restart_at(const std::string& place, bool is_topic_lost) {
    for (auto& [home, group] : groups_) {
        if (group.place != place) continue;
        start_workers(home, is_topic_lost ? settings_at(place, true) : client::GroupSettings{});
        group.jobs.excuse_repeats(0);
    }
}

void WorkQueues::allow_recent_repeats(const std::string& place) {
    for (auto& [home, group] : groups_)
        if (group.place == place) group.may_repeat_recent_jobs = true;
}

void WorkQueues::move(const std::string& site, const std::string& region, RecordId first_owed) {
    Group& group = groups_.at(site);
    group.place = region;
    group.first_owed = first_owed;
    group.jobs.excuse_repeats(0);
    start_workers(site, {});
}

std::vector<std::string> WorkQueues::owed_jobs(
    const std::string& home, const std::set<RecordId>& available
) const {
    const std::optional<RecordId> first = groups_.at(home).first_owed;
    std::vector<std::string> jobs;
    for (const RecordId id : available)
        if (!first || (id >= *first && applications_.ledger().at(id).site == home))
            jobs.push_back(std::to_string(id));
    return jobs;
}

Violations WorkQueues::check_group(const std::string& home, std::set<RecordId> available) {
    Group& group = groups_.at(home);
    Simulator& simulator = machines_.simulator();
    const auto is_done = [&] {
        return std::ranges::all_of(owed_jobs(home, available), [&group](const std::string& job) {
            return group.jobs.is_finished(job);
        });
    };
    for (const Instant limit = simulator.now() + 60s; !is_done() && simulator.now() < limit;) {
        simulator.run_for(2s);
        // The cleaner may remove a record before a worker gets to it.
        if (const auto content = applications_.read(layout_.place_of(group.place)))
            available = ids_in(*content);
    }
    if (std::exchange(group.may_repeat_recent_jobs, false))
        group.jobs.excuse_repeats(group.checked);
    group.checked = group.jobs.now();
    Violations found = group.jobs.judge(owed_jobs(home, available));
    for (const SentRecord& record : applications_.ledger())
        if (record.is_aborted && group.jobs.was_delivered(std::to_string(record.content.id)))
            found.push_back({"aborted-job", record.text() + " was delivered"});
    for (checker::Violation& one : found)
        one.detail += concat(" (", share_group_of(home), " at ", group.place, ")");
    return found;
}

Violations WorkQueues::check(const Judge& judge) {
    for (const auto& [home, group] : groups_)
        if (auto found = check_group(home, judge.ids_at(layout_.place_of(group.place)));
            !found.empty())
            return found;
    return {};
}

}  // namespace sealane::simulation::deployments
