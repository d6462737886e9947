#pragma once
// ResendSchemas: gives the records of `link resend` the schema IDs that their link would give them.
// It registers a schema that the target lacks, because only skipped records may have used it.

#include "common/link/copy_notes.hpp"
#include "common/link/link_notebook.hpp"
#include "common/schemas/schema_ids.hpp"
#include "common/schemas/subject_copier.hpp"
#include "topology/links/link_status.hpp"

namespace sealane::topology {

class ResendSchemas {
 public:
    // Null if the link translates no IDs. `link` must outlive the result.
    [[nodiscard]] static runtime::Task<Result<std::unique_ptr<ResendSchemas>>> open(
        const Topology& topology, const Link& link, client::ClusterClient& target, Duration timeout
    );
    ResendSchemas(
        client::ClusterClient& cluster,
        const Link& link,
        const config::RegistryAccess& source,
        const config::RegistryAccess& target,
        client::NotesOfCopies notes,
        Duration timeout
    )
        : link_(link),
          cluster_(cluster),
          notebook_(cluster, link.name.value),
          source_(cluster.world(), source),
          target_(cluster.world(), target),
          notes_(std::move(notes)),
          timeout_(timeout) {}

    // The records have passed the rules of that source topic.
    [[nodiscard]] runtime::Task<Result<kafka::RecordBatch>> translate(
        std::string topic, kafka::RecordBatch batch
    );

 private:
    [[nodiscard]] runtime::Task<Result<schemas::WireId>> name_at_target(
        std::string topic, schemas::WireId wire, schemas::IdUse use
    );
    // Returns the same ID if the bytes only look like one.
    [[nodiscard]] runtime::Task<Result<schemas::SchemaId>> id_at_target(
        std::string topic, schemas::WireId wire, schemas::IdUse use
    );
    // The mirror then checks that the target's registry keeps the schema.
    [[nodiscard]] runtime::Task<Status> note_use(std::string topic, schemas::SchemaId id);

    const Link& link_;
    client::ClusterClient& cluster_;  // the target
    client::LinkNotebook notebook_;
    schemas::Registry source_;
    schemas::Registry target_;
    client::NotesOfCopies notes_;
    Duration timeout_;
    // By source topic, and whether they are of its keys.
    std::map<std::pair<std::string, bool>, std::map<schemas::WireId, schemas::WireId>> translated_;
};

}  // namespace sealane::topology
