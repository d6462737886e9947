#include "topology/links/backup_status.hpp"

#include "topology/judge/mirror_findings.hpp"
#include "topology/links/side_reports.hpp"
#include "topology/links/take_survey.hpp"

namespace sealane::topology {

LinkStatus backup_link_status(
    const Topology& topology,
    const BackupLink& link,
    const std::string& address,
    const std::optional<boost::json::value>& page
) {
    return judge_backup_report(topology, link, address, sides_on_page(page, link.name.value));
}

runtime::Task<void> add_backup_links(
    ClusterPool& pool, std::vector<LinkStatus>& all, Instant deadline, std::string only
) {
    const StatusScope scope{.backups = std::move(only)};
    const StatusOverview seen =
        co_await survey_and_judge(pool, scope, SurveyDepth::kStatus, deadline);
    all.insert(all.end(), seen.links.begin(), seen.links.end());
}

Link shown_as_link(const BackupLink& backup) {
    Link link;
    link.name = backup.name;
    link.kind = LinkKind::kBackup;
    link.from = backup.from;
    link.to = backup.to;
    link.topics = backup.topics;
    link.groups = backup.groups;
    link.objectives.rpo = backup.rpo;
    return link;
}

}  // namespace sealane::topology
