#pragma once
// Where a backup is stored and when it is written, as plain data.

#include "common/base/time.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace sealane::config {

// Temporary credentials from the platform. Empty fields come from the provider's usual environment
// variables and addresses.
struct StoreAuth {
    // web-identity, pod-identity, workload-identity or instance-role; empty: the credentials file
    std::string method = {};
    std::string endpoint = {};
    std::string token_file = {};
    std::string role = {};  // AWS: its ARN; Azure: the client ID
    std::string tenant = {};
    friend bool operator==(const StoreAuth&, const StoreAuth&) = default;
};

inline constexpr std::string_view kStoreUrlForms =
    "s3://BUCKET/PREFIX, gs://BUCKET/PREFIX, az://ACCOUNT/CONTAINER/PREFIX or the path of a folder";

struct StoreAccess {
    std::string url;            // one of kStoreUrlForms
    std::string key_file = {};  // empty: the backup is not encrypted
    // These apply to buckets only.
    std::string endpoint = {};  // http(s)://HOST[:PORT]; empty: the provider's
    std::string region = "us-east-1";
    std::string addressing = {};  // path or host; empty: host for AWS, else path
    std::string ca_file = {};     // empty: the system's certificate authorities
    std::string credentials_file = {};
    // The contents of the key file and the credentials file, for a World without real files.
    std::string key = {};
    std::string credentials = {};
    StoreAuth auth = {};
    std::string kms_key = {};
    std::string storage_class = {};
    std::string proxy = {};  // a URL or "none"; empty: as the environment says
    std::string sse = {};    // S3: the value of x-amz-server-side-encryption
    [[nodiscard]] bool is_folder() const { return !url.contains("://"); }
    [[nodiscard]] bool is_gcs() const { return url.starts_with("gs://"); }
    [[nodiscard]] bool is_azure() const { return url.starts_with("az://"); }
    [[nodiscard]] bool is_s3() const { return url.starts_with("s3://"); }
    friend bool operator==(const StoreAccess&, const StoreAccess&) = default;
};

[[nodiscard]] inline std::vector<std::string_view> auth_methods_of(const StoreAccess& store) {
    if (store.is_s3()) return {"web-identity", "pod-identity", "instance-role"};
    return {"workload-identity", "instance-role"};
}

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
    std::int64_t full_bandwidth = 0;  // in bytes a second; 0: no limit
    friend bool operator==(const BackupSchedule&, const BackupSchedule&) = default;
};

// Every backup link takes the topics of `sealane backup drill`, whatever its patterns say. Other
// links leave them out as internal topics, so a drill leaves no copies behind.
inline constexpr std::string_view kBackupDrillPrefix = "__backup_drill.";
// These hold restored records of real topics, which must not enter the backup again.
inline constexpr std::string_view kBackupSamplePrefix = "__backup_drill.sample.";

}  // namespace sealane::config
