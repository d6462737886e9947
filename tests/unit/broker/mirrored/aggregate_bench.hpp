#pragma once
// An aggregate's log on a fake disk, and a model that remembers the origin of every record.

#include "broker/log/segment/segment_name.hpp"
#include "broker/mirrored/origin_index.hpp"
#include "tests/unit/broker/log/clean_bench.hpp"
#include "tests/unit/broker/mirrored/origin_lookups.hpp"
#include "tests/unit/broker/mirrored/run_batches.hpp"

namespace sealane::broker::testing {

class AggregateBench {
 public:
    struct Record {
        std::string site;  // empty for a local producer's record
        Offset source;
        Offset lost_at = kNoOffset;  // the announcement of the fork in which the source lost it
    };

    explicit AggregateBench(LogConfig config) : disk(config) {
        disk.other_state = &index;
        EXPECT_TRUE(disk.open());
    }

    [[nodiscard]] Offset end() const { return disk.log->end_offset(); }
    [[nodiscard]] Offset next_of(const std::string& site) const {
        const auto position = index.map().position(origin_of(site));
        return position ? position->next : Offset(0);
    }

    // Appends a run with one batch for each key, after a hole of `skipped` source offsets. It
    // arrives batch by batch, as at a follower, so a segment may end within it.
    void mirror(
        const std::string& site,
        const std::vector<std::string>& keys,
        std::int64_t skipped = 0,
        std::int8_t reason = kafka::kHoleControlBatches
    ) {
        kafka::MirrorAppendRequest::Run run;
        run.expected_source_offset = next_of(site);
        run.source_base_offset = run.expected_source_offset + skipped;
        if (skipped != 0) run.hole_reason = reason;
        std::vector<kafka::RecordBatch> batches;
        for (const std::string& key : keys) {
            kafka::BatchOptions options;
            options.base_offset = run.source_base_offset + std::ssize(batches);
            kafka::RecordBatchBuilder builder(options);
            ASSERT_TRUE(builder.add(kafka::text_record(key, "value", disk.world.wall())));
            batches.push_back(std::move(builder).build().value());
            records[end() + std::ssize(batches)] = {site, options.base_offset};
        }
        run.records = joined(batches);
        for (const auto& batch : assigned(append_bytes_of(origin_of(site), {run}), end()))
            ASSERT_TRUE(disk.world.run(disk.log->append_as_is(batch.bytes(), OffsetGaps::kRefused))
            );
    }
    void fork(const std::string& site, std::int64_t lost) {
        for (auto& [target, record] : records)
            if (is_of(record, site) && record.source >= next_of(site) - lost)
                record.lost_at = end();
        mirror(site, {}, -lost, kafka::kForked);
    }
    void produce_locally() {
        records[end()] = {};
        ASSERT_TRUE(disk.append(make_batch("local"), LeaderEpoch(3)));
    }
    // Call this after the log has lost records at either end.
    void trim_model() {
        records.erase(records.lower_bound(end()), records.end());
        records.erase(records.begin(), records.lower_bound(disk.log->log_start_offset()));
        for (auto& [target, record] : records)
            if (record.lost_at >= end()) record.lost_at = kNoOffset;
    }

    [[nodiscard]] Lookups lookups() {
        const auto run = [this](HistoryScan scan) {
            const Status done = disk.world.run(disk.log->scan_history(index, std::move(scan)));
            EXPECT_TRUE(done) << done.error().to_string();
        };
        return {index.map(), run};
    }
    // Compares the lookups for a reader at these two offsets with the model.
    void check(const std::string& site, Offset source, Offset here) {
        SCOPED_TRACE(site + " " + std::to_string(source.value) + " " + std::to_string(here.value));
        const auto origin = origin_of(site);
        const auto from_here = records.lower_bound(here);
        EXPECT_EQ(
            disk.world.run(disk.log->count_records(here, end())).value(),
            std::distance(from_here, records.end())
        );
        if (index.map().find(origin) == nullptr) return;
        const auto unread = std::ranges::find_if(records, [&](const auto& one) {
            return is_of(one.second, site) ? one.second.source >= source : one.first >= here;
        });
        const Offset found = lookups().first_unread(origin, source, here).value_or(end());
        EXPECT_EQ(
            std::max(found, disk.log->log_start_offset()).value,
            (unread == records.end() ? end() : unread->first).value
        );
        const auto is_own = [&site](const auto& one) { return is_of(one.second, site); };
        const auto own = std::find_if(from_here, records.end(), is_own);
        if (here < index.map().find(origin)->began) return;
        EXPECT_EQ(
            lookups().resume_at_origin(origin, here).value().value,
            (own == records.end() ? next_of(site) : own->second.source).value
        );
    }
    // Every mirrored record of the model is in a run with its origin and its source offset.
    void check_runs() {
        const std::vector<FoundRun> runs = lookups().runs_from(std::nullopt, Offset(0));
        auto holder = runs.begin();
        for (const auto& [target, record] : records) {
            while (holder != runs.end() && holder->run.target_end() <= target) ++holder;
            const bool is_mapped = holder != runs.end() && holder->run.target_base <= target;
            ASSERT_EQ(is_mapped, !record.site.empty()) << target.value;
            if (!is_mapped) continue;
            ASSERT_EQ(holder->run.source_base + (target - holder->run.target_base), record.source);
            ASSERT_TRUE(holder->origin.cluster_id.starts_with(record.site));
            ASSERT_EQ(holder->origin.cluster_id == record.site, record.lost_at == kNoOffset);
        }
        for (const auto& [origin, position] : index.map().positions()) {
            std::vector<FoundRun> own = runs;
            std::erase_if(own, [&](const FoundRun& one) { return one.origin != origin; });
            ASSERT_TRUE(lookups().runs_from(origin, Offset(0)) == own) << origin.cluster_id;
        }
    }

    [[nodiscard]] std::vector<std::string> files(std::string_view suffix) {
        std::vector<std::string> paths = disk.world.files().paths();
        std::erase_if(paths, [suffix](const std::string& path) { return !path.ends_with(suffix); });
        return paths;
    }
    [[nodiscard]] std::size_t bytes_in(std::string_view suffix) {
        std::size_t bytes = 0;
        for (const auto& path : files(suffix)) bytes += disk.world.files().content(path).size();
        return bytes;
    }

    OriginIndex index;
    CleanBench disk;
    std::map<Offset, Record> records;

 private:
    static bool is_of(const Record& record, const std::string& site) {
        return record.site == site && record.lost_at == kNoOffset;
    }
};

}  // namespace sealane::broker::testing
