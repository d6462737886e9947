#include "common/backup/spare_packs.hpp"

#include "common/backup/log_reader.hpp"

#include <algorithm>
#include <ranges>

namespace sealane::backup {

using runtime::Task;

namespace {

bool overlaps_gap(const std::vector<OffsetGap>& gaps, const RunExtent& run) {
    const auto gap = std::ranges::upper_bound(gaps, run.from, {}, &OffsetGap::to);
    return gap != gaps.end() && gap->from < run.to;
}

Task<Status> for_each_readable_manifest(
    Archive& archive, const Generation& generation, std::function<void(const Manifest&)> take
) {
    const auto visit = [&take](const ChainedManifest& next) -> Task<Result<bool>> {
        take(next.manifest);
        co_return true;
    };
    Status walked = co_await archive.walk(generation, 0, visit, [](const Error&, bool) {});
    if (!walked && walked.error().code() == ErrorCode::kCorrupt) co_return Status{};
    co_return walked;
}

}  // namespace

Task<Result<std::shared_ptr<const SparePacks>>> SparePacks::find(
    Archive& own, std::vector<Archive*> others, const RestorePlan& plan
) {
    // A hash covers a whole run, which can reach beyond the point's start and end.
    LostRanges lost;
    const auto note_lost = [&](const Manifest& manifest) {
        for (const SectionEntry& entry : manifest.sections)
            for (const RunExtent& run : entry.runs)
                if (overlaps_gap(plan.omissions_of(run.log).gaps, run))
                    add_gap(lost[run.log], {run.from, run.to, {}});
    };
    SEALANE_CO_CHECK(co_await for_each_readable_manifest(own, plan.generation, note_lost));
    std::shared_ptr<SparePacks> spare;
    for (Archive* const other : others | std::views::reverse) {
        SEALANE_CO_TRY(auto all, co_await other->generations());
        std::erase_if(all, [](const Generation& one) { return !one.has_points(); });
        // A standby receives records later, and deletes them at other times. So the generations
        // before and after that of the point's time are searched too.
        const auto reaching = std::ranges::find_if(all, [&plan](const Generation& one) {
            return one.last_point >= plan.time;
        });
        const auto earlier = std::min<std::ptrdiff_t>(reaching - all.begin(), 1);
        const auto later = std::min<std::ptrdiff_t>(all.end() - reaching, 2);
        spare = std::make_shared<SparePacks>(*other, std::move(spare));
        for (const Generation& generation : std::span(reaching - earlier, reaching + later))
            SEALANE_CO_CHECK(co_await spare->add_generation(generation, plan, lost));
    }
    co_return spare;
}

Task<Status> SparePacks::add_generation(
    const Generation& generation, const RestorePlan& plan, const LostRanges& lost
) {
    std::map<std::pair<std::string, std::size_t>, Uuid> damaged;  // by topic and partition
    for (const PlannedTopic& topic : plan.topics)
        for (std::size_t i = 0; i < topic.saved.partitions.size(); ++i)
            if (const Uuid& log = topic.saved.partitions[i].log; lost.contains(log))
                damaged[{topic.saved.name, i}] = log;
    std::map<Uuid, Uuid> own_logs;  // by the other backup's
    const auto match_logs = [&](const Manifest& manifest) {
        for (const auto* const topics : {&manifest.point.topics, &manifest.point.copies})
            for (const SavedTopic& topic : *topics)
                for (std::size_t i = 0; i < topic.partitions.size(); ++i)
                    if (const auto own = damaged.find({topic.name, i}); own != damaged.end())
                        own_logs[topic.partitions[i].log] = own->second;
    };
    SEALANE_CO_CHECK(co_await for_each_readable_manifest(other_, generation, match_logs));
    const auto add_pieces = [&](const Manifest& manifest) {
        for (const SectionEntry& entry : manifest.sections) {
            const std::size_t section = sections_.size();
            for (std::size_t i = 0; i < entry.runs.size(); ++i) {
                const RunExtent& run = entry.runs[i];
                const auto own = own_logs.find(run.log);
                if (own == own_logs.end() || !overlaps_gap(lost.at(own->second), run)) continue;
                if (sections_.size() == section) sections_.push_back(entry);
                pieces_[own->second][run.log].push_back({run.from, run.to, section, i});
            }
        }
    };
    co_return co_await for_each_readable_manifest(other_, generation, add_pieces);
}

Task<Result<SparePacks::Runs>> SparePacks::read(std::vector<RunExtent> runs) const {
    struct Copy {
        RunExtent wanted;
        ByteWriter batches{0};
    };
    std::deque<Copy> copies;
    // For each section, the copies that its runs continue.
    std::map<std::size_t, std::vector<std::pair<std::size_t, Copy*>>> uses;
    for (const RunExtent& run : runs) {
        if (!pieces_.contains(run.log)) continue;
        for (const auto& [log, pieces] : pieces_.at(run.log)) {
            copies.push_back({run});
            for (auto at = std::ranges::upper_bound(pieces, run.from, {}, &Piece::to);
                 at != pieces.end() && at->from < run.to;
                 ++at)
                uses[at->section].emplace_back(at->run, &copies.back());
        }
    }
    for (auto next = uses.begin(); next != uses.end();) {
        SectionWindow window;
        for (auto at = next; at != uses.end() && !window.is_full_before(sections_[at->first]); ++at)
            window.add(sections_[at->first]);
        const auto sections = co_await other_.read_sections(window.take());
        for (const Result<Section>& section : sections) {
            const auto& continued = (next++)->second;
            if (!section && section.error().code() == ErrorCode::kCorrupt) continue;
            if (!section) co_return fail(section.error());
            for (const auto& [run, copy] : continued) {
                const auto batches =
                    batches_between(section->runs[run].batches, copy->wanted.from, copy->wanted.to);
                if (batches && std::cmp_less(copy->batches.size(), copy->wanted.bytes))
                    copy->batches.append(batches->view());
            }
        }
    }
    Runs found;
    for (Copy& copy : copies) {
        if (std::cmp_not_equal(copy.batches.size(), copy.wanted.bytes)) continue;
        BufferSlice batches = std::move(copy.batches).freeze();
        if (hash_of_run(batches.view()) == copy.wanted.hash)
            found[{copy.wanted.log, copy.wanted.from}] = std::move(batches);
    }
    std::erase_if(runs, [&found](const RunExtent& run) {
        return found.contains({run.log, run.from});
    });
    if (further_ == nullptr || runs.empty()) co_return found;
    SEALANE_CO_TRY(Runs more, co_await further_->read(std::move(runs)));
    found.merge(more);
    co_return found;
}

}  // namespace sealane::backup
