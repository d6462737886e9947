#include "mirror/target/mirrormaker_positions.hpp"

#include "common/client/consumer.hpp"
#include "common/client/list_offsets.hpp"

#include <boost/json.hpp>

#include <algorithm>

namespace sealane::mirror {

namespace json = boost::json;
using runtime::Task;

namespace {

std::optional<json::value> parsed(const std::optional<BufferSlice>& text) {
    if (!text) return std::nullopt;
    boost::system::error_code failed;
    json::value value = json::parse(std::string_view(text->text()), failed);
    return failed ? std::nullopt : std::optional(std::move(value));
}

std::optional<std::int64_t> number_in(const json::object& object, const char* key) {
    const json::value* const value = object.if_contains(key);
    const std::int64_t* const number = value == nullptr ? nullptr : value->if_int64();
    return number == nullptr ? std::nullopt : std::optional(*number);
}

std::string text_in(const json::object& object, const char* key) {
    const json::value* const value = object.if_contains(key);
    const json::string* const text = value == nullptr ? nullptr : value->if_string();
    return text == nullptr ? std::string() : std::string(*text);
}

// The source partition that a key is about.
std::optional<TopicPartition> partition_in_key(
    const std::optional<json::value>& key, const MirrorMakerBefore& before
) {
    const json::array* const list = key ? key->if_array() : nullptr;
    const json::object* const what =
        list != nullptr && list->size() == 2 ? (*list)[1].if_object() : nullptr;
    // The alias may be empty, and the keys of the checkpoint connector have none.
    if (what == nullptr || !what->contains("cluster") || text_in(*what, "cluster") != before.alias)
        return std::nullopt;
    const json::string* const connector = (*list)[0].if_string();
    const bool is_of_connector =
        connector != nullptr && std::string_view(*connector) == before.connector;
    if (!before.connector.empty() && !is_of_connector) return std::nullopt;
    const std::string topic = text_in(*what, "topic");
    const auto partition = number_in(*what, "partition");
    // Its other connectors keep offsets under the same cluster, but of no partition.
    if (topic.empty() || !partition || *partition < 0 || *partition > INT32_MAX)
        return std::nullopt;
    return TopicPartition{topic, PartitionId(static_cast<std::int32_t>(*partition))};
}

using LogEnds = std::map<TopicPartition, Offset>;

// Where the topic ends, without partitions that are empty. With exactly.once.source.support
// MirrorMaker writes in transactions: what lies behind an open one cannot be read yet.
Task<Result<LogEnds>> ends_of(client::ClusterClient& target, std::string name, Instant deadline) {
    SEALANE_CO_TRY(const auto topic, co_await target.topic(name, deadline));
    std::map<TopicPartition, client::StartAt> places;
    for (const client::PartitionInfo& one : topic.partitions)
        places[{name, one.id}] = client::StartAt::latest();
    const auto committed = co_await client::list_offsets(target, places, true, deadline);
    const auto written = co_await client::list_offsets(target, places, false, deadline);
    LogEnds ends;
    for (const auto& [partition, place] : places) {
        const auto& readable = committed.at(partition);
        const auto& end = written.at(partition);
        if (!readable) co_return fail(readable.error().in(partition.to_string()));
        if (!end) co_return fail(end.error().in(partition.to_string()));
        if (readable->offset < end->offset)
            co_return fail(ErrorCode::kBusy, "MirrorMaker has not ended writing it; stop it first");
        if (end->offset > Offset(0)) ends[partition] = end->offset;
    }
    co_return ends;
}

}  // namespace

void apply_connect_offset(
    MirrorMakerPositions& positions, const MirrorMakerBefore& before, const kafka::Record& record
) {
    const auto partition = partition_in_key(parsed(record.key), before);
    if (!partition) return;
    const auto value = parsed(record.value);
    const json::object* const said = value ? value->if_object() : nullptr;
    const auto last = said == nullptr ? std::nullopt : number_in(*said, "offset");
    positions.erase(*partition);  // a deleted offset: it begins anew
    if (last && *last >= 0 && *last < INT64_MAX) positions[*partition] = Offset(*last + 1);
}

Task<Result<MirrorMakerPositions>> read_mirrormaker_positions(
    client::ClusterClient& target, MirrorMakerBefore before, Instant deadline
) {
    SEALANE_CO_TRY(LogEnds left, co_await ends_of(target, before.offsets_topic, deadline));
    client::ConsumerOptions options;
    options.isolation = client::Isolation::kReadCommitted;
    client::Consumer consumer(target, options);
    for (const auto& [partition, end] : left)
        consumer.assign(partition, client::StartAt::earliest());
    MirrorMakerPositions positions;
    Status status{};
    while (!left.empty()) {
        const auto records = co_await consumer.poll(std::min(deadline, target.world().now() + 1s));
        if (!records) {
            status = fail(records.error());
            break;
        }
        for (const client::ConsumerRecord& one : *records)
            apply_connect_offset(positions, before, one.record);
        std::erase_if(left, [&consumer](const auto& one) {
            return consumer.position(one.first).value_or(Offset(0)) >= one.second;
        });
        if (left.empty() || target.world().now() < deadline) continue;
        status = fail(ErrorCode::kDeadlineExceeded, "reading " + before.offsets_topic);
        break;
    }
    co_await consumer.stop();
    if (!status) co_return fail(status.error());
    if (positions.empty())
        co_return fail(ErrorCode::kNotFound, "it holds nothing of a source '" + before.alias + "'");
    co_return positions;
}

}  // namespace sealane::mirror
