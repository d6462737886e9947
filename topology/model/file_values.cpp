#include "topology/model/file_values.hpp"

#include "common/base/text.hpp"
#include "common/config/hidden_values.hpp"
#include "common/config/yaml.hpp"

#include <algorithm>
#include <array>
#include <set>

namespace sealane::topology {
namespace {

using config::Node;
using config::NodeEntry;

using config::kHiddenValue;
using config::may_hold_secret;
using config::without_url_credentials;

bool is_ordered_list(std::string_view key) {
    constexpr std::array<std::string_view, 9> kOrdered{
        "hosts", "clusters", "links", "ports", "from", "to", "data_dir", "records", "rename"
    };
    return std::ranges::count(kOrdered, key) > 0;
}

std::string one_line_text(const Node& node) {
    if (node.kind == Node::Kind::kScalar)
        return percent_escaped(without_url_credentials(node.scalar));
    std::multiset<std::string> parts;
    for (const Node& item : node.items) parts.insert(one_line_text(item));
    for (const NodeEntry& entry : node.entries)
        parts.insert(concat(
            percent_escaped(entry.key),
            ": ",
            may_hold_secret(entry.key) ? std::string(kHiddenValue) : one_line_text(entry.value)
        ));
    std::string text;
    for (const std::string& part : parts) text += (text.empty() ? "" : ", ") + part;
    return node.kind == Node::Kind::kMapping ? "{" + text + "}" : "[" + text + "]";
}

// Returns what tells an item from the others of its list. It is empty if only the whole item does.
std::string name_of_item(const Node& item, std::string_view list) {
    if (list == "acls" || list == "rename") return {};
    for (const char* const key : {"name", "id", "pair"})
        if (const Node* const name = item.find(key)) return one_line_text(*name);
    std::string name;
    for (const char* const key : {"from", "to", "domain", "user", "client_id", "host"})
        if (const Node* const part = item.find(key))
            name += concat(name.empty() ? "" : " ", key, " ", one_line_text(*part));
    return name;
}

void add_entries(const Node& mapping, const std::string& prefix, FileValues& values);

void add_items(
    const Node& list, const std::string& path, std::string_view key, FileValues& values
) {
    std::map<std::string, int> uses;
    for (std::size_t i = 0; i < list.items.size(); ++i) {
        const Node& item = list.items[i];
        const std::string name = name_of_item(item, key);
        std::string own = concat(path, "[", name.empty() ? one_line_text(item) : name, "]");
        if (const int use = ++uses[own]; use > 1) own += concat("#", use);
        values[own] = name.empty() && is_ordered_list(key) ? std::to_string(i + 1) : "";
        if (!name.empty()) add_entries(item, own + ".", values);
    }
}

void add_entries(const Node& mapping, const std::string& prefix, FileValues& values) {
    for (const NodeEntry& entry : mapping.entries) {
        const std::string path = prefix + percent_escaped(entry.key);
        if (may_hold_secret(entry.key)) {
            values[path] = kHiddenValue;
        } else if (entry.value.kind == Node::Kind::kScalar) {
            values[path] = one_line_text(entry.value);
        } else {
            add_items(entry.value, path, entry.key, values);
            add_entries(entry.value, path + ".", values);
        }
    }
}

}  // namespace

FileValues file_values(std::string_view text) {
    config::Problems ignored("");
    Node root = config::parse_yaml(text, ignored);
    std::erase_if(root.entries, [](const NodeEntry& entry) { return entry.key == "reach"; });
    FileValues values;
    add_entries(root, "", values);
    return values;
}

std::string percent_escaped(std::string_view text) {
    constexpr std::string_view kDigits = "0123456789ABCDEF";
    std::string escaped;
    for (const char c : text) {
        const unsigned byte = static_cast<unsigned char>(c);
        if (byte >= ' ' && byte <= '~') {
            escaped += c;
        } else {
            escaped += {'%', kDigits[byte / 16], kDigits[byte % 16]};
        }
    }
    return escaped;
}

}  // namespace sealane::topology
