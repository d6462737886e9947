#include "broker/log/directory/upkeep.hpp"

#include "broker/log/segment/segment_name.hpp"
#include "common/base/text.hpp"

#include <algorithm>
#include <ranges>

namespace sealane::broker {

using runtime::Task;

namespace {
constexpr std::string_view kUpkeepFile = "/upkeep";
constexpr std::uint64_t kMaxUpkeepFile = 16U << 20U;
constexpr std::int64_t kMaxUpkeepAgeMs = 3650LL * 24 * 3'600'000;
}  // namespace

std::string_view name_of_task(UpkeepTask task) {
    constexpr std::array<std::string_view, kUpkeepTasks.size()> kNames{
        "scrub", "compaction", "retention"
    };
    return kNames.at(std::to_underlying(task));
}

void Upkeep::load_line(const std::vector<std::string_view>& words) {
    if (words.size() < 2) return;
    const auto partition = parse_partition_directory(words[1]);
    if (words[0] == "after") scrub_.after = partition;
    const auto number = parse_decimal(words.back());
    if (!number) return;
    const Instant then =
        world_.now() +
        std::chrono::milliseconds(-std::clamp<std::int64_t>(*number, 0, kMaxUpkeepAgeMs));
    if (words[0] == "began") scrub_.began = then;
    for (const UpkeepTask task : kUpkeepTasks)
        if (words[0] == "age" && words[1] == name_of_task(task))
            completed_.at(std::to_underlying(task)) = then;
    if (words[0] == "range" && partition && words.size() == 4)
        scrub_.unfinished[*partition] = {
            Offset(parse_decimal(words[2]).value_or(0)), Offset(*number)
        };
}

Task<void> Upkeep::load() {
    const auto file = co_await runtime::read_file(
        world_.files(), concat(directory_, kUpkeepFile), kMaxUpkeepFile
    );
    if (!file) co_return;
    for (const auto line : std::views::split(file->text(), '\n')) {
        std::vector<std::string_view> words;
        for (const auto word : std::views::split(line, ' '))
            words.emplace_back(word.begin(), word.end());
        load_line(words);
    }
}

Task<Status> Upkeep::save() {
    std::string text;
    for (const UpkeepTask task : kUpkeepTasks)
        text += concat("age ", name_of_task(task), " ", to_ms(age(task)), "\n");
    if (scrub_.began) text += concat("began ", to_ms(world_.now() - *scrub_.began), "\n");
    if (scrub_.after) text += concat("after ", scrub_.after->to_string(), "\n");
    for (const auto& [id, range] : scrub_.unfinished)
        text += concat("range ", id.to_string(), " ", range.next.value, " ", range.end.value, "\n");
    return runtime::write_file_atomically(
        world_.files(), concat(directory_, kUpkeepFile), BufferSlice::copy_of(text)
    );
}

}  // namespace sealane::broker
