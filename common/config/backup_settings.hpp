#pragma once
// Where a backup is stored and when it is written, as plain data.

#include "common/base/time.hpp"

#include <string>
#include <string_view>

namespace sealane::config {

struct StoreAccess {
    std::string url;            // s3://BUCKET/PREFIX, or the path of a folder
    std::string key_file = {};  // empty: the backup is not encrypted
    // These apply to S3 only.
    std::string endpoint = {};  // http(s)://HOST[:PORT]; empty: AWS in `region`
    std::string region = "us-east-1";
    std::string addressing = {};  // path or host; empty: host for AWS, else path
    std::string ca_file = {};     // empty: the system's certificate authorities
    std::string credentials_file = {};
    // The contents of the key file and the credentials file, for a World without real files.
    std::string key = {};
    std::string credentials = {};
    [[nodiscard]] bool is_s3() const { return url.starts_with("s3://"); }
    friend bool operator==(const StoreAccess&, const StoreAccess&) = default;
};

// The store of a pair holds one backup for each of its clusters. `index` is 0 or 1.
[[nodiscard]] inline std::string pair_cluster_folder(std::size_t index) {
    return "cluster-" + std::to_string(index + 1);
}
[[nodiscard]] inline StoreAccess pair_cluster_store(StoreAccess store, std::size_t index) {
    store.url += (store.url.ends_with('/') ? "" : "/") + pair_cluster_folder(index);
    return store;
}

struct BackupSchedule {
    Duration interval = 10s;  // between restore points
    Duration keep = 30 * 24h;
    Duration full_every = 10 * 24h;
    friend bool operator==(const BackupSchedule&, const BackupSchedule&) = default;
};

// Every backup link takes the topics of `sealane backup drill`, whatever its patterns say. Other
// links leave them out as internal topics, so a drill leaves no copies behind.
inline constexpr std::string_view kBackupDrillPrefix = "__backup_drill.";

}  // namespace sealane::config
