#include "topology/recovery/salvage_catalog.hpp"

#include "common/client/admin.hpp"
#include "common/config/scalar.hpp"
#include "common/failover/authority_epoch.hpp"
#include "common/link/many_partitions.hpp"
#include "topology/judge/failed_requests.hpp"
#include "topology/links/written_side.hpp"
#include "topology/recovery/far_salvage.hpp"
#include "topology/recovery/stranded_topics.hpp"

#include <algorithm>
#include <tuple>

namespace sealane::topology {
namespace {

using runtime::Task;

class CatalogReader {
 public:
    CatalogReader(ClusterPool& pool, const Link& link, SalvageFilter filter, Duration patience)
        : pool_(pool), filter_(std::move(filter)), patience_(patience) {
        catalog_.link = link;
    }

    Task<Result<SalvageCatalog>> read() {
        const Link& link = catalog_.link;
        co_await pool_.call({link.from.value, link.to.value}, limit());
        const PairReports reports = co_await read_pair_reports(pool_, link, patience_);
        if (!reports.source) co_return fail(reports.source.error());
        const auto target = reports.target.value_or(kafka::MirrorLinksResponse{});
        const auto stranded = stranded_topics(link.name.value, *reports.source, target);
        if (!reports.target) catalog_.silent_target = reports.target.error();
        catalog_.primary = current_primary(pool_.topology(), link, reports);
        SEALANE_CO_CHECK(co_await add_kept(link.from.value));
        // The pair's other cluster may have been its primary at an earlier rejoin.
        if (link.or_from) co_await pool_.call({link.or_from->value}, limit());
        const bool reads_other = link.or_from && pool_.silent(link.or_from->value) == nullptr;
        if (reads_other) SEALANE_CO_CHECK(co_await add_kept(link.or_from->value));
        if (link.or_from && !reads_other)
            catalog_.notes.push_back(
                link.or_from->value + " " +
                failed_contact_text(*pool_.silent(link.or_from->value)) +
                "; it may have more salvage, or have produced some"
            );
        if (reports.target) SEALANE_CO_CHECK(co_await add_kept(link.to.value));
        if (!reports.target && (stranded || catalog_.journals.empty()))
            co_return fail(reports.target.error());
        const bool is_opening = std::ranges::any_of(target.links, [&link](const auto& one) {
            return one.name == link.name.value && kafka::is_changing_role(one.state);
        });
        if (stranded && stranded->ends.empty() && is_opening)
            co_return fail(
                ErrorCode::kInvalidRequest,
                "the failover to " + link.to.value +
                    " has not finished, so what it lacks is not known yet"
            );
        if (stranded) SEALANE_CO_CHECK(co_await add_stranded(*stranded));
        catalog_.has_moved = !catalog_.journals.empty() ||
                             std::ranges::any_of(target.links, [&link](const auto& one) {
                                 return one.name == link.name.value && one.authority_epoch > 0;
                             });
        // `link promote` leaves the source open, but its records are meant for the target.
        if (stranded && !stranded->at_target &&
            AuthorityEpoch{stranded->authority_epoch}.source_writes())
            catalog_.primary = link.to.value;
        SEALANE_CO_CHECK(co_await read_journals(link.from.value));
        if (reads_other) SEALANE_CO_CHECK(co_await read_journals(link.or_from->value));
        if (reports.target) SEALANE_CO_CHECK(co_await read_journals(link.to.value));
        for (auto& [key, tail] : tails_) catalog_.tails.push_back(std::move(tail));
        co_return std::move(catalog_);
    }

 private:
    [[nodiscard]] Instant limit() { return pool_.world().now() + patience_; }

    Task<Result<std::vector<client::TopicInfo>>> topics_of(std::string name) {
        SEALANE_CO_TRY(client::ClusterClient* const cluster, pool_.get(name));
        client::Admin admin(*cluster);
        auto topics = co_await admin.list_topics(limit());
        if (!topics) co_return fail(topics.error().in(name));
        co_return topics;
    }

    Task<Status> read_journals(std::string name) {
        SEALANE_CO_TRY(client::ClusterClient* const cluster, pool_.get(name));
        for (auto& [epoch, journal] : catalog_.journals) {
            const Status read = co_await read_salvage_journal(
                *cluster,
                catalog_.failover_name(epoch),
                JournalExtent::kCommitted,
                journal,
                patience_
            );
            if (!read) co_return fail(read.error().in(name));
        }
        co_return Status{};
    }

