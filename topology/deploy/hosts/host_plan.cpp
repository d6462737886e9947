#include "topology/deploy/hosts/host_plan.hpp"

#include "common/identity/certificate_chain.hpp"
#include "common/identity/sha256.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/base/suggested_command.hpp"
#include "topology/base/text_format.hpp"
#include "topology/deploy/access/principal_names.hpp"
#include "topology/deploy/certificates/certificate_names.hpp"
#include "topology/deploy/hosts/host_access.hpp"
#include "topology/deploy/hosts/host_facts.hpp"
#include "topology/deploy/hosts/host_refusals.hpp"
#include "topology/model/hosts.hpp"
#include "topology/model/identity_files.hpp"
#include "topology/model/kubernetes.hpp"
#include "topology/model/load.hpp"
#include "topology/model/quorum.hpp"
#include "topology/plan/line_changes.hpp"
#include "topology/plan/render.hpp"

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include <algorithm>
#include <filesystem>
#include <map>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr ResponseTimeout kLookPatience{30s};

std::string_view name_of(ServiceAction action) {
    switch (action) {
        case ServiceAction::kNone:
            return "none";
        case ServiceAction::kStart:
            return "start";
        case ServiceAction::kReload:
            return "reload";
        case ServiceAction::kRestart:
            return "restart";
        case ServiceAction::kRemove:
            return "stop";
    }
    return "";
}

std::string process_text(const PlannedProcess& one, PlanDetail detail) {
    std::string text = one.name + " on " + one.process.host + "\n";
    if (one.trouble) return text + "  ? " + one.trouble->to_string() + "\n";
    if (one.is_retired) text += "  - " + one.wanted.front().path + "; its data and keys stay\n";
    if (const auto& unused = one.there.unused_broker)
        text += "  - the package's broker, which has no topics; its files " +
                (unused->is_in_the_way ? "move to " + unused->directory + ".unused-*\n"
                                       : "stay in " + unused->directory + "\n");
    for (const WantedFile* file : one.changed()) {
        const FileThere* before = one.file_there(*file);
        const bool is_brief = detail == PlanDetail::kSummary;
        if (is_brief && before == nullptr && !one.there.active) continue;
        text += (before != nullptr ? "  ~ " : "  + ") + file->path + "\n";
        if (is_brief || before == nullptr || file->is_key || one.there.unused_broker) continue;
        for (const std::string& line : line_changes(before->text, file->content))
            text += "      " + line + "\n";
    }
    if (one.there.unread)
        text += "  ! " + one.wanted.front().path + " has changed since the process started\n";
    if (one.action() == ServiceAction::kNone) return text;
    const bool is_empty = !one.process.cluster.empty() && !one.is_retired && !one.has_data();
    return text + "  then " + std::string(name_of(one.action())) + " " + one.process.unit +
           (is_empty ? ", with an empty data directory\n" : "\n");
}

// Returns the pairs that a broker serves before and after its change, and for which `differs`
// holds.
std::set<std::string> pairs_with_other(
    const Topology& topology, const std::vector<PlannedProcess>& all, auto differs
) {
    std::set<std::string> pairs;
    for (const PlannedProcess& one : all) {
        if (topology.pairs.empty() || one.process.cluster.empty()) continue;
        const auto before = one.configured.pair_listeners();
        for (const auto& [pair, after] : one.rendered.pair_listeners())
            if (before.contains(pair) && differs(one, before.at(pair), after)) pairs.insert(pair);
    }
    return pairs;
}

// The package, or a file that was distributed by hand, may have configured the host since.
bool is_configured_by(const Topology& topology, const PlannedProcess& one) {
    const ProcessFile& file = one.configured;
    if (file.heading()) return file.heading()->topology == topology.name.value;
    return file.could_be_of(one.name);
}

