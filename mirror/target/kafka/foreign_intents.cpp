// ForeignTarget: positions that were read from the target's log, or that its responses have
// confirmed. They are stored with the next transaction. Until then, the stored intent covers them.

#include "common/link/many_partitions.hpp"
#include "common/link/open_intents.hpp"
#include "common/link/role_topic.hpp"
#include "mirror/target/kafka/foreign_target.hpp"

namespace sealane::mirror {

using runtime::Task;

namespace {

constexpr Duration kReadIntentTimeout = 5s;
// A fenced worker still writes the intent that it has committed.
constexpr Duration kWorkerWritesWithin = 1s;

}  // namespace

failover::OtherProducers ForeignTarget::other_producers() const {
    return board_.context.half.into_kafka ? failover::OtherProducers::kForbidden
                                          : failover::OtherProducers::kAllowed;
}

void ForeignTarget::advance(const kafka::MirrorOrigin& origin, kafka::LinkPosition position) {
    positions_[origin] = std::move(position);
    unstored_.insert(origin);
}

Task<Status> ForeignTarget::read_intent(kafka::MirrorOrigin origin) {
    const auto known = positions_.find(origin);
    if (known == positions_.end() || !known->second.intent.is_open() ||
        position_in(known->second.target_topic, origin) == nullptr)
        co_return Status{};
    const kafka::LinkPosition before = known->second;
    SEALANE_CO_TRY(
        auto read,
        co_await client::read_intent(
            board_.context.cluster,
            origin.partition_index,
            before,
            other_producers(),
            kReadIntentTimeout
        )
    );
    const kafka::LinkPosition* const now = position_in(before.target_topic, origin);
    if (!joined() || now == nullptr || *now != before)
        co_return fail(ErrorCode::kBusy, "the position has changed meanwhile");
    if (read != before) advance(origin, std::move(read));
    co_return Status{};
}

Task<std::map<TopicPartition, ErrorCode>> ForeignTarget::read_asked_intents(
    const std::set<TopicPartition>& asked
) {
    std::vector<std::pair<kafka::MirrorOrigin, TopicPartition>> open;
    for (const auto& [origin, position] : positions_) {
        if (!position.intent.is_open()) continue;
        const auto carried = board_.copies.find({origin.topic_name, origin.partition_index});
        // Another source topic of the same target partition may be writing its intent.
        if (carried != board_.copies.end() && carried->second.origin == origin &&
            carried->second.copy.state() == PartitionCopy::State::kAsking &&
            carried->second.copy.parts_in_flight() == 0 && !is_shared(origin) &&
            asked.contains(carried->second.target()))
            open.emplace_back(origin, carried->second.target());
    }
    std::map<TopicPartition, ErrorCode> errors;
    if (open.empty()) co_return errors;
    const auto read_one = [&](std::size_t i) -> Task<Status> {
        const kafka::MirrorOrigin& origin = open[i].first;
        const Status read = co_await read_intent(origin);
        if (read) co_return Status{};
        errors[open[i].second] = read.error().code();
        const auto carried = board_.copies.find({origin.topic_name, origin.partition_index});
        if (carried != board_.copies.end())
            carried->second.copy.retry_later(
                board_.world().now(), read.error().in("reading the link's last write at the target")
            );
        co_return Status{};
    };
    (void)co_await client::for_each_index(
        board_.world(), open.size(), client::kShortReadsAtOnce, read_one
    );
    co_return errors;
}

// Commands, and workers of an older version, read only the stored positions.
Task<Status> ForeignTarget::store_written_intents(Instant deadline) {
    client::ClusterClient& cluster = board_.context.cluster;
    client::IntentPositions open;
    std::set<std::string> topics;
    for (const auto& [origin, position] : reader_.positions().positions) {
        if (!position.intent.is_open() || board_.moved.contains(origin.topic_name)) continue;
        open.emplace(origin, position);
        topics.insert(position.target_topic);
    }
    if (open.empty()) co_return Status{};
    SEALANE_CO_CHECK(co_await cluster.refresh(std::move(topics), deadline));
    std::erase_if(open, [&cluster](const auto& entry) {
        const client::TopicInfo* const topic = cluster.metadata().topic(entry.second.target_topic);
        return topic == nullptr || topic->id != entry.second.target_topic_id;
    });
    const client::IntentPositions before = open;
    // A partition that cannot be read now is read when its copy asks for the position.
    (void)co_await client::read_intents(
        cluster,
        open,
        other_producers(),
        owner_.workers > 0 ? kWorkerWritesWithin : Duration(0),
        kReadIntentTimeout
    );
    std::vector<kafka::Record> records;
    for (const auto& [origin, position] : open) {
        if (position == before.at(origin)) continue;
        SEALANE_CO_TRY(
            auto record, kafka::position_record(origin, position, board_.world().wall())
        );
        records.push_back(std::move(record));
    }
    if (records.empty()) co_return Status{};
    SEALANE_CO_CHECK(co_await write_and_commit(std::move(records), deadline));
    SEALANE_CO_CHECK(co_await client::await_stable(cluster, reader_.partition(), deadline));
    co_return co_await reader_.read(deadline);
}

bool ForeignTarget::is_intended(const TopicPartition& partition, ProducerId id, ProducerEpoch epoch)
    const {
    return std::ranges::any_of(positions_, [&](const auto& entry) {
        const kafka::WriteIntent& intent = entry.second.intent;
        return intent.producer == id && intent.epoch == epoch &&
               entry.first.partition_index == partition.partition &&
               entry.second.target_topic == partition.topic;
    });
}

}  // namespace sealane::mirror
