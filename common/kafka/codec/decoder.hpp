#pragma once
// Fills a default-initialised message from bytes. Fields that do not exist in the version keep
// their default. Unknown tagged fields are skipped.

#include "common/kafka/codec/byte_source.hpp"
#include "common/kafka/codec/codec.hpp"
#include "common/kafka/codec/field_table.hpp"

#include <optional>
#include <string>

namespace sealane::kafka {

// As decode(), into a default-initialised message that `form` describes. kMalformed also if its
// arrays would take more than `most_memory` bytes.
[[nodiscard]] Status decode_within(
    void* message,
    const MessageView& form,
    BufferSlice bytes,
    std::int16_t version,
    std::size_t most_memory
);

class Decoder {
 public:
    Decoder(const BufferSlice& bytes, std::int16_t version, bool flexible, std::size_t most_memory)
        : source_(bytes), version_(version), flexible_(flexible), memory_left_(most_memory) {}

    void body(void* object, const FieldTable& table);
    [[nodiscard]] ByteSource& source() { return source_; }

 private:
    void tag(std::byte* object, const FieldTable& table);
    void tagged_value(const FieldEntry& field, std::byte* member);
    void value(const FieldEntry& field, std::byte* member);
    bool present(
        const char* name,
        std::byte* out,
        const ValueType& type,
        const FieldSpec& spec,
        bool nullable
    );
    void fixed(const char* name, std::byte* out, const ValueType& type);
    void number(const char* name, std::byte* out, std::size_t size);
    void nested(const char* name, void* out, const ValueType& type);
    bool array(const char* name, std::byte* out, const ValueType& type, bool nullable);
    // The number of elements of an array; nothing when null or failed.
    std::optional<std::size_t> count(const char* name, std::size_t element_bytes, bool nullable);
    bool text(const char* name, std::string& out, bool flexible, bool nullable);
    bool slice(const char* name, BufferSlice& out, bool nullable);

    ByteSource source_;
    std::int16_t version_;
    bool flexible_;
    std::size_t memory_left_;  // for the elements of arrays
};

}  // namespace sealane::kafka