    Task<Status> add_stranded(StrandedTopics stranded) {
        const Link& link = catalog_.link;
        const std::string& holder = stranded.at_target ? link.to.value : link.from.value;
        const std::string& other = stranded.at_target ? link.from.value : link.to.value;
        if (stranded.ends.empty())
            co_return fail(
                ErrorCode::kInvalidRequest,
                "link " + link.name.value +
                    " was promoted by an earlier version, which did not keep where the records "
                    "of " +
                    link.to.value + " begin"
            );
        catalog_.journals.try_emplace(stranded.authority_epoch);
        SEALANE_CO_TRY(const auto topics, co_await topics_of(holder));
        auto ends = ends_of_partitions(stranded, holder, topics);
        SEALANE_CO_TRY(client::ClusterClient* const old_primary, pool_.get(holder));
        SEALANE_CO_TRY(client::ClusterClient* const new_primary, pool_.get(other));
        auto parts = co_await find_salvage(
            link, *old_primary, *new_primary, std::move(ends), stranded.topics, limit()
        );
        if (!parts) co_return fail(parts.error().in(holder));
        if (stranded.at_target) {
            std::string takeover = catalog_.failover_name(stranded.authority_epoch - 1);
            SEALANE_CO_CHECK(co_await exclude_replayed(*old_primary, takeover, *parts, patience_));
        }
        Link moved = link;
        if (stranded.at_target) std::swap(moved.from, moved.to);
        SEALANE_CO_CHECK(co_await exclude_refetched(pool_, moved, *parts, limit()));
        for (SalvagePart& part : *parts) {
            SalvageTail tail{stranded.authority_epoch, holder, std::move(part), std::nullopt};
            // An interrupted rejoin has copied only the start of the tail.
            SalvageTail& known = tails_[{tail.authority_epoch, tail.log()}];
            if (known.part.to < tail.part.to) known = std::move(tail);
        }
        co_return Status{};
    }

    // Where each selected partition diverged: at 0 if the other cluster never got it.
    std::vector<kafka::MirrorLinkEnd> ends_of_partitions(
        const StrandedTopics& stranded,
        const std::string& holder,
        const std::vector<client::TopicInfo>& topics
    ) {
        std::map<TopicPartition, kafka::MirrorLinkEnd> known;
        for (kafka::MirrorLinkEnd end : stranded.ends) {
            if (stranded.at_target) end.topic_id = {};  // it is the old primary's own
            known[{end.topic, end.partition_index}] = end;
        }
        std::map<std::string_view, const client::TopicInfo*> by_name;
        for (const client::TopicInfo& topic : topics) by_name[topic.name] = &topic;
        std::vector<kafka::MirrorLinkEnd> ends;
        for (const kafka::MirrorLinkTopic& topic : stranded.topics) {
            if (!filter_.selects_topic(topic.source_topic)) continue;
            const auto now = by_name.find(topic.source_topic);
            if (now == by_name.end() || now->second->id != topic.source_topic_id) {
                // A rejoin deletes topics too, after it has kept their tails.
                if (!stranded.others_rejoined &&
                    !kept_topics_.contains({stranded.authority_epoch, topic.source_topic}))
                    catalog_.notes.push_back(
                        topic.source_topic + " was deleted at " + holder +
                        ", with any records that only " + holder + " had"
                    );
                continue;
            }
            for (const client::PartitionInfo& partition : now->second->partitions) {
                if (!filter_.selects(TopicPartition{topic.source_topic, partition.id})) continue;
                const auto end = known.find({topic.target_topic, partition.id});
                ends.push_back({topic.target_topic, partition.id, Offset(0)});
                if (end != known.end()) ends.back() = end->second;
            }
        }
        return ends;
    }

    Task<Status> add_kept(std::string name) {
        SEALANE_CO_TRY(const auto topics, co_await topics_of(name));
        std::map<std::string, std::size_t> partitions;
        for (const client::TopicInfo& topic : topics)
            partitions[topic.name] = topic.partitions.size();
        const std::string prefix = kept_index_topic(catalog_.link.name.value + "@");
        for (const client::TopicInfo& topic : topics) {
            if (!topic.name.starts_with(prefix)) continue;
            const auto epoch = config::parse_int(topic.name.substr(prefix.size()));
            if (!epoch || *epoch < 0 || *epoch > INT32_MAX) continue;
            const Status added =
                co_await add_kept_failover(name, static_cast<std::int32_t>(*epoch), partitions);
            if (!added) co_return fail(added.error().in(name));
        }
        co_return Status{};
    }

