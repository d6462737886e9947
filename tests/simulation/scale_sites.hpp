#pragma once
// The sites alpha and beta with any number of brokers and mirrors, and a distance between them.
// Time is virtual, so a duration counts round trips and bytes, and not the machine's speed.

#include "common/client/admin.hpp"
#include "common/client/list_offsets.hpp"
#include "common/client/producer.hpp"
#include "common/kafka/messages/pair.hpp"
#include "tests/simulation/scenario/operations_plan.hpp"
#include "tests/simulation/scenario/recovery_commands.hpp"
#include "tests/simulation/scenario/topology_sites.hpp"
#include "topology/links/mirror_page.hpp"
#include "topology/links/mirror_word.hpp"
#include "topology/verify/link_verifier.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <cstring>

namespace sealane::simulation {

struct ScalePlan {
    std::string flows;  // the topology's `links` or `pairs`
    int brokers = 1;    // of each site: alpha1, alpha2, ...
    int mirrors = 1;    // likewise: m-alpha1, m-alpha2, ...
    // Texts of the file, each with its replacement.
    std::vector<std::pair<std::string, std::string>> edits = {};

    static std::string link(const std::string& settings = "kind: replica") {
        return "links: [{from: alpha, to: beta, topics: [shop.*], " + settings + "}]\n";
    }
    static std::string pair(const std::string& settings) {
        return "pairs: [{name: shop, clusters: [alpha, beta], topics: [shop.*], detection: 1s, "
               "clients: {tls: none, ports: [9095, 9096]}, " +
               settings + "}]\n";
    }

    [[nodiscard]] std::string file() const {
        std::string text = "version: 1\nname: scale\ndatacenters: [{name: alpha}, {name: beta}]\n";
        std::string domains = "domains:\n";
        std::string clusters = "clusters:\n";
        std::string hosts = "mirrors:\n";
        for (const std::string site : {"alpha", "beta"}) {
            domains += fmt::format("  - {{name: {0}, admins: ['User:CN=mirror,O={0}']}}\n", site);
            clusters += cluster_entry(site, brokers);
            for (int i = 1; i <= mirrors; ++i)
                hosts += fmt::format(
                    "  - {{domain: {0}, host: {1}, address: '{1}:9400', admin: '{1}:9745'}}\n",
                    site,
                    fmt::format("m-{}{}", site, i)
                );
        }
        text += domains + clusters + hosts + flows;
        for (const auto& [from, to] : edits) text.replace(text.find(from), from.size(), to);
        return text;
    }
};

class ScaleSites {
 public:
    using Pool = topology::ClusterPool;
    using Step = std::function<runtime::Task<Status>(Pool&)>;
    using Partitions = std::vector<TopicPartition>;

    explicit ScaleSites(const ScalePlan& plan, std::uint64_t seed = 1)
        : sites(seed, plan.file(), options()) {
        sites.network().latency_max = 200us;
        sites.network().extra_delay = [this](const Pipe& pipe, std::size_t bytes) {
            const bool crosses = pipe.from_host.contains("beta") != pipe.to_host.contains("beta");
            if (crosses) crossed_bytes += bytes;
            return (crosses ? round_trip / 2 : Duration(0)) + detour(pipe);
        };
        wait(5s);
    }

    void wait(Duration span) { sites.simulator().run_for(span); }
    [[nodiscard]] Instant now() { return sites.simulator().now(); }
    [[nodiscard]] const topology::Link& link() const { return sites.topology().links.front(); }

    // A job at `site` that must succeed at its first attempt.
    [[nodiscard]] Job job(const std::string& site, Step step) {
        auto attempt = [this, step = std::move(step)](SimWorld& world) -> runtime::Task<Status> {
            Pool pool(world, sites.topology(), mirror_addresses(sites.topology()));
            const Status done = co_await step(pool);
            EXPECT_TRUE(done) << done.error().to_string();
            co_await pool.stop();
            co_return Status{};
        };
        return {"a step", fmt::format("client{}-{}", ++jobs_, site), std::move(attempt)};
    }
    // These return how many seconds they took.
    double run(const std::vector<Job>& jobs) {
        const Instant began = now();
        EXPECT_TRUE(sites.run(jobs, 120s)) << "a step does not end";
        return seconds(now() - began);
    }
    double run(const std::string& site, Step step) { return run({job(site, std::move(step))}); }
    static double seconds(Duration span) { return std::chrono::duration<double>(span).count(); }

    [[nodiscard]] Step command(RecoveryCommand command) {
        return [this, command](Pool& pool) -> runtime::Task<Status> {
            SEALANE_CO_CHECK(
                co_await run_recovery_command(pool.world(), sites.topology(), link(), command)
            );
            co_return Status{};
        };
    }

