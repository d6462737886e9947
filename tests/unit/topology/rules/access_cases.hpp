#pragma once
// Lines about access and exclusions that would have no effect.

#include "tests/unit/topology/rules/rule_case.hpp"

namespace sealane::topology {

inline std::vector<Case> access_cases() {
    const std::string plain = R"(version: 1
name: t
domains: [{name: d}]
clusters:
  - {name: a, domain: d, brokers: [{id: 1}]}
  - {name: b, domain: d, brokers: [{id: 1}]}
links:
  - {from: a, to: b, kind: aggregate, topics: [t.*]}
)";
    const auto at_a = [&plain](const std::string& keys) {
        return with(plain, "{name: a,", "{name: a, " + keys + ",");
    };
    const std::string acls = "acls: [{deny: x, operations: [all], topics: [t]}]";
    const std::string cleartext = with(
        plain,
        "{name: a, domain: d, brokers: [{id: 1}]}",
        "{name: a, domain: d, kind: kafka, bootstrap: ['127.0.0.1:1', 'k:1'], tls: none, "
        "sasl: {mechanism: PLAIN, user: u, secret_file: f}}"
    );
    const std::string exposed =
        " without TLS would send the secret in cleartext, so sealane and the mirror refuse to log "
        "in; use a listener with TLS, or SCRAM\n";
    return {
        {"PasswordWithoutTls",
         cleartext,
         "t.yaml:5:12: warning[T078]: cluster a: SASL PLAIN" + exposed},
        {"TokenWithoutTls",
         with(cleartext, "PLAIN, user: u", "OAUTHBEARER"),
         "t.yaml:5:12: warning[T078]: cluster a: SASL OAUTHBEARER" + exposed},
        {"PasswordWithTls", with(cleartext, "tls: none", "tls: domain"), ""},
        {"ScramWithoutTls", with(cleartext, "PLAIN", "SCRAM-SHA-512"), ""},
        {"AclsWithoutAnAuthorizer",
         at_a("access: {" + acls + "}"),
         "t.yaml:5:12: warning[T075]: cluster a: its ACLs are not enforced, so they restrict no "
         "client; add authorizer.class.name: StandardAuthorizer to its options, or try them first "
         "with access.trial\n"},
        {"AclsOnTrial", at_a("access: {trial: true, " + acls + "}"), ""},
        {"EnforcedAcls",
         at_a("options: {authorizer.class.name: StandardAuthorizer}, access: {" + acls + "}"),
         ""},
        {"UsersWithoutScram",
         at_a("access: {users: [{name: u, password_file: f}]}"),
         "t.yaml:5:12: warning[T075]: cluster a: its users cannot log in, because no listener "
         "offers SCRAM; add a listener with sasl\n"},
        {"SubjectFromKeytool",
         with(plain, "{name: d}", "{name: d, revoked: ['User:CN=x, O=d', 'User:CN=y,O=d', z]}"),
         "t.yaml:3:18: warning[T076]: domain d: 'User:CN=x, O=d' matches no certificate, because "
         "brokers spell subjects differently; write \"User:CN=x,O=d\"\n"},
        {"PatternFromMirrorMaker",
         with(plain, "[t.*]", "{include: [t.*], exclude: ['.*pii.*']}"),
         "t.yaml:8:74: warning[T077]: link a->b: '.*pii.*' is a glob, so it matches only names "
         "that begin with a dot; write \"*pii*\"\n"},
        {"AclPatternFromMirrorMaker",
         at_a("access: {trial: true, acls: [{deny: x, operations: [read, write], topics: ['.*', "
              "t.*, '*']}]}"),
         "t.yaml:5:12: warning[T077]: cluster a: in its ACLs, '.*' is a glob, so it matches only "
         "names that begin with a dot; write \"*\"\n"},
        {"AclForAnImpossibleTopic",
         at_a("access: {trial: true, acls: [{deny: x, operations: [read], topics: ['a|b'], groups: "
              "['a|b']}]}"),
         "t.yaml:5:12: warning[T077]: cluster a: in its ACLs, 'a|b' can match no topic's name; "
         "write a list of NAME or PREFIX*\n"},
    };
}

}  // namespace sealane::topology
