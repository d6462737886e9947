#include "broker/app/exporter_figures.hpp"

#include "broker/api/count_request.hpp"
#include "broker/peers/peers.hpp"
#include "common/runtime/on_shard.hpp"

#include <algorithm>
#include <numeric>
#include <utility>

namespace sealane::broker {

using runtime::ShardId;
using runtime::Task;

namespace {

constexpr Duration kFiguresPatience = 2s;
// A shard serves its clients again after visiting this many partitions or commits.
constexpr std::size_t kVisitsInOneTurn = 1000;

ExporterSample::Replica sample_of_replica(Partition& partition) {
    ExporterSample::Replica sample{partition.id(), partition.log().size_bytes()};
    sample.requests = partition.requests();
    sample.records_in = partition.traffic().records_in;
    sample.bytes_in = partition.traffic().bytes_in;
    sample.bytes_out = partition.traffic().bytes_out;
    if (!partition.leads()) return sample;
    const std::size_t replicas = partition.replica_count();
    const bool is_at_min_isr = std::cmp_equal(
        partition.leadership().isr().size(),
        min_insync_replicas(partition.config().min_insync_replicas, replicas)
    );
    sample.leadership = {
        replicas,
        partition.is_under_min_isr(),
        is_at_min_isr,
        partition.log_start(),
        partition.high_watermark()
    };
    return sample;
}

Task<void> sample_replicas(
    const Services& services, ShardId shard, std::vector<ExporterSample::Replica>& replicas
) {
    const auto& all = services.partitions.all();
    std::size_t visits = 0;
    for (auto at = all.begin(); at != all.end();) {
        Partition& partition = *at->second;
        if (partition.owner() == shard && !partition.closed())
            replicas.push_back(sample_of_replica(partition));
        if (++visits % kVisitsInOneTurn != 0) {
            ++at;
            continue;
        }
        const TopicPartition last = at->first;  // the table may change meanwhile
        co_await services.world.waits().give_way();
        at = all.upper_bound(last);
    }
}

// The commits on one partition, and where their lags go.
struct LagRequest {
    std::vector<Offset> commits;
    std::vector<std::optional<std::int64_t>*> lags;
};
using LagRequests = std::map<TopicPartition, LagRequest>;

Task<LagRequests> lag_requests_of(
    runtime::World& world, std::vector<ExporterSample::Group>& groups
) {
    LagRequests requests;
    std::size_t visits = 0;
    for (auto& [standing, lags] : groups) {
        lags.resize(standing.committed.size());
        for (std::size_t i = 0; i < lags.size(); ++i) {
            LagRequest& request = requests[standing.committed[i].first];
            request.commits.push_back(standing.committed[i].second);
            request.lags.push_back(&lags[i]);
            if (++visits % kVisitsInOneTurn == 0) co_await world.waits().give_way();
        }
    }
    co_return requests;
}

Task<void> count_own_lags(const Services& services, ShardId shard, const LagRequests& requests) {
    std::size_t visits = 0;
    for (const auto& [id, request] : requests) {
        if (++visits % kVisitsInOneTurn == 0) co_await services.world.waits().give_way();
        const PartitionPtr partition = services.partitions.find(id);
        if (partition == nullptr || partition->owner() != shard) continue;
        for (std::size_t i = 0; i < request.commits.size(); ++i) {
            if (partition->closed() || !partition->leads()) break;
            const auto lag =
                co_await partition->count_records(request.commits[i], partition->high_watermark());
            if (lag) *request.lags[i] = *lag;
            if (++visits % kVisitsInOneTurn == 0) co_await services.world.waits().give_way();
        }
    }
}

Task<void> ask_other_leaders(const Services& services, const Image& image, const LagRequests& all) {
    std::map<BrokerId, std::map<TopicPartition, std::vector<Offset>>> by_leader;
    for (const auto& [id, request] : all)
        if (const PartitionState* const state = image.partition(id);
            state != nullptr && state->leader != kNoBroker &&
            state->leader != services.config.node_id)
            by_leader[state->leader][id] = request.commits;
    const Instant deadline = services.world.now() + kFiguresPatience;
    for (const auto& [leader, commits] : by_leader) {
        const auto send = [&, request = count_request(commits)] {
            return services.peers.send(leader, PeerLane::kBroker, request, deadline);
        };
        const auto answer = co_await runtime::on_every_shard(services.world, send);
        if (!answer) continue;
        for (const auto& topic : answer->topics) {
            for (const auto& found : topic.partitions) {
                const auto asked = all.find({topic.name, found.partition_index});
                if (found.error_code != ErrorCode::kNone || asked == all.end()) continue;
                const LagRequest& request = asked->second;
                for (std::size_t i = 0; i < request.commits.size(); ++i)
                    *request.lags[i] = found.count_for(request.commits, i);
            }
        }
    }
}

// It runs on the first shard, which owns the coordinators.
Task<void> sample_shards(const Services& services, ExporterSample& sample) {
    if (services.groups.standings)
        for (GroupStanding& group : services.groups.standings())
            sample.groups.push_back({std::move(group)});
    const LagRequests lags = co_await lag_requests_of(services.world, sample.groups);
    std::vector<ShardId> shards(services.world.shard_count());
    std::iota(shards.begin(), shards.end(), runtime::kFirstShard);
    sample.replicas.resize(shards.size());
    co_await runtime::on_each_shard(services.world, shards, [&](ShardId shard) -> Task<void> {
        co_await sample_replicas(services, shard, sample.replicas[shard]);
        co_await count_own_lags(services, shard, lags);
    });
    co_await ask_other_leaders(services, *sample.image, lags);
}

}  // namespace

Task<ExporterSample> ExporterFigures::sample() const {
    ExporterSample sample;
    sample.image = services_.partitions.image();
    if (!sample.image) co_return sample;
    sample.node_id = services_.config.node_id;
    sample.is_controller = services_.active_controller() == sample.node_id;
    sample.unclean_elections = unclean_elections_;
    sample.connections = connections_();
    co_await runtime::on_shard(services_.world, runtime::kFirstShard, [&] {
        return sample_shards(services_, sample);
    });
    co_return sample;
}

void ExporterFigures::count_unclean_elections(const Image& before, const Image& after) {
    for (const auto& [name, topic] : after.topics()) {
        const Image::TopicPtr old = before.topic(topic->id);
        if (old == nullptr || old == topic) continue;
        for (std::size_t i = 0; i < std::min(old->partitions.size(), topic->partitions.size());
             ++i) {
            const PartitionState& now = topic->partitions[i];
            if (now.leader == services_.config.node_id && now.recovering &&
                !old->partitions[i].recovering)
                ++unclean_elections_;
        }
    }
}

}  // namespace sealane::broker
