// TopicKeeper: which source topic (by id) fills which target topic. A Sealane target keeps that in
// the link; elsewhere what was carried tells.

#include "common/base/coverage_marks.hpp"
#include "common/base/mutants.hpp"
#include "common/link/cloned_site.hpp"
#include "common/link/link_order.hpp"
#include "mirror/target/kafka/foreign_target.hpp"
#include "mirror/target/mapped_topic.hpp"
#include "mirror/target/site_identity.hpp"
#include "mirror/target/topic_keeper.hpp"

#include <algorithm>

namespace sealane::mirror {

using runtime::Task;

namespace {

constexpr Duration kMappedPatience = 30s;

std::string made_again(const std::string& what_differs, const HalfConfig& half) {
    if (half.kind == LinkKind::kAggregate) return what_differs;  // the status adds its advice
    const std::string rest = "; it is replicated once the old copy is deleted at " + half.cluster +
                             ", or by: sealane link renew";
    return what_differs + rest;
}

// The source topics that need no pin request. A target that was restored from a snapshot can lose
// an aggregate link's pin, and yet keep the link's epoch and the topic, which other links share.
std::set<std::string> settled_pins(const LinkBoard& board) {
    std::set<std::string_view> listed;
    for (const kafka::MirrorLinkTopic& pin : board.registered.topics)
        listed.insert(pin.source_topic);
    std::set<std::string> settled;
    for (const auto& [name, topic] : board.topics) {
        if (!topic.ready) continue;
        const bool is_lost =
            board.context.half.kind == LinkKind::kAggregate && !listed.contains(name);
        if (is_lost) SEALANE_MARK("target-lost-pin");
        if (!is_lost || SEALANE_MUTANT("pin-not-repeated")) settled.insert(name);
    }
    return settled;
}

}  // namespace

bool TopicKeeper::is_bound(const std::string& source) const {
    const std::string target = target_of(source);
    if (!board_.copies_of(source).empty()) return true;
    if (board_.foreign != nullptr) return board_.foreign->carried_id(source, target).has_value();
    return std::ranges::any_of(board_.registered.topics, [&](const kafka::MirrorLinkTopic& pinned) {
        return pinned.source_topic == source && pinned.target_topic == target;
    });
}

// Records that were merged by accident cannot be separated again. The topic that the link already
// replicates keeps the name.
void TopicKeeper::refuse_names(Topics& told) {
    if (board_.context.half.renames.empty()) return;
    misnamed_.clear();
    std::map<std::string, std::vector<std::string>> sources;  // by target
    for (const Topics::Topic& topic : told.topics)
        sources[target_of(topic.name)].push_back(topic.name);
    const auto why_refused = [&](const std::string& source, const std::string& target) {
        if (target != source && !config::is_client_topic_name(target))
            return "its name at the target would be '" + target + "', which is invalid or internal";
        const bool merges = naming_.rule_for(source).has_fixed_target();
        for (const std::string& other : sources.at(target))
            if (other != source && !(merges && naming_.rule_for(other).has_fixed_target()))
                return is_bound(source) ? "" : "topic " + other + " is also renamed to " + target;
        return std::string();
    };
    std::erase_if(told.topics, [&](const Topics::Topic& topic) {
        const std::string target = target_of(topic.name);
        const std::string why = why_refused(topic.name, target);
        if (why.empty()) return false;
        misnamed_.insert(topic.name);
        CarriedTopic& refused = board_.topics[topic.name];
        refused.source = topic.name;
        refused.id = topic.id;
        refused.target = target;
        stop_topic(
            refused, Cause::kTargetRefused, why + "; add a rename rule for it, or exclude it"
        );
        return true;
    });
}

void TopicKeeper::forget_misnamed(const Topics& told) {
    for (const std::string& name : misnamed_)
        if (std::ranges::find(told.topics, name, &Topics::Topic::name) == told.topics.end())
            board_.topics.erase(name);
}

Task<Status> TopicKeeper::bind(const Topics& told) {
    std::vector<Topics::Topic> wanted = told.topics;
    if (board_.is_registered()) co_return co_await pin(std::move(wanted));
    if (!board_.foreign->has_carried()) SEALANE_CO_CHECK(co_await refuse_mapped(wanted));
    SEALANE_CO_CHECK(co_await find_former_links(wanted));
    pin_here(wanted);
    co_return Status{};
}

Task<Status> TopicKeeper::refuse_clones(std::vector<kafka::MirrorLinkTopic>& pins) {
    SEALANE_CO_TRY(const auto cloned, co_await find_cloned_topics(board_, pins));
    for (const auto& [name, other_link] : cloned) {
        const auto pin = std::ranges::find(pins, name, &kafka::MirrorLinkTopic::source_topic);
        CarriedTopic& topic = board_.topics[name];
        topic.source = name;
        topic.id = pin->source_topic_id;
        topic.target = pin->target_topic;
        const Error why = client::cloned_site_error(board_.context.half.link, other_link);
        stop_topic(topic, Cause::kTargetRefused, why.detail());
        pins.erase(pin);
    }
    co_return Status{};
}

Task<Status> TopicKeeper::pin(std::vector<Topics::Topic> wanted) {
    kafka::AlterMirrorLinkRequest request;
    request.link_name = board_.context.half.link;
    request.operation = kafka::kLinkPinTopics;
    const bool is_fenced = board_.registered.switching_over &&
                           board_.fenced_epoch == board_.registered.authority_epoch;
    if (is_fenced) request.authority_epoch = board_.fenced_epoch;
    const std::set<std::string> settled = settled_pins(board_);
    for (const Topics::Topic& topic : wanted) {
        if (settled.contains(topic.name)) continue;
        if (is_fenced && !board_.fenced_topics.contains(topic.name)) continue;
        kafka::MirrorLinkTopic bound;
        bound.source_topic = topic.name;
        bound.source_topic_id = topic.id;
        bound.target_topic = target_of(topic.name);
        request.topics.push_back(std::move(bound));
    }
    SEALANE_CO_CHECK(co_await refuse_clones(request.topics));
    if (request.topics.empty()) co_return Status{};
    const auto answer = co_await client::send_link_request(
        board_.context.cluster, request, board_.world().now() + kPatience
    );
    if (!answer) co_return fail(answer.error());
    if (answer->error_code != ErrorCode::kNone)
        co_return fail(answer->error_code, answer->error_message.value_or(""));
    // A rejoin has written positions that this mirror has not read yet.
    if (board_.foreign != nullptr && answer->link_epoch != board_.link_epoch)
        co_return fail(Error::stopped());
    // Two sites may have pinned a topic at the same time.
    SEALANE_CO_CHECK(co_await refuse_clones(request.topics));
    for (const auto& result : answer->topics) {
        const auto asked = std::ranges::find(
            request.topics, result.source_topic, &kafka::MirrorLinkTopic::source_topic
        );
        if (asked == request.topics.end()) continue;
        CarriedTopic& topic = board_.topics[result.source_topic];
        topic.source = asked->source_topic;
        topic.id = asked->source_topic_id;
        topic.target = asked->target_topic;
        // The target may have been the primary meanwhile.
        if (!board_.context.half.common_pair().empty()) topic.compared = false;
        if (result.error_code == ErrorCode::kNone) {
            if (topic.cause && topic.cause->cause != Cause::kTopicDeleted) topic.cause.reset();
            continue;
        }
        const bool other_id = result.error_code == ErrorCode::kInconsistentTopicId;
        const std::string words =
            result.error_message.value_or(std::string(name_of(result.error_code)));
        stop_topic(
            topic,
            other_id ? Cause::kTopicRecreated : Cause::kTargetRefused,
            other_id ? made_again(words, board_.context.half) : words
        );
    }
    co_return Status{};
}

Task<Result<std::vector<client::TopicInfo>>> TopicKeeper::look_up(std::set<std::string> targets) {
    client::ClusterClient& cluster = board_.context.cluster;
    const Instant deadline = board_.world().now() + kPatience;
    std::vector<client::TopicInfo> there;
    for (const bool again : {false, true}) {
        if (again && !co_await cluster.pause(cluster.options().unknown_topic_grace))
            co_return fail(Error::stopped());
        SEALANE_CO_CHECK(co_await cluster.refresh(targets, deadline));
        for (const std::string& name : std::set<std::string>(targets)) {
            const client::TopicInfo* topic = cluster.metadata().topic(name);
            const ErrorCode why = cluster.metadata().topic_error(name);
            if (topic == nullptr && why != ErrorCode::kUnknownTopicOrPartition)
                co_return fail(why, "topic " + name);
            if (topic == nullptr) continue;
            there.push_back(*topic);
            targets.erase(name);
        }
        if (targets.empty()) break;
    }
    co_return there;
}

// All are looked at before any begins: a link is filled one way or the other.
Task<Status> TopicKeeper::refuse_mapped(std::vector<Topics::Topic> topics) {
    std::set<std::string> targets;
    for (const Topics::Topic& topic : topics) targets.insert(target_of(topic.name));
    SEALANE_CO_TRY(auto existing, co_await look_up(std::move(targets)));
    SEALANE_CO_TRY(
        const auto mapped,
        co_await find_mapped(
            board_.context.cluster, std::move(existing), board_.world().now() + kMappedPatience
        )
    );
    if (!mapped) co_return Status{};
    board_.mapped_cluster_id = board_.target_cluster_id;
    if (board_.stream != nullptr) board_.stream->close();
    co_return fail(ErrorCode::kUnsupported, "links fill " + *mapped + " by the mirror API");
}

void TopicKeeper::pin_here(const std::vector<Topics::Topic>& wanted) {
    for (const Topics::Topic& one : wanted) {
        CarriedTopic& topic = board_.topics[one.name];
        if (topic.ready) continue;
        topic.source = one.name;
        topic.id = one.id;
        topic.target = target_of(one.name);
        // Such a target does not record origins, so nothing else would end the loop.
        if (const auto loop = links_.loop_of(board_.context.half.link, one.name)) {
            stop_topic(
                topic,
                Cause::kTargetRefused,
                loop->to_string() +
                    "; exclude it from one of these links, or give it a prefix at the target"
            );
            continue;
        }
        const auto before = board_.foreign->carried_id(one.name, topic.target);
        if (!before && stop_if_renamed(topic)) continue;
        // Without ids nothing here tells that the old copy is still in the way.
        const bool made_again = topic.cause && topic.cause->cause == Cause::kTopicRecreated;
        if (before && before->is_zero() && made_again) continue;
        if (!before || *before == one.id) {
            if (topic.cause && topic.cause->cause != Cause::kTopicDeleted) topic.cause.reset();
            continue;
        }
        stop_topic(
            topic,
            Cause::kTopicRecreated,
            "the source's topic id is " + one.id.to_string() + ", this link replicated " +
                before->to_string()
        );
    }
}

Task<bool> TopicKeeper::release_gone() {
    std::multimap<std::string, std::string> again;  // source topics by their targets
    std::set<std::string> targets;
    for (const auto& [name, topic] : board_.topics) {
        if (!topic.cause || topic.cause->cause != Cause::kTopicRecreated) continue;
        again.emplace(topic.target, name);
        targets.insert(topic.target);
    }
    if (again.empty()) co_return false;
    const auto there = co_await look_up(std::move(targets));
    if (!there) co_return false;
    for (const client::TopicInfo& copy : *there) again.erase(copy.name);
    std::vector<std::string> gone;
    for (const auto& [target, name] : again) {
        // Without an id the new topic would be taken for the one that was stopped.
        if (board_.topics.at(name).id.is_zero() && !forget_copies(name)) continue;
        if (board_.foreign != nullptr) board_.foreign->forget(target);
        gone.push_back(name);
    }
    if (gone.empty()) co_return false;
    if (board_.is_registered()) {
        const Status unbound = co_await unpin(gone);
        if (!unbound) co_return false;
    }
    // These copies are missing for a known reason, so is_in_doubt() need not wait.
    if (board_.follows_log_start())
        for (const std::string& name : gone) unseen_copies_[name] = Instant{};
    log_.info(
        "replicating recreated topics whose old copies are deleted",
        {{"link", board_.context.half.link}, {"topics", gone.size()}}
    );
    co_return true;
}

bool TopicKeeper::forget_copies(const std::string& source) {
    while (!board_.copies_of(source).empty())
        if (!forget_copy(board_.copies_of(source).begin())) return false;
    return true;
}

Task<void> TopicKeeper::forget_gone(const Topics& told) {
    std::set<std::string_view> at_source;
    for (const Topics::Topic& topic : told.topics) at_source.insert(topic.name);
    std::map<std::string, std::string> known;  // target names by source name
    for (const auto& [name, topic] : board_.topics) known[name] = topic.target;
    // These may have been deleted while no mirror ran.
    if (board_.context.half.kind == LinkKind::kReplica)
        for (const kafka::MirrorLinkTopic& topic : board_.registered.topics)
            known.emplace(topic.source_topic, topic.target_topic);
    std::set<std::string> targets;
    for (const auto& [name, target] : known) {
        const bool here = board_.context.cluster.metadata().topic(target) != nullptr;
        if (!here && !at_source.contains(name)) targets.insert(target);
    }
    if (targets.empty()) co_return;
    const auto there = co_await look_up(targets);
    if (!there) co_return;
    for (const client::TopicInfo& copy : *there) targets.erase(copy.name);
    std::vector<std::string> gone;
    for (const auto& [name, target] : known)
        if (!at_source.contains(name) && targets.contains(target)) gone.push_back(name);
    if (gone.empty()) co_return;
    if (board_.is_registered() && !co_await unpin(gone)) co_return;
    for (const std::string& name : gone) forget_topic(name);
}

void TopicKeeper::forget_topic(const std::string& source) {
    if (!forget_copies(source)) {
        unfinished_ = true;
        return;
    }
    const CarriedTopic topic = board_.topics[source];
    if (board_.foreign != nullptr) board_.foreign->forget(topic.target);
    board_.topics.erase(source);
    log_.info(
        "topic deleted on both sides", {{"link", board_.context.half.link}, {"topic", source}}
    );
}

void TopicKeeper::forget_lost(const std::string& source) {
    log_.warning(
        "the source's new primary never got this topic; its records stay at the target",
        {{"link", board_.context.half.link}, {"topic", source}}
    );
    if (forget_copies(source)) board_.topics.erase(source);
}

Task<Status> TopicKeeper::unpin(std::vector<std::string> topics) {
    kafka::AlterMirrorLinkRequest request;
    request.link_name = board_.context.half.link;
    request.operation = kafka::kLinkUnpinTopics;
    for (std::string& name : topics) request.topics.emplace_back().source_topic = std::move(name);
    const auto answer = co_await client::send_link_request(
        board_.context.cluster, std::move(request), board_.world().now() + kPatience
    );
    if (!answer) co_return fail(answer.error());
    if (answer->error_code != ErrorCode::kNone)
        co_return fail(answer->error_code, answer->error_message.value_or(""));
    // Our own doing: nothing else has to be looked at again for it.
    board_.link_state = answer->link_state;
    board_.link_epoch = answer->link_epoch;
    co_return Status{};
}

}  // namespace sealane::mirror
