#include "common/store/bucket_rules.hpp"

#include "common/base/text.hpp"
#include "common/config/scalar.hpp"

#include <algorithm>

namespace sealane::store {
namespace {

constexpr std::int64_t kFullCopyDays = 2;

std::string days_text(std::int64_t days) {
    return concat(days, days == 1 ? " day" : " days");
}

}  // namespace

std::int64_t object_lifetime_days(const config::BackupSchedule& schedule) {
    return std::chrono::ceil<std::chrono::days>(schedule.keep + schedule.full_every).count() +
           kFullCopyDays;
}

RuleFindings judge_rules(const BucketRules& rules, const config::BackupSchedule& schedule) {
    RuleFindings found{{}, rules.unknown};
    const std::int64_t needed = object_lifetime_days(schedule);
    const std::string need = concat(
        ", but a backup that keeps ",
        config::format_duration(schedule.keep),
        " needs them for ",
        days_text(needed)
    );
    using enum BucketRules::Expiry::Sizes;
    if (rules.lifecycle) {
        for (const BucketRules::Expiry& rule : *rules.lifecycle) {
            if (rule.days >= needed) continue;
            (rule.days >= needed - kFullCopyDays || rule.sizes == kHuge ? found.warnings
                                                                        : found.problems)
                .push_back(concat(
                    "the bucket's lifecycle rule '",
                    rule.name,
                    rule.archives ? "' archives" : "' deletes",
                    rule.sizes == kAll    ? " objects "
                    : rule.sizes == kSome ? " objects of some sizes "
                                          : " unusually large objects ",
                    rule.days ? "after " + days_text(*rule.days) : "whatever their age",
                    need
                ));
        }
        const auto deletes_all = [](const BucketRules::Expiry& rule) {
            return !rule.archives && rule.sizes == kAll;
        };
        if (std::ranges::none_of(*rules.lifecycle, deletes_all))
            found.warnings.emplace_back(
                "no lifecycle rule deletes expired objects of all sizes; add one, or run `sealane "
                "backup "
                "expire` regularly"
            );
    }
    if (!rules.lock) return found;
    if (rules.lock->days == 0)
        found.warnings.emplace_back(
            "the bucket does not lock new objects, so credentials that may delete can destroy the "
            "backup"
        );
    else if (rules.lock->days < needed)
        found.warnings.push_back(
            "the bucket locks objects for " + days_text(rules.lock->days) + need
        );
    else if (rules.lock->can_be_lifted)
        found.warnings.emplace_back("an administrator can lift the bucket's lock");
    if (rules.lock->days > needed)
        found.warnings.push_back(
            "the bucket's lock keeps erased records restorable for " + days_text(rules.lock->days)
        );
    return found;
}

}  // namespace sealane::store
