#include "mirror/source/registry_export.hpp"

#include "mirror/link/schema_intervals.hpp"

namespace sealane::mirror {
namespace {

constexpr std::size_t kRegistryBytesInPing = 256U << 10U;
// No request lists the levels, so reading them again makes 10 requests a second by default.
constexpr int kLevelsInTurn = 20;

}  // namespace

runtime::Task<void> RegistryExport::loop(runtime::TaskGroup& tasks, std::function<void()> ping) {
    registry_.emplace(context_.world, *context_.config.registry_of(context_.half.cluster));
    tasks.on_stop([this] {
        registry_->stop();
        woken_.notify_all();
    });
    while (!tasks.stopping()) {
        const std::int64_t round = asked_round_;
        const bool is_due = co_await is_listing_due();
        if (is_due) co_await list();
        if (tasks.stopping()) co_return;
        if (is_due) ping();
        const bool has_more = co_await read_levels();
        if (tasks.stopping()) co_return;
        if (!unsent_levels_.empty()) ping();
        if (round == asked_round_ && !has_more)
            co_await woken_.wait_until(context_.world.now() + context_.config.topic_interval);
    }
}

void RegistryExport::on_request(const schemas::RegistryUpdate& request) {
    is_last_round_ = request.is_last_round;
    if (std::exchange(asked_round_, request.round) != request.round) woken_.notify_all();
}

void RegistryExport::list_soon() {
    next_listing_ = {};
    woken_.notify_all();
}

// A registry counts its IDs up, so one small request finds most new schemas.
runtime::Task<bool> RegistryExport::is_listing_due() {
    if (asked_round_ == 0 || !unsent_.empty()) co_return false;
    if (asked_round_ != listed_round_ || context_.world.now() >= next_listing_) co_return true;
    if (largest_id_ == INT32_MAX) co_return false;
    const auto next = co_await registry_->fetch(largest_id_ + 1);
    if (next) ++largest_id_;
    co_return next.has_value();
}

runtime::Task<void> RegistryExport::list() {
    const std::int64_t round = asked_round_;
    const bool reads_all_levels = is_last_round_ && round != listed_round_;
    next_listing_ = context_.world.now() + schema_check_interval(context_.config);
    auto all = co_await registry_->all_versions();
    error_ = all ? "" : all.error().detail();
    if (!all) {
        next_listing_ = {};
        co_return;
    }
    for (const auto& [key, one] : listed_)
        if (!all->contains(key)) unsent_.push_back({one.subject, one.version});
    std::set<std::string> subjects{""};
    for (const auto& [key, one] : *all) {
        subjects.insert(one.subject);
        if (!schemas::has_subject(listed_, one.subject)) unread_levels_.insert(one.subject);
        if (!listed_.contains(key) || listed_.at(key) != one) unsent_.push_back(one);
        largest_id_ = std::max(largest_id_, one.id);
    }
    if (reads_all_levels) unread_levels_ = subjects;
    if (stale_levels_.empty() && listed_round_ != 0) stale_levels_ = std::move(subjects);
    // A schema has a larger ID than its references, which must arrive first.
    std::ranges::sort(unsent_, {}, &schemas::SubjectVersion::id);
    listed_ = *std::move(all);
    listed_round_ = round;
}

// Records may be waiting for a new round, so that goes first.
runtime::Task<bool> RegistryExport::read_levels() {
    for (int i = 0; i < kLevelsInTurn; ++i) {
        std::set<std::string>& due = unread_levels_.empty() ? stale_levels_ : unread_levels_;
        if (due.empty() || asked_round_ == 0 || asked_round_ != listed_round_) co_return false;
        auto level = co_await registry_->level_of(*due.begin());
        level_error_ = level ? "" : level.error().detail();
        if (!level) co_return false;
        due.erase(due.begin());
        unsent_levels_.push_back(*std::move(level));
    }
    co_return !unread_levels_.empty();
}

schemas::RegistryUpdate RegistryExport::take_update() {
    schemas::RegistryUpdate update{.error = error_, .level_error = level_error_};
    for (std::size_t bytes = 0; !unsent_.empty() && bytes < kRegistryBytesInPing;) {
        bytes += unsent_.front().subject.size() + unsent_.front().request.size();
        update.changes.push_back(std::move(unsent_.front()));
        unsent_.pop_front();
    }
    if (!unsent_.empty()) return update;
    update.round = listed_round_;
    update.levels = std::exchange(unsent_levels_, {});
    update.has_all_levels = unread_levels_.empty();
    return update;
}

}  // namespace sealane::mirror
