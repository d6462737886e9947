#pragma once
// A topology file with a mistake, and what the rules say about it.

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace sealane::topology {

inline constexpr std::string_view kHealthy = R"(version: 1
name: t
domains:
  - {name: east}
  - {name: west}
datacenters:
  - {name: dc1}
  - {name: dc2}
clusters:
  - {name: e1, domain: east, datacenter: dc1, brokers: [{id: 1}]}
  - {name: w1, domain: west, datacenter: dc2, brokers: [{id: 1}]}
crossings:
  - {from: east, to: west, topics: ["logs.*"], why: reports}
links:
  - {from: e1, to: w1, kind: replica, topics: ["logs.*"], objectives: {rpo: 5s, rto: 60s}}
drills:
  - {name: d, link: e1->w1}
)";

struct Case {
    std::string name;
    std::string text;
    std::string expected;  // the whole listing
};

inline std::string with(std::string text, std::string_view part, std::string_view other) {
    const auto at = text.find(part);
    EXPECT_NE(at, std::string::npos) << part;
    return text.replace(at, part.size(), other);
}

inline std::string healthy_with(std::string_view part, std::string_view other) {
    return with(std::string(kHealthy), part, other);
}

}  // namespace sealane::topology
