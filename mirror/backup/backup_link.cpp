#include "mirror/backup/backup_link.hpp"

#include "common/backup/expiry.hpp"
#include "common/base/text.hpp"
#include "common/kafka/messages/mirror_restore.hpp"
#include "common/store/bucket_rules.hpp"
#include "mirror/backup/generation_writer.hpp"
#include "mirror/backup/point_file.hpp"
#include "mirror/source/source_hold.hpp"

#include <algorithm>
#include <deque>
#include <utility>

namespace sealane::mirror {

using runtime::Task;

namespace {

// Short, so that the status names an error soon. The link itself retries for ever.
constexpr Duration kStoreRetriesFor = 3s;
constexpr Duration kBackupReopenAfter = 2s;
constexpr Duration kFolderCheckEvery = 2s;
constexpr Duration kKeyFileCheckEvery = 5s;
constexpr Duration kBucketRulesEvery = 12h;
// Earlier generations are checked and expired every so many intervals.
constexpr int kFolderHistoryIntervals = 10;
constexpr int kBucketHistoryIntervals = 4320;
// The pause after such a check is at least so many times its duration.
constexpr int kHistoryRestFactor = 100;
// A full copy waits so long for an offline partition, which only the generation before it has.
constexpr Duration kFullCopyWaitsFor = 24h;
constexpr Duration kDamageShownFor = 24h;
constexpr Duration kDamagedGenerationRereadAfter = 24h;

HalfContext named_after(HalfContext process, const std::string& link) {
    process.half.link = link;
    return process;
}

bool means_unreachable(ErrorCode code) {
    return is_absent_server(code) || code == ErrorCode::kConnectionReset ||
           code == ErrorCode::kDeadlineExceeded || code == ErrorCode::kEndOfStream ||
           code == ErrorCode::kNetworkException || code == ErrorCode::kRequestTimedOut;
}

// Says what a point does not protect. It is usually empty.
std::string shortfall_of(const backup::RestorePoint& point) {
    std::vector<std::string> offline;
    std::string in_doubt;
    std::string unreadable;
    std::string without_settings;
    bool has_topic = !point.replicas.empty();
    for (const auto& [name, topic] : point.topics) {
        has_topic = has_topic || !name.starts_with(config::kBackupDrillPrefix);
        if (topic.has_stale_settings) without_settings = name;
        for (std::size_t i = 0; i < topic.partitions.size(); ++i) {
            if (topic.partitions[i].is_offline) offline.push_back(concat(name, "-", i));
            if (const std::string& cause = topic.partitions[i].offline_cause; !cause.empty())
                unreadable = concat(name, "-", i, " (", cause, ")");
            if (!topic.partitions[i].in_doubt.empty()) in_doubt = concat(name, "-", i);
        }
    }
    if (!has_topic)
        return "the backup protects nothing: no topic matches the link's patterns, or the mirror "
               "may describe none";
    if (offline.empty() && !without_settings.empty())
        return "restore points continue, but may have outdated settings: the mirror lacks "
               "DESCRIBE_CONFIGS on " +
               without_settings;
    if (offline.empty() && !point.stale_groups_cause.empty())
        return "restore points continue, but some group offsets may be outdated: " +
               point.stale_groups_cause;
    if (offline.empty() && !in_doubt.empty())
        return "restore points continue, but may lack a transaction whose commit has not reached " +
               in_doubt +
               "; if all partitions are online, grant the mirror DESCRIBE on all transactional "
               "ids, or abort the transaction if it hangs";
    if (offline.empty()) return {};
    return concat(
        "restore points continue, but may lack records of ",
        unreadable.empty() ? "partitions without a leader: " + offline.front() : unreadable,
        offline.size() > 1 ? concat(" and ", offline.size() - 1, " more") : ""
    );
}

}  // namespace

class BackupLink::Impl {
 public:
    Impl(HalfContext process, BackupConfig config, GapLedger& ledger)
        : process_(named_after(std::move(process), config.link)),
          config_(std::move(config)),
          world_(process_.world),
          log_(world_.log("mirror.backup")),
          context_{
              world_,
              config_,
              process_.cluster,
              PointCoverage(world_, ledger, config_.link, config_.schedule.interval),
              BackupSource(process_.cluster, config_)
          },
          hold_(
              process_, [this](const std::string& topic) { return context_.source.takes(topic); }
          ),
          tasks_(world_),
          started_(world_.now()),
          point_file_(
              world_, process_.config.data_dir, config_.store.endpoint + config_.store.url
          ) {}

