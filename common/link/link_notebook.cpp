#include "common/link/link_notebook.hpp"

#include "common/link/link_topic.hpp"

namespace sealane::client {

using runtime::Task;

namespace {

// Older versions made the topic with positions only.
bool has_notes(const TopicInfo& topic) {
    return std::ssize(topic.partitions) > kafka::kLinkNotes.value;
}

}  // namespace

// What was read holds on where the topic is not to be seen: an order to pause must not be forgotten
// because a broker is behind.
Task<Status> LinkNotebook::read(Instant deadline) {
    const TopicInfo* known = cluster_.metadata().topic(partition_.topic);
    if (known != nullptr && !has_notes(*known))
        SEALANE_CO_CHECK(co_await cluster_.refresh({partition_.topic}, deadline));
    const auto topic = co_await cluster_.topic(partition_.topic, deadline);
    if (!topic && topic.error().code() == ErrorCode::kUnknownTopicOrPartition) co_return Status{};
    if (!topic) co_return fail(topic.error());
    if (!has_notes(*topic)) co_return Status{};
    if (topic->id != topic_id_) {
        notes_ = {};
        next_ = Offset(0);
    }
    topic_id_ = topic->id;
    const auto take = [this](const kafka::Record& record) { return notes_.apply(record); };
    co_return co_await read_on(cluster_, partition_, next_, take, deadline);
}

Task<Status> LinkNotebook::write(std::vector<kafka::Record> notes, Instant deadline) {
    SEALANE_CO_CHECK(co_await make_link_topic(cluster_, partition_.topic, deadline));
    const Status written =
        co_await write_records(cluster_, partition_, std::move(notes), {.linger = 0ms}, deadline);
    if (!written) co_return fail(written.error().in("notes of the link"));
    co_return co_await read(deadline);
}

}  // namespace sealane::client
