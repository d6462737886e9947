// libprotobuf reads a value, and this file writes the result. libprotobuf promises no stable bytes,
// and a hashed key or `link verify` needs the same ones from every version.

#include "common/masking/protobuf_fields.hpp"

#include "common/base/varint.hpp"
#include "common/masking/protobuf_choices.hpp"

#include <array>
#include <bit>

namespace sealane::masking {
namespace {

using ProtoField = pb::FieldDescriptor;

enum class ProtoWire : std::uint8_t { kVarint = 0, kFixed64 = 1, kSized = 2, kFixed32 = 5 };

std::string proto_varint(std::uint64_t number) {
    std::array<std::byte, kMaxVarlongBytes> room{};
    return std::string(as_text(ByteView(room).first(write_uvarint(room.data(), number))));
}

// One value of a field, without its tag and its length.
struct ProtoValue {
    ProtoWire wire = ProtoWire::kSized;
    std::string bytes;

    [[nodiscard]] bool is_zero() const {
        return wire == ProtoWire::kSized ? bytes.empty()
                                         : bytes.find_first_not_of('\0') == std::string::npos;
    }
    void append_to(std::string& out, int number) const {
        out += proto_varint(
            static_cast<std::uint64_t>(number) << 3U | static_cast<std::uint64_t>(wire)
        );
        if (wire == ProtoWire::kSized) out += proto_varint(bytes.size());
        out += bytes;
    }
};

// A singular field of a message, or one element of a repeated field.
struct ProtoPlace {
    const pb::Message& message;
    const ProtoField& field;
    int index = -1;

    [[nodiscard]] auto get(auto singular, auto repeated) const {
        const pb::Reflection* const reflection = message.GetReflection();
        return index < 0 ? (reflection->*singular)(message, &field)
                         : (reflection->*repeated)(message, &field, index);
    }

    [[nodiscard]] const pb::Message& inner() const {
        const pb::Reflection* const reflection = message.GetReflection();
        return index < 0 ? reflection->GetMessage(message, &field)
                         : reflection->GetRepeatedMessage(message, &field, index);
    }

    // Of any scalar but a string. A signed number is extended to 64 bits.
    [[nodiscard]] std::uint64_t bits() const {
        using R = pb::Reflection;
        const auto extended = [](std::int64_t number) {
            return static_cast<std::uint64_t>(number);
        };
        switch (field.cpp_type()) {
            case ProtoField::CPPTYPE_INT32:
                return extended(get(&R::GetInt32, &R::GetRepeatedInt32));
            case ProtoField::CPPTYPE_INT64:
                return extended(get(&R::GetInt64, &R::GetRepeatedInt64));
            case ProtoField::CPPTYPE_UINT32:
                return get(&R::GetUInt32, &R::GetRepeatedUInt32);
            case ProtoField::CPPTYPE_UINT64:
                return get(&R::GetUInt64, &R::GetRepeatedUInt64);
            case ProtoField::CPPTYPE_BOOL:
                return get(&R::GetBool, &R::GetRepeatedBool) ? 1 : 0;
            case ProtoField::CPPTYPE_FLOAT:
                return std::bit_cast<std::uint32_t>(get(&R::GetFloat, &R::GetRepeatedFloat));
            case ProtoField::CPPTYPE_DOUBLE:
                return std::bit_cast<std::uint64_t>(get(&R::GetDouble, &R::GetRepeatedDouble));
            default:
                return extended(get(&R::GetEnumValue, &R::GetRepeatedEnumValue));
        }
    }

