#pragma once
// SchemaComparison: checks that the schema IDs of the records that are read mean the same at both
// ends. Where the link translates IDs, it replaces those of both sides with numbers that are equal
// exactly if the registries have equal schemas under them.

#include "common/link/copy_notes.hpp"
#include "common/runtime/turn_lock.hpp"
#include "common/schemas/ids_in_use.hpp"
#include "topology/verify/compare_replica.hpp"

#include <memory>
#include <vector>

namespace sealane::topology {

class SchemaComparison {
 public:
    // Null unless both clusters declare a registry.
    [[nodiscard]] static Result<std::unique_ptr<SchemaComparison>> open(
        runtime::World& world, const Topology& topology, const Link& link
    );
    SchemaComparison(
        runtime::World& world,
        Link link,
        const config::RegistryAccess& source,
        const config::RegistryAccess& target
    )
        : link_(std::move(link)),
          source_{{world, source}, {}},
          target_{{world, target}, {}},
          lock_(std::make_shared<runtime::TurnLock>(world.waits())) {}

    // Call it before any record is filtered.
    [[nodiscard]] runtime::Task<Status> load(
        client::ClusterClient& source, client::ClusterClient& target, Instant deadline
    );
    // Sets the filters of a topic. This object must outlive them.
    void prepare(ComparedSides& sides, const std::string& topic);
    // Call it after the comparison. It samples the records that only digests have covered.
    [[nodiscard]] runtime::Task<void> check_ids(
        client::ClusterClient& source, LinkVerdict& verdict, Instant deadline
    );

 private:
    struct Side {
        schemas::Registry registry;
        schemas::IdMap numbers;
        std::map<Uuid, schemas::SchemaId> ids_of_guids = {};  // 0: the registry lacks the GUID
    };
    // The parts of the source topic whose IDs the link translates.
    [[nodiscard]] config::SchemaFraming framing_of(const std::string& topic) const;
    [[nodiscard]] runtime::Task<Status> learn_translation(
        std::string topic, client::TranslatedId used
    );
    [[nodiscard]] runtime::Task<Result<kafka::RecordBatch>> renumber(
        Side& side, std::string topic, kafka::RecordBatch batch
    );
    [[nodiscard]] runtime::Task<Status> learn(Side& side, schemas::SchemaId id);
    // Returns 0 for a GUID that the registry lacks.
    [[nodiscard]] runtime::Task<Result<schemas::SchemaId>> learn_guid(Side& side, Uuid guid);
    // Fills `numbers_after_rules_`.
    [[nodiscard]] runtime::Task<Status> learn_after_rules(schemas::UsedId used);
    // Gives `meaning` the schemas that its records have after the record rules.
    [[nodiscard]] Status apply_rules(schemas::IdMeaning& meaning) const;
    // The target's registry may have rewritten the text.
    [[nodiscard]] runtime::Task<Result<bool>> is_same_at_target(
        schemas::IdMeaning meaning, std::string topic, schemas::SchemaId id
    );
    [[nodiscard]] schemas::SchemaId number_of(const std::string& digest);

    Link link_;
    Side source_;
    Side target_;
    std::shared_ptr<runtime::TurnLock> lock_;           // a task shares the lock that it holds
    std::map<std::string, schemas::SchemaId> numbers_;  // by digest
    // By source topic. They replace the source's numbers if the link's rules reduce schemas.
    std::map<std::string, schemas::IdMap> numbers_after_rules_;
    std::set<std::string> topics_;
    client::NotesOfCopies notes_;
    std::set<std::pair<std::string, bool>> detected_;  // a topic, and whether it is its keys
    schemas::IdsInUse ids_;
    // Replaces the numbers of schemas that the source has deleted with their negated IDs.
    schemas::IdMap deleted_;
};

}  // namespace sealane::topology
