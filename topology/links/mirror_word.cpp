#include "topology/links/mirror_word.hpp"

#include "common/client/access_rights.hpp"
#include "common/config/scalar.hpp"
#include "common/link/link_notebook.hpp"
#include "common/runtime/task_group.hpp"
#include "common/telemetry/http.hpp"
#include "topology/base/text_format.hpp"
#include "topology/judge/reported_texts.hpp"
#include "topology/links/link_rpo.hpp"
#include "topology/links/mirror_page.hpp"
#include "topology/links/mirror_warnings.hpp"
#include "topology/links/missed_records.hpp"
#include "topology/links/remote_status.hpp"
#include "topology/links/shrunk_copies.hpp"
#include "topology/model/remote_sites.hpp"

#include <boost/json/parse.hpp>

#include <algorithm>
#include <array>
#include <climits>
#include <unistd.h>

namespace sealane::topology {
namespace {

using runtime::Task;
namespace json = boost::json;

constexpr Duration kMirrorPatience = 5s;
constexpr Duration kLinkPatience = 10s;
constexpr Duration kSourceReportsWithin = 2s;
constexpr Duration kFirstReportWithin = 3s;
constexpr Duration kMirrorStartsWithin = 5s;

// Only links that should move can be worse than they look. Of one whose cluster does not answer the
// mirror may know more than we do.
bool should_move(const LinkStatus& status) {
    return status.verdict == LinkHealth::kOk || status.verdict == LinkHealth::kLagging ||
           status.verdict == LinkHealth::kUnreachable || status.verdict == LinkHealth::kStarting;
}

// A mirror that is starting has not found the link's faults yet. A pair is judged by its sync
// state while its mirrors are connected.
void judge_start(const Link& link, const json::object& entry, LinkStatus& status) {
    const json::value* const connected = entry.if_contains("connected");
    const bool is_apart = connected != nullptr && *connected == false && !status.rests;
    if ((!link.pair.empty() && !is_apart) || status.verdict != LinkHealth::kOk ||
        link_health_named(text_of(entry, "verdict")) != LinkHealth::kStarting)
        return;
    const std::string cause = text_of(entry, "cause");
    status.add(
        {FindingKind::kMirrorStarting,
         "",
         cause.empty() ? "the mirror is connecting, or reading its positions" : cause}
    );
}

void take_lag(const json::object& entry, LinkStatus& status) {
    const auto now = number_of(entry, "lag_ms");
    const auto last = number_of(entry, "last_lag_ms");
    const std::int64_t age = number_of(entry, "last_lag_age_ms").value_or(0);
    if (now || last)
        status.lag_ms = std::max(status.lag_ms.value_or(0), now ? *now : std::max(*last, age));
    // The mirror does not know of records that the source has got since it was last heard.
    const auto unheard = number_of(entry, "source_heard_ms_ago");
    if (unheard && *unheard > to_ms(kSourceReportsWithin) && status.lag() > 0)
        status.lag_ms = std::max(status.lag_ms.value_or(0), *unheard);
    if (status.lag_is_known || !entry.contains("last_lag_records")) return;
    status.last_lag = number_of(entry, "last_lag_records");
    status.last_lag_age_ms = age;
}

void take_limit_and_warnings(const json::object& entry, LinkStatus& status) {
    status.bandwidth_limit = number_of(entry, "bandwidth_limit");
    const json::value* throttled = entry.if_contains("throttled");
    if (throttled != nullptr && throttled->is_bool()) status.throttled = throttled->get_bool();
    if (status.throttled == true && status.bandwidth_limit)
        status.add(
            {FindingKind::kNote,
             "",
             "throttled to " + config::format_bytes(*status.bandwidth_limit) + "/s"}
        );
    // The mirror's warnings replace the earlier ones, except those about deleted topics.
    status.warnings.clear();
    status.tls_warnings.clear();
    for (const StatusFinding& one : status.findings)
        if (one.kind == FindingKind::kCopyOfDeletedTopic) status.warnings.push_back(one.text);
    add_mirror_warnings(entry, status);
}

// A mirror cannot tell a deleted topic from one that ACLs hide from it. The operator, who still
// sees the topic, can.
void judge_hidden_topics(const json::object& entry, LinkStatus& status) {
    const json::value* missing = entry.if_contains("missing_topics");
    if (missing == nullptr || !missing->is_array()) return;
    std::set<std::string_view> names;
    for (const json::value& name : missing->get_array())
        if (name.is_string()) names.insert(name.get_string());
    for (const LinkPartitionStatus& one : status.partitions) {
        if (!names.contains(one.source.topic) || !status.is_comparable(one.source.topic)) continue;
        status.add(
            {FindingKind::kTopicHidden,
             one.source.topic,
             one.source.topic + ": exists at " + status.from +
                 ", but the mirror does not see it; check the mirror's ACLs"}
        );
        return;
    }
}

// One remedy, such as on_gap: ledger, can accept the losses of several causes at once.
void warn_of_all_stops(const json::object& entry, LinkStatus& status) {
    const json::value* const stops = entry.if_contains("stops");
    if (stops == nullptr || !stops->is_array() || stops->get_array().size() < 2) return;
    for (const json::value& line : stops->get_array())
        if (line.is_string()) status.warnings.emplace_back(line.get_string());
}

void judge_entry(const json::object& entry, std::string_view role, LinkStatus& status) {
    // A fault that the clusters show has a finding already, with a remedy that fits the topology.
    const LinkHealth known = status.verdict;
    const bool is_stopped = known == LinkHealth::kBroken || known == LinkHealth::kPaused;
    if (!should_move(status) && known != LinkHealth::kStalled && !is_stopped) return;
    if (!is_stopped) take_lag(entry, status);
    if (!is_stopped && role == "producer") take_limit_and_warnings(entry, status);
    if (!is_stopped && role == "consumer") add_mirror_warnings(entry, status);
    warn_of_all_stops(entry, status);
    judge_hidden_topics(entry, status);
    const json::value* rights = entry.if_contains("acls");
    if (rights != nullptr && rights->is_object())
        status.rights_trouble = text_of(rights->get_object(), "trouble");
    const auto verdict = link_health_named(text_of(entry, "verdict"));
    // A way back that rests is refused the topics that clients write at its target. Only that
    // target can tell whether it rests, and the mirror's advice would be to delete them.
    if (verdict == LinkHealth::kBroken && status.kind == LinkKind::kReplica &&
        status.state == LinkState::kUnknown)
        return;
    if (verdict == LinkHealth::kBroken || verdict == LinkHealth::kStalled ||
        verdict == LinkHealth::kSourceLost || verdict == LinkHealth::kTargetLost) {
        if (verdict == known) return;
        const std::string cause = text_of(entry, "cause");
        const std::string subject = verdict == LinkHealth::kSourceLost   ? status.from
                                    : verdict == LinkHealth::kTargetLost ? status.to
                                                                         : "";
        status.add({kind_of_report(*verdict, text_of(entry, "cause_code"), cause), subject, cause});
    }
}

void judge_half(
    const std::string& domain,
    const std::string& address,
    const std::optional<json::value>& page,
    std::string_view role,
    LinkStatus& status
) {
    const json::object* const entry =
        page ? entry_of(*page, status.link, role, status.to) : nullptr;
    if (entry != nullptr) {
        // Both halves report a lost connection, and the first report is the one that counts.
        const bool is_explained =
            status.has(FindingKind::kMirrorDown) || status.has(FindingKind::kLinkStalled) ||
            status.has(FindingKind::kSourceLost) || status.has(FindingKind::kTargetLost) ||
            status.has(FindingKind::kLinkBroken) || status.has(FindingKind::kTopicHidden);
        if (!is_explained || should_move(status)) judge_entry(*entry, role, status);
        return;
    }
    const bool others_carry =
        status.mirrors && std::ranges::any_of(*status.mirrors, &LinkMirror::carries);
    if (!page && others_carry) return;
    const std::string mirror = "the mirror process of domain " + domain;
    status.add(
        {FindingKind::kMirrorDown,
         role == "producer" ? status.to : status.from,
         page ? mirror + " does not run this link's " + std::string(role) + " half"
              : mirror + " does not answer at " + address}
    );
}

void add_registration_error(const json::value& page, LinkStatus& status) {
    const json::object* const entry = entry_of(page, status.link, "producer", status.to);
    const std::string cause = entry == nullptr ? "" : text_of(*entry, "cause");
    for (StatusFinding& one : status.findings)
        if (one.kind == FindingKind::kNotRegistered && !cause.empty())
            one.text += "; the mirror reports: " + cause;
    status.conclude();
}

// The link works without its half at the standby, but only until the next failover.
void judge_standby_half(
    const Topology& topology, const Link& link, const MirrorPages& pages, LinkStatus& status
) {
    const std::string& standby = status.to == link.to.value ? link.or_to->value : link.to.value;
    const auto page = pages.find(std::string(topology.domain_of(standby)));
    // The replica link to the standby shows a mirror or a cluster that is down.
    if (page == pages.end() || !page->second) return;
    const json::object* entry = entry_of(*page->second, status.link, "producer", standby);
    std::string why = "its mirror does not run the link";
    if (entry != nullptr) {
        const auto verdict = link_health_named(text_of(*entry, "verdict"));
        if (verdict != LinkHealth::kBroken && verdict != LinkHealth::kStalled) return;
        why = text_of(*entry, "cause");
    }
    status.add(
        {FindingKind::kSecondTargetNotReady,
         standby,
         status.cause + (status.cause.empty() ? "" : "; ") + "it would not follow a failover to " +
             standby + ": " + why}
    );
}

// An address of a host's own is somebody else's here, unless this is that host.
bool is_reached(const MirrorProcess& mirror) {
    if (!mirror.host || !is_loopback(mirror.admin->host) || is_loopback(mirror.host->value))
        return true;
    std::array<char, HOST_NAME_MAX + 1> here{};
    gethostname(here.data(), HOST_NAME_MAX);
    const auto first_label = [](std::string_view name) { return name.substr(0, name.find('.')); };
    return first_label(mirror.host->value) == first_label(here.data());
}

// The key of a domain's mirror among the addresses. The first one has the number 1.
std::string mirror_key(const std::string& domain, int number) {
    return number == 1 ? domain : domain + "+" + std::to_string(number);
}

// The console keeps the pages of a domain's mirrors apart. The first one's is the fallback.
MirrorPages::const_iterator page_of_active_mirror(
    const MirrorPages& pages,
    const std::string& domain,
    std::string_view role,
    const LinkStatus& status
) {
    for (int number = 1; pages.contains(mirror_key(domain, number)); ++number) {
        const auto page = pages.find(mirror_key(domain, number));
        const json::object* const entry =
            page->second ? entry_of(*page->second, status.link, role, status.to) : nullptr;
        if (entry != nullptr && text_of(*entry, "verdict") != "STANDBY") return page;
    }
    return pages.find(domain);
}

// Each half is reported by the mirror that runs it actively, if there is one. A cluster is not lost
// while it responds to any mirror.
void merge_second_page(std::optional<json::value>& page, std::optional<json::value> second) {
    if (!page) page.swap(second);
    if (!second || !page || !page->is_object()) return;
    json::value* const links = page->get_object().if_contains("links");
    if (links == nullptr || !links->is_array()) return;
    for (json::value& value : links->get_array()) {
        const json::object* const own = value.if_object();
        if (own == nullptr) continue;
        const json::object* const other = entry_of(
            *second, text_of(*own, "link"), text_of(*own, "role"), text_of(*own, "target")
        );
        if (other == nullptr) continue;
        const std::string verdict = text_of(*own, "verdict");
        const std::string others = text_of(*other, "verdict");
        const bool other_leads = number_of(*other, "last_lag_records").has_value();
        if (verdict == "STANDBY" || (verdict == others && other_leads)) {
            value = *other;
        } else if (verdict.ends_with("_LOST") && (others == "OK" || others == "LAGGING")) {
            const std::string warning = "one of the mirrors reports: " + text_of(*own, "cause");
            json::value& warnings = (value = *other).get_object()["warnings"];
            (warnings.is_array() ? warnings.get_array() : warnings.emplace_array())
                .emplace_back(warning);
        }
    }
}

// Returns nothing if the mirror does not serve the page, and null if the page is not JSON.
Task<std::optional<json::value>> fetch_mirror_page(
    runtime::World& world, std::string address, std::string path, Instant deadline
) {
    constexpr std::size_t kLargestMirrorPage = 64U << 20U;
    const auto to = runtime::Endpoint::parse(address);
    if (!to) co_return std::nullopt;
    const auto page = co_await telemetry::http_get(world, *to, path, deadline, kLargestMirrorPage);
    if (!page || page->status != 200) co_return std::nullopt;
    boost::system::error_code broken;
    json::value document = json::parse(page->body, broken);
    co_return broken ? json::value() : std::move(document);
}

MirrorAddresses addresses_for(
    const Topology& topology, const std::vector<const Link*>& links, const MirrorAddresses& known
) {
    MirrorAddresses needed;
    for (const Link* link : links) {
        for (const std::string& cluster :
             {link->from.value, link->to.value, link->or_to.value_or(link->to).value}) {
            const auto found = known.find(std::string(topology.domain_of(cluster)));
            if (found != known.end()) needed.insert(*found);
        }
    }
    return needed;
}

}  // namespace

MirrorAddresses mirror_addresses(const Topology& topology) {
    MirrorAddresses addresses;
    for (const MirrorProcess& mirror : topology.mirrors) {
        if (mirror.admin && mirror.admin->port != 0 && is_reached(mirror)) {
            const std::string& domain = mirror.domain.value;
            int number = 1;
            while (addresses.contains(mirror_key(domain, number))) ++number;
            addresses[mirror_key(domain, number)] =
                reached_at(*mirror.admin, mirror.host).to_string();
        }
    }
    return addresses;
}

Task<std::optional<json::value>> ask_mirror(
    runtime::World& world, std::string address, Instant deadline
) {
    const Instant limit = std::min(deadline, world.now() + kMirrorPatience);
    return fetch_mirror_page(world, std::move(address), "/status", limit);
}

std::vector<std::string> addresses_in(const MirrorAddresses& known, std::string_view domain) {
    std::vector<std::string> addresses;
    for (int number = 1; known.contains(mirror_key(std::string(domain), number)); ++number)
        addresses.push_back(known.at(mirror_key(std::string(domain), number)));
    return addresses;
}

Task<std::optional<json::object>> ask_leading_mirror(
    runtime::World& world,
    std::vector<std::string> addresses,
    std::string link,
    std::string target,
    Instant deadline
) {
    const auto knowledge = [](const json::object& entry) {
        const json::value* const partitions = entry.if_contains("partitions");
        const bool has_list = partitions != nullptr && partitions->is_array();
        return std::pair(
            has_list ? partitions->get_array().size() : 0,
            number_of(entry, "source_heard_ms_ago").has_value()
        );
    };
    std::optional<json::object> leading;
    runtime::TaskGroup requests(world);
    for (const std::string& address : addresses)
        requests.spawn([&]() -> Task<void> {
            const auto page = co_await fetch_mirror_page(world, address, "/links", deadline);
            if (!page) co_return;
            const json::object* const entry = entry_of(*page, link, "producer", target);
            if (entry != nullptr && (!leading || knowledge(*entry) > knowledge(*leading)))
                leading = *entry;
        });
    co_await requests.join();
    co_return leading;
}

Task<MirrorPages> ask_mirrors(ClusterPool& pool, std::vector<const Link*> links, Instant deadline) {
    runtime::World& world = pool.world();
    MirrorPages pages;
    std::map<std::pair<std::string, int>, std::optional<json::value>> other_pages;
    runtime::TaskGroup questions(world);
    const MirrorAddresses needed = addresses_for(pool.topology(), links, pool.mirrors());
    for (const auto& [domain, first] : needed) {
        int number = 0;
        for (const std::string& address : addresses_in(pool.mirrors(), domain)) {
            auto* const page = ++number == 1 ? &pages[domain] : &other_pages[{domain, number}];
            if (pool.has_given_up_mirror(address)) continue;
            questions.spawn([&world, page, address, deadline]() -> Task<void> {
                *page = co_await ask_mirror(world, address, deadline);
            });
        }
    }
    co_await questions.join();
    for (auto& [of, page] : other_pages) merge_second_page(pages[of.first], std::move(page));
    co_return pages;
}

void add_mirror_word(
    const Topology& topology,
    const MirrorAddresses& addresses,
    const MirrorPages& pages,
    LinkStatus& status
) {
    const Link* link = topology.find_link(status.link);
    if (link == nullptr || status.rests) return;
    if (link->bandwidth > 0) status.bandwidth_limit = link->bandwidth;
    for (const bool is_source : {true, false}) {
        const std::string& site = is_source ? status.from : status.to;
        const std::string domain(topology.domain_of(is_source ? status.to : status.from));
        if (!pages.contains(domain) || !lacks_remote_site(topology, status, site)) continue;
        const char* const role = is_source ? "producer" : "consumer";
        const auto page = page_of_active_mirror(pages, domain, role, status);
        const json::object* const entry =
            page->second ? entry_of(*page->second, status.link, role, status.to) : nullptr;
        if (entry != nullptr && !judge_remote_site(topology, site, *entry, status)) return;
        judge_half(domain, addresses.at(domain), page->second, role, status);
        if (entry != nullptr) judge_start(*link, *entry, status);
        return judge_rpo(*link, status);
    }
    for (const auto& [cluster, role] :
         {std::pair{link->or_to ? status.to : link->to.value, "producer"},
          std::pair{link->from.value, "consumer"}}) {
        const std::string domain(topology.domain_of(cluster));
        const auto page = pages.find(domain);
        // Of a pair only one cluster's half is at work.
        const bool rests = link->or_from && role == std::string_view("consumer");
        if (page != pages.end() && page->second && status.state == LinkState::kAbsent &&
            role == std::string_view("producer"))
            add_registration_error(*page->second, status);
        if (page == pages.end() || rests || status.has(FindingKind::kPromoted)) continue;
        if (page->second && status.has(FindingKind::kNotRegistered)) continue;
        // The status that the target's mirror has stored covers a source that cannot be reached.
        if (!page->second && cluster == status.from && !status.lag_is_known &&
            is_remote_site(topology, cluster))
            continue;
        // One process may run both halves.
        if (status.has(FindingKind::kMirrorDown) && domain == topology.domain_of(status.to))
            continue;
        judge_half(domain, addresses.at(domain), page->second, role, status);
    }
    judge_rpo(*link, status);
    if (link->or_to && status.runs()) judge_standby_half(topology, *link, pages, status);
    const auto page = pages.find(std::string(topology.domain_of(status.to)));
    if (page == pages.end() || !page->second) return;
    if (const json::object* const entry =
            entry_of(*page->second, status.link, "producer", status.to))
        judge_start(*link, *entry, status);
}

namespace {

// A stored report in the form of an entry on the mirror's status page.
json::object entry_of_stored(const kafka::LinkReport& report) {
    json::object entry{
        {"verdict", report.verdict}, {"cause", report.cause}, {"cause_code", report.cause_code}
    };
    entry["warnings"] = json::array(report.warnings.begin(), report.warnings.end());
    entry["missing_topics"] =
        json::array(report.missing_topics.begin(), report.missing_topics.end());
    json::array& codes = entry["warning_codes"].emplace_array();
    for (const auto& [code, topic] : report.warning_codes)
        codes.push_back(json::object{{"code", code}, {"topic", topic}});
    return entry;
}

// Operations check the records themselves. A status command waits for a first report.
enum class MissingReport : std::uint8_t { kWarns, kIsAwaited };

Task<void> judge_stored_report(
    ClusterPool& pool,
    const MirrorAddresses& addresses,
    MissingReport missing,
    LinkStatus& status,
    Instant deadline
) {
    const std::string domain(pool.topology().domain_of(status.to));
    const bool is_stopped =
        status.verdict == LinkHealth::kBroken || status.verdict == LinkHealth::kPaused;
    const bool is_active = status.target_follows() && !status.bound.empty();
    if (addresses.contains(domain) || status.rests || !(status.runs() || is_stopped || is_active))
        co_return;
    // A link that has a fault does not wait for a first report.
    if (!status.runs()) deadline = std::min(deadline, pool.world().now() + 1s);
    client::ClusterClient& target = **pool.get(status.to);
    client::LinkNotebook notebook(target, status.link);
    const std::optional<kafka::LinkReport>& report = notebook.notes().report;
    const Instant last_try = std::min(deadline + -1s, pool.world().now() + kFirstReportWithin);
    Status read;
    do {
        read = co_await target.refresh({kafka::positions_topic_of(status.link)}, deadline);
        if (read && notebook.is_listed()) read = co_await notebook.read(deadline);
    } while (!report && !pool.has_given_up_any() && missing == MissingReport::kIsAwaited &&
             pool.world().now() < last_try && co_await target.pause(250ms));
    const std::string mirror = "the mirror of domain " + domain;
    if (!read || !report) {
        if (!status.runs()) co_return;
        std::string text =
            "only the records were checked, because no status of " + mirror + " can be read at " +
            status.to + (read ? "" : " (" + read.error().to_string() + ")") +
            "; start or upgrade that mirror, or give it an `admin` address in the topology file";
        // Mirrors of earlier versions store no status, and their operators need no ACL to read one.
        const bool may_be_earlier =
            read || read.error().code() == ErrorCode::kTopicAuthorizationFailed;
        if (may_be_earlier || missing == MissingReport::kWarns ||
            status.verdict != LinkHealth::kOk) {
            status.warnings.push_back(std::move(text));
        } else {
            status.add({FindingKind::kCheckFailed, status.to, std::move(text)});
        }
        co_return;
    }
    const std::int64_t age_ms = pool.world().wall().ms - report->at_ms;
    if (age_ms > 3 * kafka::LinkReport::kRepeatMs) {
        status.add(
            {FindingKind::kMirrorDown,
             status.to,
             mirror + " has not reported to " + status.to + " for " +
                 duration_text(std::chrono::milliseconds(age_ms)) +
                 "; check that it runs, and that its clock is right"}
        );
        co_return;
    }
    const json::object entry = entry_of_stored(*report);
    if (lacks_remote_site(pool.topology(), status, status.from)) {
        if (!judge_remote_site(pool.topology(), status.from, entry, status)) co_return;
        if (!status.runs()) co_return judge_entry(entry, "producer", status);
    }
    // A stored report is older than the finding that the link is stalled or unreachable.
    if (!status.runs() && !is_stopped) co_return;
    judge_entry(entry, "producer", status);
    if (const Link* const link = pool.topology().find_link(status.link))
        judge_start(*link, entry, status);
}

// Kafka omits the names that a client may not describe, and only its ACLs reveal that.
Task<void> warn_of_unseen_denials(
    ClusterPool& pool, const Link& link, LinkStatus& status, Instant deadline
) {
    const Cluster* const cluster = pool.topology().find_cluster(status.from);
    const auto source = pool.get(status.from);
    const auto has_glob = [](const auto& names) {
        return std::ranges::any_of(names.include, [](const Text& name) {
            return name.value.find_first_of("*?") != std::string::npos;
        });
    };
    if (status.verdict != LinkHealth::kOk || status.rests || !source ||
        cluster->kind != ClusterKind::kKafka || !(has_glob(link.topics) || has_glob(link.groups)))
        co_return;
    const auto acls =
        co_await client::read_acls(**source, identity::ResourceType::kCluster, deadline);
    if (!acls && acls.error().code() == ErrorCode::kClusterAuthorizationFailed)
        status.warnings.push_back(
            "it is unknown whether a DENY ACL hides matching topics or groups at " + status.from +
            "; grant the mirror Describe on the cluster, or list the names without globs"
        );
}

// A link's new leader knows that age only when it has read the first records.
bool lacks_age_of_lag(
    const Topology& topology, const MirrorPages& pages, const LinkStatus& status
) {
    const auto page = pages.find(std::string(topology.domain_of(status.to)));
    if (page == pages.end()) return false;  // link_status() has measured it
    const json::object* const entry =
        page->second ? entry_of(*page->second, status.link, "producer", status.to) : nullptr;
    return entry == nullptr || !number_of(*entry, "lag_ms") || entry->contains("lag_may_be_older");
}

Task<std::vector<LinkStatus>> gather_links_once(
    ClusterPool& pool, std::vector<const Link*> links, MissingReport missing, Instant deadline
) {
    std::set<std::string> clusters;
    for (const Link* link : links) clusters.insert({link->from.value, link->to.value});
    for (const Link* link : links)
        for (const auto& second : {link->or_from, link->or_to})
            if (second) clusters.insert(second->value);
    co_await pool.call(std::move(clusters), deadline);
    std::vector<LinkStatus> all(links.size());
    MirrorPages pages;
    runtime::TaskGroup questions(pool.world());
    questions.spawn([&]() -> Task<void> { pages = co_await ask_mirrors(pool, links, deadline); });
    for (std::size_t i = 0; i < links.size(); ++i) {
        questions.spawn([&, i]() -> Task<void> {
            const Instant limit = std::min(deadline, pool.world().now() + kLinkPatience);
            all[i] = co_await link_status(pool, *links[i], limit);
            co_await judge_stored_report(pool, pool.mirrors(), missing, all[i], limit);
        });
    }
    co_await questions.join();
    for (LinkStatus& one : all) add_mirror_word(pool.topology(), pool.mirrors(), pages, one);
    runtime::TaskGroup measurements(pool.world());
    for (std::size_t i = 0; i < links.size(); ++i) {
        if (all[i].verdict != LinkHealth::kOk || all[i].lag() == 0 ||
            !lacks_age_of_lag(pool.topology(), pages, all[i]))
            continue;
        measurements.spawn([&, i]() -> Task<void> {
            co_await measure_rpo(pool, *links[i], all[i], deadline);
            judge_rpo(*links[i], all[i]);
        });
    }
    co_await measurements.join();
    co_return all;
}

Task<std::vector<LinkStatus>> gather_links(
    ClusterPool& pool, std::vector<const Link*> links, MissingReport missing, Instant deadline
) {
    const Instant last_try =
        std::min(deadline + -kMirrorStartsWithin, pool.world().now() + kMirrorStartsWithin);
    auto all = co_await gather_links_once(pool, links, missing, deadline);
    while (std::ranges::count(all, LinkHealth::kStarting, &LinkStatus::verdict) > 0 &&
           pool.world().now() < last_try && !pool.has_given_up_any()) {
        co_await pool.world().sleep(250ms);
        all = co_await gather_links_once(pool, links, missing, deadline);
    }
    // A link that has waited for a lost cluster may have used up the deadline.
    const Instant limit = pool.world().now() + kLinkPatience;
    runtime::TaskGroup samples(pool.world());
    for (std::size_t i = 0; i < links.size(); ++i)
        samples.spawn([&, i] {
            return judge_copies(pool, *links[i], find_compacted_copy, all[i], limit);
        });
    co_await samples.join();
    co_return all;
}

}  // namespace

Task<void> add_stored_report(
    ClusterPool& pool, const MirrorAddresses& addresses, LinkStatus& status, Instant deadline
) {
    return judge_stored_report(pool, addresses, MissingReport::kIsAwaited, status, deadline);
}

Task<std::vector<LinkStatus>> ask_links(
    ClusterPool& pool, std::vector<const Link*> links, Instant deadline
) {
    return gather_links(pool, std::move(links), MissingReport::kWarns, deadline);
}

Task<std::vector<LinkStatus>> report_links(
    ClusterPool& pool, std::vector<const Link*> links, Instant deadline
) {
    auto all = co_await gather_links(pool, links, MissingReport::kIsAwaited, deadline);
    runtime::TaskGroup requests(pool.world());
    for (std::size_t i = 0; i < links.size(); ++i)
        requests.spawn([&, i]() -> Task<void> {
            co_await warn_of_unseen_denials(pool, *links[i], all[i], deadline);
            co_await warn_of_missed_records(
                pool, *links[i], all[i], pool.world().now() + kLinkPatience
            );
        });
    co_await requests.join();
    co_return all;
}

}  // namespace sealane::topology
