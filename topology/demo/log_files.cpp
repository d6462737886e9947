#include "topology/demo/log_files.hpp"

#include <algorithm>
#include <cstring>
#include <filesystem>
#include <unistd.h>

namespace sealane::topology {
namespace {

namespace fs = std::filesystem;

bool is_readable_file(const fs::path& path) {
    std::error_code ignored;
    return fs::is_regular_file(path, ignored) && fs::file_size(path, ignored) > 0 &&
           access(path.c_str(), R_OK) == 0;
}

void add_system_logs(std::vector<LogFile>& files) {
    std::error_code ignored;
    for (const char* directory : {"/var/log", "/var/log/apt"}) {
        for (const auto& entry : fs::directory_iterator(directory, ignored)) {
            const std::string name = entry.path().filename().string();
            const bool text = name.ends_with(".log") || name == "syslog" || name == "messages";
            if (text && is_readable_file(entry.path()))
                files.push_back({entry.path().string(), "logs.system"});
        }
    }
}

void add_changelogs(std::vector<LogFile>& files, std::size_t limit) {
    std::error_code ignored;
    std::vector<std::string> paths;
    for (const auto& package : fs::directory_iterator("/usr/share/doc", ignored)) {
        const fs::path changelog = package.path() / "changelog.Debian.gz";
        if (!fs::is_symlink(package.path(), ignored) && is_readable_file(changelog)) {
            paths.push_back(changelog.string());
        }
    }
    std::ranges::sort(paths);
    if (paths.size() > limit) paths.resize(limit);
    for (std::string& path : paths) files.push_back({std::move(path), "logs.packages"});
}

}  // namespace

std::vector<LogFile> find_machine_logs(std::size_t changelogs_max) {
    std::vector<LogFile> files;
    add_system_logs(files);
    add_changelogs(files, changelogs_max);
    std::ranges::sort(files, {}, &LogFile::path);
    return files;
}

Result<std::vector<LogFile>> named_logs(const std::vector<std::string>& paths) {
    std::vector<LogFile> files;
    for (const std::string& path : paths) {
        if (access(path.c_str(), R_OK) != 0) {
            return fail(ErrorCode::kNotFound, path + ": " + std::strerror(errno));
        }
        if (!fs::is_regular_file(path)) return fail(ErrorCode::kNotFound, path + " is not a file");
        files.push_back({path, "logs.files"});
    }
    return files;
}

}  // namespace sealane::topology
