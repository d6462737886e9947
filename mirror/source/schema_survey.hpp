#pragma once
// SchemaSurvey: samples the schema IDs in the source's topics, and reports what they mean, so that
// the target side can check them. It reads beside the link, whose batches stay compressed.

#include "common/runtime/task_group.hpp"
#include "common/schemas/ids_in_use.hpp"
#include "mirror/link/half_context.hpp"

namespace sealane::mirror {

class SchemaSurvey {
 public:
    explicit SchemaSurvey(const HalfContext& context) : context_(context) {}

    // `topics` has the link's topics with their partition counts, 0 for those that it does not
    // read. It ends at once if the source declares no registry.
    [[nodiscard]] runtime::Task<void> loop(
        runtime::TaskGroup& tasks, const std::map<std::string, std::int32_t>& topics
    );
    // Returns as many of the changes as fit into a ping.
    [[nodiscard]] std::vector<schemas::IdMeaning> take_changes();

 private:
    struct Reported {
        schemas::IdMeaning meaning;
        Instant next_check;
    };
    [[nodiscard]] runtime::Task<void> survey(std::set<std::string> topics);
    void note(schemas::IdMeaning meaning);

    const HalfContext& context_;
    std::optional<schemas::Registry> registry_;
    schemas::IdsInUse ids_;
    std::map<schemas::UsedId, Reported> reported_;
    std::set<schemas::UsedId> changed_;
};

}  // namespace sealane::mirror