    void start() {
        tasks_.spawn([this] { return run(); });
        tasks_.spawn([this] { return hold_.loop(tasks_); });
        tasks_.spawn([this] { return history_loop(); });
    }

    Task<void> stop() {
        tasks_.stop();
        if (context_.archive) context_.archive->store().stop();
        for (const auto& writer : writers_) writer->interrupt();
        co_await tasks_.join();
    }

    [[nodiscard]] const BackupConfig& config() const { return config_; }

    [[nodiscard]] LinkStatus status() const {
        LinkStatus status;
        status.link = config_.link;
        status.role = "producer";
        status.cluster = config_.cluster;
        status.kind = "backup";
        status.connected = true;  // it has no halves
        status.link_state = broken_ ? kafka::kLinkBroken : kafka::kLinkRunning;
        status.copied_records = context_.stored_records;
        status.copied_bytes = context_.stored_bytes;
        status.gaps = context_.coverage.gaps();
        status.lag.age_ms =
            context_.current_as_of.ms < 0
                ? to_ms(world_.now() - started_)
                : std::max<std::int64_t>(0, world_.wall().ms - context_.current_as_of.ms);
        status.warnings = harmful_rules_;
        context_.source.group_settings().add_warning(status.warnings);
        if (!writers_.empty()) describe(*writers_.front(), status);
        if (writers_.size() > 1 && world_.wall().ms - writers_.back()->end().began.ms > to_ms(24h))
            status.warnings.push_back(
                "the full copy has taken more than a day: " + writers_.back()->obstacle()
            );
        if (const auto& hidden = context_.source.hidden_topics(); !hidden.empty())
            status.warnings.push_back(concat(
                "new points lack ",
                *hidden.begin(),
                hidden.size() > 1 ? concat(" and ", hidden.size() - 1, " more") : "",
                ", because the source's ACLs no longer let the mirror describe it"
            ));
        if (!damage_.empty() && world_.now() - damage_found_ < kDamageShownFor)
            status.warnings.push_back(damage_);
        if (const WallTime last = context_.coverage.wiped_after();
            last.ms >= 0 && world_.wall().ms - last.ms < to_ms(config_.schedule.full_every))
            status.warnings.push_back(
                "every topic was deleted or recreated; the last point with the earlier ones is "
                "--time=" +
                backup::point_time_text(last) +
                (!config_.is_of_pair() ? "" : ", unless another member of the pair has a later one")
            );
        if (lacks_older_key_ && key_problem_.empty() &&
            world_.wall().ms - keys_read_at_.ms <
                to_ms(config_.schedule.keep + config_.schedule.full_every))
            status.warnings.push_back(
                "a key was removed from " + config_.store.key_file +
                "; `sealane backup verify` shows whether earlier points need it"
            );
        if (history_damage_)
            status.warnings.push_back(
                "earlier restore points are damaged (" + history_damage_->detail() +
                "); `sealane backup verify` shows what is lost"
            );
        for (const auto& [number, damage] : damaged_successors_)
            status.warnings.push_back(concat(
                "expired generations are kept, because generation ",
                number,
                " is damaged (",
                damage.detail(),
                "); `sealane backup verify` shows what is lost"
            ));
        if (!expiry_held_for_.empty()) status.warnings.push_back(expiry_held_for_);
        if (expiry_error_)
            status.warnings.push_back(
                "cannot delete expired objects: " + expiry_error_->to_string()
            );
        judge(status);
        return status;
    }

