#include "tests/simulation/scenario/regions_completeness.hpp"

#include "common/link/link_topic.hpp"
#include "common/runtime/task_group.hpp"
#include "topology/links/topic_origins.hpp"

namespace sealane::simulation::regions {
namespace completeness {
namespace {

using runtime::Task;

struct SeenLog {
    Offset next{0};
    std::map<std::string, WallTime> values;  // with a time by which they were committed
};

struct Observations {
    std::map<std::string, SeenLog> logs;  // by cluster
    WallTime now;
    std::int64_t complete_until_ms = kafka::kNeverComplete;
    std::optional<checker::Violation> early;
};

class Observer final : public Program {
 public:
    Observer(SimWorld& world, const topology::Topology& topology, Observations& seen)
        : world_(world), pool_(world, topology), tasks_(world), seen_(seen) {}

    Task<Status> run() override {
        for (const char* site : kSites)
            tasks_.spawn([this, site]() -> Task<void> {
                while (co_await tasks_.sleep(1s)) (void)co_await read_log(site);
            });
        while (co_await tasks_.sleep(1s)) (void)co_await check_claims();
        co_return Status{};
    }

 private:
    Task<Status> read_log(std::string cluster) {
        seen_.now = world_.wall();
        SEALANE_CO_TRY(auto* const connection, pool_.get(cluster));
        SeenLog& log = seen_.logs[cluster];
        const auto take = [&](const kafka::Record& record) {
            log.values.emplace(record.value->text(), world_.wall());
            return Status{};
        };
        const TopicPartition partition{kTrips, PartitionId(0)};
        co_return co_await client::read_on(
            *connection, partition, log.next, take, world_.now() + 3s
        );
    }

    Task<Status> check_claims() {
        SEALANE_CO_TRY(
            const auto origins,
            co_await topology::read_topic_origins(
                pool_, kGlobal, kTrips, topology::OriginDetail::kCompleteness, world_.now() + 3s
            )
        );
        SEALANE_CO_CHECK(co_await read_log(kGlobal));
        seen_.complete_until_ms = origins.complete_until_ms();
        for (const topology::SiteProgress& site : origins.sites)
            for (const auto& [value, at] : seen_.logs[site.site].values)
                if (at.ms <= site.until_ms && !seen_.logs[kGlobal].values.contains(value))
                    seen_.early = {
                        "early-completeness", site.site + " is complete without " + value
                    };
        co_return Status{};
    }

    SimWorld& world_;
    topology::ClusterPool pool_;
    runtime::TaskGroup tasks_;
    Observations& seen_;
};

class CompletenessCheck final : public Check {
 public:
    void start(TopologySites& sites) override {
        sites_ = &sites;
        observer_ = sites.start("observer", [this](SimWorld& world) {
            return std::make_unique<Observer>(world, sites_->topology(), seen_);
        });
    }

    void on_lost(const std::string& cluster) override {
        observer_->crash();
        seen_.logs.erase(cluster);
        observer_->start();
    }

    void finish(
        TopologySites& sites,
        const std::map<std::string, WholeCluster>& /*records*/,
        Violations& found
    ) override {
        const auto is_complete = [this, end = seen_.now] {
            return seen_.complete_until_ms >= end.ms;
        };
        if (!sites.simulator().run_until(is_complete, sites.simulator().now() + 60s))
            found.push_back({"no-progress", "the global cluster does not become complete"});
        if (seen_.early) found.push_back(*seen_.early);
    }

 private:
    TopologySites* sites_ = nullptr;
    Observations seen_;
    std::unique_ptr<SimProcess> observer_;
};

}  // namespace
}  // namespace completeness

std::unique_ptr<Check> completeness_check() {
    return std::make_unique<completeness::CompletenessCheck>();
}

}  // namespace sealane::simulation::regions
