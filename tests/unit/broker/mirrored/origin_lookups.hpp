#pragma once
// The lookups of an origin map as plain calls.

#include "broker/mirrored/origin_lookup.hpp"

namespace sealane::broker::testing {

class Lookups {
 public:
    using Origin = kafka::MirrorOrigin;
    using RunScan = std::function<void(HistoryScan)>;
    Lookups(const OriginMap& map, RunScan run) : map_(map), run_(std::move(run)) {}
    // For a map without a log, whose whole history is in memory.
    explicit Lookups(const OriginMap& map)
        : Lookups(map, [&map](const HistoryScan& scan) { map.history().scan_recent(scan); }) {}

    std::optional<Offset> first_unread(const Origin& origin, Offset source, Offset here) const {
        std::optional<Offset> found;
        run_(broker::first_unread(map_, origin, source, here, found));
        return found;
    }
    std::optional<Offset> resume_at(const Origin& origin, Offset source) const {
        std::optional<Offset> found;
        run_(broker::resume_at(map_, origin, source, found));
        return found;
    }
    std::optional<Offset> resume_at_origin(const Origin& origin, Offset target) const {
        std::optional<Offset> found;
        run_(broker::resume_at_origin(map_, origin, target, found));
        return found;
    }
    std::vector<FoundRun> runs_from(
        const std::optional<Origin>& origin, Offset from, std::size_t limit = SIZE_MAX
    ) const {
        std::vector<FoundRun> found;
        run_(broker::runs_from(map_, origin, from, limit, found));
        return found;
    }
    // The origin's first record at or after `source`, or one past its newest.
    std::optional<Offset> to_target(const Origin& origin, Offset source) const {
        if (!resume_at(origin, source)) return std::nullopt;
        const Offset end = map_.position(origin)->target_end;
        return first_unread(origin, source, Offset(INT64_MAX)).value_or(end);
    }
    struct Source {
        Origin origin;
        Offset offset;
    };
    std::optional<Source> to_source(Offset target) const {
        const auto found = runs_from(std::nullopt, target, 1);
        if (found.empty() || found[0].run.target_base > target) return std::nullopt;
        const auto& [origin, run] = found[0];
        return Source{origin, run.source_base + (target - run.target_base)};
    }
    std::size_t run_count() const { return runs_from(std::nullopt, Offset(0)).size(); }

 private:
    const OriginMap& map_;
    RunScan run_;
};

}  // namespace sealane::broker::testing