 private:
    Task<void> run() {
        do {
            Status ran = co_await open();
            if (ran) broken_.reset();
            const bool had_claimed = ran.has_value();
            while (ran && co_await tasks_.sleep(200ms)) ran = co_await rotate();
            const bool is_closed = !ran && co_await has_met_closing_manifest();
            while (!writers_.empty()) co_await retire_oldest();
            if (ran || tasks_.stopping()) co_return;
            if (is_closed) {
                log_.info("an operator has closed the generation", {{"link", config_.link}});
                continue;
            }
            if (had_claimed || ran.error().code() == ErrorCode::kAlreadyExists)
                log_.warning(
                    "the writer has failed", {{"link", config_.link}, {"error", ran.error()}}
                );
            // Before the claim, that object may be a late write of this mirror's previous run.
            if (ran.error().code() != ErrorCode::kAlreadyExists || !had_claimed) continue;
            break_with(
                "another mirror has taken over this store, which has one writer at a time; stop "
                "one of the two and restart the other"
            );
            co_return;
        } while (co_await tasks_.sleep(kBackupReopenAfter));
    }

    // Whether `sealane backup renew` has fenced a writer, and not another mirror.
    Task<bool> has_met_closing_manifest() {
        for (const auto& writer : writers_) {
            if (!writer->failure() || writer->failure()->code() != ErrorCode::kAlreadyExists)
                continue;
            const ChainEnd& end = writer->end();
            while (true) {
                const auto there =
                    co_await context_.archive->read_manifest(end.generation, end.next_number);
                if (there) co_return there->is_last;
                const ErrorCode code = there.error().code();
                // The command may have used a new key. Opening the store again reads the key file.
                if (code == ErrorCode::kPermissionDenied) co_return true;
                if (!means_unreachable(code) && code != ErrorCode::kBusy) co_return false;
                context_.note_store(there);
                if (!co_await tasks_.sleep(1s)) co_return false;
            }
        }
        co_return false;
    }

    void note_damage(std::int64_t generation, const Error& error) {
        log_.error(
            "a generation of the backup is damaged, so a new full copy replaces it; run sealane "
            "backup verify",
            {{"link", config_.link}, {"generation", generation}, {"error", error}}
        );
        damage_ = concat(
            "generation ",
            generation,
            " is damaged (",
            error.detail(),
            "), so the link began a new one; `sealane backup verify` shows what is lost"
        );
        damage_found_ = world_.now();
    }

    // A new backup in the place of a volume that is not mounted would fill the wrong disk.
    Task<Status> check_folder() {
        if (!co_await context_.is_folder_empty()) co_return Status{};
        co_return fail(
            ErrorCode::kNotFound,
            "the folder has vanished or was emptied; mount it or put it back. To begin a new "
            "backup instead, stop the mirror and delete " +
                point_file_.path()
        );
    }

    // The mirror would otherwise keep encrypting with a key that only its memory has.
    void check_key_file() {
        if (world_.now() < next_key_check_ || context_.archive->keys().empty()) return;
        next_key_check_ = world_.now() + kKeyFileCheckEvery;
        const auto keys = backup::keys_of_store(config_.store);
        key_problem_ = keys ? "" : keys.error().detail();
        if (keys && std::ranges::count(*keys, context_.archive->keys().front()) == 0)
            key_problem_ = config_.store.key_file + " no longer has the key that the mirror uses";
        lacks_older_key_ =
            keys && std::ranges::any_of(context_.archive->keys(), [&keys](const std::string& key) {
                return std::ranges::count(*keys, key) == 0;
            });
        if (lacks_older_key_ && key_problem_.empty() &&
            writers_.front()->end().began < keys_read_at_)
            key_problem_ = config_.store.key_file +
                           " no longer has an older key (if the current generation began after its "
                           "rotation, restart the mirror)";
    }

    Task<void> check_store() {
        if (world_.now() < next_store_check_) co_return;
        if (config_.store.is_folder()) {
            const Status present = co_await check_folder();
            folder_error_.note(present, world_.now());
        } else {
            const store::BucketRules rules = co_await context_.archive->store().rules();
            harmful_rules_ = store::judge_rules(rules, config_.schedule).problems;
        }
        const Duration soon = config_.store.is_folder() ? kFolderCheckEvery : 5min;
        next_store_check_ =
            world_.now() +
            (config_.store.is_folder() || !harmful_rules_.empty() ? soon : kBucketRulesEvery);
    }

