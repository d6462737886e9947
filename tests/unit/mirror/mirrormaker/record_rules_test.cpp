// Record rules from their text to the batches that leave the source side.

#include "common/config/object_reader.hpp"
#include "common/config/yaml.hpp"
#include "common/kafka/records/record_batch_builder.hpp"
#include "common/kafka/records/record_reader.hpp"
#include "common/masking/rule_fields.hpp"
#include "common/masking/rule_warnings.hpp"
#include "mirror/source/record_gate.hpp"

#include <gtest/gtest.h>

namespace sealane::mirror {
namespace {

// RFC 4231, test case 2.
constexpr const char* kRfcText = "what do ya want for nothing?";
constexpr const char* kRfcHash = "5bdcc146bf60754e6a042426089575c75a003f089d2739839dec58b964ec3843";

Result<config::RecordRules> parse_record_rules(const std::string& text, char separator = '_') {
    config::Problems problems("t.yaml");
    const config::Node root = config::parse_yaml(text, problems);
    config::ObjectReader reader(root, problems);
    auto rules = config::read_record_rules(reader, separator);
    SEALANE_CHECK(problems.status());
    return rules;
}

class RecordRulesTest : public testing::Test {
 protected:
    void use(const std::string& rule) {
        rules = parse_record_rules("records: [{" + rule + "}]").value();
        EXPECT_TRUE(
            parse_record_rules(config::record_rules_lines(rules, '.'), '.').value() == rules
        );
        transform.emplace(rules, "Jefe", avro);
    }
    static kafka::RecordBatch batch_of(const std::vector<kafka::Record>& records) {
        kafka::RecordBatchBuilder builder({.base_offset = Offset(10)});
        for (const kafka::Record& record : records) EXPECT_TRUE(builder.add(record));
        return std::move(builder).build().value();
    }
    std::string outcome(const kafka::Record& record) {
        const auto result = transform->apply(batch_of({record}), Offset(0)).value();
        if (!result.undecodable.empty()) return result.undecodable.front().why;
        if (result.records.empty()) return "filtered";
        const kafka::Record& kept = result.records.front();
        if (kept.value) return std::string(kept.value->text());
        EXPECT_TRUE(kept.headers.empty());
        return "tombstone of " + std::string(kept.key->text());
    }
    std::string outcome(const std::string& value) {
        return outcome(kafka::text_record("k", value));
    }

    // The schema of values after the rules, or the error. The last text is the schema.
    std::string reduced(const std::vector<std::string>& texts, const char* type = "AVRO") const {
        std::vector<schemas::Schema> all;
        for (const std::string& text : texts) {
            all.push_back({static_cast<schemas::SchemaId>(all.size() + 1), "", type, text, {}});
            if (all.size() > 1) all.back().references.push_back({"other", all.back().id - 1});
        }
        const auto after = masking::schemas_after_rules(rules, false, all);
        if (!after) return after.error().detail();
        EXPECT_TRUE(after->size() == 1 && after->front().references.empty());
        return after->back().text;
    }
    // Transforms a value of schema 1, and decodes it with the schema that the target gets.
    std::string decoded(const std::vector<std::string>& texts, const std::string& payload) {
        avro.insert_or_assign({1}, schemas::parse_avro_schema(texts));
        std::string value = outcome(std::string("\0\0\0\0\1", 5) + payload);
        if (!value.starts_with('\0')) return value;
        const auto schema = schemas::parse_avro_schema({reduced(texts)}).value();
        return schemas::avro_to_json(schema, value.substr(5)).value();
    }
    [[nodiscard]] std::string hashed(const std::string& text) const {
        const masking::RecordTransform keys({{.key = config::KeyAction::kHash}}, "Jefe", avro);
        const auto batch = keys.apply(batch_of({kafka::text_record(text, "")}), Offset(0));
        return '"' + std::string(batch->records.front().key->text()) + '"';
    }

