#pragma once
// Sites in a simulated World, each with a cluster of one broker and a mirror that knows no other
// cluster. Korea and its standby tokyo aggregate the topic "log" from seoul, or from seoul and its
// standby busan. A script acts as clients and operator.

#include "common/client/list_offsets.hpp"
#include "tests/unit/mirror/app/link_bench.hpp"

#include <algorithm>

namespace sealane::mirror::testing {

class RegionBench {
 public:
    static constexpr std::string_view kAggregate = "seoul->korea";
    struct Shape {
        bool source_pair = false;
        bool target_pair = true;
        bool far_mirrors = false;  // the targets reach seoul's mirror over the network
        std::uint64_t seed = 1;
    };

    explicit RegionBench(Shape shape) : simulator_(shape.seed, false), network_(simulator_) {
        configure(shape);
        for (const auto& [site, config] : configs_) {
            add(site, [site](SimWorld& world) {
                return std::make_unique<Running<broker::Broker>>(world, broker_config(site));
            });
            add("mirror-" + site, [this, site](SimWorld& world) {
                return std::make_unique<Running<Mirror>>(world, configs_.at(site));
            });
        }
        simulator_.run_for(1s);
    }

    void run(std::function<Task<void>(RegionBench&)> script) {
        bool done = false;
        simulation::Disk disk;
        SimWorld world(simulator_, network_, disk, "client", "client");
        world_ = &world;
        for (const auto& [site, config] : configs_) {
            client::ClientOptions options;
            options.bootstrap = {address_of(site)};
            clients_[site] = std::make_unique<client::ClusterClient>(world, options);
        }
        {
            runtime::TaskGroup tasks(world);
            tasks.spawn([this, &script, &done]() -> Task<void> {
                co_await script(*this);
                for (const auto& [site, client] : clients_) co_await client->stop();
                done = true;
            });
            simulator_.run_until([&done] { return done; }, simulator_.now() + 1200s);
            EXPECT_TRUE(done) << "the script hangs";
            world.drop_everything();
        }
        clients_.clear();
        world_ = nullptr;
    }

    client::ClusterClient& cluster(const std::string& site) { return *clients_.at(site); }
    [[nodiscard]] Instant soon() const { return world_->now() + 30s; }
    Task<void> sleep(Duration span) { co_await world_->sleep(span); }
    Rng& rng() { return simulator_.rng(); }

    // `host` is a site for its broker, or "mirror-" and a site.
    Task<void> kill(std::string host) {
        return between_events([this, host] { processes_.at(host)->crash(); });
    }
    Task<void> start(std::string host) {
        return between_events([this, host] { processes_.at(host)->start(); });
    }
    Task<void> lose_disk(std::string host) {
        return between_events([this, host] { processes_.at(host)->disk().wipe(); });
    }
    // Between the mirrors of two sites.
    void cut(const std::string& one, const std::string& other) {
        network_.cut("mirror-" + one, "mirror-" + other);
        network_.cut("mirror-" + other, "mirror-" + one);
    }
    void mend(const std::string& one, const std::string& other) {
        network_.mend("mirror-" + one, "mirror-" + other);
        network_.mend("mirror-" + other, "mirror-" + one);
    }
    void heal() { network_.heal_all(); }
    // The site's mirror is restarted with its file for another shape.
    Task<void> reconfigure(std::string site, Shape shape) {
        co_await kill("mirror-" + site);
        configure(shape);
        co_await start("mirror-" + site);
    }