    // Uploads again what the source still has. The pause between two repairs grows, because a store
    // that keeps losing objects must not cause one full copy after another.
    Task<Status> repair() {
        if (world_.now() < damage_found_ + repair_pause_) co_return Status{};
        if (world_.now() - damage_found_ > 2 * kDamageShownFor) repair_pause_ = 0s;
        repair_pause_ =
            std::clamp<Duration>(4 * repair_pause_, config_.schedule.interval, kDamageShownFor);
        const ChainEnd damaged = writers_.back()->end();
        note_damage(damaged.generation, *writers_.back()->damage().error);
        if (damaged.first_point.ms < 0) {
            co_await writers_.back()->stop();
            writers_.pop_back();
        }
        co_return co_await begin_generation(
            damaged.generation + 1, damaged.source_cluster_id, context_.newest_point
        );
    }

    void break_with(std::string cause) {
        if (broken_ != cause)
            log_.error("the backup has stopped", {{"link", config_.link}, {"cause", cause}});
        broken_ = std::move(cause);
    }

    Task<Result<std::vector<backup::Generation>>> read_store(bool had_backup) {
        // The key file is read again, because the operator may have corrected it.
        if (!context_.archive || (broken_ && !is_expiring_)) {
            SEALANE_CO_TRY(
                context_.archive, backup::Archive::open(world_, config_.store, kStoreRetriesFor)
            );
            keys_read_at_ = world_.wall();
        }
        if (had_backup) SEALANE_CO_CHECK(co_await check_folder());
        SEALANE_CO_CHECK(co_await store::probe_conditional_writes(world_, context_.archive->store())
        );
        co_return co_await context_.archive->generations();
    }

    // Whether this mirror may add to what the store holds.
    Task<Status> check_ownership(
        const std::vector<backup::Generation>& all, const std::string& cluster_id
    ) {
        if (all.empty()) co_return Status{};
        const std::optional<Error>& problem = all.back().problem;
        if (problem && problem->code() != ErrorCode::kCorrupt)
            co_return fail(
                problem->code(),
                problem->detail() + "; if it stays unreadable, give the link a new store"
            );
        std::string owner;
        for (const backup::Generation& generation : all)
            if (!generation.source_cluster_id.empty()) owner = generation.source_cluster_id;
        if (owner.empty() || owner == cluster_id) co_return Status{};
        if (config_.is_of_pair() && co_await is_refilled_member()) co_return Status{};
        co_return fail(
            ErrorCode::kInconsistentClusterId,
            concat(
                "the store holds the backup of cluster ",
                owner,
                ", but ",
                config_.cluster,
                " has the id ",
                cluster_id,
                config_.is_of_pair() ? " and no copy of its topics yet; unless the pair refills it,"
                                     : ";",
                " give the link a new store"
            )
        );
    }

    // Whether another member of the pair has replicated a topic of the last point to this cluster.
    // A pair that was lost as a whole has none, so its backup stays as it is.
    Task<bool> is_refilled_member() {
        const auto last = co_await backup::find_point(
            *context_.archive, std::nullopt, backup::LostManifests::kAccept
        );
        const auto stored =
            co_await context_.cluster.send_any(kafka::MirrorLinksRequest{}, world_.now() + 10s);
        if (!last || !stored) co_return false;
        backup::RestorePoint refilled;
        for (const auto& link : stored->links)
            if (link.kind == kafka::kReplicaLink &&
                !link.name.starts_with(kafka::kRestoreLinkPrefix))
                for (const kafka::MirrorLinkTopic& topic : link.topics)
                    refilled.topics[topic.target_topic].id = topic.source_topic_id;
        co_return backup::shares_topic(last->point, refilled);
    }

