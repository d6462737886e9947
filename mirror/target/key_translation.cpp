#include "mirror/target/key_translation.hpp"

#include "common/base/text.hpp"
#include "common/client/topic_settings.hpp"
#include "common/link/copy_notes.hpp"
#include "common/link/link_advice.hpp"
#include "mirror/link/name_filter.hpp"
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

// Returns another link that would write a source topic of this name to `topic`, or an empty name.
std::string other_writing_link(
    const HalfContext& context, const std::string& source_topic, const std::string& topic
) {
    for (const HalfConfig& half : context.config.halves)
        if (half.role == HalfRole::kProducer && half.kind == LinkKind::kAggregate &&
            half.cluster == context.half.cluster && half.link != context.half.link &&
            NameFilter(half.topics_include, half.topics_exclude).takes(source_topic) &&
            half.target_topic_of(source_topic) == topic)
            return half.link;
    return "";
}

}  // namespace

Task<Status> check_changed_keys(
    const HalfContext& context, std::string source_topic, std::string topic, client::CopyNotes notes
) {
    const config::SchemaTopics& settings = context.half.schemas;
    const bool is_late = !notes.translates_keys && settings.framing_of(source_topic).is_detected;
    // A link that has translated keys before continues. Version 0.4.0 did not note the part.
    const bool has_begun = std::ranges::any_of(notes.ids, [](const auto& entry) {
        return entry.second.may_be_in_keys();
    });
    const std::string other = has_begun || settings.allows_split_keys
                                  ? ""
                                  : other_writing_link(context, source_topic, topic);
    if (!is_late && other.empty()) co_return Status{};
    SEALANE_CO_TRY(const bool compacts, co_await may_compact(context.cluster, topic));
    if (!compacts) co_return Status{};
    if (is_late)
        co_return fail(
            ErrorCode::kInvalidRecord,
            "the link has detected schema IDs in keys after it replicated keys unchanged" +
                changed_keys_text(topic)
        );
    SEALANE_CO_TRY(
        const auto target, co_await context.cluster.topic(topic, context.world.now() + kPatience)
    );
    if (target.partitions.size() == 1) co_return Status{};
    co_return fail(
        ErrorCode::kInvalidRecord,
        concat(
            "the keys of the compacted topic ",
            topic,
            " get other schema IDs and keep their partitions, so they may not replace equal keys "
            "of the link ",
            other,
            "; set schemas.allow_split_keys if the sites have no key in common"
        )
    );
}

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
    const auto& ids = notes[target.name].ids;
    const bool had_plain_keys =
        !translates && !ids.empty() &&
        std::ranges::all_of(ids, [](const auto& entry) { return !entry.second.may_be_in_keys(); });
    if (!has_begun || may_lack_notes || (had_plain_keys && obstacle.empty())) {
        SEALANE_CO_CHECK(co_await client::write_copy_note(
            cluster,
            half.link,
            target.name,
            client::KeyTranslation{target.id, translates},
            board.world().now() + kPatience
        ));
        co_return "";
    }
    // The translator stops the topic if it detects IDs in the keys.
    if (had_plain_keys || half.schemas.framing_of(source.name).is_detected) co_return obstacle;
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
