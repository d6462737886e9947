#pragma once

#include "tests/unit/topology/rules/rule_case.hpp"

namespace sealane::topology {

inline std::vector<Case> tier_cases() {
    const std::string sound = R"(version: 1
name: t
domains: [{name: a}]
clusters:
  - {name: a, domain: a, tier: cold, brokers: [{id: 1}]}
  - {name: b, domain: a, brokers: [{id: 1}]}
stores:
  - {name: cold, url: /mnt/cold}
)";
    const std::string tiered_topic = "topics: [{name: t, config: {remote.storage.enable: true}}],";
    return {
        {"UnknownStore",
         with(sound, "tier: cold", "tier: colt"),
         "t.yaml:5:32: error[T001]: cluster a: there is no store 'colt'; did you mean 'cold'?\n"
         "t.yaml:8:12: warning[T050]: store cold: no link writes to it; add a link with `kind: "
         "backup`, or name it as a cluster's `tier`\n"},
        {"TwoDomains",
         with(
             with(sound, "[{name: a}]", "[{name: a}, {name: b}]"),
             "b, domain: a",
             "b, domain: b, tier: cold"
         ),
         "t.yaml:6:32: error[T082]: cluster b: its tier cold is also that of a, in the security "
         "domain a; give each domain its own store, with its own key and credentials\n"},
        {"BelowABackup",
         sound + "  - {name: vault, url: /mnt}\nlinks: [{from: b, to: vault, kind: backup, topics: "
                 "['*']}]\n",
         "t.yaml:5:32: error[T082]: cluster a: its tier is in the store of the backup link "
         "b->vault; give the tier its own store, with another folder or prefix\n"},
        {"TopicWithoutATier",
         with(sound, "b, domain: a,", "b, domain: a, " + tiered_topic),
         "t.yaml:6:42: error[T082]: topic t: it sets remote.storage.enable, but b has no tier; add "
         "`tier: STORE` to cluster b\n"},
        {"LinkWithoutATier",
         sound + "links: [{from: a, to: b, kind: replica, topics: [t], topic_config: {override: "
                 "{remote.storage.enable: true}}}]\n",
         "t.yaml:9:23: error[T082]: link a->b: it sets remote.storage.enable, but b has no tier; "
         "add "
         "`tier: STORE` to cluster b\n"},
        {"StandbyWithoutATier",
         with(sound, "tier: cold,", "tier: cold, " + tiered_topic) +
             "links: [{from: a, to: b, kind: replica, topics: [t]}]\n",
         "t.yaml:9:23: warning[T084]: link a->b: b needs disks for the whole history of the tiered "
         "topic t; give it a tier, and set remote.storage.enable in the link's "
         "`topic_config.override`\n"},
        {"FolderOnSeveralHosts",
         with(sound, "cold, brokers: [{id: 1}]", "cold, hosts: [h1, h2, h3]"),
         "t.yaml:5:32: warning[T083]: cluster a: its tier is a folder, and its brokers run on "
         "several hosts; mount one shared file system at /mnt/cold on all of them, or use a "
         "bucket\n"},
    };
}

}  // namespace sealane::topology
