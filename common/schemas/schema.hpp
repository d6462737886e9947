#pragma once
// One schema of a registry, as the two sides of a link exchange it.

#include "common/base/ids.hpp"
#include "common/kafka/codec/codec.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace sealane::schemas {

using SchemaId = std::int32_t;

// How a record names its schema: by a number or a GUID. It has neither if its header is of a kind
// that only the registry's own API resolves.
struct WireId {
    SchemaId id = 0;
    Uuid guid = {};
    bool is_in_header = false;  // otherwise it is the prefix of the key or the value
    [[nodiscard]] bool is_unreadable() const { return id == 0 && guid.is_zero(); }
    friend auto operator<=>(const WireId&, const WireId&) = default;
};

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
    std::string contract = {};  // a JSON object with `metadata` and `ruleSet`, or empty
    // Registry::fetch() sets the GUID if the registry has GUIDs. On a link, these two say how the
    // records name the schema.
    Uuid guid = {};
    bool is_in_header = false;
    static void fields(auto& io, auto& m) {
        io.field("Id", m.id, kafka::Since{0});
        io.field("Subject", m.subject, kafka::Since{0});
        io.field("Type", m.type, kafka::Since{0});
        io.field("Text", m.text, kafka::Since{0});
        io.field("References", m.references, kafka::Since{0});
        io.field("Version", m.version, kafka::Since{0}, kafka::Tagged{0});
        io.field("Role", m.role, kafka::Since{0}, kafka::Tagged{1});
        io.field("Contract", m.contract, kafka::Since{0}, kafka::Tagged{2});
        io.field("Guid", m.guid, kafka::Since{0}, kafka::Tagged{3});
        io.field("IsInHeader", m.is_in_header, kafka::Since{0}, kafka::Tagged{4});
    }
    friend bool operator==(const Schema&, const Schema&) = default;
};

// An ID in the keys or the values of a topic.
struct UsedId {
    std::string topic;
    bool is_key = false;
    // As in WireId. An unreadable one also stands for IDs that were not read.
    SchemaId id = 0;
    Uuid guid = {};
    bool is_in_header = false;
    [[nodiscard]] WireId wire() const { return {id, guid, is_in_header}; }
    static void fields(auto& io, auto& m) {
        io.field("Topic", m.topic, kafka::Since{0});
        io.field("IsKey", m.is_key, kafka::Since{0});
        io.field("Id", m.id, kafka::Since{0});
        io.field("Guid", m.guid, kafka::Since{0}, kafka::Tagged{0});
        io.field("IsInHeader", m.is_in_header, kafka::Since{0}, kafka::Tagged{1});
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
    SchemaId id_of_guid = 0;
    [[nodiscard]] SchemaId source_id() const { return used.id != 0 ? used.id : id_of_guid; }
    static void fields(auto& io, auto& m) {
        io.field("Used", m.used, kafka::Since{0});
        io.field("Digest", m.digest, kafka::Since{0});
        io.field("Schemas", m.schemas, kafka::Since{0});
        io.field("HasTopicSubject", m.has_topic_subject, kafka::Since{0});
        io.field("Doubt", m.doubt, kafka::Since{0});
        io.field("RegistryTopic", m.registry_topic, kafka::Since{0});
        io.field("IdOfGuid", m.id_of_guid, kafka::Since{0}, kafka::Tagged{0});
    }
    friend bool operator==(const IdMeaning&, const IdMeaning&) = default;
};

// A version of a subject, as another registry imports it.
struct SubjectVersion {
    std::string subject;
    std::int32_t version = 0;
    SchemaId id = 0;           // 0: the registry has deleted the version permanently
    bool is_deleted = false;   // its ID still resolves
    std::string request = {};  // the JSON object that registers it
    Uuid guid = {};            // if the registry lists GUIDs
    static void fields(auto& io, auto& m) {
        io.field("Subject", m.subject, kafka::Since{0});
        io.field("Version", m.version, kafka::Since{0});
        io.field("Id", m.id, kafka::Since{0});
        io.field("IsDeleted", m.is_deleted, kafka::Since{0});
        io.field("Request", m.request, kafka::Since{0});
        io.field("Guid", m.guid, kafka::Since{0}, kafka::Tagged{0});
    }
    friend bool operator==(const SubjectVersion&, const SubjectVersion&) = default;
};

struct CompatibilityLevel {
    std::string subject;  // empty: it is the registry's default
    std::string level;    // empty: the subject has none of its own
    static void fields(auto& io, auto& m) {
        io.field("Subject", m.subject, kafka::Since{0});
        io.field("Level", m.level, kafka::Since{0});
    }
    friend bool operator==(const CompatibilityLevel&, const CompatibilityLevel&) = default;
};

// What the two sides of a link with `schemas: import` tell each other in their pings.
struct RegistryUpdate {
    // The target side raises it to ask for a new listing of the registry, and 0 asks for none. The
    // source side repeats it once it has sent all of a listing that began after that request.
    std::int64_t round = 0;
    std::vector<SubjectVersion> changes = {};  // since the last ping
    std::string error = {};                    // of the last listing
    bool is_last_round = false;  // the target side also asks for every level to be read again
    std::vector<CompatibilityLevel> levels = {};  // read since the last ping, changed or not
    bool has_all_levels = false;  // those of the round's subjects have all been sent
    std::string level_error = {};
    static void fields(auto& io, auto& m) {
        io.field("Round", m.round, kafka::Since{0});
        io.field("Changes", m.changes, kafka::Since{0});
        io.field("Error", m.error, kafka::Since{0});
        io.field("IsLastRound", m.is_last_round, kafka::Since{0}, kafka::Tagged{0});
        io.field("Levels", m.levels, kafka::Since{0}, kafka::Tagged{1});
        io.field("HasAllLevels", m.has_all_levels, kafka::Since{0}, kafka::Tagged{2});
        io.field("LevelError", m.level_error, kafka::Since{0}, kafka::Tagged{3});
    }
    friend bool operator==(const RegistryUpdate&, const RegistryUpdate&) = default;
};

}  // namespace sealane::schemas
