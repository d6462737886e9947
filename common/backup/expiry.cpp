#include "common/backup/expiry.hpp"

namespace sealane::backup {

using runtime::Task;

namespace {

// kCorrupt names the first object that is missing or damaged.
Task<Status> check_generation_is_readable(
    Archive& archive, const Generation& generation, ByteProgress progress
) {
    SectionWindow window;
    std::int64_t bytes = 0;
    const auto read_window = [&]() -> Task<Status> {
        const auto sections = co_await archive.read_sections(window.take());
        for (const auto& section : sections)
            if (!section) co_return fail(section.error());
        co_return progress(bytes);
    };
    const auto visit = [&](const ChainedManifest& next) -> Task<Result<bool>> {
        for (const SectionEntry& entry : next.manifest.sections) {
            if (window.is_full_before(entry)) SEALANE_CO_CHECK(co_await read_window());
            window.add(entry);
            bytes += entry.size;
        }
        co_return true;
    };
    SEALANE_CO_CHECK(co_await archive.walk(generation, 0, visit));
    co_return co_await read_window();
}

}  // namespace

Task<Result<ExpiryPlan>> plan_expiry(
    Archive& archive,
    std::vector<Generation> all,
    Duration keep,
    std::size_t at_least,
    ByteProgress progress
) {
    const WallTime now = archive.world().wall();
    ExpiryPlan plan;
    while (true) {
        plan.replaced = expired_generations(all, now, keep, at_least);
        if (plan.replaced.empty()) co_return plan;
        Generation& successor = all.at(plan.replaced.size());
        const Status read = co_await check_generation_is_readable(archive, successor, progress);
        if (read) co_return plan;
        if (read.error().code() != ErrorCode::kCorrupt) co_return fail(read.error());
        successor.problem = read.error();
        plan.damaged.emplace(successor.number, read.error());
    }
}

}  // namespace sealane::backup