    config::RecordRules rules;
    masking::ParsedSchemas avro;
    std::optional<masking::RecordTransform> transform;
};

TEST_F(RecordRulesTest, IncompleteRulesAreRefused) {
    using std::string_literals::operator""s;
    for (const char* text :
         {"",
          "[]",
          "[{}]",
          "[{where: , key: drop}]",
          "[{where: {header: a}}]",
          "[{keep: [a], key: keep}]",
          "[{format: json, keep: [a]}]",
          "[{format: json, hash: [a]}]",
          "[{format: json, keep: , key: drop}]",
          "[{format: json, keep: [a.*.b], key: keep}]",
          "[{format: json, keep: ['*'], hash: [emial], key: keep}]",
          "[{format: json, keep: [a.*], hash: [a.emial], key: keep}]",
          "[{format: json, keep: [a.b], hash: [a], key: keep}]",
          "[{format: json, keep: [a], hash: [a], key: keep}]",
          "[{where: {any: []}}]",
          "[{where: {any: [{header: a, in: [b]}], header: c, in: [d]}}]",
          "[{where: {any: [{field: a, in: [b]}]}}]",
          "[{envelope: debezium}]",
          "[{key: hash_fields}]",
          "[{format: protobuf, keep: [a], key: keep}]",
          "[{format: protobuf, envelope: debezium}]",
          "[{format: avro, key: hash, schema: reduced}]",
          "[{key: hash, deletions: all_keys}]",
          "[{where: {header: a, in: [b]}, key: drop, deletions: tombstones}]",
          "[{topics: ['regex:a'], key: drop}]"})
        EXPECT_FALSE(parse_record_rules("records: "s + text)) << text;
}

TEST_F(RecordRulesTest, AMissingOrContradictoryHeaderDoesNotPass) {
    use("where: {header: region, not_in: [E*, 'NULL']}");
    kafka::Record record = kafka::text_record("k", "v");
    EXPECT_EQ(outcome(record), "filtered");
    record.headers.push_back({"region", BufferSlice::copy_of("KR")});
    EXPECT_EQ(outcome(record), "v");
    record.headers.insert(record.headers.begin(), {"region", BufferSlice::copy_of("EU")});
    EXPECT_EQ(outcome(record), "filtered");
}

TEST_F(RecordRulesTest, EveryElementOfAnArrayNeedsTheTestedField) {
    using std::string_literals::operator""s;
    use("format: json, where: {field: ok, in: [y]}");
    const std::string good = R"([{"ok":"y","x":[null,{}]},{"ok":["y"]}])";
    EXPECT_EQ(outcome(good), good);
    for (const char* bad :
         {R"({"ok":["y",null]})", R"([{"ok":"y"},{}])", R"({"ok":"y","ok":null})"})
        EXPECT_EQ(outcome(bad), "filtered") << bad;
    use("format: json, where: {field: ok, exists: false}");
    EXPECT_EQ(outcome("[{},null]"), "[{},null]");
    avro.emplace(1, schemas::parse_avro_schema({R"({"type": "array", "items": {"type": "record",
        "name": "R", "fields": [{"name": "ok", "type": ["null", "string"]}]}})"}));
    use("format: avro, where: {field: ok, in: [y]}");
    const std::string both = "\0\0\0\0\1\4\2\2y\2\2y\0"s;
    EXPECT_EQ(outcome(both), both);
    EXPECT_EQ(outcome("\0\0\0\0\1\4\2\2y\0\0"s), "filtered");
}

TEST_F(RecordRulesTest, JsonKeepsOnlyWhatIsListed) {
    using std::string_literals::operator""s;
    use("format: json, keep: [id, items.n], hash: [user.mail], key: keep");
    EXPECT_EQ(
        outcome(
            R"( {"x": [1, {}], "id": 123456789012345678901234.10, "id.x": 1, "items": [{"n": 1, "x": 2}, "x"]} )"
        ),
        R"({"id":123456789012345678901234.10,"items":[{"n":1},null]})"
    );
    EXPECT_EQ(
        outcome(R"({"user":{"mail":null,"m\u0061il":"what do ya want for nothing\u003f"}})"),
        R"({"user":{"mail":null,"m\u0061il":")"s + kRfcHash + R"("}})"
    );
    EXPECT_EQ(outcome(R"({"user":"{\"mail\":1}"})"), R"({"user":null})");
    EXPECT_EQ(outcome("1"), "it has no fields");
    for (const char* bad : {"{", "{}x", R"({"id":01})", R"({"id":1,})", R"({"id":"\x"})", "[1,]"})
        EXPECT_EQ(outcome(bad), "it is not valid JSON") << bad;
    EXPECT_EQ(outcome(std::string(100'000, '[')), "it is nested deeper than 128 levels");
    EXPECT_EQ(
        outcome(std::string(masking::kValueBytesMax + 1, ' ')), "it has more than 16777216 bytes"
    );
}

TEST_F(RecordRulesTest, AMisspelledOrRenamedFieldDoesNotCross) {
    use("format: json, keep: [id, ids, user.age], hash: [emial, user.mail], key: keep");
    EXPECT_EQ(
        outcome(R"({"ids":[1,2],"email":"x","user":{"age":3,"e_mail":"x"}})"),
        R"({"ids":[1,2],"user":{"age":3}})"
    );
    EXPECT_EQ(outcome("{}"), "{}");
    use("format: json, keep: [], hash: [emial], key: keep");
    EXPECT_EQ(outcome(R"({"email":"x"})"), "{}");
}

TEST_F(RecordRulesTest, NestedFieldsCrossOnlyByNameOrWithAStar) {
    using std::string_literals::operator""s;
    avro.emplace(1, schemas::parse_avro_schema({R"({"type": "record", "name": "R", "fields": [
        {"name": "user", "type": [{"type": "map", "values": "string"},
         {"type": "record", "name": "U", "fields": [{"name": "m", "type": "string"}]}]}]})"}));
    for (const auto& [format, value] :
         {std::pair{"json", R"({"user":{"m":"x"}})"s},
          std::pair{"json", R"({"user":[{"m":{"n":"x"}}]})"s},
          std::pair{"avro", "\0\0\0\0\1\0\2\2m\2x\0"s},
          std::pair{"avro", "\0\0\0\0\1\2\2x"s}}) {
        use("keep: [user], hash: [m], key: keep, format: "s + format);
        EXPECT_EQ(
            outcome(value), "its field user has fields that keep does not list by name or with .*"
        );
        use("keep: [user.*], key: keep, format: "s + format);
        EXPECT_EQ(outcome(value), value);
    }
}

TEST_F(RecordRulesTest, AvroKeepsItsSchema) {
    using std::string_literals::operator""s;
    avro.emplace(1, schemas::parse_avro_schema({R"({"type": "record", "name": "R", "fields": [
        {"name": "id", "type": "long"}, {"name": "mail", "type": "string"},
        {"name": "note", "type": ["string", "null"]}, {"name": "f", "type": "float"},
        {"name": "tags", "type": {"type": "map", "values": "int"}}]})"}));
    avro.emplace(2, schemas::parse_avro_schema({R"({"type": "array", "items": "null"})"}));
    use("format: avro, where: {field: id, in: [7]}, keep: [id, tags.y], hash: [mail], key: keep");
    const std::string rest = "8"s + kRfcText + "\0\6xyzFLOT\3\14\2x\2\2y\4\0"s;
    const std::string masked = outcome("\0\0\0\0\1\16"s + rest);
    EXPECT_EQ(
        schemas::avro_to_json(std::get<schemas::AvroSchema>(*avro.at({1})), masked.substr(5))
            .value_or(masked),
        R"({"id":7,"mail":")"s + kRfcHash + R"(","note":null,"f":0,"tags":{"y":2}})"
    );
    EXPECT_EQ(outcome("\0\0\0\0\1\20"s + rest), "filtered");
    EXPECT_EQ(outcome("\0\0\0\0\1\16"s + rest + "x"), "it is longer than its schema allows");
    EXPECT_EQ(outcome("\0\0\0\0\2\376\377\377\377\177\0"s), "it has too many empty values");
    EXPECT_EQ(outcome("plain"), "it does not begin with a schema ID");
}

TEST_F(RecordRulesTest, ConditionsAreJoinedWithAnyAndAll) {
    use("format: json, where: {any: [{field: a, in: [1]}, {all: [{field: b, in: [1]}, {field: c, "
        "in: [1]}]}]}");
    for (const char* good : {R"({"a":1})", R"({"a":0,"b":1,"c":1})"})
        EXPECT_EQ(outcome(good), good);
    for (const char* bad : {"{}", R"({"b":1})", R"({"a":0,"b":0,"c":1})"})
        EXPECT_EQ(outcome(bad), "filtered") << bad;
}

TEST_F(RecordRulesTest, TheRuleChoosesWhichKeysCrossForDeletions) {
    const std::string filter = "format: json, where: [{field: c, in: [KR]}, {part: key, in: [k]}]";
    kafka::Record moved = kafka::text_record("k", R"({"c":"EU"})");
    moved.headers.push_back({"token", BufferSlice::copy_of("secret")});
    const kafka::Record tombstone = kafka::text_record("k", std::nullopt);
    use(filter);
    const std::string digest = transform->digest();
    EXPECT_TRUE(transform->apply(batch_of({tombstone}), Offset(0))->withholds_tombstones);
    use(filter + ", deletions: withhold");
    EXPECT_EQ(outcome(tombstone), "filtered");
    EXPECT_FALSE(transform->apply(batch_of({tombstone}), Offset(0))->withholds_tombstones);
    EXPECT_EQ(transform->digest(), digest);
    use(filter + ", deletions: tombstones");
    EXPECT_EQ(outcome(tombstone), "tombstone of k");
    EXPECT_EQ(outcome(moved), "filtered");
    EXPECT_FALSE(transform->suits_compaction());
    use(filter + ", deletions: all_keys");
    EXPECT_EQ(outcome(tombstone), "tombstone of k");
    EXPECT_EQ(outcome(moved), "tombstone of k");
    EXPECT_FALSE(transform->apply(batch_of({moved}), Offset(0))->is_unchanged);
    EXPECT_EQ(outcome(kafka::text_record("other", std::nullopt)), "filtered");
    EXPECT_EQ(outcome(kafka::text_record(std::nullopt, "{}")), "filtered");
    EXPECT_TRUE(transform->suits_compaction());
}

// An empty country stands for no row.
std::string change_event(
    const std::string& op, const std::string& before, const std::string& after
) {
    const auto row = [](const std::string& country) {
        return country.empty() ? "null" : R"({"c":")" + country + R"("})";
    };
    return R"({"before":)" + row(before) + R"(,"after":)" + row(after) + R"(,"op":")" + op +
           R"("})";
}

TEST_F(RecordRulesTest, AChangeEventCrossesOnlyWithTheRowsThatMatch) {
    use("format: json, envelope: debezium, where: {field: c, in: [K*]}");
    for (const std::string& same :
         {change_event("r", "", "KR"),
          change_event("u", "KR", "KP"),
          change_event("d", "KR", ""),
          change_event("t", "", "")})
        EXPECT_EQ(outcome(same), same);
    for (const std::string& other :
         {change_event("c", "", "EU"), change_event("u", "EU", "US"), change_event("d", "EU", "")})
        EXPECT_EQ(outcome(other), "filtered");
    EXPECT_EQ(outcome(change_event("u", "EU", "KR")), change_event("c", "", "KR"));
    EXPECT_EQ(outcome(change_event("u", "KR", "EU")), change_event("d", "KR", ""));
    EXPECT_EQ(outcome(kafka::text_record("k", std::nullopt)), "filtered");
    EXPECT_EQ(
        outcome(R"({"after":{"c":"KR"},"source":{"lsn":1,"query":"x"},"op":"c","x":1})"),
        R"({"after":{"c":"KR"},"source":{"lsn":1},"op":"c"})"
    );
    EXPECT_TRUE(outcome(R"({"schema":{},"payload":{"op":"c"}})").contains("schemas.enable=false"));
}

TEST_F(RecordRulesTest, AChangeEventWithoutItsOldRowNeedsAllKeys) {
    const std::string rule = "format: json, envelope: debezium, where: {field: c, in: [KR]}";
    const std::string only_key = R"({"before":{"id":1},"after":null,"op":"d"})";
    use(rule + ", deletions: tombstones");
    EXPECT_FALSE(transform->suits_compaction());
    EXPECT_EQ(outcome(change_event("u", "KR", "EU")), "tombstone of k");
    EXPECT_EQ(outcome(change_event("d", "KR", "")), "tombstone of k");
    EXPECT_EQ(outcome(change_event("d", "EU", "")), "filtered");
    EXPECT_EQ(outcome(kafka::text_record("k", std::nullopt)), "filtered");
    EXPECT_EQ(outcome(R"({"before":{"id":1},"after":{"id":1},"op":"u"})"), "filtered");
    for (const std::string& event : {change_event("u", "", "EU"), only_key})
        EXPECT_TRUE(outcome(event).contains("REPLICA IDENTITY FULL")) << event;
    use(rule + ", deletions: all_keys");
    EXPECT_EQ(outcome(change_event("u", "", "KR")), change_event("u", "", "KR"));
    EXPECT_EQ(outcome(change_event("u", "", "EU")), "tombstone of k");
    EXPECT_EQ(outcome(only_key), "tombstone of k");
}

// PostgreSQL's default replica identity. The column t is part of the primary key.
TEST_F(RecordRulesTest, TheRuleChoosesForADeletionWithAPlaceholderInItsOldRow) {
    const std::string rule =
        "format: json, envelope: debezium, where: [{field: c, in: [KR]}, {field: t, in: [a]}]";
    const auto deletion = [](const std::string& columns) {
        return R"({"before":{)" + columns + R"(},"after":null,"op":"d"})";
    };
    const auto warns = [this](const std::string& event) {
        const auto batch = batch_of({kafka::text_record("k", event)});
        return transform->apply(batch, Offset(0))->withholds_doubtful_deletions;
    };
    std::vector<std::string> doubtful{
        R"({"before":{"t":"a","c":null},"after":{"t":"a","c":"EU"},"op":"u"})"
    };
    for (const char* value : {"null", R"("")", "0", "0.0", "false", R"("1970-01-01T00:00:00Z")"})
        doubtful.push_back(deletion(std::string(R"("t":"a","c":)") + value));
    for (const std::string choice : {"", "withhold", "tombstones", "all_keys"}) {
        use(choice.empty() ? rule : rule + ", deletions: " + choice);
        const bool is_withheld = choice != "all_keys";
        for (const std::string& event : doubtful) {
            EXPECT_EQ(outcome(event), is_withheld ? "filtered" : "tombstone of k") << event;
            EXPECT_EQ(warns(event), choice.empty() || choice == "tombstones") << event;
        }
        const std::string crossed = deletion(R"("t":"a","c":"KR")");
        EXPECT_EQ(
            outcome(crossed), choice.empty() || choice == "withhold" ? crossed : "tombstone of k"
        );
        for (const std::string& other :
             {deletion(R"("t":"a","c":"EU")"),
              deletion(R"("t":"b","c":null)"),
              std::string(R"({"before":{"t":"a","c":""},"after":{"t":"a","c":""},"op":"u"})")}) {
            EXPECT_EQ(outcome(other), is_withheld ? "filtered" : "tombstone of k");
            EXPECT_FALSE(warns(other)) << other;
        }
    }
}

// The old row may have the column's DEFAULT, whether or not that meets the filter.
TEST_F(RecordRulesTest, ADeletionIsReportedUntilAnUpdateShowsThatOldRowsAreComplete) {
    const std::string rule = "format: json, envelope: debezium, where: {field: c, in: [KR]}";
    masking::RuleWarnings warnings;
    const auto count_after = [&](const std::string& topic, const std::string& event) {
        const auto batch = batch_of({kafka::text_record("k", event)});
        warnings.add(topic, transform->apply(batch, Offset(0)).value());
        return warnings.texts().size();
    };
    const auto deletion = [](const std::string& country) {
        return R"({"before":{"c":")" + country + R"("},"after":null,"op":"d"})";
    };
    use(rule + ", deletions: withhold");
    EXPECT_EQ(count_after("a", deletion("US")), 0U);
    use(rule);
    EXPECT_EQ(count_after("a", R"({"before":null,"after":{"c":"KR"},"op":"c"})"), 0U);
    EXPECT_EQ(count_after("a", deletion("US")), 1U);
    EXPECT_EQ(count_after("b", deletion("KR")), 2U);
    EXPECT_EQ(count_after("a", R"({"before":null,"after":{"c":"KR"},"op":"u"})"), 2U);
    EXPECT_EQ(count_after("a", R"({"before":{"c":"EU"},"after":{"c":"US"},"op":"u"})"), 1U);
    EXPECT_EQ(count_after("a", deletion("US")), 1U);
    EXPECT_TRUE(warnings.texts().front().contains("deletions of b"));
}

TEST_F(RecordRulesTest, OnlyADeletionOfACrossedRowPassesTheFilterOfAnEnvelope) {
    use("format: json, where: {field: after.c, in: [KR]}, deletions: all_keys}, "
        "{format: json, envelope: debezium, where: {field: c, in: [KR]}");
    EXPECT_EQ(outcome(change_event("u", "KR", "EU")), "tombstone of k");
    use("format: json, envelope: debezium, where: {field: deleted, exists: false}");
    EXPECT_EQ(outcome(kafka::text_record("k", std::nullopt)), "filtered");
}

TEST_F(RecordRulesTest, AnAvroChangeEventIsReducedAndItsMadeUpFieldsAreNamed) {
    using std::string_literals::operator""s;
    avro.emplace(
        1, schemas::parse_avro_schema({R"({"type": "record", "name": "Envelope", "fields": [
        {"name": "before", "type": ["null", {"type": "record", "name": "Value", "fields": [
            {"name": "c", "type": "string"}, {"name": "n", "type": "int"},
            {"name": "m", "type": ["null", "int"]}]}]},
        {"name": "after", "type": ["null", "Value"]}, {"name": "op", "type": "string"}]})"})
    );
    use("format: avro, envelope: debezium, where: {field: c, in: [KR]}, keep: [c], key: keep");
    const std::string id = "\0\0\0\0\1"s;
    const std::string inside = "\2\4KR\6\2\6";
    const std::string outside = "\2\4EU\6\2\6";
    const std::string masked = "\2\4KR\0\0"s;
    EXPECT_EQ(outcome(id + inside + outside + "\2u"), id + masked + "\0\2d"s);
    EXPECT_EQ(outcome(id + outside + inside + "\2u"), id + "\0"s + masked + "\2c");
    EXPECT_EQ(outcome(id + outside + "\0\2d"s), "filtered");
    EXPECT_TRUE(outcome(id + "\0"s + inside + "\2u").contains("REPLICA IDENTITY FULL"));
    const auto batch = batch_of({kafka::text_record("k", id + inside + inside + "\2u")});
    EXPECT_EQ(transform->apply(batch, Offset(0))->made_up_fields, (masking::FieldPaths{"n"}));
}

TEST_F(RecordRulesTest, AReducedSchemaLacksRemovedFieldsAndHashesAnyId) {
    using std::string_literals::operator""s;
    const std::string schema = R"({"type": "record", "name": "R", "namespace": "n", "fields": [
        {"name": "id", "type": "long", "default": 3},
        {"name": "u", "type": ["null", {"type": "string", "logicalType": "uuid"}]},
        {"name": "tier", "type": {"type": "enum", "name": "T", "symbols": ["GOLD", "TIN"]}},
        {"name": "day", "type": {"type": "int", "logicalType": "date"}, "default": 1}]})";
    const std::string payload = "\16\2\2x\2\4";
    const std::string rule = "format: avro, keep: [day], key: keep, hash: ";
    use(rule + "[u]");
    const std::string digest = transform->digest();
    avro.emplace(1, schemas::parse_avro_schema({schema}));
    const auto batch = batch_of({kafka::text_record("k", "\0\0\0\0\1"s + payload)});
    EXPECT_EQ(
        transform->apply(batch, Offset(0))->made_up_fields, (masking::FieldPaths{"id", "tier", "u"})
    );
    use(rule + "[u], schema: reduced");
    EXPECT_NE(transform->digest(), digest);
    use(rule + "[id, u], schema: reduced");
    EXPECT_EQ(
        reduced({schema}),
        R"({"type":"record","name":"n.R","fields":[)"
        R"({"default":null,"name":"id","type":["null","string"]},)"
        R"({"default":null,"name":"u","type":["null","string"]},)"
        R"({"default":1,"name":"day","type":{"logicalType":"date","type":"int"}}]})"
    );
    EXPECT_EQ(
        decoded({schema}, payload),
        R"({"id":{"string":)" + hashed("7") + R"(},"u":{"string":)" + hashed("x") + R"(},"day":2})"
    );
    EXPECT_TRUE(transform->apply(batch, Offset(0))->made_up_fields.empty());
    // A replaced registry has another schema under the same ID.
    const std::string other = R"({"type": "record", "name": "R", "fields": [
        {"name": "id", "type": ["double", "null"]}]})";
    EXPECT_EQ(decoded({other}, "\2"), R"({"id":null})");
    EXPECT_EQ(decoded({other}, "\00012345678"s), "its field id has a type that cannot be hashed");
}

