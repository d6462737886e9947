#pragma once
// The model keeps a broker's data directories in one text, separated by commas as in log.dirs.

#include <ranges>
#include <string>
#include <vector>

namespace sealane::topology {

[[nodiscard]] inline std::vector<std::string> split_directories(std::string_view list) {
    std::vector<std::string> paths;
    for (const auto part : std::views::split(list, ',')) {
        const std::string_view path(part.begin(), part.end());
        const std::size_t first = path.find_first_not_of(' ');
        if (first != std::string_view::npos)
            paths.emplace_back(path.substr(first, path.find_last_not_of(' ') + 1 - first));
    }
    return paths;
}

}  // namespace sealane::topology
