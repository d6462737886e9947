// TopicKeeper: following, and what it means for the copies. Binding is in topic_binding.cpp, making
// target topics fit in topic_fitting.cpp.

#include "mirror/target/topic_keeper.hpp"

#include "common/config/name_scope.hpp"
#include "mirror/link/changed_names.hpp"
#include "mirror/target/kafka/foreign_target.hpp"
#include "mirror/target/partition_spread.hpp"

#include <algorithm>
#include <utility>

namespace sealane::mirror {

using runtime::Task;

namespace {

constexpr int kLookEvery = 5;     // rounds of topics
constexpr int kCompareEvery = 3;  // looks: settings are the larger part of it
constexpr Duration kReportStaysCurrent = 250ms;
constexpr Duration kJoinRetriesWithin = 3s;

std::string other_id_text(Uuid at_source, Uuid replicated) {
    return "the source's topic id is " + at_source.to_string() + ", this link replicates " +
           replicated.to_string();
}

// Whether the target is the topic's primary, so that the link does not replicate it.
bool is_left_out(const LinkBoard& board, const Topics::Topic& topic) {
    return board.direction.held_back.contains(topic.name) || board.moved.contains(topic.name);
}

}  // namespace

TopicKeeper::TopicKeeper(LinkBoard& board)
    : board_(board),
      log_(board.world().log("mirror.topics")),
      admin_(board.context.cluster),
      filter_(board.context.half.topics_include, board.context.half.topics_exclude),
      naming_(board.context.half.naming()),
      links_(board.context.config) {}

void TopicKeeper::keep_to_first_topics(Topics& topics) {
    if (!first_topics_) {
        first_topics_.emplace();
        for (const Topics::Topic& topic : topics.topics)
            first_topics_->emplace(topic.name, topic.partition_count);
    }
    std::erase_if(topics.topics, [this](const Topics::Topic& topic) {
        return !first_topics_->contains(topic.name);
    });
    for (Topics::Topic& topic : topics.topics)
        topic.partition_count = std::min(topic.partition_count, first_topics_->at(topic.name));
}

void TopicKeeper::on_topics(Topics topics) {
    const std::size_t told = topics.topics.size();
    std::erase_if(topics.topics, [this](const auto& topic) { return !filter_.takes(topic.name); });
    topics.has_others = topics.has_others || topics.topics.size() < told;
    if (!board_.context.half.discovers_topics) keep_to_first_topics(topics);
    note_renewed_partitions(topics);
    told_at_ = board_.world().now();
    if (!std::exchange(awaits_report_, false) && told_ == topics) return;
    if (told_ != topics) is_round_outdated_ = true;
    told_ = std::move(topics);
    fresh_ = true;
    report_is_new_ = true;
    board_.tell();
}

bool TopicKeeper::has_work() const {
    return fresh_ || unfinished_ || board_.target_changed ||
           (told_ && board_.world().now() >= next_look_);
}

bool TopicKeeper::has_unstarted_topics() const {
    const bool is_paused = board_.link_state == kafka::kLinkPaused;
    if (!told_ || (!is_paused && (is_settled() || !board_.running()))) return false;
    return std::ranges::any_of(told_->topics, [this, is_paused](const Topics::Topic& topic) {
        if (is_left_out(board_, topic)) return false;
        // A pause leaves no topic `ready`, and the direction of a new one undecided.
        if (is_paused) return !topic.is_copy && board_.copies_of(topic.name).empty();
        const auto known = board_.topics.find(topic.name);
        return known == board_.topics.end() || (!known->second.ready && !known->second.cause);
    });
}

bool TopicKeeper::has_recreated() const {
    return std::ranges::any_of(board_.topics, [](const auto& entry) {
        const auto& cause = entry.second.cause;
        return cause && cause->cause == Cause::kTopicRecreated;
    });
}

std::map<std::string, TopicStatus> TopicKeeper::unapplied_changes() const {
    const bool waits =
        board_.link_state == kafka::kLinkPaused ||
        (board_.link_state == kafka::kLinkRunning && (board_.stream == nullptr || awaits_report_));
    if (!told_ || !waits || board_.context.half.kind != LinkKind::kReplica) return {};
    // The pins may be outdated, but a mirror that has restarted has no copies.
    std::map<std::string_view, Uuid> replicated;
    for (const auto& [key, copy] : board_.copies)
        replicated.emplace(key.first, copy.origin.topic_id);
    for (const kafka::MirrorLinkTopic& pin : board_.registered.topics)
        replicated.emplace(pin.source_topic, pin.source_topic_id);
    std::map<std::string, TopicStatus> changes;
    for (const Topics::Topic& topic : told_->topics) {
        const auto known = board_.topics.find(topic.name);
        const bool is_stopped = known != board_.topics.end() && known->second.cause &&
                                known->second.cause->cause != Cause::kTopicDeleted;
        if (is_stopped || topic.is_copy || is_left_out(board_, topic)) continue;
        TopicStatus change{topic.name, target_of(topic.name), {}, {}};
        const auto id = replicated.find(topic.name);
        const auto copies = std::ranges::distance(board_.copies_of(topic.name));
        if (id == replicated.end()) {
            change.trouble = "not replicated yet";
        } else if (id->second != topic.id && !id->second.is_zero() && !topic.id.is_zero()) {
            change.cause = {Cause::kTopicRecreated, other_id_text(topic.id, id->second)};
        } else if (copies > 0 && copies < topic.partition_count) {
            change.trouble = "its new partitions are not replicated yet";
        } else {
            continue;
        }
        changes.emplace(topic.name, std::move(change));
    }
    return changes;
}

std::string TopicKeeper::nothing_fits() const {
    if (!told_ || !told_->topics.empty() || !told_->has_others) return {};
    std::string patterns;
    for (const std::string& pattern : board_.context.half.topics_include)
        patterns += (patterns.empty() ? "" : ", ") + pattern;
    return "no topic of the source fits the topics of both halves (here: " + patterns +
           "); patterns know * and ?, they are no regular expressions unless they begin with "
           "regex:";
}

std::string TopicKeeper::target_of(const std::string& source) const {
    return naming_.target_of(source);
}

Task<void> TopicKeeper::follow() {
    const bool report_is_new = std::exchange(report_is_new_, false);
    is_awaited_ = false;
    if (!told_ || !board_.running()) co_return;
    if (board_.foreign != nullptr && board_.foreign->may_be_renewed()) co_return;
    is_round_outdated_ = false;
    following_ = true;
    co_await follow_once(report_is_new);
    following_ = false;
    board_.tell();
}

// A hub has a topic for each link, so listing all topics for each link would be quadratic.
Task<Status> TopicKeeper::list_targets(const Topics& told, bool is_routine) {
    client::ClusterClient& target = board_.context.cluster;
    const Instant deadline = board_.world().now() + kPatience;
    if (!is_routine || board_.foreign != nullptr || board_.context.half.kind == LinkKind::kReplica)
        return target.refresh_all(deadline);
    std::set<std::string> names{kafka::positions_topic_of(board_.context.half.link)};
    for (const Topics::Topic& topic : told.topics) names.insert(target_of(topic.name));
    for (const auto& [name, topic] : board_.topics) names.insert(topic.target);
    for (const kafka::MirrorLinkTopic& pin : board_.registered.topics)
        names.insert(pin.target_topic);
    return target.refresh(std::move(names), deadline);
}

Task<void> TopicKeeper::follow_once(bool report_is_new) {
    const bool awaits_fix = std::ranges::any_of(board_.topics, [](const auto& entry) {
        return !entry.second.unapplied.empty();
    });
    const bool compare = fresh_ || unfinished_ || awaits_fix || looks_++ % kCompareEvery == 0;
    const bool is_routine = !fresh_ && !unfinished_ && !board_.target_changed;
    if (!is_routine) shared_until_ = {};
    followed_at_ = board_.world().now();
    fresh_ = false;
    unfinished_ = false;
    board_.target_changed = false;
    next_look_ = board_.world().now() + board_.context.config.topic_interval * kLookEvery;
    Topics told = *told_;
    Status listed = co_await list_targets(told, is_routine);
    if (listed) listed = co_await find_moved_topics();
    if (!listed) unfinished_ = true;
    if (!listed) co_return;
    co_await follow_deletions(told);
    co_await forget_gone(told);
    hold_back(told);
    forget_misnamed(told);
    forget_released(told);
    note_gone(told);
    note_remade();
    refuse_names(told);
    const auto begun = co_await learn_beginning(told);
    if (begun && !*begun) {
        unfinished_ = true;
        co_return;
    }
    postpone_creation(told, report_is_new);
    Status bound{};
    if (!begun) bound = fail(begun.error());
    if (bound) bound = co_await bind(told);
    if (bound) co_await follow_recreations(told);
    if (bound && co_await release_gone()) bound = co_await bind(told);
    trouble_ = bound || bound.error().is_stopped() ? "" : bound.error().to_string();
    if (!bound) {
        unfinished_ = true;
        if (!bound.error().is_stopped())
            log_.warning(
                "topics cannot be bound",
                {{"link", board_.context.half.link}, {"error", bound.error()}}
            );
        co_return;
    }
    find_direction(*told_);  // with the topics that were just pinned
    co_await report_standby();
    co_await fit_targets(told, compare);
    for (const Topics::Topic& topic : told.topics)
        if (const auto carried = board_.topics.find(topic.name); carried != board_.topics.end())
            carried->second.source_partitions = topic.partition_count;
    for (auto& [key, carried] : board_.copies) carried.copy.try_again(board_.world().now());
    board_.look_at_all();
}

// Topics and partitions that were there and are not any more, or are other ones.
void TopicKeeper::note_gone(const Topics& told) {
    std::map<std::string_view, Uuid> ids;
    for (const Topics::Topic& topic : told.topics) ids.emplace(topic.name, topic.id);
    for (auto& [name, carried] : board_.topics) {
        const auto now = ids.find(name);
        if (now == ids.end()) {
            stop_topic(
                carried,
                Cause::kTopicDeleted,
                "the source has no topic of this name now, or its ACLs hide it from the mirror" +
                    (board_.context.half.kind == LinkKind::kAggregate
                         ? ""
                         : "; if it was deleted, to delete the copy too: sealane topic delete " +
                               carried.target + " --cluster=" + board_.context.half.cluster)
            );
        } else if (now->second != carried.id) {
            stop_topic(carried, Cause::kTopicRecreated, other_id_text(now->second, carried.id));
        } else if (carried.cause && carried.cause->cause == Cause::kTopicDeleted) {
            carried.cause.reset();  // a listing without it was a passing one
            for (auto& [key, copy] : board_.copies_of(name)) copy.copy.forgive();
        }
    }
}

void TopicKeeper::note_remade() {
    const client::MetadataCache& metadata = board_.context.cluster.metadata();
    for (auto& [name, carried] : board_.topics) {
        if (!carried.ready) continue;
        const client::TopicInfo* there = metadata.topic(carried.target);
        const bool same = there != nullptr && there->id == carried.target_id;
        if (same) {
            carried.missing_since.reset();
            continue;
        }
        if (there == nullptr && !is_still_wanted(carried)) {
            unfinished_ = true;
            continue;
        }
        log_.warning(
            there == nullptr ? "the target topic is gone" : "the target topic was recreated",
            {{"link", board_.context.half.link}, {"topic", carried.target}}
        );
        carried.ready = false;
        carried.has_local_producers = false;
        for (auto& [key, copy] : board_.copies_of(name)) {
            // What stopped the old copy is found again if it also applies to the new one.
            if (!carried.cause) copy.copy.forgive();
            copy.copy.restart();
        }
    }
}

void TopicKeeper::postpone_creation(Topics& told, bool report_is_new) {
    creatable_.clear();
    second_try_ = report_is_new && std::exchange(too_slow_, false);
    std::set<std::string> postponed;
    for (const Topics::Topic& topic : told.topics) {
        const bool in_doubt = is_in_doubt(topic);
        if (board_.context.cluster.metadata().topic(target_of(topic.name)) != nullptr) continue;
        // Producers wait for a switchover, and the source has just fenced these topics.
        const bool is_fenced = board_.registered.switching_over &&
                               board_.fenced_epoch == board_.registered.authority_epoch &&
                               board_.fenced_topics.contains(topic.name);
        const bool is_current = !in_doubt && (report_is_new || is_fenced);
        (is_current ? creatable_ : postponed).insert(topic.name);
    }
    std::erase_if(told.topics, [&](const auto& topic) { return postponed.contains(topic.name); });
    awaits_report_ = !postponed.empty();
}

bool TopicKeeper::may_create(const Topics::Topic& topic) {
    if (!creatable_.contains(topic.name)) return false;
    const bool is_old = board_.world().now() - told_at_ > kReportStaysCurrent;
    if (is_old && !second_try_ && !board_.registered.switching_over) {
        too_slow_ = awaits_report_ = true;
        return false;
    }
    if (!report_is_new_) return true;
    const auto now = std::ranges::find(told_->topics, topic.name, &Topics::Topic::name);
    return now != told_->topics.end() && now->id == topic.id;
}

bool TopicKeeper::is_in_doubt(const Topics::Topic& topic) {
    const auto carried = board_.topics.find(topic.name);
    if (carried != board_.topics.end() && (carried->second.ready || carried->second.missing_since))
        return carried->second.ready && carried->second.missing_since.has_value();
    const auto is_it = [&topic](const kafka::MirrorLinkTopic& pinned) {
        return pinned.source_topic == topic.name && pinned.source_topic_id == topic.id;
    };
    const bool is_missing =
        board_.context.cluster.metadata().topic(target_of(topic.name)) == nullptr &&
        std::ranges::any_of(board_.registered.topics, is_it);
    if (!is_missing) {
        unseen_copies_.erase(topic.name);
        return false;
    }
    const Instant since =
        unseen_copies_.try_emplace(topic.name, board_.world().now()).first->second;
    if (told_at_ >= since + board_.context.config.topic_interval / 2) return false;
    unfinished_ = true;
    return true;
}

bool TopicKeeper::is_still_wanted(CarriedTopic& topic) const {
    if (!topic.missing_since) topic.missing_since = board_.world().now();
    // What the source tells was listed a moment before.
    return told_at_ >= *topic.missing_since + board_.context.config.topic_interval / 2;
}

void TopicKeeper::add_copies(const Topics::Topic& topic) {
    CarriedTopic& carried = board_.topics[topic.name];
    if (carried.cause) return;
    if (!forget_lost_partitions(topic)) {
        unfinished_ = true;
        return;
    }
    // A recreated topic may have fewer partitions than its predecessor.
    for (std::int32_t i = carried.partition_count - 1; i >= topic.partition_count; --i) {
        const auto old = board_.copies.find({topic.name, PartitionId(i)});
        if (old == board_.copies.end() || old->second.origin.topic_id == topic.id) continue;
        if (forget_copy(old)) continue;
        unfinished_ = true;
        return;
    }
    for (std::int32_t i = 0; i < topic.partition_count; ++i) {
        const std::pair key{topic.name, PartitionId(i)};
        const auto known = board_.copies.find(key);
        if (known != board_.copies.end() && known->second.origin.topic_id == topic.id) {
            // A source that was rebuilt and refilled has its old topic ids under a new cluster id.
            if (board_.context.half.kind == LinkKind::kReplica &&
                std::exchange(known->second.origin.cluster_id, board_.source_cluster_id) !=
                    board_.source_cluster_id) {
                known->second.copy.forgive();
                known->second.copy.restart();
            }
            if (compacts(topic.configs)) known->second.copy.source_compacts();
            continue;
        }
        if (known != board_.copies.end() && !forget_copy(known)) {
            unfinished_ = true;
            return;
        }
        const RunSplitter::Rules rules = board_.splitter_rules(compacts(topic.configs));
        kafka::MirrorOrigin origin;
        origin.cluster_id = board_.source_cluster_id;
        origin.topic_id = topic.id;
        origin.topic_name = topic.name;
        origin.partition_index = PartitionId(i);
        board_.copies.emplace(
            key,
            CarriedPartition{
                PartitionCopy(rules, board_.context.half.on_gap), origin, carried.target
            }
        );
        if (const PartitionId placed = placed_partition(board_, topic.name, i);
            placed != key.second)
            board_.copies.at(key).spread_to = placed;
        if (board_.context.half.into_kafka) board_.copies.at(key).copy.note_passed_soon();
    }
    if (topic.partition_count < carried.partition_count)
        for (auto& [key, copy] : board_.copies_of(topic.name))
            if (key.second.value >= topic.partition_count)
                copy.copy.stop({Cause::kPartitionGone, "the source has fewer partitions now"});
    // Topics keep their partitions: a listing with fewer of them came from a broker that was
    // behind.
    for (auto& [key, copy] : board_.copies_of(topic.name)) {
        const auto& cause = copy.copy.cause();
        const bool is_back = key.second.value < topic.partition_count;
        if (is_back && cause && cause->cause == Cause::kPartitionGone) copy.copy.forgive();
    }
    carried.partition_count = topic.partition_count;
    carried.ready = true;
    unseen_copies_.erase(topic.name);
}

// Of a topic that was made again at the source. False while appends of the old one are under way:
// their answers would be taken for the new one's.
bool TopicKeeper::forget_copy(LinkBoard::Copies::iterator copy) {
    if (copy->second.copy.parts_in_flight() > 0) return false;
    copy->second.copy.stop({Cause::kTopicRecreated, ""});
    board_.collect_credit(copy->second);
    board_.copies.erase(copy);
    return true;
}

void TopicKeeper::on_made_again(const std::string& source, std::string detail) {
    const auto topic = board_.topics.find(source);
    if (topic == board_.topics.end() || !topic->second.id.is_zero()) return;
    stop_topic(
        topic->second,
        Cause::kTopicRecreated,
        std::move(detail) +
            (board_.context.half.kind == LinkKind::kAggregate
                 ? ""
                 : "; the new topic is replicated once the old copy is deleted at the target")
    );
}

void TopicKeeper::warn(
    const std::string& source, std::string CarriedTopic::* field, std::string text
) {
    const auto carried = board_.topics.find(source);
    if (carried == board_.topics.end() || carried->second.*field == text) return;
    if (!text.empty())
        log_.warning(
            "the target topic differs",
            {{"link", board_.context.half.link}, {"topic", source}, {"detail", text}}
        );
    carried->second.*field = std::move(text);
}

void TopicKeeper::block(const std::string& source, std::string text, std::string_view code) {
    if (const auto carried = board_.topics.find(source); carried != board_.topics.end())
        carried->second.blocker_code = code;
    warn(source, &CarriedTopic::blocker, std::move(text));
}

void TopicKeeper::stop_topic(CarriedTopic& topic, Cause cause, std::string detail) {
    if (topic.cause && topic.cause->cause == cause) return;
    log_.warning(
        "topic stopped",
        {{"link", board_.context.half.link},
         {"topic", topic.source},
         {"cause", name_of(cause)},
         {"detail", detail}}
    );
    topic.cause = StopCause{cause, detail};
    topic.ready = false;
    // Its copy may be deleted as well, a moment later.
    if (cause == Cause::kTopicDeleted)
        next_look_ = board_.world().now() + board_.context.config.topic_interval;
    for (auto& [key, copy] : board_.copies_of(topic.source)) copy.copy.stop(*topic.cause);
}

bool TopicKeeper::has_applied(const Topics::Topic& topic) const {
    const auto found = board_.topics.find(topic.name);
    if (found == board_.topics.end()) return board_.direction.held_back.contains(topic.name);
    const CarriedTopic& copy = found->second;
    // The link's status reports a topic that only an operator can unblock.
    if (copy.cause) return copy.cause->cause == Cause::kTargetRefused;
    return copy.ready && copy.id == topic.id && copy.partition_count >= topic.partition_count &&
           (topic.settings_unknown || (copy.compared && copy.configs == settings_for(topic)));
}

Status TopicKeeper::confirm(const Changes& frame) {
    const ChangedNames changed(frame, kafka::kTopicChanged);
    if (changed.empty()) return {};
    if (!told_) return fail(ErrorCode::kBusy, "the primary has not reported its topics");
    // The pair may be joining because the standby was restored, so its settings are read again.
    const Instant now = board_.world().now();
    if (changed.is_all && std::exchange(joining_until_, now + kJoinRetriesWithin) <= now) {
        if (following_) {
            joining_until_ = now;
            return fail(ErrorCode::kBusy, "an earlier comparison of the topics is running");
        }
        for (auto& [name, topic] : board_.topics) topic.compared = false;
    }
    const auto is_wanted = [&](const std::string& name) {
        return changed.contains(name) && config::makes_synchronous(frame.synchronous, name);
    };
    std::string differing;
    std::set<std::string> unlisted;
    for (const auto& [name, topic] : board_.topics) unlisted.insert(name);
    unlisted.merge(pinned_topics());
    for (const Topics::Topic& topic : told_->topics) {
        unlisted.erase(topic.name);
        if (is_wanted(topic.name) && !has_applied(topic)) differing = topic.name;
    }
    std::erase_if(awaited_deletions_, [&](const auto& one) {
        return !unlisted.contains(one.first);
    });
    for (const std::string& name : unlisted)
        if (is_wanted(name) && !has_applied_deletion(name, !changed.is_all)) differing = name;
    // A round that is running may still apply an older report.
    if (differing.empty() && !(following_ && is_round_outdated_)) {
        // A comparison vouches for one request only.
        if (changed.is_all) joining_until_ = now;
        return {};
    }
    if (!following_) {
        fresh_ = is_awaited_ = true;
        board_.tell();
    }
    return fail(
        ErrorCode::kBusy,
        differing.empty() ? "the topics are being compared"
                          : "topic " + differing + " differs at the standby"
    );
}

}  // namespace sealane::mirror
