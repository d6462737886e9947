#include "tests/simulation/scenario/regions.hpp"

#include "tests/simulation/scenario/region_groups.hpp"
#include "tests/simulation/scenario/regions_completeness.hpp"
#include "tests/simulation/scenario/regions_run.hpp"

#include <algorithm>

namespace sealane::simulation {
namespace regions {
namespace {

class DrawnRounds {
 public:
    explicit DrawnRounds(Run& run)
        : run_(run), sites_(run.sites()), rng_(sites_.simulator().rng()) {}

    void play(const ScenarioOptions& options) {
        for (auto left = rng_.between(2, 3); left > 0 && !run_.has_failed(); --left) {
            wait_up_to(3'000);
            if (!options.faults) continue;
            if (rng_.chance(1, 4)) restore_region(kRegions[rng_.below(2)]);
            run_round();
        }
    }

 private:
    Duration up_to(std::int64_t ms) { return std::chrono::milliseconds(rng_.between(200, ms)); }
    void wait_up_to(std::int64_t ms) { sites_.simulator().run_for(up_to(ms)); }

    void disturb() {
        const auto& links = sites_.topology().links;
        const topology::Link& link = links[rng_.below(links.size())];
        const auto hosts = hosts_of(rng_.chance(1, 2) ? link.from.value : link.to.value);
        const std::string& host = hosts[rng_.below(2)];
        switch (rng_.below(4)) {
            case 0:
                return sites_.kill({host}, up_to(3'000));
            case 1:
                return sites_.pause({host}, up_to(3'000));
            default:
                return sites_.cut(hosts_of(link.from.value), hosts_of(link.to.value), up_to(6'000));
        }
    }

    void run_round() {
        for (auto left = rng_.between(1, 3); left > 0; --left) {
            disturb();
            wait_up_to(1'000);
        }
        const std::string lost =
            rng_.chance(1, 3) ? kRegions[rng_.below(2)] : all_clusters()[rng_.below(6)];
        const bool loses = rng_.chance(2, 3);
        if (loses) run_.lose(lost);
        run_.check_during_faults();
        sites_.wait_until_faults_end();
        if (!loses) return;
        if (std::ranges::count(kRegions, lost) > 0) run_.expect_progress_without(lost);
        run_.rebuild(lost);
        wait_up_to(4'000);
        run_.renew_links_from(lost);
    }

    // The region fills the lost offsets in another order before the global cluster sees it again.
    void restore_region(const std::string& region) {
        const DirectorySnapshot snapshot = run_.snapshot(region);
        wait_up_to(5'000);
        for (const char* one : kRegions) sites_.cut(hosts_of(one), hosts_of(kGlobal), up_to(8'000));
        run_.restore(region, snapshot);
        sites_.wait_until_faults_end();
        wait_up_to(4'000);
        run_.renew_links_from(region);
    }

    Run& run_;
    TopologySites& sites_;
    Rng& rng_;
};

}  // namespace
}  // namespace regions

ScenarioResult run_regions(std::uint64_t seed, const ScenarioOptions& options) {
    using regions::Layout;
    regions::Run run(seed, seed % 4 == 0 ? Layout::kWithShortcut : Layout::kTiers, options);
    for (const char* site : regions::kSites) run.open_site(site);
    run.start_check(regions::no_group_skips());
    run.start_check(regions::completeness_check());
    regions::DrawnRounds(run).play(options);
    return run.finish();
}

}  // namespace sealane::simulation
