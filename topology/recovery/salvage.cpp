#include "topology/recovery/salvage.hpp"

#include "common/config/pair_logs.hpp"
#include "common/link/common_ends.hpp"
#include "common/link/missing_records.hpp"
#include "topology/recovery/salvage_journal.hpp"

#include <algorithm>

namespace sealane::topology {
using runtime::Task;

Task<Status> exclude_refetched(
    ClusterPool& pool, const Link& moved, std::vector<SalvagePart>& parts, Instant deadline
) {
    std::map<TopicPartition, Offset> tails;
    for (const SalvagePart& part : parts) tails.emplace(part.partition, part.from);
    SEALANE_CO_TRY(auto found, co_await find_refetched(pool, moved, std::move(tails), deadline));
    for (SalvagePart& part : parts)
        part.refetched = found[part.partition].within(part.from, part.to);
    std::erase_if(parts, [](const SalvagePart& part) {
        return part.begin() == part.from && part.refetched.size() == part.to - part.from;
    });
    co_return Status{};
}

Task<Result<std::vector<SalvagePart>>> find_salvage(
    const Link& moved,
    client::ClusterClient& old_writer,
    client::ClusterClient& new_writer,
    std::vector<kafka::MirrorLinkEnd> ends,
    std::vector<kafka::MirrorLinkTopic> topics,
    Instant deadline
) {
    for (kafka::MirrorLinkEnd& end : ends) end.start_offset = Offset(0);
    client::ConnectedPrimary new_primary(new_writer, moved.into_kafka);
    if (!moved.pair.empty()) {
        client::ConnectedPrimary old_primary(old_writer);
        SEALANE_CO_TRY(auto at_old, co_await old_primary.topics(deadline));
        SEALANE_CO_TRY(auto at_new, co_await new_primary.topics(deadline));
        std::map<std::string, Uuid> old_ids;
        for (const kafka::MirrorLinkTopic& one : topics)
            old_ids[one.target_topic] = one.source_topic_id;
        std::vector<kafka::MirrorLinkEnd*> shared;
        std::vector<kafka::MirrorLinkEnd*> deleted;
        for (kafka::MirrorLinkEnd& end : ends) {
            const auto& old = at_old[end.topic];
            const auto& now = at_new[end.topic];
            if (old.id != old_ids[end.topic] || end.partition_index.value >= old.partitions ||
                config::is_pair_log(end.topic))
                continue;
            (now.id == end.topic_id ? shared : deleted).push_back(&end);
        }
        SEALANE_CO_CHECK(co_await client::lower_to_common_ends(
            old_writer,
            new_primary,
            moved.name.value,
            std::move(shared),
            std::move(deleted),
            false,
            deadline - old_writer.world().now()
        ));
    }
    co_return co_await client::find_missing_records(
        old_writer,
        new_primary,
        std::move(ends),
        std::move(topics),
        deadline - old_writer.world().now()
    );
}

Task<Status> exclude_replayed(
    client::ClusterClient& target,
    std::string failover,
    std::vector<SalvagePart>& parts,
    Duration patience
) {
    SalvageJournal journal;
    SEALANE_CO_CHECK(co_await read_salvage_journal(
        target, std::move(failover), JournalExtent::kCommitted, journal, patience
    ));
    for (SalvagePart& part : parts) part.excluded = journal.producers;
    co_return Status{};
}

}  // namespace sealane::topology
