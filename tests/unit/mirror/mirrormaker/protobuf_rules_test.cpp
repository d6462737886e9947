// Record rules on Protobuf, from a rule to the value and the schema that the target gets.

#include "common/base/text.hpp"
#include "common/kafka/records/record_batch_builder.hpp"
#include "common/masking/record_transform.hpp"
#include "common/masking/rule_fields.hpp"

#include <boost/json/parse.hpp>
#include <gtest/gtest.h>

namespace sealane::masking {
namespace {

using ProtoPaths = std::vector<std::string>;

std::string wire_varint(std::uint64_t number) {
    std::string bytes;
    for (; number >= 0x80U; number >>= 7U) bytes += static_cast<char>(number | 0x80U);
    return bytes + static_cast<char>(number);
}
std::string wire_number(std::uint64_t field, std::uint64_t number) {
    return wire_varint(8 * field) + wire_varint(number);
}
std::string wire_bytes(std::uint64_t field, const std::string& bytes) {
    return wire_varint(8 * field + 2) + wire_varint(bytes.size()) + bytes;
}
std::string first_type(const std::string& message) {
    return '\0' + message;
}

class ProtobufRulesTest : public testing::Test {
 protected:
    // The last text is the schema, and it refers to the one before as other.proto.
    void use_schema(const std::vector<std::string>& texts) {
        fetched.clear();
        for (const std::string& text : texts) {
            const auto id = static_cast<schemas::SchemaId>(fetched.size() + 1);
            fetched.push_back({id, "", "PROTOBUF", text, {}});
            if (id > 1) fetched.back().references.push_back({"other.proto", id - 1});
        }
        parsed.insert_or_assign({1}, parse_fetched_schema(fetched));
    }
    void use_proto3(const std::string& text) { use_schema({"syntax = 'proto3'; " + text}); }
    void mask(ProtoPaths keep, ProtoPaths hash = {}) {
        rule.keep = std::move(keep);
        rule.hash = std::move(hash);
        rule.schema = config::MaskedSchema::kReduced;
    }
    void filter(const std::string& path, const std::string& glob) {
        using Condition = config::RecordCondition;
        rule.where = {{Condition::Part::kField, path, Condition::Test::kIn, {glob}}};
    }
    [[nodiscard]] std::vector<schemas::Schema> at_target() const {
        return schemas_after_rules({rule}, false, fetched).value();
    }
    [[nodiscard]] TransformedBatch apply(const config::RecordRule& one, const kafka::Record& record)
        const {
        kafka::RecordBatchBuilder builder({.base_offset = Offset(0)});
        EXPECT_TRUE(builder.add(record));
        const RecordTransform transform({one}, "key", parsed);
        return transform.apply(std::move(builder).build().value(), Offset(0)).value();
    }
    // Returns the JSON that a consumer at the target reads, or why nothing crosses.
    std::string outcome(const std::string& value) {
        const auto result =
            apply(rule, kafka::text_record("k", std::string("\0\0\0\0\1", 5) + value));
        if (!result.undecodable.empty()) return result.undecodable.front().why;
        if (result.records.empty()) return "filtered";
        crossed = result.records.front().value->text().substr(5);
        const auto schema = schemas::parse_protobuf_schema(at_target()).value();
        return schemas::protobuf_to_json(schema, crossed).value();
    }
    [[nodiscard]] std::string hashed(const std::string& text) const {
        const auto result = apply({.key = config::KeyAction::kHash}, kafka::text_record(text, ""));
        return concat("\"", result.records.front().key->text(), "\"");
    }

