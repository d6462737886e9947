#include "topology/verify/rule_comparison.hpp"

#include "common/base/text.hpp"
#include "common/kafka/messages/mirror.hpp"
#include "common/kafka/records/record_reader.hpp"
#include "common/link/link_notebook.hpp"
#include "common/link/restore_signs.hpp"
#include "common/masking/record_digests.hpp"
#include "topology/links/link_topics.hpp"

#include <deque>
#include <set>

namespace sealane::topology {

using runtime::Task;

namespace {

constexpr std::size_t kWithheldPrintsMax = 200'000;

Task<Result<kafka::RecordBatch>> run_both_filters(
    BatchFilter first, BatchFilter second, kafka::RecordBatch batch
) {
    SEALANE_CO_TRY(batch, co_await first(batch));
    if (!second) co_return batch;
    co_return co_await second(std::move(batch));
}

Task<Result<kafka::RecordBatch>> digest_target_batch(kafka::RecordBatch batch) {
    co_return masking::digest_batch(batch);
}

}  // namespace

masking::LinkTransforms::Settings transform_settings(const Topology& topology, const Link& link) {
    const Cluster* const source = topology.find_cluster(link.from.value);
    if (source == nullptr) return {link.records, {}, {}, {}};
    return {link.records, source->hash_key_file, source->schema_registry, link.schemas.deleted_ids};
}

// Counts the withheld records. In a compacted topic, or at a target without an offset map, a record
// that only the target has is no difference, so there they are recognized by their contents.
struct RuleComparison::Tally {
    using Print = std::pair<std::int64_t, std::int64_t>;
    PartitionVerdict& verdict;
    LogExtent extent;
    bool keeps_prints = false;
    // The tombstone that replaces a delete event can equal the withheld one that follows the event.
    bool replaces_delete_events = false;
    std::set<Print> prints = {};
    std::deque<Print> oldest_first = {};
    std::vector<LogExtent> passes = {};  // a comparison may read parts of the source twice

    bool is_first_visit(const kafka::RecordBatch& batch) {
        const Offset base = batch->base_offset();
        const bool is_first = std::ranges::none_of(passes, [base](const LogExtent& pass) {
            return pass.start <= base && base < pass.end;
        });
        if (passes.empty() || base < passes.back().end) passes.push_back({base, base});
        passes.back().end = batch->next_offset();
        return is_first;
    }

    static Print print_of(const kafka::Record& record) {
        const kafka::RecordSample sample = client::sample_record(record);
        const bool has_id_header = sample.checksum_without_ids >= 0;
        return {sample.timestamp, has_id_header ? sample.checksum_without_ids : sample.checksum};
    }

    Status at_source(const kafka::RecordBatch& batch, const masking::TransformedBatch& kept) {
        if (!is_first_visit(batch) || std::ssize(kept.records) == batch->record_count()) return {};
        SEALANE_TRY(const auto records, kafka::read_records(batch));
        for (const kafka::Record& record : records) {
            if (record.offset < extent.start || record.offset >= extent.end ||
                std::ranges::binary_search(kept.records, record.offset, {}, &kafka::Record::offset))
                continue;
            const bool is_undecodable = std::ranges::binary_search(
                kept.undecodable, record.offset, {}, &masking::UndecodableRecord::offset
            );
            ++(is_undecodable ? verdict.undecodable : verdict.filtered);
            if (keeps_prints && (record.value || !replaces_delete_events))
                prints.insert(oldest_first.emplace_back(print_of(record)));
            if (oldest_first.size() <= kWithheldPrintsMax) continue;
            prints.erase(oldest_first.front());
            oldest_first.pop_front();
        }
        return {};
    }