void add_idle_mirrors(const Topology& topology, std::vector<PlannedProcess>& all) {
    const std::vector<std::string> needed = mirror_domains(topology);
    for (const Domain& domain : topology.domains) {
        const std::string& name = domain.name.value;
        if (std::ranges::count(needed, name) > 0) continue;
        auto mirrors = topology.mirrors_of(name);
        std::vector<MirrorProcess> former;
        for (const Cluster& cluster : topology.clusters)
            if (mirrors.empty() && former.empty() && cluster.domain.value == name &&
                kubernetes_of(topology, cluster) == nullptr)
                former = default_mirrors(cluster);
        for (const MirrorProcess& mirror : former) mirrors.push_back(&mirror);
        for (std::size_t i = 0; i < mirrors.size(); ++i) {
            const auto& host = mirrors[i]->host;
            if (!host || kubernetes_of_mirror(topology, *mirrors[i]) != nullptr) continue;
            all.push_back(
                retired_process(mirror_name(name, i), {host->value, "sealane-mirror@" + name, ""})
            );
        }
    }
}

// Certificate files are readable by all, and those of CAs go to other domains too.
Status check_certificates_hold_no_key(const HostFolder& folder) {
    for (const CopiedFile& file : folder.keys)
        for (const std::string& source : file.from)
            if (file.to.ends_with(".crt") &&
                read_text_file(source).value_or("").contains("PRIVATE KEY"))
                return fail(
                    ErrorCode::kBadConfig,
                    source + " is copied to hosts as a public file; remove its private key"
                );
    return {};
}

// Brokers know mirrors and each other by the exact subject, unless mapping rules change it.
Status check_role_subjects(const Topology& topology, const Cluster& cluster) {
    const Domain* const domain = topology.find_domain(cluster.domain.value);
    const auto maps_subjects = [](const BrokerOption& option) {
        return option.key == "ssl.principal.mapping.rules";
    };
    if (domain == nullptr || cluster.brokers.empty() || !cluster.has_tls_listener() ||
        std::ranges::any_of(cluster.options, maps_subjects))
        return {};
    std::vector<IdentityFiles> roles;
    if (std::ranges::count(mirror_domains(topology), domain->name.value) > 0)
        roles.push_back(mirror_identity(*domain));
    for (const Broker& broker : cluster.brokers)
        if (cluster.brokers.size() > 1 &&
            std::ranges::count(
                broker_principals(topology, cluster), broker_identity(*domain, broker).principal
            ) > 0)
            roles.push_back(broker_identity(*domain, broker));
    for (const IdentityFiles& role : roles) {
        const auto chain = certificates_of_file(role.certificate);
        if (!chain || chain->front().principal() == role.principal ||
            std::ranges::count(domain->admins, chain->front().principal()) > 0)
            continue;
        return fail(
            ErrorCode::kBadConfig,
            role.certificate + " names " + chain->front().principal() + ", but the brokers of " +
                cluster.name.value + " expect " + role.principal +
                "; issue it with that subject: " +
                SuggestedCommand{"domain issue", {domain->name.value, role.common_name}}.text()
        );
    }
    return {};
}

// A broker reads its keytab at each login, so another file would lock out its clients at once.
Status check_shipped_keytab(const CopiedFile& file, std::string_view content) {
    constexpr std::string_view kFormat = "\5\2";
    if (content.starts_with(kFormat) && content != kFormat) return {};
    return fail(
        ErrorCode::kBadConfig,
        file.from.front() + " is not a keytab, or has no key; export one with kadmin's ktadd"
    );
}

