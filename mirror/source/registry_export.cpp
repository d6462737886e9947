#include "mirror/source/registry_export.hpp"

#include "mirror/link/schema_intervals.hpp"

namespace sealane::mirror {
namespace {

constexpr std::size_t kRegistryBytesInPing = 256U << 10U;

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
        if (round == asked_round_)
            co_await woken_.wait_until(context_.world.now() + context_.config.topic_interval);
    }
}

void RegistryExport::on_request(std::int64_t round) {
    if (std::exchange(asked_round_, round) != round) woken_.notify_all();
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
    next_listing_ = context_.world.now() + schema_check_interval(context_.config);
    auto all = co_await registry_->all_versions();
    error_ = all ? "" : all.error().detail();
    if (!all) {
        next_listing_ = {};
        co_return;
    }
    for (const auto& [key, one] : listed_)
        if (!all->contains(key)) unsent_.push_back({one.subject, one.version});
    for (const auto& [key, one] : *all) {
        if (!listed_.contains(key) || listed_.at(key) != one) unsent_.push_back(one);
        largest_id_ = std::max(largest_id_, one.id);
    }
    // A schema has a larger ID than its references, which must arrive first.
    std::ranges::sort(unsent_, {}, &schemas::SubjectVersion::id);
    listed_ = *std::move(all);
    listed_round_ = round;
}

schemas::RegistryUpdate RegistryExport::take_update() {
    schemas::RegistryUpdate update{.error = error_};
    for (std::size_t bytes = 0; !unsent_.empty() && bytes < kRegistryBytesInPing;) {
        bytes += unsent_.front().subject.size() + unsent_.front().request.size();
        update.changes.push_back(std::move(unsent_.front()));
        unsent_.pop_front();
    }
    if (unsent_.empty()) update.round = listed_round_;
    return update;
}

}  // namespace sealane::mirror
