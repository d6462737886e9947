#pragma once
// A survey is what the clusters, mirrors and witnesses of a topology have responded, as a plain
// value. The status follows from it and the topology alone.

#include "topology/judge/pair_findings.hpp"
#include "topology/judge/survey_parts.hpp"

namespace sealane::topology {

struct StatusScope {
    std::vector<const Pair*> pairs = {};
    std::vector<const Link*> links = {};
    std::optional<std::string> backups = std::nullopt;  // a backup link's name, or empty for all
    std::set<std::string> clusters = {};                // to contact, besides those of the above
};

// How much is asked about a link. Each depth includes the earlier ones.
enum class SurveyDepth : std::uint8_t {
    kClusters,
    kMirrors,  // also their reports, and a sample of the oldest records
    kStatus,   // a link is not OK if the report of its mirror cannot be read
    kAdvice,   // also the warnings that need all ACLs or all groups of the source
};

struct Survey {
    WallTime taken_at;
    SurveyDepth depth = SurveyDepth::kClusters;
    // What the status lists, in this order.
    std::vector<std::string> shown_pairs;
    std::vector<std::string> shown_links;
    std::vector<std::string> shown_backups;

    std::map<std::string, ClusterSurvey> clusters;
    std::map<std::string, MirrorSurvey> mirrors;  // by mirror_key(); those with an admin address
    std::map<std::string, LinkSurvey> links;
    std::map<std::string, std::map<std::string, PairSiteSurvey>> pairs;  // by pair and cluster

    // Why the cluster has not responded, or null.
    [[nodiscard]] const Error* silence(const std::string& cluster) const;
    // The same if the cluster runs and refuses the operator.
    [[nodiscard]] const Error* refusal(const std::string& cluster) const;
    [[nodiscard]] std::vector<std::string> mirror_keys(std::string_view domain) const;
};

// A domain's first mirror has the number 1.
[[nodiscard]] std::string mirror_key(std::string_view domain, int number);

struct StatusOverview {
    std::vector<PairStatus> pairs;
    std::vector<LinkStatus> links;  // the backup links come last
    // The cluster that accepts writes, by each replica link outside a pair. It is empty if neither
    // does. A link has no entry if a cluster that responds has not reported its role.
    std::map<std::string, std::string> primaries;
};

// The topology must have everything that the survey shows. A missing part counts as an error.
[[nodiscard]] StatusOverview judge_survey(const Topology& topology, const Survey& survey);

}  // namespace sealane::topology
