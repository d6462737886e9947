#pragma once
// The check whether an ID means the same at both ends of a link. It needs only the target's
// registry, so that each mirror contacts the registry of its own domain.

#include "common/schemas/registry.hpp"

namespace sealane::schemas {

enum class IdMatch : std::uint8_t { kSame, kDifferent, kMissing, kUnknown };

struct IdVerdict {
    UsedId used;
    IdMatch match = IdMatch::kSame;
    std::string text = {};          // what is wrong or not known; empty for kSame
    bool lacks_subject = false;     // the schema is the same, but the topic's subject lacks it
    bool is_target_silent = false;  // its registry has failed the requests
    [[nodiscard]] bool is_wrong() const {
        return match == IdMatch::kDifferent || match == IdMatch::kMissing;
    }
};

struct IdAtTarget {
    std::string cluster;
    std::string topic;
    SchemaId id = 0;
    Uuid guid = {};  // counts only without `id`
};
// `registry` is the target's, and null if the target declares none.
[[nodiscard]] runtime::Task<IdVerdict> check_id(
    Registry* registry, IdMeaning source, IdAtTarget target
);

// The digests of schemas as Registry::fetch() returns them, by ID. They cover the references, and
// ignore IDs, subjects, and the blanks and the order of keys in JSON.
[[nodiscard]] std::map<SchemaId, std::string> digests_of(const std::vector<Schema>& schemas);
// The checksum of such schemas that kafka::LinkUsedSchema stores.
[[nodiscard]] std::int64_t checksum_of(const std::vector<Schema>& schemas);

}  // namespace sealane::schemas
