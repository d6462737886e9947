#include "topology/model/parse_contents.hpp"

#include "common/config/name_scope.hpp"
#include "topology/model/quota_value.hpp"
#include "topology/model/text_codec.hpp"

#include <algorithm>
#include <array>
#include <functional>
#include <limits>

namespace sealane::topology {
namespace {

using config::Node;
using config::ObjectReader;

constexpr std::size_t kTopicNameMax = 249;
constexpr std::int64_t kPartitionsMax = 10'000;  // that Kafka makes at once

bool is_topic_name(std::string_view name) {
    return !name.empty() && name.size() <= kTopicNameMax && name != "." && name != ".." &&
           name.find_first_not_of(
               "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-"
           ) == std::string_view::npos;
}

// A mapping of names to plain values, each given to `take`, which says what is wrong with it.
void read_values(
    ObjectReader& r,
    std::string_view key,
    const std::function<Status(const std::string& name, const std::string& value)>& take
) {
    r.object(key, [&](ObjectReader& inner) {
        inner.rest([&](const config::NodeEntry& entry, const std::string& path) {
            const Status taken = entry.value.kind == Node::Kind::kScalar
                                     ? take(entry.key, entry.value.scalar)
                                     : fail(ErrorCode::kBadConfig, "a setting has one plain value");
            if (!taken) inner.problems().add(entry.value.mark, path, taken.error().detail());
        });
    });
}

void check_topic(
    ObjectReader& r, const WantedTopic& topic, const std::vector<WantedTopic>& others
) {
    const std::string& name = topic.name.value;
    if (r.peek("name") == nullptr) return;
    if (!is_topic_name(name))
        r.wrong(
            "name", "'" + name + "' is not a valid topic name", "use letters, digits, '.', '_', '-'"
        );
    if (name.starts_with("__") && config::is_reserved_topic(name))
        r.wrong("name", "the brokers create '" + name + "' themselves", "leave it out");
    const auto is_it = [&name](const WantedTopic& other) { return other.name == name; };
    if (std::ranges::any_of(others, is_it))
        r.wrong("name", "topic '" + name + "' is listed twice", "merge the two entries");
}

void read_entity(ObjectReader& r, WantedQuota& quota) {
    constexpr std::array kParts{
        std::pair{"user", "user"}, std::pair{"client_id", "client-id"}, std::pair{"host", "ip"}
    };
    for (const auto& [key, type] : kParts) {
        std::string name;
        if (!r.optional(key, name, config::not_empty())) continue;
        quota.entity[type] = name == "*" ? std::nullopt : std::optional(name);
    }
    if (quota.entity.empty())
        r.wrong(
            "limits",
            "whose limits?",
            "name a user, a client_id or a host; * is the default for all others"
        );
}

}  // namespace

std::vector<WantedTopic> read_topics(ObjectReader& cluster) {
    std::vector<WantedTopic> topics;
    cluster.each("topics", [&](ObjectReader& r) {
        WantedTopic topic;
        r.required("name", topic.name);
        r.optional("partitions", topic.partitions, config::range(1, kPartitionsMax));
        r.optional(
            "replication_factor",
            topic.replication_factor,
            config::range(1, std::numeric_limits<std::int16_t>::max())
        );
        read_values(r, "config", [&](const std::string& name, const std::string& value) {
            topic.config[name] = value;
            return Status();
        });
        check_topic(r, topic, topics);
        topics.push_back(std::move(topic));
    });
    return topics;
}

std::vector<WantedQuota> read_quotas(ObjectReader& cluster) {
    std::vector<WantedQuota> quotas;
    cluster.each("quotas", [&](ObjectReader& r) {
        WantedQuota quota;
        read_entity(r, quota);
        if (r.peek("limits") == nullptr) r.wrong("limits", "no limit is named");
        read_values(r, "limits", [&](const std::string& name, const std::string& value) -> Status {
            SEALANE_TRY(quota.limits[name], parse_quota_value(value));
            return {};
        });
        const auto is_it = [&quota](const WantedQuota& other) {
            return other.entity == quota.entity;
        };
        if (std::ranges::any_of(quotas, is_it))
            r.wrong("limits", "the same clients are listed twice", "merge the two entries");
        quotas.push_back(std::move(quota));
    });
    return quotas;
}

}  // namespace sealane::topology
