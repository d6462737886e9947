#pragma once
// SourcePermissions: what the source side cannot read, for the link's verdict.

#include "mirror/link/half_context.hpp"
#include "mirror/link/lasting_error.hpp"
#include "mirror/link/name_filter.hpp"

#include <map>
#include <set>
#include <string>
#include <vector>

namespace sealane::mirror {

class SourcePermissions {
 public:
    enum class Part : std::uint8_t { kTopics, kGroups, kAcls };

    explicit SourcePermissions(const HalfContext& context) : context_(context) {}

    // Takes the outcome of each attempt to read a part.
    void note(Part part, const Status& outcome);
    // Brokers list only the names that a client may describe. This asks whether the mirror would
    // see a topic or group for each of the link's patterns, and for each pattern of an ACL that
    // both filters select.
    [[nodiscard]] runtime::Task<void> find_hidden(
        Part part, std::vector<std::string> listed, const NameFilter& own, const NameFilter& asked
    );
    // As in Ping.
    [[nodiscard]] std::vector<std::string> unreadable() const;

 private:
    struct State {
        LastingError failure;
        std::string hidden_pattern;
        Instant next_probe;
        std::set<std::string> acl_patterns;
        Instant next_acls;
    };
    // `patterns` are keyed by an example name. The result is empty if the mirror would see them
    // all.
    [[nodiscard]] runtime::Task<Result<std::string>> first_hidden(
        Part part, std::map<std::string, std::string> patterns
    );
    [[nodiscard]] runtime::Task<void> read_acl_patterns(Part part);

    const HalfContext& context_;
    std::map<Part, State> parts_;
};

}  // namespace sealane::mirror