    // Creates topics at alpha, and waits until beta has one record of each partition.
    Partitions stock(const std::string& prefix, int topics, std::int32_t partitions) {
        Partitions all;
        std::vector<client::NewTopic> wanted;
        for (int i = 0; i < topics; ++i) {
            wanted.push_back({prefix + std::to_string(i), partitions, -1, {}});
            for (std::int32_t p = 0; p < partitions; ++p)
                all.push_back({wanted.back().name, PartitionId(p)});
        }
        run("alpha", [&](Pool& pool) -> runtime::Task<Status> {
            client::Admin admin(**pool.get("alpha"));
            const auto created = co_await admin.create_topics(wanted, now() + 60s);
            for (const auto& [name, outcome] : created) SEALANE_CO_CHECK(outcome);
            co_return Status{};
        });
        wait(3s);
        run("alpha", write("alpha", all));
        catch_up(all);
        return all;
    }

    // A link compresses its frames, so only random bytes fill a line. Small records have none.
    enum class Content : std::uint8_t { kRandom, kQuarterRandom };
    [[nodiscard]] Step write(
        std::string cluster,
        Partitions partitions,
        int records = 1,
        std::size_t size = 10,
        Content content = Content::kRandom
    ) {
        return [=, this](Pool& pool) -> runtime::Task<Status> {
            client::ClusterClient& client = **pool.get(cluster);
            client::Producer producer(client, {});
            const auto record = [&] {
                std::string value(size, 'x');
                const std::size_t random = content == Content::kRandom ? size : size / 4;
                for (std::size_t at = 0; size >= 1000 && at + 8 <= random; at += 8) {
                    const std::uint64_t bits = values_.next();
                    std::memcpy(&value[at], &bits, sizeof(bits));
                }
                return kafka::text_record(std::nullopt, value, pool.world().wall());
            };
            for (int i = 0; i < records; ++i)
                for (const TopicPartition& to : partitions)
                    EXPECT_TRUE(
                        co_await producer.enqueue(to.topic, to.partition, record(), now() + 60s)
                    );
            const Status done = co_await producer.flush(now() + 60s);
            co_await producer.stop();
            co_return done;
        };
    }

    // The sum of the partitions' end offsets.
    runtime::Task<std::int64_t> records(Pool& pool, std::string cluster, Partitions partitions) {
        std::map<TopicPartition, client::StartAt> ends;
        for (const TopicPartition& one : partitions) ends[one] = client::StartAt::latest();
        const auto found =
            co_await client::list_offsets(**pool.get(cluster), ends, false, now() + 10s);
        std::int64_t sum = 0;
        for (const auto& [partition, end] : found) sum += end ? end->offset.value : 0;
        co_return sum;
    }
    double catch_up(const Partitions& partitions) {
        return run("beta", [&](Pool& pool) -> runtime::Task<Status> {
            // An aggregate has other offsets than its source.
            while (link().kind != topology::LinkKind::kReplica) {
                const auto status = co_await link_status(pool, link(), now() + 5s);
                if (status.lag_is_known && status.lag() == 0) co_return Status{};
                co_await pool.world().sleep(100ms);
            }
            const std::int64_t wanted = co_await records(pool, "alpha", partitions);
            while (co_await records(pool, "beta", partitions) != wanted)
                co_await pool.world().sleep(100ms);
            co_return Status{};
        });
    }
    double verify(
        std::int64_t least_records, topology::VerifyBy method = topology::VerifyBy::kRecords
    ) {
        return run("alpha", [&](Pool& pool) -> runtime::Task<Status> {
            SEALANE_CO_TRY(
                const auto verdict,
                co_await verify_link(
                    **pool.get("alpha"),
                    **pool.get("beta"),
                    link(),
                    [](std::int64_t) {},
                    now() + 5s,
                    method
                )
            );
            EXPECT_GE(verdict.compared(), least_records);
            EXPECT_EQ(verdict.different() + verdict.behind(), 0);
            co_return Status{};
        });
    }

    runtime::Task<kafka::SyncState> sync_state(Pool& pool, std::string cluster) {
        const auto described =
            co_await (*pool.get(cluster))->send_any(kafka::DescribePairRequest{"shop"}, now() + 5s);
        co_return described ? described->sync.state : kafka::SyncState{};
    }
    // Returns the number of the state, which changes whenever the pair leaves it.
    std::int64_t await_sync(const std::string& primary) {
        kafka::SyncState state;
        run(primary, [&](Pool& pool) -> runtime::Task<Status> {
            while (!(state = co_await sync_state(pool, primary)).is_in_sync())
                co_await pool.world().sleep(100ms);
            co_return Status{};
        });
        return state.number;
    }

    // What one of beta's mirrors reports of the link.
    boost::json::object status_at(int mirror) {
        boost::json::object entry;
        run("beta", [&](Pool& pool) -> runtime::Task<Status> {
            const auto page = co_await topology::ask_mirror(
                pool.world(), fmt::format("m-beta{}:9745", mirror), now() + 1s
            );
            if (page) entry = *topology::entry_of(*page, link().name.value, "producer", "");
            co_return Status{};
        });
        return entry;
    }

    Duration round_trip{0};
    std::function<Duration(const Pipe&)> detour = [](const Pipe&) { return Duration(0); };
    std::size_t crossed_bytes = 0;
    TopologySites sites;

 private:
    static ScenarioOptions options() {
        ScenarioOptions options;
        options.verbose = std::getenv("SEALANE_TRACE") != nullptr;
        return options;
    }

    int jobs_ = 0;
    Rng values_{1};
};

}  // namespace sealane::simulation
