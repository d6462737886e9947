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
    return carried != nullptr &&
           (!started->rules.digest.empty() || has_had_rules(board_, *carried));
}

Task<Result<std::string>> RuleWatch::admit(Started& started) {
    const CarriedPartition& carried = *board_.by_id(started.assignment);
    // The partition may be gone after the first request.
    const std::string subject = rules_subject_of(carried);
    const std::string topic = carried.target_topic;
    const bool has_records = carried.copy.carried_end() > Offset(0);
    bool compacts = carried.copy.compacts();

    const Instant deadline = board_.world().now() + kPatience;
    SEALANE_CO_CHECK(co_await board_.context.cluster.refresh(
        {kafka::positions_topic_of(board_.context.half.link)}, deadline
    ));
    if (notebook_.is_listed()) SEALANE_CO_CHECK(co_await notebook_.read(deadline));
    const bool is_noted = notebook_.notes().rules.contains(subject);
    const kafka::LinkRules before =
        is_noted ? notebook_.notes().rules.at(subject) : kafka::LinkRules{};
    // A pair's new primary has the link's records, but not its notes.
    const bool changes_keys = has_records && before.key_digest != started.rules.key_digest &&
                              (is_noted || board_.context.half.target_pair.empty());
    if (!compacts && (changes_keys || !started.rules.suits_compaction)) {
        SEALANE_CO_TRY(compacts, co_await may_compact(board_.context.cluster, topic));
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
    std::vector<kafka::Record> notes(1);
    SEALANE_CO_TRY(notes.front(), kafka::note_of(subject, now, board_.world().wall()));
    SEALANE_CO_CHECK(co_await notebook_.write(std::move(notes), deadline));
    co_return "";
}

Task<void> RuleWatch::run(Started& started) {
    const Result<std::string> obstacle = co_await admit(started);
    CarriedPartition* const carried = board_.by_id(started.assignment);
    if (carried == nullptr || (obstacle && obstacle->empty())) co_return;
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
