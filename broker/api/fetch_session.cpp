#include "broker/api/fetch_session.hpp"

#include <algorithm>
#include <set>

namespace sealane::broker {

namespace {
constexpr std::int32_t kNewSession = 0;
constexpr std::int32_t kNoSession = -1;
// A large session takes longer over its round. Records are read only after a check of their own.
constexpr Duration kConsumerVisitEvery = std::chrono::milliseconds(2);
}  // namespace

FetchSessions::Key FetchSessions::key_of(const FetchTarget& target) {
    // By id the name is empty anyway; by name the id is zero.
    return {target.topic, target.partition};
}

Result<FetchPlan> FetchSessions::open(SessionRequest request, Instant now) {
    if (request.epoch != kNewSession && request.epoch != kNoSession) {
        return continue_session(std::move(request), now);
    }
    sessions_.erase(request.id);
    FetchPlan plan;
    if (request.epoch == kNewSession && !request.targets.empty()) {
        plan.session_id = create(request, now);
    }
    plan.targets = std::move(request.targets);
    return plan;
}

std::int32_t FetchSessions::create(const SessionRequest& request, Instant now) {
    Holder holder = request.by_mirror ? Holder::kMirror : Holder::kConsumer;
    if (request.by_replica) holder = Holder::kReplica;
    if (!make_room(now, holder)) return 0;
    std::int32_t id = 0;
    while (id == 0 || sessions_.contains(id))
        id = static_cast<std::int32_t>(rng_.below(INT32_MAX / shards_) * shards_ + shard_);
    Session& session = sessions_[id];
    session.by_topic_id = request.by_topic_id;
    session.holder = holder;
    session.used = now;
    for (const FetchTarget& target : request.targets) put(session, target);
    return id;
}

// Evicts the least recently used session if it is idle, or else one of a lower priority.
bool FetchSessions::make_room(Instant now, Holder holder) {
    if (sessions_.size() < slots_) return true;
    if (sessions_.empty()) return false;
    auto oldest =
        std::ranges::min_element(sessions_, {}, [](const auto& item) { return item.second.used; });
    if (now - oldest->second.used < kIdle) {
        if (holder == Holder::kConsumer) return false;
        oldest = std::ranges::min_element(sessions_, {}, [](const auto& item) {
            return std::pair(item.second.holder, item.second.used);
        });
        if (oldest->second.holder >= holder) return false;
    }
    sessions_.erase(oldest);
    ++evictions_;
    return true;
}

void FetchSessions::put(Session& session, FetchTarget target) {
    const auto [at, is_new] = session.entries.try_emplace(key_of(target), session);
    Entry& entry = at->second;
    if (is_new) {
        entry.place = ++session.places;
        session.line.emplace_hint(session.line.end(), entry.place, &entry);
    }
    entry.wake();
    entry.woke = 0;
    entry.target = std::move(target);
}

void FetchSessions::Entry::wake() {
    if (rests()) {
        unlink();
        session->line.emplace(place, this);
    }
    quiet = 0;
}

void FetchSessions::Entry::on_change() {
    wake();
    woke = ++session->wakes;
    session->next_wake.tell();
}

void FetchSessions::note_quiet(Entry& entry, ChangeWatchers& next_change) {
    if (entry.rests() || ++entry.quiet < kQuietAnswers) return;
    entry.session->line.erase(entry.place);
    next_change.add(entry);
}

void FetchSessions::add_to(FetchPlan& plan, const Entry& entry) {
    FetchTarget& target = plan.targets.emplace_back(entry.target);
    if (!plan.read_on) return;
    const bool same = entry.sent_epoch == target.current_leader_epoch;
    target.read_from = same ? std::max(entry.sent_to, target.offset) : target.offset;
}

// A share of the entries as large as that of the round which has passed.
void FetchSessions::visit(Session& session, Duration passed, FetchPlan& plan) const {
    const std::size_t all = session.entries.size();
    if (session.line.size() == all) return;
    const Duration round =
        session.holder == Holder::kReplica
            ? replica_round_
            : std::max(consumer_round_, kConsumerVisitEvery * std::ssize(session.entries));
    const std::size_t due =
        passed >= round
            ? all
            : static_cast<std::size_t>(passed * static_cast<std::int64_t>(all) / round) + 1;
    auto next = session.entries.upper_bound(session.visited);
    for (std::size_t i = 0; i < due; ++i, ++next) {
        if (next == session.entries.end()) next = session.entries.begin();
        if (i + 1 == due) session.visited = next->first;
        if (!next->second.rests()) continue;
        add_to(plan, next->second);
        ++plan.visited;
    }
}

bool FetchSessions::renew(FetchPlan& plan, ChangeWatcher& watcher) {
    plan.targets.resize(plan.targets.size() - std::exchange(plan.visited, 0));
    const auto found = sessions_.find(plan.session_id);
    if (found == sessions_.end()) return false;
    Session& session = found->second;
    session.next_wake.add(watcher);
    const std::uint64_t known = std::exchange(plan.wakes, session.wakes);
    if (known == session.wakes) return false;
    // A later fetch of the session may have let one of these rest meanwhile.
    std::set<Key> planned;
    for (const FetchTarget& target : plan.targets) planned.insert(key_of(target));
    for (const auto& [place, entry] : session.line) {
        if (entry->woke > known && !planned.contains(key_of(entry->target))) add_to(plan, *entry);
    }
    return true;
}

Result<FetchPlan> FetchSessions::continue_session(SessionRequest request, Instant now) {
    const auto found = sessions_.find(request.id);
    if (found == sessions_.end()) {
        return fail(ErrorCode::kFetchSessionIdNotFound, std::to_string(request.id));
    }
    Session& session = found->second;
    if (request.epoch != session.next_epoch) {
        return fail(
            ErrorCode::kInvalidFetchSessionEpoch,
            std::to_string(request.epoch) + ", expected " + std::to_string(session.next_epoch)
        );
    }
    if (request.by_topic_id != session.by_topic_id && !request.targets.empty()) {
        return fail(ErrorCode::kFetchSessionTopicIdError, "names and ids in one session");
    }
    session.next_epoch = session.next_epoch == INT32_MAX ? 1 : session.next_epoch + 1;
    const Duration passed = now - std::exchange(session.used, now);
    for (FetchTarget& target : request.targets) put(session, std::move(target));
    for (const Key& gone : request.forgotten) {
        const auto known = session.entries.find(gone);
        if (known == session.entries.end()) continue;
        session.line.erase(known->second.place);
        session.entries.erase(known);
    }
    FetchPlan plan;
    plan.incremental = true;
    plan.session_id = request.id;
    plan.read_on = request.read_on;
    plan.wakes = session.wakes;
    plan.targets.reserve(session.line.size() + 1);
    for (const auto& [place, entry] : session.line) add_to(plan, *entry);
    visit(session, passed, plan);
    if (session.entries.empty()) {
        plan.session_id = 0;
        sessions_.erase(found);
    }
    return plan;
}

bool FetchSessions::differs(const Entry& entry, const TargetNews& news) {
    return news.has_records || news.must_tell || news.high_watermark != entry.told_high_watermark ||
           news.log_start != entry.told_log_start;
}

bool FetchSessions::is_news(
    std::int32_t session_id, const FetchTarget& target, const TargetNews& news
) const {
    const auto session = sessions_.find(session_id);
    if (session == sessions_.end()) return true;
    const auto known = session->second.entries.find(key_of(target));
    return known == session->second.entries.end() || differs(known->second, news);
}

std::vector<bool> FetchSessions::close(const FetchPlan& plan, const std::vector<TargetNews>& news) {
    SEALANE_ASSERT(plan.targets.size() == news.size());
    std::vector<bool> told(news.size(), true);
    const auto found = sessions_.find(plan.session_id);
    if (found == sessions_.end()) return told;
    Session& session = found->second;
    auto next = session.line.begin();  // mostly the plan's order is still the line's
    for (std::size_t i = 0; i < news.size(); ++i) {
        const FetchTarget& target = plan.targets[i];
        Entry* known = next != session.line.end() ? next->second : nullptr;
        if (known == nullptr || known->target.partition != target.partition ||
            known->target.topic != target.topic) {
            const auto at = session.entries.find(key_of(target));
            if (at == session.entries.end()) continue;
            known = &at->second;
            next = session.line.upper_bound(known->place);
        } else {
            ++next;
        }
        Entry& entry = *known;
        // A replica drops the answer that was on its way when its epoch changed.
        if (session.holder == Holder::kReplica && entry.sent_epoch != target.current_leader_epoch)
            entry.told_high_watermark = kNoOffset;
        entry.sent_epoch = target.current_leader_epoch;
        entry.sent_to = std::max({news[i].next_offset, target.read_from, target.offset});
        told[i] = !plan.incremental || differs(entry, news[i]);
        // A later request may have moved it.
        if (!told[i] && news[i].next_change != nullptr && entry.target.offset == target.offset) {
            note_quiet(entry, *news[i].next_change);
            continue;
        }
        if (entry.rests()) entry.on_change();
        entry.quiet = 0;
        if (!told[i]) continue;
        // After an error the next good answer must be told, whatever it says.
        entry.told_high_watermark = news[i].must_tell ? kNoOffset : news[i].high_watermark;
        entry.told_log_start = news[i].must_tell ? kNoOffset : news[i].log_start;
        if (news[i].has_records) {
            auto node = session.line.extract(entry.place);
            node.key() = entry.place = ++session.places;
            session.line.insert(session.line.end(), std::move(node));
        }
    }
    return told;
}

}  // namespace sealane::broker