    Task<Status> open() {
        const NewestPoint remembered = co_await point_file_.read();
        context_.current_as_of = std::max(context_.current_as_of, remembered.current_as_of);
        const auto all = co_await read_store(remembered.time.ms >= 0);
        context_.note_store(all);
        if (!all && (all.error().code() == ErrorCode::kBadConfig ||
                     all.error().code() == ErrorCode::kUnsupported))
            break_with(all.error().detail());
        SEALANE_CO_CHECK(all);
        WallTime last_point;
        for (const backup::Generation& generation : *all)
            last_point = std::max(last_point, generation.last_point);
        context_.current_as_of = std::max(context_.current_as_of, last_point);
        const Status reached = co_await context_.cluster.refresh({}, world_.now() + 10s);
        context_.source_error.note(reached, world_.now());
        SEALANE_CO_CHECK(reached);
        const std::string cluster_id = context_.cluster.metadata().cluster_id();
        if (Status owned = co_await check_ownership(*all, cluster_id); !owned) {
            break_with(owned.error().detail());
            co_return owned;
        }
        context_.last_stored_point =
            std::max({context_.last_stored_point, remembered.time, last_point});
        const bool has_lost_points = last_point < remembered.time;
        if (has_lost_points) {
            damage_ = "the store has lost its newest restore points, which had reached " +
                      backup::point_time_text(remembered.time);
            damage_found_ = world_.now();
            context_.current_as_of = last_point;
        }
        // The newest generation that has points continues, and so does a full copy after it.
        const std::size_t continued = !all->empty() && all->back().has_points() ? 1 : 2;
        const std::size_t first = all->size() - std::min(all->size(), continued);
        context_.newest_point = last_point;
        context_.newest_point_generation = 0;
        for (const backup::Generation& generation : std::span(*all).subspan(first)) {
            // A member that was rebuilt has other logs, so it begins with a full copy.
            const std::string& owner = generation.source_cluster_id;
            if (!owner.empty() && owner != cluster_id) continue;
            SEALANE_CO_CHECK(co_await resume(
                generation, has_lost_points && generation.earlier_point < remembered.time
            ));
        }
        // A generation that has lost all its manifests is not listed, but its number stays taken.
        // Readers take the oldest version of a manifest, so they would not see a second one.
        std::int64_t newest = std::max(
            {all->empty() ? 0 : all->back().number, highest_claimed_, remembered.generation}
        );
        if (!writers_.empty() && writers_.back()->end().generation == newest) co_return Status{};
        for (;; ++newest) {
            const auto is_taken =
                co_await context_.archive->store().is_hidden(backup::manifest_key(newest + 1, 0));
            context_.note_store(is_taken);
            SEALANE_CO_CHECK(is_taken);
            if (!*is_taken) break;
        }
        co_return co_await begin_generation(newest + 1, cluster_id, last_point);
    }

    // A closed or damaged generation is left as it is. Continuing one that has lost its end would
    // hide that loss.
    Task<Status> resume(const backup::Generation& generation, bool has_lost_end) {
        auto end = co_await read_chain_end(*context_.archive, generation);
        if (end) context_.coverage.resume(end->cursors, end->last_point);
        if (generation.is_closed || has_lost_end) co_return Status{};
        if (end) co_return co_await add_writer(*std::move(end));
        const ErrorCode code = end.error().code();
        if (code != ErrorCode::kCorrupt) {
            context_.note_store(end);
            co_return fail(end.error());
        }
        note_damage(generation.number, end.error());
        co_return Status{};
    }

    Task<Status> begin_generation(
        std::int64_t number, std::string cluster_id, WallTime last_point
    ) {
        log_.info("beginning a full copy", {{"link", config_.link}, {"generation", number}});
        ChainEnd end{number};
        end.source_cluster_id = std::move(cluster_id);
        // No point is earlier than this, even if the clock is behind.
        end.began = std::max(world_.wall(), last_point);
        return add_writer(std::move(end));
    }

    Task<Status> add_writer(ChainEnd end) {
        if (tasks_.stopping()) co_return fail(Error::stopped());
        const std::int64_t generation = end.generation;
        const auto on_stored =
            [this, generation](const TopicPartition& id, const Uuid& topic_id, Offset offset) {
                if (generation != writers_.front()->end().generation) return;
                Offset& held = held_.try_emplace({topic_id, id.partition}, kNoOffset).first->second;
                if (std::exchange(held, offset) != offset) hold_.carried(id, topic_id, offset);
            };
        writers_.push_back(std::make_unique<GenerationWriter>(context_, std::move(end), on_stored));
        writers_.back()->require_all_partitions(writers_.size() > 1);
        SEALANE_CO_CHECK(co_await writers_.back()->claim());
        highest_claimed_ = std::max(highest_claimed_, generation);
        writers_.back()->start();
        co_return Status{};
    }