    config::RecordRule rule{.format = config::ValueFormat::kProtobuf};
    std::vector<schemas::Schema> fetched;
    ParsedSchemas parsed;
    std::string crossed;
};

TEST_F(ProtobufRulesTest, RemovedAndUnknownFieldsAreAbsentFromTheValueAndTheSchema) {
    use_proto3(R"(package shop; import "confluent/meta.proto";
        // secret
        message Secret { string secret_number = 1; }
        message Address { string city = 1; string secret_street = 2; }
        message Order {
          int64 id = 1 [(confluent.field_meta) = {doc: "secret"}];
          int32 secret_amount = 2; Secret card = 3; repeated Address stops = 4; Address shop = 5;
        })");
    mask({"stops.city", "shop.*"}, {"id"});
    const std::string unknown = wire_bytes(99, "secret");
    const std::string shop = wire_bytes(1, "Ulm") + unknown;
    EXPECT_EQ(
        boost::json::parse(outcome(
            "\2\4" + wire_number(1, 7) + wire_number(2, 5) +
            wire_bytes(3, wire_bytes(1, "secret")) + wire_bytes(4, shop + wire_bytes(2, "secret")) +
            wire_bytes(5, shop) + unknown + wire_bytes(1, "secret")
        )),
        boost::json::parse(
            R"({"id":)" + hashed("7") +
            R"(,"stops":[{"city":"Ulm"}],"shop":{"city":"Ulm","secret_street":""}})"
        )
    );
    EXPECT_FALSE(crossed.contains("secret"));
    mask({"stops.city"}, {"id"});
    EXPECT_EQ(
        at_target().back().text,
        "syntax = \"proto3\";\npackage shop;\n\nmessage Order {\n  string id = 1000001;\n"
        "  repeated .shop.Address_stops stops = 4;\n}\n\nmessage Address_stops {\n"
        "  string city = 1;\n}\n"
    );
    EXPECT_EQ(outcome(first_type("")), "its message type has none of the rule's fields");
}

TEST_F(ProtobufRulesTest, MessageIndexesInAHeaderFollowTheReducedSchema) {
    use_proto3("message Secret { string pin = 1; } message M { string a = 1; Secret pin = 2; }");
    parsed.emplace(schemas::WireId{1, {}, true}, parse_fetched_schema(fetched));
    mask({"a"});
    const std::string id("\0\0\0\0\1", 5);
    const auto transformed = [&](const std::string& indexes, const std::string& message) {
        kafka::Record record = kafka::text_record("k", message);
        record.headers.push_back({"__value_schema_id", BufferSlice::copy_of(id + indexes)});
        return apply(rule, record);
    };
    for (const std::string& kept : {wire_bytes(1, "x"), std::string()}) {
        const std::string removed = kept.empty() ? "" : wire_bytes(2, wire_bytes(1, "secret"));
        const kafka::Record masked = transformed("\2\2", kept + removed).records.at(0);
        EXPECT_EQ(masked.value->text(), kept);
        EXPECT_EQ(masked.headers.at(0).value->text(), id + '\0');
    }
    // The payload must not complete the indexes, nor the header begin the message.
    const std::string message = wire_bytes(1, "secret");
    EXPECT_EQ(transformed("", "\2\2" + message).undecodable.size(), 1U);
    EXPECT_EQ(transformed("\2", "\2" + message).undecodable.size(), 1U);
    EXPECT_EQ(transformed("\2\2" + message, "").undecodable.size(), 1U);
}

TEST_F(ProtobufRulesTest, KeptScalarsKeepTheirBytes) {
    use_proto3(R"(enum E { NO = 0; YES = 1; } message M {
        int32 a = 1; sint32 b = 2; fixed32 c = 3; double d = 4; E e = 5; repeated sint64 f = 6;
        optional bool g = 7; oneof pick { uint64 h = 8; bytes i = 9; } })");
    mask({"a", "b", "c", "d", "e", "f", "g", "h", "i"});
    const std::string value = first_type(
        wire_number(1, UINT64_MAX) + wire_number(2, 3) + "\35wxyz" + "\41stuvwxyz" +
        wire_number(5, 9) + wire_bytes(6, "\1\2") + wire_number(7, 0) + wire_bytes(9, "\xFF")
    );
    EXPECT_TRUE(outcome(value).starts_with(R"({"a":-1,"b":-2,)"));
    EXPECT_EQ(crossed, value);
}

TEST_F(ProtobufRulesTest, AnImplicitZeroIsAValueAndAnUnsetFieldIsNone) {
    use_proto3(R"(import "google/protobuf/wrappers.proto"; import "google/protobuf/timestamp.proto";
        message M { int32 n = 1; optional int32 o = 2; google.protobuf.Int64Value w = 3;
                    google.protobuf.Timestamp at = 4; double d = 5; })");
    mask({"at"}, {"n", "o", "w"});
    EXPECT_EQ(outcome(first_type("")), R"({"n":)" + hashed("0") + "}");
    const std::string json =
        outcome(first_type(wire_bytes(3, wire_number(1, 7)) + wire_bytes(4, wire_number(1, 60))));
    EXPECT_TRUE(json.contains(R"("w":)" + hashed("7"))) << json;
    EXPECT_TRUE(json.contains(R"("at":"1970-01-01T00:01:00Z")")) << json;
    filter("n", "0");
    EXPECT_NE(outcome(first_type("")), "filtered");
    filter("o", "0");
    EXPECT_EQ(outcome(first_type("")), "filtered");
    filter("d", "0");
    EXPECT_EQ(outcome(first_type("")), "its field d has a type that cannot be compared");
}

TEST_F(ProtobufRulesTest, AnUnsetStringPassesNoFilterAndGetsNoHash) {
    use_proto3("message M { string mail = 1; }");
    mask({}, {"mail"});
    EXPECT_EQ(outcome(first_type("")), R"({"mail":""})");
    EXPECT_EQ(outcome(first_type(wire_bytes(1, "a"))), R"({"mail":)" + hashed("a") + "}");
    filter("mail", "*");
    EXPECT_EQ(outcome(first_type("")), "filtered");
}

TEST_F(ProtobufRulesTest, AClassOfTheOriginalSchemaReadsNoHashAsNumbers) {
    use_proto3("message M { repeated int64 ids = 1; map<string, int32> m = 2; }");
    mask({}, {"ids", "m.a"});
    const std::string json = outcome(
        first_type(wire_bytes(1, "\7") + wire_bytes(2, wire_bytes(1, "a") + wire_number(2, 7)))
    );
    EXPECT_EQ(json, R"({"ids":[)" + hashed("7") + R"(],"m":{"a":)" + hashed("7") + "}}");
    const auto original = schemas::parse_protobuf_schema(fetched).value();
    EXPECT_EQ(schemas::protobuf_to_json(original, crossed).value(), R"({"ids":[],"m":{}})");
}

TEST_F(ProtobufRulesTest, AFilterJudgesWhatAConsumerWouldRead) {
    use_proto3("message M { enum C { EU = 0; KR = 1; } C c = 1; repeated M items = 2; }");
    filter("c", "KR");
    const std::string korea = wire_number(1, 1);
    EXPECT_NE(outcome(first_type(korea)), "filtered");
    EXPECT_EQ(outcome(first_type(korea + wire_number(1, 0))), "filtered");
    filter("items.c", "KR");
    EXPECT_NE(outcome(first_type(wire_bytes(2, korea))), "filtered");
    EXPECT_EQ(outcome(first_type(wire_bytes(2, korea) + wire_bytes(2, ""))), "filtered");
    mask({"items"});
    EXPECT_TRUE(outcome(first_type(wire_bytes(2, korea))).contains("keep does not list"));
}

TEST_F(ProtobufRulesTest, APathNamesTheKeysOfAMapInBothOfItsNotations) {
    const auto entry = [](const char* key, const char* value) {
        return wire_bytes(1, wire_bytes(1, key) + wire_bytes(2, value));
    };
    const std::string value =
        first_type(entry("b.c", "1") + entry("a", "old") + entry("card", "2") + entry("a", "3"));
    for (const char* text :
         {"message M { map<string, string> m = 1; }",
          "message M { repeated MEntry m = 1; message MEntry { option map_entry = true; "
          "string key = 1; string value = 2; } }"}) {
        use_proto3(text);
        mask({"m.a", "m.b.c"});
        EXPECT_EQ(outcome(value), R"({"m":{"a":"3","b.c":"1"}})");
        mask({"m.a"}, {"m.card"});
        EXPECT_TRUE(outcome(value).contains("must treat all of their listed keys alike"));
    }
}

TEST_F(ProtobufRulesTest, ReferencedTypesAreCopiedWithTheirDefaults) {
    use_schema(
        {"package old; enum Size { SMALL = 1; } message Box { optional int32 n = 1 [default = 5]; "
         "required Size size = 2; optional string t = 3 [default = 'a\"']; }",
         R"(syntax = "proto3"; import "other.proto"; import "google/type/date.proto";
            message M { old.Box box = 1; google.type.Date day = 2; })"}
    );
    mask({"box.*", "day"});
    EXPECT_EQ(
        outcome(first_type(wire_bytes(1, wire_number(2, 1)) + wire_bytes(2, wire_number(1, 2027)))),
        R"({"box":{"size":"SMALL"},"day":{"year":2027}})"
    );
    ASSERT_EQ(at_target().size(), 1U);
    EXPECT_TRUE(at_target().back().text.contains("optional int32 n = 1 [default = 5];"));
    use_proto3(R"(import "other.proto"; message M { old.Box box = 1; })");
    EXPECT_TRUE(outcome(first_type("")).contains("a type that no reference defines"));
}

TEST_F(ProtobufRulesTest, ANestedIndexIsRefusedIfSerializersDisagreeAboutIt) {
    using std::string_literals::operator""s;
    mask({"a", "b"});
    use_proto3(
        "message M { map<string, M> m = 1; message A { int32 a = 1; } message B { int32 b = 1; } }"
    );
    EXPECT_EQ(outcome("\4\0\0\10\1"s), R"({"a":1})");
    EXPECT_TRUE(outcome("\4\0\2\10\1"s).contains("ambiguous"));
    EXPECT_EQ(outcome("\4\0\4\10\1"s), R"({"b":1})");
    for (const std::string& bad : {""s, "\2\2"s, "\1"s, "\4\0\6"s})
        EXPECT_EQ(outcome(bad), "it has a message index that its schema lacks");
}

TEST_F(ProtobufRulesTest, AnUpdateThatStopsMatchingBecomesADeletion) {
    use_proto3(R"(message Envelope { Value before = 1; Value after = 2; string op = 3;
                  message Value { string c = 1; string card = 2; } })");
    mask({"c"});
    filter("c", "KR");
    rule.envelope = config::Envelope::kDebezium;
    const auto row = [](const char* country) {
        return wire_bytes(1, country) + wire_bytes(2, "x");
    };
    const std::string json =
        outcome(first_type(wire_bytes(1, row("KR")) + wire_bytes(2, row("EU")) + wire_bytes(3, "u"))
        );
    EXPECT_EQ(crossed, first_type(wire_bytes(1, wire_bytes(1, "KR")) + wire_bytes(3, "d"))) << json;
}

