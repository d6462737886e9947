#include "topology/links/mirror_word.hpp"

#include "common/runtime/task_group.hpp"
#include "common/telemetry/http.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/judge/mirror_findings.hpp"
#include "topology/links/mirror_page.hpp"
#include "topology/links/side_reports.hpp"
#include "topology/links/surveyor.hpp"
#include "topology/links/take_survey.hpp"

#include <boost/json/parse.hpp>

#include <algorithm>
#include <array>
#include <climits>
#include <unistd.h>

namespace sealane::topology {
namespace {

using runtime::Task;
namespace json = boost::json;

constexpr ResponseTimeout kMirrorPatience{5s};

// An address of a host's own is somebody else's here, unless this is that host.
bool is_reached(const MirrorProcess& mirror) {
    if (!mirror.host || !is_loopback(mirror.admin->host) || is_loopback(mirror.host->value))
        return true;
    std::array<char, HOST_NAME_MAX + 1> here{};
    gethostname(here.data(), HOST_NAME_MAX);
    const auto first_label = [](std::string_view name) { return name.substr(0, name.find('.')); };
    return first_label(mirror.host->value) == first_label(here.data());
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
    for (int number = 1; known.contains(mirror_key(domain, number)); ++number)
        addresses.push_back(known.at(mirror_key(domain, number)));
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
    MirrorPages pages;
    for (const Link* link : links) {
        for (const std::string& cluster : clusters_of_link(*link)) {
            const std::string_view domain = pool.topology().domain_of(cluster);
            for (int number = 1; pool.mirrors().contains(mirror_key(domain, number)); ++number)
                pages.try_emplace(mirror_key(domain, number));
        }
    }
    runtime::TaskGroup requests(pool.world());
    for (auto& page : pages)
        requests.spawn([&]() -> Task<void> {
            page.second =
                co_await ask_mirror(pool.world(), pool.mirrors().at(page.first), deadline);
        });
    co_await requests.join();
    co_return pages;
}

void add_mirror_word(
    const Topology& topology,
    const MirrorAddresses& addresses,
    const MirrorPages& pages,
    LinkStatus& status
) {
    Survey survey;
    for (const auto& [key, page] : pages)
        survey.mirrors[key] = {addresses.at(key), sides_on_page(page, status.link)};
    Inquiry inquiry(topology, survey);
    if (const Link* const link = topology.find_link(status.link))
        judge_served_reports(inquiry, *link, status);
}

Task<std::vector<LinkStatus>> ask_links(
    ClusterPool& pool, std::vector<const Link*> links, Instant deadline
) {
    const StatusScope scope{.links = std::move(links)};
    co_return (co_await survey_and_judge(pool, scope, SurveyDepth::kMirrors, deadline)).links;
}

}  // namespace sealane::topology
