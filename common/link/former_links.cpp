#include "common/link/former_links.hpp"

#include "common/link/link_topic_names.hpp"
#include "common/link/many_partitions.hpp"

#include <charconv>

namespace sealane::client {
namespace {

// The inverse of positions_topic_of(). Other topics have no link.
std::optional<std::string> link_of_positions_topic(std::string_view topic) {
    if (!is_link_topic(topic)) return std::nullopt;
    std::string link;
    for (std::size_t i = kafka::positions_topic_of("").size(); i < topic.size(); ++i) {
        auto byte = static_cast<unsigned char>(topic[i]);
        if (byte == '_' && i + 2 < topic.size()) {
            if (std::from_chars(topic.data() + i + 1, topic.data() + i + 3, byte, 16).ec !=
                std::errc{})
                return std::nullopt;
            i += 2;
        }
        link += static_cast<char>(byte);
    }
    return kafka::positions_topic_of(link) == topic ? std::optional(link) : std::nullopt;
}

}  // namespace

runtime::Task<Result<std::vector<FormerPosition>>> read_former_positions(
    ClusterClient& target, std::set<std::string> current_links, Duration timeout
) {
    std::vector<std::string> links;
    for (const std::string& topic : target.metadata().topic_names())
        if (auto link = link_of_positions_topic(topic); link && !current_links.contains(*link))
            links.push_back(*std::move(link));
    std::vector<FormerPosition> found;
    const auto read_one = [&](std::size_t i) -> runtime::Task<Status> {
        LinkPositionsReader reader(target, links[i]);
        const Status read = co_await reader.read(target.world().now() + timeout);
        if (!read && read.error().code() != ErrorCode::kTopicAuthorizationFailed)
            co_return fail(read.error().in("the positions of link " + links[i]));
        for (const auto& [origin, position] : reader.positions().positions) {
            const TopicInfo* const copy = target.metadata().topic(position.target_topic);
            if (copy != nullptr && copy->id == position.target_topic_id)
                found.push_back({links[i], origin, position});
        }
        co_return Status{};
    };
    SEALANE_CO_CHECK(
        co_await for_each_index(target.world(), links.size(), kLongReadsAtOnce, read_one)
    );
    co_return found;
}

}  // namespace sealane::client
