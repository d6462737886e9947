// The witness of a pair, and the standby's part in a failover that it grants.
#include "broker/failover/pair_witness.hpp"

#include "broker/failover/takeover.hpp"
#include "broker/failover/witness.hpp"

#include <gtest/gtest.h>

namespace sealane::broker {
namespace {

const std::string kOutward = "korea->tokyo";
const std::string kReverse = "tokyo->korea";
constexpr std::int64_t kStandbyId = 77;

// Each step is one request, and returns the witness's response in words.
class PairWitnessTest : public ::testing::Test {
 protected:
    std::string notes(std::int32_t epoch, std::int64_t number, bool in_sync) {
        const auto answer = commit(witness().note(link_, {epoch, number, in_sync, "slow"}));
        return answer.accepted ? "accepted" : "refused";
    }
    std::string in_sync(std::int32_t epoch, std::int64_t number) {
        return notes(epoch, number, true);
    }
    std::string out_of_sync(std::int32_t epoch, std::int64_t number) {
        return notes(epoch, number, false);
    }
    // The standby calls while the witness still hears the primary.
    std::string watches(std::int32_t epoch) {
        return words(commit(witness().claim_if_in_sync(link_, {epoch, standby_id_}, false)));
    }
    std::string claims(std::int32_t epoch) {
        return words(commit(witness().claim_if_in_sync(link_, {epoch, standby_id_}, true)));
    }
    std::string forces(std::int32_t epoch) {
        const auto answer = commit(witness().claim_by_force(link_, {epoch, standby_id_}));
        return answer.record.find(link_)->grant.in_sync ? "nothing lost" : "records may be lost";
    }
    kafka::WitnessRecord record() { return commit(witness().describe(link_, {})).record; }

    [[nodiscard]] PairWitness witness() const { return {image_, "shop", now_, memory_}; }
    kafka::WitnessAnswer commit(const Result<WitnessDecision>& decision) {
        EXPECT_TRUE(decision) << decision.error().to_string();
        if (!decision) return {};
        written_ = decision->records.size();
        for (const MetadataRecord& one : decision->records) EXPECT_TRUE(image_.apply(one));
        return decision->answer;
    }
    static std::string words(const kafka::WitnessAnswer& answer) {
        static const std::vector<std::string> names{
            "unknown", "would grant", "granted", "out of sync", "on hold", "too soon", "restored"
        };
        return names.at(static_cast<std::size_t>(answer.verdict));
    }

