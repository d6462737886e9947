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
    // them.
    [[nodiscard]] runtime::Task<Result<std::vector<schemas::Schema>>> new_schemas(
        std::string topic, kafka::RecordBatch batch, Offset from, std::set<schemas::SchemaId>& sent
    );
    // Whether an ID has got another schema. The session must end, so that both sides forget it.
    [[nodiscard]] bool is_outdated() const { return is_outdated_; }
    void stop() { registry_.stop(); }

 private:
    struct Cached {
        std::vector<schemas::Schema> all;  // as Registry::fetch() returns them
        Instant next_check;
    };
    [[nodiscard]] runtime::Task<Status> refresh(schemas::SchemaId id);

    const HalfContext& context_;
    schemas::Registry registry_;
    std::map<schemas::SchemaId, Cached> fetched_;
    std::map<schemas::SchemaId, schemas::Schema> seen_;  // also references, without subjects
    bool is_outdated_ = false;
};

}  // namespace sealane::mirror
