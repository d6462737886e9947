#include "common/schemas/ids_in_use.hpp"

#include "common/base/text.hpp"
#include "common/client/list_offsets.hpp"
#include "common/link/many_partitions.hpp"
#include "common/link/range_reader.hpp"
#include "common/schemas/id_check.hpp"
#include "common/schemas/subjects.hpp"

namespace sealane::schemas {
namespace {

using runtime::Task;

constexpr std::size_t kMostIdsOfPart = 500;
constexpr int kMissesOfPlainPart = 8;  // so many numbers in a row that are no IDs end the lookups
constexpr std::size_t kPartitionsInSample = 4;
constexpr std::int64_t kOffsetsInSample = 100;
constexpr int kFetchesInSample = 3;
constexpr std::size_t kSamplesAtOnce = 8;
constexpr Duration kSampleTimeout = 3s;

// It leaves out the partitions that fail, and keeps one of their errors.
Task<std::map<TopicPartition, Offset>> offsets_of_topics(
    client::ClusterClient& cluster,
    const std::set<std::string>& topics,
    client::StartAt place,
    Status& outcome
) {
    std::map<TopicPartition, client::StartAt> asked;
    for (const std::string& name : topics)
        if (const client::TopicInfo* const topic = cluster.metadata().topic(name))
            for (const client::PartitionInfo& partition : topic->partitions)
                asked.emplace(TopicPartition{name, partition.id}, place);
    const auto listed = co_await client::list_offsets(
        cluster, std::move(asked), false, cluster.world().now() + kSampleTimeout
    );
    std::map<TopicPartition, Offset> offsets;
    for (const auto& [partition, found] : listed) {
        if (found) offsets[partition] = found->offset;
        if (!found) outcome = fail(found.error().in(partition.to_string()));
    }
    co_return offsets;
}

// Returns nothing if the bytes are no ID. If the source has lost the schema, there is nothing to
// compare, and the result has neither a digest nor a doubt.
Task<std::optional<IdMeaning>> meaning_of(Registry* registry, UsedId used, IdUse use) {
    IdMeaning meaning{used};
    if (used.wire().is_unreadable()) {
        meaning.doubt = "it is in a record header of an unsupported kind";
        co_return meaning;
    }
    if (registry == nullptr) {
        if (use.may_be_number) co_return std::nullopt;
        meaning.doubt = "the source declares no schema_registry";
        co_return meaning;
    }
    if (used.id == 0) {
        const auto id = co_await registry->id_of(used.guid);
        if (!id && id.error().code() != ErrorCode::kNotFound)
            meaning.doubt = "the source's registry fails: " + id.error().detail();
        if (!id) co_return meaning;
        meaning.id_of_guid = *id;
    }
    auto found = co_await identify(*registry, used.topic, meaning.source_id(), use);
    if (!found) {
        meaning.doubt = "the source's registry fails: " + found.error().detail();
        co_return meaning;
    }
    if (used.is_in_header) found->evidence = Identified::Evidence::kId;
    if (found->evidence == Identified::Evidence::kNoId) co_return std::nullopt;
    if (found->schemas.empty()) co_return meaning;
    if (found->evidence == Identified::Evidence::kDoubtful)
        meaning.doubt = "the source has no subject for this topic, so the bytes may be no ID";
    meaning.digest = digests_of(found->schemas).at(meaning.source_id());
    found->schemas.back().contract.clear();
    meaning.has_topic_subject =
        found->schemas.back().subject == topic_subject(used.topic, used.is_key);
    meaning.schemas = std::move(found->schemas);
    co_return meaning;
}

}  // namespace

std::string registry_topic_in(const client::MetadataCache& metadata) {
    for (const char* const name : config::kRegistryTopics)
        if (metadata.topic(std::string(name)) != nullptr) return name;
    return "";
}

Status IdsInUse::add(const TopicPartition& partition, const kafka::RecordBatch& batch) {
    SEALANE_TRY(const IdCandidates found, id_candidates(batch, batch->base_offset()));
    add_part(partition, found.keys);
    add_part(partition, found.values);
    return {};
}

void IdsInUse::add_part(const TopicPartition& partition, const IdUses& found) {
    for (const auto& [id, use] : found) {
        if (id.id > kLargestPlausibleId && !id.is_in_header) continue;
        PartIds& part = parts_[{partition.topic, use.is_key}];
        if (part.ids.size() >= kMostIdsOfPart && !part.ids.contains(id)) {
            part.is_incomplete = true;
            continue;
        }
        Sighting& seen = part.ids.try_emplace(id, Sighting{partition.partition, use}).first->second;
        seen.partition = partition.partition;
        seen.use = {use.offset, use.is_key, use.may_be_number && seen.use.may_be_number};
    }
}

bool IdsInUse::contains(const UsedId& id) const {
    const auto part = parts_.find({id.topic, id.is_key});
    return part != parts_.end() && (part->second.ids.contains(id.wire()) ||
                                    (id.wire() == WireId{} && part->second.is_incomplete));
}

void IdsInUse::forget_expired(const std::set<std::string>& topics, const Offsets& starts) {
    std::erase_if(sampled_, [&](const auto& entry) { return !topics.contains(entry.first.topic); });
    std::erase_if(parts_, [&](const auto& entry) { return !topics.contains(entry.first.first); });
    for (auto& [part, found] : parts_)
        std::erase_if(found.ids, [&](const auto& entry) {
            const auto start = starts.find({part.first, entry.second.partition});
            return start != starts.end() && entry.second.use.offset < start->second;
        });
}

Task<Status> IdsInUse::read_from(
    client::ClusterClient& cluster, TopicPartition partition, Offset from, Offset end
) {
    client::RangeReader reader(cluster, partition, from, end, client::Isolation::kReadUncommitted);
    Status outcome;
    for (int i = 0; i < kFetchesInSample && outcome && !reader.at_end() && !is_stopped_; ++i) {
        const auto fetched = co_await reader.fetch(kSampleTimeout);
        if (!fetched) {
            // Retention has removed the records since their offsets were listed.
            if (fetched.error().code() != ErrorCode::kOffsetOutOfRange)
                outcome = fail(fetched.error().in(partition.to_string()));
            break;
        }
        for (const kafka::RecordBatch& batch : fetched->batches)
            if (outcome && batch->base_offset() < end) outcome = add(partition, batch);
    }
    co_await reader.stop();
    co_return outcome;
}

Task<Status> IdsInUse::sample(
    client::ClusterClient& cluster, std::set<std::string> topics, Sample which, Instant deadline
) {
    Status outcome;
    const Offsets starts =
        co_await offsets_of_topics(cluster, topics, client::StartAt::earliest(), outcome);
    if (is_stopped_) co_return fail(Error::stopped());
    const Offsets ends =
        co_await offsets_of_topics(cluster, topics, client::StartAt::latest(), outcome);
    forget_expired(topics, starts);
    ++round_;
    std::vector<TopicPartition> due;
    for (const auto& [partition, end] : ends)
        if (starts.contains(partition) && starts.at(partition) < end &&
            sampled_[partition].end != end)
            due.push_back(partition);
    // The partitions that were read longest ago come first.
    std::ranges::sort(due, {}, [this](const TopicPartition& one) {
        return std::pair(sampled_.at(one).round, one.partition.value);
    });
    std::map<std::string, std::size_t> counts;
    std::vector<TopicPartition> chosen;
    for (const TopicPartition& one : due)
        if (++counts[one.topic] <= kPartitionsInSample || which == Sample::kNewestOfAllPartitions)
            chosen.push_back(one);
    const auto read = [&](std::size_t i) -> Task<Status> {
        if (is_stopped_ || cluster.world().now() >= deadline)
            co_return fail(ErrorCode::kDeadlineExceeded, "there was no time to read every topic");
        const TopicPartition& partition = chosen[i];
        const Offset start = starts.at(partition);
        const Offset end = ends.at(partition);
        const Offset newest = std::max(start, end - kOffsetsInSample);
        Status status;
        if (which == Sample::kOldestAndNewest && start < newest)
            status = co_await read_from(cluster, partition, start, start + 1);
        if (status) status = co_await read_from(cluster, partition, newest, end);
        if (!status) outcome = status;
        sampled_[partition] = {status ? end : kNoOffset, round_};
        co_return Status{};
    };
    SEALANE_CO_CHECK(
        co_await client::for_each_index(cluster.world(), chosen.size(), kSamplesAtOnce, read)
    );
    co_return outcome;
}

Task<std::vector<IdMeaning>> IdsInUse::resolve_part(
    Registry* registry, Part part, const std::function<bool(const UsedId&)>& is_wanted
) {
    PartIds& found = parts_.at(part);
    std::vector<IdMeaning> meanings;
    bool has_ids = false;
    int misses = 0;
    for (auto next = found.ids.begin(); next != found.ids.end();) {
        const WireId wire = next->first;
        const UsedId used{part.first, part.second, wire.id, wire.guid, wire.is_in_header};
        if (is_wanted && !is_wanted(used)) {
            has_ids = true;
            ++next;
            continue;
        }
        std::optional<IdMeaning> meaning;
        if (has_ids || wire.is_in_header || misses < kMissesOfPlainPart)
            meaning = co_await meaning_of(registry, used, next->second.use);
        has_ids = has_ids || meaning.has_value();
        if (!meaning) ++misses;
        if (!meaning || (meaning->digest.empty() && meaning->doubt.empty())) {
            next = found.ids.erase(next);
            continue;
        }
        ++next;
        meanings.push_back(*std::move(meaning));
        // One error stands for the other IDs, whose lookups would fail too.
        if (!wire.is_unreadable() && meanings.back().digest.empty()) co_return meanings;
    }
    if (found.ids.empty()) found.is_incomplete = false;
    if (found.is_incomplete)
        meanings.push_back(
            {.used = {part.first, part.second, 0},
             .doubt = concat("the topic has more than ", kMostIdsOfPart, " of them")}
        );
    co_return meanings;
}

Task<std::vector<IdMeaning>> IdsInUse::resolve(
    Registry* registry, std::function<bool(const UsedId&)> is_wanted
) {
    std::vector<IdMeaning> all;
    for (const auto& entry : parts_) {
        auto meanings = co_await resolve_part(registry, entry.first, is_wanted);
        std::ranges::move(meanings, std::back_inserter(all));
    }
    co_return all;
}

Task<Result<std::vector<UsedId>>> IdsInUse::missing_from(Registry& copy) const {
    SEALANE_CO_TRY(const SubjectVersions versions, co_await copy.all_versions());
    std::set<SchemaId> known{0};
    for (const auto& [key, one] : versions) known.insert(one.id);
    std::vector<UsedId> missing;
    for (const auto& [part, found] : parts_) {
        const bool has_ids = has_subject(versions, topic_subject(part.first, part.second));
        for (const auto& [wire, seen] : found.ids) {
            if (wire.guid.is_zero()) {
                const SchemaId distance = wire.id - *std::prev(known.upper_bound(wire.id));
                const bool may_be_new = distance <= kMostNewIds && !seen.use.may_be_number;
                if (distance == 0 || !(wire.is_in_header || has_ids || may_be_new)) continue;
            } else {
                const auto id = co_await copy.id_of(wire.guid);
                if (id) continue;
                if (id.error().code() != ErrorCode::kNotFound) co_return fail(id.error());
            }
            missing.push_back({part.first, part.second, wire.id, wire.guid, wire.is_in_header});
        }
    }
    co_return missing;
}

}  // namespace sealane::schemas
