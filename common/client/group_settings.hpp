#pragma once
// The settings that are set on groups (config resource 32). A group need not exist to have some.

#include "common/client/cluster_client.hpp"

#include <functional>
#include <map>
#include <set>
#include <string>

namespace sealane::client {

using GroupSettings = std::map<std::string, std::string>;
using SettingsByGroup = std::map<std::string, GroupSettings>;

// A link writes to Apache Kafka in transactions, and share groups read aborted records by default.
inline constexpr const char* kShareIsolationKey = "share.isolation.level";
inline constexpr const char* kShareReadCommitted = "read_committed";

class GroupSettingsReader {
 public:
    using Selects = std::function<bool(const std::string& group)>;

    explicit GroupSettingsReader(ClusterClient& cluster) : cluster_(cluster) {}

    // Returns the selected groups that have settings. If the cluster does not list them to this
    // principal, only `known` are checked. A cluster without group settings has none.
    [[nodiscard]] runtime::Task<Result<SettingsByGroup>> read(
        std::set<std::string> known, Selects selects, Instant deadline
    );

 private:
    [[nodiscard]] runtime::Task<Result<std::set<std::string>>> candidates(
        std::set<std::string> known, Instant deadline
    );

    ClusterClient& cluster_;
    // Brokers log each denied request, so it is not repeated before these times.
    Instant next_listing_;
    Instant next_description_;
};

// Changes the group's settings from `current` to `wanted`.
[[nodiscard]] runtime::Task<Status> change_group_settings(
    ClusterClient& cluster,
    std::string group,
    GroupSettings current,
    GroupSettings wanted,
    Instant deadline
);

}  // namespace sealane::client
