#pragma once
// A pair with automatic failover in a simulated World: the clusters korea and tokyo with two
// mirrors each, and the witness region. A process starts from what the topology renders then.

#include "broker/app/config_file.hpp"
#include "mirror/app/config_file.hpp"
#include "tests/unit/topology/pair/pair_bench.hpp"
#include "topology/plan/render.hpp"
#include "topology/report/pair_report.hpp"

namespace sealane::topology::testing {

class ThreeSites {
 public:
    using Script = std::function<Task<void>(ThreeSites&)>;
    using Process = simulation::SimProcess;

    // The hosts of a site are korea-1, korea-2, ... and korea-m1, korea-m2.
    // `more` is appended to the topology file, and `of_pair` is one more key of the pair. Each
    // of `more_sites` has one broker and one mirror, as the witness has.
    explicit ThreeSites(
        int brokers = 1,
        std::uint64_t seed = 1,
        const std::string& more = "",
        const std::string& of_pair = "",
        const Texts& more_sites = {},
        const std::string& more_topics = ""
    )
        : topology(must(
              parse_topology(file(brokers, of_pair, more_sites, more_topics) + more, "sites.yaml")
          )),
          simulator_(seed, std::getenv("SEALANE_TRACE") != nullptr),
          network_(simulator_) {
        for (const Cluster& cluster : topology.clusters) {
            for (const Broker& node : cluster.brokers) {
                const auto config = [this, name = cluster.name.value, id = node.id] {
                    const auto text = must(render_broker(topology, name, id));
                    auto parsed = must(broker::parse_broker_config(text, "broker.yaml"));
                    if (change_broker) change_broker(parsed);
                    return parsed;
                };
                add<broker::Broker>(node.listeners.front().address->host, config);
            }
            const auto mirrors = topology.mirrors_of(cluster.domain.value);
            for (std::size_t i = 0; i < mirrors.size(); ++i) {
                const auto config = [this, domain = cluster.domain.value, i] {
                    const auto text = must(render_mirror(topology, domain, {}, i));
                    auto parsed = must(mirror::parse_config(text, "mirror.yaml"));
                    if (change_mirror) change_mirror(parsed);
                    return parsed;
                };
                add<mirror::Mirror>(mirrors[i]->host->value, config);
            }
        }
    }

    [[nodiscard]] static Topology topology_with(
        const std::string& more, const std::string& of_pair, const Texts& more_sites
    ) {
        return must(parse_topology(file(1, of_pair, more_sites, "") + more, "sites.yaml"));
    }

    // Creates `orders`, which is synchronous, and `clicks`, which is not, and runs the script as
    // soon as the pair would fail over by itself.
    void play(const Script& script) {
        bool done = false;
        simulation::Disk disk;
        simulation::SimWorld own(simulator_, network_, disk, "client", "client");
        runtime::TaskGroup tasks(own);
        pool.emplace(own, topology);
        tasks.spawn([&]() -> Task<void> {
            co_await sleep(5s);
            client::Admin admin(cluster("korea"));
            must(co_await admin.create_topic({"orders", 2, -1, {}}, soon()));
            must(co_await admin.create_topic({"clicks", 1, -1, {}}, soon()));
            if (co_await becomes_protected("korea")) co_await script(*this);
            co_await pool->stop();
            done = true;
        });
        simulator_.run_until([&done] { return done; }, simulator_.now() + 1200s);
        EXPECT_TRUE(done) << "the script hangs";
        own.drop_everything();
        pool.reset();
    }

    [[nodiscard]] runtime::World& world() { return pool->world(); }
    [[nodiscard]] Instant soon() { return world().now() + 30s; }
    Task<void> sleep(Duration span) { co_await world().sleep(span); }
    [[nodiscard]] const Pair& pair() const { return topology.pairs.front(); }
    [[nodiscard]] client::ClusterClient& cluster(const std::string& name) {
        return **pool->get(name);
    }
    Task<PairStatus> status() { return pair_status(*pool, pair(), soon()); }

    Task<bool> becomes(std::function<bool(const PairStatus&)> wanted, Duration timeout = 120s) {
        PairStatus last;
        for (const Instant end = world().now() + timeout; world().now() < end; co_await sleep(1s))
            if (last = co_await status(); wanted(last)) co_return true;
        ADD_FAILURE() << pair_status_text({last});
        co_return false;
    }
    Task<bool> becomes_protected(std::string primary) {
        return becomes([primary](const PairStatus& now) {
            return now.primary == primary && now.is_ready() && now.is_protected() &&
                   now.if_lost.recovery == Recovery::kAutomatic;
        });
    }

    // Applies `action` to every process whose host begins with `hosts`.
    Task<void> apply(std::string hosts, void (Process::*action)()) {
        simulator_.schedule(simulator_.now(), [this, hosts, action] {
            for (const auto& [host, process] : processes_)
                if (host.starts_with(hosts)) std::invoke(action, *process);
        });
        co_await sleep(1ms);
    }
    // Starts a program that the topology does not describe.
    void add_host(const std::string& host, auto factory) {
        processes_[host] = std::make_unique<Process>(simulator_, network_, host, factory);
        processes_[host]->start();
    }
    [[nodiscard]] simulation::Disk& disk(const std::string& host) {
        return processes_.at(host)->disk();
    }
    void fill_disk(const std::string& host) {
        constexpr std::uint64_t kLeftInTheReserve = 1U << 20U;
        const auto filler = must(disk(host).open("/filler", runtime::OpenMode::kCreate));
        filler->write(0, std::vector<std::byte>(20 * kLeftInTheReserve));
        disk(host).faults.capacity = disk(host).used() + kLeftInTheReserve;
    }
    // Drops all packets between the two groups of hosts.
    void cut(std::string_view one, std::string_view other) {
        for (const auto& [from, first] : processes_) {
            for (const auto& [to, second] : processes_) {
                if (!from.starts_with(one) || !to.starts_with(other) || from == to) continue;
                network_.cut(from, to);
                network_.cut(to, from);
            }
        }
    }
    // Drops all packets between the script and these hosts.
    void cut_operator(std::string_view hosts) {
        for (const auto& [host, process] : processes_) {
            if (!host.starts_with(hosts)) continue;
            network_.cut("client", host);
            network_.cut(host, "client");
        }
    }
    void heal() { network_.heal_all(); }

