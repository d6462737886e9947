#include "common/base/base64.hpp"
#include "common/base/text.hpp"
#include "common/schemas/protobuf_types.hpp"

#include <google/protobuf/compiler/parser.h>
#include <google/protobuf/io/tokenizer.h>
#include <google/protobuf/io/zero_copy_stream_impl_lite.h>

#include <algorithm>
#include <array>
#include <map>

namespace sealane::schemas {
namespace {

// Besides google/protobuf, Confluent's serializers import these files without a reference.
struct StandardProtoFile {
    std::string_view name;
    std::string_view declarations;
};
constexpr std::array<StandardProtoFile, 9> kStandardProtoFiles{{
    {"confluent/type/decimal.proto",
     "message Decimal { bytes value = 1; uint32 precision = 2; int32 scale = 3; }"},
    {"google/type/date.proto", "message Date { int32 year = 1; int32 month = 2; int32 day = 3; }"},
    {"google/type/timeofday.proto",
     "message TimeOfDay { int32 hours = 1; int32 minutes = 2; int32 seconds = 3; "
     "int32 nanos = 4; }"},
    {"google/type/datetime.proto",
     "import 'google/protobuf/duration.proto'; "
     "message DateTime { int32 year = 1; int32 month = 2; int32 day = 3; int32 hours = 4; "
     "int32 minutes = 5; int32 seconds = 6; int32 nanos = 7; oneof time_offset { "
     "google.protobuf.Duration utc_offset = 8; TimeZone time_zone = 9; } } "
     "message TimeZone { string id = 1; string version = 2; }"},
    {"google/type/dayofweek.proto",
     "enum DayOfWeek { DAY_OF_WEEK_UNSPECIFIED = 0; MONDAY = 1; TUESDAY = 2; WEDNESDAY = 3; "
     "THURSDAY = 4; FRIDAY = 5; SATURDAY = 6; SUNDAY = 7; }"},
    {"google/type/fraction.proto",
     "message Fraction { int64 numerator = 1; int64 denominator = 2; }"},
    {"google/type/latlng.proto", "message LatLng { double latitude = 1; double longitude = 2; }"},
    {"google/type/money.proto",
     "message Money { string currency_code = 1; int64 units = 2; int32 nanos = 3; }"},
    {"google/type/postal_address.proto",
     "message PostalAddress { int32 revision = 1; string region_code = 2; "
     "string language_code = 3; string postal_code = 4; string sorting_code = 5; "
     "string administrative_area = 6; string locality = 7; string sublocality = 8; "
     "repeated string address_lines = 9; repeated string recipients = 10; "
     "string organization = 11; }"},
}};

// Without collectors, libprotobuf would log its errors, which quote the schema. Its version 22 has
// renamed their methods.
struct ProtoSyntaxErrors : pb::io::ErrorCollector {
#if GOOGLE_PROTOBUF_VERSION >= 4022000
    void RecordError(int line, int, absl::string_view) override { lines.insert(line + 1); }
#else
    void AddError(int line, int, const std::string&) override { lines.insert(line + 1); }
#endif
    std::set<int> lines;
};

struct IgnoredProtoErrors : pb::DescriptorPool::ErrorCollector {
#if GOOGLE_PROTOBUF_VERSION >= 4022000
    using Text = absl::string_view;
    void RecordError(Text, Text, const pb::Message*, ErrorLocation, Text) override {}
#else
    using Text = const std::string&;
    void AddError(Text, Text, const pb::Message*, ErrorLocation, Text) override {}
#endif
};

std::unexpected<Error> proto_schema_has(const std::string& problem) {
    return fail(ErrorCode::kMalformed, "its Protobuf schema has " + problem);
}

struct ProtoFile {
    pb::FileDescriptorProto descriptor;
    bool has_implicit_entries = false;
};

// Returns a text with the same lines that every version of the parser reads alike. Old versions
// recurse without a limit. New ones refuse `option map_entry`, which Confluent's registry writes.
Result<std::string> portable_proto_text(
    std::string_view text, ProtoSyntaxErrors& errors, ProtoFile& file
) {
    pb::io::ArrayInputStream input(text.data(), static_cast<int>(text.size()));
    pb::io::Tokenizer tokens(&input, &errors);
    std::string out;
    std::size_t braces = 0;
    for (int line = 0; errors.lines.empty() && tokens.Next();) {
        const std::string& token = tokens.current().text;
        const std::string& previous = tokens.previous().text;
        if (out.empty() && token == "edition")
            return proto_schema_has("an edition; only proto2 and proto3 are supported");
        if (out.empty() && token != "syntax") out = "syntax = 'proto2';";
        if (token == "{" && ++braces > kProtobufBracesMax)
            return proto_schema_has(concat("more than ", kProtobufBracesMax, " levels"));
        if (token == "}" && braces > 0) --braces;
        if (previous == "map" && token == "<") file.has_implicit_entries = true;
        for (; line < tokens.current().line; ++line) out += '\n';
        out.append(previous == "option" && token == "map_entry" ? "(map_entry)" : token) += ' ';
    }
    if (out.empty() && errors.lines.empty()) return proto_schema_has("no declarations");
    return out;
}

Result<ProtoFile> parse_proto_file(std::string_view text) {
    ProtoFile file;
    if (const auto bytes = decode_base64(text);
        bytes && file.descriptor.ParsePartialFromString(*bytes))
        return file;
    file.descriptor.Clear();
    ProtoSyntaxErrors errors;
    SEALANE_TRY(const std::string portable, portable_proto_text(text, errors, file));
    if (errors.lines.empty()) {
        pb::io::ArrayInputStream input(portable.data(), static_cast<int>(portable.size()));
        pb::io::Tokenizer tokens(&input, &errors);
        pb::compiler::Parser parser;
        parser.RecordErrorsTo(&errors);
        if (parser.Parse(&tokens, &file.descriptor) && errors.lines.empty()) return file;
    }
    return proto_schema_has(
        concat("a syntax error in line ", errors.lines.empty() ? 1 : *errors.lines.begin())
    );
}

// Removes what does not affect the encoding, so that a schema needs no file that only defines
// options. It counts the rest against the limits.
class ProtoFileStripper {
 public:
    Status strip(pb::FileDescriptorProto& file) {
        const std::string_view syntax = file.syntax();
        if (!syntax.empty() && syntax != "proto2" && syntax != "proto3")
            return proto_schema_has("an edition; only proto2 and proto3 are supported");
        file.DiscardUnknownFields();
        file.clear_options();
        file.clear_service();
        file.clear_extension();
        file.clear_source_code_info();
        file.clear_weak_dependency();
        const std::size_t scope = file.package().size();
        SEALANE_CHECK(count(members_, scope));
        for (auto& type : *file.mutable_enum_type()) SEALANE_CHECK(strip(type, scope));
        for (auto& type : *file.mutable_message_type()) SEALANE_CHECK(strip(type, scope));
        return {};
    }

