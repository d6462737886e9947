#include "common/link/open_intents.hpp"

#include "common/client/list_offsets.hpp"
#include "common/client/transactional_producer.hpp"
#include "common/link/kafka_tail.hpp"
#include "common/link/link_topic.hpp"
#include "common/link/link_writers.hpp"
#include "common/link/many_partitions.hpp"
#include "common/link/range_reader.hpp"

#include <algorithm>

namespace sealane::client {

using runtime::Task;

namespace {

constexpr Duration kReadIntentsEvery = 100ms;
constexpr Duration kIntentWrittenWithin = 1s;
constexpr Duration kIntentFenceTimeout = 60s;

Task<Status> compare_intent_with_log(
    RangeReader& reader,
    kafka::LinkPosition& position,
    failover::OtherProducers others,
    Duration timeout
) {
    while (position.intent.is_open() && !reader.at_end()) {
        SEALANE_CO_TRY(const auto fetched, co_await reader.fetch(timeout));
        std::vector<failover::TailBatch> batches;
        for (const kafka::RecordBatch& batch : fetched.batches)
            batches.push_back(
                {batch->base_offset(),
                 batch->next_offset() - batch->base_offset(),
                 batch->producer_id(),
                 batch->producer_epoch(),
                 batch->base_sequence(),
                 batch->is_control()}
            );
        failover::compare_tail(position, batches, fetched.next, others);
    }
    co_return Status{};
}

bool has_open_intent(const IntentPositions& positions) {
    return std::ranges::any_of(positions, [](const auto& entry) {
        return entry.second.intent.is_open();
    });
}

}  // namespace

Task<Result<kafka::LinkPosition>> read_intent(
    ClusterClient& target,
    PartitionId partition,
    kafka::LinkPosition position,
    failover::OtherProducers others,
    Duration timeout
) {
    if (!position.intent.is_open()) co_return position;
    const TopicPartition id{position.target_topic, partition};
    const Instant deadline = target.world().now() + timeout;
    SEALANE_CO_TRY(const auto end, co_await list_offset(target, id, StartAt::latest(), deadline));
    SEALANE_CO_TRY(
        const auto start, co_await list_offset(target, id, StartAt::earliest(), deadline)
    );
    // Advancing the position would hide that the records before the intent are lost.
    SEALANE_CO_TRY(const CopyTail tail, co_await check_tail(target, id, position, timeout));
    if (tail == CopyTail::kLost) {
        position.intent = {};
        co_return position;
    }
    const Offset from = std::max(start.offset, position.intent.from);
    if (from >= end.offset) {
        failover::compare_tail(position, {}, end.offset, others);
        co_return position;
    }
    RangeReader reader(target, id, from, end.offset, Isolation::kReadUncommitted);
    const Status read = co_await compare_intent_with_log(reader, position, others, timeout);
    co_await reader.stop();
    SEALANE_CO_CHECK(read);
    co_return position;
}

Task<Status> read_intents(
    ClusterClient& target,
    IntentPositions& positions,
    failover::OtherProducers others,
    Duration wait,
    Duration timeout
) {
    const Instant until = target.world().now() + wait;
    std::vector<IntentPositions::value_type*> listed;
    for (auto& entry : positions) listed.push_back(&entry);
    Status status{};
    const auto read_one = [&](std::size_t i) -> Task<Status> {
        auto read = co_await read_intent(
            target, listed[i]->first.partition_index, listed[i]->second, others, timeout
        );
        if (read) {
            listed[i]->second = *std::move(read);
        } else {
            status = fail(read.error());
        }
        co_return Status{};
    };
    while (true) {
        SEALANE_CO_CHECK(
            co_await for_each_index(target.world(), listed.size(), kShortReadsAtOnce, read_one)
        );
        if (!status || !has_open_intent(positions) || target.world().now() >= until)
            co_return status;
        if (!co_await target.pause(kReadIntentsEvery)) co_return fail(Error::stopped());
    }
}

Task<Result<std::set<ProducerId>>> fence_intents(
    ClusterClient& target, std::string link, const IntentPositions& positions, Instant deadline
) {
    std::map<std::int32_t, std::map<ProducerId, std::set<TopicPartition>>> by_worker;
    for (const auto& [origin, position] : positions)
        if (position.intent.is_open())
            by_worker[position.intent.worker][position.intent.producer].insert(
                {position.target_topic, origin.partition_index}
            );
    std::set<ProducerId> retired;
    for (const auto& [worker, by_producer] : by_worker) {
        TransactionalProducer producer(
            target,
            worker == 0 ? transactional_id_of(link) : transactional_id_of(link, worker),
            kIntentFenceTimeout
        );
        SEALANE_CO_CHECK(co_await producer.begin_anew(deadline));
        for (const auto& [id, partitions] : by_producer) {
            if (id == producer.id()) {
                SEALANE_CO_CHECK(co_await producer.write_markers(partitions, deadline));
            } else {
                retired.insert(id);
            }
        }
    }
    co_return retired;
}

Task<Status> close_intents(
    ClusterClient& standby, std::string link, IntentPositions& positions, Instant deadline
) {
    if (positions.empty()) co_return Status{};
    runtime::World& world = standby.world();
    while (true) {
        SEALANE_CO_CHECK(co_await read_intents(
            standby,
            positions,
            failover::OtherProducers::kForbidden,
            kIntentWrittenWithin,
            deadline - world.now()
        ));
        if (!has_open_intent(positions)) break;
        // A mirror that replicates the link's other topics may take its ID back meanwhile.
        const auto retired = co_await fence_intents(standby, link, positions, deadline);
        if (world.now() >= deadline)
            co_return fail((retired ? Error(ErrorCode::kDeadlineExceeded) : retired.error())
                               .in("fencing the mirror's last write"));
        for (auto& [origin, position] : positions)
            if (retired && retired->contains(position.intent.producer)) position.intent = {};
    }
    std::vector<kafka::Record> records;
    for (const auto& [origin, position] : positions) {
        SEALANE_CO_TRY(auto record, kafka::position_record(origin, position, world.wall()));
        records.push_back(std::move(record));
    }
    const TopicPartition stored{kafka::positions_topic_of(link), PartitionId(0)};
    co_return co_await write_records(standby, stored, std::move(records), {}, deadline);
}

}  // namespace sealane::client