    // What a rule tests and hashes, as in the other formats. Fractions and messages have no text.
    [[nodiscard]] std::optional<std::string> text() const {
        switch (field.cpp_type()) {
            case ProtoField::CPPTYPE_STRING:
                return get(&pb::Reflection::GetString, &pb::Reflection::GetRepeatedString);
            case ProtoField::CPPTYPE_BOOL:
                return bits() == 0 ? "false" : "true";
            case ProtoField::CPPTYPE_UINT32:
            case ProtoField::CPPTYPE_UINT64:
                return std::to_string(bits());
            case ProtoField::CPPTYPE_ENUM:
                if (const auto* const known =
                        field.enum_type()->FindValueByNumber(static_cast<int>(bits())))
                    return std::string(known->name());
                [[fallthrough]];
            case ProtoField::CPPTYPE_INT32:
            case ProtoField::CPPTYPE_INT64:
                return std::to_string(static_cast<std::int64_t>(bits()));
            case ProtoField::CPPTYPE_MESSAGE:
                if (is_protobuf_wrapper(*field.message_type()))
                    return ProtoPlace{inner(), *field.message_type()->field(0)}.text();
                return std::nullopt;
            default:
                return std::nullopt;
        }
    }

    [[nodiscard]] ProtoValue scalar() const {
        const auto fixed = [this](ProtoWire wire, unsigned width) {
            ProtoValue value{wire, ""};
            for (std::uint64_t rest = bits(); value.bytes.size() < width; rest >>= 8U)
                value.bytes += static_cast<char>(rest & 0xFFU);
            return value;
        };
        switch (field.type()) {
            case ProtoField::TYPE_STRING:
            case ProtoField::TYPE_BYTES:
                return {ProtoWire::kSized, *text()};
            case ProtoField::TYPE_FLOAT:
            case ProtoField::TYPE_FIXED32:
            case ProtoField::TYPE_SFIXED32:
                return fixed(ProtoWire::kFixed32, 4);
            case ProtoField::TYPE_DOUBLE:
            case ProtoField::TYPE_FIXED64:
            case ProtoField::TYPE_SFIXED64:
                return fixed(ProtoWire::kFixed64, 8);
            case ProtoField::TYPE_SINT32:
            case ProtoField::TYPE_SINT64:
                return {
                    ProtoWire::kVarint, proto_varint(zigzag(static_cast<std::int64_t>(bits())))
                };
            default:
                return {ProtoWire::kVarint, proto_varint(bits())};
        }
    }
};

class ProtobufRewriter {
 public:
    ProtobufRewriter(const FieldVisitor& visit, bool is_reduced)
        : visit_(visit), is_reduced_(is_reduced) {}

    Result<std::string> members(const pb::Message& message, const FieldTree& tree) {
        std::string out;
        for (const ProtoField* const field : fields_by_number(*message.GetDescriptor())) {
            const FieldTree& node = tree.child(std::string(field->name()));
            if (is_removed_field(*field, node)) continue;
            const bool is_set = has_value(message, *field);
            if (node.action == FieldAction::kClear) {
                visit_(is_set ? std::optional(std::string_view()) : std::nullopt);
            } else if (field->is_map()) {
                SEALANE_CHECK(entries(message, *field, node, out));
            } else if (field->is_repeated()) {
                SEALANE_CHECK(elements(message, *field, node, out));
            } else if (is_set) {
                SEALANE_TRY(const ProtoValue one, value({message, *field}, node));
                if (field->has_presence() || !one.is_zero())
                    one.append_to(out, number_of(*field, node));
            }
            SEALANE_CHECK(check_value_limits(0, out.size()));
        }
        return out;
    }

 private:
    // Without `optional`, proto3 cannot tell a zero from a missing field. An empty string counts as
    // missing, so that it passes no filter and gets no hash. Any other zero is a value.
    static bool has_value(const pb::Message& message, const ProtoField& field) {
        return field.is_repeated() ||
               (!field.has_presence() && field.cpp_type() != ProtoField::CPPTYPE_STRING) ||
               message.GetReflection()->HasField(message, &field);
    }

    [[nodiscard]] int number_of(const ProtoField& field, const FieldTree& node) const {
        return is_reduced_ ? reduced_field_number(field, node) : field.number();
    }

    Result<ProtoValue> value(const ProtoPlace& place, const FieldTree& node) {
        if (node.is_visited()) {
            const std::optional<std::string> text = place.text();
            const bool fits = is_reduced_ || node.action == FieldAction::kRead ||
                              place.field.cpp_type() == ProtoField::CPPTYPE_STRING;
            if (!text || !fits) return wrong_field_type(node);
            ++visits_;
            return ProtoValue{ProtoWire::kSized, visit_(*text)};
        }
        if (place.field.message_type() == nullptr) return place.scalar();
        const FieldTree* const inside = tree_inside(*place.field.message_type(), node);
        if (inside == nullptr) return wrong_field_type(node);
        SEALANE_TRY(std::string bytes, members(place.inner(), *inside));
        return ProtoValue{ProtoWire::kSized, std::move(bytes)};
    }

