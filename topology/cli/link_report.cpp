#include "topology/cli/link_report.hpp"

#include "topology/cli/written_side.hpp"

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

namespace sealane::topology {

std::string lag_text(const LinkStatus& link) {
    if (link.lag_is_known) return count_text(link.lag());
    if (!link.last_lag) return "unknown";
    if (link.last_lag_age_ms == 0) return count_text(*link.last_lag) + " (says the mirror)";
    const Duration age = std::chrono::milliseconds(link.last_lag_age_ms);
    return "unknown (" + count_text(*link.last_lag) + ", " + duration_text(age) + " ago)";
}

namespace {

boost::json::value lease_json(const std::optional<LeaseStatus>& lease) {
    if (!lease) return nullptr;
    return boost::json::object{
        {"state", lease->state},
        {"target_left_ms", lease->target_left_ms},
        {"witness_left_ms", lease->witness_left_ms}
    };
}

std::string notes_on(const LinkStatus& link) {
    std::string text;
    if (link.mirrors) text += link.link + ": " + mirrors_text(*link.mirrors) + "\n";
    if (link.lease && link.lease->words != link.cause)
        text += link.link + ": " + link.lease->words + "\n";
    if (!link.rights) return text;
    text += link.link + ": " + count_text(static_cast<std::int64_t>(*link.rights)) +
            " access rights follow";
    if (!link.rights_trouble.empty()) text += ", not now: " + link.rights_trouble;
    return text + "\n";
}

}  // namespace

std::string link_status_text(const std::vector<LinkStatus>& links) {
    Table table({"LINK", "KIND", "VERDICT", "STATE", "EPOCH", "LAG", "PARTITIONS", "CAUSE"});
    for (const LinkStatus& link : links) {
        table.row(
            {link.link,
             std::string(name_of(link.kind)),
             link.verdict,
             link.state,
             link.epoch < 0 ? "-" : std::to_string(link.epoch),
             lag_text(link),
             std::to_string(link.partitions.size()),
             link.cause}
        );
    }
    std::string text = table.text();
    for (const LinkStatus& link : links) text += notes_on(link);
    return text;
}

boost::json::value link_status_json(const std::vector<LinkStatus>& links) {
    boost::json::array rows;
    for (const LinkStatus& link : links) {
        boost::json::array partitions;
        for (const auto& partition : link.partitions) {
            partitions.push_back(boost::json::object{
                {"topic", partition.source.topic},
                {"partition", partition.source.partition.value},
                {"source_end", partition.source_end.value},
                {"next", partition.next.value},
                {"lag", partition.lag()}
            });
        }
        boost::json::value fence;
        if (link.fence)
            fence = boost::json::object{
                {"holds", link.fence->holds}, {"records_never_carried", link.fence->records}
            };
        boost::json::value mirrors;
        if (link.mirrors) {
            auto& all = mirrors.emplace_array();
            for (const LinkMirror& one : *link.mirrors)
                all.push_back(boost::json::object{{"host", one.host}, {"carries", one.carries}});
        }
        rows.push_back(boost::json::object{
            {"link", link.link},
            {"kind", std::string(name_of(link.kind))},
            {"verdict", link.verdict},
            {"state", link.state},
            {"epoch", link.epoch},
            {"changed_by", link.changed_by},
            {"changed_at_ms", link.changed_at.ms},
            {"lag", link.lag_is_known ? boost::json::value(link.lag()) : boost::json::value()},
            {"last_lag", link.last_lag ? boost::json::value(*link.last_lag) : boost::json::value()},
            {"last_lag_age_ms", link.last_lag_age_ms},
            {"lag_ms", link.lag_ms ? boost::json::value(*link.lag_ms) : boost::json::value()},
            {"cause", link.cause},
            {"records_expired", link.expired},
            {"authority_epoch", link.authority_epoch},
            {"fence", std::move(fence)},
            {"lease", lease_json(link.lease)},
            {"mirrors", std::move(mirrors)},
            {"acls", link.rights ? boost::json::value(*link.rights) : boost::json::value()},
            {"acls_trouble", link.rights_trouble},
            {"partitions", std::move(partitions)}
        });
    }
    return boost::json::object{{"links", std::move(rows)}};
}

runtime::Task<Result<std::vector<LinkVerdict>>> verify_links(
    ClusterPool& pool, std::vector<const Link*> links, Progress& progress, Instant deadline
) {
    std::vector<LinkVerdict> verdicts;
    for (const Link* asked : links) {
        const Link read = co_await written_side(pool, *asked, deadline);
        const Link* const link = &read;
        SEALANE_CO_TRY(client::ClusterClient* const source, pool.get(link->from.value));
        SEALANE_CO_TRY(client::ClusterClient* const target, pool.get(link->to.value));
        const std::string name = link->name.value;
        const auto told = [&progress, name](std::int64_t compared) {
            progress.update(
                "verifying " + name + ": " + count_text(compared) + " records compared"
            );
        };
        auto verdict = co_await verify_link(*source, *target, *link, told, deadline);
        if (!verdict) co_return fail(verdict.error().in("verifying " + name));
        progress.done(
            "verified " + name + ": " + count_text(verdict->compared()) + " records equal, " +
            count_text(verdict->different()) + " different"
        );
        verdicts.push_back(*std::move(verdict));
    }
    co_return verdicts;
}

std::string link_verdicts_text(const std::vector<LinkVerdict>& verdicts) {
    Table table({"LINK", "SOURCE", "TARGET", "EQUAL", "DIFFERENT", "BEHIND"});
    std::string differences;
    std::string unknown;
    for (const LinkVerdict& verdict : verdicts) {
        for (const PartitionVerdict& one : verdict.partitions) {
            table.row(
                {verdict.link,
                 one.source.to_string(),
                 one.target.to_string(),
                 count_text(one.compared),
                 count_text(one.different),
                 count_text(one.behind)}
            );
            for (const std::string& what : one.differences)
                differences += "  " + one.target.to_string() + ": " + what + "\n";
            if (one.not_compared > 0)
                unknown += one.target.to_string() + ": " + count_text(one.not_compared) +
                           " records were not compared: the link does not know any more where "
                           "they lie\n";
        }
    }
    return table.text() + unknown + (differences.empty() ? "" : "differences\n" + differences);
}

boost::json::value link_verdicts_json(const std::vector<LinkVerdict>& verdicts) {
    boost::json::array rows;
    for (const LinkVerdict& verdict : verdicts) {
        boost::json::array partitions;
        for (const PartitionVerdict& one : verdict.partitions) {
            boost::json::array differences;
            for (const std::string& what : one.differences)
                differences.push_back(boost::json::string(what));
            partitions.push_back(boost::json::object{
                {"source", one.source.to_string()},
                {"target", one.target.to_string()},
                {"equal", one.compared},
                {"different", one.different},
                {"behind", one.behind},
                {"only_at_target", one.only_at_target},
                {"superseded", one.superseded},
                {"not_compared", one.not_compared},
                {"differences", std::move(differences)}
            });
        }
        rows.push_back(boost::json::object{
            {"link", verdict.link},
            {"equal", verdict.compared()},
            {"different", verdict.different()},
            {"behind", verdict.behind()},
            {"partitions", std::move(partitions)}
        });
    }
    return boost::json::object{{"links", std::move(rows)}};
}

}  // namespace sealane::topology
