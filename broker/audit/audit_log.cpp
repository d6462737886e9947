#include "broker/audit/audit_log.hpp"

#include "broker/api/drill_access.hpp"
#include "broker/api/own_clients.hpp"
#include "broker/api/rights.hpp"
#include "broker/audit/file_settings.hpp"
#include "broker/audit/request_filter.hpp"
#include "common/base/own_topics.hpp"
#include "common/base/text.hpp"
#include "common/kafka/messages/mirror.hpp"
#include "common/kafka/messages/pair.hpp"
#include "common/kafka/messages/pair_sync.hpp"
#include "common/kafka/messages/transactions.hpp"

namespace sealane::broker {

using runtime::Task;

namespace {

// A mirror's request counts as a retry if the same one came within this time.
constexpr Duration kRetryWithin = 10s;
constexpr std::size_t kMostRepetitions = 10'000;

Task<RawReply> refuse_private(RequestContext context, Error why) {
    auto response = private_refusal(context, why);
    co_return response ? RawReply(*std::move(response)) : RawReply(std::move(why));
}

// `sealane`, Kafka's Java admin client or rpk.
bool is_admin_tool(const RequestContext& context) {
    const std::string& id = context.client_id;
    return id == "sealane-cli" || id == "rpk" || id.contains("adminclient");
}

// A commit is certainly a reset if it comes from an admin tool.
bool may_be_consumer_commit(const RequestContext& context) {
    if (kafka::ApiKey{context.api_key} == kafka::ApiKey::kTxnOffsetCommit) return true;
    return kafka::ApiKey{context.api_key} == kafka::ApiKey::kOffsetCommit &&
           !is_admin_tool(context);
}

// Returns the offsets of a transaction in the form of an ordinary commit.
std::optional<kafka::OffsetCommitRequest> audited_commit(
    const RequestContext& context, const BufferSlice& body
) {
    if (kafka::ApiKey{context.api_key} == kafka::ApiKey::kOffsetCommit)
        return audited_message<kafka::OffsetCommitRequest>(body, context.api_version);
    const auto request = audited_message<kafka::TxnOffsetCommitRequest>(body, context.api_version);
    if (!request) return std::nullopt;
    kafka::OffsetCommitRequest commit;
    commit.group_id = request->group_id;
    commit.member_id = request->member_id;
    for (const auto& topic : request->topics) {
        commit.topics.emplace_back().name = topic.name;
        for (const auto& one : topic.partitions) {
            auto& partition = commit.topics.back().partitions.emplace_back();
            partition.partition_index = one.partition_index;
            partition.committed_offset = one.committed_offset;
        }
    }
    return commit;
}

audit::Event drill_event(const RequestContext& context, const audit::DrillVerdict& verdict) {
    audit::Event event;
    event.action = "drill." + verdict.kind;
    event.resource = verdict.subject;
    event.details = concat(verdict.drill, ", version ", verdict.version);
    if (is_unauthenticated(context)) event.details += ", unauthenticated";
    event.result = verdict.verdict == audit::kDrillPassed ? audit::kResultOk
                                                          : std::string_view(verdict.verdict);
    event.error = verdict.reason;
    if (verdict.verdict == audit::kDrillStarted) {
        event.action = "drill.start";
        event.details = concat(verdict.kind, " ", event.details);
        event.result = audit::kResultOk;
    }
    return event;
}

}  // namespace

AuditLog::AuditLog(Services& services) : services_(services), writer_(services), drills_(services) {
    services.on_ready.emplace_back([this] {
        services_.tasks.spawn([this] { return writer_.restore(); });
    });
    if (!services.config.audit_enable) {
        services.on_ready.emplace_back([this] {
            services_.tasks.spawn([this] { return record_that_log_is_off(); });
        });
        return;
    }
    services.metric_sources.push_back(&writer_);
    services.metric_sources.push_back(&drills_);
    services.on_ready.emplace_back([this, settings = file_settings_text(services.config)] {
        record_unclean_stop();
        services_.tasks.spawn([this, settings] {
            return record_file_settings(services_, writer_, settings);
        });
        services_.tasks.spawn([this] { return record_that_log_was_off(); });
        services_.tasks.spawn([this] { return drills_.follow(); });
    });
    services.on_topic_auto_created =
        [this](const RequestContext& context, const std::string& topic) {
            audit::Event event;
            event.action = "topic.create";
            event.resource = topic;
            event.details = "on first use";
            event.result = audit::kResultOk;
            record(context, std::move(event));
        };
    services.on_drill_records = [this](const RequestContext& context, const BufferSlice& batch) {
        for (const auto& [verdict, is_copy] : verdicts_in(batch))
            if (!is_copy) record(context, drill_event(context, verdict));
    };
}

ApiRegistry::Detour AuditLog::around(ApiRegistry::Detour inner) {
    return [this, inner = std::move(inner)](
               const ApiEntry& entry, RequestContext& context, BufferSlice& body
           ) -> std::optional<Task<RawReply>> {
        const auto detour = [&]() -> std::optional<Task<RawReply>> {
            const Status allowed = check_private_request(services_.config, context, body);
            if (!allowed) return refuse_private(context, allowed.error());
            return inner(entry, context, body);
        };
        const EventReader reader = reader_for(context);
        SEALANE_ASSERT(reader == nullptr || runtime::holds_shard(runtime::kFirstShard));
        if (reader == nullptr || is_routine_commit(context, body)) return detour();
        Watched request{context, body, reader};
        auto instead = detour();
        return watch(
            std::move(request),
            instead ? *std::move(instead) : entry.here(std::move(context), std::move(body))
        );
    };
}

EventReader AuditLog::reader_for(const RequestContext& context) const {
    const BrokerConfig& config = services_.config;
    const kafka::ApiKey api{context.api_key};
    const EventReader reader = config.audit_enable ? event_reader_of(api) : nullptr;
    if (reader == nullptr) return nullptr;
    // A pair listener passes requests on to the ordinary handlers, and has recorded them itself.
    const auto listener =
        std::ranges::find(config.listeners, context.listener, &ListenerConfig::name);
    if (listener != config.listeners.end() && listener->pair && context.pair == nullptr)
        return nullptr;
    // So has a broker that creates a topic for a client.
    if (api == kafka::ApiKey::kCreateTopics && is_from_node(config, context)) return nullptr;
    // Producers and coordinators send these requests in their ordinary work.
    const bool is_routine =
        api == kafka::ApiKey::kInitProducerId || api == kafka::ApiKey::kWriteTxnMarkers;
    return is_routine && !is_admin_tool(context) ? nullptr : reader;
}

bool AuditLog::is_mirror(const RequestContext& context) const {
    // Without TLS, the operator has the mirror's principal.
    const auto& mirrors = services_.config.mirror_principals;
    return is_trusted_mirror(context) &&
           (mirrors.empty() || std::ranges::count(mirrors, context.principal) > 0);
}

Task<RawReply> AuditLog::watch(Watched request, Task<RawReply> handler) {
    RawReply::Form form = (co_await std::move(handler)).take();
    if (auto* later = std::get_if<RawReply::Later>(&form))
        co_return RawReply::later([this, request, response = std::move(*later)] {
            return watch_later(request, response);
        });
    auto* const response = std::get_if<BufferChain>(&form);
    if (record_exchange(request, response)) co_await writer_.flush();
    co_return response != nullptr ? RawReply(std::move(*response))
                                  : RawReply(std::get<Error>(std::move(form)));
}

Task<Result<BufferChain>> AuditLog::watch_later(Watched request, RawReply::Later response) {
    Result<BufferChain> bytes = co_await response();
    if (record_exchange(request, bytes ? &*bytes : nullptr)) co_await writer_.flush();
    co_return bytes;
}

bool AuditLog::record_exchange(const Watched& request, const BufferChain* response) {
    const RequestContext& context = request.context;
    AuditedExchange exchange{context.api_version, request.body, std::nullopt, is_mirror(context)};
    if (response != nullptr) exchange.response = response->joined();
    bool has_changed = false;
    for (audit::Event& event : request.reader(exchange)) {
        if (may_be_consumer_commit(context)) {
            record_commit(request, std::move(event));
            continue;
        }
        has_changed = has_changed || event.result == audit::kResultOk;
        record(context, std::move(event));
    }
    // Neither a failover nor replication ever waits for the log.
    return has_changed && !exchange.by_mirror && context.api_key < ApiRegistry::kFirstPrivateKey;
}

bool AuditLog::is_routine_commit(const RequestContext& context, const BufferSlice& body) {
    if (!may_be_consumer_commit(context)) return false;
    if (is_mirror(context)) return true;
    const auto commit = audited_commit(context, body);
    if (!commit || !commit->member_id.empty()) return true;
    if (!commits_.is_routine(context.connection, *commit, context.received)) return false;
    commits_.remember(context.connection, *commit, context.received);
    return true;
}

// A consumer never waits for the log, and its refused commits are not recorded.
void AuditLog::record_commit(const Watched& request, audit::Event event) {
    if (event.result != audit::kResultOk && event.result != audit::kResultUnknown) return;
    if (!commit_events_.take(services_.world.now())) return writer_.drop();
    const RequestContext& context = request.context;
    if (const auto commit = audited_commit(context, request.body))
        commits_.remember(context.connection, *commit, context.received);
    event.action = "group.commit";
    event.details.insert(0, "possibly a reset: ");
    record(context, std::move(event));
}

bool AuditLog::has_topic() const {
    const auto& image = services_.metadata.image();
    return image != nullptr && image->topic(std::string_view(kAuditTopic)) != nullptr;
}

// A broker cannot tell a crash from the return to a snapshot that was taken while it ran.
void AuditLog::record_unclean_stop() {
    if (!has_topic() || services_.partitions.directory().was_clean() ||
        services_.partitions.find(kAuditTopic, PartitionId(0)) == nullptr)
        return;
    writer_.add(audit_gap(concat(
        "broker ",
        services_.config.node_id.value,
        " has started after a crash, which can lose the events of its last second, or from a "
        "snapshot, which lacks all later ones"
    )));
}

std::string AuditLog::off_file() const {
    return services_.config.log_dir + "/audit-log-off";
}

Task<void> AuditLog::record_that_log_is_off() {
    if (!has_topic()) co_return;
    writer_.add(audit_gap(concat(
        "broker ",
        services_.config.node_id.value,
        " has started with sealane.audit.enable=false, and records nothing until its next start"
    )));
    const Status noted =
        co_await runtime::write_file_atomically(services_.world.files(), off_file(), BufferSlice());
    if (!noted)
        services_.world.log("broker.audit")
            .warning("the end of this gap will not be recorded", {{"error", noted.error()}});
}

// Without this event, a period that begins inside the gap would look complete.
Task<void> AuditLog::record_that_log_was_off() {
    const auto noted = co_await runtime::read_file(services_.world.files(), off_file(), 1);
    if (!noted && noted.error().code() == ErrorCode::kNotFound) co_return;
    writer_.add(audit_gap(concat(
        "broker ", services_.config.node_id.value, " had its audit log turned off until this start"
    )));
    co_await writer_.flush();
    (void)co_await services_.world.files().remove(off_file());
}

void AuditLog::record(const RequestContext& context, audit::Event event) {
    event.automatic = is_mirror(context);
    if ((event.automatic || !event.id.empty()) && is_repeated(event)) return;
    const bool is_limited = event.result != audit::kResultOk && !context.cluster_action;
    if (is_limited && !refusals_.take(services_.world.now())) return writer_.drop();
    event.principal = context.principal;
    event.address = context.client_address;
    event.client_id = context.client_id;
    event.listener = context.listener;
    if (context.client_id.starts_with(kafka::kPairClientIdPrefix))
        event.pair = context.client_id.substr(kafka::kPairClientIdPrefix.size());
    if (context.pair != nullptr) event.pair = context.pair->name;
    if (is_limited) return writer_.add(std::move(event));
    for (audit::Event& part : audit::split_details(std::move(event))) writer_.add(std::move(part));
}

bool AuditLog::is_repeated(const audit::Event& event) {
    // Each switchover needs its own entries, however quickly the next one follows.
    if (event.action == "link.promote" && event.result == audit::kResultOk) return false;
    if (repetitions_.size() >= kMostRepetitions) repetitions_.clear();
    const Repetition now{
        concat(event.id, " ", event.result, " ", event.details), services_.world.now()
    };
    const Repetition before = std::exchange(repetitions_[event.resource + " " + event.action], now);
    return before.outcome == now.outcome &&
           (!event.id.empty() || now.last_seen - before.last_seen < kRetryWithin);
}

}  // namespace sealane::broker
