#include "topology/deploy/certificates/git_ignore.hpp"

#include <fstream>

namespace sealane::topology {

Status keep_out_of_git(const std::filesystem::path& folder, const std::string& pattern) {
    const std::filesystem::path path = folder / ".gitignore";
    std::ifstream existing(path);
    bool lacks_newline = false;
    for (std::string line; std::getline(existing, line);) {
        if (line == pattern || line == "!" + pattern) return {};
        lacks_newline = existing.eof();
    }
    std::ofstream file(path, std::ios::app);
    file << (lacks_newline ? "\n" : "") << pattern << '\n';
    file.close();
    if (file) return {};
    return fail(
        ErrorCode::kIo,
        "cannot add " + pattern + " to " + path.string() + ", so git could commit private keys"
    );
}

}  // namespace sealane::topology
