#pragma once
// LinkBoard: what the parts of one producer half share: the link as the target knows it, the topics
// and partitions it carries, and the events that say that something changed. One part writes each
// thing: LinkKeeper the state, TopicKeeper topics and copies, Appender and PositionKeeper the
// progress inside the copies.

#include "common/client/admin.hpp"
#include "common/client/cluster_client.hpp"
#include "common/config/log_start.hpp"
#include "common/kafka/records/link_report_codes.hpp"
#include "common/link/link_notebook.hpp"
#include "common/link/retention_note.hpp"
#include "common/runtime/event.hpp"
#include "mirror/link/half_context.hpp"
#include "mirror/link/lasting_error.hpp"
#include "mirror/link/link_direction.hpp"
#include "mirror/link/link_status.hpp"
#include "mirror/link/partition_copy.hpp"
#include "mirror/link/replica_counts.hpp"
#include "mirror/transport/frame_stream.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <ranges>
#include <set>
#include <string>
#include <utility>

namespace sealane::mirror {

class ForeignTarget;

struct CarriedTopic {
    std::string source;
    Uuid id;
    std::string target;
    std::int32_t partition_count = 0;
    bool ready = false;  // pinned, and the target has enough partitions
    std::optional<StopCause> cause;
    std::string trouble;
    Uuid target_id;                        // zero: the target has no topic ids
    std::vector<Topics::Config> configs;   // of the source as last applied at the target
    bool compared = false;                 // they have been, by this process
    std::optional<Instant> missing_since;  // at the target
    std::string blocker;                   // why the target lacks the topic or some partitions
    std::string mismatch;                  // how its partitions or replicas differ from the wanted
    bool has_local_producers = false;      // records that no link wrote were found at the target
    std::string unapplied;                 // which settings the target lacks, and how to fix that
    bool may_lose_records = false;         // its retention may be shorter than the link asks for
    bool is_new = false;   // this process has created it, and has not applied all settings yet
    LastingError failure;  // of `trouble`
    std::int32_t source_partitions = 0;  // also of a topic that has never been ready
    // What an aggregate link has passed on. It differs from `configs` while a change is withheld.
    std::vector<Topics::Config> passed = {};
    std::optional<client::RetentionNote> retention = std::nullopt;  // of an aggregate
    std::vector<PartitionId> placement = {};  // of its partitions; empty: they keep their numbers
    bool awaits_listing = false;  // the source has not listed it since the link's epoch changed
    // The smaller count in that listing, until the other partitions are forgotten.
    std::optional<std::int32_t> renewed_partitions = std::nullopt;
    bool has_connect_offsets = false;                                   // a barrier has named it
    std::string_view blocker_code = kafka::report_code::kTopicBlocked;  // of its finding
    ReplicaCounts replicas = {};
};

struct CarriedPartition {
    PartitionCopy copy;
    kafka::MirrorOrigin origin;
    std::string target_topic;
    // Below this source offset another mirror has carried: where groups are there it has said.
    Offset others_end = kNoOffset;
    CarriedTo told = {};  // to the consumer half last
    // In a pair: the source's log start, and where the target's was moved during this assignment.
    Offset source_start{};
    Offset target_start{};
    Offset confirmed_end{};                     // what the target has confirmed last
    Route route = {};                           // of its last assignment
    BrokerId appends_at = kNoBroker;            // where its parts in flight were sent
    LeaderEpoch remote_epoch = kNoLeaderEpoch;  // of the last record that a worker has appended
    // Earlier origins with their positions, until RestoreCheck has seen the assignment's first
    // record.
    std::map<kafka::MirrorOrigin, Offset> unchecked_origins = {};
    std::optional<PartitionId> spread_to =
        std::nullopt;  // if the target partition has another number

    [[nodiscard]] TopicPartition target() const {
        return {target_topic, spread_to.value_or(origin.partition_index)};
    }

    // Takes what both logs were just seen to start at, because a target that returns from a
    // snapshot has forgotten its trims. Returns whether the target has followed the source.
    bool note_log_starts(Offset at_source, Offset at_target) {
        source_start = std::max(source_start, at_source);
        target_start = std::min(target_start, at_target);
        return at_target >= at_source;
    }
};

struct LinkBoard {
    explicit LinkBoard(HalfContext half_context)
        : context(std::move(half_context)),
          notebook(context.cluster, context.half.link),
          changed(context.world.waits()),
          flow(context.world.waits()) {}

