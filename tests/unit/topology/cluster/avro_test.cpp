#include "common/schemas/avro.hpp"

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
