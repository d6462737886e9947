#pragma once
// What the metrics of a broker say. They count from its start, so that the difference of two pages
// tells of the time between them.

#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace sealane::topology {

// Requests that took at most so many seconds, by that number.
using LatencyCounts = std::map<double, double>;
using LatenciesByApi = std::map<std::string, LatencyCounts>;

// How long requests take, of all listeners together.
[[nodiscard]] LatenciesByApi request_latencies(std::string_view metrics);
// What came since `before`; a broker that has started anew since then tells all it has.
[[nodiscard]] LatenciesByApi since(const LatenciesByApi& before, const LatenciesByApi& now);
void add(LatenciesByApi& to, const LatenciesByApi& more);

[[nodiscard]] double requests_in(const LatencyCounts& counts);
// Seconds that `share` (0 to 1) of the requests did not exceed, evenly spread inside a bucket.
// Nothing: there were none.
[[nodiscard]] std::optional<double> quantile(const LatencyCounts& counts, double share);

// The values of a metric that has one for each topic.
[[nodiscard]] std::map<std::string, double> by_topic(
    std::string_view metrics, std::string_view name
);
// The value of a metric without labels; nothing: the page has none.
[[nodiscard]] std::optional<double> figure(std::string_view metrics, std::string_view name);

}  // namespace sealane::topology
