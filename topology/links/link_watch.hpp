#pragma once
// Surveys one link again and again, for a caller that watches the clusters and mirrors itself.

#include "topology/judge/survey_parts.hpp"
#include "topology/links/mirror_word.hpp"

namespace sealane::topology {

class LinkWatch {
 public:
    // It samples the oldest records only once a minute.
    [[nodiscard]] runtime::Task<LinkStatus> status(
        ClusterPool& pool, const Link& link, const MirrorPages& pages, Instant deadline
    );

 private:
    Instant next_sample_;
    Surveyed<std::string> sample_;
};

}  // namespace sealane::topology
