#include "common/backup/catalog.hpp"

#include "common/backup/checkpoint_builder.hpp"
#include "common/backup/checkpoint_walk.hpp"
#include "common/base/text.hpp"
#include "common/kafka/records/batch_cursor.hpp"

#include <algorithm>
#include <utility>

namespace sealane::backup {

using runtime::Task;

namespace {

constexpr std::int64_t kSectionWindowBytes = 32 << 20;
constexpr std::size_t kSectionWindowPacks = 128;
constexpr std::size_t kProblemsListed = 100;

// A generation's first manifest is stored before its packs, so packs alone prove a loss.
Task<Status> find_lost_successor(Archive& archive, Generation& newest) {
    const std::int64_t next = newest.number + 1;
    bool has_packs = false;
    const auto note = [&has_packs](const store::StoredObject&) { has_packs = true; };
    SEALANE_CO_CHECK(co_await archive.store().for_each_object(packs_prefix(next), note));
    if (!has_packs) co_return Status{};
    // The mirror may have begun it since the first listing.
    const auto listed = co_await archive.list_generation(next);
    if (listed) co_return Status{};
    if (listed.error().code() != ErrorCode::kCorrupt) co_return fail(listed.error());
    newest.lost_end.emplace(
        ErrorCode::kCorrupt, concat("generation ", next, " has lost all its manifests")
    );
    co_return Status{};
}

Task<Result<std::vector<Generation>>> existing_generations(Archive& archive) {
    SEALANE_CO_TRY(auto all, co_await archive.generations());
    if (all.empty())
        co_return fail(
            ErrorCode::kResourceNotFound,
            "the store holds no backup; check its URL and `sealane status`"
        );
    if (std::ranges::all_of(all, &Generation::is_unreadable) && all.back().problem)
        co_return fail(*all.back().problem);
    SEALANE_CO_CHECK(co_await find_lost_successor(archive, all.back()));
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

// A lifecycle rule may have deleted generations under an earlier, shorter `keep`.
WallTime oldest_promised_time(
    const std::vector<Generation>& all, WallTime now, std::optional<Duration> keep
) {
    std::int64_t keep_ms = to_ms(keep.value_or(0s));
    for (const Generation& one : all)
        if (one.keep_ms > 0 && (keep_ms == 0 || one.keep_ms < keep_ms)) keep_ms = one.keep_ms;
    return {now.ms - keep_ms};
}

bool is_replaced(const std::vector<Generation>& all, std::int64_t old, WallTime oldest_kept) {
    return std::ranges::any_of(all, [&](const Generation& one) {
        return one.number > old && one.has_points() &&
               (one.first_point <= oldest_kept || one.has_expiry_mark);
    });
}

std::optional<Error> missing_before_oldest(
    const std::vector<Generation>& all, WallTime oldest_kept
) {
    if (all.empty() || all.front().earlier_point.ms <= 0 ||
        is_replaced(all, all.front().number - 1, oldest_kept))
        return std::nullopt;
    return Error(
        ErrorCode::kCorrupt,
        concat(
            "the restore points up to ",
            point_time_text(all.front().earlier_point),
            " are missing, although they have not expired"
        )
    );
}

// The oldest generation that reaches the time serves it, so nothing written later can replace a
// point. If `accepted` is set, it gets the damage that may hide a later point.
Result<const Generation*> generation_for(
    const std::vector<Generation>& all, WallTime time, std::vector<std::string>* accepted
) {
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
            ErrorCode::kNotFound, "the backup has no restore point yet; `sealane status` says why"
        );
    if (!unreadable)
        return fail(ErrorCode::kNotFound, "the backup has no restore point for that time");
    const Error& why = *unreadable;
    if (chosen == nullptr) return fail(why);
    if (accepted != nullptr) {
        accepted->push_back(why.detail());
        return chosen;
    }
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
        const bool begins_generation = manifest.first_point_ms == manifest.last_point_ms;
        for (std::size_t i = 0; i < std::min(old.partitions.size(), topic.partitions.size()); ++i) {
            const SavedPartition& was = old.partitions[i];
            const SavedPartition& is = topic.partitions[i];
            if (is.is_offline) continue;
            if (is.end < was.end)
                add(topic.name, concat("partition ", i, " was truncated"));
            else if (!begins_generation && is.log != was.log && is.start < was.end)
                add(topic.name, concat("partition ", i, " was rewritten at the source"));
        }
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
            logs_.add(entry, "");
            if (window_.is_full_before(entry)) {
                SEALANE_CO_CHECK(co_await read_window());
                SEALANE_CO_CHECK(progress(bytes_read_));
            }
            window_.add(entry);
        }
        for (const SavedTopic& topic : manifest.point.topics)
            for (const SavedPartition& partition : topic.partitions)
                if (!logs_.gaps_in(partition).empty() && incomplete_.insert(topic.name).second)
                    note(concat(
                        "the point ",
                        point_time_text({manifest.last_point_ms}),
                        " is the first that lacks records of ",
                        topic.name
                    ));
        co_return Status{};
    }

