#include "common/schemas/avro.hpp"

#include "topology/cluster/avro_encoder.hpp"

#include <gtest/gtest.h>

namespace sealane::schemas {
namespace {

using namespace std::string_view_literals;

std::string avro_text(const std::vector<std::string>& schemas, std::string_view bytes) {
    const auto schema = parse_avro_schema(schemas);
    if (!schema) return schema.error().detail();
    const auto json = avro_to_json(*schema, bytes, 10'000);
    return json ? *json : json.error().detail();
}

constexpr const char* kAvroChain =
    R"({"type":"record","name":"a.Link","fields":[{"name":"next","type":["null","Link"]}]})";

TEST(Avro, WritesEveryTypeInTheJsonEncoding) {
    EXPECT_EQ(avro_text({R"("long")"}, "\x7f"), "-64");
    EXPECT_EQ(avro_text({R"({"type":"int","logicalType":"date"})"}, "\x80\x01"), "64");
    EXPECT_EQ(avro_text({R"("float")"}, "\xcd\xcc\xcc\x3d"), "0.1");
    EXPECT_EQ(avro_text({R"("double")"}, "\0\0\0\0\0\0\xf0\xff"sv), R"("-Infinity")");
    EXPECT_EQ(avro_text({R"("bytes")"}, "\x04z\xff"), "\"z\u00ff\"");
    EXPECT_EQ(avro_text({R"({"type":"fixed","name":"F","size":2})"}, "\"\n"), R"("\"\n")");
    EXPECT_EQ(avro_text({R"({"type":"map","values":"boolean"})"}, "\2\2k\1\0"sv), R"({"k":true})");
    EXPECT_EQ(avro_text({R"({"type":"array","items":"long"})"}, "\3\4\6\x36\2\1\0"sv), "[3,27,-1]");
    EXPECT_EQ(avro_text({kAvroChain}, "\2\0"sv), R"({"next":{"a.Link":{"next":null}}})");
    const std::string suit = R"({"type":"enum","name":"E","namespace":"b","symbols":["X","Y"]})";
    EXPECT_EQ(avro_text({suit, R"(["string","b.E"])"}, "\2\2"), R"({"b.E":"Y"})");
}

TEST(Avro, RefusesWhatIsBrokenOrUnbounded) {
    EXPECT_EQ(avro_text({R"("b.E")"}, ""), "the type b.E is not defined");
    EXPECT_EQ(avro_text({R"("long")"}, "\2xy"), "2 bytes follow the value");
    EXPECT_TRUE(avro_text({R"("string")"}, "\6x").contains("exceeds the record"));
    EXPECT_TRUE(avro_text({R"("string")"}, "\1").contains("negative"));
    EXPECT_TRUE(avro_text({kAvroChain}, "\4").contains("index"));
    EXPECT_TRUE(avro_text({kAvroChain}, std::string(1000, '\2')).contains("nested deeper"));
    EXPECT_TRUE(avro_text({std::string(1000, '[')}, "").contains("not valid JSON"));
    const std::string nulls = R"({"type":"array","items":"null"})";
    EXPECT_TRUE(avro_text({nulls}, "\xfe\xff\xff\xff\xff\x7f").contains("more than 10000 bytes"));
}

// Returns the value as it is read back, or why it was refused.
std::string through_avro(const std::string& schema_text, std::string_view json) {
    const auto schema = parse_avro_schema({schema_text});
    if (!schema) return schema.error().detail();
    const auto bytes = topology::avro_from_json(*schema, json);
    return bytes ? avro_text({schema_text}, *bytes) : bytes.error().detail();
}

constexpr const char* kAvroPrice =
    R"({"type":"bytes","logicalType":"decimal","precision":22,"scale":2})";

TEST(AvroEncoder, WritesWhatIsReadBackUnchanged) {
    const std::vector<std::pair<std::string, std::string>> values{
        {R"("long")", "-9223372036854775808"},
        {R"("int")", "2147483647"},
        {R"("float")", "0.1"},
        {R"("double")", "2.2250738585072014e-308"},
        {R"("double")", "-0.30000000000000004"},
        {R"("double")", R"("NaN")"},
        {R"("string")", R"("12")"},
        {R"("bytes")", "\"z\u00ff\\u0080\""},
        {R"({"type":"enum","name":"E","symbols":["X","Y"]})", R"("Y")"},
        {R"({"type":"map","values":{"type":"array","items":"boolean"}})",
         R"({"a":[true,false],"b":[]})"},
        {R"({"type":"array","items":"long"})", "[0,-1,64]"},
        {kAvroChain, R"({"next":{"a.Link":{"next":null}}})"},
        {kAvroPrice, R"("0.00")"},
        {kAvroPrice, R"("1.28")"},
        {kAvroPrice, R"("-1.28")"},
        {kAvroPrice, R"("-1.29")"},
        {kAvroPrice, R"("-99999999999999999999.99")"},
        {R"({"type":"fixed","name":"F","size":4,"logicalType":"decimal","precision":9})", R"("-2")"
        },
    };
    for (const auto& [schema, json] : values) EXPECT_EQ(through_avro(schema, json), json) << schema;
    EXPECT_EQ(topology::avro_from_json(*parse_avro_schema({kAvroPrice}), "123.45"), "\x04\x30\x39");
}

TEST(AvroEncoder, FillsInDefaultsAndFindsTheBranchOfAUnion) {
    EXPECT_EQ(
        through_avro(kAvroChain, R"({"next":{"next":null}})"),
        R"({"next":{"a.Link":{"next":null}}})"
    );
    const std::string tags = R"(["null",{"type":"map","values":"string"}])";
    EXPECT_EQ(through_avro(tags, R"({"map":"x"})"), R"({"map":{"map":"x"}})");
    const std::string order = R"({"type":"record","name":"O","fields":[
        {"name":"n","type":["int","long"],"default":1},
        {"name":"p","type":{"type":"bytes","logicalType":"decimal","precision":5,"scale":2},"default":"09"}]})";
    EXPECT_EQ(through_avro(order, "{}"), R"({"n":{"int":1},"p":"123.45"})");
    EXPECT_EQ(
        through_avro(order, R"({"n":4000000000,"p":2})"), R"({"n":{"long":4000000000},"p":"2.00"})"
    );
    EXPECT_TRUE(through_avro(order, R"({"n":2})").starts_with(".n fits several of int, long"));
}

