#include "topology/drill/drill_notes.hpp"

#include "topology/base/response_timeout.hpp"
#include "topology/drill/drill_verdict.hpp"
#include "topology/drill/loss_detector.hpp"

#include <fmt/format.h>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr ResponseTimeout kNotesPatience{30s};
constexpr ResponseTimeout kPrimaryPatience{5s};

std::string probes_key(const std::string& drill, int number) {
    return fmt::format("{}/probes/{:06}", drill, number);
}

bool will_not_change(const Probe& probe) {
    return probe.acked && probe.seen_at_standby && probe.delivered > 0;
}

}  // namespace

std::string report_key(const std::string& drill) {
    return drill + "/report";
}

std::string abort_key(const std::string& drill) {
    return drill + "/abort";
}

DrillNotes::DrillNotes(client::ClusterClient& standby, DrillResult& state)
    : world_(standby.world()), state_(state), journal_(standby), noted_(state.log.probes) {}

std::vector<DrillJournal::Entry> DrillNotes::changed_probes() {
    std::vector<DrillJournal::Entry> entries;
    const std::vector<Probe>& probes = state_.log.probes;
    for (std::string& text : probes_json(state_.log, noted_, settled_))
        entries.emplace_back(probes_key(state_.plan.probes.topic, state_.notes++), std::move(text));
    noted_.resize(probes.size());
    std::copy(
        probes.begin() + static_cast<std::ptrdiff_t>(settled_),
        probes.end(),
        noted_.begin() + static_cast<std::ptrdiff_t>(settled_)
    );
    while (settled_ < noted_.size() && will_not_change(noted_[settled_])) ++settled_;
    return entries;
}

Task<Status> DrillNotes::note_probes() {
    auto entries = changed_probes();
    if (entries.empty() || !dismissal_.empty()) co_return Status{};
    co_return co_await journal_.write(std::move(entries), world_.now() + kNotesPatience);
}

Task<Status> DrillNotes::note() {
    SEALANE_CO_CHECK(co_await check_not_dismissed(kNotesPatience));
    auto entries = changed_probes();
    entries.emplace_back(state_.plan.probes.topic, state_json(state_));
    co_return co_await journal_.write(std::move(entries), world_.now() + kNotesPatience);
}

void DrillNotes::observe(const DrillJournal::Entry& entry) {
    const auto& [key, text] = entry;
    const std::string& drill = state_.plan.probes.topic;
    if (key == abort_key(drill)) dismissal_ = "is being aborted";
    if (key != drill) return;
    last_state_ = text;
    const auto stored = read_state(text.value_or(""), world_.now(), world_.wall());
    const bool is_aborted = stored && stored->phase == DrillPhase::kAborted;
    if (!is_aborted && (!stored || stored->runs <= state_.runs)) return;
    dismissal_ = is_aborted ? "was aborted" : "was resumed on " + stored->host;
    others_state_ = text;
}

Task<Status> DrillNotes::check_not_dismissed(Duration timeout) {
    Offset place = read_to_;
    SEALANE_CO_TRY(const auto entries, co_await journal_.read_on(place, world_.now() + timeout));
    // A concurrent call may have read further.
    if (place > read_to_) {
        read_to_ = place;
        for (const DrillJournal::Entry& entry : entries) observe(entry);
    }
    co_return dismissal_.empty() ? Status{} : fail(Error::stopped());
}

Task<Status> DrillNotes::withdraw() {
    if (!others_state_ || last_state_ == others_state_) co_return Status{};
    last_state_ = others_state_;
    std::vector<DrillJournal::Entry> restored{{state_.plan.probes.topic, others_state_}};
    co_return co_await journal_.write(std::move(restored), world_.now() + kNotesPatience);
}

Task<Status> DrillNotes::close(client::ClusterClient& primary, std::string report) {
    const std::string& drill = state_.plan.probes.topic;
    std::vector<DrillJournal::Entry> kept{{drill, state_json(state_)}};
    if (!report.empty()) kept.emplace_back(report_key(drill), std::move(report));
    kept.emplace_back(verdict_key(drill), to_json(final_verdict(state_, world_.wall())));
    std::vector<DrillJournal::Entry> entries = kept;
    for (int i = 0; i < state_.notes; ++i) entries.emplace_back(probes_key(drill, i), std::nullopt);
    SEALANE_CO_CHECK(co_await journal_.write(std::move(entries), world_.now() + kNotesPatience));
    // A primary that is lost has no copy.
    if (!co_await answers(primary)) co_return Status{};
    DrillJournal copy(primary);
    (void)co_await copy.write(std::move(kept), world_.now() + kPrimaryPatience);
    co_await copy.stop();
    co_return Status{};
}

Result<std::optional<DrillResult>> drill_from(
    const std::map<std::string, std::string>& entries,
    const std::string& drill,
    Instant now,
    WallTime wall
) {
    const auto found = entries.find(drill);
    if (found == entries.end()) return std::nullopt;
    SEALANE_TRY(DrillResult state, read_state(found->second, now, wall));
    const std::string prefix = drill + "/probes/";
    for (auto at = entries.lower_bound(prefix);
         at != entries.end() && at->first.starts_with(prefix);
         ++at) {
        SEALANE_CHECK(read_probes(at->second, state.log));
        state.notes = std::stoi(at->first.substr(prefix.size())) + 1;
    }
    return state;
}

}  // namespace sealane::topology