    Task<Result<kafka::RecordBatch>> at_target(kafka::RecordBatch batch) {
        if (prints.empty() || batch->is_control()) co_return batch;
        SEALANE_CO_TRY(const auto records, kafka::read_records(batch));
        for (const kafka::Record& record : records)
            if (prints.contains(print_of(record)))
                verdict.differs(concat(
                    "target offset ",
                    record.offset.value,
                    " has a record that the record rules withhold"
                ));
        co_return batch;
    }
};

RuleComparison::RuleComparison(
    runtime::World& world, const Topology& topology, const Link& link, SourceForm form
)
    : link_(link),
      form_(form),
      transforms_(world, transform_settings(topology, link)),
      fields_(world, transform_settings(topology, link)) {}

Task<Status> RuleComparison::load(client::ClusterClient& target, Instant deadline) {
    if (link_.kind != LinkKind::kAggregate || link_.into_kafka) co_return Status{};
    client::LinkNotebook notebook(target, link_.name.value);
    Status read = co_await target.refresh({kafka::positions_topic_of(link_.name.value)}, deadline);
    if (read && notebook.is_listed()) read = co_await notebook.read(deadline);
    noted_ = notebook.notes().rules;
    // The notes may be closed to a client that can compare the topics of a link without rules.
    co_return link_.records.empty() ? Status{} : read;
}

Task<bool> RuleComparison::load_other_paths(ClusterPool& pool, Duration timeout) {
    const auto is_aggregate = [](const Link& one) { return one.kind == LinkKind::kAggregate; };
    std::set<std::string> on_the_way{link_.to.value};
    for (const Link& one : pool.topology().links)
        if (is_aggregate(one) && one.to.value == link_.to.value) on_the_way.insert(one.from.value);
    const auto is_last_hop = [this](const Link* one) { return one->to.value == link_.to.value; };
    std::vector<const Link*> links;
    for (const Link& one : pool.topology().links)
        if (is_aggregate(one) && on_the_way.contains(one.to.value)) links.push_back(&one);
    // Without a middle tier, each record has only one path.
    if (std::ranges::all_of(links, is_last_hop)) co_return false;
    for (const Link* one : links) {
        if (one->name.value == link_.name.value || !on_the_way.contains(one->to.value)) continue;
        const auto target = pool.get(one->to.value);
        if (!target || !co_await load_changes(**target, *one, pool.world().now() + timeout))
            on_the_way.erase(one->to.value);
    }
    co_return !changed_links_.empty();
}

Task<Status> RuleComparison::load_changes(
    client::ClusterClient& target, const Link& link, Instant deadline
) {
    client::LinkNotebook notebook(target, link.name.value);
    SEALANE_CO_CHECK(co_await target.refresh({kafka::positions_topic_of(link.name.value)}, deadline)
    );
    if (notebook.is_listed()) SEALANE_CO_CHECK(co_await notebook.read(deadline));
    ChangedLink changed{&link, {}, notebook.notes().rules};
    std::erase_if(changed.noted, [](const auto& note) { return note.second.from == Offset(0); });
    if (changed.noted.empty()) co_return Status{};
    kafka::MirrorLinksRequest request;
    request.link_name = link.name.value;
    SEALANE_CO_TRY(const auto response, co_await target.send_any(std::move(request), deadline));
    for (const auto& known : response.links)
        for (const kafka::MirrorLinkTopic& topic : known.topics)
            changed.topic_ids.insert(topic.source_topic_id);
    changed_links_.push_back(std::move(changed));
    co_return Status{};
}

Offset RuleComparison::mixed_rules_end(const kafka::MirrorOrigin& root) const {
    Offset end{0};
    for (const ChangedLink& changed : changed_links_) {
        if (!changed.topic_ids.contains(root.topic_id)) continue;
        const auto note = changed.noted.find(kafka::rules_subject(
            {root.topic_name, root.partition_index}, target_topic_of(*changed.link, root.topic_name)
        ));
        if (note != changed.noted.end()) end = std::max(end, note->second.from);
    }
    return end;
}

Task<Result<kafka::RecordBatch>> RuleComparison::transformed(
    const masking::RecordTransform& transform,
    Offset from,
    kafka::RecordBatch batch,
    std::shared_ptr<Tally> tally
) {
    if (batch->is_control() || form_ == SourceForm::kAfterRules) co_return batch;
    masking::TransformedBatch kept;
    if (form_ == SourceForm::kDigests) {
        SEALANE_CO_TRY(kept, masking::without_placeholders(batch));
    } else if (batch->next_offset() <= from) {
        co_return batch;
    } else {
        SEALANE_CO_TRY(kept, co_await transforms_.apply(transform, batch, from));
        if (tally) SEALANE_CO_CHECK(co_await fields_.add(tally->verdict.source.topic, batch));
    }
    if (tally) SEALANE_CO_CHECK(tally->at_source(batch, kept));
    if (kept.is_unchanged) co_return batch;
    co_return masking::rebuild_batch(
        batch, batch->base_offset(), batch->last_offset(), kept.records, kafka::Codec::kNone
    );
}

Result<RuleComparison::PartitionRules> RuleComparison::of(
    const TopicPartition& source, const std::string& target_topic
) {
    SEALANE_TRY(const masking::RecordTransform* const transform, transforms_.of(source.topic));
    const auto found = noted_.find(kafka::rules_subject(source, target_topic));
    const kafka::LinkRules noted = found == noted_.end() ? kafka::LinkRules{} : found->second;
    if (transform == nullptr) return PartitionRules{nullptr, noted.from, noted.digest.empty()};
    const auto filter = [this, transform, from = noted.from](kafka::RecordBatch batch) {
        return transformed(*transform, from, std::move(batch), nullptr);
    };
    return PartitionRules{filter, noted.from, noted.digest == transform->digest()};
}

Status RuleComparison::prepare(
    ComparedSides& sides, PartitionVerdict& verdict, bool has_begun, bool by_contents
) {
    SEALANE_TRY(const PartitionRules rules, of(verdict.source, verdict.target.topic));
    if (!rules.is_applied && has_begun)
        verdict.differs(
            "the mirror uses other record rules or another hash key than the topology; run sealane "
            "topology apply, and see sealane status"
        );
    LogExtent& extent = sides.source_extent;
    const Offset from =
        std::max(extent.start, std::min(has_begun ? rules.from : Offset(0), extent.end));
    verdict.under_earlier_rules =
        sides.window.overlap({std::exchange(extent.start, from), from}).count();
    sides.rules_from = rules.from;
    sides.mixed_rules_end = std::bind_front(&RuleComparison::mixed_rules_end, this);
    sides.rule_filter = rules.filter;
    if (form_ == SourceForm::kDigests) {
        sides.digest_filter = digest_target_batch;
        sides.target_filter =
            std::bind_front(run_both_filters, sides.digest_filter, sides.target_filter);
    }
    if (!rules.filter) return {};
    SEALANE_TRY(
        const masking::RecordTransform* const transform, transforms_.of(verdict.source.topic)
    );
    const bool keeps_prints = form_ == SourceForm::kStored && (by_contents || sides.compacted);
    const bool replaces = std::ranges::any_of(link_.records, [&](const config::RecordRule& rule) {
        return rule.selects(verdict.source.topic) && rule.envelope != config::Envelope::kNone &&
               rule.deletions == config::Deletions::kTombstones;
    });
    const auto tally =
        std::make_shared<Tally>(Tally{verdict, sides.source_window(), keeps_prints, replaces});
    const BatchFilter at_source = [this, transform, from, tally](kafka::RecordBatch batch) {
        return transformed(*transform, from, std::move(batch), tally);
    };
    const BatchFilter at_target = [tally](kafka::RecordBatch batch) {
        return tally->at_target(std::move(batch));
    };
    sides.source_filter = std::bind_front(run_both_filters, at_source, sides.source_filter);
    sides.target_filter = std::bind_front(run_both_filters, at_target, sides.target_filter);
    return {};
}

}  // namespace sealane::topology