TEST(AvroEncoder, RefusesWhatWouldBeChangedOrIsUnbounded) {
    EXPECT_EQ(through_avro(R"("int")", "2147483648"), "it is not a valid int");
    EXPECT_EQ(through_avro(R"("long")", "1.5"), "it is not a valid long");
    EXPECT_EQ(through_avro(R"("float")", "1e39"), "it is not a valid float");
    EXPECT_EQ(through_avro(R"("string")", "12"), "it is not a valid string");
    EXPECT_TRUE(through_avro(R"("long")", "1 2").contains("not valid JSON"));
    EXPECT_TRUE(through_avro(R"("bytes")", R"("\u0100")").contains("only the characters"));
    for (const char* number : {"1.234", "1e2", R"("")", R"("-")", "100000000000000000000"})
        EXPECT_TRUE(through_avro(kAvroPrice, number).contains("20 digits before")) << number;
    EXPECT_EQ(through_avro(kAvroChain, "{}"), ".next is missing, and has no default");
    EXPECT_EQ(
        through_avro(kAvroChain, R"({"next":{"nxt":1}})"), ".next.nxt is not a field of a.Link"
    );
    const std::string endless =
        R"({"type":"record","name":"R","fields":[{"name":"r","type":"R","default":{}}]})";
    EXPECT_TRUE(through_avro(endless, "{}").ends_with("is nested too deeply"));
}

TEST(Avro, WritesDecimalsExactly) {
    const std::string price = R"({"type":"bytes","logicalType":"decimal","precision":9,"scale":2})";
    EXPECT_EQ(avro_text({price}, "\x04\x30\x39"), R"("123.45")");
    EXPECT_EQ(avro_text({price}, "\x04\xcf\xc7"), R"("-123.45")");
    EXPECT_EQ(avro_text({price}, "\x02\xff"), R"("-0.01")");
    EXPECT_EQ(avro_text({R"(["null",)" + price + "]"}, "\2\2\0"sv), R"({"bytes":"0.00"})");
    const std::string wide =
        R"({"type":"fixed","name":"F","size":16,"logicalType":"decimal","precision":38})";
    EXPECT_EQ(
        avro_text({wide}, '\xc0' + std::string(15, '\0')),
        R"("-85070591730234615865843651857942052864")"
    );
    EXPECT_EQ(avro_text({R"({"type":"bytes","logicalType":"decimal"})"}, "\2z"), R"("z")");
    EXPECT_TRUE(avro_text({price}, "\x80\x08" + std::string(512, 'z')).contains("1000 digits"));
}

}  // namespace
}  // namespace sealane::schemas
