#include "topology/recovery/last_word.hpp"

#include "topology/links/mirror_page.hpp"

#include <boost/json/parse.hpp>
#include <gtest/gtest.h>

namespace sealane::topology {
namespace {

// As the mirror's page had it 12 s after the source was lost. The first record that is missing was
// 12.4 s old then.
constexpr std::string_view kPage = R"({"links": [
  {"link": "korea->tokyo", "role": "consumer"},
  {"link": "korea->tokyo", "role": "producer", "source_heard_ms_ago": 12000,
   "topics": [{"topic": "orders", "cause": "TOPIC_RECREATED"}, {"topic": "huge", "cause": "NONE"}],
   "partitions": [
     {"topic": "orders", "partition": 0, "position": 100,
      "last_lag_records": 7, "last_lag_ms": 12400, "last_lag_age_ms": 12000},
     {"topic": "orders", "partition": 1, "position": 90,
      "last_lag_records": 0, "last_lag_ms": 0, "last_lag_age_ms": 12000},
     {"topic": "orders", "partition": 2, "position": 0,
      "last_lag_records": null, "last_lag_ms": null, "last_lag_age_ms": 50000}]}]})";

std::optional<LastWord> last_word_on(const boost::json::value& page, const std::string& link) {
    const boost::json::object* const entry = entry_of(page, link, "producer");
    return entry == nullptr ? std::nullopt : std::optional(last_word_in(*entry));
}

TEST(LastWord, SaysWhatTheTargetLacksInEachPartition) {
    const auto word = last_word_on(boost::json::parse(kPage), "korea->tokyo");
    ASSERT_TRUE(word);
    EXPECT_EQ(word->heard_ago, Duration(12s));
    ASSERT_EQ(word->partitions.size(), 3U);
    EXPECT_EQ(word->partitions[0].partition.to_string(), "orders-0");
    EXPECT_EQ(word->partitions[0].end, Offset(100));
    EXPECT_EQ(word->partitions[0].records, 7);
    EXPECT_EQ(word->partitions[0].span, 400ms);
    EXPECT_EQ(word->partitions[1].span, 0ms);
    EXPECT_EQ(word->partitions[2].records, std::nullopt) << "nobody knows";
    EXPECT_EQ(word->records(), 7);
    EXPECT_EQ(word->not_carried, std::vector<std::string>{"huge"});
    EXPECT_EQ(word->recreated, std::set<std::string>{"orders"});
}

TEST(LastWord, OtherPagesSayNothing) {
    EXPECT_FALSE(last_word_on(boost::json::parse(kPage), "korea->osaka"));
    for (const char* page : {"[]", "{}", R"({"links": 3})", R"({"links": [1, {"link": 2}]})"})
        EXPECT_FALSE(last_word_on(boost::json::parse(page), "korea->tokyo")) << page;
}

}  // namespace
}  // namespace sealane::topology
