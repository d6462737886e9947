#include "topology/cli/topics/topic_records.hpp"

#include "common/base/words.hpp"
#include "common/client/producer.hpp"
#include "common/kafka/records/compression.hpp"
#include "topology/base/line_reader.hpp"
#include "topology/base/progress_meter.hpp"
#include "topology/cli/cluster_session.hpp"
#include "topology/cli/interruption.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/topics/key_partitioner.hpp"
#include "topology/cli/topics/record_encoder.hpp"
#include "topology/cli/topics/record_template.hpp"
#include "topology/cluster/record_json.hpp"

#include <boost/json/object.hpp>

#include <deque>
#include <utility>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr std::size_t kLongestProducedLine = 32U << 20U;
// Standard input is not the World's, so it is polled: often while lines arrive, then less often.
constexpr Duration kPollBusyInput = 1ms;
constexpr Duration kPollIdleInput = 20ms;

Result<client::ProducerOptions> producer_options(const Invocation& invocation) {
    client::ProducerOptions options;
    const std::string acks = invocation.text("acks") == "-1" ? "all" : invocation.text("acks");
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

// What the flags say about every record.
struct RecordShape {
    std::string separator;
    std::string unescaped_separator;  // a tab for \t; a line may have either form
    std::optional<std::string> key;
    std::vector<kafka::RecordHeader> headers;
    bool empty_is_null = false;
    std::optional<PartitionId> partition;
    KeyPartitioner partitioner = nullptr;
    bool is_json = false;
    RecordEncoder encoder;

    [[nodiscard]] Result<kafka::Record> record_of(
        std::string_view line, WallTime now, std::set<std::string>& ignored
    ) const {
        return is_json ? record_of_json(line, now, ignored) : record_of_text(line, now);
    }

    // An empty line is no JSON, but it may stand for a tombstone.
    [[nodiscard]] bool skips(std::string_view line) const {
        return (is_json || (encoder.values && !empty_is_null)) && trimmed(line).empty();
    }

    [[nodiscard]] Result<kafka::Record> record_of_json(
        std::string_view line, WallTime now, std::set<std::string>& ignored
    ) const {
        SEALANE_TRY(kafka::Record record, parse_record_json(line, ignored));
        record.timestamp = now;
        if (!record.key && key) record.key = BufferSlice::copy_of(*key);
        record.headers.insert(record.headers.end(), headers.begin(), headers.end());
        return record;
    }

    [[nodiscard]] kafka::Record record_of_text(std::string_view line, WallTime now) const {
        auto at = separator.empty() ? std::string_view::npos : line.find(separator);
        std::size_t length = separator.size();
        if (unescaped_separator != separator && line.find(unescaped_separator) < at) {
            at = line.find(unescaped_separator);
            length = unescaped_separator.size();
        }
        const bool has_key = at != std::string_view::npos;
        const std::string_view value = has_key ? line.substr(at + length) : line;
        kafka::Record record = kafka::text_record(
            has_key ? line.substr(0, at) : std::optional<std::string_view>(key), value, now
        );
        if (empty_is_null && value.empty()) record.value.reset();
        if (empty_is_null && at == 0) record.key.reset();
        record.headers = headers;
        return record;
    }
};

Result<RecordShape> record_shape(const Invocation& invocation) {
    RecordShape shape;
    shape.is_json = invocation.text("input") == "json";
    if (!shape.is_json && invocation.text("input") != "text")
        return fail(ErrorCode::kBadConfig, "--input is text or json");
    if (shape.is_json && (invocation.has("key-separator") || invocation.has("tombstone")))
        return fail(
            ErrorCode::kBadConfig,
            "--input=json cannot be combined with --key-separator or --tombstone"
        );
    SEALANE_TRY(shape.partitioner, key_partitioner_named(invocation.text("partitioner")));
    shape.separator = invocation.text("key-separator");
    shape.unescaped_separator = without_escapes(shape.separator);
    if (invocation.has("key")) shape.key = invocation.text("key");
    shape.empty_is_null = invocation.enabled("tombstone");
    if (invocation.number("partition") != -1)
        shape.partition = PartitionId(static_cast<std::int32_t>(invocation.number("partition")));
    if (!invocation.has("header")) return shape;
    for (const std::string& header : invocation.flags.at("header")) {
        // kcat writes NAME=VALUE, and rpk writes NAME:VALUE.
        const auto at = header.find_first_of("=:");
        if (at == 0 || at == std::string::npos)
            return fail(ErrorCode::kBadConfig, "--header: '" + header + "' is not NAME=VALUE");
        shape.headers.push_back(
            {header.substr(0, at), BufferSlice::copy_of(std::string_view(header).substr(at + 1))}
        );
    }
    return shape;
}

// Which lines the cluster has acknowledged.
class LineOutcomes {
 public:
    void add(client::PendingDelivery delivery) {
        pending_.emplace_back(++lines_, std::move(delivery));
    }
    void skip_line() { ++lines_; }
    [[nodiscard]] std::int64_t lines() const { return lines_; }
    [[nodiscard]] std::int64_t queued() const { return counted_ + std::ssize(pending_); }

    // Counts the oldest deliveries that have ended, or at the end all of them.
    Task<void> count(bool is_at_end) {
        while (!pending_.empty() && (is_at_end || pending_.front().second.is_done())) {
            auto [line, delivery] = std::move(pending_.front());
            bool is_written = false;
            if (delivery.is_done()) is_written = (co_await delivery.wait()).has_value();
            pending_.pop_front();
            ++counted_;
            if (is_written) {
                ++written_;
            } else if (!failed_.empty() && failed_.back().second == line - 1) {
                failed_.back().second = line;
            } else if (failed_.size() <= kRangesShown) {
                failed_.emplace_back(line, line);
            }
        }
    }

    // "2 of 3 records were written; not acknowledged: line 2"
    [[nodiscard]] std::string text() const {
        std::string text =
            count_text(written_) + " of " + count_text(counted_) + " records were written";
        for (std::size_t i = 0; i < failed_.size(); ++i) {
            if (i == kRangesShown) return text + ", and more";
            const auto [first, last] = failed_[i];
            text += i == 0 ? "; not acknowledged: " : ", ";
            text += first == last ? "line " : "lines " + std::to_string(first) + " to ";
            text += std::to_string(last);
        }
        return text;
    }

 private:
    static constexpr std::size_t kRangesShown = 20;

    std::deque<std::pair<std::int64_t, client::PendingDelivery>> pending_;  // with their lines
    std::int64_t lines_ = 0;
    std::int64_t counted_ = 0;
    std::int64_t written_ = 0;
    std::vector<std::pair<std::int64_t, std::int64_t>> failed_;  // first and last line
};

// Whether the error says nothing about the lines that follow.
bool is_fault_of_record(const Error& error) {
    return error.code() == ErrorCode::kMessageTooLarge ||
           error.code() == ErrorCode::kRecordListTooLarge ||
           error.code() == ErrorCode::kInvalidRecord;
}

// What has become of the input so far.
struct ProducedInput {
    LineOutcomes outcomes;
    std::set<std::string> ignored_members;  // of JSON lines
    bool has_hashed_tombstone = false;      // its key chose one of several partitions
};

// Returns nothing if the producer is to choose.
Task<Result<std::optional<PartitionId>>> place_record(
    ClusterSession& session,
    const RecordShape& shape,
    const kafka::Record& record,
    ProducedInput& input,
    Instant deadline
) {
    if (shape.partition || !record.key) co_return shape.partition;
    const std::string& name = session.context.invocation.arguments.front();
    const client::TopicInfo* const known = session.cluster.metadata().topic(name);
    std::size_t count = known == nullptr ? 0 : known->partitions.size();
    if (count == 0) {
        SEALANE_CO_TRY(const auto topic, co_await session.cluster.topic(name, deadline));
        count = topic.partitions.size();
    }
    if (count == 0) co_return fail(ErrorCode::kLeaderNotAvailable, name + " has no partitions");
    if (count > 1 && !record.value) input.has_hashed_tombstone = true;
    co_return shape.partitioner(record.key->view(), static_cast<std::int32_t>(count));
}

void warn_of_input(const Invocation& invocation, const ProducedInput& input) {
    for (const std::string& member : input.ignored_members)
        note(
            "warning: the JSON member '" + member +
            "' was ignored; only key, value and headers are written"
        );
    if (input.has_hashed_tombstone && !invocation.has("partitioner"))
        note(
            "note: the tombstones were placed as Java clients place their keys. For keys that "
            "librdkafka or kcat wrote, rerun with --partitioner=crc32"
        );
}

// Queues lines until the input has no more for now.
Task<Status> queue_lines(
    ClusterSession& session,
    client::Producer& producer,
    LineReader& lines,
    RecordShape& shape,
    ProducedInput& input
) {
    LineOutcomes& outcomes = input.outcomes;
    const Invocation& invocation = session.context.invocation;
    runtime::World& world = session.context.world;
    // Input from a terminal or a pipe would be mixed with the progress line.
    Progress progress(invocation.enabled("quiet") || !invocation.has("file"));
    ProgressMeter meter(progress, "producing", "records", std::nullopt, world.now());
    while (true) {
        if (session.context.interrupted()) lines.stop_reading();
        SEALANE_CO_TRY(const auto line, lines.next());
        if (!line) co_return Status{};
        if (shape.skips(*line)) {
            outcomes.skip_line();
            continue;
        }
        auto record = shape.record_of(*line, world.wall(), input.ignored_members);
        if (record && (shape.encoder.keys || shape.encoder.values)) {
            const Status encoded = co_await shape.encoder.encode(session.context, *record);
            if (!encoded) record = fail(encoded.error());
        }
        if (!record)
            co_return fail(record.error().in("line " + std::to_string(outcomes.lines() + 1)));
        SEALANE_CO_TRY(const Instant limit, command_deadline(session.context));
        SEALANE_CO_TRY(
            const auto partition, co_await place_record(session, shape, *record, input, limit)
        );
        SEALANE_CO_TRY(
            auto delivery,
            co_await producer.enqueue(
                invocation.arguments.front(), partition, *std::move(record), limit
            )
        );
        outcomes.add(std::move(delivery));
        co_await outcomes.count(false);
        meter.update(outcomes.queued(), world.now());
    }
}

// Every line that was read is written, also after Ctrl-C or an error further on in the input. A
// line that the broker refuses does not hold up the others.
Task<Result<std::int64_t>> send_lines(
    ClusterSession& session, client::Producer& producer, LineReader& lines
) {
    runtime::World& world = session.context.world;
    SEALANE_CO_TRY(RecordShape shape, record_shape(session.context.invocation));
    SEALANE_CO_TRY(shape.encoder, co_await open_record_encoder(session));
    ProducedInput input;
    LineOutcomes& outcomes = input.outcomes;
    Status read{};
    Status delivered{};
    Instant last_line = world.now();
    while (true) {
        const std::int64_t before = outcomes.queued();
        const bool is_interrupted = session.context.interrupted();
        read = co_await queue_lines(session, producer, lines, shape, input);
        if (outcomes.queued() > before) last_line = world.now();
        const bool is_over = !read || is_interrupted || lines.has_ended();
        const bool is_idle = world.now() - last_line >= kPollIdleInput;
        Status flushed{};
        if (is_over || is_idle) {
            SEALANE_CO_TRY(const Instant limit, command_deadline(session.context));
            flushed = co_await producer.flush(limit);
        }
        if (!flushed) delivered = flushed;
        if (is_over || (!flushed && !is_fault_of_record(flushed.error()))) break;
        if (!flushed) note("warning: " + flushed.error().to_string());
        co_await world.sleep(is_idle ? kPollIdleInput : kPollBusyInput);
    }
    warn_of_input(session.context.invocation, input);
    const std::int64_t queued = outcomes.queued();
    if (!delivered) {
        co_await outcomes.count(true);
        std::string detail = delivered.error().detail() + "; " + outcomes.text();
        if (!read || !lines.has_ended())
            detail += "; nothing after line " + std::to_string(outcomes.lines()) + " was sent";
        if (!read) detail += " (" + read.error().to_string() + ")";
        co_return fail(delivered.error().code(), std::move(detail));
    }
    if (read) co_return queued;
    if (queued == 0) co_return fail(read.error());
    co_return fail(read.error().in("after " + count_text(queued) + " records were written"));
}

}  // namespace

Task<Result<ExitCode>> produce_records(ClusterSession& session) {
    const Invocation& invocation = session.context.invocation;
    SEALANE_CO_TRY(const auto options, producer_options(invocation));
    const std::string file = invocation.has("file") ? invocation.text("file") : "-";
    SEALANE_CO_TRY(
        auto lines, LineReader::open(file, kLongestProducedLine, LineReader::LongLines::kRefuse)
    );
    set_interruption_note(
        "interrupted before the cluster had acknowledged every line; the last ones may be missing"
    );
    client::Producer producer(session.cluster, options);
    const auto sent = co_await send_lines(session, producer, lines);
    co_await producer.stop();
    if (!sent) co_return fail(sent.error());
    const std::string place = invocation.arguments.front() + " in " + session.name;
    note(
        count_text(*sent) + (options.acks == 0
                                 ? " records sent to " + place +
                                       "; with --acks=0, it is unknown whether they were written"
                                 : " records written to " + place)
    );
    if (invocation.json())
        print_json(boost::json::object{
            {"cluster", session.name}, {"topic", invocation.arguments.front()}, {"records", *sent}
        });
    co_return ExitCode::kOk;
}

}  // namespace sealane::topology
