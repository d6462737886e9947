#include "topology/links/backup_status.hpp"

#include "common/config/scalar.hpp"
#include "topology/judge/reported_texts.hpp"
#include "topology/links/mirror_page.hpp"

namespace sealane::topology {

LinkStatus backup_link_status(
    const BackupLink& link,
    const std::string& address,
    const std::optional<boost::json::value>& page
) {
    LinkStatus status;
    status.link = link.name.value;
    status.kind = LinkKind::kBackup;
    status.from = link.from.value;
    status.to = link.to.value;
    if (address.empty()) {
        status.add(
            {FindingKind::kCheckFailed,
             "",
             "the topology has no `admin` address at which this machine reaches the mirror of " +
                 link.from.value}
        );
        return status;
    }
    const boost::json::object* const entry =
        page ? entry_of(*page, status.link, "producer") : nullptr;
    if (entry == nullptr) {
        status.add(
            {FindingKind::kMirrorDown,
             status.from,
             "the mirror process at " + address +
                 (page ? " does not run this link" : " does not answer")}
        );
        return status;
    }
    const LinkHealth reported =
        link_health_named(text_of(*entry, "verdict")).value_or(LinkHealth::kUnreachable);
    const std::string cause = text_of(*entry, "cause");
    if (reported != LinkHealth::kOk || !cause.empty())
        status.add(
            {kind_of_report(reported, text_of(*entry, "cause_code"), cause), status.from, cause}
        );
    status.conclude();
    status.state = status.verdict == LinkHealth::kBroken ? LinkState::kBroken : LinkState::kRunning;
    status.backup_partitions = number_of(*entry, "partition_count").value_or(0);
    status.last_lag = number_of(*entry, "last_lag_records");
    status.last_lag_age_ms = number_of(*entry, "last_lag_age_ms").value_or(0);
    status.lag_ms = number_of(*entry, "last_lag_ms");
    if (const auto* warnings = entry->if_contains("warnings");
        warnings != nullptr && warnings->is_array())
        for (const boost::json::value& warning : warnings->get_array())
            if (warning.is_string()) status.warnings.emplace_back(warning.get_string());
    if (status.runs() && link.rpo && status.lag_ms.value_or(0) > to_ms(*link.rpo)) {
        status.findings.clear();
        status.add(
            {FindingKind::kLagging,
             "",
             "the newest restore point exceeds the RPO objective of " +
                 config::format_duration(*link.rpo) + (cause.empty() ? "" : "; " + cause)}
        );
    }
    return status;
}

runtime::Task<void> add_backup_links(
    ClusterPool& pool, std::vector<LinkStatus>& all, Instant deadline, std::string only
) {
    MirrorPages pages;
    for (const BackupLink& link : pool.topology().backups) {
        if (!only.empty() && only != link.name.value) continue;
        const std::string domain(pool.topology().domain_of(link.from.value));
        const auto known = pool.mirrors().find(domain);
        const std::string address = known == pool.mirrors().end() ? "" : known->second;
        if (!address.empty() && !pages.contains(domain) && !pool.has_given_up_mirror(address))
            pages[domain] = co_await ask_mirror(pool.world(), address, deadline);
        all.push_back(backup_link_status(link, address, pages[domain]));
    }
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
