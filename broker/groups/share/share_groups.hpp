#pragma once
// ShareGroups: the share groups (KIP-932) of one coordinator partition, as a decider.
//
// Stored state changes only in apply(). Members are soft state: a new coordinator does not know
// them, and they join again. No assignment is exclusive, so nothing is ever revoked. A share group
// never expires, because it would then start again at its latest records.
//
// share_members.cpp has heartbeats and assignments, and share_state.cpp the state of partitions.

#include "broker/coordinator/topic_ids.hpp"
#include "broker/groups/group_config.hpp"
#include "broker/groups/share/share_record.hpp"
#include "broker/groups/share/share_types.hpp"

namespace sealane::broker::groups {

class ShareGroups {
 public:
    using Records = std::vector<ShareRecord>;  // to append as one batch, and then to apply()
    explicit ShareGroups(ShareGroupConfig config) : config_(std::move(config)) {}

    void apply(const ShareRecord& record);
    void begin(Instant now);

    [[nodiscard]] ShareHeartbeatReply heartbeat(
        Instant now, ShareHeartbeatRequest request, Records& out
    );
    // Removes the members whose sessions have expired. Call it no later than next_wake().
    void tick(Instant now, Records& out);
    [[nodiscard]] Instant next_wake() const { return next_wake_; }

    [[nodiscard]] StoreSharesReply store(StoreSharesRequest request, Records& out) const;
    // These three need a group without members.
    [[nodiscard]] ChangeSharesReply reset(const ResetSharesRequest& request, Records& out) const;
    [[nodiscard]] ChangeSharesReply delete_topics(const DeleteSharesRequest& request, Records& out)
        const;
    [[nodiscard]] ErrorCode delete_group(const std::string& group_id, Records& out) const;

    // These three are as in CoordinatorCore.
    void follow_topics(const TopicIds& ids, std::size_t limit, Records& out) const;
    void translate_topic_ids(const std::map<Uuid, Uuid>& ids);
    using EndOf = std::function<Offset(const TopicPartition&)>;
    void adapt(const EndOf& end_of, bool is_lossless, std::size_t limit, Records& out) const;

    [[nodiscard]] bool empty() const { return groups_.empty(); }
    [[nodiscard]] bool knows(const std::string& group_id) const {
        return groups_.contains(group_id);
    }
    [[nodiscard]] std::optional<DescribedShareGroup> describe(const std::string& group_id) const;
    // One entry for each partition of the group's topics, ascending. One that will start at its
    // first record has offset 0, so that its records count as lag.
    [[nodiscard]] std::vector<ShareStart> starts(
        const std::string& group_id, const TopicCatalog& catalog
    ) const;
    struct Listed {
        std::string_view group_id;
        std::string_view state;
        std::size_t members = 0;
    };
    [[nodiscard]] std::vector<Listed> list() const;
    [[nodiscard]] std::size_t members_of(const std::string& group_id) const;
    [[nodiscard]] Records persisted() const;

 private:
    using Topics = std::map<std::string, std::pair<Uuid, std::int32_t>>;  // ID and partitions
    struct Group {
        std::optional<kafka::ShareGroupValue> stored;
        std::map<TopicPartition, kafka::SharePartitionValue> partitions;

        ShareMembers members;
        std::int32_t epoch = 0;  // rises whenever the assignment is computed
        Topics subscribed;       // those that exist
        std::uint64_t catalog_stamp = 0;
        // The last coordinator had members. Until then, or until one of them joins, the group
        // counts as in use, so that it cannot be reset or deleted behind their backs.
        std::optional<Instant> awaits_members_until;

        [[nodiscard]] bool is_in_use() const { return !members.empty() || awaits_members_until; }
        [[nodiscard]] std::string_view state() const { return is_in_use() ? "Stable" : "Empty"; }
    };

    [[nodiscard]] Result<Group*> group_of_member(const ShareHeartbeatRequest& request);
    [[nodiscard]] static bool resolve_topics(Group& group, const TopicCatalog& catalog);
    static void assign(Group& group);
    static void persist(const std::string& group_id, const Group& group, Records& out);
    // Adds the topic, unless the group has it with this ID.
    static void add_topic(kafka::ShareGroupValue& value, kafka::ShareGroupValue::Topic topic);
    [[nodiscard]] StoreSharesReply::Partition store_one(
        StoreSharesRequest::Partition asked, Records& out
    ) const;
    [[nodiscard]] const Group* find(const std::string& group_id) const;

    ShareGroupConfig config_;
    std::map<std::string, Group> groups_;
    Instant next_wake_ = Instant::never();  // may be early
};

}  // namespace sealane::broker::groups
