#pragma once
// Record rules that cannot be applied, or that records could bypass.

#include "tests/unit/topology/rules/rule_case.hpp"

namespace sealane::topology {

inline std::vector<Case> masking_cases() {
    const std::string good = R"(version: 1
name: t
domains: [{name: a, hash_key: a.key}, {name: b}]
clusters:
  - {name: a, domain: a, brokers: [{id: 1}]}
  - {name: b, domain: b, brokers: [{id: 1}]}
links:
  - {topics: [orders], from: a, to: b, kind: aggregate}
crossings:
  - {topics: ["*s"], from: a, to: b, why: w, records: [{key: hash}]}
)";
    const std::string paths = R"(version: 1
name: t
domains: [{name: d}]
clusters:
  - {name: a, domain: d, brokers: [{id: 1}]}
  - {name: b, domain: d, brokers: [{id: 1}]}
  - {name: c, domain: d, brokers: [{id: 1}]}
links:
  - {topics: ["o*"], from: a, to: b, kind: aggregate}
  - {topics: ["o*"], from: b, to: c, kind: aggregate, records: {topics: ["ox*"], key: drop}}
  - {topics: ["o*"], from: a, to: c, kind: aggregate, records: {topics: ["ox*"], key: drop}}
)";
    const auto bypass =
        [](const std::string& place, const std::string& link, const std::string& topic) {
            return "t.yaml:" + place + ": warning[T074]: link " + link + ": a new topic such as '" +
                   topic +
                   "' would match 'o*', and bypass the record rule for 'ox*'; remove the rule's "
                   "topics, or write them as {include: [\"*\"], exclude: [...]} to name the "
                   "exceptions\n";
        };
    const std::string own = with(
        with(good, ", records: [{key: hash}]", ""),
        "[orders], from: a, to: b, kind: aggregate",
        R"(["o*s"], from: a, to: b, kind: aggregate, records: {topics: [orders], key: drop})"
    );
    const std::string by_field =
        with(good, "key: hash", "format: json, where: {field: f, in: [x]}");
    const std::string negated =
        "t.yaml:10:5: error[T065]: crossing a->b: with not_in or exists: false, a misspelling "
        "would let every record cross; list what may cross with in, or move the rule to the link "
        "if it protects nothing\n";
    const std::string reduced = with(
        with(
            with(
                with(good, "{key: hash}]", "{format: avro, key: hash_fields}], schemas: true"),
                "a, brokers",
                "a, schema_registry: {url: 'https://a'}, brokers"
            ),
            "b, brokers",
            "b, schema_registry: {url: 'https://b'}, brokers"
        ),
        "aggregate",
        "aggregate, schemas: true"
    );
    return {
        {"UsableRules", good, ""},
        {"ReducedKeys", reduced, ""},
        {"ReducedKeysWithoutTranslation",
         with(reduced, "aggregate, schemas: true", "aggregate, schemas: {values: [orders]}"),
         "t.yaml:8:5: error[T064]: link a->b: a record rule gives the keys of topics such as "
         "'orders' a reduced schema, but the link does not translate their schema IDs; add "
         "schemas: true to the link, and to its crossing if it has one\n"},
        {"EqualRulesOnTwoPaths", paths, bypass("10:14", "b->c", "o") + bypass("11:14", "a->c", "o")
        },
        {"UnequalRulesOnTwoPaths",
         with(paths, R"("ox*")", R"("ox*", oy)"),
         bypass("10:14", "b->c", "o") +
             "t.yaml:11:14: error[T057]: link a->c: topics such as 'oy' have other record rules "
             "over a -> c than over a -> b -> c; give both paths the same records and the same "
             "hash_key\n" +
             bypass("11:14", "a->c", "o")},
        {"RuleWithNamedExceptions",
         with(own, "[orders]", R"({include: ["*"], exclude: [offers]})"),
         ""},
        {"AFilterDoesNotCoverForAMask",
         with(
             with(own, R"(["o*s"])", R"(["ox*s"])"),
             "{topics: [orders], key: drop}",
             "[{where: {header: h, in: [x]}}, {topics: [oxes], key: drop}]"
         ),
         "t.yaml:8:14: warning[T074]: link a->b: a new topic such as 'oxs' would match 'ox*s', and "
         "bypass the record rule for 'oxes'; remove the rule's topics, or write them as {include: "
         "[\"*\"], exclude: [...]} to name the exceptions\n"},
        {"EnvelopeAfterTombstones",
         paths.substr(0, paths.find("links:")) + R"(links:
  - {topics: [o], from: a, to: b, kind: aggregate, records: {format: json, envelope: debezium,
      where: {field: f, in: [x]}, deletions: tombstones}}
  - {topics: [o], from: b, to: c, kind: aggregate, records: {format: json, envelope: debezium,
      where: {field: g, in: [x]}}}
)",
         "t.yaml:11:5: warning[T073]: link b->c: its filter withholds the tombstones with which "
         "a->b "
         "replaces delete events; set deletions: all_keys here, or remove deletions from that "
         "link's rule\n"},
        {"RuleForOneOfTwoPatterns", with(own, R"(["o*s"])", R"([orders, "s*s"])"), ""},
        {"FilterWithoutDeletions",
         by_field,
         "t.yaml:10:5: warning[T073]: crossing a->b: a tombstone has no field f, so the filter "
         "withholds deletions, and the target keeps deleted rows; add envelope: debezium for "
         "change events, deletions: tombstones or all_keys for other tables, or deletions: "
         "withhold if nothing is deleted\n"},
        {"FilterWithAChoice", with(by_field, "json", "json, deletions: withhold"), ""},
        {"FilterOfChangeEvents", with(by_field, "json", "json, envelope: debezium"), ""},
        {"DeniedValuesInAGroup",
         with(good, "key: hash", "where: {any: [{header: h, in: [x]}, {header: h, not_in: [x]}]}"),
         negated},
        {"NoHashKey",
         with(good, ", hash_key: a.key", ""),
         "t.yaml:8:5: error[T064]: link a->b: its record rules hash, but domain a has no hash_key; "
         "run (umask 077; openssl rand -hex 32 >FILE), and add hash_key: FILE to the domain\n"},
        {"MisspelledRule",
         with(good, "{key: hash", "{topics: [odrers], key: hash"),
         "t.yaml:10:5: error[T065]: crossing a->b: a record rule has its own topics, so a topic "
         "that it misses would bypass it; remove the rule's topics, and write one crossing for "
         "each set of rules\n"},
        {"CrossingForTopicsWithoutRules",
         with(good, "[orders]", "[orders, stock]") +
             "  - {topics: [stock], from: a, to: b, why: w}\n",
         ""},
        {"DeniedValues", with(good, "key: hash", "where: {header: h, not_in: [x]}"), negated},
        {"DeniedHeader", with(good, "key: hash", "where: {header: h, exists: false}"), negated},
        {"DeniedHeaderOnALink",
         with(
             with(good, "key: hash", "where: {header: h, in: [x]}"),
             "aggregate",
             "aggregate, records: {where: {header: g, exists: false}}"
         ),
         ""},
        {"FilterAfterMask",
         with(good, "key: hash}", "key: hash}, {where: {part: key, in: [x]}}"),
         "t.yaml:8:5: error[T064]: link a->b: a record rule for topics such as 'orders' would see "
         "records that an earlier rule has masked; merge the two rules, or give them different "
         "topics\n"},
        {"RulesOnAReplica",
         with(good, "aggregate", "replica"),
         "t.yaml:8:14: error[T065]: link a->b: some of its topics have record rules, but a replica "
         "keeps every byte of a record; replicate those topics with an aggregate link\n"},
        {"SecondCrossing",
         good + "  - {topics: [orders], from: a, to: b, why: w}\n",
         "t.yaml:11:14: error[T065]: crossing a->b: it allows topics such as 'orders', for which "
         "another crossing has record rules; exclude them here, or narrow that crossing's topics\n"
        },
        {"PatternBesideACrossingWithRules",
         with(with(good, "[orders]", R"(["o*"])"), "*s", "orders") +
             "  - {topics: {include: [\"o*\"], exclude: [orders]}, from: a, to: b, why: w}\n",
         "t.yaml:11:14: warning[T074]: crossing a->b: a new topic such as 'o' would match 'o*', "
         "and "
         "bypass the record rules for 'orders'; list the topics that need no rule here, instead of "
         "a pattern\n"},
        {"NamedTopicsBesideACrossingWithRules",
         with(with(good, "[orders]", "[orders, offers]"), "*s", "orders") +
             "  - {topics: {include: [\"o*\"], exclude: [orders]}, from: a, to: b, why: w}\n",
         ""},
        {"UnmaskedSalvage",
         with(with(good, "[orders]", "[orders, salvage.orders]"), "*s", "orders") +
             "  - {topics: [salvage.orders], from: a, to: b, why: w}\n",
         "t.yaml:8:14: error[T065]: link a->b: it would replicate salvaged records in topics such "
         "as 'salvage.orders' without their record rules; exclude \"salvage.*\" from its topics\n"},
    };
}

}  // namespace sealane::topology
