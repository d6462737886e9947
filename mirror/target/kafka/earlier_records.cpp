#include "mirror/target/kafka/earlier_records.hpp"

#include "mirror/target/kafka/foreign_target.hpp"

namespace sealane::mirror {

runtime::Task<std::map<TopicPartition, Offset>> EarlierRecords::first_in(
    std::map<TopicPartition, client::OffsetSpan> spans, ForeignTarget& target
) {
    const Instant now = cluster_.world().now();
    if (now >= expiry_) {
        findings_.clear();
        expiry_ = now + 60s;
    }
    std::map<TopicPartition, Offset> firsts;
    std::map<TopicPartition, ForeignTarget::Between> unread;
    for (const auto& [partition, span] : spans) {
        const auto known = findings_.find(partition);
        if (known != findings_.end() && known->second.span.start == span.start &&
            known->second.span.end <= span.end) {
            firsts[partition] = known->second.first;
        } else {
            unread[partition] = {span.start, span.end};
        }
    }
    if (unread.empty()) co_return firsts;
    const auto found = co_await target.find_others(std::move(unread), now + kPatience);
    for (const auto& [partition, first] : found) {
        findings_[partition] = {spans.at(partition), first};
        firsts[partition] = first;
    }
    co_return firsts;
}

}  // namespace sealane::mirror