TEST_F(RecordRulesTest, AReducedSchemaHasEachFormOfANestedType) {
    using std::string_literals::operator""s;
    const std::vector<std::string> texts{
        R"({"type": "record", "name": "A", "fields": [
            {"name": "city", "type": "string"}, {"name": "street", "type": "string"}]})",
        R"({"type": "record", "name": "R", "fields": [
            {"name": "home", "type": "A", "default": {"city": "c", "street": "s"},
             "examples": [{"street": "s"}]},
            {"name": "work", "type": ["int", "A"], "default": 0}, {"name": "all", "type": "A"},
            {"name": "ids", "type": {"type": "array", "items": "int"}},
            {"name": "tags", "type": {"type": "map", "values": "int"}},
            {"name": "n", "type": "int"}, {"name": "next", "type": ["null", "R"]}]})"
    };
    const std::string rule = "format: avro, key: keep, schema: reduced, ";
    use(rule + "keep: [home.city, work.city, all.*, tags.a.b, n.x, next.n], hash: [ids]");
    const std::string address = "\2C\2S";
    const std::string inner = address + "\0\2"s + address + "\0\0\12\0"s;
    EXPECT_EQ(
        decoded(texts, address + "\0\2"s + address + "\2\16\0\4\6a.b\2\2z\4\0\6\2"s + inner),
        R"({"home":{"city":"C"},"work":null,"all":{"city":"C","street":"S"},"ids":{"array":[{"string":)" +
            hashed("7") + R"(}]},"tags":{"a.b":1},"next":{"R_next":{"n":5}}})"
    );
    const std::string text = reduced(texts);
    for (const char* part :
         {R"("default":{"city":"c"})", R"({"default":null,"name":"work","type":["null","A"]})"})
        EXPECT_TRUE(text.contains(part)) << text;
    use(rule + "keep: [tags.a], hash: [tags.b]");
    EXPECT_TRUE(decoded(texts, inner).contains("all of their listed keys alike"));
    use(rule + "keep: [home]");
    EXPECT_FALSE(reduced(texts).contains("street"));
    EXPECT_TRUE(decoded(texts, inner).contains("has fields that keep does not list"));
}

