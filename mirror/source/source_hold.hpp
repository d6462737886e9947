#pragma once
// SourceHold: tells a Sealane source how far the link has carried its topics, so that retention
// there waits for the rest. Part of one source session. Other sources delete when they like.
// A link with several targets has a hold for each, so retention waits for the one that is behind.

#include "common/kafka/messages/mirror.hpp"
#include "common/runtime/task_group.hpp"
#include "mirror/source/consumer_half.hpp"

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

namespace sealane::mirror {

class SourceHold {
 public:
    // Whether the link takes a topic.
    using Takes = std::function<bool(const std::string&)>;
    SourceHold(HalfContext& context, Takes takes);

    // `last_epoch` is that of the last record which the link has read.
    void carried(
        const TopicPartition& partition,
        const Uuid& topic,
        Offset offset,
        LeaderEpoch last_epoch = kNoLeaderEpoch
    );
    // The link reads the partition from `offset` on. If another target has no hold there yet,
    // because it lacks the partition or its mirror is down, it gets one at that offset.
    void began(const TopicPartition& partition, const Uuid& topic, Offset offset);
    void hear(const AuthorityWord& word);
    // Until the group stops, or the source has said that it keeps nothing for links.
    [[nodiscard]] runtime::Task<void> loop(runtime::TaskGroup& tasks);

    // The hold also stores an aggregate's purge baselines (purge_offset.hpp). load() reads them,
    // unless that was done or the source keeps no holds for this mirror.
    using PartitionKey = std::pair<Uuid, PartitionId>;
    [[nodiscard]] runtime::Task<Status> load();
    // Empty if the partition has no hold and has not been read in this session.
    [[nodiscard]] std::optional<Offset> purge_baseline(const PartitionKey& key) const;
    void raise_purge_baseline(const PartitionKey& key, Offset baseline);
    // Stores the baseline now, so that a copy that is interrupted after its first records can
    // continue.
    [[nodiscard]] runtime::Task<void> store_purge_baseline(
        TopicPartition partition, Uuid topic, Offset carried
    );
    // Valid after load().
    [[nodiscard]] bool is_offered() const { return asked_; }

 private:
    [[nodiscard]] runtime::Task<Status> find_known();
    // Topics that were held and are not the link's any more.
    [[nodiscard]] std::vector<kafka::MirrorHold> released();
    [[nodiscard]] runtime::Task<Status> tell();
    [[nodiscard]] runtime::Task<Status> hold_for_other_targets();
    // Stores those of `holds` whose partitions the hold `name` lacks.
    [[nodiscard]] runtime::Task<Status> add_missing(
        std::string name, std::map<Uuid, kafka::MirrorHold> holds
    );
    [[nodiscard]] runtime::Task<Status> release_former();
    [[nodiscard]] runtime::Task<Status> send(
        std::string name, std::vector<kafka::MirrorHold> holds
    );

    HalfContext& context_;
    Takes takes_;
    runtime::Log log_;
    std::string name_;
    std::vector<std::string> other_names_;  // of the holds of the other targets
    bool target_writes_ = false;
    bool asked_ = false;
    std::map<Uuid, std::string> held_;           // at the source
    std::map<Uuid, kafka::MirrorHold> changed_;  // not told yet
    std::map<Uuid, kafka::MirrorHold> begun_;    // for the other targets, not told yet
    std::vector<kafka::MirrorHold> former_;      // for targets that the link no longer has
    std::map<PartitionKey, Offset> baselines_;
    std::set<Uuid> raised_;  // topics with a baseline that the source does not have yet
};

}  // namespace sealane::mirror