TEST_F(ProtobufRulesTest, InputPastALimitIsRefused) {
    use_proto3("message M { repeated M m = 1; string s = 2; }");
    mask({"m.*"});
    std::string deep;
    for (std::size_t i = 1; i < schemas::kProtobufDepthMax; ++i) deep = wire_bytes(1, deep);
    EXPECT_TRUE(apply(rule, kafka::text_record("k", std::string("\0\0\0\0\1\0", 6) + deep))
                    .undecodable.empty());
    EXPECT_EQ(outcome(first_type(wire_bytes(1, deep))), "it is nested deeper than 64 levels");
    std::string wide;
    for (std::size_t i = 0; i < schemas::kProtobufFieldsMax / 3; ++i) wide += wire_bytes(1, "");
    EXPECT_EQ(outcome(first_type(wide)), "it has more than 1000000 fields");
    EXPECT_EQ(outcome(first_type(wire_bytes(2, "\xFF"))), "it has a string that is not UTF-8");
    EXPECT_EQ(outcome(first_type("\x12\x05x")), "it is not a valid Protobuf message");
    std::string nested;
    for (int i = 0; i < 100'000; ++i) nested += "message M {";
    use_proto3(nested);
    EXPECT_EQ(outcome(first_type("")), "its Protobuf schema has more than 30 levels");
    use_proto3("\nmessage M { secret }");
    EXPECT_EQ(outcome(first_type("")), "its Protobuf schema has a syntax error in line 2");
}

}  // namespace
}  // namespace sealane::masking