// A process with a certificate that its peers refuse would drop out of its cluster or link.
Status check_shipped_chains(const Topology& topology, const HostFolder& folder) {
    for (const CopiedFile& file : folder.keys) {
        const std::filesystem::path path = file.to;
        const std::string key_path = std::filesystem::path(path).replace_extension(".key");
        const auto key = std::ranges::find(folder.keys, key_path, &CopiedFile::to);
        const Domain* const domain = topology.find_domain(path.parent_path().filename().string());
        if (path.extension() != ".crt" || key == folder.keys.end() || domain == nullptr) continue;
        if (path.stem() == "ca") continue;
        // Apache Kafka may trust another CA for its clients than the one that signed its brokers.
        const bool is_for_kafka =
            file.from.front() == mirror_identity(*domain).certificate &&
            std::ranges::any_of(topology.clusters, [domain](const Cluster& cluster) {
                return cluster.domain.value == domain->name.value &&
                       cluster.kind == ClusterKind::kKafka;
            });
        if (is_for_kafka) continue;
        const std::string ca = client_identity(*domain).ca;
        const auto certificate = read_copied(file);
        const auto secret = read_copied(*key);
        const auto trusted = read_text_file(ca);
        if (!certificate || !secret || !trusted) continue;
        if (const Status good = identity::check_chain(
                {.certificate_pem = *certificate, .key_pem = *secret}, *trusted
            );
            !good)
            return fail(
                ErrorCode::kBadConfig,
                file.from.front() + " would be refused by those who trust " + ca + ": " +
                    good.error().detail() + "; issue new certificates with: " +
                    SuggestedCommand{"domain issue", {domain->name.value}}.text()
            );
    }
    return {};
}

}  // namespace

Status check_identities(const Topology& topology, const std::vector<HostFolder>& folders) {
    for (const HostFolder& folder : folders) SEALANE_CHECK(check_certificates_hold_no_key(folder));
    SEALANE_CHECK(check_principal_names(topology));
    SEALANE_CHECK(check_separate_authorities(topology));
    for (const Domain& domain : topology.domains)
        if (!domain.chain_file.empty()) SEALANE_CHECK(check_authority_chain(domain));
    for (const HostFolder& folder : folders) SEALANE_CHECK(check_shipped_chains(topology, folder));
    for (const Cluster& cluster : topology.clusters)
        SEALANE_CHECK(check_role_subjects(topology, cluster));
    return check_certificate_names(topology);
}

PlannedProcess retired_process(std::string name, HostProcess process) {
    const std::string domain = process.unit.substr(process.unit.find('@') + 1);
    const std::string path = process.cluster.empty() ? "mirror/" + domain + ".yaml" : "broker.yaml";
    return {std::move(name), std::move(process), {{path, ""}}, {}, {}, true};
}

Result<std::string> read_copied(const CopiedFile& file) {
    std::string text;
    for (const std::string& one : file.from) {
        SEALANE_TRY(const std::string part, read_text_file(one));
        if (!text.empty() && !text.ends_with('\n')) text += '\n';
        text += part;
    }
    return text;
}

void PlannedProcess::see(ServiceState state) {
    const std::string before(configuration_there());
    there = std::move(state);
    if (configuration_there() != before) configured = ProcessFile(configuration_there());
}

void PlannedProcess::want(std::vector<WantedFile> files) {
    wanted = std::move(files);
    rendered = ProcessFile(wanted.front().content);
}

void PlannedProcess::keep_configuration() {
    wanted.front().content = configuration_there();
    rendered = configured;
}

const FileThere* PlannedProcess::file_there(const WantedFile& file) const {
    const auto found = there.files.find(file.path);
    return found == there.files.end() ? nullptr : &found->second;
}

std::string_view PlannedProcess::configuration_there() const {
    const FileThere* const file = file_there(wanted.front());
    return file == nullptr ? std::string_view() : file->text;
}

std::vector<const WantedFile*> PlannedProcess::changed() const {
    std::vector<const WantedFile*> files;
    if (is_retired) return files;
    for (const WantedFile& file : wanted) {
        const FileThere* before = file_there(file);
        if (before == nullptr || before->is_exposed ||
            before->digest != identity::sha256_hex(file.content))
            files.push_back(&file);
    }
    return files;
}

bool PlannedProcess::has_data() const {
    return std::ranges::any_of(there.files, [](const auto& file) {
        return file.first.ends_with("/meta.properties");
    });
}

