// Which ACLs that were added by hand count as differences from the file.
#include "topology/deploy/access/manual_access.hpp"
#include "topology/model/parse.hpp"

#include <gtest/gtest.h>

namespace sealane::topology {
namespace {

std::set<identity::AclEntry> acls_written_as(const std::string& entries) {
    const std::string text =
        "version: 1\nname: t\ndomains: [{name: d}]\n"
        "clusters: [{name: c, domain: d, hosts: [h], access: {acls: [" +
        entries + "]}}]";
    return parse_topology(text, "t.yaml").value().clusters.front().access.acls;
}

bool is_against_file(const std::string& entry) {
    const auto declared = acls_written_as(
        "{allow: billing, operations: [read], topics: ['orders*']},"
        "{deny: billing, operations: [all], topics: [secrets]},"
        "{allow: shop, operations: [write], topics: [orders]}"
    );
    return !acls_against_file(acls_written_as("{" + entry + "}"), declared).empty();
}

TEST(ManualAcls, DifferIfTheyChangeWhatADeclaredPrincipalMayDo) {
    for (const char* const entry :
         {"allow: billing, operations: [all], topics: ['orders*']",
          "allow: billing, operations: [read], topics: ['order*']",
          "allow: shop, operations: [write], topics: ['orders*']",
          "allow: shop, operations: [read], groups: [g]",
          "allow: audit, operations: [read], topics: ['*']",
          "deny: billing, operations: [read], topics: [orders.state]",
          "deny: shop, operations: [describe], topics: ['o*']",
          "deny: '*', operations: [all], topics: ['*']"})
        EXPECT_TRUE(is_against_file(entry)) << entry;
}

TEST(ManualAcls, MayServeOtherPrincipalsOrChangeNothing) {
    for (const char* const entry :
         {"allow: audit, operations: [read], topics: ['orders*']",
          "allow: billing, operations: [read, describe], topics: [orders, 'orders.*']",
          "allow: billing, operations: [read], topics: [secrets]",
          "deny: audit, operations: [all], topics: ['*']",
          "deny: billing, operations: [write], topics: [orders]",
          "deny: shop, operations: [write], topics: ['orders.*']"})
        EXPECT_FALSE(is_against_file(entry)) << entry;
}

}  // namespace
}  // namespace sealane::topology
