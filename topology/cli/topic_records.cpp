#include "topology/cli/topic_records.hpp"

#include "common/client/consumer.hpp"
#include "common/client/list_offsets.hpp"
#include "common/client/producer.hpp"
#include "common/kafka/records/compression.hpp"
#include "topology/base/line_reader.hpp"
#include "topology/cli/cluster_session.hpp"
#include "topology/cli/output.hpp"
#include "topology/cluster/record_json.hpp"
#include "topology/cluster/start_place.hpp"

#include <boost/json/serialize.hpp>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr std::size_t kLongestProducedLine = 32U << 20U;
// Standard input is not the World's, so it is polled: often while lines arrive, then less often.
constexpr Duration kPollBusyInput = 1ms;
constexpr Duration kPollIdleInput = 20ms;

Result<client::ProducerOptions> producer_options(const Invocation& invocation) {
    client::ProducerOptions options;
    const std::string acks = invocation.text("acks");
    if (acks != "0" && acks != "1" && acks != "all") {
        return fail(ErrorCode::kBadConfig, "--acks is 0, 1 or all, not '" + acks + "'");
    }
    options.acks = static_cast<std::int16_t>(acks == "all" ? -1 : acks == "1" ? 1 : 0);
    options.idempotent = options.acks == -1;
    const auto codec = kafka::codec_named(invocation.text("compression"));
    if (!codec)
        return fail(ErrorCode::kBadConfig, "--compression is none, gzip, snappy, lz4 or zstd");
    options.codec = *codec;
    return options;
}

kafka::Record record_of(const std::string& line, const std::string& separator, WallTime now) {
    if (separator.empty()) return kafka::text_record(std::nullopt, line, now);
    const auto at = line.find(separator);
    if (at == std::string::npos) return kafka::text_record(std::nullopt, line, now);
    return kafka::text_record(line.substr(0, at), line.substr(at + separator.size()), now);
}

// Queues lines until the input has no more for now.
Task<Status> queue_lines(
    ClusterSession& session, client::Producer& producer, LineReader& lines, std::int64_t& queued
) {
    const Invocation& invocation = session.context.invocation;
    const std::string separator = invocation.text("key-separator");
    std::optional<PartitionId> partition;
    if (invocation.has("partition"))
        partition = PartitionId(static_cast<std::int32_t>(invocation.number("partition")));
    while (true) {
        if (session.context.interrupted()) lines.stop_reading();
        SEALANE_CO_TRY(const auto line, lines.next());
        if (!line) co_return Status{};
        SEALANE_CO_TRY(const Instant limit, command_deadline(session.context));
        SEALANE_CO_CHECK(co_await producer.enqueue(
            invocation.arguments.front(),
            partition,
            record_of(*line, separator, session.context.world.wall()),
            limit
        ));
        ++queued;
    }
}

// Every line that was read is written, also after Ctrl-C or an error further on in the input.
Task<Result<std::int64_t>> send_lines(
    ClusterSession& session, client::Producer& producer, LineReader& lines
) {
    runtime::World& world = session.context.world;
    std::int64_t queued = 0;
    Instant last_line = world.now();
    while (true) {
        const std::int64_t before = queued;
        const bool is_interrupted = session.context.interrupted();
        const Status read = co_await queue_lines(session, producer, lines, queued);
        if (queued > before) last_line = world.now();
        const bool is_over = !read || is_interrupted || lines.has_ended();
        const bool is_idle = world.now() - last_line >= kPollIdleInput;
        if (is_over || is_idle) {
            SEALANE_CO_TRY(const Instant limit, command_deadline(session.context));
            SEALANE_CO_CHECK(co_await producer.flush(limit));
        }
        if (!read && queued == 0) co_return fail(read.error());
        if (!read)
            co_return fail(read.error().in("after " + count_text(queued) + " records were written")
            );
        if (is_over) co_return queued;
        co_await world.sleep(is_idle ? kPollIdleInput : kPollBusyInput);
    }
}

// Which partitions to read, from where, and where to stop with --exit.
struct ReadPlan {
    std::map<TopicPartition, client::StartAt> starts;
    std::map<TopicPartition, Offset> ends;
};

