#include "mirror/target/schema_importer.hpp"

#include "common/base/printable.hpp"
#include "common/base/text.hpp"
#include "common/link/link_order.hpp"
#include "common/schemas/schema_ids.hpp"
#include "mirror/link/link_types.hpp"
#include "mirror/link/schema_intervals.hpp"

namespace sealane::mirror {

using runtime::Task;

namespace {

constexpr Duration kLastListingTimeout = 10s;
constexpr schemas::SchemaId kReservedSchemaIds = 1000;
// Records may be waiting for the next schemas meanwhile.
constexpr Duration kLevelImportTurn = 200ms;
constexpr Duration kLastLevelImportTime = 5s;

std::size_t stored_bytes(const schemas::SubjectVersion& one) {
    return memory_of(one) + memory_of(one.subject);  // the subject is also in the key
}

// An old primary's registry has versions in common with the new primary's. One that has only
// others serves other applications, which IMPORT mode would lock out.
Status check_is_standby_registry(
    const schemas::SubjectVersions& present, const schemas::SubjectVersions& wanted
) {
    if (present.empty()) return {};
    for (const auto& [key, one] : present)
        if (wanted.contains(key) && wanted.at(key).id == one.id) return {};
    return fail(
        ErrorCode::kAlreadyExists,
        "it has subjects such as " + printable(present.begin()->second.subject) +
            " and none of the primary's schemas, so other applications may use it; correct its "
            "URL, or set its mode to IMPORT yourself"
    );
}

// The live versions that the primary's subjects do not have, and that could be the latest ones. A
// subject that the primary lacks altogether stays, because its registry may have been wiped.
std::vector<schemas::SubjectVersion> withdrawn_versions(
    const schemas::SubjectVersions& present, const schemas::SubjectVersions& wanted
) {
    std::vector<schemas::SubjectVersion> withdrawn;
    for (const auto& [key, one] : present) {
        if (one.is_deleted || wanted.contains(key) || !schemas::has_subject(wanted, one.subject))
            continue;
        withdrawn.emplace_back(one).is_deleted = true;
    }
    return withdrawn;
}

}  // namespace

SchemaImporter::SchemaImporter(LinkBoard& board, std::function<void()> ping, std::size_t most_bytes)
    : board_(board),
      ping_(std::move(ping)),
      registry_(board.world(), *board.context.config.registry_of(board.context.half.cluster)),
      level_budget_("compatibility levels", most_bytes),
      woken_(board.world().waits()),
      imported_(board.world().waits()) {}

Task<void> SchemaImporter::loop(runtime::TaskGroup& tasks, std::function<bool()> is_active) {
    tasks.on_stop([this] {
        registry_.stop();
        woken_.notify_all();
    });
    while (!tasks.stopping()) {
        has_news_ = false;
        Status done;
        if (is_active()) {
            done = co_await step();
        } else {
            phase_ = Phase::kUndecided;
            next_check_ = {};
        }
        target_error_ = done ? "" : done.error().detail();
        if (!has_news_ && !tasks.stopping())
            co_await woken_.wait_until(board_.world().now() + board_.context.config.topic_interval);
    }
}

void SchemaImporter::begin_session() {
    wanted_.clear();
    wanted_bytes_ = 0;
    source_error_.clear();
    level_error_.clear();
    has_all_levels_ = false;
    asked_at_ = board_.world().now();
    if (round_ != 0) round_ = ++last_round_;
}

void SchemaImporter::ask_for_listing() {
    round_ = ++last_round_;
    asked_at_ = board_.world().now();
    ping_();
}

Status SchemaImporter::take(const schemas::RegistryUpdate& update) {
    source_error_ = printable(update.error);
    for (const schemas::SubjectVersion& one : update.changes) {
        if (const auto before = wanted_.extract({one.subject, one.version}))
            wanted_bytes_ -= stored_bytes(before.mapped());
        if (one.id <= 0 || wanted_bytes_ > schemas::kLargestRegistryBytes) continue;
        wanted_bytes_ += stored_bytes(one);
        wanted_[{one.subject, one.version}] = one;
    }
    if (wanted_bytes_ > schemas::kLargestRegistryBytes) source_error_ = "it has too many schemas";
    if (!update.changes.empty()) asked_at_ = board_.world().now();
    for (const schemas::SubjectVersion& one : update.changes)
        if (!one.subject.empty() && !schemas::has_subject(wanted_, one.subject))
            forget_level(one.subject);
    SEALANE_CHECK(take_levels(update));
    if (update.changes.empty() && update.levels.empty() &&
        (update.round == 0 || update.round == listed_round_))
        return {};
    if (update.round != 0) listed_round_ = update.round;
    has_news_ = true;
    woken_.notify_all();
    return {};
}

void SchemaImporter::forget_level(const std::string& subject) {
    levels_.erase(subject);
    due_levels_.erase(subject);
    level_budget_.release(subject);
}

void SchemaImporter::forget_levels() {
    levels_.clear();
    due_levels_.clear();
    level_budget_.clear();
}

Status SchemaImporter::take_levels(const schemas::RegistryUpdate& update) {
    level_error_ = printable(update.level_error);
    has_all_levels_ = update.has_all_levels;
    if (!has_all_levels_) has_imported_levels_ = false;
    for (const auto& [subject, level] : update.levels) {
        if (!subject.empty() && !schemas::has_subject(wanted_, subject)) continue;
        const Status charged =
            level_budget_.charge(subject, 3 * memory_of(subject) + memory_of(level));
        if (!charged) {
            // The levels outlive the session, and the next one reports those that still exist.
            forget_levels();
            has_all_levels_ = has_imported_levels_ = false;
            return charged;
        }
        const bool is_known = levels_.contains(subject) && levels_.at(subject) == level;
        // Checking a known level again would keep the new primary's registry closed for longer.
        if (!is_known || phase_ != Phase::kLastRound) due_levels_.insert(subject);
        levels_[subject] = level;
    }
    return {};
}

Task<Status> SchemaImporter::step() {
    const kafka::MirrorLinksRequest request{board_.context.half.link, ""};
    const auto report = co_await client::send_link_request(
        board_.context.cluster, request, board_.world().now() + kPatience
    );
    // The link's status reports a target that does not respond.
    if (!report || report->links.empty()) co_return Status{};
    const std::int8_t state = report->links.front().state;
    if (kafka::has_opened(state)) co_return co_await open();
    if (phase_ == Phase::kLastRound || phase_ == Phase::kOpen) {
        phase_ = Phase::kUndecided;
        round_ = 0;
        next_check_ = {};
    }
    // While waves move topics in both directions, the registry stays with the first primary.
    co_return co_await follow(board_.running() && board_.direction.acls == AclReach::kAll);
}

Task<Status> SchemaImporter::follow(bool is_standby) {
    const bool is_idle = !board_.running() || board_.direction.acls == AclReach::kNone;
    if (phase_ == Phase::kUndecided && is_idle) co_return Status{};
    if (board_.world().now() >= next_check_ || (is_standby && phase_ != Phase::kImporting)) {
        SEALANE_CO_TRY(const bool is_importing, co_await registry_.is_importing());
        if (!is_importing && !is_standby) {
            phase_ = Phase::kUndecided;
            round_ = 0;
        } else {
            if (round_ == 0) ask_for_listing();
            if (!is_importing && listed_round_ != round_) co_return Status{};
            SEALANE_CO_TRY(present_, co_await registry_.all_versions());
            if (!is_importing) {
                SEALANE_CO_CHECK(check_is_standby_registry(present_, wanted_));
                SEALANE_CO_CHECK(co_await registry_.set_importing(true));
            }
            phase_ = Phase::kImporting;
        }
        next_check_ = board_.world().now() + schema_check_interval(board_.context.config);
    }
    if (phase_ != Phase::kImporting) co_return Status{};
    Status imported = co_await import_changes();
    // The operator may correct the registry at any time.
    if (!imported)
        next_check_ = std::min(
            next_check_, board_.world().now() + schema_sample_interval(board_.context.config)
        );
    const Status leveled = co_await import_levels(kLevelImportTurn);
    if (leveled && !due_levels_.empty()) has_news_ = true;
    co_return imported ? leveled : imported;
}

Task<Status> SchemaImporter::open() {
    if (phase_ == Phase::kOpen) co_return Status{};
    if (phase_ != Phase::kLastRound) {
        SEALANE_CO_TRY(const bool is_importing, co_await registry_.is_importing());
        phase_ = is_importing ? Phase::kLastRound : Phase::kOpen;
        round_ = 0;
        if (!is_importing) co_return Status{};
        ask_for_listing();
    }
    const bool has_listing = listed_round_ == round_ && (has_all_levels_ || !level_error_.empty());
    if (!has_listing && board_.stream != nullptr && source_error_.empty() &&
        board_.world().now() < asked_at_ + kLastListingTimeout)
        co_return Status{};
    SEALANE_CO_TRY(present_, co_await registry_.all_versions());
    // Applications need the registry now, so a version that it refuses does not keep it closed.
    const Status imported = co_await import_changes();
    if (!imported && imported.error().code() == ErrorCode::kNetworkException) co_return imported;
    const bool is_complete = imported_round_ == round_;
    Status reserved;
    if (!is_complete) reserved = co_await reserve_ids();
    if (!reserved && reserved.error().code() == ErrorCode::kNetworkException) co_return reserved;
    const Status leveled = co_await import_levels(kLastLevelImportTime);
    SEALANE_CO_CHECK(co_await registry_.set_importing(false));
    board_.world()
        .log("mirror.schemas")
        .info(
            "registry set to READWRITE",
            {{"link", board_.context.half.link},
             {"has_all_schemas", is_complete},
             {"has_all_levels", leveled.has_value() && is_complete && has_imported_levels_},
             {"has_reserved_ids", !is_complete && reserved.has_value()}}
        );
    phase_ = Phase::kOpen;
    round_ = 0;
    forget_levels();
    largest_imported_id_ = 0;
    co_return Status{};
}

// Records and the caches of producers may have IDs that were not imported. A registry continues
// after its largest ID, so this keeps it from assigning those to other schemas.
Task<Status> SchemaImporter::reserve_ids() {
    schemas::SchemaId largest = 0;
    for (const schemas::SubjectVersions* const all : {&present_, &wanted_})
        for (const auto& [key, one] : *all) largest = std::max(largest, one.id);
    const schemas::SchemaId id =
        std::min(largest, INT32_MAX - kReservedSchemaIds) + kReservedSchemaIds;
    schemas::SubjectVersion placeholder{concat("sealane.reserved-ids-", id), 1, id};
    placeholder.request =
        concat(R"({"schema": "{\"type\":\"fixed\",\"name\":\"Reserved)", id, R"(\",\"size\":1}"})");
    co_return co_await registry_.import_version(std::move(placeholder));
}

Task<Status> SchemaImporter::import_changes() {
    const std::int64_t round = listed_round_;
    std::vector<schemas::SubjectVersion> additions;
    std::vector<schemas::SubjectVersion> deletions;
    if (round == round_) deletions = withdrawn_versions(present_, wanted_);
    for (const auto& [key, one] : wanted_) {
        const auto found = present_.find(key);
        const bool is_there = found != present_.end() && found->second.id == one.id;
        const bool is_deleted = is_there && found->second.is_deleted;
        // Only the registry can tell whether another text is the same schema.
        if (!is_there ||
            (!one.is_deleted && (is_deleted || !schemas::has_same_text(one, found->second)))) {
            additions.push_back(one);
            additions.back().is_deleted = false;
        }
        if (one.is_deleted && !is_deleted) deletions.push_back(one);
    }
    // References have smaller IDs. They are added first, and deleted last.
    std::ranges::sort(additions, {}, &schemas::SubjectVersion::id);
    std::ranges::sort(deletions, std::greater(), &schemas::SubjectVersion::id);
    Status outcome;
    for (const auto* const list : {&additions, &deletions}) {
        for (const schemas::SubjectVersion& one : *list) {
            const Status done = co_await import_one(one);
            if (done) continue;
            const Error error(
                done.error().code(),
                concat(
                    "version ",
                    one.version,
                    " of the subject ",
                    printable(one.subject),
                    ": ",
                    done.error().detail()
                )
            );
            if (error.code() == ErrorCode::kNetworkException) co_return fail(error);
            if (outcome) outcome = fail(error);
        }
    }
    if (!outcome) co_return outcome;
    imported_round_ = round;
    if (round_ != 0 && round == round_) note_imported_ids();
    imported_.notify_all();
    co_return outcome;
}

Task<Status> SchemaImporter::import_levels(Duration time) {
    const Instant deadline = board_.world().now() + time;
    while (!due_levels_.empty() && board_.world().now() < deadline) {
        const std::string subject = due_levels_.extract(due_levels_.begin()).value();
        const schemas::CompatibilityLevel wanted{subject, levels_.at(subject)};
        const Status done = co_await registry_.import_level(wanted);
        if (done || !levels_.contains(subject)) continue;
        due_levels_.insert(subject);
        co_return fail(done.error().code(), "a compatibility level: " + done.error().detail());
    }
    if (due_levels_.empty() && has_all_levels_) has_imported_levels_ = true;
    co_return Status{};
}

Task<Status> SchemaImporter::import_one(schemas::SubjectVersion one) {
    const std::pair key(one.subject, one.version);
    // In IMPORT mode, a registry would overwrite the version, whose schema records may use.
    if (present_.contains(key) && present_.at(key).id != one.id)
        co_return fail(
            ErrorCode::kAlreadyExists,
            concat(
                "it is schema ",
                present_.at(key).id,
                " there, and schema ",
                one.id,
                " at the primary; save that schema, and delete the version permanently there"
            )
        );
    if (!one.is_deleted) {
        SEALANE_CO_CHECK(co_await registry_.import_version(one));
    } else if (present_.contains(key)) {
        SEALANE_CO_CHECK(co_await registry_.soft_delete(one));
    } else {
        co_return Status{};  // its import has failed
    }
    present_[key] = std::move(one);
    co_return Status{};
}

bool SchemaImporter::is_following() const {
    return board_.running() &&
           (phase_ == Phase::kImporting || board_.direction.acls == AclReach::kAll);
}

std::optional<LinkFinding> SchemaImporter::finding() const {
    const std::string& cluster = board_.context.half.cluster;
    const auto stalled = [](std::string text) {
        return LinkFinding{Verdict::kStalled, std::move(text), kafka::report_code::kSchemaMismatch};
    };
    if (!target_error_.empty() && !kafka::follows_source(board_.link_state))
        return stalled(
            "the registry of " + cluster + " may still be in IMPORT mode: " + target_error_ +
            ". The mirror retries; otherwise set its mode to READWRITE"
        );
    if (!target_error_.empty())
        return stalled(
            "cannot import schemas into the registry of " + cluster + ": " + target_error_ +
            ". Records are still replicated"
        );
    if (!is_following()) return std::nullopt;
    if (!source_error_.empty())
        return stalled(
            "cannot list the source's registry: " + source_error_ + ". Records are still replicated"
        );
    if (!level_error_.empty())
        return stalled("cannot read a compatibility level at the source: " + level_error_);
    if (phase_ == Phase::kImporting && imported_round_ == round_ && has_imported_levels_)
        return std::nullopt;
    if (round_ != 0 && listed_round_ != round_ &&
        board_.world().now() > asked_at_ + board_.context.config.stalled_after)
        return stalled(
            "the source's mirror sends no schemas; upgrade it, and give it schemas: import too"
        );
    if (overdue_round_ > imported_round_)
        return stalled(concat(
            "records with schema ID ",
            schemas::wire_id_text(overdue_id_),
            " have reached ",
            cluster,
            " before the import of schemas has ended, so a failover now may leave them undecodable"
        ));
    return LinkFinding{Verdict::kStarting, "importing schemas into the registry of " + cluster};
}

}  // namespace sealane::mirror
