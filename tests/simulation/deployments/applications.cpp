#include "tests/simulation/deployments/applications.hpp"

#include "common/base/text.hpp"
#include "common/client/group_consumer.hpp"
#include "common/client/producer.hpp"
#include "common/client/transactional_producer.hpp"
#include "tests/simulation/deployments/values.hpp"
#include "tests/simulation/scenario/simulated_tier.hpp"

#include <algorithm>

namespace sealane::simulation::deployments {
namespace {

using runtime::Task;

constexpr int kKeysOfSite = 8;
constexpr Duration kApplicationTimeout = 5s;
constexpr std::string_view kPrivateHeader = "till";

}  // namespace

client::ClientOptions application_options(const Layout& layout, const Place& place) {
    client::ClientOptions options;
    options.client_id = "application";
    options.connect_timeout = 1s;
    std::uint16_t port = place.is_pair() ? kFirstPairPort : kApplicationPort;
    for (const std::string& cluster : place.clusters) {
        for (const std::string& host : layout.broker_hosts(cluster)) {
            runtime::Endpoint& address = options.bootstrap.emplace_back();
            address.host = host;
            address.port = port;
        }
        ++port;
    }
    return options;
}

void Applications::start_registries() {
    if (!layout_.choices.has("schemas")) return;
    for (const Place& place : layout_.places) {
        const std::string host = layout_.registry_host(place);
        if (place.topic.empty() || registries_.contains(host)) continue;
        RunningRegistry& registry = registries_[host];
        registry.process = machines_.start(host, [&registry](SimWorld& world) {
            return registry.content.serve(world);
        });
    }
}

void Applications::start_tiering() {
    for (const std::string& cluster : layout_.clusters()) {
        if (!layout_.has_tier(cluster) || tier_enablers_.contains(cluster)) continue;
        Place alone = layout_.place_of(cluster);
        alone.clusters = {cluster};
        tier_enablers_[cluster] =
            machines_.start("tiering-" + cluster, [this, alone](SimWorld& world) {
                return keep_tier_enabled(world, application_options(layout_, alone));
            });
    }
}

RecordId Applications::id_of(const kafka::Record& record) const {
    const auto sent =
        std::ranges::lower_bound(ledger_, record.timestamp.ms, {}, &SentRecord::timestamp_ms);
    const bool is_known = sent != ledger_.end() && sent->timestamp_ms == record.timestamp.ms;
    return is_known ? sent->content.id : std::numeric_limits<RecordId>::max();
}

SeenRecord Applications::decode(const Place& place, const kafka::Record& record) const {
    SeenRecord seen{id_of(record), {}, {}};
    seen.has_private_header =
        std::ranges::count(record.headers, kPrivateHeader, &kafka::RecordHeader::key) == 1;
    if (record.key) seen.key = record.key->text();
    if (!record.value) return seen;
    const auto registry = registries_.find(layout_.registry_host(place));
    seen.value =
        registry == registries_.end()
            ? decode_json_value(record.value->text())
            : decode_avro_value(record.value->text(), registry->second.content, place.topic);
    return seen;
}

Task<Result<TopicContent>> Applications::read_to_end(
    client::ClusterClient& cluster, client::Consumer& consumer, const Place& place
) const {
    const std::string& topic = place.topic;
    runtime::World& world = cluster.world();
    const Instant deadline = world.now() + kApplicationTimeout;
    SEALANE_CO_TRY(const client::TopicInfo info, co_await cluster.topic(topic, deadline));
    for (const auto& partition : info.partitions)
        consumer.assign({topic, partition.id}, client::StartAt::earliest());
    TopicContent content(info.partitions.size());
    const auto is_read = [&consumer](const TopicPartition& one) { return consumer.lag(one) == 0; };
    while (!std::ranges::all_of(consumer.assigned(), is_read)) {
        if (world.now() >= deadline) co_return fail(ErrorCode::kDeadlineExceeded, topic);
        SEALANE_CO_TRY(const auto records, co_await consumer.poll(world.now() + 50ms));
        for (const client::ConsumerRecord& one : records)
            content.at(static_cast<std::size_t>(one.partition.partition.value))
                .push_back(decode(place, one.record));
    }
    co_return content;
}

std::set<std::string> Applications::write() {
    std::set<std::string> failed;
    machines_.run("producers", [&](SimWorld& world) -> Task<void> {
        runtime::TaskGroup producers(world);
        for (const std::string& site : layout_.names_in(Tier::kSite))
            producers.spawn([&, site]() -> Task<void> {
                if (!co_await produce(world, layout_.place_of(site))) failed.insert(site);
            });
        co_await producers.join();
    });
    machines_.say(concat(ledger_.size(), " records sent so far; ", failed.size(), " sites failed"));
    return failed;
}

kafka::Record Applications::enter_record(SimWorld& world, const Place& site, int key) {
    const RecordId id = ledger_.size();
    const std::string owner = layout_.choices.has("keys") ? "item" : site.name;
    // A site's last record passes every filter, so that its copies can be counted.
    const bool is_domestic = key == kKeysOfSite - 1 || world.rng().chance(2, 3);
    Fields fields{
        {"sale", std::to_string(id)},
        {"country", is_domestic ? "KR" : "JP"},
        {"customer", concat("customer-", id % 5)},
        {"card", concat("secret-", id)}
    };
    for (int i = 0; i < site.added_fields; ++i) fields[concat("added", i)] = "private";
    SeenRecord content{id, concat(owner, "-", key), fields, true};
    std::optional<std::string> value;
    if (layout_.choices.has("cleanup") && world.rng().chance(1, 4)) {
        content.value.reset();
    } else if (layout_.choices.has("schemas")) {
        SchemaRegistry& registry = registries_.at(layout_.registry_host(site)).content;
        value = encode_avro_value(
            fields, static_cast<std::size_t>(site.name.back()), registry, site.topic
        );
    } else {
        value = encode_json_value(fields);
    }
    const WallTime time{std::max(world.wall().ms, id == 0 ? 0 : ledger_.back().timestamp_ms + 1)};
    kafka::Record record = kafka::text_record(content.key, value, time);
    record.headers.push_back({std::string(kPrivateHeader), BufferSlice::copy_of(site.name)});
    ledger_.push_back({.content = content, .site = site.name, .timestamp_ms = time.ms});
    return record;
}

void Applications::note_acknowledged(RecordId id, PartitionId partition, WallTime now) {
    ledger_[id].fate = SentRecord::Fate::kStored;
    ledger_[id].partition = partition.value;
    ledger_[id].acknowledged_ms = now.ms;
}

Task<bool> Applications::produce(SimWorld& world, const Place& site) {
    client::ClusterClient cluster(world, application_options(layout_, site));
    if (layout_.choices.has("transactions")) {
        const Status done = co_await transact(world, cluster, site);
        if (!done) world.log("producer").info("a transaction failed", {{"error", done.error()}});
        co_await cluster.stop();
        co_return done.has_value();
    }
    client::Producer producer(cluster, {.delivery_timeout = kApplicationTimeout});
    int written = 0;
    for (; written < kKeysOfSite; ++written) {
        co_await world.sleep(std::chrono::milliseconds(world.rng().between(1, 60)));
        const RecordId id = ledger_.size();
        const auto sent = co_await producer.send(
            site.topic,
            std::nullopt,
            enter_record(world, site, written),
            world.now() + kApplicationTimeout
        );
        if (!sent) break;
        note_acknowledged(id, sent->partition.partition, world.wall());
    }
    co_await producer.stop();
    co_await cluster.stop();
    co_return written == kKeysOfSite;
}

// Each record has a transaction of its own. One more record is aborted before the last one.
Task<Status> Applications::transact(
    SimWorld& world, client::ClusterClient& cluster, const Place& site
) {
    const auto soon = [&world] { return world.now() + kApplicationTimeout; };
    client::TransactionalProducer producer(cluster, "checkout", 2 * kApplicationTimeout);
    SEALANE_CO_CHECK(co_await producer.begin_anew(soon()));
    SEALANE_CO_TRY(const client::TopicInfo topic, co_await cluster.topic(site.topic, soon()));
    for (int step = 0; step <= kKeysOfSite; ++step) {
        co_await world.sleep(std::chrono::milliseconds(world.rng().between(1, 60)));
        const int key = std::min(step, kKeysOfSite - 1);
        const PartitionId partition(key % static_cast<int>(topic.partitions.size()));
        const RecordId id = ledger_.size();
        kafka::RecordBatchBuilder builder(kafka::BatchOptions{});
        (void)builder.add(enter_record(world, site, key));
        ledger_[id].is_aborted = step == kKeysOfSite - 1;
        SEALANE_CO_TRY(const auto batch, std::move(builder).build());
        std::vector<client::TransactionalProducer::Batches> parts;
        parts.push_back({{site.topic, partition}, {batch.bytes()}});
        SEALANE_CO_TRY(const auto written, co_await producer.write(std::move(parts), soon()));
        if (written.front().error) co_return fail(*written.front().error);
        if (ledger_[id].is_aborted) {
            SEALANE_CO_CHECK(co_await producer.begin_anew(soon()));
            continue;
        }
        SEALANE_CO_CHECK(co_await producer.commit(soon()));
        note_acknowledged(id, partition, world.wall());
    }
    co_return Status{};
}

void Applications::give_up(const std::string& site, SentRecord::Fate fate, RecordId first) {
    for (SentRecord& record : std::span(ledger_).subspan(first))
        if (record.site == site && record.fate != SentRecord::Fate::kUnacknowledged)
            record.fate = std::max(record.fate, fate);
}

Result<TopicContent> Applications::read(const Place& place) {
    Result<TopicContent> content = fail(ErrorCode::kConnectionRefused, place.name);
    const auto is_on = [this](const std::string& cluster) { return machines_.is_on(cluster); };
    if (std::ranges::none_of(place.clusters, is_on)) return content;
    machines_.run("reader", [&](SimWorld& world) -> Task<void> {
        client::ClusterClient cluster(world, application_options(layout_, place));
        client::ConsumerOptions options{.max_wait = 50ms};
        // An aggregate has no aborted records, so its consumers keep the default. So do those of
        // the lake, unless the sites have transactions.
        const bool keeps_default = place.is_aggregate() || (place.tier == Tier::kLake &&
                                                            !layout_.choices.has("transactions"));
        if (!keeps_default) options.isolation = client::Isolation::kReadCommitted;
        client::Consumer consumer(cluster, options);
        content = co_await read_to_end(cluster, consumer, place);
        last_read_ = world.wall();
        co_await consumer.stop();
        co_await cluster.stop();
    });
    if (!content) machines_.say("cannot read " + place.name + ": " + content.error().to_string());
    return content;
}

Judge Applications::read_everything() {
    std::map<std::string, TopicContent> contents;
    for (const Place& place : layout_.places) {
        if (place.topic.empty()) continue;
        if (auto content = read(place)) contents[place.name] = *std::move(content);
    }
    return {layout_, ledger_, std::move(contents), last_read_.ms};
}

std::optional<BrokerId> Applications::leader_at(
    const std::string& cluster, const TopicPartition& partition
) {
    Place alone = layout_.place_of(cluster);
    alone.clusters = {cluster};
    std::optional<BrokerId> found;
    machines_.run("reader", [&](SimWorld& world) -> Task<void> {
        client::ClusterClient client(world, application_options(layout_, alone));
        if (const auto leader =
                co_await client.leader(partition, world.now() + kApplicationTimeout))
            found = leader->broker;
        co_await client.stop();
    });
    return found;
}

void Applications::start_group(const std::string& place) {
    if (member_) member_->kill();
    group_place_ = place;
    is_member_stopping_ = false;
    has_member_positions_ = false;
    member_ = machines_.start(kGroup, [this](SimWorld& world) -> Task<void> {
        while (!is_member_stopping_) co_await consume(world, layout_.place_of(group_place_));
    });
}

void Applications::await_group_positions() {
    Simulator& simulator = machines_.simulator();
    simulator.run_until([this] { return has_member_positions_; }, simulator.now() + 10s);
}

void Applications::stop_group() {
    is_member_stopping_ = true;
    Simulator& simulator = machines_.simulator();
    simulator.run_until([this] { return member_->ended(); }, simulator.now() + 10s);
    member_->kill();
}

// Returns after an error, or when the member has to join again for new partitions.
Task<void> Applications::consume(SimWorld& world, const Place& place) {
    client::ClusterClient cluster(world, application_options(layout_, place));
    client::GroupOptions options;
    options.group_id = kGroup;
    options.topics = {place.topic};
    options.session_timeout = options.rebalance_timeout = 10s;
    options.auto_commit_interval = 1s;
    options.without_commit = client::StartAt::latest();
    options.consumer.out_of_range = client::OutOfRange::kLatest;
    client::GroupConsumer member(cluster, options);
    const std::set topics{place.topic};
    while (!is_member_stopping_) {
        const bool was_assigned = !member.assigned().empty();
        const auto records = co_await member.poll(world.now() + 1s);
        if (!records) {
            world.log("member").info("poll failed", {{"error", records.error()}});
            co_await world.sleep(500ms);
            break;
        }
        has_member_positions_ = was_assigned;
        for (const client::ConsumerRecord& one : *records) group_.add(decode(place, one.record).id);
        if (!records->empty() || !co_await cluster.refresh(topics, world.now() + 1s)) continue;
        const client::TopicInfo* const topic = cluster.metadata().topic(place.topic);
        if (topic != nullptr && topic->partitions.size() > member.assigned().size()) break;
    }
    co_await member.stop();
    co_await cluster.stop();
}

}  // namespace sealane::simulation::deployments