    Image image_;
    WallTime now_{1'700'000'000'000};
    std::string link_ = kOutward;
    std::int64_t standby_id_ = kStandbyId;
    kafka::StandbyMemory memory_;
    std::size_t written_ = 0;  // by the last step
};

TEST_F(PairWitnessTest, GrantsAFailoverToAStandbyInSyncOnceThePrimaryIsSilent) {
    EXPECT_EQ(watches(1), "out of sync");
    EXPECT_EQ(in_sync(0, 4), "accepted");
    EXPECT_EQ(watches(1), "would grant");
    EXPECT_EQ(witnessed_claim(image_, link_), 0);
    EXPECT_EQ(claims(1), "granted");
    EXPECT_EQ(witnessed_claim(image_, link_), 1);
    EXPECT_FALSE(record().find(link_)->note.in_sync);
    EXPECT_EQ(record().find(link_)->grant, (kafka::FailoverGrant{{1, kStandbyId}, true, true}));
}

TEST_F(PairWitnessTest, RefusesAStandbyOutOfSyncAndRecordsNothing) {
    EXPECT_EQ(in_sync(0, 4), "accepted");
    EXPECT_EQ(watches(1), "would grant");
    EXPECT_EQ(out_of_sync(0, 5), "accepted");
    EXPECT_EQ(claims(1), "out of sync");
    EXPECT_EQ(written_, 0U);
    EXPECT_EQ(in_sync(0, 8), "accepted");
    EXPECT_EQ(claims(1), "granted");
}

TEST_F(PairWitnessTest, IgnoresANoteThatWasOvertaken) {
    EXPECT_EQ(out_of_sync(0, 5), "accepted");
    EXPECT_EQ(in_sync(0, 4), "refused");
    EXPECT_EQ(in_sync(0, 5), "refused");
    EXPECT_EQ(out_of_sync(0, 5), "accepted");
    EXPECT_EQ(written_, 0U);
    EXPECT_EQ(out_of_sync(2, 0), "accepted");
    EXPECT_EQ(in_sync(0, 8), "refused");
    EXPECT_EQ(claims(1), "out of sync");
}

TEST_F(PairWitnessTest, LetsNoReplacedPrimaryContinueAlone) {
    EXPECT_EQ(in_sync(0, 4), "accepted");
    EXPECT_EQ(claims(1), "granted");
    EXPECT_EQ(out_of_sync(0, 5), "refused");
    EXPECT_EQ(in_sync(0, 8), "refused");
    EXPECT_EQ(out_of_sync(2, 1), "accepted");  // it is the primary again
}

TEST_F(PairWitnessTest, DoesNotCountANoteFromBeforeASwitchover) {
    EXPECT_EQ(in_sync(0, 4), "accepted");
    EXPECT_EQ(claims(3), "out of sync");
    EXPECT_EQ(forces(3), "records may be lost");
}

TEST_F(PairWitnessTest, RepeatsAGrantWhoseResponseWasLost) {
    EXPECT_EQ(in_sync(0, 4), "accepted");
    EXPECT_EQ(claims(1), "granted");
    commit(witness().hold("alice", "too late"));
    EXPECT_EQ(watches(1), "granted");
    EXPECT_EQ(written_, 0U);
    EXPECT_EQ(forces(1), "nothing lost");
    EXPECT_TRUE(record().find(link_)->grant.automatic);
}

TEST_F(PairWitnessTest, GrantsNothingToARebuiltStandby) {
    EXPECT_EQ(watches(1), "out of sync");
    EXPECT_EQ(in_sync(0, 4), "accepted");
    standby_id_ = 78;
    EXPECT_EQ(claims(1), "out of sync");
    EXPECT_EQ(in_sync(0, 4), "refused");
    EXPECT_EQ(in_sync(0, 8), "accepted");
    EXPECT_EQ(claims(1), "granted");
    standby_id_ = 79;
    EXPECT_EQ(watches(1), "out of sync");
}

TEST_F(PairWitnessTest, AHoldStopsOnlyAutomaticFailovers) {
    EXPECT_EQ(in_sync(0, 4), "accepted");
    commit(witness().hold("alice", std::string(255, 'x') + "\xC3\xA9"));
    EXPECT_EQ(record().hold, (kafka::PairHold{now_.ms, "alice", std::string(255, 'x'), now_.ms}));
    EXPECT_EQ(claims(1), "on hold");
    commit(witness().resume());
    EXPECT_EQ(watches(1), "would grant");
    commit(witness().hold("alice", ""));
    EXPECT_EQ(forces(1), "nothing lost");
}

TEST_F(PairWitnessTest, ALinkBeginsAgainIfBothClustersHaveForgottenItsEpoch) {
    EXPECT_EQ(in_sync(2, 4), "accepted");
    EXPECT_EQ(claims(3), "granted");
    commit(witness().resume());
    EXPECT_EQ(watches(1), "out of sync");
    EXPECT_EQ(in_sync(0, 8), "refused");
    ++standby_id_;
    EXPECT_EQ(watches(1), "out of sync");
    EXPECT_EQ(in_sync(0, 4), "refused");
    EXPECT_EQ(in_sync(0, 8), "accepted");
    EXPECT_EQ(claims(1), "granted");
}

TEST_F(PairWitnessTest, ALinkBeginsAgainAtAWitnessThatKnewItsTargetOnlyAsThePrimary) {
    EXPECT_EQ(forces(1), "records may be lost");
    ++standby_id_;
    EXPECT_EQ(watches(1), "out of sync");
    EXPECT_EQ(in_sync(0, 4), "accepted");
}

TEST_F(PairWitnessTest, AStandbyFromASnapshotIsNotInSync) {
    EXPECT_EQ(in_sync(0, 4), "accepted");
    memory_.leases_given = 10;
    EXPECT_EQ(watches(1), "would grant");
    memory_.leases_given = 9;  // from the standby's other mirror
    EXPECT_EQ(watches(1), "would grant");
    memory_.leases_given = 7;
    EXPECT_EQ(claims(1), "restored");
    EXPECT_EQ(written_, 0U);
    EXPECT_EQ(forces(1), "records may be lost");
}

TEST_F(PairWitnessTest, TakesAHoldFromTheStandbyButNotItsEnd) {
    memory_.hold = commit(witness().hold("alice", "")).record.hold;
    image_ = {};
    EXPECT_EQ(in_sync(0, 4), "accepted");
    EXPECT_EQ(claims(1), "on hold");
    commit(witness().resume());
    EXPECT_EQ(watches(1), "would grant");
    commit(witness().hold("bob", ""));
    memory_.hold = {.changed_ms = INT64_MAX};
    EXPECT_EQ(claims(1), "on hold");
}

TEST_F(PairWitnessTest, TakesAHoldFromTheStandbyThatItsSnapshotLacks) {
    EXPECT_EQ(in_sync(0, 4), "accepted");
    commit(witness().resume());
    const auto snapshot = image_;
    memory_.hold = commit(witness().hold("alice", "")).record.hold;
    image_ = snapshot;
    EXPECT_EQ(claims(1), "on hold");
}

TEST_F(PairWitnessTest, DoesNotFailBackWithinThirtyMinutes) {
    EXPECT_EQ(in_sync(0, 4), "accepted");
    EXPECT_EQ(claims(1), "granted");
    link_ = kReverse;
    EXPECT_EQ(claims(1), "out of sync");
    EXPECT_EQ(in_sync(0, 4), "accepted");
    now_.ms += kafka::kAutomaticFailoverPauseMs - 1;
    EXPECT_EQ(claims(1), "too soon");
    ++now_.ms;
    EXPECT_EQ(claims(1), "granted");
    link_ = kOutward;
    EXPECT_EQ(in_sync(2, 4), "accepted");
    EXPECT_EQ(watches(3), "too soon");
    commit(witness().resume());
    EXPECT_EQ(watches(3), "would grant");
}

TEST_F(PairWitnessTest, AForcedFailoverReportsNoLossOnlyOnTheRecord) {
    EXPECT_EQ(watches(1), "out of sync");
    EXPECT_EQ(out_of_sync(0, 5), "accepted");
    EXPECT_EQ(forces(1), "records may be lost");
    EXPECT_EQ(in_sync(0, 8), "refused");
    EXPECT_EQ(forces(1), "records may be lost");
    EXPECT_EQ(in_sync(2, 4), "accepted");
    EXPECT_EQ(forces(3), "nothing lost");
    EXPECT_EQ(forces(3), "nothing lost");
    EXPECT_EQ(watches(3), "out of sync");
}

TEST_F(PairWitnessTest, RefusesMalformedRequestsAndForgetsReleasedLinks) {
    EXPECT_FALSE(witness().note(link_, {1, 4, true}));
    EXPECT_FALSE(witness().note(link_, {0, -1, true}));
    EXPECT_FALSE(witness().claim_if_in_sync(link_, {2, kStandbyId}, true));
    EXPECT_FALSE(PairWitness(image_, "", now_).note(link_, {0, 4, true}));
    EXPECT_EQ(in_sync(0, 4), "accepted");
    commit(WitnessDecision{forget_witnessed_link(image_, link_).value(), {}});
    EXPECT_TRUE(image_.extensions(kPairWitnessFamily).empty());
}

class TakeoverTest : public ::testing::Test {
 protected:
    TakeoverTest() {
        link_.name = kOutward;
        link_.topics.push_back({"orders", {}, "orders"});
        link_.lease_ms = 15'000;
        link_.witnessed = true;
        link_.created_at_ms = kStandbyId;
    }
    void commit(const Result<Records>& records) {
        for (const MetadataRecord& one : records.value()) ASSERT_TRUE(image_.apply(one));
        link_ = *LinkTable::of(image_).find(kOutward);
    }
    [[nodiscard]] std::string obstacle() const {
        return takeover_obstacle(image_, link_, [](const TopicState&) { return 2; });
    }