    Task<Status> add_kept_failover(
        std::string name, std::int32_t epoch, const std::map<std::string, std::size_t>& partitions
    ) {
        SEALANE_CO_TRY(client::ClusterClient* const cluster, pool_.get(name));
        const TopicPartition index{kept_index_topic(catalog_.failover_name(epoch)), PartitionId(0)};
        kafka::LinkPositions kept;
        std::set<ProducerId> producers;
        const auto apply = [&](client::ConsumerRecord& one) -> Result<Reading> {
            SEALANE_CHECK(kept.apply(one.record));
            producers.insert(one.producer);
            return Reading::kContinue;
        };
        SEALANE_CO_TRY(const LogRange range, co_await log_range(*cluster, index, true, limit()));
        SEALANE_CO_CHECK(co_await read_committed(*cluster, index, range, apply, patience_));
        catalog_.journals.try_emplace(epoch);
        std::set<std::string> deleted;
        std::vector<SalvageTail> found;
        for (const auto& [origin, position] : kept.positions) {
            const TopicPartition partition{origin.topic_name, origin.partition_index};
            kept_topics_.emplace(epoch, partition.topic);
            if (!filter_.selects(partition)) continue;
            const auto topic = partitions.find(position.target_topic);
            if (topic == partitions.end() ||
                std::cmp_greater_equal(partition.partition.value, topic->second)) {
                deleted.insert(position.target_topic);
                continue;
            }
            SalvageTail tail{
                epoch,
                name,
                {partition, origin.topic_id, position.next, position.next, position.others},
                KeptCopy{position.target_topic, {}, position.last_epoch, producers}
            };
            found.push_back(std::move(tail));
        }
        const auto offsets = [&found](std::size_t i) {
            return found[i].part.to - found[i].part.diverged_at;
        };
        const auto find = [&](std::size_t i) { return locate(*cluster, found[i]); };
        SEALANE_CO_CHECK(co_await client::for_each_read(pool_.world(), found.size(), offsets, find)
        );
        for (const SalvageTail& tail : found)
            if (tail.part.from < tail.part.to) tails_[{epoch, tail.log()}] = tail;
        for (const std::string& topic : deleted)
            catalog_.notes.push_back(
                topic + " was deleted at " + name + ", with the records that were kept in it"
            );
        co_return Status{};
    }

    // Finds the tail's first record in the salvage topic, which may hold other failovers too.
    Task<Status> locate(client::ClusterClient& cluster, SalvageTail& tail) {
        KeptCopy& kept = *tail.kept;
        const TopicPartition copy{kept.topic, tail.part.partition.partition};
        const std::string failover = catalog_.failover_name(tail.authority_epoch);
        SEALANE_CO_TRY(kept.range, co_await log_range(cluster, copy, true, limit()));
        std::optional<Offset> first;
        std::int64_t unmarked = 0;
        const auto look = [&](client::ConsumerRecord& one) -> Result<Reading> {
            const auto origin = take_kept_origin(one.record);
            if (origin ? origin->failover != failover : !kept.producers.contains(one.producer))
                return Reading::kContinue;
            if (!first) first = one.record.offset;
            if (origin) tail.part.from = origin->offset;
            if (!origin) ++unmarked;
            return origin ? Reading::kStop : Reading::kContinue;
        };
        SEALANE_CO_CHECK(co_await read_committed(cluster, copy, kept.range, look, patience_));
        kept.range.from = first.value_or(kept.range.to);
        tail.part.from = Offset(tail.part.from.value - unmarked);
        if (tail.part.diverged_at == kNoOffset) tail.part.diverged_at = tail.part.from;
        co_return Status{};
    }

