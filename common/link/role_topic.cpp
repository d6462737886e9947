#include "common/link/role_topic.hpp"

#include "common/client/list_offsets.hpp"
#include "common/kafka/records/versioned_record.hpp"
#include "common/link/contested_transaction.hpp"
#include "common/link/link_topic.hpp"
#include "common/link/record_stream.hpp"

#include <algorithm>

template struct sealane::kafka::MessageCodec<sealane::client::KafkaRoles>;

namespace sealane::client {
namespace {

using runtime::Task;

constexpr Duration kRoleTransactionTimeout = 60s;
constexpr Duration kRoleMarkersWithin = 3s;
constexpr std::size_t kTransactionBatchBytes = 256U << 10U;

TopicPartition role_partition() {
    return {std::string(kRoleTopic), PartitionId(0)};
}

// The last record is usually followed only by its marker.
Task<Result<KafkaRoles>> read_last_roles(ClusterClient& cluster, Instant deadline) {
    SEALANE_CO_TRY(
        const auto end,
        co_await list_offset(cluster, role_partition(), StartAt::latest(), deadline, true)
    );
    for (std::int64_t window = 2;; window *= 4) {
        const Offset from = std::max(Offset(0), end.offset - window);
        std::optional<BufferSlice> last;
        const auto keep = [&last](const kafka::Record& record) { last = record.value; };
        SEALANE_CO_CHECK(co_await visit_committed(
            cluster, role_partition(), {from, end.offset}, keep, deadline - cluster.world().now()
        ));
        if (last) co_return kafka::read_versioned<KafkaRoles>(last);
        if (from == Offset(0)) co_return KafkaRoles{};
    }
}

Task<Status> try_role_change(ClusterClient& cluster, const RoleChange& change, Instant deadline) {
    runtime::World& world = cluster.world();
    TransactionalProducer producer(cluster, "sealane-roles", kRoleTransactionTimeout);
    SEALANE_CO_CHECK(co_await producer.begin_anew(deadline));
    SEALANE_CO_CHECK(co_await await_stable(
        cluster, role_partition(), std::min(deadline, world.now() + kRoleMarkersWithin)
    ));
    SEALANE_CO_TRY(KafkaRoles roles, co_await read_last_roles(cluster, deadline));
    if (const Status changed = co_await change(roles, producer); !changed) {
        // An open transaction would block read_committed consumers until it times out.
        (void)co_await producer.begin_anew(deadline);
        co_return changed;
    }
    std::vector<kafka::Record> records{kafka::text_record("roles", std::nullopt, world.wall())};
    SEALANE_CO_TRY(records.front().value, kafka::versioned(roles));
    SEALANE_CO_TRY(
        const Offset written,
        co_await write_in_transaction(producer, role_partition(), std::move(records), deadline)
    );
    SEALANE_CO_CHECK(co_await producer.commit(deadline));
    // The caller's next read must see the change.
    while (true) {
        SEALANE_CO_TRY(
            const auto stable,
            co_await list_offset(cluster, role_partition(), StartAt::latest(), deadline, true)
        );
        if (stable.offset > written) co_return Status{};
        if (world.now() >= deadline)
            co_return fail(ErrorCode::kDeadlineExceeded, "the commit is not visible yet");
        if (!co_await cluster.pause(10ms)) co_return fail(Error::stopped());
    }
}

}  // namespace

Task<Status> await_stable(ClusterClient& cluster, TopicPartition partition, Instant deadline) {
    SEALANE_CO_TRY(
        const auto end, co_await list_offset(cluster, partition, StartAt::latest(), deadline)
    );
    while (cluster.world().now() < deadline) {
        const auto stable =
            co_await list_offset(cluster, partition, StartAt::latest(), deadline, true);
        if (stable && stable->offset >= end.offset) co_return Status{};
        if (!co_await cluster.pause(20ms)) co_return fail(Error::stopped());
    }
    co_return fail(ErrorCode::kBusy, "a transaction is open in " + partition.to_string());
}

Task<Result<Offset>> write_in_transaction(
    TransactionalProducer& producer,
    TopicPartition partition,
    std::vector<kafka::Record> records,
    Instant deadline
) {
    SEALANE_ASSERT(!records.empty());
    std::vector<TransactionalProducer::Batches> parts(1);
    parts.front().partition = partition;
    for (std::size_t i = 0; i < records.size();) {
        kafka::RecordBatchBuilder builder(
            {.codec = kafka::Codec::kLz4, .size_limit = kTransactionBatchBytes}
        );
        while (i < records.size() && builder.add(records[i])) ++i;
        SEALANE_CO_TRY(const auto batch, std::move(builder).build());
        parts.front().batches.push_back(batch.bytes());
    }
    SEALANE_CO_TRY(const auto written, co_await producer.write(std::move(parts), deadline));
    if (const auto& refusal = written.front().error)
        co_return fail(refusal->in(partition.to_string()));
    co_return written.front().offsets.front();
}

Task<Result<KafkaRoles>> read_roles(ClusterClient& cluster, Instant deadline) {
    const std::string name(kRoleTopic);
    if (cluster.metadata().topic(name) == nullptr)
        SEALANE_CO_CHECK(co_await cluster.refresh({name}, deadline));
    Result<KafkaRoles> roles = fail(ErrorCode::kUnknownTopicOrPartition);
    if (cluster.metadata().topic(name) != nullptr)
        roles = co_await read_last_roles(cluster, deadline);
    if (roles) co_return roles;
    const ErrorCode code = roles.error().code();
    if (code == ErrorCode::kUnknownTopicOrPartition || code == ErrorCode::kTopicAuthorizationFailed)
        co_return fail(
            ErrorCode::kUnsupportedVersion, "it serves no mirror API, and shows no topic " + name
        );
    co_return fail(roles.error().in(name));
}

Task<Status> change_roles_with(ClusterClient& cluster, RoleChange change, Instant deadline) {
    const auto attempt = [&] { return try_role_change(cluster, change, deadline); };
    const auto should_repeat = [](ErrorCode code) {
        return means_aborted_transaction(code) || is_retriable(code);
    };
    co_return co_await repeat_transaction(cluster, attempt, should_repeat, deadline);
}

Task<Status> change_roles(
    ClusterClient& cluster, std::function<Status(KafkaRoles&)> change, Instant deadline
) {
    // Mirrors repeat their requests, which must not abort the changes of others.
    SEALANE_CO_TRY(const KafkaRoles before, co_await read_last_roles(cluster, deadline));
    KafkaRoles after = before;
    SEALANE_CO_CHECK(change(after));
    if (after == before) co_return Status{};
    const auto only_roles = [&change](KafkaRoles& roles, TransactionalProducer&) -> Task<Status> {
        co_return change(roles);
    };
    co_return co_await change_roles_with(cluster, only_roles, deadline);
}

Task<Status> declare_kafka(ClusterClient& cluster, FenceTerms terms, Instant deadline) {
    if (co_await cluster.send_any(kafka::MirrorLinksRequest{}, deadline))
        co_return fail(
            ErrorCode::kUnsupported, "it is a Sealane cluster, but is declared as Apache Kafka"
        );
    SEALANE_CO_CHECK(co_await make_link_topic(cluster, std::string(kRoleTopic), deadline, 1));
    const auto store = [&terms](KafkaRoles& roles) {
        roles.terms = terms;
        return Status{};
    };
    co_return co_await change_roles(cluster, store, deadline);
}

}  // namespace sealane::client
