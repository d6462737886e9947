#pragma once
// The configuration file of a broker or a mirror as values, so that its layout, its comments and
// the order of its keys decide nothing.

#include "common/config/key_changes.hpp"
#include "common/config/node.hpp"

#include <map>
#include <optional>
#include <set>
#include <span>

namespace sealane::topology {

using config::FileChange;

// Returns an empty node if the mapping lacks the key.
[[nodiscard]] const config::Node& node_under(const config::Node& mapping, std::string_view key);

// What the clients of a pair know of one broker.
struct PairListenerValues {
    std::string cluster_id;
    std::string node_id_offset;
    std::string address;
    std::string advertised;
};

// The first line of a rendered file. It identifies a file that no applied revision explains: one
// that was distributed by hand, or deployed before version 0.4.0.
struct FileHeading {
    std::string topology;
    std::string broker;  // such as "east-1"; empty for a mirror
    friend bool operator==(const FileHeading&, const FileHeading&) = default;
};

// What a mirror's file says about the primary of a link. All sites must change it together.
struct LinkTerms {
    bool is_witness = false;
    std::vector<std::string> values;
    bool operator==(const LinkTerms&) const = default;
};

class ProcessFile {
 public:
    ProcessFile() = default;  // a missing file
    explicit ProcessFile(std::string_view text);

    [[nodiscard]] const config::Node& root() const { return root_; }
    [[nodiscard]] bool has(std::string_view key) const { return root_.find(key) != nullptr; }
    // Both are empty if the file lacks the top-level key.
    [[nodiscard]] std::string value(std::string_view key) const;
    [[nodiscard]] std::span<const config::Node> items(std::string_view key) const;

    [[nodiscard]] FileChange change_to(const ProcessFile& next) const;
    [[nodiscard]] std::map<std::string, PairListenerValues> pair_listeners() const;  // by pair
    [[nodiscard]] std::set<std::string> links() const;
    [[nodiscard]] std::map<std::string, LinkTerms> link_terms() const;  // by link
    // Whether it has what Sealane renders for this broker, such as "east-1", or for a mirror.
    [[nodiscard]] bool could_be_of(std::string_view process) const;
    // Empty if the file was written by hand, or a tool has removed its comments.
    [[nodiscard]] const std::optional<FileHeading>& heading() const { return heading_; }

 private:
    [[nodiscard]] bool applies_record_rules() const;

    config::Node root_;
    bool is_valid_ = false;
    std::optional<FileHeading> heading_;
};

}  // namespace sealane::topology
