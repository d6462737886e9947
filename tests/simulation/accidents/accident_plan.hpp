#pragma once
// The plan of a run of the accidents scenario: a cluster whose timers expire within seconds, and
// the accidents that happen to it.

#include "tests/simulation/scenario/replicated_plan.hpp"
#include "tests/simulation/scenario/scenario_result.hpp"

namespace sealane::simulation {

inline constexpr const char* kKeptTopic = "kept";        // never deletes a record
inline constexpr const char* kCompactedTopic = "table";  // gets tombstones
inline constexpr const char* kExpiringTopic = "recent";  // has a short retention, and is trimmed
// Only this topic may have sealane.flush=os or a stale leader. It gets no transactions,
// because a transaction whose marker is lost on every disk has no right outcome.
inline constexpr const char* kPlainTopic = "plain";

inline constexpr Duration kShortestProducerExpiration = std::chrono::seconds(4);

enum class AccidentKind {
    kLongAbsence,
    kHungDisk,
    kOneWayCut,
    kRestoredDirectory,
    kRestoredPartition,
    kDeletedFiles,
    kFlippedBytes,
    kDamagedMetadata,
    kPowerCut,
    kLostMachine,
    kForcedElection,
    kDamagedElection,
    kBadSectors,
    kDamagedJournal,
    // These need brokers with several disks.
    kFailedDisk,
    kFullDisk,
    kUnmountedDisk,
    kKilledMove,
};
[[nodiscard]] std::string_view name_of(AccidentKind kind);
// Parses names that are separated by commas. An empty text means all kinds for one disk.
[[nodiscard]] Result<std::vector<AccidentKind>> parse_accident_kinds(std::string_view names);

struct Accident {
    std::size_t number = 0;  // as in --without action:N
    AccidentKind kind = AccidentKind::kLongAbsence;
    std::uint64_t seed = 0;  // decides the victim and the other details
};

struct AccidentPlan {
    ReplicatedPlan cluster;      // nodes and topics only
    bool flushes_to_os = false;  // kPlainTopic has sealane.flush=os
    Duration retention{};
    Duration delete_retention{};
    Duration offsets_retention{};
    std::vector<Accident> accidents;

    [[nodiscard]] std::vector<TopicPartition> partitions() const;
    [[nodiscard]] std::vector<std::string> describe() const;
};

[[nodiscard]] AccidentPlan draw_accident_plan(std::uint64_t seed, const ScenarioOptions& options);

[[nodiscard]] inline Duration draw_duration(Rng& rng, Duration least, Duration most) {
    return std::chrono::milliseconds(rng.between(to_ms(least), to_ms(most)));
}

template <class T>
[[nodiscard]] T draw_one(Rng& rng, const std::vector<T>& choices) {
    return choices[rng.below(choices.size())];
}

}  // namespace sealane::simulation