    // Restores rely on checkpoints, so each must be what its manifests add up to.
    Task<Status> compare_checkpoints(const Generation& generation, const ChainedManifest& next) {
        if (!builder_.is_continued_by(next.number, next.manifest.previous)) co_return Status{};
        const auto completed = builder_.add(next);
        for (const CheckpointBuilder::Built& built : completed) {
            if (!generation.checkpoints.contains(built.range)) continue;
            const auto stored = co_await archive_.read_checkpoint(generation, built.range);
            if (!stored && stored.error().code() != ErrorCode::kCorrupt)
                co_return fail(stored.error());
            if (!stored)
                note(stored.error().detail() + "; a restore reads its manifests instead");
            else if (*stored != built.checkpoint)
                note(
                    checkpoint_key(generation.number, built.range) +
                    " contradicts its manifests; restore with --accept-gaps, which ignores "
                    "checkpoints"
                );
        }
        co_return Status{};
    }

    // For a check that reads no records.
    Task<Status> find_packs(const Manifest& manifest, std::int64_t generation) {
        if (!packs_) {
            SEALANE_CO_TRY(packs_, co_await PackListing::read(archive_.store(), generation));
        }
        for (const SectionEntry& entry : manifest.sections)
            if (const std::string_view fault = packs_->fault_of(PackMark(entry)); !fault.empty())
                note(concat(entry.pack, " ", fault));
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

    void note(std::string problem) {
        const bool repeats = !problems_.empty() && problems_.back().detail() == problem;
        if (!repeats && problems_.size() < kProblemsListed)
            problems_.emplace_back(ErrorCode::kCorrupt, std::move(problem));
    }

 private:
    static bool holds_whole_batches(const LogRun& run, Offset to) {
        const auto batches = kafka::split_batches(run.batches, kafka::Truncation::kIsError);
        return batches && !batches->empty() && batches->back()->next_offset() == to &&
               std::ranges::all_of(*batches, [](const kafka::RecordBatch& batch) {
                   return batch->check_crc().has_value();
               });
    }

    Archive& archive_;
    std::vector<Error>& problems_;
    std::int64_t& bytes_read_;
    SectionWindow window_;
    StoredLogs logs_;
    std::optional<PackListing> packs_;
    std::set<std::string> incomplete_;
    CheckpointBuilder builder_;
};

void note_times(FoundPoint& found, const Manifest& manifest) {
    found.current_as_of.ms =
        std::max({found.current_as_of.ms, manifest.last_point_ms, manifest.current_as_of_ms});
    if (manifest.interval_ms > 0) found.interval_ms = manifest.interval_ms;
}

void advance_to_point(FoundPoint& found, const ChainedManifest& next) {
    const Manifest& manifest = next.manifest;
    if (manifest.point.is_whole && !found.lost_manifests.empty()) {
        // The point is complete again, but the history of its topics is not.
        if (found.history_damage.empty())
            found.history_damage.push_back(found.lost_manifests.front());
        found.lost_manifests.clear();
    }
    found.history.note(found.point, manifest.point, WallTime{manifest.last_point_ms});
    found.point.advance(manifest);
    found.manifest = next.number;
    if (manifest.pair_epoch != kNotPairPrimary) found.last_as_pair_primary = found.point.time;
}

void advance_past(FoundPoint& found, const Checkpoint& checkpoint) {
    const Manifest merged = merged_manifest(checkpoint);
    note_times(found, merged);
    for (const LogSpan& span : checkpoint.logs)
        found.logs.add(RunExtent{span.log, span.from, span.to, span.bytes}, "");
    found.history.merge(checkpoint.topics);
    found.point.advance(merged);
    found.manifest = std::max(found.manifest, checkpoint.point_manifest);
    found.last_as_pair_primary.ms =
        std::max(found.last_as_pair_primary.ms, checkpoint.last_as_pair_primary_ms);
}

enum class Replay : std::uint8_t {
    kTopicsOnly,  // the result's logs do not show lost packs
    kLastPoint,
    kEveryPoint,  // the others skip the points inside checkpoints
};

// Advances through the points of a generation up to `wanted`, and calls `on_point` at each. The
// result's `manifest` is -1 if there is none.
Task<Result<FoundPoint>> replay_generation(
    Archive& archive,
    const Generation& generation,
    WallTime wanted,
    Replay replay,
    std::function<void(const FoundPoint&, const PointChanges&)> on_point = nullptr
) {
    std::optional<PackListing> packs;
    if (replay != Replay::kTopicsOnly) {
        SEALANE_CO_TRY(packs, co_await PackListing::read(archive.store(), generation.number));
    }
    const auto fault_of = [&packs](PackMark pack) { return packs ? packs->fault_of(pack) : ""; };
    FoundPoint found;
    found.generation = generation;
    const auto visit = [&](const ChainedManifest& next) -> Task<Result<bool>> {
        const Manifest& manifest = next.manifest;
        if (manifest.last_point_ms > wanted.ms) {
            if (manifest.outage_since_ms > 0 && manifest.outage_since_ms < wanted.ms)
                found.outage_until = WallTime{manifest.last_point_ms};
            if (manifest.has_point && found.lost_manifests.empty())
                found.current_as_of =
                    found.outage_until ? WallTime{manifest.outage_since_ms} : wanted;
            co_return false;
        }
        note_times(found, manifest);
        for (const SectionEntry& entry : manifest.sections) {
            const std::string_view fault = fault_of(PackMark(entry));
            found.logs.add(
                entry, fault.empty() ? archive.known_damage(entry) : concat(entry.pack, " ", fault)
            );
        }
        if (!manifest.has_point) co_return true;
        advance_to_point(found, next);
        if (on_point) on_point(found, manifest.point);
        co_return found.point.time < wanted;
    };
    const auto on_damage = [&found](const Error& error, bool is_recovered) {
        auto& list = is_recovered ? found.recovered_manifests : found.lost_manifests;
        if (list.size() < kProblemsListed) list.push_back(error.detail());
    };
    // Only the manifests say which offsets a damaged pack held.
    const auto take = [&](ManifestRange, const Checkpoint& checkpoint) {
        if (checkpoint.last_point_ms >= wanted.ms || !found.lost_manifests.empty() ||
            !std::ranges::all_of(PackMark::decode(checkpoint.packs), std::ranges::empty, fault_of))
            return false;
        advance_past(found, checkpoint);
        if (on_point && checkpoint.point_manifest >= 0) on_point(found, checkpoint.point);
        return true;
    };
    auto walk = replay == Replay::kEveryPoint || archive.has_known_damage()
                    ? archive.walk(generation, 0, visit, on_damage)
                    : walk_with_checkpoints(archive, generation, 0, take, visit, on_damage);
    const Status walked = co_await std::move(walk);
    if (!walked && walked.error().code() != ErrorCode::kCorrupt) co_return fail(walked.error());
    if (!walked) on_damage(walked.error(), false);
    found.history.close(found.point);
    co_return found;
}

}  // namespace