    HalfContext context;
    // The halves' connection; null while there is none.
    FrameStream* stream = nullptr;
    Line line;  // of all its connections
    // To the other members of a pair, to learn when clients write there.
    std::vector<FrameStream*> other_streams;
    std::map<std::string, LastingError> other_sources;  // by member: why its mirror is not met
    // Set when the target serves no mirror API: Apache Kafka.
    ForeignTarget* foreign = nullptr;
    bool is_leaving = false;        // no further transaction may begin there
    bool in_transaction = false;    // with records; `changed` is notified at its end
    client::LinkNotebook notebook;  // at the target
    std::string source_cluster_id;  // of the connected consumer half
    // Of a source that is a pair: what the target knew of the link when the halves met.
    kafka::MirrorLinksResponse::Link known;
    kafka::MirrorLinksResponse::Link registered;  // as the target has it, read every second
    LinkDirection direction;                      // of a replica link
    // During a switchover: its authority epoch, and the topics that the source has fenced in it.
    std::int32_t fenced_epoch = 0;
    std::set<std::string> fenced_topics;
    // Topics that a wave or a drill has split off the link. The target is their primary.
    std::set<std::string> moved;
    std::string target_cluster_id;
    // The cluster that this link, or another one into the same topics, filled through the mirror
    // API: nothing may be carried there without it.
    std::string mapped_cluster_id;
    std::int8_t link_state = kafka::kLinkAbsent;
    std::int32_t link_epoch = -1;
    bool link_state_stale = true;  // ask the target again now
    std::int32_t target_abilities = 0;
    bool target_changed = false;  // a target topic is missing: look again now
    std::map<std::string, CarriedTopic> topics;
    bool had_topics = false;  // the target had bound some to the link before this mirror did
    // What was there when the link began, by name: only that begins at the latest record. Known
    // before anything is carried, where it matters.
    std::optional<std::map<std::string, kafka::LinkBeginning::Topic>> beginning;
    std::map<TopicPartition, Offset> source_ends;  // gathered until then
    using Key = std::pair<std::string, PartitionId>;
    using Copies = std::map<Key, CarriedPartition>;
    Copies copies;
    // Those of them that are not at rest, so that a record costs no look at all the others. One
    // that stirs by itself, as time passes, is here a second later at most.
    std::set<Key> busy;
    std::map<std::int64_t, Key> by_assignment;
    std::int64_t next_assignment = 1;
    // Set if the source's writers wait for this target, with what is to be confirmed to them next.
    bool confirms = false;
    Confirmed confirmations;
    bool primary_waits = false;  // its last state was not "alone"
    // Until then another mirror may still be appending to partitions that this one has taken over.
    Instant contested_until;
    bool is_worker = false;     // it replicates a share of the partitions for the leading mirror
    bool has_channels = false;  // the source side knows them
    kafka::TopicPatterns synchronous;  // as in Welcome
    bool source_lacks_hold = false;    // likewise
    std::int64_t gaps = 0;
    std::map<Route, std::int64_t> freed_bytes;  // credit to give back
    runtime::Event changed;                     // anything but what `flow` tells
    // Also: records have arrived, were sent or answered. That happens hundreds of times a second,
    // so only those wait for it who pass records on.
    runtime::Event flow;

