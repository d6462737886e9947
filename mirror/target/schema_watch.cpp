#include "mirror/target/schema_watch.hpp"

#include "common/base/printable.hpp"
#include "common/base/text.hpp"
#include "mirror/link/link_types.hpp"
#include "mirror/link/name_filter.hpp"
#include "mirror/link/schema_intervals.hpp"

namespace sealane::mirror {
namespace {

constexpr std::size_t kMostWatchedIds = 100'000;
constexpr std::size_t kMostSchemaWarnings = 5;

std::string remedy_for_wrong_id(const HalfConfig& half, const schemas::IdVerdict& verdict) {
    const schemas::UsedId& id = verdict.used;
    const config::SchemaFraming framing = half.schemas.framing_of(id.topic);
    const bool is_translated = framing.translates(id.is_key, id.is_in_header);
    // The ID itself is right, so translating it would not help the records that the target has.
    if (verdict.lacks_subject) return "register the schema under that subject";
    if (is_translated) return "restore the registry";
    if (half.schemas.imports) return "the standby's registry must have only the primary's schemas";
    if (half.kind == LinkKind::kReplica)
        return "replicate the registry's topic, or add schemas: import to the link or pair";
    return concat(
        "to translate the IDs of new records, ",
        half.schemas.empty() ? "add schemas: true to the link"
        : id.is_key          ? "list the topic under schemas.keys"
                             : "list the topic under schemas.values",
        ". Records that the target already has keep their IDs"
    );
}

}  // namespace

Status SchemaWatch::take(const std::vector<schemas::IdMeaning>& changes) {
    if (changes.empty()) return {};
    for (const schemas::IdMeaning& meaning : changes) {
        if (meaning.digest.empty() && meaning.doubt.empty()) {
            watched_.erase(meaning.used);
            budget_.release(meaning.used);
        } else if (watched_.size() < kMostWatchedIds || watched_.contains(meaning.used)) {
            // The keys and the verdict repeat parts of the meaning.
            const std::size_t bytes = memory_of(meaning) + 3 * memory_of(meaning.used);
            SEALANE_CHECK(budget_.charge(meaning.used, sizeof(Watched) + bytes));
            Watched& one = watched_[meaning.used];
            one.meaning = meaning;
            one.next_check = {};
        }
    }
    has_changes_ = true;
    woken_.notify_all();
    return {};
}

runtime::Task<void> SchemaWatch::loop(runtime::TaskGroup& session) {
    session.on_stop([this] {
        registry_.stop();
        woken_.notify_all();
    });
    while (!session.stopping()) {
        has_changes_ = false;
        std::vector<schemas::UsedId> due;
        for (const auto& [id, one] : watched_)
            if (board_.world().now() >= one.next_check) due.push_back(id);
        std::optional<client::NotesOfCopies> notes;
        for (const schemas::UsedId& id : due)
            if (!session.stopping() && watched_.contains(id))
                co_await check(watched_.at(id).meaning, notes);
        const Instant next = board_.world().now() + schema_sample_interval(board_.context.config);
        if (!has_changes_ && !session.stopping()) co_await woken_.wait_until(next);
    }
}

bool SchemaWatch::is_replicated(const std::string& registry_topic) const {
    const HalfConfig& own = board_.context.half;
    return !registry_topic.empty() &&
           std::ranges::any_of(board_.context.config.halves, [&](const HalfConfig& half) {
               return half.role == HalfRole::kProducer && half.kind == LinkKind::kReplica &&
                      half.cluster == own.cluster && half.source == own.source &&
                      NameFilter(half.topics_include, half.topics_exclude).takes(registry_topic);
           });
}

runtime::Task<void> SchemaWatch::check(
    schemas::IdMeaning meaning, std::optional<client::NotesOfCopies>& notes
) {
    const HalfConfig& half = board_.context.half;
    const schemas::UsedId& used = meaning.used;
    const auto topic = board_.topics.find(used.topic);
    if (topic == board_.topics.end() || !topic->second.ready) co_return;
    // The standby's registry may be stopped, and reads its topic when it starts.
    if (is_replicated(meaning.registry_topic)) co_return note(meaning, used.id, {});
    schemas::IdAtTarget target{half.cluster, topic->second.target, used.id, used.guid};
    const config::SchemaFraming framing = half.schemas.framing_of(used.topic);
    const schemas::SchemaId id = meaning.source_id();
    if (id != 0 && framing.translates(used.is_key, used.is_in_header)) {
        if (!notes) {
            auto read = co_await client::read_copy_notes(
                board_.context.cluster, half.link, board_.world().now() + kPatience
            );
            notes = std::move(read).value_or(client::NotesOfCopies{});
        }
        const auto& translated = (*notes)[target.topic].ids;
        // No record with this ID has arrived yet, or the link has given it up as deleted.
        if (!translated.contains(id) || translated.at(id).latest <= 0) co_return;
        target.id = translated.at(id).latest;
    }
    note(meaning, target.id, co_await schemas::check_id(&registry_, meaning, target));
}

void SchemaWatch::note(
    const schemas::IdMeaning& meaning, schemas::SchemaId id, schemas::IdVerdict verdict
) {
    const auto found = watched_.find(meaning.used);
    if (found == watched_.end() || found->second.meaning != meaning) return;
    Watched& one = found->second;
    one.changes_keys = meaning.used.is_key && !meaning.used.is_in_header && id != meaning.used.id;
    if (board_.context.half.schemas.imports && verdict.match == schemas::IdMatch::kMissing &&
        !std::exchange(one.awaits_import, true))
        return;
    if (verdict.match == schemas::IdMatch::kSame)
        one.next_check = board_.world().now() + schema_check_interval(board_.context.config);
    // An outage of the registry repairs nothing.
    if (!verdict.is_target_silent || !one.verdict.is_wrong()) one.verdict = std::move(verdict);
}

std::map<std::string, std::string> SchemaWatch::faults() const {
    const HalfConfig& half = board_.context.half;
    std::map<std::string, std::string> by_topic;
    for (const auto& [id, one] : watched_) {
        if (!one.verdict.is_wrong() || by_topic.contains(id.topic)) continue;
        by_topic[id.topic] = concat(
            one.verdict.text,
            one.verdict.lacks_subject ? ", so consumers that look up the subject fail" : "",
            ". Records are still replicated; ",
            remedy_for_wrong_id(half, one.verdict)
        );
    }
    return by_topic;
}

std::vector<std::string> SchemaWatch::warnings() const {
    std::map<std::string, std::string> by_topic;
    for (const auto& [id, one] : watched_) {
        const auto topic = board_.topics.find(id.topic);
        if (one.verdict.match == schemas::IdMatch::kUnknown) {
            by_topic[id.topic] = printable(one.verdict.text);
        } else if (one.changes_keys && topic != board_.topics.end() &&
                   topic->second.partition_count > 1) {
            by_topic.try_emplace(
                id.topic,
                "the keys of " + topic->second.target +
                    " get other schema IDs and keep their partitions, so joins and compaction miss "
                    "equal keys of other writers"
            );
        }
    }
    std::vector<std::string> texts;
    for (const auto& [topic, text] : by_topic)
        if (texts.size() < kMostSchemaWarnings) texts.push_back(text);
    if (by_topic.size() > texts.size())
        texts.push_back(
            concat(by_topic.size() - texts.size(), " more topics have warnings about schema IDs")
        );
    return texts;
}

}  // namespace sealane::mirror
