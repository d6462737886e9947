#include "topology/recovery/salvage_journal.hpp"

#include "common/client/admin.hpp"
#include "common/link/link_positions.hpp"
#include "common/link/link_topic_names.hpp"
#include "topology/recovery/record_stream.hpp"

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

namespace sealane::topology {
namespace {

using runtime::Task;

// Earlier versions produced a tail in order and stored only how far they had come.
Task<Status> read_produced_positions(
    client::ClusterClient& cluster, std::string failover, SalvageJournal& journal, Instant deadline
) {
    client::LinkPositionsReader reader(cluster, "salvage." + failover);
    SEALANE_CO_TRY(const bool exists, co_await reader.exists(deadline));
    if (!exists) co_return Status{};
    SEALANE_CO_CHECK(co_await reader.read(deadline));
    for (const auto& [origin, position] : reader.positions().positions) {
        const SalvagedLog log{
            {origin.topic_name, origin.partition_index}, origin.topic_id.to_string()
        };
        journal.produced[log].add(Offset(0), position.next);
    }
    co_return Status{};
}

// Returns false unless the value is a list of ranges.
bool add_journal_ranges(const boost::json::value& ranges, OffsetSet& set) {
    if (!ranges.is_array()) return false;
    for (const boost::json::value& range : ranges.get_array()) {
        const auto* ends = range.if_array();
        if (ends == nullptr || ends->size() != 2 || !ends->front().is_int64() ||
            !ends->back().is_int64())
            return false;
        set.add(Offset(ends->front().get_int64()), Offset(ends->back().get_int64()));
    }
    return true;
}

boost::json::array journal_ranges(const OffsetSet& offsets) {
    boost::json::array ranges;
    for (const auto& [from, to] : offsets.ranges())
        ranges.push_back(boost::json::array{from.value, to.value});
    return ranges;
}

}  // namespace

Status SalvageJournal::apply(const kafka::Record& entry) {
    const auto malformed = [&entry] {
        return fail(
            ErrorCode::kMalformed,
            "the record at offset " + std::to_string(entry.offset.value) + " is no journal entry"
        );
    };
    boost::system::error_code error;
    const auto parsed = boost::json::parse(entry.value ? entry.value->text() : "", error);
    if (error || !parsed.is_object()) return malformed();
    const auto* topic = parsed.get_object().if_contains("topic");
    const auto* id = parsed.get_object().if_contains("topic_id");
    const auto* partition = parsed.get_object().if_contains("partition");
    const auto* offsets = parsed.get_object().if_contains("offsets");
    if (topic == nullptr || !topic->is_string() || id == nullptr || !id->is_string() ||
        partition == nullptr || offsets == nullptr)
        return malformed();
    const PartitionId index(partition->to_number<std::int32_t>(error));
    if (error) return malformed();
    const SalvagedLog log{{std::string(topic->get_string()), index}, std::string(id->get_string())};
    if (!add_journal_ranges(*offsets, produced[log])) return malformed();
    const auto* unwritten = parsed.get_object().if_contains("left_out");
    if (unwritten != nullptr && !add_journal_ranges(*unwritten, left_out[log])) return malformed();
    return {};
}

kafka::Record salvage_journal_entry(
    const SalvagedLog& log, const OffsetSet& offsets, WallTime now, const OffsetSet& left_out
) {
    boost::json::object entry{
        {"topic", log.partition.topic},
        {"topic_id", log.topic_id},
        {"partition", log.partition.partition.value},
        {"offsets", journal_ranges(offsets)}
    };
    if (left_out.count() > 0) entry["left_out"] = journal_ranges(left_out);
    return kafka::text_record(std::nullopt, boost::json::serialize(entry), now);
}

Task<Status> read_salvage_journal(
    client::ClusterClient& cluster,
    std::string failover,
    JournalExtent extent,
    SalvageJournal& journal,
    Duration patience
) {
    const Instant deadline = cluster.world().now() + patience;
    SEALANE_CO_CHECK(co_await read_produced_positions(cluster, failover, journal, deadline));
    const TopicPartition partition{client::salvage_journal_topic(failover), PartitionId(0)};
    SEALANE_CO_CHECK(co_await cluster.refresh({partition.topic}, deadline));
    if (extent == JournalExtent::kCommitted && cluster.metadata().topic(partition.topic) == nullptr)
        co_return Status{};
    SEALANE_CO_TRY(
        const auto log,
        co_await log_range(cluster, partition, extent == JournalExtent::kCommitted, deadline)
    );
    const auto apply = [&journal](client::ConsumerRecord& entry) -> Result<Reading> {
        SEALANE_CHECK(journal.apply(entry.record));
        journal.producers.insert(entry.producer);
        return Reading::kContinue;
    };
    const Status read = co_await read_committed(cluster, partition, log, apply, patience);
    if (!read) co_return fail(read.error().in(partition.topic));
    co_return Status{};
}

Task<Result<std::map<ProducerId, std::string>>> read_salvage_producers(
    client::ClusterClient& cluster, std::string link, Duration patience
) {
    client::Admin admin(cluster);
    SEALANE_CO_TRY(const auto topics, co_await admin.list_topics(cluster.world().now() + patience));
    const std::string prefix = client::salvage_journal_topic(link + "@");
    std::map<ProducerId, std::string> failovers;
    for (const client::TopicInfo& topic : topics) {
        if (!topic.name.starts_with(prefix)) continue;
        const std::string failover = link + "@" + topic.name.substr(prefix.size());
        SalvageJournal journal;
        SEALANE_CO_CHECK(
            co_await read_salvage_journal(cluster, failover, JournalExtent::kAll, journal, patience)
        );
        for (const ProducerId producer : journal.producers) failovers[producer] = failover;
    }
    co_return failovers;
}

}  // namespace sealane::topology