    Task<void> create(std::string site, std::map<std::string, std::string> configs = {}) {
        client::Admin admin(cluster(site));
        const Status made = co_await admin.create_topic({"log", 1, 1, std::move(configs)}, soon());
        EXPECT_TRUE(made) << made.error().to_string();
    }
    // Each record in a batch of its own, and different from all others.
    Task<void> produce(std::string site, int count, PartitionId partition = PartitionId(0)) {
        client::Producer producer(cluster(site), {.linger = 0ms, .delivery_timeout = 20s});
        for (int i = 0; i < count; ++i) {
            const std::string text = std::to_string(produced_.size());
            const auto sent = co_await producer.send(
                "log", partition, kafka::text_record(std::nullopt, text, world_->wall()), soon()
            );
            EXPECT_TRUE(sent) << sent.error().to_string();
            produced_.push_back(text);
        }
        co_await producer.stop();
    }
    [[nodiscard]] const std::vector<std::string>& produced() const { return produced_; }
    Task<std::vector<std::string>> read(
        std::string site, Offset from = Offset(0), PartitionId partition = PartitionId(0)
    ) {
        const TopicPartition log{"log", partition};
        std::vector<std::string> texts;
        const auto end = co_await client::list_offset(
            cluster(site), log, client::StartAt::latest(), world_->now() + 2s
        );
        client::Consumer consumer(cluster(site), {.max_wait = 20ms});
        consumer.assign(log, client::StartAt::at(from));
        for (int i = 0; end && i < 200; ++i) {
            if (consumer.position(log).value_or(from) >= end->offset) break;
            const auto records = co_await consumer.poll(world_->now() + 100ms);
            if (!records) break;
            for (const auto& record : *records) texts.emplace_back(record.record.value->text());
        }
        co_await consumer.stop();
        co_return texts;
    }
    // Waits until the site has as many records as were produced, and a while for duplicates.
    Task<void> expect_all_once(std::string site) {
        for (int i = 0; i < 120 && (co_await read(site)).size() < produced_.size(); ++i)
            co_await sleep(500ms);
        co_await sleep(3s);
        EXPECT_EQ(co_await read(site), produced_) << site << ": " << status(site).cause;
    }

    Task<kafka::MirrorLinksResponse> links(std::string site) {
        const auto answer = co_await cluster(site).send_any(kafka::MirrorLinksRequest{}, soon());
        EXPECT_TRUE(answer);
        co_return answer.value_or(kafka::MirrorLinksResponse{});
    }
    Task<kafka::MirrorLinksResponse::Link> link(std::string site, std::string name) {
        for (const auto& one : (co_await links(site)).links)
            if (one.name == name) co_return one;
        co_return kafka::MirrorLinksResponse::Link{};
    }
    Task<void> fail_over_to(std::string site) {
        kafka::AlterMirrorLinkRequest request;
        request.operation = kafka::kLinkPromote;
        request.takes_authority = true;
        EXPECT_EQ((co_await alter_replica(site, request)).link_state, kafka::kLinkPromoted);
    }
    // The old primary follows afterwards.
    Task<void> switch_over_to(std::string site) {
        kafka::AlterMirrorLinkRequest request;
        request.operation = kafka::kLinkSwitchOver;
        (void)co_await alter_replica(site, request);
        for (int i = 0; i < 600; ++i) {
            if ((co_await link(site, replica_into(site))).state == kafka::kLinkPromoted) break;
            co_await sleep(100ms);
        }
        co_await rejoin(partner_of(site));
    }
    // Once the site is fenced, it is truncated to where its partner took over.
    Task<void> rejoin(std::string site) {
        const std::string primary = partner_of(site);
        const auto has_topics = [](const auto& fence) { return !fence.topics.empty(); };
        for (int i = 0; i < 600; ++i) {
            if (std::ranges::any_of((co_await links(site)).fences, has_topics)) break;
            co_await sleep(100ms);
        }
        kafka::AlterMirrorLinkRequest request;
        request.operation = kafka::kLinkRejoin;
        request.ends = (co_await link(primary, replica_into(primary))).ends;
        for (const kafka::MirrorLinkEnd& end : request.ends)
            request.topics.push_back({end.topic, end.topic_id, end.topic});
        EXPECT_EQ((co_await alter_replica(site, request)).link_state, kafka::kLinkRunning);
    }
    // Of the aggregate link's producer half at the site.
    [[nodiscard]] LinkStatus status(const std::string& site) {
        auto* running = dynamic_cast<Running<Mirror>*>(processes_.at("mirror-" + site)->program());
        if (running == nullptr) return {};
        for (const LinkStatus& link : running->server.status().links)
            if (link.role == "producer" && link.link == kAggregate) return link;
        return {};
    }

