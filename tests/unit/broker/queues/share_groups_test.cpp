// The coordinator's side of share groups. Every record passes through its stored form.

#include "broker/groups/coordinator_core.hpp"

#include <gtest/gtest.h>

namespace sealane::broker::groups {
namespace {

Uuid uuid_of(std::uint8_t number) {
    Uuid id;
    id.bytes[0] = number;
    return id;
}

struct JobsCatalog final : TopicCatalog {
    [[nodiscard]] std::optional<Topic> find(std::string_view name) const override {
        return name == "jobs" ? std::optional(jobs) : std::nullopt;
    }
    [[nodiscard]] std::set<std::string>
    visible(const std::function<bool(const std::string&)>& /*matches*/) const override {
        return {};
    }
    [[nodiscard]] std::uint64_t stamp() const override {
        return static_cast<std::uint64_t>(jobs.partitions);
    }
    Topic jobs{uuid_of(1), 3};
};

class ShareCoordinator : public ::testing::Test {
 protected:
    void append(const Effects& effects) {
        for (const CoordinatorRecord& record : effects.records) {
            const EncodedRecord encoded = encode_record(record).value();
            EXPECT_EQ(decode_record(encoded.key, encoded.value).value(), record);
            core_.apply(record);
        }
    }
    template <class Expected>
    Expected ask(Request request) {
        Effects effects;
        core_.handle({now_, {}}, 1, std::move(request), effects);
        append(effects);
        return std::get<Expected>(effects.answers.at(0).reply);
    }
    ShareHeartbeatRequest heartbeat(const std::string& member, std::int32_t epoch) {
        ShareHeartbeatRequest request{"g", member, epoch, {}, {}, "", "", catalog_};
        if (epoch == kJoiningEpoch) request.topics = {{"jobs"}};
        return request;
    }
    ShareHeartbeatReply beat(const std::string& member, std::int32_t epoch = kJoiningEpoch) {
        return ask<ShareHeartbeatReply>(heartbeat(member, epoch));
    }
    StoreSharesReply::Partition store(
        std::uint8_t claim,
        std::int64_t version,
        kafka::ShareSnapshot snapshot = {},
        std::int32_t partition = 0
    ) {
        const StoreSharesRequest request{
            {{{"g", "jobs", PartitionId(partition)},
              {catalog_->jobs.id, uuid_of(claim), version, std::move(snapshot)}}}
        };
        return ask<StoreSharesReply>(request).partitions.at(0);
    }
    ErrorCode reset_to(std::int64_t offset) {
        return ask<ChangeSharesReply>(
                   ResetSharesRequest{"g", {{{"jobs", PartitionId(0)}, uuid_of(1), Offset(offset)}}}
        ).error;
    }
    void pass(Duration time) {
        now_ = now_ + time;
        Effects effects;
        core_.tick({now_, {}}, effects);
        append(effects);
    }
    // The latest records of the keys may come in any order.
    void change_coordinator() {
        const auto records = core_.persisted();
        core_ = CoordinatorCore(GroupConfig{});
        append({{records.rbegin(), records.rend()}, {}, {}, {}});
        core_.begin(now_);
    }

