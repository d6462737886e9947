#include "topology/deploy/hosts/running_configuration.hpp"

#include "common/base/printable.hpp"
#include "common/base/text.hpp"
#include "common/runtime/at_once.hpp"
#include "common/telemetry/configuration_digest.hpp"
#include "common/telemetry/http.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/base/suggested_command.hpp"
#include "topology/deploy/certificates/certificate_names.hpp"
#include "topology/model/identity_files.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;
using telemetry::ConfigurationDigest;
using ConfigurationReports = std::map<std::string, Result<ConfigurationDigest>>;  // by process

constexpr ResponseTimeout kConfigurationTimeout{3s};
constexpr std::size_t kConfigurationsAtOnce = 64;
constexpr std::size_t kConfigurationPageBytesMax = 1U << 20U;

// Returns the admin addresses that this machine can reach, by process.
std::map<std::string, HostPort> admin_addresses_of(const Topology& topology) {
    std::map<std::string, HostPort> addresses;
    const auto add = [&addresses](const std::string& name, const auto& process) {
        if (!process.admin || process.admin->port == 0 || !process.host) return;
        if (is_loopback(process.admin->host) && !is_loopback(process.host->value)) return;
        addresses.emplace(name, reached_at(*process.admin, process.host));
    };
    for (const Cluster& cluster : topology.clusters)
        for (const Broker& broker : cluster.brokers)
            add(concat(cluster.name.value, "-", broker.id), broker);
    for (const std::string& domain : mirror_domains(topology)) {
        std::size_t index = 0;
        for (const MirrorProcess* mirror : topology.mirrors_of(domain))
            add(mirror_name(domain, index++), *mirror);
    }
    return addresses;
}

Task<Result<ConfigurationDigest>> fetch_configuration(runtime::World& world, std::string address) {
    SEALANE_CO_TRY(const runtime::Endpoint endpoint, runtime::Endpoint::parse(address));
    const auto page = co_await telemetry::http_get(
        world,
        endpoint,
        telemetry::kConfigurationPage,
        world.now() + kConfigurationTimeout,
        kConfigurationPageBytesMax
    );
    if (!page)
        co_return fail(
            page.error().code(),
            concat("it does not respond at ", address, " (", page.error().to_string(), ")")
        );
    if (page->status == 404)
        co_return fail(ErrorCode::kUnsupportedVersion, "its version does not report it");
    if (page->status != 200)
        co_return fail(
            ErrorCode::kMalformed, concat(address, " responds with HTTP status ", page->status)
        );
    SEALANE_CO_TRY(ConfigurationDigest digest, telemetry::parse_configuration_page(page->body));
    if (digest.keys.empty()) co_return fail(ErrorCode::kUnsupported, "it has no YAML file");
    co_return digest;
}

Task<ConfigurationReports> fetch_configurations(
    runtime::World& world, const Topology& topology, std::vector<std::string> processes
) {
    const std::map<std::string, HostPort> addresses = admin_addresses_of(topology);
    ConfigurationReports reports;
    const auto fetch = [&](std::string name) -> Task<void> {
        Result<ConfigurationDigest> report =
            fail(ErrorCode::kNotFound, "it has no `admin` address that other hosts can reach");
        if (addresses.contains(name))
            report = co_await fetch_configuration(world, addresses.at(name).to_string());
        reports.emplace(name, std::move(report));
    };
    co_await runtime::for_each_at_once<std::string>(
        world, std::move(processes), fetch, kConfigurationsAtOnce
    );
    co_return reports;
}

std::set<std::string> keys_with_other_digests(
    const ConfigurationDigest& running, const config::Node& file
) {
    std::vector<std::pair<std::string, std::string>> unmatched;
    std::ranges::set_symmetric_difference(
        running.keys, telemetry::digest_of_configuration(file).keys, std::back_inserter(unmatched)
    );
    std::set<std::string> keys;
    for (const auto& [key, digest] : unmatched) keys.insert(key);
    return keys;
}

// With `ipv6`, the chart changes the addresses on which a pod listens.
config::Node bound_to_ipv6(config::Node node) {
    constexpr std::string_view kAnyIpv4 = "0.0.0.0:";
    if (node.scalar.starts_with(kAnyIpv4)) node.scalar.replace(0, kAnyIpv4.size(), "[::]:");
    for (config::Node& item : node.items) item = bound_to_ipv6(std::move(item));
    for (config::NodeEntry& entry : node.entries)
        entry.value = bound_to_ipv6(std::move(entry.value));
    return node;
}

// Whether a mirror's file names the CAs of its peers depends on all CA files.
bool lacks_an_authority(const Topology& topology) {
    return std::ranges::any_of(topology.domains, [](const Domain& domain) {
        return !certificates_of_file(client_identity(domain).ca);
    });
}

