#include "common/client/fetch_session.hpp"

#include <algorithm>
#include <limits>
#include <utility>

namespace sealane::client {
namespace {

using Fetched = FetchSession::Fetched;

// Another assignment, or another topic of the name: nothing that was said before holds.
bool is_another(const Fetched& known, const Fetched& now) {
    return known.what.generation != now.what.generation || known.topic_id != now.topic_id;
}

bool differs(const Fetched& known, const Fetched& now) {
    return known.what.offset != now.what.offset || known.what.leader_epoch != now.what.leader_epoch;
}

template <class All>
auto find(All& all, const TopicPartition& partition) {
    const auto found = std::ranges::lower_bound(all, partition, {}, &Fetched::partition);
    return found == all.end() || found->partition() != partition ? all.end() : found;
}

}  // namespace

void FetchSession::move(const TopicPartition& partition, Offset offset, LeaderEpoch last_epoch) {
    const auto place = [&](std::vector<Fetched>& all) {
        const auto found = find(all, partition);
        if (found == all.end()) return all.size();
        found->what.offset = offset;
        found->what.last_epoch = last_epoch;
        return static_cast<std::size_t>(found - all.begin());
    };
    const std::size_t at = place(known_);
    if (at < known_.size()) moved_.push_back(at);
    if (coming_) (void)place(*coming_);
}

FetchSession::Question FetchSession::next() {
    std::ranges::sort(moved_);
    Question question;
    if (coming_) {
        question = changes();
        known_ = *std::exchange(coming_, std::nullopt);
    } else {
        for (const std::size_t at : moved_) question.named.push_back(known_[at]);
    }
    moved_.clear();
    if (epoch_ == 0) {
        question.forgotten.clear();
        question.named = known_;
    }
    question.id = id_;
    question.epoch = epoch_;
    return question;
}

FetchSession::Question FetchSession::changes() {
    Question question;
    auto known = known_.begin();
    for (const Fetched& now : *coming_) {
        for (; known != known_.end() && known->partition() < now.partition(); ++known)
            question.forgotten.push_back(*known);
        const bool is_new = known == known_.end() || known->partition() != now.partition();
        if (is_new) {
            question.named.push_back(now);
            continue;
        }
        if (is_another(*known, now)) lost();
        const auto at = static_cast<std::size_t>(known - known_.begin());
        if (differs(*known, now) || std::ranges::binary_search(moved_, at))
            question.named.push_back(now);
        ++known;
    }
    question.forgotten.insert(question.forgotten.end(), known, known_.end());
    return question;
}

const FetchPositions::Wanted* FetchSession::asked(const TopicPartition& partition) const {
    const auto found = find(known_, partition);
    return found == known_.end() ? nullptr : &found->what;
}

void FetchSession::answered(std::int32_t id) {
    const bool kept = id != 0;
    const bool last = epoch_ == std::numeric_limits<std::int32_t>::max();
    epoch_ = !kept ? 0 : last ? 1 : epoch_ + 1;
    id_ = id;
}

}  // namespace sealane::client