TEST_F(RecordRulesTest, AHeaderIsAddedByTheReducedValue) {
    use("format: avro, keep: [b], key: keep, schema: reduced}, "
        "{format: avro, add_headers: {name: h, value: v, where: {field: b, in: [2]}}");
    avro.emplace(1, schemas::parse_avro_schema({R"({"type": "record", "name": "R", "fields": [
        {"name": "a", "type": "int"}, {"name": "b", "type": "int"}]})"}));
    const auto batch = batch_of({kafka::text_record("k", std::string("\0\0\0\0\1\2\4", 7))});
    EXPECT_EQ(transform->apply(batch, Offset(0))->records.at(0).headers.size(), 1U);
}

TEST_F(RecordRulesTest, TheFieldsOfAKeyAreHashedLikeThoseOfAValue) {
    using std::string_literals::operator""s;
    const auto deletion = [this](const std::string& key) {
        return outcome(kafka::text_record(key, std::nullopt));
    };
    use("key: hash");
    const std::string whole = transform->key_digest();
    use("format: json, key: hash_fields");
    EXPECT_NE(transform->key_digest(), whole);
    EXPECT_EQ(deletion(R"({"id":7})"), R"(tombstone of {"id":)" + hashed("7") + "}");
    EXPECT_TRUE(deletion(R"({"id":{"n":7}})").contains("cannot be hashed"));
    use("format: avro, key: hash_fields");
    const std::string id = "\0\0\0\0\2"s;
    const auto batch = batch_of({kafka::text_record(id + "\16", std::nullopt)});
    EXPECT_EQ(transform->apply(batch, Offset(0))->missing_schema, schemas::WireId{2});
    avro.emplace(2, schemas::parse_avro_schema({R"("long")"}));
    EXPECT_EQ(deletion(id + "\16"), "tombstone of " + id + "\200\1" + hashed("7").substr(1, 64));
    const auto number = batch_of({kafka::text_record("\0\0\0\0\3\16"s, "\0\0\0\0\11abc"s)});
    EXPECT_EQ(transform->apply(number, Offset(0))->missing_schema, schemas::WireId{3});
    EXPECT_EQ(deletion("plain"), "in its key, it does not begin with a schema ID");
}