 private:
    Status count(std::size_t& counter, std::size_t name_bytes) {
        ++counter;
        if (name_bytes > kProtobufNameBytesMax)
            return proto_schema_has(concat("a name of more than ", kProtobufNameBytesMax, " bytes")
            );
        if (types_ > kProtobufTypesMax)
            return proto_schema_has(concat("more than ", kProtobufTypesMax, " types"));
        if (members_ > kProtobufMembersMax)
            return proto_schema_has(concat("more than ", kProtobufMembersMax, " fields"));
        return {};
    }

    Status strip(pb::EnumDescriptorProto& type, std::size_t scope) {
        SEALANE_CHECK(count(types_, scope + type.name().size()));
        type.clear_options();
        type.clear_reserved_range();
        type.clear_reserved_name();
        std::set<int> numbers;
        for (auto& value : *type.mutable_value()) {
            SEALANE_CHECK(count(members_, scope + value.name().size()));
            value.clear_options();
            if (!numbers.insert(value.number()).second)
                type.mutable_options()->set_allow_alias(true);
        }
        return {};
    }

    Status strip(pb::DescriptorProto& type, std::size_t outer) {
        const std::size_t scope = outer + 1 + type.name().size();
        SEALANE_CHECK(count(types_, scope));
        if (static_cast<std::size_t>(type.field_size()) > kProtobufWidthMax)
            return proto_schema_has(
                concat("a message with more than ", kProtobufWidthMax, " fields")
            );
        bool is_entry = type.options().map_entry();
        for (const auto& option : type.options().uninterpreted_option())
            if (option.name_size() == 1 && option.name(0).name_part() == "map_entry")
                is_entry = option.identifier_value() == "true";
        type.clear_options();
        if (is_entry) type.mutable_options()->set_map_entry(true);
        type.clear_extension();
        type.clear_extension_range();
        type.clear_reserved_range();
        type.clear_reserved_name();
        for (auto& field : *type.mutable_field()) {
            SEALANE_CHECK(count(members_, scope + field.name().size()));
            field.clear_options();
            field.clear_json_name();
        }
        for (auto& choice : *type.mutable_oneof_decl()) {
            SEALANE_CHECK(count(members_, scope + choice.name().size()));
            choice.clear_options();
        }
        for (auto& inner : *type.mutable_enum_type()) SEALANE_CHECK(strip(inner, scope));
        for (auto& inner : *type.mutable_nested_type()) SEALANE_CHECK(strip(inner, scope));
        return {};
    }