std::vector<std::string> outdated_keys(
    const HostFolder& folder, const config::Node& file, const ConfigurationDigest& running
) {
    const std::set<std::string> in_ipv6 = keys_with_other_digests(running, bound_to_ipv6(file));
    std::vector<std::string> keys;
    for (const std::string& key : keys_with_other_digests(running, file))
        if (config::change_of_key(key) != FileChange::kAccessPolicy &&
            (!folder.in_pod || in_ipv6.contains(key)))
            keys.push_back(printable(key));
    return keys;
}

Difference outdated_process(const HostFolder& folder, const std::vector<std::string>& keys) {
    std::string list;
    for (const std::string& key : keys) list += (list.empty() ? "" : ", ") + key;
    return {
        concat(folder.name, " runs with a configuration that differs from the file in: ", list),
        folder.in_pod
            ? concat(
                  "run `",
                  SuggestedCommand{"topology render", {}, {{"to", "releases"}}}.text(),
                  "`, and upgrade its Helm release; if that restarts nothing, delete the pod"
              )
            : SuggestedCommand{"topology apply"}.text()
    };
}

// A restart helps only if a changed key needs one. Otherwise the mirror might not start again.
void judge_refused_file(PlannedProcess& mirror, const std::set<std::string>& changed_keys) {
    mirror.there.unread =
        std::ranges::count(changed_keys, FileChange::kRestart, config::change_of_key) > 0;
    if (!mirror.there.unread && !changed_keys.empty())
        mirror.trouble = Error(
            ErrorCode::kBadConfig,
            "it has refused its file, and runs with the earlier one; see journalctl -u " +
                mirror.process.unit
        );
}

}  // namespace

Task<ComparedConfigurations> compare_configurations(
    runtime::World& world,
    const Topology& topology,
    std::function<bool(const HostFolder&)> is_compared
) {
    ComparedConfigurations compared;
    auto folders = host_folders(
        topology, {.base_dir = {}, .names_peer_authorities = has_anonymous_authority(topology)}
    );
    if (!folders) {
        compared.unknown.push_back("the configuration of processes: " + folders.error().detail());
        co_return compared;
    }
    std::erase_if(*folders, std::not_fn(is_compared));
    std::vector<std::string> names;
    for (const HostFolder& folder : *folders) names.push_back(folder.name);
    const ConfigurationReports reports =
        co_await fetch_configurations(world, topology, std::move(names));
    for (const HostFolder& folder : *folders) {
        const Result<ConfigurationDigest>& report = reports.at(folder.name);
        if (!report) {
            compared.unknown.push_back(concat(
                "the configuration of ",
                folder.name,
                folder.in_pod ? ", which runs on Kubernetes: " : ": ",
                report.error().detail()
            ));
            continue;
        }
        const ProcessFile file(folder.configuration.content);
        std::vector<std::string> keys = outdated_keys(folder, file.root(), *report);
        if (std::ranges::count(keys, "peers") > 0 && lacks_an_authority(topology)) {
            std::erase(keys, "peers");
            compared.unknown.push_back(
                concat("the peers of ", folder.name, ": this machine lacks a domain's ca.crt")
            );
        }
        if (!keys.empty()) compared.found.push_back(outdated_process(folder, keys));
        if (report->omits_secrets)
            compared.warnings.push_back(concat(
                "the passwords and URL parameters in the configuration of ",
                folder.name,
                " are not compared"
            ));
    }
    co_return compared;
}

Task<void> find_unread_files(
    runtime::World& world, const Topology& topology, std::vector<PlannedProcess>& all
) {
    const auto is_running = [](const PlannedProcess& one) {
        return !one.is_retired && !one.trouble && one.there.active;
    };
    std::vector<std::string> names;
    for (const PlannedProcess& one : all)
        if (is_running(one)) names.push_back(one.name);
    const ConfigurationReports reports =
        co_await fetch_configurations(world, topology, std::move(names));
    for (PlannedProcess& one : all) {
        if (!is_running(one) || !reports.at(one.name)) continue;
        const ConfigurationDigest& running = *reports.at(one.name);
        const std::set<std::string> keys = keys_with_other_digests(running, one.configured.root());
        // Another process may listen at an address that the file has just changed.
        if (keys.contains("admin.address") || keys.contains("node.id") || keys.contains("domain"))
            continue;
        if (one.process.cluster.empty()) {
            // A mirror that has not refused its file is about to reload it.
            if (running.has_refused_file && !one.has_work()) judge_refused_file(one, keys);
        } else if (!keys.empty() || !running.omits_secrets) {
            one.there.unread = !keys.empty();
            one.reports_configuration = true;
        }
    }
}

}  // namespace sealane::topology
