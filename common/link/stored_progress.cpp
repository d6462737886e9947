#include "common/link/stored_progress.hpp"

#include "common/client/consumer.hpp"
#include "common/client/list_offsets.hpp"
#include "common/kafka/records/link_position.hpp"
#include "common/kafka/records/versioned_record.hpp"
#include "common/link/link_topic.hpp"

namespace sealane::kafka {
template struct MessageCodec<LinkProgress>;
}

namespace sealane::client {

using runtime::Task;

namespace {

using ProgressPlaces = std::map<TopicPartition, kafka::LinkProgress*>;

Task<Status> read_last_progress(
    ClusterClient& target, Consumer& consumer, ProgressPlaces places, Instant deadline
) {
    std::map<TopicPartition, StartAt> latest;
    for (const auto& [partition, progress] : places) latest[partition] = StartAt::latest();
    const auto ends = co_await list_offsets(target, std::move(latest), false, deadline);
    for (const auto& [partition, end] : ends) {
        if (!end) co_return fail(end.error().in(partition.to_string()));
        if (end->offset > Offset(0)) {
            consumer.assign(partition, StartAt::at(end->offset + -1));
        } else {
            places.erase(partition);
        }
    }
    while (!places.empty()) {
        if (target.world().now() >= deadline)
            co_return fail(
                ErrorCode::kDeadlineExceeded, "reading " + places.begin()->first.to_string()
            );
        SEALANE_CO_TRY(const auto records, co_await consumer.poll(deadline));
        for (const ConsumerRecord& one : records) {
            const auto place = places.extract(one.partition);
            if (place.empty()) continue;
            consumer.unassign(one.partition);
            // A damaged record claims nothing, and the mirror replaces it.
            *place.mapped() = kafka::read_versioned<kafka::LinkProgress>(one.record.value)
                                  .value_or(kafka::LinkProgress{});
        }
    }
    co_return Status{};
}

Task<Status> reset_replaced_topics(
    ClusterClient& target, StoredProgress& stored, Instant deadline
) {
    std::vector<kafka::TopicProgress*> topics;
    for (auto& [link, progress] : stored)
        for (kafka::RouteProgress& route : progress.routes)
            for (kafka::TopicProgress& topic : route.topics) topics.push_back(&topic);
    std::set<std::string> names;
    for (const kafka::TopicProgress* topic : topics) names.insert(topic->target_topic);
    SEALANE_CO_CHECK(co_await target.refresh(std::move(names), deadline));
    for (kafka::TopicProgress* topic : topics) {
        const TopicInfo* const present = target.metadata().topic(topic->target_topic);
        if (present != nullptr && present->id == topic->target_topic_id) continue;
        topic->until_ms = kafka::kNeverComplete;
        if (!topic->hops.empty()) topic->hops.back() = {};
    }
    co_return Status{};
}

}  // namespace

std::int64_t selection_digest(
    const std::vector<std::string>& include,
    const std::vector<std::string>& exclude,
    const config::TopicNaming& naming
) {
    std::string text;
    for (const std::string& pattern : std::set(include.begin(), include.end()))
        text += "+" + pattern;
    for (const std::string& pattern : std::set(exclude.begin(), exclude.end()))
        if (!pattern.starts_with("__")) text += "!" + pattern;
    for (const config::RenameRule& rule : naming.rules()) text += "<" + rule.from + ">" + rule.to;
    std::uint64_t hash = 0xcbf29ce484222325U;  // FNV-1a
    for (const char c : text) hash = (hash ^ static_cast<unsigned char>(c)) * 0x100000001b3U;
    return static_cast<std::int64_t>(hash | 1U);
}

Task<Result<StoredProgress>> read_progress(
    ClusterClient& target, std::set<std::string> links, Instant deadline
) {
    StoredProgress stored;
    if (links.empty()) co_return stored;
    std::set<std::string> topics;
    for (const std::string& link : links) topics.insert(kafka::positions_topic_of(link));
    SEALANE_CO_CHECK(co_await target.refresh(std::move(topics), deadline));
    ProgressPlaces places;
    for (const std::string& link : links) {
        kafka::LinkProgress& progress = stored[link];
        const std::string name = kafka::positions_topic_of(link);
        const TopicInfo* const topic = target.metadata().topic(name);
        if (topic == nullptr &&
            target.metadata().topic_error(name) == ErrorCode::kTopicAuthorizationFailed)
            co_return fail(ErrorCode::kTopicAuthorizationFailed, "topic " + name);
        if (topic != nullptr && std::ssize(topic->partitions) > kafka::kLinkProgress.value)
            places[{name, kafka::kLinkProgress}] = &progress;
    }
    if (places.empty()) co_return stored;
    Consumer consumer(target, {});
    const Status read = co_await read_last_progress(target, consumer, std::move(places), deadline);
    co_await consumer.stop();
    SEALANE_CO_CHECK(read);
    SEALANE_CO_CHECK(co_await reset_replaced_topics(target, stored, deadline));
    co_return stored;
}

Task<Status> write_progress(
    ClusterClient& target,
    Producer& producer,
    std::string link,
    const kafka::LinkProgress& progress,
    Instant deadline
) {
    kafka::Record record;
    record.timestamp = target.world().wall();
    record.key = BufferSlice::copy_of(std::string_view("progress"));
    SEALANE_CO_TRY(record.value, kafka::versioned(progress));
    const std::string topic = kafka::positions_topic_of(link);
    SEALANE_CO_CHECK(
        co_await make_link_topic(target, topic, deadline, kafka::kLinkProgress.value + 1)
    );
    const auto sent =
        co_await producer.send(topic, kafka::kLinkProgress, std::move(record), deadline);
    if (!sent) co_return fail(sent.error());
    co_return Status{};
}

}  // namespace sealane::client
