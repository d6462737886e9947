#pragma once
// RaisedOffsets: the entries of a checkpoint that have grown since it was last written whole, so
// that a few busy logs do not rewrite the entries of thousands of idle ones. They are stored beside
// the checkpoint, in a TwinFile that begins with the checkpoint's checksum.
//
// An entry that falls or leaves is always written to the checkpoint itself. A reader that misses
// this file therefore gets offsets that are too low, as if the checkpoint were older.

#include "broker/log/checkpoint_text.hpp"
#include "broker/log/directory/twin_file.hpp"
#include "common/runtime/world.hpp"

#include <functional>

namespace sealane::broker {

// The entries of `next` that are higher or new. Empty if one has fallen or left.
[[nodiscard]] std::optional<OffsetCheckpoint> raised_entries(
    const OffsetCheckpoint& known, const OffsetCheckpoint& next
);

class RaisedOffsets {
 public:
    RaisedOffsets(runtime::World& world, const std::string& checkpoint_path)
        : log_(world.log("log")), file_(world.files(), checkpoint_path + ".raised") {}

    // Adds the stored entries to `offsets` if they belong to this text of the checkpoint, which is
    // empty if that is missing or damaged. Call it before all others.
    [[nodiscard]] runtime::Task<Status> read(
        std::string_view checkpoint, OffsetCheckpoint& offsets
    );
    // Whether the checkpoint alone has all entries.
    [[nodiscard]] bool empty() const { return !may_have_entries_; }
    // Whether add() is possible, and cheaper than a new checkpoint.
    [[nodiscard]] bool has_room_for(std::size_t entries) const;
    [[nodiscard]] runtime::Task<Status> add(const OffsetCheckpoint& raised);
    // Has `write` store the whole checkpoint, and empties this file.
    using Write = std::function<runtime::Task<Status>(std::string text)>;
    [[nodiscard]] runtime::Task<Status> replace(const OffsetCheckpoint& all, Write write);
    void close() { file_.close(); }

 private:
    struct Checkpoint {
        std::string checksum_line;
        std::size_t bytes = 0;
        std::size_t entries = 0;
        std::size_t added_bytes = 0;  // what add() has written since, beyond one page each time
    };

    runtime::Log log_;
    TwinFile file_;
    std::optional<Checkpoint> checkpoint_;  // empty: this process does not know what is on disk
    OffsetCheckpoint raised_;
    bool may_have_entries_ = false;
};

}  // namespace sealane::broker
