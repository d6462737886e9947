#include "mirror/link/progress_tracker.hpp"

#include "mirror/link/lag_gauge.hpp"

#include <algorithm>
#include <set>

namespace sealane::mirror {
namespace {

constexpr std::size_t kMostPendingWatermarks = 16;

// The offsets come from another domain, so their sum must not overflow.
std::int64_t sum_of_offsets(const std::vector<Offset>& offsets) {
    std::int64_t sum = 0;
    for (const Offset one : offsets) add_saturating(sum, one.value);
    return sum;
}

bool has_reached(const TopicAtTarget& target, const Watermark::Topic& mark) {
    return target.source_id == mark.id && target.positions.size() >= mark.ends.size() &&
           std::equal(
               mark.ends.begin(), mark.ends.end(), target.positions.begin(), std::less_equal{}
           );
}

bool has_fallen_below(const TopicAtTarget& target, const kafka::TopicProgress* before) {
    if (before == nullptr || before->hops.empty()) return false;
    return std::ranges::any_of(before->hops.back().ends, [&target](const kafka::StoredEnd& one) {
        const auto index = static_cast<std::size_t>(one.origin.partition_index.value);
        return one.origin.topic_id == target.source_id && index < target.positions.size() &&
               target.positions[index] != kNoOffset && target.positions[index] < one.end;
    });
}

std::set<std::string> take_relay_topics(std::vector<kafka::RouteProgress>& routes) {
    std::set<std::string> names;
    for (const kafka::RouteProgress& route : routes)
        if (route.hops.empty())
            for (const kafka::TopicProgress& topic : route.topics) names.insert(topic.site_topic);
    std::erase_if(routes, [](const auto& route) { return route.hops.empty(); });
    return names;
}

// Each topic of a route has a claim, whose key repeats the route's links.
std::size_t memory_of_routes(const std::vector<kafka::RouteProgress>& routes) {
    std::size_t bytes = memory_of(routes);
    for (const kafka::RouteProgress& route : routes)
        bytes += route.topics.size() * memory_of(route.links());
    return bytes;
}

}  // namespace

void ProgressTracker::forget_watermarks() {
    at_source_.clear();
    pending_.clear();
}

Status ProgressTracker::add(Watermark mark, const kafka::RouteProgress::Hop& hop, WallTime now) {
    SEALANE_CHECK(check_peer_memory("routes", memory_of_routes(mark.upstream), most_bytes_));
    // Topics that have disappeared stay in the progress, which outlives the session.
    if (Status kept = check_peer_memory("earlier routes", memory_of(progress_.routes), most_bytes_);
        !kept) {
        progress_.routes.clear();
        return kept;
    }
    const std::int64_t at_ms = std::min(mark.at_ms, now.ms);
    kafka::RouteProgress own{{}, now.ms, mark.may_lack_topics ? kafka::kNeverComplete : at_ms};
    std::map<std::string, Pending> added;
    const std::set<std::string> relays = take_relay_topics(mark.upstream);
    for (const Watermark::Topic& topic : mark.topics) {
        const std::int64_t until_ms = relays.contains(topic.name) ? kafka::kAlwaysComplete : at_ms;
        own.topics.push_back({topic.name, "", topic.name, {}, until_ms, sum_of_offsets(topic.ends)}
        );
        added.emplace(topic.name, Pending{topic, {}, sizeof(Pending) + memory_of(topic)});
    }
    at_source_ = std::move(mark.upstream);
    at_source_.insert(at_source_.begin(), std::move(own));
    for (kafka::RouteProgress& route : at_source_) {
        route.hops.push_back(hop);
        const std::vector<std::string> links = route.links();
        const std::size_t claim_bytes = sizeof(Claim) + memory_of(links);
        for (kafka::TopicProgress& topic : route.topics) {
            topic.source_topic = topic.target_topic;
            const std::int64_t passed =
                topic.hops.empty() ? topic.written : topic.hops.back().passed;
            const auto found = added.find(topic.source_topic);
            if (found == added.end()) continue;
            found->second.claims[{links, topic.site_topic}] = {topic.until_ms, passed};
            found->second.bytes += claim_bytes + memory_of(topic.site_topic);
        }
    }
    enqueue(std::move(added));
    return {};
}

// Leaving a watermark out only delays the progress, so a full queue is no error.
void ProgressTracker::enqueue(std::map<std::string, Pending> added) {
    std::erase_if(pending_, [&added](const auto& one) { return !added.contains(one.first); });
    std::size_t bytes = 0;
    for (const auto& [name, queue] : pending_)
        for (const Pending& one : queue) bytes += one.bytes;
    for (auto& [name, one] : added) {
        if (one.topic.ends.empty() || bytes + one.bytes > most_bytes_) continue;
        bytes += one.bytes;
        std::deque<Pending>& queue = pending_[name];
        // The oldest ones stay, so that a link that always lags still advances.
        if (queue.size() == kMostPendingWatermarks) queue.pop_back();
        queue.push_back(std::move(one));
    }
}

ProgressTracker::Arrival ProgressTracker::take_reached(
    const std::string& topic, TopicAtTarget target
) {
    Arrival arrival{std::move(target)};
    std::deque<Pending>& queue = pending_[topic];
    const auto newest = std::find_if(queue.rbegin(), queue.rend(), [&arrival](const Pending& one) {
        return has_reached(arrival.target, one.topic);
    });
    if (newest == queue.rend()) return arrival;
    arrival.reached = std::move(*newest);
    queue.erase(queue.begin(), newest.base());
    return arrival;
}

void ProgressTracker::advance(
    const Key& key,
    const Arrival& arrival,
    const kafka::TopicProgress* before,
    kafka::TopicProgress& topic
) {
    const TopicAtTarget& target = arrival.target;
    Claim claim{kafka::kNeverComplete, 0};
    kafka::TopicProgress::Hop hop;
    if (before != nullptr && before->target_topic_id == target.id && !before->hops.empty()) {
        hop = before->hops.back();
        if (!arrival.has_shrunk) claim = {before->until_ms, hop.passed};
    }
    // A rebuilt region lacks what the site had deleted, and another path may still deliver that.
    // The time stops with the first claim, so that a restarted mirror waits for no other path.
    if (topic.hops.empty() && claim.until_ms == kafka::kNeverComplete)
        hop.lost_ms = std::max(hop.lost_ms, target.began_late_ms);
    if (arrival.reached && arrival.reached->claims.contains(key))
        claim = arrival.reached->claims.at(key);
    // The topic accepts producers again, since an unknown time.
    if (claim.until_ms == kafka::kAlwaysComplete && topic.until_ms != kafka::kAlwaysComplete)
        claim.until_ms = kafka::kNeverComplete;
    if (arrival.reached && topic.hops.empty()) hop.ends = target.ends;
    // At the first link, the positions are the site's own offsets.
    if (topic.hops.empty()) claim.passed = std::max(claim.passed, sum_of_offsets(target.positions));
    if (topic.written == 0 && before != nullptr && !arrival.reached)
        topic.written = before->written;
    topic.target_topic = target.name;
    topic.target_topic_id = target.id;
    topic.until_ms = claim.until_ms;
    hop.passed = claim.passed;
    // A mirror that knows of resent records has also read the gaps of all other mirrors.
    if (target.resent > 0 && target.lost < hop.lost) {
        hop.lost = target.lost;
        if (target.began_late_ms < 0) hop.lost_ms = target.lost_ms;
    }
    // A mirror that has taken the link over has a gap ledger of its own.
    hop.lost = std::max(hop.lost, target.lost);
    hop.lost_ms = std::max(hop.lost_ms, target.lost_ms);
    topic.hops.push_back(std::move(hop));
}

void ProgressTracker::update(const std::function<TopicAtTarget(const std::string&)>& look_up) {
    if (at_source_.empty()) return;
    std::map<std::vector<std::string>, std::map<std::string, const kafka::TopicProgress*>> earlier;
    for (const kafka::RouteProgress& route : progress_.routes)
        for (const kafka::TopicProgress& topic : route.topics)
            earlier[route.links()][topic.site_topic] = &topic;
    auto own = earlier[at_source_.front().links()];
    std::map<std::string, Arrival> arrivals;
    const auto arrival_of = [&](const std::string& topic) -> const Arrival& {
        if (arrivals.contains(topic)) return arrivals.at(topic);
        Arrival arrival = take_reached(topic, look_up(topic));
        arrival.has_shrunk = has_fallen_below(arrival.target, own[topic]);
        return arrivals.emplace(topic, std::move(arrival)).first->second;
    };
    std::vector<kafka::RouteProgress> routes = at_source_;
    for (kafka::RouteProgress& route : routes) {
        const std::vector<std::string> links = route.links();
        auto& before = earlier[links];
        for (kafka::TopicProgress& topic : route.topics) {
            advance(
                {links, topic.site_topic},
                arrival_of(topic.source_topic),
                before[topic.site_topic],
                topic
            );
            before.erase(topic.site_topic);
        }
        // A topic that has disappeared may be hidden, or its records may still be on their way.
        for (const auto& [name, topic] : before) {
            const Arrival& arrival = arrival_of(topic->source_topic);
            if (arrival.target.is_pinned &&
                (!arrival.reached || arrival.reached->claims.contains({links, name})))
                route.topics.push_back(*topic);
        }
    }
    progress_.routes = std::move(routes);
}

}  // namespace sealane::mirror
