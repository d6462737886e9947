#include "mirror/target/mirrormaker_positions.hpp"

#include "common/kafka/records/record_batch_builder.hpp"

#include <gtest/gtest.h>

namespace sealane::mirror {
namespace {

struct Offsets {
    MirrorMakerPositions positions;
    MirrorMakerBefore before{"east", "offsets"};
    void say(const std::string& key, std::optional<std::string> value) {
        kafka::Record record = kafka::text_record(key, value.value_or(""), WallTime{1});
        if (!value) record.value.reset();
        apply_connect_offset(positions, before, record);
    }
};

const std::string kLog1 =
    R"(["MirrorSourceConnector",{"cluster":"east","partition":1,"topic":"log"}])";

TEST(MirrorMakerPositions, GoOnBehindTheLastRecordCarried) {
    Offsets offsets;
    offsets.say(kLog1, R"({"offset":41})");
    const MirrorMakerPositions wanted{{{"log", PartitionId(1)}, Offset(42)}};
    EXPECT_EQ(offsets.positions, wanted);
    offsets.say(kLog1, R"({"offset":50})");
    EXPECT_EQ(offsets.positions.begin()->second, Offset(51));
    offsets.say(kLog1, std::nullopt);
    EXPECT_TRUE(offsets.positions.empty());
}

TEST(MirrorMakerPositions, WhatIsAboutSomethingElseSaysNothing) {
    Offsets offsets;
    for (const char* key :
         {R"(["MirrorSourceConnector",{"cluster":"west","partition":1,"topic":"log"}])",
          R"(["MirrorCheckpointConnector",{"group":"g","partition":1,"topic":"log"}])",
          R"(["MirrorHeartbeatConnector",{"sourceClusterAlias":"east","targetClusterAlias":"x"}])",
          R"(["MirrorSourceConnector",{"cluster":"east","partition":-1,"topic":"log"}])",
          R"(["MirrorSourceConnector",{"cluster":"east","partition":4294967297,"topic":"log"}])",
          R"(["MirrorSourceConnector",{"cluster":"east","partition":"1","topic":"log"}])",
          R"(["file",{"filename":"x"}])",
          "[]",
          "{",
          ""})
        offsets.say(key, R"({"offset":41})");
    for (const char* value : {R"({"offset":-1})", R"({"offset":9223372036854775807})", "{}", "x"})
        offsets.say(kLog1, value);
    EXPECT_TRUE(offsets.positions.empty());
}

TEST(MirrorMakerPositions, WithAnEmptyAliasAreNotThoseOfCheckpointsOrOtherConnectors) {
    Offsets offsets;
    offsets.before = {"", "offsets", false, "a"};
    offsets.say(R"(["a",{"cluster":"","partition":1,"topic":"log"}])", R"({"offset":41})");
    offsets.say(R"(["b",{"cluster":"","partition":1,"topic":"log"}])", R"({"offset":99})");
    offsets.before.connector.clear();
    offsets.say(R"(["c",{"group":"g","partition":1,"topic":"log"}])", R"({"offset":0})");
    const MirrorMakerPositions wanted{{{"log", PartitionId(1)}, Offset(42)}};
    EXPECT_EQ(offsets.positions, wanted);
}

}  // namespace
}  // namespace sealane::mirror
