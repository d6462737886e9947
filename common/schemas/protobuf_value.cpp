#include "common/base/printable.hpp"
#include "common/base/text.hpp"
#include "common/schemas/avro_input.hpp"
#include "common/schemas/protobuf_types.hpp"

#include <google/protobuf/io/coded_stream.h>
#include <google/protobuf/io/zero_copy_stream_impl_lite.h>
#include <google/protobuf/util/json_util.h>
#include <google/protobuf/util/type_resolver.h>
#include <google/protobuf/util/type_resolver_util.h>

namespace sealane::schemas {
namespace {

std::unexpected<Error> invalid_protobuf() {
    return fail(ErrorCode::kMalformed, "it is not a valid Protobuf message");
}

// The entry type of a field `map<K, V>` is nested too. Confluent's Java serializer does not count
// it, and others do. The wrong type would give a value the name of another field.
Result<const pb::Descriptor*> nested_message_type(
    const ProtobufTypes& types, const pb::Descriptor& outer, int index
) {
    const auto is_entry = [&outer](int i) { return outer.nested_type(i)->options().map_entry(); };
    const pb::Descriptor* found = is_entry(index) ? nullptr : outer.nested_type(index);
    for (int i = 0, left = index; types.has_implicit_entries && i < outer.nested_type_count();
         ++i) {
        if (is_entry(i) || left-- != 0) continue;
        if (found != nullptr && i != index)
            return fail(
                ErrorCode::kMalformed,
                "its message index is ambiguous; declare nested messages before map fields"
            );
        found = outer.nested_type(i);
    }
    if (found != nullptr) return found;
    return fail(ErrorCode::kMalformed, "its message index names the entry of a map");
}

// The indexes are a count and as many numbers, which are encoded like Avro's. No index means [0].
Result<const pb::Descriptor*> take_message_type(const ProtobufTypes& types, AvroInput& input) {
    const auto unknown = [] {
        return fail(ErrorCode::kMalformed, "it has a message index that its schema lacks");
    };
    const auto count = input.take_index(kProtobufBracesMax + 1);
    if (!count || types.root->message_type_count() == 0) return unknown();
    const pb::Descriptor* type = types.root->message_type(0);
    for (std::size_t level = 0; level < *count; ++level) {
        const int choices =
            level == 0 ? types.root->message_type_count() : type->nested_type_count();
        const auto index = input.take_index(static_cast<std::size_t>(choices));
        if (!index) return unknown();
        if (level == 0) {
            type = types.root->message_type(static_cast<int>(*index));
        } else {
            SEALANE_TRY(type, nested_message_type(types, *type, static_cast<int>(*index)));
        }
    }
    return type;
}

// Checks a message against the limits before libprotobuf allocates it. It also refuses text that is
// not UTF-8, of which libprotobuf would log each instance.
class ProtobufLimitCheck {
 public:
    Status check(const pb::Descriptor& type, std::string_view rest, std::size_t depth) {
        if (depth >= kProtobufDepthMax)
            return fail(
                ErrorCode::kMalformed,
                concat("it is nested deeper than ", kProtobufDepthMax, " levels")
            );
        SEALANE_CHECK(count(static_cast<std::size_t>(type.field_count())));
        while (!rest.empty()) {
            SEALANE_TRY(const std::uint64_t tag, take_varint(rest));
            if (tag > UINT32_MAX) return invalid_protobuf();
            SEALANE_TRY(const std::string_view bytes, take_field(rest, tag & 7U));
            SEALANE_CHECK(count(1));
            const auto* const field = type.FindFieldByNumber(static_cast<int>(tag >> 3U));
            if (field == nullptr || (tag & 7U) != kSized) continue;
            if (field->type() == pb::FieldDescriptor::TYPE_MESSAGE)
                SEALANE_CHECK(check(*field->message_type(), bytes, depth + 1));
            if (field->is_packable()) SEALANE_CHECK(count(bytes.size() / 4));
            if (field->type() == pb::FieldDescriptor::TYPE_STRING && !is_utf8(bytes))
                return fail(ErrorCode::kMalformed, "it has a string that is not UTF-8");
        }
        return {};
    }

 private:
    enum WireType : std::uint8_t { kVarint, kFixed64, kSized, kGroup, kGroupEnd, kFixed32 };

    Status count(std::size_t fields) {
        fields_ += fields;
        if (fields_ <= kProtobufFieldsMax) return {};
        return fail(
            ErrorCode::kMalformed, concat("it has more than ", kProtobufFieldsMax, " fields")
        );
    }