bool shares_topic(const RestorePoint& earlier, const RestorePoint& later) {
    return std::ranges::any_of(later.topics, [&earlier](const auto& entry) {
        const auto has_it = [&entry](const std::map<std::string, SavedTopic>& topics) {
            const auto found = topics.find(entry.first);
            return found != topics.end() && found->second.id == entry.second.id;
        };
        return has_it(earlier.topics) || has_it(earlier.copies);
    });
}

std::string MissingRecords::text() const {
    return concat(
        partition.to_string(),
        ": ",
        producer == kNoProducerId ? "" : concat("the records of producer ", producer.value, " at "),
        to ? concat("offsets ", from.value, " to ", to->value - 1)
           : concat("any offsets from ", from.value, " on"),
        " (",
        cause,
        ")"
    );
}

Task<Result<FoundPoint>> find_point(
    Archive& archive, std::optional<WallTime> time, LostManifests lost
) {
    const WallTime wanted = time.value_or(WallTime{INT64_MAX});
    const bool accepts = lost == LostManifests::kAccept;
    SEALANE_CO_TRY(const auto all, co_await existing_generations(archive));
    std::vector<std::string> later;
    SEALANE_CO_TRY(
        const Generation* const generation, generation_for(all, wanted, accepts ? &later : nullptr)
    );
    WallTime last_intact;
    const auto on_point = [&last_intact](const FoundPoint& one, const PointChanges&) {
        if (one.lost_manifests.empty()) last_intact = one.point.time;
    };
    SEALANE_CO_TRY(
        FoundPoint found,
        co_await replay_generation(archive, *generation, wanted, Replay::kLastPoint, on_point)
    );
    found.lost_manifests.insert(found.lost_manifests.end(), later.begin(), later.end());
    if (found.manifest >= 0 && (accepts || found.lost_manifests.empty())) co_return found;
    if (found.lost_manifests.empty())
        co_return fail(ErrorCode::kNotFound, "the backup has no restore point for that time");
    std::string detail = found.lost_manifests.front();
    if (last_intact.ms >= 0)
        detail += "; the last intact point before it: --time=" + point_time_text(last_intact);
    else if (!generation->has_beginning())
        detail +=
            ": that generation has expired or lost its beginning; `sealane backup list` shows what "
            "is left";
    co_return fail(ErrorCode::kCorrupt, std::move(detail));
}

