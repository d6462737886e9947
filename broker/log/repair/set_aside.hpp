#pragma once
// SetAsideStore: records that a replica had to give up, kept in `<topic>-<partition>.<id>-<kind>`
// in the data directory. Such a directory has ordinary segment files, and a note whose first line
// is the time in milliseconds and whose second line is the reason.
//
// A wrong clock must not delete what may be the last copy of committed records. So a directory ages
// only by the monotonic clock of a running broker, and one file saves the ages across restarts.

#include "broker/log/segment/segment_writer.hpp"
#include "common/runtime/world.hpp"

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace sealane::broker {

enum class SetAsideKind : std::uint8_t {
    kDamaged,   // a damaged log, whose committed records the leader has too
    kDiverged,  // records that the partition lacks, and that are not known to be committed
    kLost,  // committed records that the partition lacks, or records that were given up by force
};
// Nothing if that is not the name of a set-aside directory.
[[nodiscard]] std::optional<SetAsideKind> set_aside_kind(std::string_view name);

struct SetAsideReason {
    SetAsideKind kind = SetAsideKind::kDamaged;
    std::string text = {};
};

class SetAsideStore {
 public:
    struct Entry {
        std::string name;
        SetAsideReason reason;
        // When its age was zero. Empty if it has no note, and then it never expires.
        std::optional<Instant> since;
    };
    SetAsideStore(runtime::World& world, std::string data_directory)
        : world_(world), root_(std::move(data_directory)) {}

    // Notes a directory found at the start, if it is one of these.
    [[nodiscard]] runtime::Task<void> load(std::string name);
    // Renames a closed log's directory, and returns its new path.
    [[nodiscard]] runtime::Task<Result<std::string>> move_in(
        TopicPartition partition, SetAsideReason reason
    );
    // The same for one segment of such a log.
    [[nodiscard]] runtime::Task<Status> move_file_in(
        TopicPartition partition, SetAsideReason reason, std::string file
    );
    // Keeps what `write` writes. The directory appears only when all of it is durable.
    using Write = std::function<runtime::Task<Status>(SegmentWriter&)>;
    [[nodiscard]] runtime::Task<Status> save(
        TopicPartition partition, SetAsideReason reason, Write write
    );
    // For a loss that leaves no records to keep, so that health names it. `what` is a sentence.
    [[nodiscard]] runtime::Task<Status> note_loss(
        TopicPartition partition, const std::string& what
    );
    // Deletes the directories that have reached that age.
    [[nodiscard]] runtime::Task<void> expire(Duration retention);
    // A restart loses the time since the last call, and the records stay longer by that time.
    [[nodiscard]] runtime::Task<void> save_ages();
    // Forgets the directories that an operator has removed.
    [[nodiscard]] runtime::Task<void> forget_removed();

    [[nodiscard]] const std::vector<Entry>& entries() const { return entries_; }
    [[nodiscard]] std::string path(const std::string& name) const { return root_ + "/" + name; }

 private:
    using Ages = std::map<std::string, Duration, std::less<>>;
    [[nodiscard]] runtime::Task<Ages> read_ages() const;
    [[nodiscard]] runtime::Task<Result<std::string>> adopt(
        std::string from, TopicPartition partition, SetAsideReason reason
    );

    runtime::World& world_;
    std::string root_;
    std::vector<Entry> entries_;
    std::optional<Ages> ages_at_start_;
};

}  // namespace sealane::broker