    Task<void> retire_oldest() {
        co_await writers_.front()->stop();
        writers_.pop_front();
        held_.clear();
    }

    Task<Status> rotate() {
        for (const auto& writer : writers_)
            if (writer->failure()) co_return fail(*writer->failure());
        check_key_file();
        co_await check_store();
        if (folder_error_.error) co_return Status{};
        const ChainEnd& newest = writers_.back()->end();
        if (newest.first_point.ms >= 0 && writers_.size() > 1) co_await retire_oldest();
        const GenerationWriter& current = *writers_.front();
        writers_.back()->require_all_partitions(
            writers_.size() > 1 && !current.damage().error &&
            world_.wall().ms - newest.began.ms < to_ms(kFullCopyWaitsFor)
        );
        context_.current_as_of = std::max(context_.current_as_of, current.current_as_of());
        if (const Status noted = co_await point_file_.update(
                {current.end().last_point,
                 current.end().last_point.ms < 0 ? WallTime{} : context_.current_as_of,
                 highest_claimed_}
            );
            !noted)
            log_.warning(
                "cannot record the newest restore point",
                {{"link", config_.link}, {"error", noted.error()}}
            );
        if (writers_.size() > 1 && newest.first_point.ms >= 0) co_return Status{};
        if (writers_.back()->damage().error) co_return co_await repair();
        if (newest.first_point.ms < 0) co_return Status{};
        // The time of a point has passed the checks of the clock.
        const WallTime now = writers_.back()->current_as_of();
        if (now.ms - newest.began.ms < to_ms(config_.schedule.full_every)) co_return Status{};
        co_return co_await begin_generation(newest.generation + 1, newest.source_cluster_id, now);
    }

    // The listing reads the last manifest of each generation, which may have a newer key.
    Task<void> check_oldest_key(std::vector<backup::Generation> all) {
        const WallTime oldest_kept{world_.wall().ms - to_ms(config_.schedule.keep)};
        const backup::Generation* oldest = nullptr;
        for (const backup::Generation& one : all)
            if (one.has_points() && (oldest == nullptr || one.first_point <= oldest_kept))
                oldest = &one;
        if (oldest == nullptr || oldest->number == generation_with_key_) co_return;
        const auto first = co_await context_.archive->read_manifest(oldest->number, 0);
        if (first) generation_with_key_ = oldest->number;
        if (!first && first.error().code() == ErrorCode::kPermissionDenied)
            history_damage_ = first.error();
    }

    Task<void> history_loop() {
        const Duration longest = std::min<Duration>(
            config_.store.is_folder() ? 1h : kBucketRulesEvery, config_.schedule.full_every / 2
        );
        const Duration usual =
            config_.schedule.interval *
            (config_.store.is_folder() ? kFolderHistoryIntervals : kBucketHistoryIntervals);
        for (Duration pause = 1s; co_await tasks_.sleep(pause);) {
            if (writers_.empty()) continue;
            const Instant begun = world_.now();
            is_expiring_ = true;
            const auto all = co_await context_.archive->generations();
            if (all)
                history_damage_ =
                    backup::damage_to_history(*all, world_.wall(), config_.schedule.keep);
            if (all && !history_damage_) co_await check_oldest_key(*all);
            // A bucket has a lifecycle rule, so that the mirror needs no permission to delete.
            Status expired;
            if (config_.store.is_folder())
                expired = all ? co_await expire(*all) : fail(all.error());
            is_expiring_ = false;
            expiry_error_ = expired ? std::nullopt : std::optional(expired.error());
            pause = std::min(longest, std::max(usual, kHistoryRestFactor * (world_.now() - begun)));
        }
    }

