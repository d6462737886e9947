#include "topology/links/link_watch.hpp"

#include "topology/judge/link_judge.hpp"
#include "topology/links/side_reports.hpp"
#include "topology/links/surveyor.hpp"

namespace sealane::topology {

runtime::Task<LinkStatus> LinkWatch::status(
    ClusterPool& pool, const Link& link, const MirrorPages& pages, Instant deadline
) {
    constexpr Duration kSampleEvery = 60s;
    const std::string& name = link.name.value;
    Survey survey = begin_survey(pool, SurveyDepth::kStatus, clusters_of_link(link));
    survey.shown_links = {name};
    for (const std::string& cluster : clusters_of_link(link))
        for (const std::string& key : survey.mirror_keys(pool.topology().domain_of(cluster)))
            if (pages.contains(key)) survey.mirrors[key].sides = sides_on_page(pages.at(key), name);
    Surveyed<std::string>& sample = survey.links[name].compacted_copy;
    const bool is_due = pool.world().now() >= next_sample_;
    if (!is_due) sample = sample_;
    LinkStatus status;
    const Judging judging = [&](Inquiry& inquiry) { status = judge_link(inquiry, link); };
    co_await complete_survey(pool, survey, std::vector(1, judging), deadline);
    if (is_due && sample && status.verdict != LinkHealth::kUnreachable) {
        sample_ = sample;
        next_sample_ = pool.world().now() + kSampleEvery;
    }
    co_return status;
}

}  // namespace sealane::topology