    ClusterPool& pool_;
    SalvageFilter filter_;
    Duration patience_;
    SalvageCatalog catalog_;
    std::map<std::pair<std::int32_t, SalvagedLog>, SalvageTail> tails_;
    std::set<std::pair<std::int32_t, std::string>> kept_topics_;
};

Task<Result<SalvageCatalog>> read_own_salvage(
    ClusterPool& pool, const Link& link, SalvageFilter filter, Duration patience
) {
    const Link active = co_await written_side(pool, link, pool.world().now() + patience);
    CatalogReader reader(pool, active, std::move(filter), patience);
    co_return co_await reader.read();
}

bool lists_offset(
    const std::map<SalvagedLog, OffsetSet>& listed, const SalvageTail& tail, Offset offset
) {
    const auto found = listed.find(tail.log());
    return found != listed.end() && found->second.contains(offset);
}

}  // namespace

std::string SalvageCatalog::failover_name(std::int32_t authority_epoch) const {
    return link.name.value + "@" + std::to_string(authority_epoch);
}

bool SalvageCatalog::was_produced(const SalvageTail& tail, Offset offset) const {
    return lists_offset(journals.at(tail.authority_epoch).produced, tail, offset);
}

bool SalvageCatalog::was_left_out(const SalvageTail& tail, Offset offset) const {
    return lists_offset(journals.at(tail.authority_epoch).left_out, tail, offset);
}

Task<Result<SalvageCatalog>> read_salvage_catalog(
    ClusterPool& pool, const Link& link, SalvageFilter filter, Duration patience
) {
    SEALANE_CO_TRY(auto catalog, co_await read_own_salvage(pool, link, filter, patience));
    if (catalog.tails.empty()) co_return catalog;
    for (const Link* related : links_sharing_salvage(pool.topology(), link)) {
        const auto other = co_await read_own_salvage(pool, *related, filter, patience);
        if (other) SEALANE_CO_CHECK(co_await mark_produced_from(pool, *other, catalog, patience));
        if (!other || other->silent_target)
            catalog.notes.push_back(
                "the salvage of link " + related->name.value +
                " could not be checked; if it has the same records, produce only one of the two"
            );
    }
    co_return catalog;
}

TailStream::TailStream(
    client::ClusterClient& cluster, const SalvageTail& tail, std::string failover
)
    : world_(cluster.world()),
      tail_(tail),
      failover_(std::move(failover)),
      records_(
          cluster,
          {tail.stored_in(), tail.part.partition.partition},
          tail.kept ? tail.kept->range.from : tail.part.begin(),
          tail.kept ? tail.kept->range.to : tail.part.to,
          client::Isolation::kReadCommitted
      ),
      counted_(tail.part.from) {}

Task<Result<std::optional<client::ConsumerRecord>>> TailStream::next(Duration patience) {
    while (true) {
        SEALANE_CO_TRY(auto one, co_await records_.next(world_.now() + patience));
        if (!one || (!tail_.kept && tail_.part.holds(*one))) co_return one;
        if (!tail_.kept) continue;
        const auto origin = take_kept_origin(one->record);
        if (origin ? origin->failover != failover_ : !tail_.kept->producers.contains(one->producer))
            continue;
        one->partition = tail_.part.partition;
        one->record.offset = origin ? origin->offset : counted_;
        counted_ = one->record.offset + 1;
        co_return one;
    }
}

Task<Status> read_tail(
    ClusterPool& pool,
    const SalvageCatalog& catalog,
    const SalvageTail& tail,
    std::function<Status(const client::ConsumerRecord&)> visit,
    Duration patience
) {
    SEALANE_CO_TRY(client::ClusterClient* const cluster, pool.get(tail.cluster));
    TailStream records(*cluster, tail, catalog.failover_name(tail.authority_epoch));
    Status status{};
    while (status) {
        const auto next = co_await records.next(patience);
        if (!next) status = fail(next.error().in(tail.cluster));
        if (!next || !*next) break;
        status = visit(**next);
    }
    co_await records.stop();
    co_return status;
}

namespace {

Task<Result<TailSummary>> summarize_tail(
    ClusterPool& pool,
    const SalvageCatalog& catalog,
    const SalvageTail& tail,
    SalvageFilter filter,
    Duration patience
) {
    TailSummary summary;
    const auto count = [&](const client::ConsumerRecord& one) -> Status {
        if (!filter.selects(one.record)) return {};
        const WallTime at = one.record.timestamp;
        summary.oldest = summary.records == 0 ? at : std::min(summary.oldest, at);
        summary.newest = std::max(summary.newest, at);
        ++summary.records;
        if (catalog.was_produced(tail, one.record.offset))
            ++summary.produced;
        else if (!catalog.was_left_out(tail, one.record.offset))
            ++summary.waiting;
        return {};
    };
    SEALANE_CO_CHECK(co_await read_tail(pool, catalog, tail, count, patience));
    co_return summary;
}

}  // namespace

Task<Result<std::vector<TailSummary>>> summarize_tails(
    ClusterPool& pool, const SalvageCatalog& catalog, SalvageFilter filter, Duration patience
) {
    const auto& tails = catalog.tails;
    std::vector<TailSummary> summaries(tails.size());
    const auto offsets = [&tails](std::size_t i) { return tails[i].stored_offsets(); };
    const auto summarize = [&](std::size_t i) -> Task<Status> {
        SEALANE_CO_TRY(
            summaries[i], co_await summarize_tail(pool, catalog, tails[i], filter, patience)
        );
        co_return Status{};
    };
    SEALANE_CO_CHECK(co_await client::for_each_read(pool.world(), tails.size(), offsets, summarize)
    );
    co_return summaries;
}

}  // namespace sealane::topology
