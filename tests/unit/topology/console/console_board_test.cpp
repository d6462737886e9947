#include "topology/console/console_board.hpp"

#include <gtest/gtest.h>

namespace sealane::topology {
namespace {

boost::json::object link(const char* name, const char* verdict, int lag) {
    return {{"name", name}, {"verdict", verdict}, {"cause", "c"}, {"next", "n"}, {"lag", lag}};
}

TEST(ConsoleBoard, TellsOnlyWhatHasChanged) {
    ConsoleBoard board;
    board.put("links", link("a", "OK", 0), {1});
    board.put("links", link("b", "OK", 0), {1});
    const auto seen = board.version();
    board.put("links", link("a", "OK", 0), {2});
    EXPECT_EQ(board.version(), seen) << "it is as it was";
    board.put("links", link("b", "OK", 7), {3});
    const auto changes = board.changes_since(seen);
    ASSERT_EQ(changes.at("links").as_array().size(), 1U);
    EXPECT_EQ(changes.at("links").at(0).at("lag"), 7);
    EXPECT_EQ(changes.at("links").at(0).at("since_ms"), 1) << "the verdict holds since then";
    EXPECT_TRUE(changes.at("events").as_array().empty());
}

TEST(ConsoleBoard, AnotherVerdictIsAnEvent) {
    ConsoleBoard board;
    board.put("links", link("a", "OK", 0), {1});
    board.put("links", link("a", "STALLED", 0), {5});
    const auto events = board.changes_since(0).at("events").as_array();
    ASSERT_EQ(events.size(), 1U) << "that it was well at the beginning is no news";
    EXPECT_EQ(events[0].at("was"), "OK");
    EXPECT_EQ(events[0].at("verdict"), "STALLED");
    EXPECT_EQ(events[0].at("at_ms"), 5);
    EXPECT_EQ(board.events_of("links", "a").size(), 2U);
    EXPECT_EQ(board.row("links", "a")->at("since_ms"), 5);
    EXPECT_EQ(board.row("links", "b"), nullptr);
}

TEST(ConsoleBoard, StaysSmallHoweverOftenThingsChange) {
    ConsoleBoard board;
    for (int i = 0; i < 1000; ++i)
        board.put("links", link("a", i % 2 == 0 ? "OK" : "STALLED", i), {i});
    EXPECT_LE(board.changes_since(0).at("events").as_array().size(), 50U);
    EXPECT_LE(board.events_of("links", "a").size(), 30U);
}

}  // namespace
}  // namespace sealane::topology
