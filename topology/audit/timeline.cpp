#include "topology/audit/timeline.hpp"

#include "common/base/own_topics.hpp"
#include "common/base/text.hpp"
#include "common/client/admin.hpp"
#include "topology/base/ascii_case.hpp"
#include "topology/base/text_format.hpp"
#include "topology/recovery/record_stream.hpp"

#include <boost/json/parse.hpp>

namespace sealane::topology {

using runtime::Task;

namespace {

constexpr Duration kAuditSettingTimeout = 1s;

Task<Status> check_audit_is_on(client::ClusterClient& cluster, Instant deadline) {
    client::Admin admin(cluster);
    SEALANE_CO_CHECK(co_await cluster.refresh({}, deadline));
    const std::vector<BrokerId> brokers = cluster.metadata().broker_ids();
    if (brokers.empty()) co_return fail(ErrorCode::kBrokerNotAvailable, "it lists no broker");
    const client::ConfigResource broker{
        client::ConfigResource::Type::kBroker, std::to_string(brokers.front().value)
    };
    SEALANE_CO_TRY(const auto settings, co_await admin.describe_configs(broker, deadline));
    const auto setting = settings.find("sealane.audit.enable");
    if (setting != settings.end() && setting->second.value == "true") co_return Status{};
    co_return fail(ErrorCode::kUnsupported, "it keeps no audit log; see sealane.audit.enable");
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
    return searchable_text(line).contains(searchable_text(text));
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
    const Status done = co_await read_on(name, cluster, timeout);
    gaps_.erase(name);
    if (!done) set_unreadable(name, done.error().to_string());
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
    if (!topic && topic.error().code() == ErrorCode::kUnknownTopicOrPartition)
        co_return co_await check_audit_is_on(cluster, deadline);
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
            add(name, record.offset, *std::move(event));
        } else {
            ++position.unreadable;
        }
        return Reading::kContinue;
    };
    SEALANE_CO_CHECK(co_await read_committed(cluster, log, range, visit, timeout));
    // The log may have been turned off since. A reader need not be allowed to see that setting.
    const Status is_on =
        co_await check_audit_is_on(cluster, cluster.world().now() + kAuditSettingTimeout);
    if (!is_on && is_on.error().code() == ErrorCode::kUnsupported) co_return is_on;
    if (position.unreadable == 0) co_return Status{};
    co_return fail(
        ErrorCode::kMalformed,
        concat(position.unreadable, " records of ", kAuditTopic, " are not events")
    );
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
    for (const auto& [cluster, why] : gaps_)
        missing.push_back(boost::json::object{{"cluster", cluster}, {"why", why}});
    return {
        {"events", std::move(events)}, {"missing", std::move(missing)}, {"truncated", is_truncated_}
    };
}

}  // namespace sealane::topology
