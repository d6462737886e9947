#include "topology/recovery/content_match.hpp"

#include <functional>
#include <string>

namespace sealane::topology {
namespace {

void append(std::string& text, const std::optional<BufferSlice>& part) {
    text += std::to_string(part ? static_cast<std::int64_t>(part->size()) : -1) + ":";
    if (part) text += part->text();
}

}  // namespace

std::uint64_t ContentMatch::print_of(const kafka::Record& record) const {
    std::string text = times_ ? std::to_string(record.timestamp.ms) + "@" : "";
    append(text, record.key);
    append(text, record.value);
    for (const kafka::RecordHeader& header : record.headers) {
        text += std::to_string(header.key.size()) + "=" + header.key;
        append(text, header.value);
    }
    return std::hash<std::string>{}(text);
}

void ContentMatch::at_source(const kafka::Record& record) {
    const std::uint64_t print = print_of(record);
    places_[print].insert(taken_ + waiting_.size());
    waiting_.push_back({record.offset, print, record.timestamp});
}

void ContentMatch::take_first() {
    const auto place = places_.find(waiting_.front().print);
    place->second.erase(taken_);
    if (place->second.empty()) places_.erase(place);
    waiting_.pop_front();
    ++taken_;
}

void ContentMatch::remember(std::uint64_t print) {
    found_.push_back(print);
    ++found_prints_[print];
    if (found_.size() <= kMostWaiting) return;
    const auto oldest = found_prints_.find(found_.front());
    if (--oldest->second == 0) found_prints_.erase(oldest);
    found_.pop_front();
}

ContentMatch::Outcome ContentMatch::at_target(const kafka::Record& record) {
    const std::uint64_t print = print_of(record);
    const auto place = places_.find(print);
    if (place == places_.end())
        return {found_prints_.contains(print) ? Found::kTwice : Found::kElse, {}};
    Outcome outcome{Found::kEqual, {}};
    const std::uint64_t number = *place->second.begin();
    while (taken_ < number) {
        outcome.missing.push_back(waiting_.front().offset);
        take_first();
    }
    if (waiting_.front().timestamp != record.timestamp) outcome.restamped = waiting_.front().offset;
    take_first();
    remember(print);
    return outcome;
}

std::vector<Offset> ContentMatch::left() const {
    std::vector<Offset> offsets;
    for (const Waiting& one : waiting_) offsets.push_back(one.offset);
    return offsets;
}

}  // namespace sealane::topology
