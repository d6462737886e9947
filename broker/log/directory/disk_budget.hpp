#pragma once
// DiskBudget: decides which appends a disk still takes, and forecasts when it will be full. A core.
//
// The last part of the disk is a reserve. Producers and followers are refused before it is touched,
// so that metadata, checkpoints and rolls, which deleting records needs, still fit. A full disk
// takes records again when a margin above the reserve is free, so that it does not alternate
// between the two states with every few bytes. The state is not stored, so the first observation
// needs that margin too: the disk may have been full when the last process ended.

#include "common/base/time.hpp"

#include <cstdint>
#include <deque>
#include <optional>
#include <string_view>

namespace sealane::broker {

// A total of zero means that the file system does not report that figure.
struct DiskFacts {
    std::uint64_t total_bytes = 0;
    std::uint64_t free_bytes = 0;
    std::uint64_t total_inodes = 0;
    std::uint64_t free_inodes = 0;
    bool read_only = false;
    std::uint64_t journal_bytes = 0;  // has a limit, so its growth is left out of the forecast
};

enum class DiskState : std::uint8_t { kWritable, kFull, kOutOfInodes, kReadOnly };

// How much of the reserve a log may use.
enum class ReserveAccess : std::uint8_t {
    kNone,
    kQuarter,  // records that a full follower copies so that its leader can commit them
    kHalf,     // internal topics and transaction markers: groups work and transactions end
    kAll,      // the metadata log
};
[[nodiscard]] ReserveAccess reserve_access_of(std::string_view topic);

class DiskBudget {
 public:
    // A negative `reserve_bytes` selects a sixteenth of the disk, at most 256 MiB.
    explicit DiskBudget(std::int64_t reserve_bytes) : configured_reserve_(reserve_bytes) {}

    void observe(Instant now, const DiskFacts& facts);
    // Counts an append that needs no new observation. False: observe the disk, then call admit().
    [[nodiscard]] bool take_allowance(std::uint64_t bytes) {
        if (bytes > allowance_) return false;
        allowance_ -= bytes;
        return true;
    }
    // Decides by the latest observation. A refusal leaves state() at the reason.
    [[nodiscard]] bool admit(std::uint64_t bytes, ReserveAccess access);

    [[nodiscard]] DiskState state() const { return state_; }
    [[nodiscard]] const DiskFacts& facts() const { return facts_; }
    [[nodiscard]] std::uint64_t reserve_bytes() const;
    [[nodiscard]] std::uint64_t reserve_inodes() const;
    // The free bytes above the reserve.
    [[nodiscard]] std::uint64_t available_bytes() const;
    // With this many free bytes a full disk takes records again.
    [[nodiscard]] std::uint64_t resume_bytes() const;
    // Whether the disk is writable and has the margin that a full one would need.
    [[nodiscard]] bool has_margin() const;
    // Whether internal topics can be written, including the append that was refused last.
    [[nodiscard]] bool has_space_for_internal_topics() const;
    // Extrapolates the last 30 minutes. Empty when the disk is not filling, or while less than 30 s
    // have been observed.
    [[nodiscard]] std::optional<std::chrono::seconds> time_until_full() const;
    // Whether an operator should act: less than 10 % of the bytes or inodes are available, or less
    // than half is and the disk will be full within 6 hours.
    [[nodiscard]] bool is_filling() const;
    // Whether segments that the tier has should leave the disk early: it is filling, or less than a
    // quarter is available.
    [[nodiscard]] bool is_short_for_tier() const;

 private:
    struct Sample {
        Instant at;
        std::uint64_t free_bytes;
    };
    [[nodiscard]] DiskState next_state() const;
    [[nodiscard]] bool fits(std::uint64_t bytes, ReserveAccess access) const;

    std::int64_t configured_reserve_;
    DiskFacts facts_;
    DiskState state_ = DiskState::kWritable;
    std::uint64_t allowance_ = 0;
    std::uint64_t internal_bytes_ = 0;          // admitted with kHalf since the disk was writable
    std::uint64_t refused_internal_bytes_ = 0;  // of the last such append, if it was refused
    bool was_observed_ = false;
    Instant observed_;
    std::deque<Sample> samples_;  // oldest first
};

}  // namespace sealane::broker
