#pragma once
// LinkTransforms: the record transforms of one link, with the hash key and the schemas they need.

#include "common/masking/record_transform.hpp"
#include "common/runtime/turn_lock.hpp"
#include "common/schemas/registry.hpp"

namespace sealane::masking {

// The key is the file's text without the blanks around it.
[[nodiscard]] Result<std::string> read_hash_key(const std::string& file);

class LinkTransforms {
 public:
    struct Settings {
        config::RecordRules rules;
        std::string hash_key_file;
        std::optional<config::RegistryAccess> registry;
        std::vector<schemas::SchemaId> deleted_ids;  // their records are undecodable
    };
    LinkTransforms(runtime::World& world, Settings settings);
    LinkTransforms(const LinkTransforms&) = delete;
    LinkTransforms& operator=(const LinkTransforms&) = delete;

    // Returns null for a topic without rules. A transform lives as long as this object.
    [[nodiscard]] Result<const RecordTransform*> of(const std::string& topic);
    // As RecordTransform::apply(), and fetches schemas. kBusy: the registry does not return one.
    [[nodiscard]] runtime::Task<Result<TransformedBatch>> apply(
        const RecordTransform& transform, kafka::RecordBatch batch, Offset from
    );
    // The same for a single record.
    [[nodiscard]] runtime::Task<Result<TransformedBatch>> apply_to_record(
        const RecordTransform& transform, kafka::Record record
    );
    // Whether the file now holds another key than the transforms use.
    [[nodiscard]] bool has_new_hash_key() const;
    // The schemas that the last apply() has needed are among these.
    [[nodiscard]] const ParsedSchemas& schemas() const { return schemas_; }
    void stop();

 private:
    [[nodiscard]] runtime::Task<Status> fetch_schema(schemas::WireId id);

    runtime::World& world_;
    Settings settings_;
    std::optional<schemas::Registry> registry_;
    std::shared_ptr<runtime::TurnLock> registry_lock_;
    std::string hash_key_;
    ParsedSchemas schemas_;
    // A replaced registry may reuse IDs, so schemas expire. They still serve while it is down.
    ParsedSchemas expired_;
    Instant next_expiry_;
    std::map<std::string, std::unique_ptr<RecordTransform>> by_topic_;
};

}  // namespace sealane::masking
