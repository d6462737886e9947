#include "common/backup/topic_history.hpp"

#include <algorithm>

namespace sealane::backup {

void TopicHistory::add(const Key& key, const Life& life) {
    Life& known = lives_.try_emplace(key, life).first->second;
    known.first = std::min(known.first, life.first);
    if (life.last >= known.last) known = {known.first, life.last, life.offsets};
}

void TopicHistory::add(const SavedTopic& topic, WallTime time) {
    add({topic.name, topic.id}, Life{time, time, offsets_written(topic)});
}

void TopicHistory::note(const RestorePoint& before, const PointChanges& changes, WallTime time) {
    const auto add_old = [&](const std::string& name) {
        if (const auto old = before.topics.find(name); old != before.topics.end())
            add(old->second, before.time);
    };
    if (changes.is_whole) close(before);
    std::ranges::for_each(changes.removed_topics, add_old);
    for (const SavedTopic& topic : changes.topics) {
        add_old(topic.name);
        add(topic, time);
    }
}

void TopicHistory::close(const RestorePoint& last) {
    for (const auto& [name, topic] : last.topics) add(topic, last.time);
}

void TopicHistory::merge(const TopicHistory& other) {
    for (const auto& [key, life] : other.lives_) add(key, life);
}

void TopicHistory::merge(const std::vector<TopicLife>& saved) {
    for (const TopicLife& one : saved)
        add({one.name, one.id}, Life{{one.first_ms}, {one.last_ms}, one.offsets});
}

std::vector<TopicLife> TopicHistory::saved() const {
    std::vector<TopicLife> all;
    for (const auto& [key, life] : lives_)
        all.push_back({key.first, key.second, life.first.ms, life.last.ms, life.offsets});
    return all;
}

FormerTopics TopicHistory::former_topics(const RestorePoint& now) const {
    // For each time at which a topic began: the latest end of the topics that had begun by then.
    std::map<WallTime, WallTime> reach;
    for (const auto& [key, life] : lives_)
        reach[life.first] = std::max(reach[life.first], life.last);
    WallTime latest;
    for (auto& [first, last] : reach) last = latest = std::max(latest, last);
    // For each name, the last points of its topics with records, by their first points.
    std::map<std::string, std::map<WallTime, WallTime>> filled;
    for (const auto& [key, life] : lives_)
        if (life.offsets > 0) filled[key.first][life.first] = life.last;
    FormerTopics former;
    std::map<std::string, FormerTopic> largest;
    for (const auto& [key, life] : lives_) {
        const auto& [name, id] = key;
        const auto current = now.topics.find(name);
        const bool exists = (current != now.topics.end() && current->second.id == id) ||
                            now.replicas.contains(name);
        if (exists || life.offsets == 0) continue;
        FormerTopic one{
            life.last, life.offsets, std::prev(reach.upper_bound(life.last))->second == life.last
        };
        const auto& namesakes = filled[name];
        if (const auto next = namesakes.upper_bound(life.last); next != namesakes.end())
            one.successor_point = next->second;
        if (one.went_with_all_others) former.emplace(name, one);
        FormerTopic& kept = largest[name];
        if (std::pair(one.offsets, one.last_point) > std::pair(kept.offsets, kept.last_point))
            kept = one;
    }
    for (const auto& [name, one] : largest)
        if (!one.went_with_all_others) former.emplace(name, one);
    return former;
}

std::map<std::string, WallTime> TopicHistory::last_seen() const {
    std::map<std::string, WallTime> seen;
    for (const auto& [key, life] : lives_) seen[key.first] = std::max(seen[key.first], life.last);
    return seen;
}

}  // namespace sealane::backup