    static Result<std::uint64_t> take_varint(std::string_view& rest) {
        const auto number = read_uvarint(std::as_bytes(std::span(rest)), kMaxVarlongBytes);
        if (!number) return invalid_protobuf();
        rest.remove_prefix(number->length);
        return number->value;
    }

    static Result<std::string_view> take_field(std::string_view& rest, std::uint64_t wire_type) {
        std::uint64_t size = wire_type == kFixed64 ? 8 : 4;
        if (wire_type == kVarint || wire_type == kSized) {
            SEALANE_TRY(size, take_varint(rest));
            if (wire_type == kVarint) size = 0;
        } else if (wire_type != kFixed64 && wire_type != kFixed32) {
            return fail(ErrorCode::kMalformed, "it has a group, or is not a Protobuf message");
        }
        if (size > rest.size()) return invalid_protobuf();
        std::string_view bytes = rest.substr(0, size);
        rest.remove_prefix(size);
        return bytes;
    }

    std::size_t fields_ = 0;
};

struct BoundedJsonOutput : pb::io::CopyingOutputStream {
    explicit BoundedJsonOutput(std::size_t most_bytes) : limit(most_bytes) {}
    bool Write(const void* bytes, int size) override {
        if (text.size() > limit) return false;
        text.append(static_cast<const char*>(bytes), static_cast<std::size_t>(size));
        return true;
    }
    std::size_t limit;
    std::string text;  // it is incomplete if it exceeds the limit
};

// Version 26 has renamed the option.
void print_implicit_zeros(auto& options) {
    if constexpr (requires { options.always_print_fields_with_no_presence; }) {
        options.always_print_fields_with_no_presence = true;
    } else {
        options.always_print_primitive_fields = true;
    }
}

std::string with_sorted_maps(const pb::Message& message) {
    std::string bytes;
    {
        pb::io::StringOutputStream stream(&bytes);
        pb::io::CodedOutputStream coded(&stream);
        coded.SetSerializationDeterministic(true);
        (void)message.SerializePartialToCodedStream(&coded);  // it fails only above 2 GiB
    }
    return bytes;
}

}  // namespace

Result<ProtobufValue> parse_protobuf_value(const ProtobufTypes& types, std::string_view value) {
    if (value.size() > kProtobufValueBytesMax)
        return fail(
            ErrorCode::kMalformed, concat("it has more than ", kProtobufValueBytesMax, " bytes")
        );
    AvroInput input(value);
    SEALANE_TRY(const pb::Descriptor* const type, take_message_type(types, input));
    const std::string_view bytes = input.rest();
    SEALANE_CHECK(ProtobufLimitCheck().check(*type, bytes, 0));
    std::unique_ptr<pb::Message> message(types.factory.GetPrototype(type)->New());
    if (!message->ParsePartialFromArray(bytes.data(), static_cast<int>(bytes.size())))
        return invalid_protobuf();
    return ProtobufValue{value.substr(0, value.size() - bytes.size()), std::move(message)};
}

Result<std::string> protobuf_to_json(
    const ProtobufSchema& schema, std::string_view value, std::size_t limit
) {
    const ProtobufTypes& types = *schema.types;
    SEALANE_TRY(const ProtobufValue parsed, parse_protobuf_value(types, value));
    pb::Message& message = *parsed.message;
    message.DiscardUnknownFields();
    const std::string bytes = with_sorted_maps(message);
    const std::string host = "type.googleapis.com";
    const std::unique_ptr<pb::util::TypeResolver> resolver(
        pb::util::NewTypeResolverForDescriptorPool(host, &types.pool)
    );
    pb::util::JsonPrintOptions options;
    options.preserve_proto_field_names = true;
    if (!types.proto2_files.contains(types.root)) print_implicit_zeros(options);
    const std::string url = host + "/" + std::string(message.GetDescriptor()->full_name());
    pb::io::ArrayInputStream input(bytes.data(), static_cast<int>(bytes.size()));
    BoundedJsonOutput json(limit);
    pb::io::CopyingOutputStreamAdaptor output(&json);
    const bool is_converted =
        pb::util::BinaryToJsonStream(resolver.get(), url, &input, &output, options).ok();
    if (!output.Flush() || json.text.size() > limit)
        return fail(ErrorCode::kMalformed, concat("its JSON has more than ", limit, " bytes"));
    if (is_converted) return printable_json(json.text);
    return fail(
        ErrorCode::kMalformed,
        "it has a value without a JSON form, such as a time out of range or an Any of an unknown "
        "type"
    );
}

}  // namespace sealane::schemas
