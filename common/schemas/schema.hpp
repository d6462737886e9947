#pragma once
// One schema of a registry, as the two sides of a link exchange it.

#include "common/kafka/codec/codec.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace sealane::schemas {

using SchemaId = std::int32_t;

struct Schema {
    struct Reference {
        std::string name;  // as the text refers to it
        SchemaId id = 0;
        static void fields(auto& io, auto& m) {
            io.field("Name", m.name, kafka::Since{0});
            io.field("Id", m.id, kafka::Since{0});
        }
        friend bool operator==(const Reference&, const Reference&) = default;
    };
    SchemaId id = 0;
    std::string subject;
    std::string type;  // AVRO, PROTOBUF or JSON
    std::string text;  // empty: the registry has deleted the schema
    std::vector<Reference> references;
    static void fields(auto& io, auto& m) {
        io.field("Id", m.id, kafka::Since{0});
        io.field("Subject", m.subject, kafka::Since{0});
        io.field("Type", m.type, kafka::Since{0});
        io.field("Text", m.text, kafka::Since{0});
        io.field("References", m.references, kafka::Since{0});
    }
    friend bool operator==(const Schema&, const Schema&) = default;
};

}  // namespace sealane::schemas
