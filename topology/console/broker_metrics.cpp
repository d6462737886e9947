#include "topology/console/broker_metrics.hpp"

#include <cstdlib>
#include <limits>

namespace sealane::topology {
namespace {

constexpr std::string_view kBuckets = "sealane_server_request_seconds_bucket{";

double number_of(std::string_view text) {
    if (text == "+Inf") return std::numeric_limits<double>::infinity();
    return std::strtod(std::string(text).c_str(), nullptr);
}

// The value of a label in `{api="Fetch",listener="tls",le="0.001"} 12`.
std::string_view label(std::string_view line, std::string_view name) {
    const std::string begin = std::string(name) + "=\"";
    const auto at = line.find(begin);
    if (at == std::string_view::npos) return {};
    const std::string_view rest = line.substr(at + begin.size());
    return rest.substr(0, rest.find('"'));
}

template <class Take>
void for_each_line(std::string_view text, Take take) {
    while (!text.empty()) {
        const auto end = text.find('\n');
        take(text.substr(0, end));
        text = end == std::string_view::npos ? std::string_view() : text.substr(end + 1);
    }
}

}  // namespace

LatenciesByApi request_latencies(std::string_view metrics) {
    LatenciesByApi all;
    for_each_line(metrics, [&all](std::string_view line) {
        if (!line.starts_with(kBuckets)) return;
        const std::string_view bound = label(line, "le");
        const auto value = line.rfind(' ');
        if (bound.empty() || value == std::string_view::npos) return;
        all[std::string(label(line, "api"))][number_of(bound)] += number_of(line.substr(value + 1));
    });
    return all;
}

double requests_in(const LatencyCounts& counts) {
    return counts.empty() ? 0 : counts.rbegin()->second;
}

LatenciesByApi since(const LatenciesByApi& before, const LatenciesByApi& now) {
    LatenciesByApi all = now;
    for (const auto& [api, counts] : before) {
        const auto found = all.find(api);
        if (found == all.end() || requests_in(found->second) < requests_in(counts)) return now;
        for (const auto& [bound, count] : counts) found->second[bound] -= count;
    }
    return all;
}

void add(LatenciesByApi& to, const LatenciesByApi& more) {
    for (const auto& [api, counts] : more)
        for (const auto& [bound, count] : counts) to[api][bound] += count;
}

std::optional<double> quantile(const LatencyCounts& counts, double share) {
    const double wanted = requests_in(counts) * share;
    if (wanted <= 0) return std::nullopt;
    double lower_bound = 0;
    double lower_count = 0;
    for (const auto& [bound, count] : counts) {
        if (count >= wanted) {
            // Above the last bound nobody knows how far.
            if (bound == std::numeric_limits<double>::infinity()) return lower_bound;
            const double part = (wanted - lower_count) / (count - lower_count);
            return lower_bound + (bound - lower_bound) * part;
        }
        lower_bound = bound;
        lower_count = count;
    }
    return lower_bound;
}

std::map<std::string, double> by_topic(std::string_view metrics, std::string_view name) {
    std::map<std::string, double> all;
    for_each_line(metrics, [&](std::string_view line) {
        if (!line.starts_with(name) || !line.substr(name.size()).starts_with('{')) return;
        all[std::string(label(line, "topic"))] += number_of(line.substr(line.rfind(' ') + 1));
    });
    return all;
}

std::optional<double> figure(std::string_view metrics, std::string_view name) {
    std::optional<double> found;
    for_each_line(metrics, [&](std::string_view line) {
        if (line.starts_with(name) && line.substr(name.size()).starts_with(' '))
            found = number_of(line.substr(name.size() + 1));
    });
    return found;
}

}  // namespace sealane::topology
