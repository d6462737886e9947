#include "mirror/target/other_sources.hpp"

#include "common/link/link_topic.hpp"
#include "common/link/link_topic_names.hpp"
#include "common/runtime/at_once.hpp"

namespace sealane::mirror {

using runtime::Task;

Task<OtherSources::Found> OtherSources::beside(std::string source, std::string target) {
    const auto turn = co_await lock_.take();
    if (!read_) read_ = co_await read();
    Found found{*read_ ? Sharing::kAlone : Sharing::kUnknown};
    // A size limit that equals a source's may still be the operator's.
    const auto add =
        [&found](const auto& passed, const std::optional<client::RetentionNote>& note) {
            const std::string size = "retention.bytes";
            for (const auto& [key, value] : passed)
                if (!note || key != size) found.settings.emplace(key, value);
            if (note) found.settings.emplace(size, note->written_size);
        };
    for (const auto& [name, topic] : board_.topics) {
        if (name == source || topic.target != target) continue;
        found.sharing = Sharing::kShared;
        add(topic.passed, topic.retention);
    }
    for (const auto& [name, link] : links_) {
        const auto add_settings = [&](const std::string& topic) {
            const auto noted = link.notes.settings.find(topic);
            const auto passed =
                noted == link.notes.settings.end() ? kafka::LinkSettings{} : noted->second;
            add(passed.settings, client::find_retention_note(link.notes, topic));
        };
        for (const auto& [from, to] : link.targets) {
            if (to != target) continue;
            found.sharing = Sharing::kShared;
            add_settings(from);
        }
        // That link may have created the topic for a source that is still empty.
        if (!link.targets.contains(source)) add_settings(source);
    }
    co_return found;
}

Task<Status> OtherSources::read() {
    client::ClusterClient& cluster = board_.context.cluster;
    const Instant deadline = board_.world().now() + kPatience;
    std::map<std::string, std::vector<kafka::MirrorLinkTopic>> pins;  // by metadata topic
    if (board_.foreign == nullptr) {
        SEALANE_CO_TRY(
            const auto response, co_await cluster.send_any(kafka::MirrorLinksRequest{}, deadline)
        );
        SEALANE_CO_CHECK(co_await cluster.refresh_all(deadline));
        for (const auto& link : response.links)
            if (link.kind == kafka::kAggregateLink)
                pins[kafka::positions_topic_of(link.name)] = link.topics;
    } else {
        for (const std::string& name : cluster.metadata().topic_names())
            if (client::is_link_topic(name)) pins.try_emplace(name);
    }
    pins.erase(kafka::positions_topic_of(board_.context.half.link));
    std::erase_if(links_, [&pins](const auto& link) { return !pins.contains(link.first); });
    std::vector<std::string> topics;
    for (const auto& [topic, pinned] : pins) topics.push_back(topic);
    Status status;
    co_await runtime::for_each_at_once<std::string>(
        board_.world(),
        std::move(topics),
        [&](std::string topic) -> Task<void> {
            const Status one = co_await read_link(topic, deadline);
            if (!one && board_.foreign != nullptr) status = one;
            for (const kafka::MirrorLinkTopic& pin : pins.at(topic))
                links_[topic].targets[pin.source_topic] = pin.target_topic;
        }
    );
    co_return status;
}

Task<Status> OtherSources::read_link(std::string topic, Instant deadline) {
    client::ClusterClient& cluster = board_.context.cluster;
    const client::TopicInfo* const info = cluster.metadata().topic(topic);
    if (info == nullptr) co_return Status{};
    const bool has_notes = std::ssize(info->partitions) > kafka::kLinkNotes.value;
    OtherLink& link = links_[topic];
    if (link.topic_id != info->id) link = {};
    link.topic_id = info->id;
    const auto take_position = [&link](const kafka::Record& record) -> Status {
        kafka::LinkPositions one;
        SEALANE_CHECK(one.apply(record));
        for (const auto& [origin, position] : one.positions)
            link.targets[origin.topic_name] = position.target_topic;
        return {};
    };
    if (board_.foreign != nullptr)
        SEALANE_CO_CHECK(co_await client::read_on(
            cluster, {topic, PartitionId(0)}, link.next_position, take_position, deadline
        ));
    if (!has_notes) co_return Status{};
    const auto take_note = [&link](const kafka::Record& record) {
        return link.notes.apply(record);
    };
    co_return co_await client::read_on(
        cluster, {topic, kafka::kLinkNotes}, link.next_note, take_note, deadline
    );
}

}  // namespace sealane::mirror