    std::shared_ptr<JobsCatalog> catalog_ = std::make_shared<JobsCatalog>();
    CoordinatorCore core_{GroupConfig{}};
    Instant now_;
};

TEST_F(ShareCoordinator, EveryPartitionHasAMemberAndEveryMemberAPartition) {
    for (std::size_t count = 1; count <= 7; ++count) {
        EXPECT_EQ(beat(std::to_string(count)).error, ErrorCode::kNone);
        PartitionSet all;
        const DescribedShareGroup group =
            core_.shares().describe("g").value_or(DescribedShareGroup{});
        for (const auto& [id, member] : group.members) {
            EXPECT_GE(member.assignment.size(), 1U);
            EXPECT_LE(member.assignment.size(), (3 + count - 1) / count);
            all.insert(member.assignment.begin(), member.assignment.end());
        }
        EXPECT_EQ(all.size(), 3U);
    }
}

TEST_F(ShareCoordinator, ThePartitionsOfASilentMemberMoveOn) {
    const std::int32_t first = beat("ann").member_epoch;
    const std::int32_t second = beat("bob").member_epoch;
    pass(30s);
    EXPECT_FALSE(beat("bob", second).assignment);
    EXPECT_EQ(beat("bob", second + 1).error, ErrorCode::kFencedMemberEpoch);
    pass(15s);
    EXPECT_EQ(beat("ann", first).error, ErrorCode::kUnknownMemberId);
    EXPECT_EQ(beat("bob", second).assignment.value_or(PartitionSet{}).size(), 3U);
}

TEST_F(ShareCoordinator, OnlyTheLatestClaimWritesAndOnlyForwards) {
    EXPECT_EQ(store(1, 0).error_code, ErrorCode::kGroupIdNotFound);
    (void)beat("ann");
    EXPECT_EQ(store(1, 0).snapshot.start, kNoOffset);
    EXPECT_EQ(store(1, 5, {Offset(50)}).error_code, ErrorCode::kNone);
    EXPECT_EQ(store(1, 4, {Offset(40)}).error_code, ErrorCode::kNone);
    change_coordinator();
    EXPECT_EQ(store(2, 0).snapshot.start, Offset(50));
    EXPECT_EQ(store(1, 6, {Offset(60)}).error_code, ErrorCode::kFencedStateEpoch);
    EXPECT_EQ(
        store(2, 1, {Offset(9), {{Offset(1), Offset(2)}}}).error_code, ErrorCode::kInvalidRequest
    );
}

TEST_F(ShareCoordinator, APartitionThatIsAddedLaterStartsAtItsFirstRecord) {
    const std::int32_t epoch = beat("ann").member_epoch;
    catalog_->jobs.partitions = 4;
    EXPECT_EQ(beat("ann", epoch).assignment.value_or(PartitionSet{}).size(), 4U);
    EXPECT_FALSE(store(1, 0, {}, 2).starts_at_first_record);
    EXPECT_TRUE(store(1, 0, {}, 3).starts_at_first_record);
}

TEST_F(ShareCoordinator, AnAddedPartitionHasLagBeforeAnyMemberFetchesIt) {
    (void)beat("ann");
    (void)beat("ann", kLeavingEpoch);
    catalog_->jobs.partitions = 4;
    const std::vector<ShareStart> starts = core_.shares().starts("g", *catalog_);
    EXPECT_EQ(starts.at(2).offset, kNoOffset);
    EXPECT_EQ(starts.at(3).offset, Offset(0));
}

TEST_F(ShareCoordinator, ANewCoordinatorWaitsForMembersBeforeItAllowsAReset) {
    (void)beat("ann");
    (void)store(1, 0);
    EXPECT_EQ(reset_to(7), ErrorCode::kNonEmptyGroup);
    change_coordinator();
    EXPECT_EQ(reset_to(7), ErrorCode::kNonEmptyGroup);
    EXPECT_EQ(ask<DeleteGroupReply>(DeleteGroupRequest{"g"}).error, ErrorCode::kNonEmptyGroup);
    pass(45s);
    EXPECT_EQ(reset_to(7), ErrorCode::kNone);
    EXPECT_EQ(store(1, 1, {Offset(60)}).error_code, ErrorCode::kFencedStateEpoch);
    EXPECT_EQ(ask<DeleteGroupReply>(DeleteGroupRequest{"g"}).error, ErrorCode::kNone);
    EXPECT_TRUE(core_.persisted().empty());
}

TEST_F(ShareCoordinator, AHeartbeatRepeatsAWriteThatFailed) {
    Effects failed;
    Effects instead;
    core_.handle({now_, {}}, 1, heartbeat("ann", kJoiningEpoch), failed);
    core_.append_failed(
        {now_, {}}, std::move(failed), ErrorCode::kCoordinatorNotAvailable, instead
    );
    EXPECT_EQ(
        std::get<ShareHeartbeatReply>(instead.answers.at(0).reply).error,
        ErrorCode::kCoordinatorNotAvailable
    );
    EXPECT_TRUE(beat("ann").assignment);
    EXPECT_EQ(store(1, 0).error_code, ErrorCode::kNone);
}

TEST_F(ShareCoordinator, ATakeoverTruncatesEveryRangeAndTranslatesTopicIds) {
    (void)beat("ann");
    (void)store(1, 0);
    (void)store(
        1, 1, {Offset(2), {{Offset(3), Offset(9), true, 0}, {Offset(12), Offset(12), false, 1}}}
    );
    const PairTakeover takeover{
        PairTakeover::Kind::kLossy,
        {{{"jobs", PartitionId(0)}, Offset(5)}},
        {{uuid_of(1), uuid_of(9)}}
    };
    core_.translate_topic_ids(takeover.topic_ids);
    catalog_->jobs.id = uuid_of(9);
    for (const bool writes : {true, false}) {
        Effects effects;
        core_.adapt(takeover, {}, 100, effects);
        EXPECT_EQ(!effects.records.empty(), writes);
        append(effects);
    }
    EXPECT_EQ(store(1, 2, {Offset(20)}).error_code, ErrorCode::kFencedStateEpoch);
    EXPECT_EQ(
        store(2, 0).snapshot, (kafka::ShareSnapshot{Offset(2), {{Offset(3), Offset(4), true, 0}}})
    );
    EXPECT_TRUE(store(2, 0, {}, 1).starts_at_first_record);
}

TEST_F(ShareCoordinator, ATakeoverKeepsTheEpochThatShowsAnEarlierTruncation) {
    (void)beat("ann");
    (void)store(1, 0);
    (void)store(1, 1, {Offset(100), {}, LeaderEpoch(1), Offset(0)});
    Effects effects;
    core_.adapt(
        {PairTakeover::Kind::kLossy, {{{"jobs", PartitionId(0)}, Offset(80)}}, {}}, {}, 100, effects
    );
    append(effects);
    EXPECT_EQ(
        store(2, 0).snapshot, (kafka::ShareSnapshot{Offset(80), {}, LeaderEpoch(1), Offset(0)})
    );
}

TEST_F(ShareCoordinator, ASubscriptionThatAFailoverMayHaveLostStartsAtTheFirstRecord) {
    ShareHeartbeatRequest earlier = heartbeat("ann", kJoiningEpoch);
    earlier.topics = {{"other"}};
    (void)ask<ShareHeartbeatReply>(earlier);
    Effects effects;
    core_.adapt({PairTakeover::Kind::kLossy, {}, {}}, {}, 100, effects);
    append(effects);
    change_coordinator();
    (void)beat("ann");
    EXPECT_TRUE(store(1, 0).starts_at_first_record);
}

TEST_F(ShareCoordinator, AGroupThatAFailoverHasLostStartsAtTheFirstRecord) {
    ShareHeartbeatRequest running = heartbeat("ann", 3);
    EXPECT_EQ(ask<ShareHeartbeatReply>(running).error, ErrorCode::kGroupIdNotFound);
    EXPECT_FALSE(core_.knows("g"));
    running.may_have_moved = true;
    EXPECT_EQ(ask<ShareHeartbeatReply>(running).error, ErrorCode::kUnknownMemberId);
    change_coordinator();
    EXPECT_EQ(beat("ann").error, ErrorCode::kNone);
    EXPECT_TRUE(store(1, 0).starts_at_first_record);
}

TEST_F(ShareCoordinator, StateGoesWithItsTopicButNeverExpires) {
    EXPECT_EQ(reset_to(7), ErrorCode::kNone);
    Effects effects;
    core_.expire(WallTime{INT64_MAX / 2}, 100, effects);
    EXPECT_TRUE(effects.records.empty());
    core_.follow_topics([](const std::string&) { return uuid_of(2); }, 100, effects);
    append(effects);
    EXPECT_EQ(core_.shares().persisted().size(), 1U) << "only the group's own record";
    EXPECT_EQ(core_.list().at(0).type, "share");
}

TEST_F(ShareCoordinator, ANameBelongsToOneKindOfGroup) {
    CommitRequest commit;
    commit.group_id = "g";
    commit.entries.emplace_back().partition = {"jobs", PartitionId(0)};
    EXPECT_EQ(ask<CommitReply>(commit).errors.at(0), ErrorCode::kNone);
    EXPECT_EQ(beat("ann").error, ErrorCode::kGroupIdNotFound);
    EXPECT_EQ(reset_to(7), ErrorCode::kGroupIdNotFound);
    EXPECT_EQ(ask<DeleteGroupReply>(DeleteGroupRequest{"g"}).error, ErrorCode::kNone);
    EXPECT_EQ(beat("ann").error, ErrorCode::kNone);
    EXPECT_EQ(ask<CommitReply>(commit).errors.at(0), ErrorCode::kGroupIdNotFound);
    JoinRequest join;
    join.group_id = "g";
    EXPECT_EQ(ask<JoinReply>(join).error, ErrorCode::kInconsistentGroupProtocol);
}

TEST_F(ShareCoordinator, AnEmptyGroupIdIsInvalidEvenIfAClassicGroupHasIt) {
    CommitRequest commit;
    commit.entries.emplace_back().partition = {"jobs", PartitionId(0)};
    EXPECT_EQ(ask<CommitReply>(commit).errors.at(0), ErrorCode::kNone);
    EXPECT_EQ(ask<ShareHeartbeatReply>(ShareHeartbeatRequest{}).error, ErrorCode::kInvalidRequest);
}

}  // namespace
}  // namespace sealane::broker::groups