Task<Result<ReadPlan>> plan_read(ClusterSession& session) {
    const Invocation& invocation = session.context.invocation;
    ReadPlan plan;
    SEALANE_CO_TRY(const auto start, parse_start(invocation.text("offset")));
    SEALANE_CO_TRY(
        const auto topic,
        co_await session.cluster.topic(invocation.arguments.front(), session.deadline)
    );
    std::map<TopicPartition, client::StartAt> latest;
    for (const auto& partition : topic.partitions) {
        if (invocation.has("partition") && partition.id.value != invocation.number("partition"))
            continue;
        plan.starts.emplace(TopicPartition{topic.name, partition.id}, start);
        latest.emplace(TopicPartition{topic.name, partition.id}, client::StartAt::latest());
    }
    if (plan.starts.empty()) {
        co_return fail(
            ErrorCode::kUnknownTopicOrPartition,
            topic.name + " has no partition " + invocation.text("partition")
        );
    }
    if (!invocation.enabled("exit")) co_return plan;
    auto listed = co_await client::list_offsets(session.cluster, latest, false, session.deadline);
    for (auto& [partition, end] : listed) {
        if (!end) co_return fail(end.error().in(partition.to_string()));
        plan.ends.emplace(partition, end->offset);
    }
    co_return plan;
}

// Takes partitions out of `ends` that were read to their end.
void drop_finished(const client::Consumer& consumer, std::map<TopicPartition, Offset>& ends) {
    std::erase_if(ends, [&](const auto& entry) {
        const auto position = consumer.position(entry.first);
        return entry.second.value == 0 || (position && *position >= entry.second);
    });
}

// Nothing came for --timeout although the end is not reached.
Error stuck(const client::Consumer& consumer, const ReadPlan& plan) {
    const auto& [partition, end] = *plan.ends.begin();
    const Offset at = consumer.position(partition).value_or(kNoOffset);
    return {
        ErrorCode::kDeadlineExceeded,
        "no more records came: " + partition.to_string() + " is at offset " +
            std::to_string(at.value) + ", its end is " + std::to_string(end.value)
    };
}

std::string text_line(const kafka::Record& record, const std::string& separator) {
    std::string line;
    if (!separator.empty() && record.key) line.append(record.key->text()).append(separator);
    if (record.value) line.append(record.value->text());
    return line + "\n";
}

// A terminal gets what it can show, everybody else the bytes.
void print_batch(const std::vector<client::ConsumerRecord>& records, const Invocation& invocation) {
    const std::string separator = invocation.text("key-separator");
    std::string out;
    for (const auto& record : records) {
        if (invocation.json()) {
            out += boost::json::serialize(record_json(record)) + "\n";
        } else {
            out += text_line(record.record, separator);
        }
    }
    if (invocation.json()) {
        print_json_text(out);
    } else if (on_terminal()) {
        print(out);
    } else {
        print_bytes(out);
    }
}

Task<Status> print_records(ClusterSession& session, client::Consumer& consumer, ReadPlan plan) {
    const Invocation& invocation = session.context.invocation;
    const std::int64_t limit = invocation.number("count");
    std::int64_t printed = 0;
    SEALANE_CO_TRY(Instant patience, command_deadline(session.context));
    while (!session.context.interrupted()) {
        if (invocation.enabled("exit")) {
            drop_finished(consumer, plan.ends);
            if (plan.ends.empty()) break;
            if (session.context.world.now() >= patience) co_return fail(stuck(consumer, plan));
        }
        SEALANE_CO_TRY(auto records, co_await consumer.poll(session.context.world.now() + 200ms));
        if (limit != 0 && std::cmp_greater(records.size(), limit - printed))
            records.resize(static_cast<std::size_t>(limit - printed));
        printed += static_cast<std::int64_t>(records.size());
        print_batch(records, invocation);
        if (limit != 0 && printed == limit) break;
        if (!records.empty()) {
            SEALANE_CO_TRY(patience, command_deadline(session.context));
        }
    }
    co_return Status{};
}

}  // namespace

Task<Result<ExitCode>> produce_records(ClusterSession& session) {
    const Invocation& invocation = session.context.invocation;
    SEALANE_CO_TRY(const auto options, producer_options(invocation));
    const std::string file = invocation.has("file") ? invocation.text("file") : "-";
    SEALANE_CO_TRY(
        auto lines, LineReader::open(file, kLongestProducedLine, LineReader::LongLines::kRefuse)
    );
    client::Producer producer(session.cluster, options);
    const auto sent = co_await send_lines(session, producer, lines);
    co_await producer.stop();
    if (!sent) co_return fail(sent.error());
    note(
        count_text(*sent) + " records written to " + invocation.arguments.front() + " in " +
        session.name
    );
    co_return ExitCode::kOk;
}

Task<Result<ExitCode>> consume_records(ClusterSession& session) {
    SEALANE_CO_TRY(auto plan, co_await plan_read(session));
    client::Consumer consumer(session.cluster, {});
    for (const auto& [partition, start] : plan.starts) consumer.assign(partition, start);
    const Status status = co_await print_records(session, consumer, std::move(plan));
    co_await consumer.stop();
    if (!status) co_return fail(status.error());
    co_return ExitCode::kOk;
}

}  // namespace sealane::topology
