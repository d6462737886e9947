#include "topology/model/fleets.hpp"

#include "topology/model/text_codec.hpp"
#include "topology/model/topology.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using config::Node;
using config::NodeEntry;
using config::ObjectReader;

constexpr std::size_t kExpandedFleetBytesMax = 256U << 20U;

Node empty_node(Node::Kind kind, Mark mark) {
    Node node;
    node.kind = kind;
    node.mark = mark;
    return node;
}

std::size_t bytes_of_node(const Node& node) {
    std::size_t bytes = sizeof(NodeEntry) + node.scalar.size();
    for (const Node& item : node.items) bytes += bytes_of_node(item);
    for (const NodeEntry& entry : node.entries)
        bytes += entry.key.size() + bytes_of_node(entry.value);
    return bytes;
}

std::string with_site(std::string_view text, const std::string& site) {
    constexpr std::string_view kPlaceholder = "{site}";
    constexpr std::size_t kSiteNameCut = 65;  // a longer one is refused anyway
    std::string out;
    for (auto at = text.find(kPlaceholder); at != std::string_view::npos;
         at = text.find(kPlaceholder)) {
        out.append(text.substr(0, at)).append(site, 0, kSiteNameCut);
        text.remove_prefix(at + kPlaceholder.size());
    }
    return out.append(text);
}

void fill_in_site(Node& node, const std::string& site) {
    node.scalar = with_site(node.scalar, site);
    for (Node& item : node.items) fill_in_site(item, site);
    for (NodeEntry& entry : node.entries) {
        entry.key = with_site(entry.key, site);
        fill_in_site(entry.value, site);
    }
}

void append_to_list(Node& file, const std::string& key, Node item) {
    if (file.find(key) == nullptr) file.entries.push_back({key, item.mark, {}});
    Node& list = std::ranges::find(file.entries, key, &NodeEntry::key)->value;
    if (list.kind == Node::Kind::kNull) list = empty_node(Node::Kind::kSequence, item.mark);
    list.items.push_back(std::move(item));
}

// The lists that one site adds to the file. Its name fills the keys that the template leaves out.
Node entries_of_site(const ObjectReader& fleet, const Text& site) {
    Node lists = empty_node(Node::Kind::kMapping, site.mark);
    const auto add = [&](const char* list, const Node* pattern, const std::vector<std::string>& keys
                     ) {
        Node item = pattern == nullptr || pattern->kind == Node::Kind::kNull
                        ? empty_node(Node::Kind::kMapping, site.mark)
                        : *pattern;
        fill_in_site(item, site.value);
        Node name = empty_node(Node::Kind::kScalar, site.mark);
        name.scalar = site.value;
        name.quoted = true;
        for (const std::string& key : keys)
            if (item.find(key) == nullptr) item.entries.push_back({key, site.mark, name});
        append_to_list(lists, list, std::move(item));
    };
    add("domains", fleet.peek("domain"), {"name"});
    std::vector<std::string> cluster_keys{"name", "domain"};
    if (const Node* const datacenter = fleet.peek("datacenter")) {
        add("datacenters", datacenter, {"name"});
        cluster_keys.emplace_back("datacenter");
    }
    add("clusters", fleet.peek("cluster"), cluster_keys);
    for (const char* list : {"crossings", "links"})
        if (const Node* const patterns = fleet.peek(list))
            for (const Node& one : patterns->items)
                add(list, &one, {one.find("from") == nullptr ? "from" : "to"});
    if (const Node* const patterns = fleet.peek("mirrors"))
        for (const Node& one : patterns->items) add("mirrors", &one, {"domain"});
    return lists;
}

std::vector<Text> read_fleet_keys(ObjectReader& fleet) {
    const auto read_later = [](ObjectReader& inner) {
        inner.rest([](const NodeEntry&, const std::string&) {});
    };
    Text name;
    std::vector<Text> sites;
    fleet.optional("name", name);
    fleet.required("sites", sites);
    fleet.required_object("cluster", read_later);
    for (const char* key : {"domain", "datacenter"}) fleet.object(key, read_later);
    for (const char* key : {"crossings", "links", "mirrors"}) fleet.each(key, read_later);
    std::set<std::string_view> seen;
    for (const Text& site : sites)
        if (!seen.insert(site.value).second)
            fleet.problems().add(
                site.mark,
                fleet.path_of("sites"),
                "'" + site.value + "' is listed twice",
                "remove one"
            );
    return sites;
}

}  // namespace

Node expand_fleets(
    Node file, config::Problems& problems, const std::function<void(ObjectReader&)>& check
) {
    const auto found = std::ranges::find(file.entries, "fleets", &NodeEntry::key);
    if (found == file.entries.end()) return file;
    Node fleets = empty_node(Node::Kind::kMapping, file.mark);
    fleets.entries.push_back(std::move(*found));
    file.entries.erase(found);
    std::size_t bytes = 0;
    std::size_t site_count = 0;
    ObjectReader(fleets, problems).each("fleets", [&](ObjectReader& fleet) {
        const std::size_t earlier_problems = problems.size();
        const std::vector<Text> sites = read_fleet_keys(fleet);
        site_count += sites.size();
        if (site_count > kTopologyClustersMax)
            return fleet.wrong(
                "sites",
                "there are " + std::to_string(site_count) + ", and the limit is " +
                    std::to_string(kTopologyClustersMax),
                "split the topology into several files"
            );
        for (const Text& site : sites) {
            if (problems.size() > earlier_problems) return;
            Node lists = entries_of_site(fleet, site);
            bytes += bytes_of_node(lists);
            if (bytes > kExpandedFleetBytesMax)
                return fleet.wrong(
                    "sites", "the fleets are too large", "split the topology into several files"
                );
            ObjectReader reader(lists, problems, fleet.path());
            check(reader);
            if (problems.size() > earlier_problems) return;
            for (NodeEntry& list : lists.entries)
                for (Node& item : list.value.items) append_to_list(file, list.key, std::move(item));
        }
    });
    return file;
}

}  // namespace sealane::topology
