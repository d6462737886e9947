#include "common/backup/catalog.hpp"

#include "common/base/text.hpp"
#include "common/kafka/records/batch_cursor.hpp"

#include <algorithm>
#include <utility>

namespace sealane::backup {

using runtime::Task;

namespace {

constexpr std::int64_t kSectionWindowBytes = 48 << 20;
constexpr std::size_t kSectionWindowEntries = 256;
constexpr std::size_t kProblemsListed = 100;

Task<Result<std::vector<Generation>>> existing_generations(Archive& archive) {
    SEALANE_CO_TRY(auto all, co_await archive.generations());
    if (all.empty())
        co_return fail(
            ErrorCode::kResourceNotFound,
            "the store holds no backup; check its URL and `sealane link status`"
        );
    if (std::ranges::all_of(all, &Generation::is_unreadable) && all.back().problem)
        co_return fail(*all.back().problem);
    co_return all;
}

// Generations are numbered consecutively, and expire oldest first.
std::optional<Error> missing_between(const Generation& earlier, const Generation& later) {
    const std::int64_t first = earlier.number + 1;
    if (later.number == first || !earlier.has_beginning()) return std::nullopt;
    return Error(
        ErrorCode::kCorrupt,
        later.number == first + 1
            ? concat("generation ", first, " is missing")
            : concat("generations ", first, " to ", later.number - 1, " are missing")
    );
}

bool is_replaced(const std::vector<Generation>& all, const Generation& old, WallTime oldest_kept) {
    return std::ranges::any_of(all, [&](const Generation& one) {
        return one.number > old.number && one.has_points() && one.first_point <= oldest_kept;
    });
}

// The oldest generation that reaches the time serves it, so nothing written later can replace a
// point.
Result<const Generation*> generation_for(const std::vector<Generation>& all, WallTime time) {
    const Generation* chosen = nullptr;
    std::optional<Error> unreadable;  // a generation after the chosen one, which may have the point
    bool has_passed_time = false;
    for (const Generation& one : all) {
        if (&one != &all.front() && !unreadable && !has_passed_time)
            unreadable = missing_between(*std::prev(&one), one);
        if (one.has_points() && one.first_point > time) {
            has_passed_time = true;
            if (chosen != nullptr || unreadable || !one.has_beginning()) continue;
            return fail(
                ErrorCode::kNotFound,
                "the oldest restore point is " + point_time_text(one.first_point)
            );
        }
        if (!one.has_points()) {
            if (one.problem) unreadable = one.problem;
            continue;
        }
        chosen = &one;
        unreadable.reset();
        if (one.last_point >= time && one.has_beginning()) break;
    }
    if (!unreadable && chosen != nullptr) return chosen;
    if (!unreadable && std::ranges::none_of(all, &Generation::has_points))
        return fail(
            ErrorCode::kNotFound,
            "the backup has no restore point yet; `sealane link status` says why"
        );
    if (!unreadable)
        return fail(ErrorCode::kNotFound, "the backup has no restore point for that time");
    const Error& why = *unreadable;
    if (chosen == nullptr) return fail(why);
    return fail(
        why.code(),
        why.detail() +
            "; the last intact point before it: --time=" + point_time_text(chosen->last_point)
    );
}

void note_topic_events(
    const RestorePoint& before, const Manifest& manifest, std::vector<TopicEvent>& events
) {
    const PointChanges& changes = manifest.point;
    const auto add = [&](const std::string& topic, std::string change) {
        events.push_back({before.time, WallTime{manifest.last_point_ms}, topic, std::move(change)});
    };
    const std::set<std::string> replicas(changes.replicas.begin(), changes.replicas.end());
    const auto add_removal = [&](const std::string& name) {
        add(name, replicas.contains(name) ? "primary until this point" : "deleted");
    };
    for (const std::string& name : changes.removed_topics) add_removal(name);
    std::set<std::string> named;
    for (const SavedTopic& topic : changes.topics) {
        named.insert(topic.name);
        const auto found = before.topics.find(topic.name);
        if (found == before.topics.end()) {
            add(topic.name,
                before.replicas.contains(topic.name) ? "primary after this point" : "created");
            continue;
        }
        const SavedTopic& old = found->second;
        if (old.id != topic.id) {
            add(topic.name, "deleted and recreated");
            continue;
        }
        std::set<std::string> settings;
        for (const auto* side : {&old, &topic})
            for (const SavedSetting& setting : side->settings) settings.insert(setting.name);
        for (const std::string& name : settings) {
            const std::string was = saved_setting(old, name);
            const std::string is = saved_setting(topic, name);
            if (was == is) continue;
            add(topic.name,
                concat(
                    name, ": ", was.empty() ? "default" : was, " -> ", is.empty() ? "default" : is
                ));
        }
        for (std::size_t i = 0; i < std::min(old.partitions.size(), topic.partitions.size()); ++i)
            if (topic.partitions[i].end < old.partitions[i].end)
                add(topic.name, concat("partition ", i, " was truncated"));
    }
    if (!changes.is_whole) return;
    for (const auto& [name, topic] : before.topics)
        if (!named.contains(name)) add_removal(name);
}

// Reads the records of one generation, and checks them against its manifests.
class GenerationCheck {
 public:
    GenerationCheck(Archive& archive, std::vector<Error>& problems, std::int64_t& bytes_read)
        : archive_(archive), problems_(problems), bytes_read_(bytes_read) {}

