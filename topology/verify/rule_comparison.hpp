#pragma once
// RuleComparison: applies a link's record rules to the source's records, so that they can be
// compared with the target's. It needs the hash key of the source's domain. If a site's mirror
// has applied the rules already, it only counts what they withheld.

#include "common/kafka/records/link_note.hpp"
#include "common/masking/field_survey.hpp"
#include "common/masking/link_transforms.hpp"
#include "topology/links/link_source.hpp"
#include "topology/links/link_status.hpp"
#include "topology/verify/compare_replica.hpp"

namespace sealane::topology {

[[nodiscard]] masking::LinkTransforms::Settings transform_settings(
    const Topology& topology, const Link& link
);

class RuleComparison {
 public:
    RuleComparison(
        runtime::World& world,
        const Topology& topology,
        const Link& link,
        SourceForm form = SourceForm::kStored
    );

    // Reads which rules the mirror applies. Call it first.
    [[nodiscard]] runtime::Task<Status> load(client::ClusterClient& target, Instant deadline);

    // Reads from which offsets the links on all paths into the target have their present rules, and
    // returns whether any has had others. It leaves out the clusters that do not respond.
    [[nodiscard]] runtime::Task<bool> load_other_paths(ClusterPool& pool, Duration timeout);

    struct PartitionRules {
        BatchFilter filter = nullptr;  // null if the topic has no rules
        Offset from{0};                // as ComparedSides::rules_from
        bool is_applied = true;        // the mirror has last used the topology's rules
    };
    // This object must outlive the filters of both functions.
    [[nodiscard]] Result<PartitionRules> of(
        const TopicPartition& source, const std::string& target_topic
    );
    // Prepares one comparison, after its extents were looked up. The filters count in `verdict`.
    // `has_begun`: the link has a position in the partition. `by_contents`: the target has no map.
    [[nodiscard]] Status prepare(
        ComparedSides& sides, PartitionVerdict& verdict, bool has_begun, bool by_contents
    );
    [[nodiscard]] const masking::FieldSurvey& fields() const { return fields_; }

 private:
    struct Tally;
    struct ChangedLink {
        const Link* link;
        std::set<Uuid> topic_ids;  // at its source
        std::map<std::string, kafka::LinkRules> noted;
    };
    [[nodiscard]] runtime::Task<Status> load_changes(
        client::ClusterClient& target, const Link& link, Instant deadline
    );
    [[nodiscard]] Offset mixed_rules_end(const kafka::MirrorOrigin& root) const;
    [[nodiscard]] runtime::Task<Result<kafka::RecordBatch>> transformed(
        const masking::RecordTransform& transform,
        Offset from,
        kafka::RecordBatch batch,
        std::shared_ptr<Tally> tally
    );

    const Link& link_;
    SourceForm form_;
    masking::LinkTransforms transforms_;
    std::map<std::string, kafka::LinkRules> noted_;
    std::vector<ChangedLink> changed_links_;
    masking::FieldSurvey fields_;
};

}  // namespace sealane::topology
