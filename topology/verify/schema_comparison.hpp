#pragma once
// SchemaComparison: replaces the schema IDs of both sides with numbers that are equal exactly if
// the registries have equal schemas under them. It relies on the mirror's notes only for schemas
// that the source has deleted.

#include "common/runtime/turn_lock.hpp"
#include "common/schemas/registry.hpp"
#include "common/schemas/schema_ids.hpp"
#include "topology/verify/compare_replica.hpp"

#include <boost/json/value.hpp>

#include <memory>
#include <vector>

namespace sealane::topology {

class SchemaComparison {
 public:
    // Null for a link that translates no IDs.
    [[nodiscard]] static Result<std::unique_ptr<SchemaComparison>> open(
        runtime::World& world, const Topology& topology, const Link& link
    );
    SchemaComparison(
        runtime::World& world,
        const config::RegistryAccess& source,
        const config::RegistryAccess& target
    )
        : source_{{world, source}, {}},
          target_{{world, target}, {}},
          lock_(std::make_shared<runtime::TurnLock>(world.waits())) {}

    // Call it before any record is filtered.
    [[nodiscard]] runtime::Task<Status> learn_deleted(
        client::ClusterClient& target, std::string link, Instant deadline
    );
    // Sets the filters of a topic. This object must outlive them.
    void prepare(ComparedSides& sides, config::SchemaFraming framing);

 private:
    struct Side {
        schemas::Registry registry;
        schemas::IdMap numbers;
    };
    [[nodiscard]] runtime::Task<Result<kafka::RecordBatch>> renumber(
        Side& side, config::SchemaFraming framing, kafka::RecordBatch batch
    );
    [[nodiscard]] runtime::Task<Status> learn(Side& side, schemas::SchemaId id);
    [[nodiscard]] schemas::SchemaId number_of(boost::json::value content);

    Side source_;
    Side target_;
    std::shared_ptr<runtime::TurnLock> lock_;  // a task shares the lock that it holds
    std::vector<boost::json::value> contents_;
    // Replaces the numbers of schemas that the source has deleted with their negated IDs.
    schemas::IdMap deleted_;
};

}  // namespace sealane::topology