    Task<Status> take(const Manifest& manifest, const ByteProgress& progress) {
        for (const SectionEntry& entry : manifest.sections) {
            for (const RunExtent& run : entry.runs) {
                auto& [begin, next] = logs_.try_emplace(run.log, run.from, run.from).first->second;
                if (run.from != next) note(section_place(entry) + " does not continue its log");
                next = run.to;
            }
            if (!window_.add(entry)) continue;
            SEALANE_CO_CHECK(co_await read_window());
            SEALANE_CO_CHECK(progress(bytes_read_));
        }
        for (const SavedTopic& topic : manifest.point.topics) {
            for (const SavedPartition& partition : topic.partitions) {
                const auto log = logs_.find(partition.log);
                const bool is_stored =
                    partition.start == partition.end ||
                    (log != logs_.end() && log->second.first <= partition.start &&
                     log->second.second >= partition.end);
                if (!is_stored)
                    note(concat(
                        "the point ",
                        point_time_text({manifest.last_point_ms}),
                        " lacks records of ",
                        topic.name
                    ));
            }
        }
        co_return Status{};
    }

    Task<Status> read_window() {
        const std::vector<SectionEntry> entries = window_.take();
        const auto sections = co_await archive_.read_sections(entries);
        for (std::size_t i = 0; i < entries.size(); ++i) {
            if (!sections[i] && sections[i].error().code() != ErrorCode::kCorrupt)
                co_return fail(sections[i].error());
            if (!sections[i]) {
                note(sections[i].error().detail());
                continue;
            }
            for (std::size_t run = 0; run < entries[i].runs.size(); ++run) {
                bytes_read_ += entries[i].runs[run].bytes;
                if (!holds_whole_batches(sections[i]->runs[run], entries[i].runs[run].to))
                    note(section_place(entries[i]) + " holds a damaged record batch");
            }
        }
        co_return Status{};
    }

 private:
    static bool holds_whole_batches(const LogRun& run, Offset to) {
        const auto batches = kafka::split_batches(run.batches, kafka::Truncation::kIsError);
        return batches && !batches->empty() && batches->back()->next_offset() == to &&
               std::ranges::all_of(*batches, [](const kafka::RecordBatch& batch) {
                   return batch->check_crc().has_value();
               });
    }
    void note(std::string problem) {
        const bool repeats = !problems_.empty() && problems_.back().detail() == problem;
        if (!repeats && problems_.size() < kProblemsListed)
            problems_.emplace_back(ErrorCode::kCorrupt, std::move(problem));
    }

