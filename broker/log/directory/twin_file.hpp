#pragma once
// TwinFile: a small text that is replaced several times a second. The file holds two copies, each
// with its number, length and checksum in a line before it; a write goes over the older one, so a
// torn write leaves the other. The space is written once and then written over: that changes
// nothing of the file system's own, whose journal would hold up the syncs of all logs. Bytes behind
// a copy are line feeds, so that people can read the file.

#include "common/runtime/files.hpp"

#include <array>
#include <memory>
#include <string>

namespace sealane::broker {

class TwinFile {
 public:
    // A write takes at least this much, and otherwise little more than its text or the one it
    // replaces.
    static constexpr std::size_t kPageBytes = 4096;

    TwinFile(runtime::FileSystem& files, std::string path)
        : files_(files), path_(std::move(path)) {}

    // The newest whole copy. kNotFound: there is no file; kCorrupt: it has no whole copy.
    [[nodiscard]] runtime::Task<Result<std::string>> read();
    // `text` is durable when it succeeds; when it fails, it or what was there before. One at a
    // time.
    [[nodiscard]] runtime::Task<Status> write(std::string text);
    // Releases the descriptor. No write may be in flight.
    void close() { file_.reset(); }

 private:
    [[nodiscard]] runtime::Task<Status> write_new(std::string text);
    [[nodiscard]] runtime::Task<Status> write_over(std::string text);

    runtime::FileSystem& files_;
    std::string path_;
    std::unique_ptr<runtime::File> file_;  // null: the next write makes a new one
    std::size_t room_ = 0;                 // of a copy with its line
    std::array<std::size_t, 2> used_{};    // of each room
    std::uint64_t number_ = 0;             // of the newest copy; odd ones stand first
};

}  // namespace sealane::broker
