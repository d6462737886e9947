#include "common/kafka/codec/decoder.hpp"

#include <algorithm>
#include <cstring>

namespace sealane::kafka {

namespace {

template <class T>
T& as(std::byte* value) {
    return *reinterpret_cast<T*>(value);
}
template <class T>
void store_number(std::byte* to, T number) {
    std::memcpy(to, &number, sizeof(T));
}

// The fewest bytes that a value needs on the wire.
std::size_t least_bytes(const ValueType& type) {
    if (type.kind == ValueKind::kErrorCode) return sizeof(std::int16_t);
    return type.kind == ValueKind::kNumber || type.kind == ValueKind::kUuid ? type.size : 1;
}

// Reads a length: as unsigned varint of length + 1 in flexible versions (0: null), else as a
// signed number (-1: null). Nothing when it is null or when reading failed.
template <std::signed_integral Legacy>
std::optional<std::size_t> read_length(
    ByteSource& source, const char* name, bool flexible, bool nullable
) {
    std::int64_t length = 0;
    if (flexible) {
        length = std::int64_t{source.uvarint(name)} - 1;
    } else {
        length = source.number<Legacy>(name);
    }
    if (source.failed()) return std::nullopt;
    if (length >= 0) [[likely]]
        return static_cast<std::size_t>(length);
    if (length < -1) {
        source.fail(ErrorCode::kMalformed, name, "length " + std::to_string(length));
    } else if (!nullable) {
        source.fail(ErrorCode::kMalformed, name, "null where a value is required");
    }
    return std::nullopt;
}

}  // namespace

void Decoder::body(void* object, const FieldTable& table) {
    auto* const begin = static_cast<std::byte*>(object);
    for (const FieldEntry& field : table.fields) {
        if (field.spec.tagged() || !field.spec.versions.has(version_)) continue;
        if (field.type->kind == ValueKind::kNumber) {
            number(field.name, begin + field.offset, field.type->size);  // most fields
        } else {
            value(field, begin + field.offset);
        }
    }
    if (!flexible_) return;
    const std::uint32_t count = source_.uvarint("tag count");
    for (std::uint32_t i = 0; i < count && !source_.failed(); ++i) tag(begin, table);
}

void Decoder::tag(std::byte* object, const FieldTable& table) {
    const std::uint32_t tag = source_.uvarint("tag");
    const std::uint32_t size = source_.uvarint("tag size");
    if (size > source_.left()) return source_.fail_short("tagged field", size);
    const auto known = std::ranges::find_if(table.fields, [&](const FieldEntry& field) {
        return field.spec.tagged() && static_cast<std::uint32_t>(field.spec.tag) == tag &&
               field.spec.versions.has(version_);
    });
    if (known == table.fields.end()) {
        static_cast<void>(source_.take("tagged field", size));
        return;
    }
    const std::byte* old_end = source_.narrow(size);
    tagged_value(*known, object + known->offset);
    if (source_.left() != 0) {
        source_.fail(ErrorCode::kMalformed, "tagged field", "bytes left over");
    }
    source_.widen(old_end);
}

// A nullable struct in the tag section starts with 0 (null) or 1 as unsigned varint.
void Decoder::tagged_value(const FieldEntry& field, std::byte* member) {
    const ValueType& type = *field.type;
    if (type.kind != ValueKind::kNullable || type.inner->kind != ValueKind::kStruct) {
        return value(field, member);
    }
    type.reset(member);
    if (source_.uvarint(field.name) != 0) nested(field.name, type.hold(member), *type.inner);
}

void Decoder::value(const FieldEntry& field, std::byte* member) {
    const ValueType& type = *field.type;
    if (type.kind != ValueKind::kNullable) {
        static_cast<void>(present(field.name, member, type, field.spec, false));
        return;
    }
    auto* const held = static_cast<std::byte*>(type.hold(member));
    const bool nullable = field.spec.nullable.has(version_);
    if (!present(field.name, held, *type.inner, field.spec, nullable)) type.reset(member);
}

// Reads a value; false when it is null, which is a failure unless it is `nullable`.
bool Decoder::present(
    const char* name, std::byte* out, const ValueType& type, const FieldSpec& spec, bool nullable
) {
    switch (type.kind) {
        case ValueKind::kText:
            return text(name, as<std::string>(out), flexible_ && !spec.never_flexible, nullable);
        case ValueKind::kBytes:
            return slice(name, as<BufferSlice>(out), nullable);
        case ValueKind::kChain: {
            BufferSlice bytes;
            const bool there = slice(name, bytes, nullable);
            as<BufferChain>(out) = std::move(bytes);
            return there;
        }
        case ValueKind::kArray:
            return array(name, out, type, nullable);
        case ValueKind::kStruct:
            if (nullable && source_.number<std::int8_t>(name) < 0) return false;
            nested(name, out, type);
            return true;
        default:
            fixed(name, out, type);
            return true;
    }
}

void Decoder::fixed(const char* name, std::byte* out, const ValueType& type) {
    switch (type.kind) {
        case ValueKind::kBool:
            as<bool>(out) = source_.number<std::int8_t>(name) != 0;
            return;
        case ValueKind::kErrorCode:
            as<ErrorCode>(out) = from_wire<ErrorCode>(source_.number<std::int16_t>(name));
            return;
        case ValueKind::kUuid: {
            const std::byte* from = source_.take(name, type.size);
            if (from != nullptr) std::memcpy(out, from, type.size);
            return;
        }
        default:
            break;
    }
    number(name, out, type.size);
}

void Decoder::number(const char* name, std::byte* out, std::size_t size) {
    switch (size) {
        case 1:
            return store_number(out, source_.number<std::uint8_t>(name));
        case 2:
            return store_number(out, source_.number<std::uint16_t>(name));
        case 4:
            return store_number(out, source_.number<std::uint32_t>(name));
        default:
            return store_number(out, source_.number<std::uint64_t>(name));
    }
}

void Decoder::nested(const char* name, void* out, const ValueType& type) {
    if (source_.failed()) return;
    body(out, type.table());
    if (source_.failed()) source_.failure().within(name);
}

bool Decoder::array(const char* name, std::byte* out, const ValueType& type, bool nullable) {
    const ValueType& inner = *type.inner;
    const auto elements = count(name, least_bytes(inner), nullable);
    type.resize(out, 0);
    if (!elements) return source_.failed();
    if (*elements * inner.size > memory_left_) [[unlikely]] {
        source_.fail(
            ErrorCode::kMalformed,
            name,
            std::to_string(*elements) + " elements need too much memory"
        );
        return true;
    }
    memory_left_ -= *elements * inner.size;
    // Makes no more at a time than about four times what the bytes that are left could justify.
    std::size_t made = 0;
    std::byte* first = nullptr;
    for (std::size_t i = 0; i < *elements; ++i) {
        if (i == made) {
            made = std::min(*elements, 2 * made + 4 + source_.left() * 4 / inner.size);
            first = static_cast<std::byte*>(type.resize(out, made));
        }
        std::byte* const element = first + i * inner.size;
        if (inner.kind == ValueKind::kStruct) {
            body(element, inner.table());
        } else {
            static_cast<void>(present("", element, inner, FieldSpec(), false));
        }
        if (source_.failed()) {
            source_.failure().within(name, i);
            break;
        }
    }
    return true;
}

std::optional<std::size_t> Decoder::count(
    const char* name, std::size_t element_bytes, bool nullable
) {
    const auto elements = read_length<std::int32_t>(source_, name, flexible_, nullable);
    if (!elements) return std::nullopt;
    if (*elements > source_.left() / element_bytes) [[unlikely]] {
        source_.fail(
            ErrorCode::kOutOfBounds,
            name,
            std::to_string(*elements) + " elements in " + std::to_string(source_.left()) + " bytes"
        );
        return std::nullopt;
    }
    return elements;
}

bool Decoder::text(const char* name, std::string& out, bool flexible, bool nullable) {
    const auto length = read_length<std::int16_t>(source_, name, flexible, nullable);
    if (!length) return source_.failed();
    if (*length > kMaxStringBytes) {
        source_.fail(
            ErrorCode::kOutOfBounds, name, "string of " + std::to_string(*length) + " bytes"
        );
        return true;
    }
    const std::byte* from = source_.take(name, *length);
    if (from != nullptr) out.assign(as_text({from, *length}));
    return true;
}

bool Decoder::slice(const char* name, BufferSlice& out, bool nullable) {
    const auto length = read_length<std::int32_t>(source_, name, flexible_, nullable);
    if (!length) return source_.failed();
    out = source_.take_slice(name, *length);
    return true;
}

}  // namespace sealane::kafka
