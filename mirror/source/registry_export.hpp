#pragma once
// RegistryExport: lists the source's registry for a link with `schemas: import`, and reports what
// has changed since its last listing. It also reads the compatibility levels, one subject after the
// other. It lasts for one session.

#include "common/runtime/task_group.hpp"
#include "common/schemas/registry.hpp"
#include "mirror/link/half_context.hpp"

#include <deque>
#include <set>

namespace sealane::mirror {

class RegistryExport {
 public:
    explicit RegistryExport(const HalfContext& context)
        : context_(context), woken_(context.world.waits()) {}

    // `ping` sends the result of take_update() at once.
    [[nodiscard]] runtime::Task<void> loop(runtime::TaskGroup& tasks, std::function<void()> ping);
    // Takes the round that the target side asks for.
    void on_request(const schemas::RegistryUpdate& request);
    // Records have an ID that the last listing may lack.
    void list_soon();
    // Has as many changes as fit into a ping.
    [[nodiscard]] schemas::RegistryUpdate take_update();

 private:
    [[nodiscard]] runtime::Task<bool> is_listing_due();
    [[nodiscard]] runtime::Task<void> list();
    // Reads the next few levels. Returns whether more should follow without a pause.
    [[nodiscard]] runtime::Task<bool> read_levels();

    const HalfContext& context_;
    std::optional<schemas::Registry> registry_;
    schemas::SubjectVersions listed_;
    schemas::SchemaId largest_id_ = 0;
    std::deque<schemas::SubjectVersion> unsent_;
    std::int64_t asked_round_ = 0;
    std::int64_t listed_round_ = 0;
    bool is_last_round_ = false;
    std::string error_;
    // These two have subjects, of which "" stands for the registry's default.
    std::set<std::string> unread_levels_{""};
    std::set<std::string> stale_levels_;
    std::vector<schemas::CompatibilityLevel> unsent_levels_;
    std::string level_error_;
    Instant next_listing_;
    runtime::Event woken_;
};

}  // namespace sealane::mirror
