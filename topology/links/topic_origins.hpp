#pragma once
// What an aggregate topic has of each site. It reads origin maps and the links' stored progress,
// never records, and contacts no site.

#include "topology/links/cluster_pool.hpp"
#include "topology/links/site_progress.hpp"

#include <boost/json/object.hpp>

namespace sealane::topology {

// One cluster's records, as the origin maps count them.
struct RootCounts {
    std::int64_t arrived = 0;  // records; the others count offsets
    std::int64_t lost = 0;
    std::int64_t filtered = 0;  // an upper bound
    std::int64_t unknown = 0;   // they may be lost
    // Nothing tells how many records the deleted topic had after the last one that has arrived.
    bool has_recreated_topic = false;
};

struct TopicOrigins {
    std::string cluster;
    std::string topic;
    std::vector<SiteProgress> sites = {};
    std::set<std::string> skipped = {};  // sites that do not count for completeness
    std::optional<std::map<std::string, RootCounts>> counts = std::nullopt;  // by cluster ID
    std::vector<std::string> warnings = {};

    [[nodiscard]] std::int64_t complete_until_ms() const;
};

enum class OriginDetail : std::uint8_t { kCompleteness, kAll };
// `cluster` may name a pair. kNotFound: no link fills the topic.
[[nodiscard]] runtime::Task<Result<TopicOrigins>> read_topic_origins(
    ClusterPool& pool, std::string cluster, std::string topic, OriginDetail detail, Instant deadline
);

[[nodiscard]] std::string topic_origins_text(const TopicOrigins& origins, WallTime now);
[[nodiscard]] boost::json::object topic_origins_json(const TopicOrigins& origins);

}  // namespace sealane::topology
