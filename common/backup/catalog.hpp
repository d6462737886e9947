#pragma once
// What a backup holds: the restore point for a time, the history of its topics, and whether all of
// it can be read.

#include "common/backup/inventory.hpp"
#include "common/backup/topic_history.hpp"

#include <functional>
#include <map>
#include <string>
#include <vector>

namespace sealane::backup {

// Long operations call it now and then with the bytes of records read so far. An error stops them.
using ByteProgress = std::function<Status(std::int64_t bytes)>;

// Records that the source had, or may have had, and that the restore does not bring back.
struct MissingRecords {
    TopicPartition partition;  // with the source's topic name
    Offset from;
    std::optional<Offset> to;             // the first offset after them; empty if it is not known
    ProducerId producer = kNoProducerId;  // if set, only this producer's records are missing
    std::string cause;

    [[nodiscard]] std::string text() const;
};

struct FoundPoint {
    Generation generation;
    std::int64_t manifest = -1;  // the number of the one that has the point
    RestorePoint point;
    // Up to that manifest, by the store's listing and by what the archive has read before.
    StoredLogs logs;
    // The manifests whose changes the point may lack, and those that a copy has replaced.
    std::vector<std::string> lost_manifests;
    std::vector<std::string> recovered_manifests;
    TopicHistory history;  // of the generation, until add_earlier_history() extends it
    // The generation's last point so far at which its source was the primary of a pair.
    WallTime last_as_pair_primary;
    // Set to the next point if the wanted time falls into a period in which the link took none.
    std::optional<WallTime> outage_until = std::nullopt;
    WallTime current_as_of = {};   // the source was still as the point has it
    std::int64_t interval_ms = 0;  // as in Manifest
    // The backup of a pair's standby shows that these were written by the wanted time.
    std::vector<MissingRecords> later_records = {};
    std::vector<std::string> history_damage = {};  // the first of each earlier generation
};
enum class LostManifests : std::uint8_t { kRefuse, kAccept };
// The last point at or before `time`, or without a time the newest one. If damage could hide a
// later one or a change, kRefuse fails and names the last intact point. kNotFound: there is no such
// point. kResourceNotFound: the store has no backup.
[[nodiscard]] runtime::Task<Result<FoundPoint>> find_point(
    Archive& archive, std::optional<WallTime> time, LostManifests lost = LostManifests::kRefuse
);
// Both take the archive of the point first, and then that of the other cluster of a pair.
// Whether the cluster may have lost all its topics since the oldest point. It reads few manifests.
[[nodiscard]] runtime::Task<bool> may_have_been_wiped(
    std::vector<Archive*> archives, const FoundPoint& found
);
// Whether `earlier` has a topic of `later` with the same ID, or a copy of one.
[[nodiscard]] bool shares_topic(const RestorePoint& earlier, const RestorePoint& later);
// Adds all other generations up to the point. It skips damage.
[[nodiscard]] runtime::Task<Status> add_earlier_history(
    std::vector<Archive*> archives, FoundPoint& found
);
// The last point at or before `time` that has a selected topic, and no known gap in any of them.
using TopicSelection = std::function<bool(const std::string& topic)>;
[[nodiscard]] runtime::Task<Result<std::optional<WallTime>>> newest_complete_point(
    Archive& archive, std::optional<WallTime> time, TopicSelection selects
);

// A change between two consecutive points that an operator may want to undo.
struct TopicEvent {
    WallTime before;  // the last point without the change
    WallTime after;
    std::string topic;
    std::string change;      // "deleted", "retention.ms: 604800000 -> 1000", ...
    std::string store = {};  // set in the report of a pair
};
struct GenerationReport {
    Generation generation;
    std::int64_t points = 0;
    std::int64_t stored_bytes = 0;  // of its packs
    bool is_expired = false;        // its oldest objects are deleted, and it serves no restore
    std::vector<Error> problems;
    std::string store = {};  // set in the report of a pair
};
struct ArchiveReport {
    std::vector<GenerationReport> generations;
    std::vector<TopicEvent> events;
    std::vector<WallTime> points;
    std::vector<WallTime> points_as_pair_primary;
    RestorePoint newest;
};
// Reads all manifests, and looks for their packs in the listing. With `progress` it also reads all
// records, and checks that every point has all of its records. Damage is reported in the result.
// A generation that is missing or has lost its beginning counts as expired only if no point of the
// last `keep` needs it. The manifests have a `keep` too, and the shortest one counts.
[[nodiscard]] runtime::Task<Result<ArchiveReport>> inspect_archive(
    Archive& archive, ByteProgress progress = nullptr, std::optional<Duration> keep = std::nullopt
);

// What the listing of manifests shows of damage to the generations before the newest, as far as
// points of the last `keep` need them.
[[nodiscard]] std::optional<Error> damage_to_history(
    const std::vector<Generation>& all, WallTime now, Duration keep
);

// Collects sections until they are worth reading together, with bounded memory.
class SectionWindow {
 public:
    // A window never ends inside a pack, which would then take two requests.
    [[nodiscard]] bool is_full_before(const SectionEntry& entry) const;
    void add(const SectionEntry& entry);
    [[nodiscard]] std::vector<SectionEntry> take();

 private:
    std::vector<SectionEntry> entries_;
    std::int64_t bytes_ = 0;
    std::size_t packs_ = 0;
};

}  // namespace sealane::backup