    [[nodiscard]] runtime::World& world() const { return context.world; }
    [[nodiscard]] bool running() const {
        return stream != nullptr && link_state == kafka::kLinkRunning;
    }
    // An aggregate link into Kafka is known there only by its positions.
    [[nodiscard]] bool is_registered() const {
        return foreign == nullptr || context.half.into_kafka;
    }
    [[nodiscard]] bool follows_log_start() const {
        return config::follows_log_start(context.half.common_pair(), context.half.topic_policy);
    }
    [[nodiscard]] RunSplitter::Rules splitter_rules(bool source_compacts) const {
        RunSplitter::Rules rules;
        rules.kind = context.half.copy_kind();
        if (!context.half.into_kafka) rules.target_cluster_id = target_cluster_id;
        rules.relays = context.half.relays && foreign == nullptr;
        rules.refills = context.half.is_refill;
        rules.source_compacts = source_compacts;
        rules.follows_log_start = follows_log_start();
        return rules;
    }
    // Whether the target has rejoined: what it has from its time as the primary is out of date.
    [[nodiscard]] bool target_was_primary() const { return registered.rejoined; }
    [[nodiscard]] CarriedPartition* by_id(std::int64_t assignment) {
        const auto key = by_assignment.find(assignment);
        if (key == by_assignment.end()) return nullptr;
        const auto found = copies.find(key->second);
        if (found == copies.end() || found->second.copy.assignment() != assignment) return nullptr;
        return &found->second;
    }
    // Of one source topic.
    [[nodiscard]] auto copies_of(const std::string& topic) {
        return std::ranges::subrange(
            copies.lower_bound({topic, PartitionId(0)}),
            copies.upper_bound({topic, PartitionId(INT32_MAX)})
        );
    }
    // What was stopped is looked at again.
    void forgive_all() {
        for (auto& [name, topic] : topics) {
            topic.ready = false;
            topic.awaits_listing = true;
            topic.cause.reset();
        }
        for (auto& [key, carried] : copies) carried.copy.forgive();
        look_at_all();
    }
    void tell() {
        changed.notify_all();
        flow.notify_all();
    }
    // Something has happened to the copy.
    void stir(const CarriedPartition& carried) {
        busy.insert({carried.origin.topic_name, carried.origin.partition_index});
        flow.notify_all();
        if (carried.copy.state() != PartitionCopy::State::kReading) changed.notify_all();
    }
    // The target has committed the copy up to `end`.
    void confirm(CarriedPartition& carried, Offset end, LeaderEpoch last_epoch) {
        if (carried.copy.state() != PartitionCopy::State::kReading) return;
        const kafka::MirrorOrigin& origin = carried.origin;
        const bool has_shrunk = end < std::exchange(carried.confirmed_end, end);
        if (!confirms) return;
        const bool is_alone = !has_channels || (!is_worker && world().now() >= contested_until);
        std::erase(
            confirmations.handed_over, kafka::SyncPartition{origin.topic_id, origin.partition_index}
        );
        (has_shrunk || is_alone ? confirmations.offsets : confirmations.at_least)
            .push_back({{origin.topic_id, origin.partition_index}, end, last_epoch});
        flow.notify_all();
    }
    // Leaves the partition to another mirror, or takes it back.
    void set_remote(CarriedPartition& carried, bool is_remote) {
        if (carried.copy.is_remote() == is_remote) return;
        const std::int64_t assignment = carried.copy.assignment();
        if (by_assignment.erase(assignment) > 0 && stream != nullptr)
            stream->send(Unassign{assignment});
        if (is_remote && confirms)
            confirmations.handed_over.push_back(
                {carried.origin.topic_id, carried.origin.partition_index}
            );
        carried.copy.set_remote(is_remote);
        carried.remote_epoch = kNoLeaderEpoch;
        stir(carried);
    }
    void collect_credit(CarriedPartition& carried) {
        if (const std::int64_t bytes = carried.copy.release(); bytes != 0)
            freed_bytes[carried.route] += bytes;
    }
    void look_at_all() {
        for (const auto& [key, carried] : copies)
            if (!carried.copy.at_rest()) busy.insert(key);
    }
    // Busy copies in turn, beginning behind `last`, as long as `take` wants more.
    void in_turn(Key last, auto take) {
        auto at = busy.upper_bound(last);
        for (std::size_t left = busy.size(); left > 0; --left, ++at) {
            if (at == busy.end()) at = busy.begin();
            const auto found = copies.find(*at);
            if (found != copies.end() && !take(found->first, found->second)) return;
        }
    }
    [[nodiscard]] bool any_busy(auto test) const {
        return std::ranges::any_of(busy, [&](const Key& key) {
            const auto found = copies.find(key);
            return found != copies.end() && test(found->second.copy);
        });
    }
    // Every copy asks for its position again; what is on the way is dropped or awaited.
    void restart_copies() {
        for (auto& [key, carried] : copies) carried.copy.restart();
        by_assignment.clear();
        confirmations.offsets.clear();
        confirmations.at_least.clear();
        look_at_all();
        tell();
    }
};

}  // namespace sealane::mirror