    Task<Status> expire(std::vector<backup::Generation> all) {
        const std::size_t at_least = backup::generations_to_keep(all, config_.schedule);
        std::erase_if(damaged_successors_, [&all](const auto& entry) {
            return all.empty() || entry.first < all.front().number;
        });
        // Finding the same damage again can take as long as reading the whole generation.
        const bool rereads = world_.now() >= next_reread_;
        for (backup::Generation& one : all)
            if (!rereads && damaged_successors_.contains(one.number))
                one.problem = damaged_successors_.at(one.number);
        const auto until_stopped = [this](std::int64_t) {
            return tasks_.stopping() ? fail(Error::stopped()) : Status{};
        };
        SEALANE_CO_TRY(
            auto plan,
            co_await backup::plan_expiry(
                *context_.archive, all, config_.schedule.keep, at_least, until_stopped
            )
        );
        if (rereads) {
            damaged_successors_.clear();
            next_reread_ = world_.now() + kDamagedGenerationRereadAfter;
        }
        damaged_successors_.merge(plan.damaged);
        expiry_held_for_ = std::move(plan.held_for);
        for (const std::int64_t number : plan.replaced) {
            damaged_successors_.erase(number);
            SEALANE_CO_TRY(const std::uint64_t bytes, co_await context_.archive->remove(number));
            log_.info(
                "deleted an expired generation",
                {{"link", config_.link}, {"generation", number}, {"bytes", bytes}}
            );
        }
        if (plan.new_oldest) co_return co_await context_.archive->mark_as_oldest(*plan.new_oldest);
        co_return Status{};
    }

    void describe(const GenerationWriter& writer, LinkStatus& status) const {
        status.source_cluster_id = writer.end().source_cluster_id;
        status.queued_bytes = writer.copier().queued_bytes();
        if (const auto names = writer.topics_being_restored(); !names.empty())
            status.warnings.push_back(concat(
                "new points lack the topics of an unfinished restore: ",
                names.front(),
                names.size() > 1 ? concat(" and ", names.size() - 1, " more") : ""
            ));
        Lag lag;
        WallTime as_of = std::max(writer.current_as_of(), context_.current_as_of);
        if (as_of.ms < 0) as_of = writer.end().began;
        lag.ms = std::max<std::int64_t>(0, world_.wall().ms - as_of.ms);
        // Points that cannot be restored do not count.
        for (const LastingError* const lasting : {&folder_error_, &writer.damage()})
            if (lasting->error) lag.ms = std::max(lag.ms, to_ms(world_.now() - lasting->since));
        for (const auto& [id, log] : writer.copier().logs()) {
            PartitionStatus& one = status.partitions.emplace_back();
            const auto stored = writer.end().cursors.find({log.cursor.topic_id, id.partition});
            one.source_topic = one.target_topic = id.topic;
            one.partition = id.partition;
            one.verdict = log.error ? Verdict::kStalled : Verdict::kOk;
            one.trouble = log.error ? log.error->to_string() : "";
            one.position =
                stored == writer.end().cursors.end() ? log.cursor.begin : stored->second.next;
            one.source_end = std::max(log.source_end, one.position);
            one.lag.now = one.lag.last = Lag{one.source_end - one.position, 0, lag.ms};
            lag.records += one.lag.now->records;
        }
        lag.bytes = lag.records *
                    (context_.stored_bytes / std::max<std::int64_t>(1, context_.stored_records));
        status.lag.last = lag;
        if (!context_.source_error.error)
            status.lag = {lag, lag, 0};
        else
            status.lag.age_ms = to_ms(world_.now() - context_.source_error.since);
    }

    [[nodiscard]] std::string standby_note() const {
        const std::set<std::string>& replicas = writers_.front()->replicas();
        if (replicas.empty()) return {};
        return concat(
            "standing by for ",
            *replicas.begin(),
            replicas.size() > 1 ? concat(" and ", replicas.size() - 1, " more") : "",
            ": only the primary's backup has points with replicated topics"
        );
    }

    // `by_age` is the verdict that the age of the newest point gives.
    void judge_points(const GenerationWriter& writer, Verdict by_age, LinkStatus& status) const {
        if (!key_problem_.empty())
            status.add(
                {Verdict::kLagging,
                 key_problem_ +
                     "; no point can be restored without that key, so put it back from your copy"}
            );
        std::string cause;
        if (const auto& damage = writer.damage().error)
            cause = concat(
                "the newest points are incomplete until a new full copy has finished: ",
                damage->detail()
            );
        else if (writer.stored_point() && by_age == Verdict::kOk)
            cause = shortfall_of(*writer.stored_point());
        if (!cause.empty()) status.add({Verdict::kLagging, std::move(cause)});
    }