TEST_F(RecordRulesTest, AnIdInAHeaderNamesTheSchemaUnlessHeadersDiffer) {
    using std::string_literals::operator""s;
    use("format: avro, keep: [a], key: keep");
    // The payload begins like the prefix of schema 1, which would keep the last byte.
    kafka::Record record = kafka::text_record("k", "\0\0\0\0\1\16"s);
    const kafka::RecordHeader id{"__value_schema_id", BufferSlice::copy_of("\0\0\0\0\2secret"s)};
    record.headers = {id, id};
    const schemas::WireId wire{2, {}, true};
    avro.emplace(1, schemas::parse_avro_schema({R"({"type": "record", "name": "R", "fields": [
        {"name": "a", "type": "int"}]})"}));
    EXPECT_EQ(transform->apply(batch_of({record}), Offset(0))->missing_schema, wire);
    avro.emplace(wire, schemas::parse_avro_schema({R"({"type": "record", "name": "R", "fields": [
        {"name": "a", "type": {"type": "fixed", "name": "F", "size": 5}},
        {"name": "b", "type": "int"}]})"}));
    const kafka::Record masked = transform->apply(batch_of({record}), Offset(0))->records.at(0);
    EXPECT_EQ(masked.value->text(), "\0\0\0\0\1\0"s);
    EXPECT_EQ(masked.headers.at(1).value->text(), "\0\0\0\0\2"s);

    const std::string refusal = schemas::unreadable_id().detail();
    record.headers.back().value = BufferSlice::copy_of("\0\0\0\0\1"s);
    EXPECT_EQ(outcome(record), refusal);
    record.headers = {{"apicurio.value.globalId", BufferSlice::copy_of("\0\0\0\0\0\0\0\2"s)}};
    EXPECT_EQ(outcome(record), refusal);
}

