#pragma once
// Decides at the start what each data directory is. A core.
//
// An empty directory may be a new disk or a mount point without its disk. So a broker with several
// directories keeps a list of their IDs and paths in each, with the metadata directory first.

#include "common/base/ids.hpp"
#include "common/base/result.hpp"

#include <optional>
#include <string>
#include <vector>

namespace sealane::broker {

inline constexpr std::string_view kDirectoryListFile = "log-dirs";

struct KnownDirectory {
    Uuid id;  // zero if an operator has declared its disk lost
    std::string path;
    friend bool operator==(const KnownDirectory&, const KnownDirectory&) = default;
};
using DirectoryList = std::vector<KnownDirectory>;
[[nodiscard]] std::string encode_directory_list(const DirectoryList& list);
[[nodiscard]] Result<DirectoryList> decode_directory_list(std::string_view text);

struct FoundDirectory {
    std::string path;
    bool takes_replicas = true;
    Uuid id = {};  // zero if it has no meta.properties
    bool has_metadata = false;
    bool accepts_loss = false;  // an operator has put the file accept-loss there
    DirectoryList list = {};
    std::optional<Error> failure = std::nullopt;
    bool is_lost = false;  // as an operator has declared
};

// `found` begins with the directory that a new node uses for its metadata. The result begins with
// the one that has them. Directories with a failure are offline, and have their last known ID.
[[nodiscard]] Result<std::vector<FoundDirectory>> plan_directories(std::vector<FoundDirectory> found
);

}  // namespace sealane::broker