    std::size_t types_ = 0;
    std::size_t members_ = 0;
};

class ProtoFileLoader {
 public:
    ProtoFileLoader(const std::vector<Schema>& fetched, ProtobufTypes& types) : types_(types) {
        for (const Schema& schema : fetched)
            for (const Schema::Reference& reference : schema.references)
                if (const auto found = std::ranges::find(fetched, reference.id, &Schema::id);
                    found != fetched.end())
                    referenced_.emplace(reference.name, found->text);
    }

    Status load_root(std::string_view text) {
        SEALANE_TRY(ProtoFile file, parse(text));
        types_.has_implicit_entries = file.has_implicit_entries;
        SEALANE_TRY(types_.root, build("the root.proto", file.descriptor));
        return {};
    }

 private:
    static constexpr std::size_t kImportsMax = 500;

    Result<ProtoFile> parse(std::string_view text) {
        bytes_ += text.size();
        if (bytes_ > kProtobufSchemaBytesMax)
            return proto_schema_has(concat("more than ", kProtobufSchemaBytesMax, " bytes"));
        return parse_proto_file(text);
    }

    // An unknown file is empty, which suffices if it only defines options.
    Status load_import(const std::string& name) {
        if (!imported_.insert(name).second) return {};
        if (imported_.size() > kImportsMax)
            return proto_schema_has(concat("more than ", kImportsMax, " imports"));
        const auto* const standard =
            std::ranges::find(kStandardProtoFiles, name, &StandardProtoFile::name);
        const pb::FileDescriptor* const compiled =
            name.starts_with("google/protobuf/")
                ? pb::DescriptorPool::generated_pool()->FindFileByName(name)
                : nullptr;
        ProtoFile file;
        if (compiled != nullptr) {
            compiled->CopyTo(&file.descriptor);
            if (file.descriptor.syntax() != "proto3") file.descriptor.clear_syntax();
        } else if (referenced_.contains(name)) {
            SEALANE_TRY(file, parse(referenced_.at(name)));
        } else if (standard != kStandardProtoFiles.end()) {
            SEALANE_TRY(file, parse(concat("syntax = 'proto3'; ", standard->declarations)));
            file.descriptor.set_package(name.substr(0, name.find('/')) + ".type");
        }
        SEALANE_TRY(const auto* const built, build(name, file.descriptor));
        if (compiled != nullptr || !referenced_.contains(name)) types_.standard_files.insert(built);
        return {};
    }

    Result<const pb::FileDescriptor*> build(
        const std::string& name, pb::FileDescriptorProto& file
    ) {
        file.set_name(name);
        SEALANE_CHECK(stripper_.strip(file));
        for (const std::string& imported : file.dependency()) SEALANE_CHECK(load_import(imported));
        IgnoredProtoErrors errors;
        const pb::FileDescriptor* const built =
            types_.pool.BuildFileCollectingErrors(file, &errors);
        if (built == nullptr)
            return proto_schema_has("an invalid declaration, or a type that no reference defines");
        if (file.syntax() != "proto3") types_.proto2_files.insert(built);
        return built;
    }

    ProtobufTypes& types_;
    std::map<std::string, std::string_view> referenced_;  // texts, by the names of their files
    std::set<std::string> imported_;
    ProtoFileStripper stripper_;
    std::size_t bytes_ = 0;
};

}  // namespace

Result<ProtobufSchema> parse_protobuf_schema(const std::vector<Schema>& fetched) {
    if (fetched.empty() || fetched.back().type != "PROTOBUF")
        return fail(ErrorCode::kMalformed, "its schema is not a Protobuf schema");
    auto types = std::make_shared<ProtobufTypes>();
    SEALANE_CHECK(ProtoFileLoader(fetched, *types).load_root(fetched.back().text));
    std::size_t fingerprint = 0;
    for (const Schema& schema : fetched)
        fingerprint = 31 * fingerprint + std::hash<std::string>{}(schema.text);
    return ProtobufSchema{std::move(types), fingerprint};
}

}  // namespace sealane::schemas
