#include "topology/rules/file_paths.hpp"

#include <vector>

namespace sealane::topology {
namespace {

// Every other folder that `path` lies within.
std::vector<std::string_view> folders_above(std::string_view path) {
    std::vector<std::string_view> folders;
    for (const std::string_view root : {"/", "."})
        if (path != root && lies_within(path, root)) folders.push_back(root);
    for (std::size_t i = 1; i < path.size(); ++i)
        if (path[i] == '/') folders.push_back(path.substr(0, i));
    return folders;
}

}  // namespace

std::string normal_path(std::string_view path) {
    const bool absolute = path.starts_with('/');
    std::vector<std::string_view> parts;
    while (!path.empty()) {
        const auto slash = path.find('/');
        const std::string_view part = path.substr(0, slash);
        path = slash == std::string_view::npos ? "" : path.substr(slash + 1);
        if (part.empty() || part == ".") continue;
        if (part == ".." && !parts.empty() && parts.back() != "..") {
            parts.pop_back();
        } else if (part != ".." || !absolute) {
            parts.push_back(part);
        }
    }
    std::string normal = absolute ? "/" : "";
    for (std::size_t i = 0; i < parts.size(); ++i) {
        if (i > 0) normal += '/';
        normal += parts[i];
    }
    return normal.empty() ? "." : normal;
}

bool lies_within(std::string_view path, std::string_view folder) {
    if (folder == "/") return path.starts_with('/');
    if (folder == ".") return !path.starts_with('/') && !path.starts_with("..");
    return path.starts_with(folder) && (path.size() == folder.size() || path[folder.size()] == '/');
}

void PathIndex::add(std::string_view path, std::size_t number) {
    at_[path].push_back(number);
    for (const std::string_view folder : folders_above(path)) below_[folder].push_back(number);
}

std::vector<const std::vector<std::size_t>*> PathIndex::overlapping(std::string_view path) const {
    std::vector<const std::vector<std::size_t>*> lists;
    const auto take = [&lists](const auto& paths, std::string_view key) {
        if (const auto found = paths.find(key); found != paths.end())
            lists.push_back(&found->second);
    };
    take(at_, path);
    take(below_, path);
    for (const std::string_view folder : folders_above(path)) take(at_, folder);
    return lists;
}

}  // namespace sealane::topology