TEST_F(RecordRulesTest, ATombstoneKeepsTheHeaderWithItsKeysSchema) {
    using std::string_literals::operator""s;
    use("format: json, where: {field: c, in: [KR]}, deletions: all_keys");
    kafka::Record record = kafka::text_record("k", R"({"c":"EU"})");
    for (const char* name : {"__value_schema_id", "__key_schema_id", "token"})
        record.headers.push_back({name, BufferSlice::copy_of("\0\0\0\0\1"s)});
    const kafka::Record left = transform->apply(batch_of({record}), Offset(0))->records.at(0);
    EXPECT_FALSE(left.value);
    ASSERT_EQ(left.headers.size(), 1U);
    EXPECT_EQ(left.headers.front().key, "__key_schema_id");
}

TEST_F(RecordRulesTest, AReducedJsonSchemaAcceptsWhatTheMaskLeaves) {
    use("format: json, keep: [user.age, tree.*], hash: [id], key: keep, schema: reduced");
    EXPECT_EQ(
        reduced(
            {R"({"$defs": {"U": {"type": ["object", "string"], "required": ["age", "mail"],
                "minProperties": 2, "properties": {"age": {"minimum": 1}, "mail": {}}}}})",
             R"({"title": "R", "required": ["id", "card"], "additionalProperties": false,
                "$defs": {"T": {"items": {"$ref": "#/$defs/T"}}}, "properties": {
                "id": {"oneOf": [{"type": "integer"}, {"type": "string", "format": "uuid"}]},
                "card": {}, "user": {"$ref": "other#/$defs/U"}, "tree": {"$ref": "#/$defs/T"}}})"},
            "JSON"
        ),
        R"({"title":"R","required":["id"],"additionalProperties":false,"properties":{)"
        R"("id":{"anyOf":[{"type":"string"},{"type":"string"}]},)"
        R"("user":{"type":["object","null"],"required":["age"],"properties":{"age":{"minimum":1}}},)"
        R"("tree":{"items":{}}}})"
    );
    use("format: json, keep: [home], key: keep, schema: reduced");
    EXPECT_EQ(
        reduced(
            {R"({"properties": {"home": {"required": ["street"], "default": {"street": 1},
                "properties": {"street": {}}}}})"},
            "JSON"
        ),
        R"({"properties":{"home":{"properties":{}}}})"
    );
}

