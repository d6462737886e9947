// The map in a snapshot of version 0, in the terms of origin_map_reader.hpp:
//   the number of origins; for each: the origin, its position, the number of its runs, and the runs
//   1 if a run is open, plus 2 if local records are listed, which early snapshots lack
//   for an open run: the index of its origin, its epoch, and the run
//   with local records: the number of their ranges, the ranges, and where each origin began
#include "broker/mirrored/origin_conversion.hpp"

#include "common/base/crc32c.hpp"
#include "common/kafka/messages/mirror_renewal.hpp"

#include <algorithm>
#include <utility>

namespace sealane::broker {
namespace {

constexpr std::int64_t kHasOpenRun = 1;
constexpr std::int64_t kListsLocalRecords = 2;
constexpr std::size_t kSurveyPiece = 64U << 10U;
constexpr std::size_t kLongestSurveyedItem = 32U << 10U;
constexpr std::size_t kMergePiece = 4U << 10U;
constexpr std::size_t kLongestRun = 64;
constexpr int kMergedRunsAtOnce = 1024;

void consume(auto& cursor, std::size_t bytes) {
    cursor.position += bytes;
    cursor.window = cursor.window.from(bytes);
}

void read_list_item(auto& cursor, bool is_run, OriginMapReader& in) {
    const OriginRun before = cursor.last;
    cursor.last = is_run ? in.run(before) : in.local_range(before.target_end());
    in.require(cursor.last.count > 0);
    --cursor.left;
}

}  // namespace

Result<std::optional<WholeMapConversion::Piece>> WholeMapConversion::step(BufferSlice bytes) {
    if (reading_ != nullptr) {
        if (bytes.size() != asked_) return OriginMapReader::malformed();
        std::exchange(reading_, nullptr)->window = std::move(bytes);
    }
    while (phase_ != Phase::kMerge) {
        if (const auto piece = refill(file_, kLongestSurveyedItem, kSurveyPiece)) return piece;
        SEALANE_CHECK(phase_ == Phase::kChecksum ? check_piece() : survey());
    }
    return merge();
}

std::optional<WholeMapConversion::Piece> WholeMapConversion::refill(
    Cursor& cursor, std::size_t needed, std::size_t size
) {
    const std::uint64_t rest = layout_.size - cursor.position;
    if (cursor.window.size() >= std::min<std::uint64_t>(needed, rest)) return std::nullopt;
    reading_ = &cursor;
    asked_ = std::min<std::uint64_t>(size, rest);
    return Piece{cursor.position, asked_};
}

Status WholeMapConversion::check_piece() {
    checksum_ = crc32c(file_.window.view(), checksum_);
    consume(file_, file_.window.size());
    if (file_.position < layout_.size) return {};
    if (checksum_ != layout_.checksum)
        return fail(ErrorCode::kCorrupt, "origins snapshot: checksum does not match");
    file_ = {layout_.map_from};
    phase_ = Phase::kOriginCount;
    return {};
}

Status WholeMapConversion::survey() {
    OriginMapReader in(file_.window.view());
    switch (phase_) {
        case Phase::kOriginCount:
            origins_left_ = in.number();
            phase_ = origins_left_ > 0 ? Phase::kOrigin : Phase::kOpenRun;
            break;
        case Phase::kOrigin:
            survey_origin(in);
            break;
        case Phase::kRuns:
            survey_run(in);
            break;
        case Phase::kOpenRun:
            survey_open_run(in);
            break;
        case Phase::kLocalRecords:
            if (file_.left == 0) phase_ = Phase::kBeginnings;
            if (file_.left > 0) read_list_item(file_, false, in);
            break;
        case Phase::kBeginnings:
            survey_beginnings(in);
            break;
        case Phase::kChecksum:
        case Phase::kMerge:
            break;
    }
    consume(file_, in.consumed());
    in.require(phase_ != Phase::kMerge || file_.position == layout_.size);
    return in.is_good() ? Status{} : OriginMapReader::malformed();
}

void WholeMapConversion::begin_list(List list, OriginMapReader& in) {
    list.cursor.left = file_.left = in.number();
    in.require(file_.left >= 0);
    list.cursor.position = file_.position + in.consumed();
    file_.last = list.cursor.last;
    to_advance_.push_back(lists_.size());
    lists_.push_back(std::move(list));
}

void WholeMapConversion::survey_origin(OriginMapReader& in) {
    const kafka::MirrorOrigin origin = in.origin();
    const OriginPosition position = in.position();
    kafka::MirrorOrigin forked = origin;
    forked.cluster_id = origin.cluster_id.substr(0, origin.cluster_id.rfind(kafka::kRetiredOrigin));
    const bool is_lost = forked != origin && map_.find(forked) != nullptr;
    const std::size_t index = map_.index_of(is_lost ? forked : origin);
    if (!is_lost) map_.origins_[index].position = position;
    begin_list({{}, index, is_lost}, in);
    phase_ = Phase::kRuns;
}

void WholeMapConversion::survey_run(OriginMapReader& in) {
    List& list = lists_.back();
    if (file_.left > 0) {
        read_list_item(file_, true, in);
        if (list.first.count == 0) list.first = file_.last;
        return;
    }
    phase_ = --origins_left_ > 0 ? Phase::kOrigin : Phase::kOpenRun;
    if (list.first.count == 0) return;
    KnownOrigin& of = map_.origins_[*list.origin];
    const OriginRun& last = file_.last;
    of.runs_target_end = std::max(of.runs_target_end, last.target_end());
    if (list.is_lost) {
        of.add_fork({last.target_end(), list.first.source_base, last.source_end()});
    } else {
        of.runs_source_end = last.source_end();
    }
}

void WholeMapConversion::survey_open_run(OriginMapReader& in) {
    const std::int64_t follows = in.number();
    in.require(follows >= 0 && follows <= kHasOpenRun + kListsLocalRecords);
    if ((follows & kHasOpenRun) != 0) {
        const auto list = static_cast<std::size_t>(in.number());
        const LeaderEpoch epoch(static_cast<std::int32_t>(in.number()));
        const OriginRun run = in.run();
        if (in.require(list < lists_.size())) map_.open_ = {*lists_[list].origin, run, epoch};
        map_.mapped_from_ = run.target_base - 1;
    }
    in.require(map_.open_ || !layout_.needs_open_run);
    const bool lists_local = (follows & kListsLocalRecords) != 0;
    if (lists_local) begin_list({}, in);
    phase_ = lists_local ? Phase::kLocalRecords : Phase::kBeginnings;
}

void WholeMapConversion::survey_beginnings(OriginMapReader& in) {
    for (const List& list : lists_) {
        if (!list.origin) continue;
        KnownOrigin& of = map_.origins_[*list.origin];
        Offset began = list.first.count > 0 ? list.first.target_base : of.position.target_end;
        if (!lists_.back().origin) began = in.offset();
        if (list.is_lost || began == kNoOffset) continue;
        of.began = began;
        map_.mapped_from_ = std::min(map_.mapped_from_, began - 1);
    }
    phase_ = Phase::kMerge;
}

Result<std::optional<WholeMapConversion::Piece>> WholeMapConversion::merge() {
    for (int merged = 0; merged < kMergedRunsAtOnce; ++merged) {
        for (; !to_advance_.empty(); to_advance_.pop_back()) {
            List& list = lists_[to_advance_.back()];
            if (list.cursor.left == 0) continue;
            if (const auto piece = refill(list.cursor, kLongestRun, kMergePiece)) return piece;
            OriginMapReader in(list.cursor.window.view());
            read_list_item(list.cursor, list.origin.has_value(), in);
            if (!in.is_good()) return OriginMapReader::malformed();
            consume(list.cursor, in.consumed());
            heads_.emplace(list.cursor.last.target_base, to_advance_.back());
        }
        if (heads_.empty()) {
            roots_.adopt_positions(map_);
            return std::nullopt;
        }
        to_advance_.push_back(heads_.top().second);
        heads_.pop();
        add_to_history(lists_[to_advance_.back()]);
    }
    return Piece{};
}

void WholeMapConversion::add_to_history(const List& list) {
    const OriginRun& run = list.cursor.last;
    const Offset before = std::exchange(merged_to_, run.target_end());
    if (!list.origin) {
        map_.note_others(run.target_base, run.target_end());
        return;
    }
    // Where local records are not listed, they are wherever a run and its announcement leave room.
    if (lists_.back().origin && before > Offset(0) && before < run.target_base - 1)
        map_.note_others(before, run.target_base - 1);
    // A fork has split the run in which it began, and its announcement speaks of both parts.
    if (whole_run_.target_end() == run.target_base && whole_run_.source_end() == run.source_base) {
        whole_run_.count += run.count;
    } else {
        whole_run_ = run;
    }
    roots_.adopt_run(map_.origins_[*list.origin].origin, run);
    map_.history_.add(whole_run_.entry(map_.origins_[*list.origin].key));
}

}  // namespace sealane::broker
