#include "mirror/app/link_placement.hpp"

#include <gtest/gtest.h>

namespace sealane::mirror {
namespace {

TEST(LinkPlacement, SpreadsLinksAndMovesNoneAtAReload) {
    MirrorConfig config;
    LinkPlacement placement;
    const auto place = [&] {
        placement.update(config, 3);
        std::string shards;
        for (const HalfConfig& half : config.halves) shards += std::to_string(placement.of(half));
        return shards;
    };
    for (const char* link : {"b", "b", "c", "d", "e", "f", "g"})
        config.halves.emplace_back().link = link;
    config.halves.back().pair = "main";
    EXPECT_EQ(place(), "1120120");
    config.halves[2].link = "a";
    EXPECT_EQ(place(), "1120120");
}

}  // namespace
}  // namespace sealane::mirror
