#include "common/backup/expiry.hpp"

#include "common/backup/gap_copies.hpp"
#include "common/base/text.hpp"

#include <charconv>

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

// Says which earlier generation has records of a partition that was offline at the successor's
// oldest kept point. It is usually empty.
Task<Result<std::string>> find_only_copy(
    Archive& archive, const Generation& successor, WallTime oldest_kept
) {
    const auto found = co_await find_point(
        archive, std::min(oldest_kept, successor.last_point), LostManifests::kAccept
    );
    // Reading the generation reports its damage.
    if (!found && found.error().code() == ErrorCode::kCorrupt) co_return std::string();
    if (!found) co_return fail(found.error());
    RestorePlan plan;
    plan.generation = successor;
    for (const auto& [name, topic] : found->point.topics) plan.topics.emplace_back().saved = topic;
    SEALANE_CO_TRY(const auto copies, co_await find_gap_copies(archive, plan));
    for (const GapCopies& copy : copies)
        if (copy.generation < successor.number)
            co_return concat(
                "generation ",
                copy.generation,
                " has records of ",
                copy.ranges.front().partition.to_string(),
                " that later points lack; it expires `keep` after that partition is readable again "
                "or deleted"
            );
    co_return std::string();
}

// Also finds the generations that have lost all their manifests, whose records must go too.
Task<Status> add_generations_with_packs(
    Archive& archive, std::int64_t before, std::vector<std::int64_t>& numbers
) {
    std::set<std::int64_t> found(numbers.begin(), numbers.end());
    const std::string prefix = "data/";
    const auto note = [&](const store::StoredObject& object) {
        const std::string& key = object.key;
        std::int64_t number = 0;
        (void)std::from_chars(
            key.data() + std::min(prefix.size(), key.size()), key.data() + key.size(), number
        );
        if (!object.is_delete_marker && number < before && key.starts_with(packs_prefix(number)))
            found.insert(number);
    };
    SEALANE_CO_CHECK(co_await archive.store().for_each_object(prefix, note));
    numbers.assign(found.begin(), found.end());
    co_return Status{};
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
    const WallTime oldest_kept = oldest_kept_time(all, now, keep);
    ExpiryPlan plan;
    while (true) {
        plan.replaced = expired_generations(all, now, keep, at_least);
        if (plan.replaced.empty()) break;
        Generation& successor = all.at(plan.replaced.size());
        SEALANE_CO_TRY(
            std::string only_copy, co_await find_only_copy(archive, successor, oldest_kept)
        );
        if (!only_copy.empty()) {
            plan.held_for = std::move(only_copy);
            at_least = all.size() - plan.replaced.size() + 1;
            continue;
        }
        const Status read = co_await check_generation_is_readable(archive, successor, progress);
        if (read) break;
        if (read.error().code() != ErrorCode::kCorrupt) co_return fail(read.error());
        successor.problem = read.error();
        plan.damaged.emplace(successor.number, read.error());
    }
    const std::size_t first = plan.replaced.size();
    for (std::size_t i = first; i < all.size(); ++i) {
        const Generation& one = all[i];
        if (plan.first_kept_point.ms < 0) plan.first_kept_point = one.first_point;
        if (!one.has_points() || one.first_point > oldest_kept) continue;
        if (i == first && (first > 0 || (one.earlier_point.ms > 0 && !one.has_expiry_mark)))
            plan.new_oldest = one.number;
        if (i > first && i + at_least <= all.size() && !one.is_intact())
            plan.damaged.emplace(
                one.number,
                one.problem.value_or(Error(ErrorCode::kCorrupt, "it has lost manifests"))
            );
    }
    if (plan.new_oldest)
        SEALANE_CO_CHECK(
            co_await add_generations_with_packs(archive, *plan.new_oldest, plan.replaced)
        );
    co_return plan;
}

}  // namespace sealane::backup
