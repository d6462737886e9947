#pragma once
// The topic names that a replica link covers, whether or not such topics exist. Part of the
// messages in mirror.hpp; config::scope_covers matches names against it.

#include "common/kafka/codec/codec.hpp"

#include <string>
#include <vector>

namespace sealane::kafka {

// Selects the names that an include glob matches and no exclude glob does.
struct TopicPatterns {
    std::vector<std::string> include;
    std::vector<std::string> exclude;
    static void fields(auto& io, auto& m) {
        io.field("Include", m.include, Since{0});
        io.field("Exclude", m.exclude, Since{0});
    }
    friend bool operator==(const TopicPatterns&, const TopicPatterns&) = default;
};

// Covers the names that all of its patterns select: each side of a link has patterns of its own.
// An empty scope covers nothing; older programs send none.
struct TopicScope {
    std::vector<TopicPatterns> patterns;
    [[nodiscard]] bool empty() const { return patterns.empty(); }
    static void fields(auto& io, auto& m) { io.field("Patterns", m.patterns, Since{0}); }
    friend bool operator==(const TopicScope&, const TopicScope&) = default;
};

}  // namespace sealane::kafka