Task<bool> may_have_been_wiped(std::vector<Archive*> archives, const FoundPoint& found) {
    for (Archive* const archive : archives) {
        const auto all = co_await archive->generations();
        if (!all) co_return true;
        const auto oldest = std::ranges::find_if(*all, [](const Generation& one) {
            return one.has_points() && one.has_beginning();
        });
        if (oldest == all->end() ||
            (archive == archives.front() && oldest->number == found.generation.number))
            continue;
        const auto first =
            co_await replay_generation(*archive, *oldest, oldest->first_point, Replay::kTopicsOnly);
        if (!first || !shares_topic(first->point, found.point)) co_return true;
    }
    co_return false;
}

Task<Status> add_earlier_history(std::vector<Archive*> archives, FoundPoint& found) {
    for (Archive* const archive : archives) {
        SEALANE_CO_TRY(const auto all, co_await archive->generations());
        for (const Generation& one : all) {
            const bool is_known =
                archive == archives.front() && one.number == found.generation.number;
            if (is_known || !one.has_points() || !one.has_beginning() ||
                one.first_point > found.point.time)
                continue;
            const auto earlier =
                co_await replay_generation(*archive, one, found.point.time, Replay::kTopicsOnly);
            // A generation under a key that was removed cannot be restored either.
            if (!earlier && earlier.error().code() == ErrorCode::kPermissionDenied) continue;
            SEALANE_CO_CHECK(earlier);
            found.history.merge(earlier->history);
            const auto& lost =
                earlier->lost_manifests.empty() ? earlier->history_damage : earlier->lost_manifests;
            if (!lost.empty()) found.history_damage.push_back(lost.front());
        }
    }
    co_return Status{};
}

Task<Result<std::optional<WallTime>>> newest_complete_point(
    Archive& archive, std::optional<WallTime> time, TopicSelection selects
) {
    const WallTime wanted = time.value_or(WallTime{INT64_MAX});
    SEALANE_CO_TRY(const auto all, co_await existing_generations(archive));
    std::optional<WallTime> newest;
    std::map<std::string, bool> is_complete;  // by selected topic
    const auto on_point = [&](const FoundPoint& found, const PointChanges& changes) {
        const auto is_stored = [&found](const SavedPartition& partition) {
            return !partition.is_offline && partition.in_doubt.empty() &&
                   found.logs.gaps_in(partition).empty();
        };
        if (changes.is_whole) is_complete.clear();
        for (const std::string& name : changes.removed_topics) is_complete.erase(name);
        for (const SavedTopic& topic : changes.topics)
            if (selects(topic.name))
                is_complete[topic.name] =
                    !topic.has_stale_settings && std::ranges::all_of(topic.partitions, is_stored);
        if (found.lost_manifests.empty() && !is_complete.empty() &&
            std::ranges::all_of(is_complete, [](const auto& entry) { return entry.second; }))
            newest = found.point.time;
    };
    for (auto at = all.rbegin(); at != all.rend() && !newest; ++at)
        if (at->has_points() && at->first_point <= wanted)
            SEALANE_CO_CHECK(
                co_await replay_generation(archive, *at, wanted, Replay::kEveryPoint, on_point)
            );
    co_return newest;
}