    // The mirror of the site that works for the link korea->tokyo.
    [[nodiscard]] std::string active_mirror(const std::string& site) {
        for (const std::string& host : {site + "-m1", site + "-m2"}) {
            auto* program = processes_.at(host)->program();
            if (program == nullptr) continue;
            const auto status =
                dynamic_cast<mirror::testing::Running<mirror::Mirror>&>(*program).server.status();
            for (const auto& half : status.links)
                if (half.link == "korea->tokyo" && half.verdict != mirror::Verdict::kStandby)
                    return host;
        }
        ADD_FAILURE() << "no mirror of " << site << " is active";
        return site + "-m1";
    }

    // The status of each side of a link at the running mirrors, with the mirror's host.
    [[nodiscard]] std::vector<std::pair<std::string, mirror::LinkStatus>> link_sides() {
        std::vector<std::pair<std::string, mirror::LinkStatus>> sides;
        for (const auto& [host, process] : processes_)
            if (auto* running =
                    dynamic_cast<mirror::testing::Running<mirror::Mirror>*>(process->program()))
                for (const mirror::LinkStatus& side : running->server.status().links)
                    sides.emplace_back(host, side);
        return sides;
    }

    // The values of a gauge at the running brokers of the site.
    [[nodiscard]] std::vector<double> gauge(const std::string& site, std::string_view name) {
        GaugeReader reader;
        reader.wanted = name;
        for (const auto& [host, process] : processes_) {
            auto* running =
                dynamic_cast<mirror::testing::Running<broker::Broker>*>(process->program());
            if (running == nullptr || !host.starts_with(site)) continue;
            for (const auto& part : running->server.metrics()) part.collect(reader);
        }
        return reader.values;
    }

    Topology topology;
    std::optional<ClusterPool> pool;
    std::function<void(broker::BrokerConfig&)> change_broker;  // for the brokers that start later
    std::function<void(mirror::MirrorConfig&)> change_mirror;  // likewise
    // Replaces the bare mirrors, for example with ones that serve their admin pages.
    std::function<Process::Factory(mirror::MirrorConfig)> mirror_program;

 private:
    struct GaugeReader final : runtime::MetricSink {
        using Name = std::string_view;
        void counter(Name, Name, double, runtime::MetricLabels) override {}
        void gauge(Name name, Name, double value, runtime::MetricLabels) override {
            if (name == wanted) values.push_back(value);
        }
        Name wanted;
        std::vector<double> values;
    };

    static std::string file(
        int brokers, const std::string& of_pair, Texts sites, const std::string& more_topics
    ) {
        std::string names;
        std::string clusters;
        std::string mirrors;
        sites.insert(sites.begin(), {"korea", "tokyo", "region"});
        for (const std::string& site : sites) {
            const bool is_small = site != "korea" && site != "tokyo";
            names += "{name: " + site + "},";
            clusters += "  - {name: " + site + ", domain: " + site + ", datacenter: " + site +
                        ", options: {offsets.topic.num.partitions: 1, " +
                        "transaction.state.log.num.partitions: 1}, brokers: [";
            for (int id = 1; id <= (is_small ? 1 : brokers); ++id)
                clusters += "{id: " + std::to_string(id) + ", listeners: [{name: tls, address: '" +
                            site + "-" + std::to_string(id) + ":9092'}]},";
            clusters += "]}\n";
            for (const std::string& host : {site + "-m1", site + "-m2"})
                if (!is_small || host.ends_with('1'))
                    mirrors += "  - {domain: " + site + ", host: " + host + ", address: '" + host +
                               ":9790'}\n";
        }
        return "version: 1\nname: sites\ndomains: [" + names + "]\ndatacenters: [" + names + R"(]
pairs:
  - name: shop
    clusters: [korea, tokyo]
    topics: ["orders*", clicks)" +
               more_topics + R"(]
    clients: {tls: none, ports: [9095, 9095]}
    synchronous: ["orders*"]
    witness: region
    failover: automatic
    )" + of_pair +
               "\nclusters:\n" + clusters + "mirrors:\n" + mirrors;
    }

    template <class Server, class Config>
    void add(const std::string& host, Config config) {
        auto& process = processes_[host];
        process = std::make_unique<Process>(
            simulator_,
            network_,
            host,
            [&, config](simulation::SimWorld& at) -> std::unique_ptr<simulation::Program> {
                if constexpr (std::same_as<Server, mirror::Mirror>)
                    if (mirror_program) return mirror_program(config())(at);
                return std::make_unique<mirror::testing::Running<Server>>(at, config());
            }
        );
        process->start();
    }

    simulation::Simulator simulator_;
    simulation::SimNetwork network_;
    std::map<std::string, std::unique_ptr<Process>> processes_;
};

}  // namespace sealane::topology::testing
