#pragma once
// Paths as text, compared without looking at any disk.

#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace sealane::topology {

// Without "." parts, doubled and trailing slashes; ".." takes the part before it away.
[[nodiscard]] std::string normal_path(std::string_view path);
// True when `path` is `folder` or below it; both normal.
[[nodiscard]] bool lies_within(std::string_view path, std::string_view folder);

// Normal paths, each with a number, that can be looked up by a path that overlaps with them. The
// text of the paths outlives the index.
class PathIndex {
 public:
    void add(std::string_view path, std::size_t number);
    // The numbers of the paths that are `path`, lie within it or contain it. Each number is in one
    // of the lists, and each list is in the order of adding.
    [[nodiscard]] std::vector<const std::vector<std::size_t>*> overlapping(std::string_view path
    ) const;

 private:
    std::map<std::string_view, std::vector<std::size_t>> at_;
    std::map<std::string_view, std::vector<std::size_t>> below_;
};

}  // namespace sealane::topology
