#include "tests/simulation/scenario/region_groups.hpp"

#include "common/base/text.hpp"
#include "common/client/groups_committed.hpp"
#include "common/client/list_offsets.hpp"
#include "common/link/record_stream.hpp"
#include "topology/links/cluster_pool.hpp"

#include <algorithm>

namespace sealane::simulation::regions {
namespace {

using runtime::Task;

const TopicPartition kRoamedLog{kTrips, PartitionId(0)};

// Returns kNoOffset if the group has none.
Task<Result<Offset>> offset_of_group(client::ClusterClient& cluster, std::string group) {
    SEALANE_CO_TRY(
        const auto all,
        co_await client::fetch_committed(
            cluster, std::move(group), std::nullopt, cluster.world().now() + 1s
        )
    );
    co_return all.contains(kRoamedLog) ? all.at(kRoamedLog).offset : kNoOffset;
}

Task<Status> commit_for_group(client::ClusterClient& cluster, std::string group, Offset offset) {
    return client::commit_offsets(
        cluster,
        std::move(group),
        {{kRoamedLog, {offset, kNoLeaderEpoch, ""}}},
        {},
        cluster.world().now() + 1s
    );
}

struct Roaming {
    std::set<std::string> read;
    std::map<std::string, Offset> checked;  // by region: all records below it were read
    Violations found;
};

class RoamingConsumer final : public Program {
 public:
    RoamingConsumer(SimWorld& world, const topology::Topology& topology, Roaming& state)
        : world_(world), pool_(world, topology, {}), state_(state) {}

    Task<Status> run() override {
        for (std::size_t turn = 0; state_.found.empty();) {
            const Status done = co_await consume(kRegions[turn % 2]);
            const bool moves = !done || world_.rng().chance(1, 2);
            if (moves) ++turn;
            co_await world_.sleep(
                std::chrono::milliseconds(world_.rng().between(100, moves ? 3'000 : 500))
            );
        }
        co_await pool_.stop();
        co_return Status{};
    }

 private:
    Task<Status> consume(std::string region) {
        SEALANE_CO_TRY(auto* const cluster, pool_.get(region));
        SEALANE_CO_TRY(const Offset committed, co_await offset_of_group(*cluster, "billing"));
        SEALANE_CO_TRY(
            const auto end,
            co_await client::list_offset(
                *cluster, kRoamedLog, client::StartAt::latest(), world_.now() + 1s
            )
        );
        Offset& checked = state_.checked.try_emplace(region, 0).first->second;
        client::RecordStream records(
            *cluster, kRoamedLog, std::clamp(committed, Offset(0), checked), end.offset
        );
        Offset next = committed;
        for (auto left = world_.rng().between(1, 40); left > 0 && state_.found.empty();) {
            const auto one = co_await records.next(world_.now() + 1s);
            if (!one || !*one) break;
            const kafka::Record& record = (*one)->record;
            const std::string text(record.value->text());
            if (state_.read.insert(text).second && record.offset < committed)
                state_.found.push_back(
                    {"skipped", concat("the group has skipped ", text, " at ", region)}
                );
            checked = std::max(checked, record.offset + 1);
            next = std::max(next, record.offset + 1);
            if (record.offset >= committed) --left;
        }
        co_await records.stop();
        if (next == committed) co_return Status{};
        co_return co_await commit_for_group(*cluster, "billing", next);
    }

    SimWorld& world_;
    topology::ClusterPool pool_;
    Roaming& state_;
};

// A new group reads half of the log at one region.
Task<Status> expect_exact_move(
    topology::ClusterPool& pool,
    const std::map<std::string, WholeCluster>& records,
    std::string from,
    std::string to
) {
    const checker::LogContent& source = records.at(from).logs.at(kRoamedLog);
    const checker::LogContent& target = records.at(to).logs.at(kRoamedLog);
    if (source.empty()) co_return Status{};
    std::set<checker::WrittenRecord> read;
    for (std::size_t i = 0; i < source.size() / 2; ++i) read.insert(source[i].record);
    SEALANE_CO_TRY(auto* const old_region, pool.get(from));
    SEALANE_CO_TRY(auto* const new_region, pool.get(to));
    SEALANE_CO_CHECK(co_await commit_for_group(*old_region, from, source[source.size() / 2].offset)
    );
    co_await pool.world().sleep(2s);
    SEALANE_CO_TRY(const Offset offset, co_await offset_of_group(*new_region, from));
    const auto unread = std::ranges::find_if(target, [&read](const auto& one) {
        return !read.contains(one.record);
    });
    if (offset != kNoOffset &&
        std::ranges::lower_bound(target, offset, {}, &checker::LogRecord::offset) == unread)
        co_return Status{};
    co_return fail(
        ErrorCode::kCorrupt,
        concat("offset ", offset.value, " at ", to, " is not the first unread record")
    );
}

class NoGroupSkips final : public Check {
 public:
    void start(TopologySites& sites) override {
        sites_ = &sites;
        consumer_ = sites.start("c-billing", [this](SimWorld& world) {
            return std::make_unique<RoamingConsumer>(world, sites_->topology(), state_);
        });
    }

    // A running consumer could commit an offset of the lost log into the rebuilt one.
    void on_lost(const std::string& cluster) override {
        consumer_.reset();
        state_.checked.erase(cluster);
        start(*sites_);
    }

    void finish(
        TopologySites& sites, const std::map<std::string, WholeCluster>& records, Violations& found
    ) override {
        std::vector<Job> moves;
        for (std::size_t i = 0; i < 2; ++i) {
            const auto attempt = [&sites, &records, i](SimWorld& world) -> Task<Status> {
                topology::ClusterPool pool(world, sites.topology(), {});
                Status done =
                    co_await expect_exact_move(pool, records, kRegions[i], kRegions[1 - i]);
                co_await pool.stop();
                co_return done;
            };
            moves.push_back({"move a group", concat("c-", kRegions[i]), attempt});
        }
        if (const Status done = sites.run(moves, 120s); !done)
            found.push_back({"no-progress", done.error().detail()});
        if (state_.read.empty()) found.push_back({"no-progress", "the group has read nothing"});
        found.insert(found.end(), state_.found.begin(), state_.found.end());
    }

 private:
    TopologySites* sites_ = nullptr;
    Roaming state_;
    std::unique_ptr<SimProcess> consumer_;
};

}  // namespace

void add_groups_links(std::string& crossings, std::string& links) {
    for (std::size_t i = 0; i < 2; ++i) {
        const std::string flow =
            concat("  - {from: ", kRegions[i], ", to: ", kRegions[1 - i], ", topics: [trips]");
        crossings += flow + ", why: groups}\n";
        links += flow + ", kind: groups, groups: ['*']}\n";
    }
}

std::unique_ptr<Check> no_group_skips() {
    return std::make_unique<NoGroupSkips>();
}

}  // namespace sealane::simulation::regions
