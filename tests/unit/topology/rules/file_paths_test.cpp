#include "topology/rules/file_paths.hpp"

#include <gtest/gtest.h>

#include <set>

namespace sealane::topology {
namespace {

TEST(FilePaths, AreComparedInNormalForm) {
    EXPECT_EQ(normal_path("a//b/./c/"), "a/b/c");
    EXPECT_EQ(normal_path("/a/../b"), "/b");
    EXPECT_EQ(normal_path("/../b"), "/b");
    EXPECT_EQ(normal_path("../b"), "../b");
    EXPECT_EQ(normal_path("a/../../b"), "../b");
    EXPECT_EQ(normal_path(""), ".");
    EXPECT_TRUE(lies_within("/a/b", "/a"));
    EXPECT_TRUE(lies_within("/a", "/a"));
    EXPECT_FALSE(lies_within("/ab", "/a"));
    EXPECT_TRUE(lies_within("a/b", "."));
    EXPECT_FALSE(lies_within("/a", "."));
    EXPECT_TRUE(lies_within("/a", "/"));
}

TEST(PathIndex, FindsEachOverlappingPathOnce) {
    const std::vector<std::string> paths{
        "/",
        ".",
        "..",
        "../a",
        "../..",
        "..a",
        "a",
        "a/b",
        "ab",
        "/a",
        "/a/b",
        "/a/b/c",
        "/a-b",
        "/a"
    };
    PathIndex index;
    for (std::size_t i = 0; i < paths.size(); ++i) index.add(paths[i], i);
    for (const std::string& path : paths) {
        std::multiset<std::size_t> expected;
        for (std::size_t i = 0; i < paths.size(); ++i)
            if (lies_within(path, paths[i]) || lies_within(paths[i], path)) expected.insert(i);
        std::multiset<std::size_t> found;
        for (const auto* list : index.overlapping(path)) found.insert(list->begin(), list->end());
        EXPECT_EQ(found, expected) << path;
    }
}

}  // namespace
}  // namespace sealane::topology
