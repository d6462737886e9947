#include "topology/recovery/last_word.hpp"

#include "common/client/list_offsets.hpp"
#include "common/config/pair_logs.hpp"
#include "common/kafka/records/link_report_codes.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/links/mirror_page.hpp"
#include "topology/links/mirror_word.hpp"

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include <algorithm>

namespace sealane::topology {
namespace {

namespace json = boost::json;
using runtime::Task;

constexpr ResponseTimeout kPatience{5s};

// The objects of a list; none when it is anything else.
std::vector<const json::object*> objects_of(const json::object& object, std::string_view key) {
    std::vector<const json::object*> found;
    const json::value* list = object.if_contains(key);
    if (list == nullptr || !list->is_array()) return found;
    for (const json::value& value : list->get_array())
        if (const json::object* one = value.if_object()) found.push_back(one);
    return found;
}

PartitionLoss loss_of(const json::object& partition) {
    PartitionLoss loss;
    const auto index = static_cast<std::int32_t>(number_of(partition, "partition").value_or(0));
    loss.partition = {text_of(partition, "topic"), PartitionId(index)};
    loss.end = Offset(number_of(partition, "position").value_or(0));
    loss.records = number_of(partition, "last_lag_records");
    // A partition that has stopped does not see what the source has got since.
    if (text_of(partition, "verdict") == "BROKEN") loss.records.reset();
    const std::int64_t since_then = number_of(partition, "last_lag_age_ms").value_or(0);
    const std::int64_t since_first = number_of(partition, "last_lag_ms").value_or(0);
    loss.span = std::chrono::milliseconds(std::max<std::int64_t>(0, since_first - since_then));
    loss.may_be_older = partition.contains("lag_may_be_older");
    loss.age = std::chrono::milliseconds(since_then);
    const json::value* rate = partition.if_contains("source_records_per_second");
    if (rate != nullptr && rate->is_number()) loss.rate = rate->to_number<double>();
    return loss;
}

}  // namespace

LastWord last_word_in(const json::object& entry) {
    LastWord word;
    if (const auto heard = number_of(entry, "source_heard_ms_ago"))
        word.heard_ago = std::chrono::milliseconds(*heard);
    std::vector<std::string> carried;
    for (const json::object* partition : objects_of(entry, "partitions")) {
        carried.push_back(text_of(*partition, "topic"));
        if (!config::is_pair_log(carried.back())) word.partitions.push_back(loss_of(*partition));
    }
    for (const json::object* topic : objects_of(entry, "topics")) {
        const std::string name = text_of(*topic, "topic");
        if (text_of(*topic, "cause") == kafka::report_code::kTopicRecreated)
            word.recreated.insert(name);
        else if (std::ranges::find(carried, name) == carried.end())
            word.not_carried.push_back(name);
    }
    return word;
}

Task<std::optional<LastWord>> ask_last_word(ClusterPool& pool, const Link& link, Instant deadline) {
    const auto entry = co_await ask_leading_mirror(
        pool.world(),
        addresses_in(pool.mirrors(), pool.topology().domain_of(link.to.value)),
        link.name.value,
        "",
        std::min(deadline, pool.world().now() + kPatience)
    );
    co_return entry.transform(last_word_in);
}

Task<void> add_unended(ClusterPool& pool, const Link& link, LastWord& word, Instant deadline) {
    const auto target = pool.get(link.to.value);
    if (!target) co_return;
    std::map<TopicPartition, client::StartAt> places;
    for (const PartitionLoss& one : word.partitions)
        if ((one.end > Offset(0) || one.records > 0) && !word.lacks(one.partition.topic))
            places.emplace(one.partition, client::StartAt::latest());
    const Instant limit = std::min(deadline, pool.world().now() + kPatience);
    const auto ends = co_await client::list_offsets(**target, places, false, limit);
    const auto stable = co_await client::list_offsets(**target, places, true, limit);
    for (PartitionLoss& one : word.partitions) {
        if (!places.contains(one.partition)) continue;
        const auto& end = ends.at(one.partition);
        const auto& until = stable.at(one.partition);
        one.unended = end && until && until->offset < end->offset;
        if (link.pair.empty() || !end || one.count) continue;
        if (one.records)
            one.records = std::max<std::int64_t>(0, *one.records + (one.end - end->offset));
        one.end = end->offset;
    }
}

}  // namespace sealane::topology