 private:
    static runtime::Endpoint address_of(const std::string& site) { return {site, 9092, ""}; }
    static runtime::Endpoint socket_of(const std::string& from, const std::string& to) {
        return {"", 0, "/run/" + from + "-" + to + ".sock"};
    }
    static runtime::Endpoint door_of(const std::string& site) {
        return {"mirror-" + site, 9790, ""};
    }
    static std::string partner_of(const std::string& site) {
        if (site == "korea" || site == "tokyo") return site == "korea" ? "tokyo" : "korea";
        return site == "seoul" ? "busan" : "seoul";
    }
    static std::string replica_into(const std::string& site) {
        return partner_of(site) + "->" + site;
    }
    static broker::BrokerConfig broker_config(const std::string& site) {
        broker::BrokerConfig config;
        config.node_id = BrokerId(1);
        config.log_dir = "/data";
        config.listeners = {{"plain", address_of(site), address_of(site), std::nullopt}};
        config.offsets_topic_partitions = 1;
        config.auto_create_topics = false;
        config.retention_check_interval = 10s;
        config.mirror_principals = {"User:ANONYMOUS"};
        return config;
    }
    static HalfConfig half(HalfRole role, const std::string& from, const std::string& to) {
        HalfConfig half;
        half.link = from + "->" + to;
        half.role = role;
        half.cluster = role == HalfRole::kConsumer ? from : to;
        half.socket = socket_of(from, to);
        half.topics_include = {"*"};
        half.topics_exclude = {"__*"};
        half.groups_include = {"*"};
        return half;
    }
    static HalfConfig aggregate_half(
        HalfRole role, const std::string& from, const std::string& to, const Shape& shape
    ) {
        HalfConfig made = half(role, from, to);
        made.link = kAggregate;
        made.kind = LinkKind::kAggregate;
        if (shape.target_pair) made.target_pair = {"korea", "tokyo"};
        if (shape.target_pair && role == HalfRole::kConsumer) made.target_cluster = to;
        const bool consumes = role == HalfRole::kConsumer;
        if (shape.far_mirrors) made.peer = "User:CN=" + (consumes ? to : from);
        if (shape.far_mirrors) made.socket = consumes ? runtime::Endpoint{} : door_of(from);
        if (consumes) return made;
        if (shape.target_pair) made.target_links = {"korea->tokyo", "tokyo->korea"};
        if (shape.source_pair) made.other_socket = socket_of("busan", to);
        if (shape.source_pair) made.pair_links = {"seoul->busan", "busan->seoul"};
        return made;
    }
    void add_half(HalfConfig half) {
        MirrorConfig& config = configs_[half.cluster];
        config.domain = half.cluster;
        config.data_dir = "/ledger";
        config.topic_interval = 500ms;
        config.group_interval = 500ms;
        config.clusters = {{half.cluster, {address_of(half.cluster)}, std::nullopt}};
        if (!half.peer.empty()) {
            // The simulated network takes a certificate's path for its subject.
            config.links.emplace().tls.certificate_file = half.cluster;
            config.links->address = door_of(half.cluster);
        }
        config.halves.push_back(std::move(half));
    }
    void configure(const Shape& shape) {
        configs_.clear();
        std::vector<std::string> paired{"korea", "tokyo"};
        if (shape.source_pair) paired.insert(paired.end(), {"seoul", "busan"});
        for (const std::string& site : paired)
            for (const HalfRole role : {HalfRole::kConsumer, HalfRole::kProducer})
                add_half(half(role, site, partner_of(site)));
        for (const std::string target : {"korea", "tokyo"}) {
            if (target == "tokyo" && !shape.target_pair) continue;
            add_half(aggregate_half(HalfRole::kProducer, "seoul", target, shape));
            add_half(aggregate_half(HalfRole::kConsumer, "seoul", target, shape));
            if (shape.source_pair)
                add_half(aggregate_half(HalfRole::kConsumer, "busan", target, shape));
        }
    }
    void add(const std::string& host, SimProcess::Factory make) {
        processes_[host] =
            std::make_unique<SimProcess>(simulator_, network_, host, std::move(make));
        processes_[host]->start();
    }
    // Processes start and crash outside of coroutines.
    Task<void> between_events(std::function<void()> action) {
        simulator_.schedule(simulator_.now(), std::move(action));
        co_await sleep(1ms);
    }
    Task<kafka::AlterMirrorLinkResponse> alter_replica(
        std::string site, kafka::AlterMirrorLinkRequest request
    ) {
        request.link_name = replica_into(site);
        const auto answer = co_await cluster(site).send_any(request, soon());
        EXPECT_TRUE(answer);
        if (!answer) co_return kafka::AlterMirrorLinkResponse{};
        EXPECT_EQ(answer->error_code, ErrorCode::kNone) << answer->error_message.value_or("");
        co_return *answer;
    }

    simulation::Simulator simulator_;
    simulation::SimNetwork network_;
    std::map<std::string, MirrorConfig> configs_;  // by site
    std::map<std::string, std::unique_ptr<SimProcess>> processes_;
    SimWorld* world_ = nullptr;
    std::map<std::string, std::unique_ptr<client::ClusterClient>> clients_;
    std::vector<std::string> produced_;
};

}  // namespace sealane::mirror::testing