ServiceAction PlannedProcess::action() const {
    if (is_retired) return ServiceAction::kRemove;
    if (!there.active) return ServiceAction::kStart;
    if (there.unread) return ServiceAction::kRestart;
    const auto files = changed();
    // A broker reads its tier's keys only at the start.
    if (std::ranges::count(files, rendered.value("sealane.tier.key.file"), &WantedFile::path) > 0)
        return ServiceAction::kRestart;
    if (std::ranges::all_of(files, &WantedFile::is_key)) return ServiceAction::kNone;
    const FileChange change = configured.change_to(rendered);
    // Only the heading changes. Without its report, a broker would later seem older than its file.
    if (change == FileChange::kNone && reports_configuration) return ServiceAction::kNone;
    if (!process.cluster.empty()) return ServiceAction::kRestart;
    return change == FileChange::kRestart ? ServiceAction::kRestart : ServiceAction::kReload;
}

Result<std::vector<PlannedProcess>> wanted_processes(const Topology& topology) {
    SEALANE_TRY(
        const auto folders,
        host_folders(
            topology, {.base_dir = {}, .names_peer_authorities = has_anonymous_authority(topology)}
        )
    );
    SEALANE_TRY(const auto processes, host_processes(topology));
    SEALANE_ASSERT(folders.size() == processes.size());
    std::vector<PlannedProcess> all;
    for (std::size_t i = 0; i < folders.size(); ++i) {
        const HostFolder& folder = folders[i];
        if (folder.in_pod) continue;
        PlannedProcess& one = all.emplace_back();
        one.name = folder.name;
        one.data_dir = folder.data_dir;
        one.process = processes[i];
        one.want({{folder.configuration.name, folder.configuration.content}});
        for (const CopiedFile& key : folder.keys) {
            auto content = read_copied(key);
            const bool is_issued = key.to.ends_with(".crt") || key.to.ends_with(".key");
            if (!content &&
                std::filesystem::path(key.to).filename().string().starts_with("store-") &&
                key.to.ends_with(".key"))
                return fail(
                    ErrorCode::kNotFound,
                    content.error().detail() + "; create a new store's key with: " +
                        SuggestedCommand{"backup init", {"STORE"}}.text()
                );
            if (!content && !is_issued) return fail(content.error().in(folder.name));
            if (!content) {
                // A pair listener's keys are of the clients' domain, in pki/DOMAIN/ like all
                // others.
                const std::string domain = std::filesystem::path(key.to).parent_path().filename();
                return fail(
                    ErrorCode::kNotFound,
                    content.error().detail() +
                        "; copy the keys of a running deployment here, or create new ones with: " +
                        SuggestedCommand{"domain issue", {domain}}.text()
                );
            }
            if (key.to.ends_with(".keytab")) SEALANE_CHECK(check_shipped_keytab(key, *content));
            one.wanted.push_back({key.to, *std::move(content), true, key.secret});
        }
    }
    SEALANE_CHECK(check_identities(topology, folders));
    add_idle_mirrors(topology, all);
    return all;
}

