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
    std::int32_t version = 0;  // under `subject`; 0: it is not known
    // Why the source side sends the schema. Earlier versions directly precede the schema of a key
    // or a value, apart from references. Version 0.4.0 states no role.
    enum Role : std::int8_t { kUnstated, kReference, kEarlierVersion, kOfKeys, kOfValues };
    std::int8_t role = kUnstated;
    static void fields(auto& io, auto& m) {
        io.field("Id", m.id, kafka::Since{0});
        io.field("Subject", m.subject, kafka::Since{0});
        io.field("Type", m.type, kafka::Since{0});
        io.field("Text", m.text, kafka::Since{0});
        io.field("References", m.references, kafka::Since{0});
        io.field("Version", m.version, kafka::Since{0}, kafka::Tagged{0});
        io.field("Role", m.role, kafka::Since{0}, kafka::Tagged{1});
    }
    friend bool operator==(const Schema&, const Schema&) = default;
};

// An ID in the keys or the values of a topic.
struct UsedId {
    std::string topic;
    bool is_key = false;
    SchemaId id = 0;  // 0 stands for IDs that were not read
    static void fields(auto& io, auto& m) {
        io.field("Topic", m.topic, kafka::Since{0});
        io.field("IsKey", m.is_key, kafka::Since{0});
        io.field("Id", m.id, kafka::Since{0});
    }
    friend auto operator<=>(const UsedId&, const UsedId&) = default;
};

// What an ID means at the source. With neither a digest nor a doubt, the ID is no longer in use.
struct IdMeaning {
    UsedId used;
    std::string digest = {};
    std::vector<Schema> schemas = {};  // as Registry::fetch() returns them; empty if withheld
    bool has_topic_subject = false;
    std::string doubt = {};           // why the schema is not known, or the bytes may be no ID
    std::string registry_topic = {};  // in which the source cluster stores a registry, if any
    static void fields(auto& io, auto& m) {
        io.field("Used", m.used, kafka::Since{0});
        io.field("Digest", m.digest, kafka::Since{0});
        io.field("Schemas", m.schemas, kafka::Since{0});
        io.field("HasTopicSubject", m.has_topic_subject, kafka::Since{0});
        io.field("Doubt", m.doubt, kafka::Since{0});
        io.field("RegistryTopic", m.registry_topic, kafka::Since{0});
    }
    friend bool operator==(const IdMeaning&, const IdMeaning&) = default;
};

}  // namespace sealane::schemas
