#include "mirror/target/key_translation.hpp"

#include "common/base/text.hpp"
#include "common/client/topic_settings.hpp"
#include "common/link/copy_notes.hpp"
#include "common/link/link_advice.hpp"
#include "mirror/target/target_leaders.hpp"

namespace sealane::mirror {

using runtime::Task;

namespace {

Task<Result<bool>> has_replicated(
    LinkBoard& board, const Topics::Topic& source, const client::TopicInfo& target
) {
    std::set<TopicPartition> asked;
    for (const client::PartitionInfo& partition : target.partitions)
        asked.insert({target.name, partition.id});
    const TargetPositions found =
        co_await ask_target_positions(board, asked, board.world().now() + kPatience);
    for (const auto& [partition, log] : found.partitions)
        for (const auto& one : log.origins)
            if (one.origin.topic_name == source.name && one.next_source_offset > Offset(0) &&
                (one.origin.cluster_id == board.source_cluster_id ||
                 one.origin.topic_id == source.id))
                co_return true;
    if (found.partitions.size() < asked.size())
        co_return fail(ErrorCode::kBusy, "the link's positions are not known yet");
    co_return false;
}

}  // namespace

Task<Result<bool>> may_compact(client::ClusterClient& cluster, std::string topic) {
    const std::string key = "cleanup.policy";
    SEALANE_CO_TRY(
        auto settings,
        co_await client::read_topic_settings(
            cluster, {topic}, {key}, cluster.world().now() + kPatience
        )
    );
    co_return settings[topic][key].value != "delete";
}

std::string changed_keys_text(const std::string& topic) {
    return concat(
        ", so values and tombstones would not replace the right records in the compacted topic ",
        topic,
        ". Undo that change, or ",
        client::kSecondCopyAdvice
    );
}

Task<Result<std::string>> check_key_translation(
    LinkBoard& board, const Topics::Topic& source, client::TopicInfo target
) {
    const HalfConfig& half = board.context.half;
    client::ClusterClient& cluster = board.context.cluster;
    const bool translates = half.schemas.framing_of(source.name).keys;
    if (!translates && !board.notebook.notes().schemas.contains(target.name)) co_return "";
    SEALANE_CO_TRY(
        auto notes,
        co_await client::read_copy_notes(cluster, half.link, board.world().now() + kPatience)
    );
    // Consumers would decode further records with other schemas.
    const bool has_ended = !half.schemas.framing_of(source.name).has_ids() &&
                           std::ranges::any_of(notes[target.name].ids, [](const auto& entry) {
                               return entry.second.source != entry.second.latest;
                           });
    const std::string obstacle =
        has_ended ? "its schema IDs were translated so far, but this mirror's `schemas` does not "
                    "list it; restore that setting, or " +
                        std::string(client::kSecondCopyAdvice)
                  : "";
    if (notes[target.name].translates_keys == translates) co_return obstacle;
    SEALANE_CO_TRY(const bool has_begun, co_await has_replicated(board, source, target));
    // A pair's new primary has the link's records, but not its notes.
    const bool may_lack_notes =
        !half.target_pair.empty() && translates && notes[target.name].ids.empty();
    if (!has_begun || may_lack_notes) {
        SEALANE_CO_CHECK(co_await client::write_copy_note(
            cluster,
            half.link,
            target.name,
            client::KeyTranslation{target.id, translates},
            board.world().now() + kPatience
        ));
        co_return "";
    }
    SEALANE_CO_TRY(const bool compacts, co_await may_compact(cluster, target.name));
    if (!compacts) co_return obstacle;
    co_return concat(
        "it was ",
        translates ? "added to" : "removed from",
        " the link's schemas.keys after records were replicated",
        changed_keys_text(target.name)
    );
}

}  // namespace sealane::mirror
