#include "mirror/target/rule_watch.hpp"

#include "mirror/target/key_translation.hpp"

namespace sealane::mirror {

using runtime::Task;

namespace {

std::string rules_subject_of(const CarriedPartition& carried) {
    return kafka::rules_subject(
        {carried.origin.topic_name, carried.origin.partition_index}, carried.target_topic
    );
}

}  // namespace

bool has_had_rules(const LinkBoard& board, const CarriedPartition& carried) {
    const auto& noted = board.notebook.notes().rules;
    return !carried.copy.record_rules().digest.empty() ||
           (!noted.empty() && noted.contains(rules_subject_of(carried)));
}

bool RuleWatch::is_due(const Frame& frame) const {
    const auto* const started = std::get_if<Started>(&frame);
    const CarriedPartition* const carried =
        started == nullptr ? nullptr : board_.by_id(started->assignment);
    return carried != nullptr && !seen_.contains(started->assignment) &&
           (!started->rules.digest.empty() || has_had_rules(board_, *carried));
}

Task<Status> RuleWatch::read_notes(Instant deadline) {
    SEALANE_CO_CHECK(co_await board_.context.cluster.refresh(
        {kafka::positions_topic_of(board_.context.half.link)}, deadline
    ));
    if (notebook_.is_listed()) SEALANE_CO_CHECK(co_await notebook_.read(deadline));
    co_return Status{};
}

Task<Result<std::string>> RuleWatch::admit(Started& started, Round& round) {
    if (board_.by_id(started.assignment) == nullptr) co_return "";
    const CarriedPartition& carried = *board_.by_id(started.assignment);
    // The partition may be gone after the first request.
    const std::string subject = rules_subject_of(carried);
    const std::string topic = carried.target_topic;
    const bool has_records = carried.copy.carried_end() > Offset(0);
    bool compacts = carried.copy.compacts();

    const bool is_noted = notebook_.notes().rules.contains(subject);
    const kafka::LinkRules before =
        is_noted ? notebook_.notes().rules.at(subject) : kafka::LinkRules{};
    // A pair's new primary has the link's records, but not its notes.
    const bool changes_keys = has_records && before.key_digest != started.rules.key_digest &&
                              (is_noted || board_.context.half.target_pair.empty());
    if (!compacts && (changes_keys || !started.rules.suits_compaction)) {
        if (!round.compacts.contains(topic)) {
            SEALANE_CO_TRY(compacts, co_await may_compact(board_.context.cluster, topic));
            round.compacts[topic] = compacts;
        }
        compacts = round.compacts.at(topic);
    }
    if (compacts && !started.rules.suits_compaction) co_return config::kStaleValuesText;
    if (compacts && changes_keys)
        co_return "the hashing of keys has changed after records were replicated" +
            changed_keys_text(topic);

    kafka::LinkRules now{
        started.rules.digest, started.rules.key_digest, has_records ? started.offset : Offset(0)
    };
    if (now.digest == before.digest) now.from = std::min(now.from, before.from);
    if (started.last_record.offset < now.from) started.last_record = {};
    if (now == before) co_return "";
    SEALANE_CO_TRY(kafka::Record note, kafka::note_of(subject, now, board_.world().wall()));
    round.notes.push_back(std::move(note));
    co_return "";
}

Task<void> RuleWatch::run(std::vector<Started*> starts) {
    Round round;
    Status stored = co_await read_notes(board_.world().now() + kPatience);
    for (Started* const started : starts) {
        seen_.insert(started->assignment);
        if (stored) end_assignment(*started, co_await admit(*started, round));
    }
    if (!round.notes.empty())
        stored = co_await notebook_.write(std::move(round.notes), board_.world().now() + kPatience);
    if (stored) co_return;
    for (const Started* const started : starts) end_assignment(*started, fail(stored.error()));
}

void RuleWatch::end_assignment(const Started& started, const Result<std::string>& obstacle) {
    CarriedPartition* const carried = board_.by_id(started.assignment);
    if (carried == nullptr || (obstacle && obstacle->empty())) return;
    board_.stream->send(Unassign{started.assignment});
    if (obstacle) {
        carried->copy.stop({Cause::kRules, *obstacle, started.offset, kNoOffset});
    } else {
        carried->copy.retry_later(board_.world().now(), obstacle.error());
    }
    board_.stir(*carried);
}

std::optional<Stopped> RuleWatch::check(const Data& data) const {
    const CarriedPartition* const carried = board_.by_id(data.assignment);
    if (carried == nullptr || !carried->copy.compacts() ||
        carried->copy.record_rules().suits_compaction)
        return std::nullopt;
    return Stopped{
        data.assignment, static_cast<std::int8_t>(Cause::kRules), config::kStaleValuesText
    };
}

}  // namespace sealane::mirror
