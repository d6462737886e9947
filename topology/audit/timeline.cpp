#include "topology/audit/timeline.hpp"

#include "common/base/own_topics.hpp"
#include "common/base/text.hpp"
#include "common/client/admin.hpp"
#include "common/client/admin_cluster.hpp"
#include "common/kafka/messages/broker_conditions.hpp"
#include "common/runtime/at_once.hpp"
#include "topology/base/ascii_case.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/base/text_format.hpp"
#include "topology/judge/reported_texts.hpp"
#include "topology/recovery/record_stream.hpp"

#include <boost/json/parse.hpp>

#include <ranges>

namespace sealane::topology {

using runtime::Task;

namespace {

constexpr ResponseTimeout kAuditCheckTimeout{3s};
constexpr Duration kAuditClockSkew = 10s;

// Returns why the log lacks events of this broker, or an empty text.
Task<Result<std::string>> audit_gap_of(
    client::ClusterClient& cluster, BrokerId broker, Instant deadline
) {
    namespace kind = kafka::condition;
    client::ClusterAdmin nodes(cluster);
    SEALANE_CO_TRY(const auto conditions, co_await nodes.conditions(broker, deadline));
    for (const client::BrokerCondition& one : conditions)
        if (one.kind == kind::kAuditDelayed || one.kind == kind::kAuditBlocked ||
            (one.kind == kind::kRecordsLost && is_about_audit_log(one)))
            co_return one.message;
    client::Admin admin(cluster);
    const client::ConfigResource resource{
        client::ConfigResource::Type::kBroker, std::to_string(broker.value)
    };
    SEALANE_CO_TRY(const auto settings, co_await admin.describe_configs(resource, deadline));
    const auto setting = settings.find("sealane.audit.enable");
    if (setting != settings.end() && setting->second.value == "true") co_return std::string();
    co_return std::string("it keeps no audit log; see sealane.audit.enable");
}

// A log that lacks events looks whole, so it counts as complete only if every broker confirms that.
Task<std::string> audit_gap_of(client::ClusterClient& cluster) {
    const Instant deadline = cluster.world().now() + kAuditCheckTimeout;
    client::ClusterAdmin admin(cluster);
    const auto described = co_await admin.describe(deadline);
    if (!described) co_return "its brokers cannot be listed: " + described.error().to_string();
    std::map<BrokerId, std::string> gaps;
    std::vector<BrokerId> live;
    for (const auto& broker : described->brokers) {
        if (broker.is_fenced) {
            gaps[broker.broker_id] =
                "it is fenced, and may hold events that are not in the log yet";
        } else {
            live.push_back(broker.broker_id);
        }
    }
    const auto check = [&](BrokerId broker) -> Task<void> {
        const auto gap = co_await audit_gap_of(cluster, broker, deadline);
        if (!gap) gaps[broker] = "it cannot be checked: " + gap.error().to_string();
        if (gap && !gap->empty()) gaps[broker] = *gap;
    };
    co_await runtime::for_each_at_once<BrokerId>(cluster.world(), std::move(live), check);
    std::string text;
    for (const auto& [broker, gap] : gaps)
        text += concat(text.empty() ? "" : "; ", "broker ", broker.value, ": ", gap);
    co_return text;
}

bool contains_wildcard_text(std::string_view line, std::string_view pattern) {
    for (const auto part : std::views::split(pattern, '*')) {
        const std::size_t at = line.find(std::string_view(part));
        if (at == std::string_view::npos) return false;
        line.remove_prefix(at + part.size());
    }
    return true;
}

// Neither case nor the padding between columns matters to a search.
std::string searchable_text(const std::string& text) {
    std::string plain;
    for (const char letter : ascii_lowercase(text))
        if (letter != ' ' || !plain.ends_with(' ')) plain += letter;
    return plain;
}

bool event_contains(
    const std::string& cluster, const audit::Event& event, const std::string& text
) {
    if (text.empty()) return true;
    std::string line;
    for (const std::string& column : event_columns(cluster, event)) line += column + " ";
    line += concat("\n", event.principal, "\n", event.address);
    if (event.action == "group.commit") line += "\ngroup.reset";  // it may have been one
    return contains_wildcard_text(searchable_text(line), searchable_text(text));
}

}  // namespace

std::vector<std::string> event_columns(const std::string& cluster, const audit::Event& event) {
    std::string what = event.resource;
    if (!event.pair.empty() && event.pair != event.resource) what += " (pair " + event.pair + ")";
    for (const std::string& more : {event.details, event.error})
        if (!more.empty()) what += (what.empty() ? "" : ": ") + more;
    return {
        utc_text(event.time),
        cluster,
        event.action,
        event.result,
        event.automatic ? "automatic" : event.principal,
        event.address.substr(0, event.address.rfind(':')),
        what
    };
}

Task<void> Timeline::read(std::string name, client::ClusterClient& cluster, Duration timeout) {
    // In this order, a delayed event is either reported or read.
    std::string gap = co_await audit_gap_of(cluster);
    const Status done = co_await read_on(name, cluster, timeout);
    if (!done) gap = done.error().to_string() + (gap.empty() ? "" : "; " + gap);
    gaps_.erase(name);
    if (!gap.empty()) set_unreadable(name, gap);
}

void Timeline::set_unreadable(const std::string& cluster, const std::string& why) {
    gaps_[cluster] = why;
}

Task<Status> Timeline::read_on(
    const std::string& name, client::ClusterClient& cluster, Duration timeout
) {
    const Instant deadline = cluster.world().now() + timeout;
    client::Admin admin(cluster);
    const auto topic = co_await admin.describe_topic(kAuditTopic, deadline);
    // A cluster creates the topic with its first event.
    if (!topic && topic.error().code() == ErrorCode::kUnknownTopicOrPartition) {
        positions_[name] = {};
        co_return Status{};
    }
    if (!topic) co_return fail(topic.error());
    const TopicPartition log{kAuditTopic, PartitionId(0)};
    SEALANE_CO_TRY(LogRange range, co_await log_range(cluster, log, true, deadline));
    Position& position = positions_[name];
    if (position.topic_id != topic->id || position.next > range.to) position = {topic->id};
    range.from = std::max(range.from, position.next);
    const auto visit = [&](client::ConsumerRecord& read) -> Result<Reading> {
        const kafka::Record& record = read.record;
        position.next = record.offset + 1;
        if (auto event = audit::parse_event(record.value ? record.value->text() : "")) {
            note_coverage(position, record.offset, *event);
            add(name, record.offset, *std::move(event));
        } else {
            ++position.unreadable;
        }
        return Reading::kContinue;
    };
    SEALANE_CO_CHECK(co_await read_committed(cluster, log, range, visit, timeout));
    if (position.unreadable == 0) co_return Status{};
    co_return fail(
        ErrorCode::kMalformed,
        concat(position.unreadable, " records of ", kAuditTopic, " are not events")
    );
}

void Timeline::note_coverage(Position& position, Offset offset, const audit::Event& event) {
    if (offset == Offset(0)) position.begins = event.time;
    if (event.action == "audit.gap") position.last_gap = event;
    if (event.action == "topic.elect-unclean" && event.resource == kAuditTopic &&
        (event.result == audit::kResultOk || event.result == audit::kResultUnknown)) {
        position.last_gap = event;
        position.last_gap->details = "an unclean election may have dropped earlier events";
    }
    if (event.pair.empty()) return;
    position.pairs.insert(event.pair);
    const bool is_in_sync = event.action == "pair.join" ||
                            (event.action == "pair.sync" && records_in_sync(event.details));
    if (!is_in_sync) return;
    WallTime& first = first_in_sync_.try_emplace(event.pair, event.time).first->second;
    first = std::min(first, event.time);
}

std::string Timeline::past_gap(const Position& position) const {
    const WallTime from =
        is_truncated_ && !events_.empty() ? events_.begin()->second.time : filter_.since;
    std::string text;
    for (const auto& [pair, first] : first_in_sync_)
        if (position.pairs.contains(pair) && position.begins && *position.begins >= from &&
            position.begins->ms - first.ms > to_ms(kAuditClockSkew))
            text = concat(
                "its log begins at ",
                utc_text(*position.begins),
                ", but pair ",
                pair,
                " has run since ",
                utc_text(first)
            );
    if (const auto& gap = position.last_gap; gap && gap->time >= from)
        text += concat(
            text.empty() ? "" : "; ",
            "its last ",
            gap->action,
            " is of ",
            utc_text(gap->time),
            ": ",
            gap->details
        );
    return text;
}

std::map<std::string, std::string> Timeline::gaps() const {
    std::map<std::string, std::string> all = gaps_;
    for (const auto& [cluster, position] : positions_) {
        const std::string past = past_gap(position);
        if (past.empty()) continue;
        std::string& text = all[cluster];
        text += (text.empty() ? "" : "; ") + past;
    }
    return all;
}

const audit::Event* Timeline::closed_gap(const std::string& cluster) const {
    const auto found = positions_.find(cluster);
    if (gaps_.contains(cluster) || found == positions_.end() || !found->second.last_gap)
        return nullptr;
    Position without = found->second;
    without.last_gap.reset();
    return past_gap(without).empty() ? &*found->second.last_gap : nullptr;
}

void Timeline::add(const std::string& cluster, Offset offset, audit::Event event) {
    if (event.time < filter_.since || !event_contains(cluster, event, filter_.text)) return;
    if (filter_.selects && !filter_.selects(cluster, event)) return;
    if (!ids_.emplace(cluster, event.id).second) return;
    const std::tuple key(event.time, cluster, offset);
    events_.emplace(key, std::move(event));
    if (events_.size() <= filter_.newest) return;
    const auto oldest = events_.extract(events_.begin());
    ids_.erase({std::get<std::string>(oldest.key()), oldest.mapped().id});
    is_truncated_ = true;
}

std::vector<TimelineEntry> Timeline::entries() const {
    std::vector<TimelineEntry> all;
    for (const auto& [key, event] : events_) all.push_back({std::get<std::string>(key), event});
    return all;
}

boost::json::object Timeline::json() const {
    boost::json::array events;
    for (const auto& [key, event] : events_)
        events.emplace_back(boost::json::parse(to_json(event))).as_object()["cluster"] =
            std::get<std::string>(key);
    boost::json::array missing;
    for (const auto& [cluster, why] : gaps())
        missing.push_back(boost::json::object{{"cluster", cluster}, {"why", why}});
    return {
        {"events", std::move(events)}, {"missing", std::move(missing)}, {"truncated", is_truncated_}
    };
}

}  // namespace sealane::topology
