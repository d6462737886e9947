#include "mirror/target/journal_keeper.hpp"

namespace sealane::mirror {

using runtime::Task;

namespace {

constexpr Duration kJournalRetry = 3s;
constexpr Duration kJournalExpiry = std::chrono::hours(1);

}  // namespace

JournalKeeper::JournalKeeper(LinkBoard& board)
    : board_(board), topic_(kafka::positions_topic_of(board.context.half.link)) {}

void JournalKeeper::forget() {
    is_read_ = false;
    not_before_ = {};
}

Task<void> JournalKeeper::open() {
    if (!is_read_ && board_.world().now() >= not_before_) report(co_await read());
}

Task<Status> JournalKeeper::read() {
    client::ClusterClient& cluster = board_.context.cluster;
    const Instant deadline = board_.world().now() + kPatience;
    SEALANE_CO_CHECK(
        co_await client::make_link_topic(cluster, topic_, deadline, kJournalPartition.value + 1)
    );
    CommitJournal stored;
    Offset next(0);
    SEALANE_CO_CHECK(co_await read_journal(cluster, topic_, stored, next, deadline));
    journal_ = std::move(stored);
    changed_.clear();
    is_read_ = true;
    const HalfConfig& half = board_.context.half;
    JournalHeader header{half.link, board_.source_cluster_id, {}, half.groups_exclude};
    if (half.group_prefix.empty()) header.groups_include = half.groups_include;
    if (std::exchange(journal_.header, header) != header) changed_.insert(JournalKey{});
    co_return Status{};
}

bool JournalKeeper::may_skip(const JournalKey& key, const TargetCommit& there) const {
    const auto found = journal_.entries.find(key);
    const JournalEntry entry = found == journal_.entries.end() ? JournalEntry{} : found->second;
    return is_read_ && entry.may_skip(board_.context.half.link, there);
}

std::optional<Offset> JournalKeeper::decide(
    const JournalKey& key,
    const GroupSync::Committed& committed,
    const std::optional<TargetCommit>& there,
    const GroupSync::Place& place
) {
    const JournalEntry first = is_read_ ? JournalEntry{} : JournalEntry::unchanged(committed);
    JournalEntry& entry = journal_.entries.try_emplace(key, first).first->second;
    const JournalEntry before = entry;
    const auto offset = entry.decide(board_.context.half.link, committed, there, place);
    if (entry != before) changed_.insert(key);
    return offset;
}

void JournalKeeper::on_committed(const JournalKey& key) {
    JournalEntry& entry = journal_.entries[key];
    const JournalEntry before = entry;
    entry.settle();
    if (entry != before) changed_.insert(key);
}

void JournalKeeper::expire(const std::set<std::string>& target_groups) {
    if (board_.world().now() < next_expiry_) return;
    next_expiry_ = board_.world().now() + kJournalExpiry;
    const std::set<std::string> absent_before = std::exchange(absent_, {});
    std::erase_if(journal_.entries, [&](const auto& entry) {
        const std::string& group = entry.first.group;
        if (target_groups.contains(group)) return false;
        absent_.insert(group);
        if (absent_before.contains(group)) changed_.insert(entry.first);
        return absent_before.contains(group);
    });
}

Task<void> JournalKeeper::flush() {
    if (!is_read_ || changed_.empty() || board_.world().now() < not_before_) co_return;
    report(co_await write());
}

Task<Status> JournalKeeper::write() {
    std::vector<kafka::Record> records;
    for (const JournalKey& key : changed_) {
        SEALANE_CO_TRY(auto record, journal_.record_of(key, board_.world().wall()));
        records.push_back(std::move(record));
    }
    const TopicPartition partition{topic_, kJournalPartition};
    // Each key occurs once, so a repeated batch changes nothing.
    const client::ProducerOptions options{.idempotent = false};
    const Status written = co_await client::write_records(
        board_.context.cluster,
        partition,
        std::move(records),
        options,
        board_.world().now() + kPatience
    );
    if (written) changed_.clear();
    if (written || board_.context.cluster.metadata().topic(topic_) != nullptr) co_return written;
    // The topic was deleted: it is created again and filled from memory.
    const Status created = co_await client::make_link_topic(
        board_.context.cluster,
        topic_,
        board_.world().now() + kPatience,
        kJournalPartition.value + 1
    );
    if (!created) co_return created;
    changed_.insert(JournalKey{});
    for (const auto& [key, entry] : journal_.entries) changed_.insert(key);
    co_return written;
}

void JournalKeeper::report(const Status& status) {
    if (status) error_.clear();
    if (status || status.error().is_stopped()) return;
    not_before_ = board_.world().now() + kJournalRetry;
    if (std::exchange(error_, status.error().to_string()) == status.error().to_string()) return;
    board_.world()
        .log("mirror.groups")
        .warning(
            "the commit journal is unavailable, so a restarted mirror may overwrite offsets that "
            "were reset at the target",
            {{"link", board_.context.half.link}, {"topic", topic_}, {"error", status.error()}}
        );
}

}  // namespace sealane::mirror