Task<Result<ArchiveReport>> inspect_archive(
    Archive& archive, ByteProgress progress, std::optional<Duration> keep
) {
    SEALANE_CO_TRY(const auto all, co_await existing_generations(archive));
    ArchiveReport report;
    std::int64_t bytes_read = 0;
    const WallTime oldest_kept = oldest_promised_time(all, archive.world().wall(), keep);
    const auto add_missing = [&report](std::int64_t number, std::optional<Error> missing) {
        if (!missing) return;
        GenerationReport& absent = report.generations.emplace_back();
        absent.generation.number = number;
        absent.problems.push_back(*std::move(missing));
    };
    add_missing(all.front().number - 1, missing_before_oldest(all, oldest_kept));
    for (const Generation& generation : all) {
        if (&generation != &all.front()) {
            const Generation& before = *std::prev(&generation);
            add_missing(before.number + 1, missing_between(before, generation));
        }
        // Only the oldest generations can have expired, and a later one must have replaced them.
        const bool may_have_expired =
            std::ranges::all_of(report.generations, &GenerationReport::is_expired) &&
            is_replaced(all, generation.number, oldest_kept);
        GenerationReport& one = report.generations.emplace_back();
        one.generation = generation;
        one.is_expired = may_have_expired && !generation.has_beginning();
        if (one.is_expired) continue;
        GenerationCheck check(archive, one.problems, bytes_read);
        RestorePoint point;
        const auto visit = [&](const ChainedManifest& next) -> Task<Result<bool>> {
            const Manifest& manifest = next.manifest;
            for (const SectionEntry& entry : manifest.sections) one.stored_bytes += entry.size;
            SEALANE_CO_CHECK(co_await (
                progress ? check.take(manifest, progress)
                         : check.find_packs(manifest, generation.number)
            ));
            if (progress) SEALANE_CO_CHECK(co_await check.compare_checkpoints(generation, next));
            if (!manifest.has_point) co_return true;
            const RestorePoint& before = one.points++ == 0 ? report.newest : point;
            if (before.time.ms >= 0) note_topic_events(before, manifest, report.events);
            point.advance(manifest);
            report.points.push_back(point.time);
            if (point.pair_epoch != kNotPairPrimary)
                report.points_as_pair_primary.push_back(point.time);
            co_return true;
        };
        const auto on_damage = [&check](const Error& error, bool is_recovered) {
            check.note(
                error.detail() + (is_recovered ? "; the next manifest has a copy of it" : "")
            );
        };
        Status walked = co_await archive.walk(generation, 0, visit, on_damage);
        if (walked) walked = co_await check.read_window();
        if (one.points > 0) report.newest = std::move(point);
        if (walked) continue;
        const bool is_unreadable =
            walked.error().code() == ErrorCode::kPermissionDenied ||
            (generation.problem && generation.problem->code() == walked.error().code());
        if (walked.error().code() != ErrorCode::kCorrupt && !is_unreadable)
            co_return fail(walked.error());
        one.problems.push_back(walked.error());
    }
    co_return report;
}

std::optional<Error> damage_to_history(
    const std::vector<Generation>& all, WallTime now, Duration keep
) {
    const WallTime oldest_kept = oldest_promised_time(all, now, keep);
    if (auto missing = missing_before_oldest(all, oldest_kept)) return missing;
    for (std::size_t i = 0; i + 1 < all.size(); ++i) {
        if (is_replaced(all, all[i].number, oldest_kept)) continue;
        if (all[i].lost_end) return all[i].lost_end;
        if (all[i].problem) return all[i].problem;
        if (!all[i].is_intact())
            return Error(
                ErrorCode::kCorrupt, concat("generation ", all[i].number, " has lost manifests")
            );
        if (auto missing = missing_between(all[i], all[i + 1])) return missing;
    }
    return std::nullopt;
}

bool SectionWindow::is_full_before(const SectionEntry& entry) const {
    return (bytes_ >= kSectionWindowBytes || packs_ >= kSectionWindowPacks) &&
           entry.pack != entries_.back().pack;
}

void SectionWindow::add(const SectionEntry& entry) {
    // The sections between two entries of a pack are read too.
    if (entries_.empty() || entries_.back().pack != entry.pack)
        ++packs_;
    else
        bytes_ += entry.position - entries_.back().position - entries_.back().size;
    entries_.push_back(entry);
    for (const RunExtent& run : entry.runs) bytes_ += run.bytes;
}

std::vector<SectionEntry> SectionWindow::take() {
    bytes_ = 0;
    packs_ = 0;
    return std::exchange(entries_, {});
}

}  // namespace sealane::backup
