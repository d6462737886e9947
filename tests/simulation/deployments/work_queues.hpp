#pragma once
// The share groups of a deployment. With the option `share-groups`, each place that serves them has
// one, with two workers that treat every record of its topic as a job.

#include "tests/checker/job_ledger.hpp"
#include "tests/simulation/deployments/applications.hpp"

namespace sealane::simulation::deployments {

class WorkQueues {
 public:
    WorkQueues(Machines& machines, const Layout& layout, Applications& applications)
        : machines_(machines), layout_(layout), applications_(applications) {}

    // Starts a group at each place that has none yet. Before the first record, a group keeps
    // Kafka's default and begins at the end of its topic. Any later one begins at the first record.
    void start_missing();
    // The workers at that place leave their groups.
    void stop_at(const std::string& place);
    // The place has lost data, so its groups may repeat any job. Their workers start again. If the
    // topic is lost too, they tell their groups to begin at its first record.
    void restart_at(const std::string& place, bool is_topic_lost);
    // The pair's groups may repeat the jobs that they have finished since the last check().
    void allow_recent_repeats(const std::string& place);
    // The site's group, which was stopped, continues at the start offsets that a link has set at
    // the region. It is owed the site's records from `first_owed` on.
    void move(const std::string& site, const std::string& region, RecordId first_owed);

    // Gives the workers up to a minute to finish their jobs. `judge` has read every place.
    [[nodiscard]] Violations check(const Judge& judge);

 private:
    struct Group {
        std::string place;
        std::optional<RecordId> first_owed;  // set if the group has moved
        checker::JobLedger jobs;
        checker::JobLedger::Moment checked = 0;
        bool may_repeat_recent_jobs = false;
        std::vector<std::unique_ptr<SimProcess>> workers;
    };
    void start_workers(const std::string& home, std::map<std::string, std::string> settings);
    [[nodiscard]] std::map<std::string, std::string> settings_at(
        const std::string& place, bool starts_at_earliest
    ) const;
    [[nodiscard]] std::vector<std::string> owed_jobs(
        const std::string& home, const std::set<RecordId>& available
    ) const;
    [[nodiscard]] Violations check_group(const std::string& home, std::set<RecordId> available);

    Machines& machines_;
    const Layout& layout_;
    Applications& applications_;
    std::map<std::string, Group> groups_;  // by the place where each began
};

}  // namespace sealane::simulation::deployments
