#pragma once
// Backup links that cannot work, or that protect less than they seem to.

#include "tests/unit/topology/rules/rule_case.hpp"

namespace sealane::topology {

inline std::vector<Case> backup_cases() {
    const std::string sound = R"(version: 1
name: t
domains: [{name: a}]
clusters:
  - {name: a, domain: a, brokers: [{id: 1}]}
  - {name: b, domain: a, brokers: [{id: 1}]}
stores:
  - {name: vault}
links:
  - {from: a, to: vault, kind: backup, topics: ["*"]}
)";
    return {
        {"UnknownStore",
         with(sound, "to: vault", "to: valut"),
         "t.yaml:8:12: warning[T050]: store vault: no link writes to it; add a link with `kind: "
         "backup`, or name it as a cluster's `tier`\nt.yaml:10:19: error[T001]: link a->valut: "
         "there is no store 'valut'; did you "
         "mean 'vault'?\n"},
        {"SharedStore",
         sound + "  - {from: b, to: vault, kind: backup, topics: [\"*\"]}\n",
         "t.yaml:11:19: error[T049]: link b->vault: link a->vault writes to the same store; give "
         "each link its own folder or prefix\n"},
        {"RpoBelowInterval",
         with(sound, "[\"*\"]}", "[\"*\"], objectives: {rpo: 5s}}"),
         "t.yaml:10:73: error[T049]: link a->vault: its rpo is not longer than its interval; raise "
         "the rpo, or shorten the interval\n"},
        {"StandbyWithoutBackup",
         sound + "  - {from: a, to: b, kind: replica, topics: [\"*\"]}\n  - {from: b, to: a, kind: "
                 "replica, topics: [\"*\"]}\n",
         "t.yaml:10:12: warning[T050]: link a->vault: it leaves out the topics for which b is the "
         "primary; add a backup link from b\n"},
        {"PlainText",
         with(
             sound,
             "{name: vault}",
             "{name: vault, url: s3://b, endpoint: http://s3, credentials: c, key: none}"
         ),
         "t.yaml:8:12: warning[T050]: store vault: records reach it in plain text; give it a key, "
         "or an https endpoint\n"},
    };
}

}  // namespace sealane::topology