Task<void> look_at_hosts(
    OperationContext context,
    const Topology& topology,
    std::vector<PlannedProcess>& all,
    ProgressSink& progress
) {
    std::map<std::string, Error> silent;
    for (PlannedProcess& one : all) {
        if (one.trouble) continue;
        const std::string& host = one.process.host;
        if (const auto known = silent.find(host); known != silent.end()) {
            one.trouble = known->second;
            continue;
        }
        progress.update("checking " + host);
        const auto look = [&](std::vector<std::string> others) -> Task<Result<ServiceState>> {
            SEALANE_CO_TRY(
                const auto answer,
                co_await run_on_host(
                    context,
                    topology.reach,
                    host,
                    look_script(one.process.unit, one.wanted, others, packaged_directory(one)),
                    context.world.now() + kLookPatience
                )
            );
            co_return parse_look(answer);
        };
        const std::vector<std::string> evidence = files_to_compare(one);
        auto state = co_await look(evidence);
        // The host's configuration may name further files.
        if (state) one.see(*state);
        if (auto more = files_to_compare(one); more != evidence || !packaged_directory(one).empty())
            state = co_await look(std::move(more));
        if (!state) {
            one.trouble = silent.emplace(host, state.error()).first->second;
        } else if (!state->installed && !one.is_retired) {
            one.trouble = Error(ErrorCode::kNotFound, "sealane is not installed there");
        } else {
            one.see(*std::move(state));
            plan_takeover(one);
            keep_equivalent_file(one);
        }
    }
    std::erase_if(all, [&topology](const PlannedProcess& one) {
        return one.is_retired && !one.trouble && !is_configured_by(topology, one);
    });
    progress.done("checked " + std::to_string(all.size()) + " processes");
}

std::set<std::string> dropped_links(
    const Topology& topology, const std::vector<PlannedProcess>& all
) {
    std::set<std::string> links;
    for (const PlannedProcess& one : all)
        if (one.process.cluster.empty()) links.merge(one.configured.links());
    std::erase_if(links, [&](const std::string& link) {
        return topology.find_link(link) != nullptr;
    });
    return links;
}

bool is_deployed(const Pair& pair, const std::vector<PlannedProcess>& all) {
    return std::ranges::any_of(all, [&pair](const PlannedProcess& one) {
        return !one.process.cluster.empty() &&
               one.configured.pair_listeners().contains(pair.name.value);
    });
}

std::set<std::string> renumbered_pairs(
    const Topology& topology, const std::vector<PlannedProcess>& all
) {
    return pairs_with_other(topology, all, [](const auto&, const auto& before, const auto& after) {
        return before.cluster_id != after.cluster_id ||
               before.node_id_offset != after.node_id_offset;
    });
}

std::set<std::string> readdressed_pairs(
    const Topology& topology, const std::vector<PlannedProcess>& all
) {
    return pairs_with_other(topology, all, [](const auto&, const auto& before, const auto& after) {
        return before.address != after.address || before.advertised != after.advertised;
    });
}

std::set<std::string> reordered_pairs(
    const Topology& topology, const std::vector<PlannedProcess>& all
) {
    return pairs_with_other(
        topology,
        all,
        [](const auto& one, const auto& before, const auto& after) {
            return one.there.active && before.node_id_offset != after.node_id_offset;
        }
    );
}

std::string plan_text(const std::vector<PlannedProcess>& all, PlanDetail detail) {
    std::string text;
    std::size_t work = 0;
    std::size_t unknown = 0;
    for (const PlannedProcess& one : all) {
        if (one.trouble ? one.is_retired : !one.has_work()) continue;
        text += process_text(one, detail) + "\n";
        ++(one.trouble ? unknown : work);
    }
    text += std::to_string(work) + " of " + std::to_string(all.size()) + " processes to change";
    if (unknown > 0) text += ", " + std::to_string(unknown) + " unknown";
    return text + "\n";
}

boost::json::array plan_json(const std::vector<PlannedProcess>& all) {
    boost::json::array processes;
    for (const PlannedProcess& one : all) {
        boost::json::object row{
            {"process", one.name}, {"host", one.process.host}, {"unit", one.process.unit}
        };
        if (one.trouble) {
            row["error"] = one.trouble->to_string();
        } else {
            boost::json::array files;
            for (const WantedFile* file : one.changed())
                files.push_back(boost::json::object{
                    {"path", file->path},
                    {"change", one.file_there(*file) != nullptr ? "update" : "create"}
                });
            row["files"] = std::move(files);
            row["unread"] = one.there.unread;
            row["action"] = name_of(one.action());
        }
        processes.push_back(std::move(row));
    }
    return processes;
}

}  // namespace sealane::topology
