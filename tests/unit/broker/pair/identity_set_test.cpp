#include "broker/pair/identity_set.hpp"

#include "common/kafka/messages/pair.hpp"

#include <gtest/gtest.h>

namespace sealane::broker {
namespace {

kafka::UserScramCredentialRecord credential_for(std::string user) {
    kafka::UserScramCredentialRecord record;
    record.name = std::move(user);
    record.mechanism = static_cast<std::int8_t>(identity::ScramMechanism::kSha256);
    record.salt = BufferSlice::copy_of("salt");
    record.stored_key = record.server_key = BufferSlice::copy_of(std::string(32, 'k'));
    record.iterations = 4096;
    return record;
}

Result<IdentitySet> read_set_of(const MetadataRecord& record) {
    const kafka::PairIdentityRecords set{0, 1, {{encode_metadata_record(record).value()}}};
    return read_identity_set(kafka::encode(set, 0).value());
}

TEST(IdentitySet, AChangeMakesTheNextRevision) {
    const auto first =
        read_identity_set(write_identity_set({}, {credential_for("a")}, {0}).value());
    const auto second =
        read_identity_set(write_identity_set(*first, {credential_for("b")}, {3}).value());
    EXPECT_EQ(second->revision, 2);
    EXPECT_EQ(second->authority, 3);
    EXPECT_EQ(second->image.security().scram.size(), 2U);
}

TEST(IdentitySet, HoldsNothingButUsersAclsAndQuotas) {
    EXPECT_TRUE(read_set_of(credential_for("a")));
    kafka::UserScramCredentialRecord costly = credential_for("a");
    costly.iterations = INT32_MAX;
    EXPECT_FALSE(read_set_of(costly));
    EXPECT_FALSE(read_set_of(ExtensionRecord{"link", "x", BufferSlice::copy_of("x")}));
    EXPECT_FALSE(read_set_of(kafka::ConfigRecord{}));
    const BufferSlice whole = write_identity_set({}, {credential_for("a")}, {0}).value();
    for (std::size_t size = 1; size < whole.size(); ++size)
        EXPECT_FALSE(read_identity_set(whole.slice(0, size))) << size;
}

TEST(IdentitySet, AChangePastTheLimitIsRefused) {
    Records many;
    for (int i = 0; i < 1000; ++i)
        many.emplace_back(credential_for(std::to_string(i) + std::string(1000, 'x')));
    EXPECT_EQ(write_identity_set({}, many, {0}).error().code(), ErrorCode::kPolicyViolation);
}

TEST(IdentitySet, OnlyALaterPrimaryCanLowerTheRevision) {
    const IdentitySet stored{.authority = 2, .revision = 7, .image = {}};
    const IdentitySet older{.authority = 2, .revision = 5, .image = {}};
    const IdentitySet newer{.authority = 2, .revision = 8, .image = {}};
    EXPECT_TRUE(supersedes(newer, {2}, stored));
    EXPECT_FALSE(supersedes(older, {2}, stored));
    EXPECT_TRUE(supersedes(older, {3}, stored));
    EXPECT_FALSE(supersedes(newer, {0}, stored));
}

TEST(IdentitySet, ALaterTurnWinsUnlessItsSideHasBegunFromNothing) {
    const IdentitySet stored{.far_turn = 2, .revision = 7, .image = {}};
    const IdentitySet older{.revision = 5, .image = {}};
    const IdentitySet begun_at_far{.far_turn = 3, .first_far_turn = 3, .revision = 9, .image = {}};
    EXPECT_TRUE(supersedes(older, {0, 3}, stored));
    EXPECT_FALSE(supersedes(older, {0, 0}, stored)) << "a primary from a snapshot";
    EXPECT_FALSE(supersedes({}, {0, 3}, stored));
    EXPECT_FALSE(supersedes(begun_at_far, {0, 3}, stored));
    EXPECT_TRUE(supersedes(stored, {0, 4}, begun_at_far));
    EXPECT_TRUE(supersedes(begun_at_far, {0, 3}, {}));
}

}  // namespace
}  // namespace sealane::broker
