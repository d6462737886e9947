#include "broker/audit/audit_writer.hpp"

#include "broker/api/internal_topics.hpp"
#include "broker/api/local_call.hpp"
#include "broker/api/topic_creation.hpp"
#include "broker/peers/peers.hpp"
#include "common/base/own_topics.hpp"
#include "common/base/text.hpp"
#include "common/kafka/messages/broker_conditions.hpp"
#include "common/kafka/messages/produce.hpp"
#include "common/kafka/records/record_batch_builder.hpp"

#include <ranges>

namespace sealane::broker {

using runtime::Task;

namespace {

constexpr std::size_t kAuditQueueBytes = 16U << 20U;
constexpr std::size_t kAuditBatchBytes = 256U << 10U;
constexpr Duration kAuditFlushTimeout = 1s;
constexpr Duration kAuditWriteTimeout = 2s;
constexpr Duration kAuditRetryAfter = 250ms;
constexpr Duration kReportDropsAfter = 1s;
constexpr Duration kAuditDelayedAfter = 500ms;
constexpr Duration kAuditBlockedAfter = 5s;
constexpr Duration kAuditFilePause = 50ms;

}  // namespace

audit::Event audit_gap(std::string details) {
    audit::Event gap;
    gap.action = "audit.gap";
    gap.details = std::move(details);
    gap.result = audit::kResultOk;
    gap.automatic = true;
    return gap;
}

AuditWriter::AuditWriter(Services& services)
    : services_(services),
      log_(services.world.log("broker.audit")),
      progressed_(services.world.waits()) {}

void AuditWriter::add(audit::Event event) {
    SEALANE_ASSERT(runtime::holds_shard(runtime::kFirstShard));
    if (event.id.empty()) event.id = services_.world.random_uuid().to_string();
    if (event.time.ms <= 0) event.time = services_.world.wall();
    event.broker = services_.config.node_id.value;
    // The line survives a crash that takes the queue.
    log_.info(
        "event",
        {{"action", event.action},
         {"resource", event.resource.substr(0, 256)},
         {"result", event.result},
         {"principal", event.principal},
         {"address", event.address}}
    );
    // Refused requests leave half of the queue to changes.
    if (queued_bytes_ >= kAuditQueueBytes / (event.result == audit::kResultOk ? 1 : 2))
        return drop();
    enqueue(to_json(event));
}

void AuditWriter::drop() {
    if (dropped_++ != reported_drops_) return;
    services_.tasks.spawn([this]() -> Task<void> {
        do {
            if (!co_await services_.tasks.sleep(kReportDropsAfter)) co_return;
        } while (queued_bytes_ >= kAuditQueueBytes);
        const std::uint64_t count = dropped_ - std::exchange(reported_drops_, dropped_);
        add(audit_gap(concat(count, " events were not recorded")));
    });
}

void AuditWriter::enqueue(std::string event) {
    if (queue_.empty()) waiting_since_ = services_.world.now();
    queued_bytes_ += queue_.emplace_back(std::move(event)).size();
    if (!std::exchange(is_writing_, true)) services_.tasks.spawn([this] { return write_all(); });
    if (!std::exchange(is_maintaining_file_, true))
        services_.tasks.spawn([this] { return maintain_file(); });
}

Task<void> AuditWriter::flush() {
    const std::uint64_t wanted = total_queued();
    const Instant deadline = services_.world.now() + kAuditFlushTimeout;
    while (std::max(stored_, saved_) < wanted)
        if (!co_await progressed_.wait_until(deadline)) break;
}

bool AuditWriter::is_delayed() const {
    return !queue_.empty() &&
           (!last_write_ || services_.world.now() - waiting_since_ >= kAuditDelayedAfter);
}

std::optional<kafka::DescribeLogDirsResponse::Condition> AuditWriter::condition() const {
    if (!is_delayed()) return std::nullopt;
    const bool is_blocked = services_.world.now() - waiting_since_ >= kAuditBlockedAfter;
    std::string message = concat(
        queue_.size(),
        queue_.size() == 1 ? " audit event is" : " audit events are",
        " not in ",
        kAuditTopic,
        " yet: ",
        last_write_ ? "the write has not finished" : last_write_.error().to_string()
    );
    if (!last_save_) message += "; a restart would lose events: " + last_save_.error().to_string();
    return kafka::DescribeLogDirsResponse::Condition{
        std::string(is_blocked ? kafka::condition::kAuditBlocked : kafka::condition::kAuditDelayed),
        std::move(message),
        {}
    };
}

std::string AuditWriter::pending_file() const {
    return services_.config.log_dir + "/pending-audit-events";
}

// The topic may have some of these events already. Readers recognize them by their IDs.
Task<void> AuditWriter::restore() {
    const auto saved =
        co_await runtime::read_file(services_.world.files(), pending_file(), 2 * kAuditQueueBytes);
    has_file_ = saved || saved.error().code() != ErrorCode::kNotFound;
    bool is_damaged = has_file_ && (!saved || saved->empty());
    const std::string_view text = saved ? saved->text() : std::string_view();
    for (const auto line : std::views::split(text, '\n')) {
        if (const auto event = audit::parse_event(std::string_view(line))) {
            enqueue(to_json(*event));
        } else if (!line.empty()) {
            is_damaged = true;
        }
    }
    if (is_damaged) add(audit_gap("some events in " + pending_file() + " could not be read"));
    co_await maintain_file();
}

Task<void> AuditWriter::maintain_file() {
    while (!queue_.empty() || has_file_) {
        if (queue_.empty()) {
            has_file_ = false;
            (void)co_await services_.world.files().remove(pending_file());
            continue;
        }
        // A longer queue is rewritten less often.
        const auto pauses = static_cast<int>(1 + (queued_bytes_ / kAuditBatchBytes));
        const bool is_stopping = !co_await services_.tasks.sleep(pauses * kAuditFilePause);
        if (std::max(stored_, saved_) < total_queued() && (is_stopping || is_delayed()))
            co_await save_queue();
        if (is_stopping) break;
    }
    is_maintaining_file_ = false;
}

Task<void> AuditWriter::save_queue() {
    const std::uint64_t total = total_queued();
    std::string lines;
    for (const std::string& event : queue_) lines += event + "\n";
    has_file_ = true;
    last_save_ = co_await runtime::write_file_atomically(
        services_.world.files(), pending_file(), BufferSlice::copy_of(lines)
    );
    if (last_save_) saved_ = total;
    progressed_.notify_all();
    if (!last_save_) (void)co_await services_.tasks.sleep(kAuditRetryAfter);
}

Task<void> AuditWriter::write_all() {
    while (!queue_.empty() && !services_.tasks.stopping()) {
        const Status written = co_await write_batch();
        if (!written && last_write_)
            log_.info(
                "audit events wait until their topic accepts writes", {{"error", written.error()}}
            );
        last_write_ = written;
        if (written) waiting_since_ = services_.world.now();
        progressed_.notify_all();
        if (!written) (void)co_await services_.tasks.sleep(kAuditRetryAfter);
    }
    is_writing_ = false;
}

Task<Status> AuditWriter::write_batch() {
    if (services_.metadata.image() == nullptr || services_.active_controller() == kNoBroker)
        co_return fail(ErrorCode::kNotController, "the cluster has no active controller");
    SEALANE_CO_CHECK(
        co_await ensure_topic(services_, *internal_topic(services_.config, kAuditTopic))
    );
    kafka::BatchOptions options;
    options.size_limit = kAuditBatchBytes;
    kafka::RecordBatchBuilder builder(options);
    for (const std::string& event : queue_)
        if (!builder.add(services_.world.wall(), std::nullopt, as_bytes(event))) break;
    const std::int32_t count = builder.record_count();
    SEALANE_CO_TRY(const kafka::RecordBatch batch, std::move(builder).build());
    SEALANE_CO_CHECK(co_await produce(batch.bytes()));
    for (std::int32_t i = 0; i < count; ++i, ++stored_) {
        queued_bytes_ -= queue_.front().size();
        queue_.pop_front();
    }
    co_return Status{};
}

Task<Status> AuditWriter::produce(BufferSlice batch) {
    const Image::TopicPtr topic = services_.metadata.image()->topic(std::string_view(kAuditTopic));
    const BrokerId leader = topic == nullptr ? kNoBroker : topic->partitions[0].leader;
    if (leader == kNoBroker) co_return fail(ErrorCode::kLeaderNotAvailable, kAuditTopic);
    kafka::ProduceRequest request;
    request.acks = -1;
    request.timeout_ms = static_cast<std::int32_t>(to_ms(kAuditWriteTimeout));
    auto& data = request.topic_data.emplace_back();
    data.name = topic->name;
    data.topic_id = topic->id;
    auto& partition = data.partition_data.emplace_back();
    partition.index = PartitionId(0);
    partition.records = std::move(batch);
    const Instant now = services_.world.now();
    auto sent = leader == services_.config.node_id
                    ? local_call({services_.registry, leader, services_.world}, std::move(request))
                    : services_.peers.send(
                          leader, PeerLane::kAudit, std::move(request), now + 2 * kAuditWriteTimeout
                      );
    SEALANE_CO_TRY(const auto response, co_await std::move(sent));
    if (response.responses.empty() || response.responses.front().partition_responses.empty())
        co_return fail(ErrorCode::kCorrupt, "the response has no partition");
    const auto& answer = response.responses.front().partition_responses.front();
    if (answer.error_code != ErrorCode::kNone)
        co_return fail(answer.error_code, answer.error_message.value_or(""));
    co_return Status{};
}

void AuditWriter::collect(runtime::MetricSink& sink) const {
    sink.counter(
        "sealane_audit_events_total",
        "Audit events that this node has stored.",
        static_cast<double>(stored_)
    );
    sink.gauge(
        "sealane_audit_pending_events",
        "Audit events that wait at this node for the audit topic.",
        static_cast<double>(queue_.size())
    );
    sink.counter(
        "sealane_audit_dropped_events_total",
        "Audit events that were counted but not recorded.",
        static_cast<double>(dropped_)
    );
}

}  // namespace sealane::broker
