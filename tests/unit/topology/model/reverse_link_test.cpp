#include "topology/model/reverse_link.hpp"

#include "topology/model/parse.hpp"

#include <gtest/gtest.h>

namespace sealane::topology {
namespace {

TEST(ReverseLink, IsTheOneForTheSameTopics) {
    const auto topology = parse_topology(
        R"(version: 1
name: teams
domains: [{name: d}]
clusters:
  - {name: a, domain: d, brokers: [{id: 1}]}
  - {name: b, domain: d, brokers: [{id: 1}]}
  - {name: c, domain: d, brokers: [{id: 1}]}
links:
  - {name: rest, from: a, to: b, kind: replica, topics: {include: ['*'], exclude: ['bills*', 'ads*']}}
  - {name: bills, from: a, to: b, kind: replica, topics: ['bills*']}
  - {name: ads, from: a, to: b, kind: replica, topics: ['ads*']}
  - {name: ads-sum, from: b, to: a, kind: aggregate, topics: ['ads*'], target_topic: 'b.{topic}'}
  - {name: ads-on, from: b, to: c, kind: replica, topics: ['ads*']}
  - {name: orders-back, from: b, to: a, kind: replica, topics: ['orders*']}
  - {name: rest-back, from: b, to: a, kind: replica, topics: {include: ['*'], exclude: ['bills*', 'ads*']}}
  - {name: bills-back, from: b, to: a, kind: replica, topics: ['bills.eu*']}
)",
        "teams.yaml"
    );
    ASSERT_TRUE(topology) << topology.error().to_string();
    const auto reverse_of = [&topology](std::string_view name) {
        const Link* found = reverse_link(*topology, *topology->find_link(name));
        return found == nullptr ? "none" : found->name.value;
    };
    EXPECT_EQ(reverse_of("rest"), "rest-back") << "it covers all topics, unlike an earlier one";
    EXPECT_EQ(reverse_of("bills"), "bills-back");
    EXPECT_EQ(reverse_of("bills-back"), "bills");
    EXPECT_EQ(reverse_of("ads"), "none");
    EXPECT_EQ(reverse_of("ads-sum"), "none");
}

}  // namespace
}  // namespace sealane::topology
