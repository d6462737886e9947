#pragma once
// The places of a deployment and the paths between them, as its owner intends them. The topology
// file and the judge both follow from this, so the judge needs nothing of the product's model.

#include "tests/simulation/deployments/options.hpp"

#include <cstdint>
#include <deque>

namespace sealane::simulation::deployments {

inline constexpr const char* kGroup = "billing";
inline constexpr const char* kBrokerData = "/data";
inline constexpr const char* kBackupFolder = "/backups";  // a volume that all mirrors share
inline constexpr const char* kHashKeyFile = "hash.key";
inline constexpr std::string_view kHashKey = "0123456789abcdef0123456789abcdef";
// The keys that pass `filter=key` end with one of these.
inline constexpr std::string_view kCrossingKeyEnds = "13467";
inline constexpr std::uint16_t kRegistryPort = 8081;
inline constexpr std::uint16_t kApplicationPort = 9092;
inline constexpr std::uint16_t kFirstPairPort = 9095;
// No record is compacted away before it is this old, so recent ones must all be there.
inline constexpr std::int64_t kCompactionLagMs = 40'000;

enum class Tier : std::uint8_t { kSite, kRegion, kGlobal, kLake, kFarStandby, kWitness };

// What an application connects to: one cluster, or a pair with all of its members.
struct Place {
    std::string name;
    Tier tier = Tier::kSite;
    std::string topic = {};  // empty at a witness
    // A site creates its topic with this count. An aggregate declares it, unless it is 0.
    int partitions = 0;
    std::vector<std::string> sources = {};  // the places that replicate to it
    std::vector<std::string> clusters = {name};
    int brokers = 1;  // in each cluster
    int mirrors = 1;
    std::string refilled_from = {};  // the sibling region, while the file has that link
    bool is_kafka = false;           // a Sealane broker without its private APIs stands in
    int added_fields = 0;            // to the schema of a site's producers

    [[nodiscard]] bool is_pair() const { return clusters.size() >= 2; }
    [[nodiscard]] bool has_far_member() const { return clusters.size() == 3; }
    [[nodiscard]] bool is_aggregate() const {
        return tier == Tier::kRegion || tier == Tier::kGlobal;
    }
    [[nodiscard]] std::string name_in_file() const { return is_pair() ? name + "-pair" : name; }
    [[nodiscard]] std::string as_flag() const {
        return (is_pair() ? "--pair=" : "--cluster=") + name_in_file();
    }
};

// The share group that begins at that place.
[[nodiscard]] inline std::string share_group_of(const std::string& place) {
    return "workers-" + place;
}

struct Layout {
    explicit Layout(Choices chosen);
    // Adds a site that feeds all regions.
    Place& add_site();

    // A place has the name of its first cluster.
    [[nodiscard]] Place& place_of(std::string_view cluster);
    [[nodiscard]] const Place& place_of(std::string_view cluster) const;
    [[nodiscard]] std::vector<std::string> names_in(Tier tier) const;
    [[nodiscard]] std::vector<std::string> clusters() const;
    // The pair of a far standby, and otherwise the place itself.
    [[nodiscard]] const Place& original_of(const Place& place) const;
    // A pair and its far standby share one schema registry.
    [[nodiscard]] std::string registry_host(const Place& place) const;
    // Whether the records of `site` belong at `place`.
    [[nodiscard]] bool reaches(const std::string& site, const Place& place) const;
    [[nodiscard]] std::vector<std::string> broker_hosts(const std::string& cluster) const;
    [[nodiscard]] std::vector<std::string> mirror_hosts(const std::string& cluster) const;
    [[nodiscard]] std::vector<std::string> hosts(const std::string& cluster) const;
    [[nodiscard]] bool has_tier(const std::string& cluster) const;
    // A far standby that is no member only gets the share groups of its pair.
    [[nodiscard]] bool has_workers(const Place& place) const;
    [[nodiscard]] std::map<std::string, std::string> topic_settings() const;

    Choices choices;
    std::deque<Place> places;
    int spread_over = 0;                  // what the operator has added to `partitions=spread`
    bool routes_to_site_mirrors = false;  // from the head office, in spite of NAT
    int store_number = 1;  // the backup's folder, which the operator may have to change
};

}  // namespace sealane::simulation::deployments