    // An error that may still pass by itself only explains why the points are late.
    void judge_errors(Verdict by_age, LinkStatus& status) const {
        const auto blame = [&](const LastingError& lasting, const std::string& name, Verdict lost) {
            if (!lasting.error) return;
            const ErrorCode code = lasting.error->code();
            const bool may_pass =
                means_unreachable(code) || code == ErrorCode::kBusy || lost == Verdict::kSourceLost;
            const bool is_new =
                may_pass && world_.now() - lasting.since < process_.config.stalled_after;
            const Verdict if_lasting = means_unreachable(code) ? lost : Verdict::kStalled;
            if (!is_new || by_age != Verdict::kOk)
                status.add({is_new ? by_age : if_lasting, name + ": " + lasting.error->to_string()}
                );
        };
        const std::string store = "store " + config_.store.url;
        blame(folder_error_, store, Verdict::kTargetLost);
        blame(context_.store_error, store, Verdict::kTargetLost);
        if (!writers_.empty()) blame(writers_.front()->audit_error(), store, Verdict::kTargetLost);
        blame(context_.source_error, "source " + config_.cluster, Verdict::kSourceLost);
    }

    void judge(LinkStatus& status) const {
        status.verdict = Verdict::kOk;
        if (broken_) return status.add({Verdict::kBroken, *broken_});
        const Duration usual = 2 * config_.schedule.interval + process_.config.lagging_age;
        const bool has_point = !writers_.empty() && writers_.front()->current_as_of().ms >= 0;
        const std::chrono::milliseconds age(status.lag.last ? status.lag.last->ms : 0);
        const std::string obstacle = writers_.empty() ? "" : writers_.front()->obstacle();
        // A clock that is behind makes every point look fresh.
        const bool is_late = has_point ? age > usual || (age == 0ms && !obstacle.empty())
                                       : age > usual + process_.config.stalled_after;
        const Verdict in_time = has_point ? Verdict::kOk : Verdict::kStarting;
        const Verdict by_age = is_late ? Verdict::kLagging : in_time;
        judge_errors(by_age, status);
        if (!has_point)
            return status.add(
                {by_age, "there is no restore point yet" + (obstacle.empty() ? "" : ": " + obstacle)
                }
            );
        judge_points(*writers_.front(), by_age, status);
        if (is_late) status.add({Verdict::kLagging, obstacle});
        if (status.verdict == Verdict::kOk) status.add({Verdict::kOk, standby_note()});
    }

    HalfContext process_;
    BackupConfig config_;
    runtime::World& world_;
    runtime::Log log_;
    BackupContext context_;
    SourceHold hold_;
    runtime::TaskGroup tasks_;
    Instant started_;
    PointFile point_file_;
    std::deque<std::unique_ptr<GenerationWriter>> writers_;  // the oldest first
    std::map<std::pair<Uuid, PartitionId>, Offset> held_;
    std::optional<std::string> broken_;
    std::optional<Error> expiry_error_;
    std::map<std::int64_t, Error> damaged_successors_;  // as in ExpiryPlan
    std::string expiry_held_for_;
    Instant next_reread_;
    std::optional<Error> history_damage_;
    Instant next_key_check_;
    std::string key_problem_;
    WallTime keys_read_at_;  // objects from before then may need any key of the file
    bool lacks_older_key_ = false;
    std::int64_t generation_with_key_ = -1;  // its first manifest has been decrypted
    bool is_expiring_ = false;
    std::int64_t highest_claimed_ = 0;  // generation
    Instant next_store_check_;
    LastingError folder_error_;
    std::vector<std::string> harmful_rules_;
    Duration repair_pause_{};
    std::string damage_;  // a warning
    Instant damage_found_;
};

BackupLink::BackupLink(HalfContext process, BackupConfig config, GapLedger& ledger)
    : impl_(std::make_unique<Impl>(std::move(process), std::move(config), ledger)) {}
BackupLink::~BackupLink() = default;

void BackupLink::start() {
    impl_->start();
}
Task<void> BackupLink::stop() {
    return impl_->stop();
}
const BackupConfig& BackupLink::config() const {
    return impl_->config();
}
LinkStatus BackupLink::status() const {
    return impl_->status();
}

}  // namespace sealane::mirror
