#pragma once
// RootMap: what one target partition has of each root, derived from its announcements. A core.

#include "broker/mirrored/origin_map.hpp"
#include "broker/mirrored/root_state.hpp"
#include "common/kafka/records/mirror_run.hpp"

namespace sealane::broker {

// Why the source of this run may have skipped records of any root, or kNoHole. kHoleCompacted
// means that only announcements and superseded records may be missing.
[[nodiscard]] std::int8_t path_break_of(std::int8_t hole_reason, bool lacks_root);

class RootMap {
 public:
    static constexpr kafka::MessageSchema kSchema{
        "SealaneRoots", kafka::MessageKind::kData, -1, {0, 0}, 0
    };

    // A run with records changes its root only when extend() is called.
    void begin(const kafka::MirrorRunRecord& run, Offset target_base);
    // `count` more offsets belong to the run begun last.
    // Adds `count` offsets, of which `records` have a record.
    void extend(std::int64_t count, std::int64_t records, std::int64_t timestamp_ms);

    // A snapshot of an earlier version has no roots, so each origin counts as its own. It may list
    // the runs, which are adopted first.
    void adopt_run(const kafka::MirrorOrigin& origin, const OriginRun& run);
    void adopt_positions(const OriginMap& map);

    // Empty unless the run begun last has another root than its source.
    [[nodiscard]] std::optional<RelayedRun> open_relay() const;
    [[nodiscard]] const kafka::RootState* find(const kafka::MirrorOrigin& root) const;
    [[nodiscard]] const std::vector<kafka::RootState>& all() const { return roots_; }
    [[nodiscard]] std::vector<kafka::RootState> offered_by(const kafka::MirrorOrigin& source) const;
    // Whether any source has offered another root than itself.
    [[nodiscard]] bool has_relayed() const { return has_relayed_; }

    [[nodiscard]] BufferSlice save() const;
    [[nodiscard]] static Result<RootMap> restore(const BufferSlice& bytes);
    static void fields(auto& io, auto& m) {
        io.field("Roots", m.roots_, kafka::Since{0});
        io.field("HasRelayed", m.has_relayed_, kafka::Since{0});
        io.field("OpenSource", m.open_source_, kafka::Since{0});
        io.field("Open", m.open_, kafka::Since{0});
        io.field("OpenTargetBase", m.open_target_base_, kafka::Since{0});
        io.field("OpenCount", m.open_count_, kafka::Since{0});
    }
    friend bool operator==(const RootMap&, const RootMap&) = default;

 private:
    kafka::RootState& state_of(const kafka::MirrorOrigin& root);

    std::vector<kafka::RootState> roots_;  // ordered by origin
    bool has_relayed_ = false;
    kafka::MirrorOrigin open_source_;
    kafka::RootRun open_;
    Offset open_target_base_{0};
    std::int64_t open_count_ = 0;
};

}  // namespace sealane::broker
