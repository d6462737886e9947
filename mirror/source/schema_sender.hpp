#pragma once
// SchemaSender: finds the schemas that must accompany a batch to the target side.

#include "common/schemas/registry.hpp"
#include "common/schemas/schema_ids.hpp"
#include "mirror/link/half_context.hpp"

#include <map>
#include <set>
#include <vector>

namespace sealane::mirror {

class SchemaSender {
 public:
    explicit SchemaSender(const HalfContext& context)
        : context_(context),
          registry_(context.world, *context.config.registry_of(context.half.cluster)) {}

    // The schemas of the records from offset `from` on, except those in `sent`, to which it adds
    // them. Each follows its references and its earlier versions.
    [[nodiscard]] runtime::Task<Result<std::vector<schemas::Schema>>> new_schemas(
        std::string topic, kafka::RecordBatch batch, Offset from, std::set<schemas::UsedId>& sent
    );
    // Whether an ID has got another schema. The session must end, so that both sides forget it.
    [[nodiscard]] bool is_outdated() const { return is_outdated_; }
    void stop() { registry_.stop(); }

 private:
    struct Cached {
        std::vector<schemas::Schema> all;  // as Registry::fetch() returns them
        Instant next_check;
    };
    // The keys or the values of a topic whose IDs are detected.
    struct Detection {
        bool has_ids = false;
        std::set<schemas::SchemaId> misses;  // numbers that were no IDs
        Instant next_lookup;                 // of what is probably no ID either
    };
    using Uses = schemas::IdUses;

    [[nodiscard]] runtime::Task<Result<schemas::IdCandidates>> ids_to_translate(
        std::string topic, kafka::RecordBatch batch, Offset from
    );
    // Whether this part of the topic begins with IDs. Once it does, all that looks like one must be
    // one.
    [[nodiscard]] runtime::Task<Result<bool>> detect(std::string topic, bool is_key, Uses uses);
    // Returns 0 for a GUID that the registry lacks, if its records may pass unchanged.
    [[nodiscard]] runtime::Task<Result<schemas::SchemaId>> number_of(schemas::WireId id);
    [[nodiscard]] runtime::Task<Status> refresh(schemas::SchemaId id);
    [[nodiscard]] Status check_unchanged(const std::vector<schemas::Schema>& found);
    // Fills the entry of `packages_`.
    [[nodiscard]] runtime::Task<Status> make_package(schemas::UsedId used, schemas::IdUse use);
    [[nodiscard]] runtime::Task<Result<std::vector<schemas::Schema>>> earlier_versions(
        std::string subject, std::int32_t version
    );
    [[nodiscard]] Error unreadable(const Error& why, const schemas::WireId& id, Offset offset)
        const;

    const HalfContext& context_;
    schemas::Registry registry_;
    std::map<schemas::SchemaId, Cached> fetched_;
    std::map<schemas::SchemaId, schemas::Schema> seen_;  // also references, without subjects
    std::map<schemas::UsedId, std::vector<schemas::Schema>> packages_;  // as they are sent
    std::map<std::pair<std::string, bool>, Detection> detections_;
    std::map<Uuid, schemas::SchemaId> ids_of_guids_;
    std::map<Uuid, Instant> unknown_guids_;  // when to look each one up again
    bool is_outdated_ = false;
};

}  // namespace sealane::mirror
