#pragma once
// VerifiedRuns: which batches of an open segment file can be sent as they lie there. They were read
// and found right, or written by this process, and nobody has changed the file since. A decider.

#include "common/runtime/file_stamp.hpp"

#include <cstddef>
#include <optional>
#include <vector>

namespace sealane::broker {

// Whole batches, one after the other, and some of the places where one ends: about every 64 KiB,
// and the last.
class VerifiedRun {
 public:
    struct End {
        std::uint32_t position = 0;  // in the file
        std::uint32_t next = 0;      // the offset that follows, from the segment's base
        friend bool operator==(const End&, const End&) = default;
    };
    explicit VerifiedRun(std::uint32_t begin) : begin_(begin) {}
    // The next batch ends there.
    void add(End end);
    void add(const VerifiedRun& following);
    [[nodiscard]] std::uint32_t begin() const { return begin_; }
    [[nodiscard]] std::uint32_t end() const {
        return ends_.empty() ? begin_ : ends_.back().position;
    }
    // The last end after `from` that lies at or before both limits.
    [[nodiscard]] std::optional<End> last_end(std::uint32_t from, End limits) const;
    [[nodiscard]] std::optional<std::uint32_t> position_of(std::uint32_t next) const;

 private:
    std::uint32_t begin_;
    std::vector<End> ends_;
};

class VerifiedRuns {
 public:
    // To be called with the file's stamp before anything else: forgets all of a changed file.
    void look(const runtime::FileStamp& now);
    // This process wrote to the file, and knows what.
    void wrote(const runtime::FileStamp& after) { stamp_ = after; }
    // Whether to note an append of so many bytes, which costs two looks at the file. Small ones
    // are noted for a while, lest one of them makes everything before it unknown.
    [[nodiscard]] bool is_worth_noting(std::size_t bytes);
    // Somebody will come for what is known: small appends are noted again for a while.
    void expect_reader() { small_in_a_row_ = 0; }
    void add(VerifiedRun run);
    void clear() { runs_.clear(); }

    // Where that offset begins, if find() may have ended there: any number of readers go on so.
    [[nodiscard]] std::optional<std::uint32_t> position_of(std::uint32_t next) const;
    // Where the longest run of batches from `begin` ends that stays within both limits.
    [[nodiscard]] std::optional<VerifiedRun::End> find(std::uint32_t begin, VerifiedRun::End limits)
        const;

 private:
    runtime::FileStamp stamp_;
    std::vector<VerifiedRun> runs_;  // one for each reader that began where nobody had read
    unsigned small_in_a_row_ = 0;
};

}  // namespace sealane::broker
