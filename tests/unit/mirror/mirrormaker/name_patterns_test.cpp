// The globs match exactly the names that the expression does, as std::regex reads it.
#include "mirror/mirrormaker/name_patterns.hpp"

#include "common/config/scalar.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <regex>

namespace sealane::mirror::mirrormaker {
namespace {

using testing::ElementsAre;

TEST(NamePatterns, SayWhatPeopleWrite) {
    EXPECT_THAT(*globs_of(".*"), ElementsAre("*"));
    EXPECT_THAT(*globs_of("orders"), ElementsAre("orders"));
    EXPECT_THAT(*globs_of(R"(logs\.app-.*)"), ElementsAre("logs.app-*"));
    EXPECT_THAT(*globs_of(R"(.*[\-\.]internal)"), ElementsAre("*-internal", "*.internal"));
    EXPECT_THAT(*globs_of("(eu|us)-orders|audit"), ElementsAre("eu-orders", "us-orders", "audit"));
}

TEST(NamePatterns, MatchTheSameNames) {
    const std::vector<std::string> names{
        "a", "b", "ab", "aab", "a.b", "a-b", "axb", "abc", "a1", "a2", "a9", "abab", "b-", "", "."
    };
    for (const char* expression :
         {"a",
          "a.b",
          R"(a\.b)",
          "a.*",
          "a.+",
          ".+",
          ".?b",
          "a?b",
          "^ab$",
          "^a|b$",
          "(ab)?a?b?",
          "(?:a|b)?b",
          "a[1-2]",
          "a[.-]b",
          "a[-.x]b",
          ".*?b.*",
          "(a|)b",
          "(a(b|1))",
          "a|ab|.*[9c]"}) {
        const auto globs = globs_of(expression);
        ASSERT_TRUE(globs) << expression << ": " << globs.error().detail();
        const std::regex meant(expression);
        for (const std::string& name : names) {
            const bool found = std::ranges::any_of(*globs, [&name](const std::string& glob) {
                return config::glob_matches(glob, name);
            });
            EXPECT_EQ(found, std::regex_match(name, meant))
                << expression << " and '" << name << "'";
        }
    }
}

TEST(NamePatterns, RefuseWhatGlobsCannotSay) {
    for (const char* expression :
         {"a*",
          "(a|b)+",
          "[ab]{2}",
          "[^a].*",
          R"(\d+)",
          "(?i)a",
          "a(",
          "a)",
          "a\\",
          "[a",
          "[]",
          R"(a\*)",
          "a.*$b",
          "*",
          "a{2}",
          "[a-z][a-z]",
          "(?=a)b"}) {
        const auto globs = globs_of(expression);
        ASSERT_FALSE(globs) << expression;
        EXPECT_FALSE(globs.error().detail().empty());
    }
    EXPECT_FALSE(globs_of(std::string(100'000, '(')));
}

}  // namespace
}  // namespace sealane::mirror::mirrormaker
