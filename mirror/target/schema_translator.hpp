#pragma once
// SchemaTranslator: registers the source's schemas at the target's registry, and replaces their IDs
// in records. It lasts for one session, because the next one may read another cluster of a pair.
// The link metadata topic lists the IDs in each target topic, and the registry must keep them.

#include "common/link/copy_notes.hpp"
#include "common/link/link_notebook.hpp"
#include "common/schemas/registry.hpp"
#include "common/schemas/schema_ids.hpp"
#include "common/schemas/subject_copier.hpp"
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
        std::string source_topic, std::string topic, std::vector<schemas::Schema> sent
    );
    [[nodiscard]] Result<BufferSlice> translate(
        const std::string& topic, const BufferSlice& batches, config::SchemaFraming framing
    ) const;
    void stop() { registry_.stop(); }

 private:
    struct Topic {
        Uuid id;
        Instant next_check;
        bool is_checked = false;  // the registry had its schemas when it last responded
        std::map<std::string, schemas::SubjectCopier> copiers;  // by source topic
        // These three go by the source's IDs.
        std::set<schemas::UsedId> registered;
        schemas::IdMap ids;
        std::map<Uuid, Uuid> guids;
        std::map<schemas::SchemaId, std::string> texts;  // only if record rules reduce schemas
        std::optional<client::CopyNotes> notes;
        // Source IDs that would change the identity of a key in a compacted topic.
        std::set<schemas::SchemaId> unfit_for_keys;
    };
    [[nodiscard]] std::vector<kafka::LinkUsedSchema> used_in(const std::string& topic) const;
    [[nodiscard]] runtime::Task<Result<std::int64_t>> checksum_of(schemas::SchemaId id);
    [[nodiscard]] runtime::Task<Status> check_used(const std::string& topic);
    [[nodiscard]] runtime::Task<Status> load_notes(const std::string& topic);
    // For the schemas that version 0.4.0 has registered.
    [[nodiscard]] runtime::Task<void> add_topic_subjects(
        const std::string& topic, schemas::SubjectCopier& copier
    );
    // Returns the ID at the target.
    [[nodiscard]] runtime::Task<Result<schemas::SchemaId>> add(
        const std::string& topic,
        schemas::SubjectCopier& copier,
        schemas::Schema schema,
        std::vector<schemas::Schema> earlier
    );
    [[nodiscard]] runtime::Task<Status> use_id(
        const std::string& topic, schemas::UsedId used, schemas::SchemaId target
    );
    [[nodiscard]] runtime::Task<Result<Uuid>> guid_of(schemas::SchemaId id);
    [[nodiscard]] Status check_keys(const std::string& topic, const kafka::RecordBatch& batch)
        const;

    const HalfContext& context_;
    schemas::Registry registry_;
    client::LinkNotebook notebook_;
    std::map<std::string, Topic> topics_;
};

}  // namespace sealane::mirror
