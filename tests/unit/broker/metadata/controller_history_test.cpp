#include "broker/metadata/controller_history.hpp"

#include <gtest/gtest.h>

namespace sealane::broker {
namespace {

Image after_election(Image image, std::int32_t epoch, std::int64_t start, std::uint8_t leader = 1) {
    Uuid random;
    random.bytes[0] = leader;
    for (const auto& record :
         note_controller_epoch(image, LeaderEpoch(epoch), Offset(start), random))
        EXPECT_TRUE(image.apply(record));
    return image;
}

TEST(ControllerHistory, AnEpochThatBeginsInsideTheCommittedLogHasLostItsEnd) {
    const Image own = after_election({}, 1, 0);
    EXPECT_FALSE(lacks_committed_metadata(own, own, LeaderEpoch(1), Offset(50)));
    EXPECT_FALSE(
        lacks_committed_metadata(after_election(own, 2, 50), own, LeaderEpoch(1), Offset(50))
    );
    EXPECT_TRUE(
        lacks_committed_metadata(after_election(own, 2, 49), own, LeaderEpoch(1), Offset(50))
    );
}

TEST(ControllerHistory, AReusedEpochIsAnotherHistory) {
    const Image first = after_election({}, 1, 0);
    const Image own = after_election(first, 2, 30);
    EXPECT_TRUE(
        lacks_committed_metadata(after_election(first, 2, 30, 2), own, LeaderEpoch(2), Offset(50))
    );
    // This node left between the first record of epoch 2 and its entry.
    EXPECT_FALSE(lacks_committed_metadata(own, first, LeaderEpoch(2), Offset(31)));
}

TEST(ControllerHistory, ALongAbsenceOrAnUpgradeIsNoLoss) {
    const Image own = after_election({}, 1, 0);
    Image later = own;
    for (std::int32_t epoch = 2; epoch < 300; ++epoch)
        later = after_election(later, epoch, epoch * 50);
    EXPECT_EQ(later.to_records().size() - own.to_records().size(), 255U);
    EXPECT_FALSE(lacks_committed_metadata(later, own, LeaderEpoch(1), Offset(50)));
    EXPECT_FALSE(lacks_committed_metadata(later, {}, LeaderEpoch(1), Offset(50)));
}

}  // namespace
}  // namespace sealane::broker