    Image image_;
    LinkState link_;
    kafka::Takeover granted_{{{1, kStandbyId}, true, true}, 1'000, 16'000};
};

TEST_F(TakeoverTest, BeginsOnceAndStillWaitsForTheLeases) {
    EXPECT_EQ(claim_of(link_), granted_.grant.claim);
    commit(take_over(image_, link_, granted_));
    EXPECT_EQ(link_.state, kafka::kLinkPromoting);
    EXPECT_EQ(link_.authority_epoch, 1);
    EXPECT_TRUE(link_.awaits_lease);
    EXPECT_TRUE(link_.lossless);
    EXPECT_TRUE(take_over(image_, link_, granted_)->empty());
    commit(record_consent(link_, 1, {granted_.grant}));
    commit(Records{*finish_promotion(image_, kOutward, {})});
    commit(record_opening(image_, kOutward, WallTime{17'000}));
    granted_.opened_ms = 17'000;
    EXPECT_EQ(link_.takeover, granted_);
    EXPECT_TRUE(record_opening(image_, kOutward, WallTime{18'000})->empty());
}

TEST_F(TakeoverTest, IgnoresAGrantForAnotherState) {
    EXPECT_FALSE(take_over(image_, link_, {{{1, kStandbyId}, true, false}}));
    EXPECT_TRUE(take_over(image_, link_, {{{1, kStandbyId + 1}, true, true}})->empty());
    link_.authority_epoch = 1;
    link_.switching_over = true;
    EXPECT_EQ(claim_of(link_).authority_epoch, 0);
    EXPECT_TRUE(take_over(image_, link_, granted_)->empty());
    link_.authority_epoch = 2;
    link_.switching_over = false;
    EXPECT_TRUE(take_over(image_, link_, granted_)->empty());
}

TEST_F(TakeoverTest, NeedsEveryPartitionWritable) {
    kafka::TopicRecord topic;
    topic.name = "orders";
    topic.topic_id.bytes[0] = 1;
    ASSERT_TRUE(image_.apply(topic));
    PartitionState state;
    state.replicas = {BrokerId(1), BrokerId(2), BrokerId(3)};
    const auto with = [&](BrokerId leader, std::size_t in_sync) {
        state.leader = leader;
        state.isr = state.replicas;
        state.isr.resize(in_sync);
        EXPECT_TRUE(image_.apply(partition_record(topic.topic_id, PartitionId(0), state)));
        return obstacle();
    };
    EXPECT_EQ(with(kNoBroker, 1), "orders-0 has no leader");
    EXPECT_EQ(with(BrokerId(1), 1), "orders-0 has too few in-sync replicas");
    EXPECT_EQ(with(BrokerId(1), 2), "");
    link_.state = kafka::kLinkPaused;
    EXPECT_EQ(obstacle(), "link korea->tokyo is paused");
}

}  // namespace
}  // namespace sealane::broker
