#pragma once
// SchemaTranslator: registers the source's schemas at the target's registry, and replaces their IDs
// in records. It lasts for one session, because the next one may read another cluster of a pair.
// The link metadata topic lists the IDs in each target topic, and the registry must keep them.

#include "common/link/copy_notes.hpp"
#include "common/link/link_notebook.hpp"
#include "common/schemas/registry.hpp"
#include "common/schemas/schema_ids.hpp"
#include "mirror/link/half_context.hpp"

#include <map>
#include <set>
#include <vector>

namespace sealane::mirror {

class SchemaTranslator {
 public:
    explicit SchemaTranslator(const HalfContext& context)
        : context_(context),
          registry_(context.world, *context.config.registry_of(context.half.cluster)),
          notebook_(context.cluster, context.half.link) {}

    // Whether records of this target topic, which came with `sent`, need no prepare().
    [[nodiscard]] bool is_ready(const std::string& topic, const std::vector<schemas::Schema>& sent)
        const;
    [[nodiscard]] runtime::Task<Status> prepare(
        std::string topic, std::vector<schemas::Schema> sent
    );
    [[nodiscard]] Result<BufferSlice> translate(
        const std::string& topic, const BufferSlice& batches, config::SchemaFraming framing
    ) const;
    void stop() { registry_.stop(); }

 private:
    struct Topic {
        Uuid id;
        Instant next_check;
        // All three go by the source's IDs.
        std::set<std::pair<schemas::SchemaId, std::string>> subjects;
        std::map<schemas::SchemaId, schemas::Registration> registered;
        schemas::IdMap ids;
        std::optional<client::CopyNotes> notes;
        // Source IDs that would change the identity of a key in a compacted topic.
        std::set<schemas::SchemaId> unfit_for_keys;
    };
    [[nodiscard]] std::vector<kafka::LinkUsedSchema> used_in(const std::string& topic) const;
    [[nodiscard]] runtime::Task<Result<std::int64_t>> checksum_of(schemas::SchemaId id);
    [[nodiscard]] runtime::Task<Status> check_used(const std::string& topic);
    [[nodiscard]] runtime::Task<Status> add(
        const std::string& topic, const schemas::Schema& schema
    );
    [[nodiscard]] runtime::Task<Status> use_id(
        const std::string& topic, schemas::SchemaId source, schemas::SchemaId target
    );
    [[nodiscard]] Status check_keys(const std::string& topic, const kafka::RecordBatch& batch)
        const;

    const HalfContext& context_;
    schemas::Registry registry_;
    client::LinkNotebook notebook_;
    std::map<std::string, Topic> topics_;
};

}  // namespace sealane::mirror
