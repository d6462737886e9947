// OriginMap as bytes, in the terms of origin_map_reader.hpp:
//   the number of origins; for each: the origin, its position, where it began, the source and
//   target end of its runs, the number of its forks, and their three offsets
//   the index of the open run's origin, or -1; for an open run, its epoch and the run
//   where the map begins, where local records end, and where the history's files begin
//   the recent entries as one block of a history file, which begins where the files end
#include "broker/log/history/history_block.hpp"
#include "broker/mirrored/origin_map_reader.hpp"
#include "common/base/varint.hpp"

#include <array>

namespace sealane::broker {
namespace {

void put(ByteWriter& to, std::int64_t number) {
    std::array<std::byte, kMaxVarlongBytes> room;
    to.append(ByteView(room.data(), write_uvarint(room.data(), zigzag(number))));
}

void put(ByteWriter& to, std::string_view text) {
    put(to, static_cast<std::int64_t>(text.size()));
    to.append(as_bytes(text));
}

void put(ByteWriter& to, std::initializer_list<Offset> offsets) {
    for (const Offset offset : offsets) put(to, offset.value);
}

void put(ByteWriter& to, const OriginRun& run) {
    put(to, run.source_base.value);
    put(to, run.target_base.value);
    put(to, run.count);
    put(to, std::int64_t{run.hole_reason});
    if (run.hole_reason != kafka::kNoHole) put(to, run.source_base - run.hole_base);
}

void put(ByteWriter& to, const KnownOrigin& of) {
    put(to, of.origin.cluster_id);
    to.append(std::as_bytes(std::span(of.origin.topic_id.bytes)));
    put(to, of.origin.topic_name);
    put(to, of.origin.partition_index.value);
    put(to, of.position.next.value);
    put(to, of.position.last_epoch.value);
    put(to, {of.position.target_end, of.began, of.runs_source_end, of.runs_target_end});
    put(to, std::ssize(of.forks));
    for (const OriginFork& fork : of.forks)
        put(to, {fork.target_end, fork.source_from, fork.source_end});
}

KnownOrigin read_known_origin(OriginMapReader& in) {
    KnownOrigin of{in.origin(), 0, in.position(), in.offset(), in.offset(), in.offset()};
    of.key = runs_key_of(of.origin);
    for (std::int64_t left = in.number(); left > 0 && in.is_good(); --left)
        of.forks.push_back({in.offset(), in.offset(), in.offset()});
    return of;
}

}  // namespace

BufferSlice OriginMap::save() const {
    ByteWriter to;
    put(to, std::ssize(origins_));
    for (const KnownOrigin& of : origins_) put(to, of);
    put(to, open_ ? static_cast<std::int64_t>(open_->origin) : -1);
    if (open_) {
        put(to, open_->epoch.value);
        put(to, open_->run);
    }
    put(to, {mapped_from_, local_end_, history_.stored().from});
    const Offset end = history_.end();
    HistoryBlock recent{history_.stored().to, {end}, history_.recent_below(end)};
    for (const HistoryEntry& entry : recent.entries) recent.summary.add(entry);
    write_history_block(to, recent, 0);
    return std::move(to).freeze();
}

Result<OriginMap> OriginMap::restore(const BufferSlice& bytes) {
    OriginMap map;
    OriginMapReader in(bytes.view());
    for (std::int64_t left = in.number(); left > 0 && in.is_good(); --left)
        map.origins_.push_back(read_known_origin(in));
    if (const std::int64_t open = in.number(); open >= 0) {
        in.require(open < std::ssize(map.origins_));
        const LeaderEpoch epoch(static_cast<std::int32_t>(in.number()));
        map.open_ = OpenRun{static_cast<std::size_t>(open), in.run(), epoch};
    }
    map.mapped_from_ = Offset(in.number());
    map.local_end_ = in.offset();
    const Offset stored_from = in.offset();
    const auto recent = read_history_block(bytes.view().subspan(in.consumed()), 0);
    if (!in.is_good() || !recent || stored_from > recent->from) return OriginMapReader::malformed();
    map.history_.note_stored({stored_from, recent->from});
    for (const HistoryEntry& entry : recent->entries) map.history_.add(entry);
    return map;
}

}  // namespace sealane::broker
