// Record rules from their text to the batches that leave the source side.

#include "common/config/object_reader.hpp"
#include "common/config/yaml.hpp"
#include "common/kafka/records/record_batch_builder.hpp"
#include "common/kafka/records/record_reader.hpp"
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
        const auto rules = parse_record_rules("records: [{" + rule + "}]").value();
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
        return result.records.empty() ? "filtered"
                                      : std::string(result.records.front().value->text());
    }
    std::string outcome(const std::string& value) {
        return outcome(kafka::text_record("k", value));
    }

    masking::AvroSchemas avro;
    std::optional<masking::RecordTransform> transform;
};

TEST_F(RecordRulesTest, IncompleteRulesAreRefused) {
    using std::string_literals::operator""s;
    for (const char* rules :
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
          "[{topics: ['regex:a'], key: drop}]"})
        EXPECT_FALSE(parse_record_rules("records: "s + rules)) << rules;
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
        schemas::avro_to_json(*avro.at(1), masked.substr(5)).value_or(masked),
        R"({"id":7,"mail":")"s + kRfcHash + R"(","note":null,"f":0,"tags":{"y":2}})"
    );
    EXPECT_EQ(outcome("\0\0\0\0\1\20"s + rest), "filtered");
    EXPECT_EQ(outcome("\0\0\0\0\1\16"s + rest + "x"), "it is longer than its schema allows");
    EXPECT_EQ(outcome("\0\0\0\0\2\376\377\377\377\177\0"s), "it has too many empty values");
    EXPECT_EQ(outcome("plain"), "it does not begin with a schema ID");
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
