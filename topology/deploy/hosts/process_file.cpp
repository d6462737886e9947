#include "topology/deploy/hosts/process_file.hpp"

#include "common/base/mutants.hpp"
#include "common/base/text.hpp"
#include "common/config/object_reader.hpp"
#include "common/config/record_rules.hpp"
#include "common/config/yaml.hpp"

#include <algorithm>
#include <span>

namespace sealane::topology {
namespace {

using config::Node;

bool has_same_values(const Node* one, const Node* other) {
    if (one == nullptr || other == nullptr) return one == other;
    if (SEALANE_MUTANT("key-order-restarts") &&
        !std::ranges::equal(
            one->entries, other->entries, {}, &config::NodeEntry::key, &config::NodeEntry::key
        ))
        return false;
    const auto is_same_item = [](const Node& a, const Node& b) { return has_same_values(&a, &b); };
    const auto is_in_other = [other](const config::NodeEntry& entry) {
        return has_same_values(&entry.value, other->find(entry.key));
    };
    return one->kind == other->kind && one->scalar == other->scalar &&
           one->entries.size() == other->entries.size() &&
           std::ranges::equal(one->items, other->items, is_same_item) &&
           std::ranges::all_of(one->entries, is_in_other);
}

std::string text_under(const Node& mapping, std::string_view key) {
    return node_under(mapping, key).scalar;
}

std::span<const Node> items_under(const Node& mapping, std::string_view key) {
    return node_under(mapping, key).items;
}

bool has_table_rules(const Node& root) {
    return std::ranges::any_of(items_under(root, "halves"), [](const Node& half) {
        config::Problems ignored("");
        config::ObjectReader reader(half, ignored);
        return config::needs_table_rules(config::read_record_rules(reader, '.'));
    });
}

// Reads "# Cluster east, broker 1. Rendered from topology shop.", or the same line of a mirror.
std::optional<FileHeading> parse_heading(std::string_view text) {
    constexpr std::string_view kCluster = "# Cluster ";
    constexpr std::string_view kBroker = ", broker ";
    constexpr std::string_view kTopology = ". Rendered from topology ";
    const std::string_view line = text.substr(0, text.find_first_of("\r\n"));
    const std::size_t end = line.find(kTopology);
    if (!line.starts_with("# ") || end == std::string_view::npos || !line.ends_with('.'))
        return std::nullopt;
    FileHeading heading{std::string(line.substr(end + kTopology.size())), ""};
    heading.topology.pop_back();
    const std::string_view process = line.substr(0, end);
    if (const std::size_t id = process.find(kBroker);
        process.starts_with(kCluster) && id != std::string_view::npos && id >= kCluster.size())
        heading.broker = concat(
            process.substr(kCluster.size(), id - kCluster.size()),
            "-",
            process.substr(id + kBroker.size())
        );
    return heading;
}

}  // namespace

const Node& node_under(const Node& mapping, std::string_view key) {
    static const Node kAbsent;
    const Node* const value = mapping.find(key);
    return value == nullptr ? kAbsent : *value;
}

ProcessFile::ProcessFile(std::string_view text) : heading_(parse_heading(text)) {
    config::Problems problems("");
    root_ = config::parse_yaml(text, problems);
    is_valid_ = problems.empty() && root_.kind == Node::Kind::kMapping;
}

std::string ProcessFile::value(std::string_view key) const {
    return text_under(root_, key);
}

std::span<const Node> ProcessFile::items(std::string_view key) const {
    return items_under(root_, key);
}

FileChange ProcessFile::change_to(const ProcessFile& next) const {
    // On a reload, a mirror before version 0.4.0 would refuse record rules and continue without.
    if (!is_valid_ || !next.is_valid_ || applies_record_rules() != next.applies_record_rules())
        return FileChange::kRestart;
    // Version 0.4.0 would likewise continue with its earlier rules.
    if (!has_table_rules(root_) && has_table_rules(next.root_)) return FileChange::kRestart;
    FileChange change = FileChange::kNone;
    for (const Node* root : {&root_, &next.root_})
        for (const config::NodeEntry& entry : root->entries)
            if (!has_same_values(root_.find(entry.key), next.root_.find(entry.key)))
                change = std::max(change, config::change_of_key(entry.key));
    return change;
}

std::map<std::string, PairListenerValues> ProcessFile::pair_listeners() const {
    std::map<std::string, PairListenerValues> all;
    for (const Node& listener : items_under(root_, "listeners"))
        if (const Node* const pair = listener.find("pair"))
            all[text_under(*pair, "name")] = {
                text_under(*pair, "cluster.id"),
                text_under(*pair, "node.id.offset"),
                text_under(listener, "address"),
                text_under(listener, "advertised")
            };
    return all;
}

std::set<std::string> ProcessFile::links() const {
    std::set<std::string> names;
    for (const char* const key : {"halves", "backups"})
        for (const Node& item : items_under(root_, key)) names.insert(text_under(item, "link"));
    return names;
}

std::map<std::string, LinkTerms> ProcessFile::link_terms() const {
    std::map<std::string, LinkTerms> all;
    for (const Node& half : items("halves")) {
        LinkTerms& terms = all[text_under(half, "link")];
        terms.is_witness |= text_under(half, "role") == "witness";
        for (const config::KeyChange& rule : config::kKeyChanges)
            if (!rule.joint_key.empty() && half.find(rule.joint_key) != nullptr)
                terms.values.push_back(concat(rule.joint_key, text_under(half, rule.joint_key)));
    }
    return all;
}

bool ProcessFile::could_be_of(std::string_view process) const {
    if (root_.find("node.id") == nullptr) return root_.find("clusters") != nullptr;
    return root_.find("mirror.principals") != nullptr &&
           process.ends_with("-" + text_under(root_, "node.id"));
}

bool ProcessFile::applies_record_rules() const {
    return std::ranges::any_of(items_under(root_, "halves"), [](const Node& half) {
        return text_under(half, "role") == "consumer" && half.find("records") != nullptr;
    });
}

}  // namespace sealane::topology
