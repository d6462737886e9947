// Every role with every event, and the operations of the manual as transcripts.

#include "common/failover/transition.hpp"

#include "common/base/text.hpp"
#include "common/failover/primary.hpp"

#include <gtest/gtest.h>

#include <map>
#include <sstream>

namespace sealane::failover {
namespace {

constexpr int kEpochs = 6;

std::string text_of(Role role) {
    return concat(name_of(role.kind), " ", role.epoch.value);
}

std::map<std::string, Role> all_roles() {
    std::map<std::string, Role> roles;
    for (int kind = 0; kind <= static_cast<int>(Role::Kind::kDetached); ++kind) {
        for (int epoch = 0; epoch < kEpochs; ++epoch) {
            const Role role{static_cast<Role::Kind>(kind), {epoch}};
            roles[text_of(role)] = role;
        }
    }
    return roles;
}

std::map<std::string, Event> all_events() {
    std::map<std::string, Event> events;
    for (int i = 0; i <= static_cast<int>(Event::Kind::kResume); ++i) {
        const auto kind = static_cast<Event::Kind>(i);
        events[std::string(name_of(kind))] = {kind};
        for (int epoch = 0; epoch < kEpochs; ++epoch)
            events[concat(name_of(kind), " ", epoch)] = {kind, AuthorityEpoch{epoch}};
    }
    return events;
}

// Each line has an event, a colon, and the role that follows from it.
void expect_transcript(const std::string& first_role, const std::string& transcript) {
    Role role = all_roles().at(first_role);
    std::string played;
    std::istringstream lines(transcript);
    for (std::string line; std::getline(lines, line);) {
        const std::string event = line.substr(0, line.find(':'));
        const auto next = transition(role, all_events().at(event));
        role = next.value_or(role);
        const bool is_outdated = !next && next.error().code() == ErrorCode::kFencedStateEpoch;
        played += event + ": " +
                  (next          ? text_of(role)
                   : is_outdated ? "outdated"
                                 : "refused") +
                  "\n";
    }
    EXPECT_EQ(played, transcript);
}

TEST(Transition, NoEventLowersTheEpochOrActsTwice) {
    const auto events = all_events();
    for (const auto& [from, role] : all_roles()) {
        for (const auto& [name, event] : events) {
            const auto next = transition(role, event);
            if (!next) continue;
            EXPECT_GE(next->epoch.value, role.epoch.value) << from << ", " << name;
            EXPECT_EQ(text_of(transition(*next, event).value_or(*next)), text_of(*next))
                << from << ", " << name;
        }
    }
}

TEST(PrimaryOf, TwoClustersWithDifferentAuthorityNeverBothChooseThemselves) {
    for (const bool older_writes : {false, true}) {
        const Standing older{older_writes, 1};
        EXPECT_EQ(primary_of(older, Standing{true, 2}), Primary::kSecond);
        EXPECT_EQ(primary_of(Standing{true, 2}, older), Primary::kFirst);
    }
    EXPECT_EQ(primary_of(Standing{false, 1}, Standing{false, 1}), Primary::kNeither);
    EXPECT_EQ(primary_of(Standing{true, 0}, Standing{true, 0}), Primary::kFirst);
}

TEST(AuthorityOrder, TheFarStandbyIsOrderedByTurnsAndNearClustersByBothParts) {
    const auto period = [](int turn, int near) {
        return period_in_turn(AuthorityEpoch{turn}, near);
    };
    EXPECT_TRUE(is_superseded(period(0, 7), period(1, 0)));
    EXPECT_TRUE(is_superseded(period(1, 0), period(2, 0)));
    EXPECT_TRUE(is_superseded(period(2, 1), period(2, 2)));
    EXPECT_TRUE(is_superseded(period(0, 1), period(2, 2)));
    EXPECT_TRUE(replaces_period(period(2, 1), period(0, 1))) << "a failback";
    EXPECT_TRUE(replaces_period(period(0, 1), period(2, 1))) << "the far standby was removed";
    EXPECT_TRUE(replaces_period(period(0, 2), period(2, 1))) << "a rebuilt member took over";
    EXPECT_TRUE(replaces_period(period(2, 0), period(0, 5))) << "the pair was rebuilt";
    EXPECT_FALSE(replaces_period(period(2, 1), period(2, 1)));
}

TEST(PrimaryOf, ASilentClusterIsThePrimaryUnlessTheOtherOneIs) {
    EXPECT_EQ(primary_of(std::nullopt, std::nullopt), Primary::kFirst);
    EXPECT_EQ(primary_of(std::nullopt, Standing{false, 2}), Primary::kFirst);
    EXPECT_EQ(primary_of(std::nullopt, Standing{true, 1}), Primary::kSecond);
    EXPECT_EQ(primary_of(Standing{false, 1}, std::nullopt), Primary::kSecond);
    EXPECT_EQ(primary_of(Standing{true, 0}, std::nullopt), Primary::kFirst);
}

TEST(Transcript, Switchover) {
    expect_transcript(
        "the standby 0",
        "switch over: catching up 1\n"
        "finish a switchover 1: taking over 1\n"
        "open its logs: the primary 1\n"
    );
}

TEST(Transcript, SwitchoverAtTheSource) {
    expect_transcript(
        "the primary 0",
        "hand over 1: handing over 1\n"
        "be replaced 1: fenced 1\n"
        "hand over 1: outdated\n"
    );
}

TEST(Transcript, AbortedSwitchover) {
    expect_transcript(
        "catching up 1",
        "abort a switchover: the standby 2\n"
        "finish a switchover 1: outdated\n"
        "switch over: catching up 3\n"
    );
}

TEST(Transcript, AbortedSwitchoverAtTheSource) {
    expect_transcript(
        "handing over 1",
        "resume 2: the primary 2\n"
        "hand over 1: outdated\n"
        "be replaced 1: outdated\n"
    );
}

TEST(Transcript, LateMessagesOfAnEarlierSwitchover) {
    expect_transcript(
        "catching up 3",
        "abort a switchover 1: outdated\n"
        "finish a switchover 1: outdated\n"
    );
}

TEST(Transcript, AbortedFailover) {
    expect_transcript(
        "taking over 1",
        "abort a failover: the standby 2\n"
        "open its logs: refused\n"
        "fail over: taking over 3\n"
        "open its logs: the primary 3\n"
        "abort a failover: refused\n"
    );
}

TEST(Transcript, TooLateToAbort) {
    expect_transcript(
        "taking over 1",
        "abort a switchover: refused\n"
        "open its logs: the primary 1\n"
        "abort a switchover: refused\n"
    );
}

TEST(Transcript, Failover) {
    expect_transcript(
        "the standby 0",
        "fail over: taking over 1\n"
        "open its logs: the primary 1\n"
        "fail over: the primary 1\n"
    );
}

TEST(Transcript, FailoverAtTheSource) {
    expect_transcript(
        "the primary 0",
        "be replaced 1: fenced 1\n"
        "resume 1: refused\n"
        "resume 0: outdated\n"
    );
}

TEST(Transcript, FailoverDuringASwitchover) {
    expect_transcript(
        "catching up 1",
        "fail over: taking over 3\n"
        "finish a switchover 1: outdated\n"
    );
}

TEST(Transcript, AutomaticFailoverDuringASwitchover) {
    expect_transcript(
        "catching up 1",
        "abort a switchover: the standby 2\n"
        "fail over: taking over 3\n"
    );
}

TEST(Transcript, FailoverDuringASwitchoverAtTheSource) {
    expect_transcript(
        "handing over 1",
        "be replaced 3: fenced 3\n"
        "resume 2: outdated\n"
    );
}

TEST(Transcript, RejoinAndFailback) {
    expect_transcript(
        "fenced 0",
        "switch over: refused\n"
        "rejoin: rejoining 0\n"
        "open its logs: the standby 0\n"
        "switch over: catching up 1\n"
    );
}

TEST(Transcript, SecondRejoin) {
    expect_transcript(
        "fenced 1",
        "rejoin: rejoining 2\n"
        "open its logs: the standby 2\n"
        "fail over: taking over 3\n"
    );
}

TEST(Transcript, NoPromotionDuringARejoin) {
    expect_transcript(
        "rejoining 2",
        "fail over: refused\n"
        "switch over: refused\n"
        "detach: refused\n"
    );
}

TEST(Transcript, APrimaryIsNeverTruncated) {
    expect_transcript(
        "taking over 1",
        "rejoin: refused\n"
        "open its logs: the primary 1\n"
        "rejoin: refused\n"
    );
}

TEST(Transcript, AbandonedTarget) {
    expect_transcript(
        "the primary 1",
        "be abandoned 0: outdated\n"
        "be abandoned 2: fenced 2\n"
        "rejoin: rejoining 2\n"
    );
}

TEST(Transcript, AbandonedTargetAtTheSource) {
    expect_transcript(
        "fenced 1",
        "resume 2: the primary 2\n"
        "be replaced 1: outdated\n"
        "be replaced 3: fenced 3\n"
    );
}

TEST(Transcript, FailoverWithoutARejoin) {
    expect_transcript(
        "fenced 2",
        "detach: refused\n"
        "fail over: taking over 3\n"
    );
}

TEST(Transcript, Migration) {
    expect_transcript(
        "the standby 0",
        "detach: detaching 0\n"
        "open its logs: detached 0\n"
        "switch over: refused\n"
    );
}

TEST(Transcript, FailoverAfterAPromotion) {
    expect_transcript(
        "detached 0",
        "fail over: the primary 1\n"
        "detach: the primary 1\n"
    );
}

}  // namespace
}  // namespace sealane::failover