    Archive& archive_;
    std::vector<Error>& problems_;
    std::int64_t& bytes_read_;
    SectionWindow window_;
    std::map<Uuid, std::pair<Offset, Offset>> logs_;  // where each begins and continues
};

}  // namespace

Task<Result<FoundPoint>> find_point(Archive& archive, std::optional<WallTime> time) {
    const WallTime wanted = time.value_or(WallTime{INT64_MAX});
    SEALANE_CO_TRY(const auto all, co_await existing_generations(archive));
    SEALANE_CO_TRY(const Generation* const generation, generation_for(all, wanted));
    FoundPoint found;
    found.generation = *generation;
    const auto visit = [&found, wanted](const ChainedManifest& next) -> Task<Result<bool>> {
        const Manifest& manifest = next.manifest;
        if (manifest.last_point_ms > wanted.ms) co_return false;
        for (const SectionEntry& entry : manifest.sections)
            for (const RunExtent& run : entry.runs) found.log_bytes[run.log] += run.bytes;
        if (!manifest.has_point) co_return true;
        for (const std::string& name : manifest.point.removed_topics)
            found.last_seen[name] = found.point.time;
        if (manifest.point.is_whole)
            for (const auto& [name, topic] : found.point.topics)
                found.last_seen[name] = found.point.time;
        found.point.advance(manifest);
        found.manifest = next.number;
        if (manifest.pair_epoch != kNotPairPrimary) found.last_as_pair_primary = found.point.time;
        co_return found.point.time < wanted;
    };
    const Status walked = co_await archive.walk(*generation, 0, visit);
    if (walked && found.manifest >= 0) co_return found;
    if (walked)
        co_return fail(ErrorCode::kNotFound, "the backup has no restore point for that time");
    std::string detail = walked.error().detail();
    if (!generation->has_beginning())
        detail += ": that generation has expired; `sealane backup list` shows what is left";
    else if (found.manifest >= 0 && walked.error().code() == ErrorCode::kCorrupt)
        detail += "; the last intact point before it: --time=" + point_time_text(found.point.time);
    co_return fail(walked.error().code(), std::move(detail));
}

Task<Result<ArchiveReport>> inspect_archive(
    Archive& archive, ByteProgress progress, std::optional<Duration> keep
) {
    SEALANE_CO_TRY(const auto all, co_await existing_generations(archive));
    ArchiveReport report;
    std::int64_t bytes_read = 0;
    const WallTime oldest_kept{archive.world().wall().ms - to_ms(keep.value_or(0s))};
    for (const Generation& generation : all) {
        if (&generation != &all.front()) {
            const Generation& before = *std::prev(&generation);
            if (auto missing = missing_between(before, generation)) {
                GenerationReport& absent = report.generations.emplace_back();
                absent.generation.number = before.number + 1;
                absent.problems.push_back(*std::move(missing));
            }
        }
        // Only the oldest generations can have expired, and a later one must have replaced them.
        const bool may_have_expired =
            std::ranges::all_of(report.generations, &GenerationReport::is_expired) &&
            &generation != &all.back() && (!keep || is_replaced(all, generation, oldest_kept));
        GenerationReport& one = report.generations.emplace_back();
        one.generation = generation;
        one.is_expired = may_have_expired && !generation.has_beginning();
        if (one.is_expired) continue;
        GenerationCheck check(archive, one.problems, bytes_read);
        RestorePoint point;
        const auto visit = [&](const ChainedManifest& next) -> Task<Result<bool>> {
            const Manifest& manifest = next.manifest;
            for (const SectionEntry& entry : manifest.sections) one.stored_bytes += entry.size;
            if (progress) SEALANE_CO_CHECK(co_await check.take(manifest, progress));
            if (!manifest.has_point) co_return true;
            const RestorePoint& before = one.points++ == 0 ? report.newest : point;
            if (before.time.ms >= 0) note_topic_events(before, manifest, report.events);
            point.advance(manifest);
            report.points.push_back(point.time);
            if (point.pair_epoch != kNotPairPrimary)
                report.points_as_pair_primary.push_back(point.time);
            co_return true;
        };
        Status walked = co_await archive.walk(generation, 0, visit);
        if (walked) walked = co_await check.read_window();
        if (one.points > 0) report.newest = std::move(point);
        if (walked) continue;
        const bool is_unreadable =
            generation.problem && generation.problem->code() == walked.error().code();
        if (walked.error().code() != ErrorCode::kCorrupt && !is_unreadable)
            co_return fail(walked.error());
        one.problems.push_back(walked.error());
    }
    co_return report;
}

bool SectionWindow::add(const SectionEntry& entry) {
    entries_.push_back(entry);
    for (const RunExtent& run : entry.runs) bytes_ += run.bytes;
    return bytes_ >= kSectionWindowBytes || entries_.size() >= kSectionWindowEntries;
}

std::vector<SectionEntry> SectionWindow::take() {
    bytes_ = 0;
    return std::exchange(entries_, {});
}

}  // namespace sealane::backup
