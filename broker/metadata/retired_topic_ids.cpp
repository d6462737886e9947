#include "broker/metadata/retired_topic_ids.hpp"

#include "broker/metadata/producer_id_blocks.hpp"
#include "broker/metadata/set_aside_topics.hpp"

#include <algorithm>
#include <charconv>

namespace sealane::broker {
namespace {

// The name of an entry is the id, and its value numbers the deletions.
constexpr std::string_view kRetiredFamily = "retired-topic-id";

// A target of replica links has its own range of producer ids for good. A source has retention
// holds or fences.
bool shares_topics(const Image& image) {
    return lowest_own_producer_id(image) > 0 || !image.extensions("hold").empty() ||
           !image.extensions("fence").empty();
}

std::int64_t deletion_number(const Image::Extensions::value_type& entry) {
    const std::string_view text = entry.second.text();
    std::int64_t number = 0;
    (void)std::from_chars(text.data(), text.data() + text.size(), number);
    return number;
}

// Kafka reserves 0 for "no id" and 1 for the metadata log.
bool is_reserved_topic_id(const Uuid& id) {
    const auto is_zero = [](std::uint8_t byte) { return byte == 0; };
    return std::all_of(id.bytes.begin(), id.bytes.end() - 1, is_zero) && id.bytes.back() <= 1;
}

// A name that is in use keeps its mark, because the same batch may set a new one.
void forget_set_aside_mark(Records& records, const Image& image, std::string_view id) {
    for (const auto& [name, marked] : image.extensions(kSetAsideTopicFamily))
        if (marked.text() == id && image.topic(name) == nullptr)
            records.emplace_back(
                ExtensionRecord{std::string(kSetAsideTopicFamily), name, std::nullopt}
            );
}

}  // namespace

void retire_topic_id(Records& records, const Image& image, const Uuid& topic) {
    if (!shares_topics(image)) return;
    const Image::Extensions& retired = image.extensions(kRetiredFamily);
    const std::string family(kRetiredFamily);
    const auto [oldest, newest] = std::ranges::minmax_element(retired, {}, deletion_number);
    const std::int64_t number = retired.empty() ? 0 : deletion_number(*newest) + 1;
    if (retired.size() >= kMaxRetiredTopicIds) {
        records.emplace_back(ExtensionRecord{family, oldest->first, std::nullopt});
        forget_set_aside_mark(records, image, oldest->first);
    }
    records.emplace_back(
        ExtensionRecord{family, topic.to_string(), BufferSlice::copy_of(std::to_string(number))}
    );
}

bool is_unused_topic_id(const Image& image, const Uuid& id) {
    return !is_reserved_topic_id(id) && image.topic(id) == nullptr &&
           !image.extensions(kRetiredFamily).contains(id.to_string());
}

}  // namespace sealane::broker
