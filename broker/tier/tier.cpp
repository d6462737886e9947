#include "broker/tier/tier.hpp"

#include "broker/api/cluster/deciding.hpp"
#include "broker/api/controller_channel.hpp"
#include "broker/log/directory/disk_space.hpp"
#include "broker/metadata/tier_decisions.hpp"
#include "common/runtime/locked.hpp"
#include "common/runtime/on_shard.hpp"

#include <algorithm>

namespace sealane::broker {

using runtime::Task;

namespace {

constexpr std::size_t kUploadsAtOnce = 4;
constexpr std::size_t kPartitionsAtOnce = 8;  // of each shard
// On a disk that is short of space, the active segments of all tiered replicas get an eighth of it.
constexpr std::uint64_t kActiveSegmentsPartOfDisk = 8;
constexpr Duration kLookForUploads = 1s;
constexpr Duration kTierCommitTimeout = 10s;
// A damaged segment is downloaded to see whether it has been put back.
constexpr std::size_t kRoundsBetweenRechecks = 6;

}  // namespace

Tier::Tier(Services& services, runtime::World& unguarded, std::function<bool()> pauses_cleanup)
    : services_(services),
      world_(services.world),
      config_(services.config.tier),
      tasks_(world_),
      store_(unguarded, config_, tasks_),
      memory_(world_.waits(), config_.memory_bytes),
      uploads_(world_.waits(), kUploadsAtOnce),
      context_{
          .world = world_,
          .config = config_,
          .store = store_,
          .tasks = tasks_,
          .memory = memory_,
          .uploads = uploads_,
          .commit = std::bind_front(&Tier::commit, this),
          .announce = std::bind_front(&Tier::announce, this),
          .take_role_again =
              [this](PartitionPtr partition) {
                  return runtime::on_every_shard(world_, [this, partition = std::move(partition)] {
                      return services_.partitions.take_role_again(partition);
                  });
              },
          .pauses_cleanup = std::move(pauses_cleanup),
      } {}

void Tier::register_api(ApiRegistry& registry) {
    using Request = kafka::CommitTierRequest;
    const auto decide = [this](const Image& image, const ClusterPolicy&, const Request& request) {
        return commit_tier(image, request, world_.wall());
    };
    registry.add_cluster<Request>({0, 0}, deciding<Request>(services_, decide));
}

Status Tier::open() {
    if (const Status opened = store_.open(); !opened)
        return fail(opened.error().in("sealane.tier.url"));
    tasks_.on_stop([this] { store_.stop(); });
    services_.partitions.set_tier_hooks({
        .on_image = std::bind_front(&Tier::on_image, this),
        .on_replica =
            [this](const PartitionPtr& partition) {
                if (partition->tier() != nullptr || partition->closed()) return;
                const Image& image = *services_.partitions.image();
                attach(
                    partition,
                    stored_tier_commit(image, partition->topic_id(), partition->id().partition)
                );
            },
    });
    return {};
}

TieredPartition& Tier::tier_of(const Partition& partition) {
    return dynamic_cast<TieredPartition&>(*partition.tier());
}

void Tier::attach(const PartitionPtr& partition, const TierCommit& stored) {
    if (partition->tier() == nullptr) {
        if (stored.generation == 0 && !partition->config().remote_storage &&
            partition->log().tier_commit().empty())
            return;
        partition->set_tier(
            std::make_unique<TieredPartition>(context_, partition, services_.cluster_id)
        );
        partitions_[{partition->topic_id(), partition->id().partition}] = partition;
        if (is_started_) start();
    }
    tier_of(*partition).on_stored(stored);
}

void Tier::on_image(const Image* before, const Image& after) {
    std::erase_if(partitions_, [](const auto& entry) { return entry.second.expired(); });
    visit_changed_tier_commits(
        before,
        after,
        [&](const Uuid& id, PartitionId index, const TierCommit& commit) {
            const Image::TopicPtr topic = after.topic(id);
            const PartitionPtr partition =
                topic == nullptr ? nullptr : services_.partitions.find(topic->name, index);
            if (partition != nullptr && partition->topic_id() == id && !partition->closed())
                attach(partition, commit);
        }
    );
}

// A broker without a store or tiered replicas runs nothing.
void Tier::start() {
    is_started_ = true;
    if ((!config_.has_store() && partitions_.empty()) || std::exchange(runs_rounds_, true)) return;
    repeat(std::min(kLookForUploads, config_.interval), [this] {
        return for_each_partition([](const PartitionPtr& partition) -> Task<void> {
            co_return tier_of(*partition).upload_if_due();
        });
    });
    repeat(config_.interval, [this] { return commit_all(); });
    repeat(config_.interval, [this] { return maintain_all(); });
    repeat(config_.interval, [this] { return probe_some(); });
    repeat(config_.interval, [this] { return take_inventories(); });
    repeat(config_.interval, [this] { return sweep_all(); });
}

Task<void> Tier::stop() {
    co_await tasks_.stop_and_join();
}

void Tier::repeat(Duration period, std::function<Task<void>()> round) {
    tasks_.spawn_on(runtime::kFirstShard, [this, period, round = std::move(round)]() -> Task<void> {
        while (co_await tasks_.sleep(period)) co_await round();
    });
}

std::vector<PartitionPtr> Tier::open_partitions() const {
    std::vector<PartitionPtr> all;
    for (const auto& [id, known] : partitions_)
        if (PartitionPtr partition = known.lock(); partition != nullptr && !partition->closed())
            all.push_back(std::move(partition));
    return all;
}

Task<void> Tier::for_each_partition(std::function<Task<void>(const PartitionPtr&)> work) {
    std::map<runtime::ShardId, std::deque<PartitionPtr>> by_shard;
    for (PartitionPtr& partition : open_partitions())
        by_shard[partition->owner()].push_back(std::move(partition));
    std::vector<runtime::ShardId> shards;
    shards.reserve(by_shard.size());
    for (const auto& [shard, partitions] : by_shard) shards.push_back(shard);
    if (shards.empty()) co_return;
    co_await runtime::on_each_shard(world_, shards, [&](runtime::ShardId shard) -> Task<void> {
        std::deque<PartitionPtr>& left = by_shard.at(shard);
        runtime::TaskGroup workers(world_);
        for (std::size_t i = 0; i < kPartitionsAtOnce && !left.empty(); ++i)
            workers.spawn([&]() -> Task<void> {
                while (!left.empty() && !tasks_.stopping()) {
                    const PartitionPtr next = std::move(left.front());
                    left.pop_front();
                    co_await work(next);
                }
            });
        co_await workers.join();
    });
}

Task<Result<kafka::CommitTierResponse>> Tier::send(kafka::CommitTierRequest request) {
    request.broker_id = services_.config.node_id;
    auto response =
        co_await runtime::on_every_shard(world_, [&]() -> Task<Result<kafka::CommitTierResponse>> {
            if (tasks_.stopping()) co_return fail(Error::stopped());
            co_return co_await services_.controller.send(
                request, world_.now() + kTierCommitTimeout
            );
        });
    if (response && response->error_code != ErrorCode::kNone) co_return fail(response->error_code);
    if (response && response->partitions.size() != request.partitions.size())
        co_return fail(ErrorCode::kMalformed);
    co_return response;
}

Task<std::vector<Status>> Tier::commit(std::vector<Proposal> proposals) {
    const std::size_t count = proposals.size();
    kafka::CommitTierRequest request;
    request.partitions = std::move(proposals);
    const auto response = co_await send(std::move(request));
    if (!response) co_return std::vector<Status>(count, fail(response.error()));
    std::vector<Status> outcomes;
    for (const auto& one : response->partitions)
        outcomes.push_back(one.error_code == ErrorCode::kNone ? Status{} : fail(one.error_code));
    co_return outcomes;
}

// Each change of the metadata pauses all shards of all brokers, so one request has all commits.
Task<void> Tier::commit_all() {
    runtime::Locked<std::vector<std::pair<PartitionPtr, Proposal>>> shared;
    co_await for_each_partition([&](const PartitionPtr& partition) -> Task<void> {
        if (const auto proposal = co_await tier_of(*partition).prepare_commit())
            shared.lock()->emplace_back(partition, *proposal);
    });
    std::vector<std::pair<PartitionPtr, Proposal>> prepared;
    shared.lock()->swap(prepared);
    if (prepared.empty()) co_return;
    std::vector<Proposal> proposals;
    std::map<const Partition*, std::size_t> places;
    for (const auto& [partition, proposal] : prepared) {
        places.emplace(partition.get(), proposals.size());
        proposals.push_back(proposal);
    }
    const std::vector<Status> outcomes = co_await commit(proposals);
    co_await for_each_partition([&](const PartitionPtr& partition) -> Task<void> {
        if (const auto place = places.find(partition.get()); place != places.end())
            tier_of(*partition).on_commit(proposals[place->second].commit, outcomes[place->second]);
        co_return;
    });
}

Task<Status> Tier::announce() {
    const auto lacks_it = [](const LogDirectory* directory) {
        return !directory->has_announced_tier();
    };
    if (std::ranges::none_of(services_.partitions.store().online(), lacks_it)) co_return Status{};
    co_return co_await runtime::on_every_shard(world_, [&]() -> Task<Status> {
        for (LogDirectory* directory : services_.partitions.store().online())
            if (lacks_it(directory)) SEALANE_CO_CHECK(co_await directory->announce_tier());
        co_return Status{};
    });
}

Task<void> Tier::maintain_all() {
    if (partitions_.empty()) co_return;
    std::map<const LogDirectory*, TieredPartition::DiskShare> disks;
    co_await runtime::on_every_shard(world_, [&]() -> Task<void> {
        struct Use {
            std::uint64_t replicas = 0;
            std::uint64_t bytes = 0;
        };
        std::map<const LogDirectory*, Use> uses;
        for (const PartitionPtr& partition : open_partitions()) {
            ++uses[&partition->directory()].replicas;
            uses[&partition->directory()].bytes += partition->log().size_bytes();
        }
        for (LogDirectory* directory : services_.partitions.store().online()) {
            const DiskBudget& budget = directory->disk().budget();
            TieredPartition::DiskShare& share = disks[directory];
            share.is_short = directory->fullness().is_full || budget.is_short_for_tier();
            // Where other data fill the disk, small segments would only lengthen the catalogues.
            const std::uint64_t allowed = budget.facts().total_bytes / kActiveSegmentsPartOfDisk;
            if (const Use use = uses[directory]; use.bytes > allowed)
                share.active_bytes = static_cast<std::int64_t>(allowed / use.replicas);
        }
        co_return;
    });
    const WallTime now = services_.partitions.context().cleanup_time();
    co_await for_each_partition([&](const PartitionPtr& partition) {
        const auto disk = disks.find(&partition->directory());
        return tier_of(*partition)
            .maintain(now, disk == disks.end() ? TieredPartition::DiskShare{} : disk->second);
    });
}

// One partition in each round, so that the status knows of the store also while nobody uses it.
Task<void> Tier::probe_some() {
    const std::size_t round = next_probed_++;
    runtime::Locked<std::vector<PartitionPtr>> shared;
    co_await for_each_partition([&](const PartitionPtr& partition) -> Task<void> {
        TieredPartition& tier = tier_of(*partition);
        const auto& damage = tier.troubles().damage;
        if (damage &&
            (round % kRoundsBetweenRechecks == 0 || damage->offsets.to <= partition->log_start()))
            co_await tier.probe();
        if (!damage && tier.commit().has_segments()) shared.lock()->push_back(partition);
    });
    std::vector<PartitionPtr> intact;
    shared.lock()->swap(intact);
    if (intact.empty()) co_return;
    std::ranges::sort(intact, {}, &Partition::id);
    const PartitionPtr& chosen = intact[round % intact.size()];
    co_await runtime::on_shard(world_, chosen->owner(), [&] { return tier_of(*chosen).probe(); });
}

// One at a time, so that the listings after a start leave the store's requests to the readers.
Task<void> Tier::take_inventories() {
    runtime::Locked<std::vector<std::weak_ptr<Partition>>> shared;
    co_await for_each_partition([&](const PartitionPtr& partition) -> Task<void> {
        if (tier_of(*partition).is_inventory_due()) shared.lock()->push_back(partition);
        co_return;
    });
    std::vector<std::weak_ptr<Partition>> due;
    shared.lock()->swap(due);
    for (const std::weak_ptr<Partition>& one : due)
        if (const PartitionPtr partition = one.lock(); partition != nullptr && !tasks_.stopping())
            (void)co_await runtime::on_shard(world_, partition->owner(), [&] {
                return tier_of(*partition).check_intact();
            });
}

Task<void> Tier::sweep_all() {
    const WallTime now = services_.partitions.context().cleanup_time();
    co_await for_each_partition([now](const PartitionPtr& partition) {
        return tier_of(*partition).sweep_if_due(now);
    });
    const Status done = co_await sweep_deleted_topics();
    deletion_trouble_ = done ? std::nullopt : std::optional(done.error());
}

// The active broker with the lowest ID does this for the cluster.
Task<Status> Tier::sweep_deleted_topics() {
    const MetadataStore::ImagePtr image = services_.metadata.image();
    const auto first = std::ranges::find_if(image->brokers(), [](const auto& entry) {
        return entry.second.is_active();
    });
    if (first == image->brokers().end() || first->first != services_.config.node_id ||
        context_.pauses_cleanup())
        co_return Status{};
    kafka::CommitTierRequest request;
    request.deleted_topics = topics_with_leftover_commits(*image);
    const WallTime now = services_.partitions.context().cleanup_time();
    Status done;
    for (const auto& [topic, deleted] : deleted_tiered_topics(*image)) {
        if (now.ms - deleted.ms < to_ms(config_.deleted_lifetime) || !done) continue;
        done = co_await store_.remove_all(TierFolder::prefix_of_topic(services_.cluster_id, topic));
        if (done) request.purged_topics.push_back(topic);
    }
    // After a failure, the next round repeats it.
    if (!request.deleted_topics.empty() || !request.purged_topics.empty())
        (void)co_await send(std::move(request));
    co_return done;
}

}  // namespace sealane::broker