    // One of several values. A condition must learn if it lacks the tested field.
    Result<ProtoValue> occurrence(const ProtoPlace& place, const FieldTree& node) {
        const std::size_t visits = visits_;
        auto one = value(place, node);
        if (visits == visits_ && node.is_on_path()) visit_(std::nullopt);
        return one;
    }

    Status elements(
        const pb::Message& message, const ProtoField& field, const FieldTree& node, std::string& out
    ) {
        ProtoValue packed;
        for (int i = 0; i < message.GetReflection()->FieldSize(message, &field); ++i) {
            SEALANE_TRY(const ProtoValue one, occurrence({message, field, i}, node));
            if (one.wire == ProtoWire::kSized) {
                one.append_to(out, number_of(field, node));
            } else {
                packed.bytes += one.bytes;
            }
            SEALANE_CHECK(check_value_limits(0, out.size() + packed.bytes.size()));
        }
        if (!packed.bytes.empty()) packed.append_to(out, number_of(field, node));
        return {};
    }

    Status entries(
        const pb::Message& message, const ProtoField& map, const FieldTree& node, std::string& out
    ) {
        const ProtoField& key = *map.message_type()->map_key();
        const ProtoField& item = *map.message_type()->map_value();
        std::map<std::string, const pb::Message*> latest;
        for (int i = 0; i < message.GetReflection()->FieldSize(message, &map); ++i) {
            const pb::Message& entry = ProtoPlace{message, map, i}.inner();
            latest[*ProtoPlace{entry, key}.text()] = &entry;
        }
        if (!latest.empty() && tree_inside(*map.message_type(), node) == nullptr)
            return wrong_field_type(node);
        const FieldTree* const declared = tree_of_entries(map, node);
        for (const auto& [name, entry] : latest) {
            const FieldTree& chosen = node.child(name);
            if (chosen.action == FieldAction::kClear) visit_(std::string_view());
            if (is_removed_field(item, chosen) || chosen.action == FieldAction::kClear) continue;
            if (is_reduced_ && (declared == nullptr || !chosen.is_like(*declared)))
                return unlike_map_keys(node);
            SEALANE_TRY(const ProtoValue one, occurrence({*entry, item}, chosen));
            ProtoValue both;
            ProtoPlace{*entry, key}.scalar().append_to(both.bytes, key.number());
            one.append_to(both.bytes, item.number());
            both.append_to(out, number_of(map, node));
            SEALANE_CHECK(check_value_limits(0, out.size()));
        }
        return {};
    }

    const FieldVisitor& visit_;
    bool is_reduced_;
    std::size_t visits_ = 0;  // with text
};

}  // namespace

Result<std::string> rewrite_protobuf(
    const schemas::ProtobufSchema& schema,
    std::string_view value,
    const FieldTree& tree,
    const FieldVisitor& visit,
    const ProtobufReduction* reduction
) {
    SEALANE_TRY(const auto parsed, schemas::parse_protobuf_value(*schema.types, value));
    std::string indexes(parsed.indexes);
    if (reduction != nullptr) {
        const auto index =
            reduction->indexes.find(std::string(parsed.message->GetDescriptor()->full_name()));
        if (index == reduction->indexes.end())
            return fail(ErrorCode::kMalformed, "its message type has none of the rule's fields");
        indexes = index->second == 0 ? proto_varint(0)
                                     : proto_varint(zigzag(std::int64_t{1})) +
                                           proto_varint(zigzag(std::int64_t{index->second}));
    }
    ProtobufRewriter rewriter(visit, reduction != nullptr);
    SEALANE_TRY(const std::string bytes, rewriter.members(*parsed.message, tree));
    return indexes + bytes;
}

}  // namespace sealane::masking