TEST_F(RecordRulesTest, TheReductionOfASchemaIsBounded) {
    use("format: json, keep: [a.*], key: keep, schema: reduced");
    std::string doubling = R"({"$ref": "#/0")";
    std::vector<std::string> chain{R"({"type": "record", "name": "R0", "fields": []})"};
    for (int i = 0; i < 150; ++i) {
        const std::string next = R"({"$ref": "#/)" + std::to_string(i + 1) + R"("})";
        if (i < 40)
            doubling += ", \"" + std::to_string(i) + R"(": {"allOf": [)" + next + "," + next + "]}";
        chain.push_back(
            R"({"type": "record", "name": "R)" + std::to_string(i + 1) +
            R"(", "fields": [{"name": "a", "type": "R)" + std::to_string(i) + R"("}]})"
        );
    }
    EXPECT_EQ(
        reduced({doubling + "}"}, "JSON"), "its reduced schema would be too large or too deep"
    );
    use("format: avro, keep: [a.*], key: keep, schema: reduced");
    EXPECT_EQ(reduced(chain), "its reduced schema would be too large or too deep");
}

TEST_F(RecordRulesTest, AGrownBatchIsSplitAndCoversTheSameOffsets) {
    use("where: {part: key, in: [k]}, key: hash, add_headers: {name: a, value: b}");
    std::vector<kafka::Record> records(4000, kafka::text_record("k", "v"));
    records.push_back(kafka::text_record("other", "v"));
    const auto batch = batch_of(records);
    RecordGate::Output out;
    ASSERT_TRUE(RecordGate(*transform)
                    .pass(batch, Offset(12), transform->apply(batch, Offset(12)).value(), out));
    ASSERT_EQ(out.batches.size(), 2U);
    EXPECT_EQ(out.batches[0]->base_offset(), Offset(12));
    EXPECT_EQ(out.batches[0]->next_offset(), out.batches[1]->base_offset());
    EXPECT_EQ(out.batches[1]->next_offset(), batch->next_offset());
    EXPECT_TRUE(out.batches[1]->check_crc());
    EXPECT_EQ(kafka::read_records(out.batches[1])->back().offset, Offset(4009));
}

TEST_F(RecordRulesTest, AnAnnouncementLosesItsChecksumsButATornRunStillShows) {
    use("key: drop");
    const auto batch = batch_of({kafka::text_record("k", "v")});
    kafka::MirrorRunRecord run;
    run.batch_crcs = {static_cast<std::int32_t>(batch->crc()), 1};
    RecordGate gate(*transform);
    RecordGate::Output out;
    ASSERT_TRUE(gate.pass(kafka::build_run_batch(run, {}).value(), Offset(0), {}, out));
    EXPECT_TRUE(kafka::run_announced_by(out.batches[0].view()).value()->batch_crcs.empty());
    ASSERT_TRUE(gate.pass(batch, Offset(0), {}, out));
    EXPECT_TRUE(out.batches[1]->records().empty());
    EXPECT_TRUE(out.unannounced.empty());
    ASSERT_TRUE(gate.pass(batch, Offset(0), {}, out));
    EXPECT_EQ(out.unannounced.size(), 1U);
}

}  // namespace
}  // namespace sealane::mirror
