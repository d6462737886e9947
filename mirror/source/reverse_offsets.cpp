#include "mirror/source/reverse_offsets.hpp"

#include "common/failover/carried_ranges.hpp"
#include "common/kafka/messages/mirror.hpp"
#include "common/link/link_topic_names.hpp"
#include "common/runtime/at_once.hpp"
#include "mirror/link/ask_translation.hpp"
#include "mirror/transport/frame_stream.hpp"

#include <algorithm>

namespace sealane::mirror {

using runtime::Task;

namespace {

// A translation improves when the reverse link passes over what followed the group's last record.
constexpr int kRetranslateEvery = 5;  // rounds
constexpr std::size_t kTranslationsAtOnce = 100;

TargetCommit as_target_commit(const client::CommittedOffset& commit) {
    return {commit.offset, commit.leader_epoch, commit.metadata};
}

}  // namespace

Task<Status> ReverseOffsets::refresh(const AllCommitted& committed) {
    SEALANE_CO_CHECK(co_await find_links());
    std::vector<std::string> topics;
    for (const auto& [topic, link] : links_)
        if (!link.is_unrelated) topics.push_back(topic);
    co_await runtime::for_each_at_once<std::string>(
        context_.world, topics, [this](std::string topic) { return read_link(std::move(topic)); }
    );
    const bool all = round_++ % kRetranslateEvery == 0;
    std::map<Copy, Translated> before = std::exchange(translated_, {});
    std::set<Copy> due;
    for (const auto& [group, offsets] : committed) {
        if (!offsets) continue;
        for (const auto& [partition, commit] : *offsets) {
            for (const Copy& copy : copies_in(partition)) {
                const Offset known =
                    before[copy].try_emplace(commit.offset, kNoOffset).first->second;
                translated_[copy][commit.offset] = known;
                if (all || known == kNoOffset) due.insert(copy);
            }
        }
    }
    co_await runtime::for_each_at_once<Copy>(
        context_.world,
        {due.begin(), due.end()},
        [this](Copy copy) { return translate(std::move(copy)); },
        kTranslationsAtOnce
    );
    co_return Status{};
}

Task<Status> ReverseOffsets::find_links() {
    kafka::MirrorLinksRequest request;
    request.source_cluster_id = target_cluster_id_;
    const auto answer =
        co_await context_.cluster.send_any(std::move(request), context_.world.now() + kPatience);
    has_mirror_api_ = answer || answer.error().code() != ErrorCode::kUnsupportedVersion;
    if (!has_mirror_api_) {
        for (const std::string& name : context_.cluster.metadata().topic_names())
            if (client::is_link_topic(name)) links_.try_emplace(name);
        co_return Status{};
    }
    if (!answer) co_return fail(answer.error());
    for (const auto& link : answer->links) {
        if (link.kind != kafka::kAggregateLink || link.source_cluster_id != target_cluster_id_)
            continue;
        links_[kafka::positions_topic_of(link.name)].name = link.name;
        for (const kafka::MirrorLinkTopic& topic : link.topics)
            origins_[topic.target_topic][topic.source_topic] = topic.source_topic_id;
    }
    co_return Status{};
}

// What cannot be read now stays as it was known.
Task<void> ReverseOffsets::read_link(std::string topic) {
    const client::TopicInfo* info = context_.cluster.metadata().topic(topic);
    if (info == nullptr || std::ssize(info->partitions) <= kJournalPartition.value) co_return;
    Link& link = links_.at(topic);
    if (std::exchange(link.topic_id, info->id) != info->id) {
        link.next = Offset(0);
        link.positions.reset();
    }
    const Instant deadline = context_.world.now() + kPatience;
    (void)co_await read_journal(context_.cluster, topic, link.journal, link.next, deadline);
    const std::optional<JournalHeader>& header = link.journal.header;
    if (has_mirror_api_ || !header) co_return;
    link.is_unrelated = header->source_cluster_id != target_cluster_id_;
    if (link.is_unrelated) {
        link.journal = {};
        co_return;
    }
    link.name = header->link;
    if (!link.positions)
        link.positions = std::make_unique<client::LinkPositionsReader>(context_.cluster, link.name);
    (void)co_await link.positions->read(deadline);
    for (const auto& [origin, position] : link.positions->positions().positions) {
        const client::TopicInfo* copy = context_.cluster.metadata().topic(position.target_topic);
        const bool is_current = copy != nullptr && copy->id == position.target_topic_id;
        if (is_current && origin.cluster_id == target_cluster_id_)
            origins_[position.target_topic][origin.topic_name] = origin.topic_id;
    }
}

std::vector<ReverseOffsets::Copy> ReverseOffsets::copies_in(const TopicPartition& partition) const {
    std::vector<Copy> copies;
    const auto found = origins_.find(partition.topic);
    if (found == origins_.end()) return copies;
    for (const auto& [name, id] : found->second)
        copies.push_back({partition, {target_cluster_id_, id, name, partition.partition}});
    return copies;
}

Task<void> ReverseOffsets::translate(Copy copy) {
    Translated& offsets = translated_.at(copy);
    if (!has_mirror_api_) {
        for (auto& [here, there] : offsets)
            there = std::max(there, translate_by_ranges(copy, here).value_or(Offset(0)));
        co_return;
    }
    kafka::MirrorTranslateRequest request;
    request.topic_name = copy.first.topic;
    request.partition_index = copy.first.partition;
    request.to_origin.origin = copy.second;
    for (const auto& [here, there] : offsets) request.to_origin.target_offsets.push_back(here);
    const auto answer = co_await ask_translation(
        context_.cluster, std::move(request), context_.world.now() + kPatience
    );
    if (!answer) co_return;
    // An older broker translates nothing, so no record of the copy counts as read.
    const bool is_translated = answer->to_origin.size() == offsets.size();
    std::size_t i = 0;
    for (auto& [here, there] : offsets) there = is_translated ? answer->to_origin[i++] : Offset(0);
}

std::optional<Offset> ReverseOffsets::translate_by_ranges(const Copy& copy, Offset offset) const {
    const client::TopicInfo* topic = context_.cluster.metadata().topic(copy.first.topic);
    for (const auto& [name, link] : links_) {
        if (!link.positions || topic == nullptr) continue;
        const auto& positions = link.positions->positions().positions;
        const auto found = positions.find(copy.second);
        if (found == positions.end() || found->second.target_topic != copy.first.topic) continue;
        if (found->second.target_topic_id == topic->id)
            return failover::translated_back(found->second.ranges, offset);
    }
    return std::nullopt;
}

bool ReverseOffsets::replicates(const std::string& group) const {
    return std::ranges::any_of(links_, [&group](const auto& entry) {
        const std::optional<JournalHeader>& header = entry.second.journal.header;
        return header && NameFilter(header->groups_include, header->groups_exclude).takes(group);
    });
}

bool ReverseOffsets::is_echo(
    const std::string& group, const TopicPartition& partition, const client::CommittedOffset& commit
) const {
    return std::ranges::any_of(links_, [&](const auto& entry) {
        const Link& link = entry.second;
        return !link.name.empty() &&
               link.journal.has_written(link.name, group, partition, as_target_commit(commit));
    });
}

std::vector<Groups::Upstream> ReverseOffsets::upstream_of(
    const TopicPartition& partition, Offset committed
) const {
    std::vector<Groups::Upstream> all;
    for (const Copy& copy : copies_in(partition)) {
        const Offset offset = translated_.at(copy).at(committed);
        all.push_back(
            {copy.second.topic_name, copy.second.topic_id, copy.first.partition, committed, offset}
        );
    }
    return all;
}

}  // namespace sealane::mirror
