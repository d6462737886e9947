#include "tests/simulation/deployments/judge.hpp"

#include "common/base/text.hpp"
#include "tests/simulation/deployments/rule_model.hpp"

#include <algorithm>
#include <tuple>

namespace sealane::simulation::deployments {

using Fate = SentRecord::Fate;

std::string SeenRecord::text() const {
    std::string all = key + (value ? ":" : ": null");
    for (const auto& [name, field] : value.value_or(Fields{})) all += concat(" ", name, "=", field);
    return all + (has_private_header ? " with the private header" : "");
}

std::string SentRecord::text() const {
    return concat("record ", content.id, " (key ", content.key, ") of ", site, "/", partition);
}

std::set<RecordId> ids_in(const TopicContent& content) {
    std::set<RecordId> ids;
    for (const auto& partition : content)
        for (const SeenRecord& record : partition) ids.insert(record.id);
    return ids;
}

Judge::Judge(
    const Layout& layout,
    const Ledger& ledger,
    std::map<std::string, TopicContent> contents,
    std::int64_t now_ms
)
    : layout_(layout), ledger_(ledger), contents_(std::move(contents)), now_ms_(now_ms) {
    for (const auto& [place, content] : contents_) {
        const std::set<RecordId>& ids = ids_[place] = ids_in(content);
        // Apache Kafka stores no origins, so the product cannot tell what only the lake has.
        if (layout_.place_of(place).tier != Tier::kLake) anywhere_.insert(ids.begin(), ids.end());
    }
}

bool Judge::covers(const Place& place, const SentRecord& record) const {
    if (ids_at(place).contains(record.content.id)) return true;
    if (!expected_at(layout_, place, record.content)) return true;
    if (now_ms_ - record.timestamp_ms < kCompactionLagMs) return false;
    // There is no order between sites.
    const auto replaces_it = [&](RecordId id) {
        return id < ledger_.size() && ledger_[id].content.key == record.content.key &&
               (id > record.content.id || ledger_[id].site != record.site);
    };
    return layout_.choices.has("cleanup") && std::ranges::any_of(ids_at(place), replaces_it);
}

Violations Judge::check_log(const Place& place) const {
    const TopicContent& content = contents_.at(place.name);
    std::set<RecordId> seen;
    // A site that adds partitions moves its keys itself, so each of its partitions has its own
    // order. This has the last record of each order, with its partition at `place`.
    std::map<std::tuple<std::string, std::int32_t, std::string>, std::pair<std::size_t, RecordId>>
        last;
    for (std::size_t partition = 0; partition < content.size(); ++partition)
        for (const SeenRecord& one : content[partition]) {
            if (one.id >= ledger_.size())
                return {{"altered", concat("no site has written ", one.text(), " at ", place.name)}
                };
            const SentRecord& sent = ledger_[one.id];
            const auto broken = [&](const char* kind, const std::string& how) {
                return Violations{{kind, concat(sent.text(), " ", how, " at ", place.name)}};
            };
            const std::optional<SeenRecord> expected = expected_at(layout_, place, sent.content);
            if (!expected) return broken("leaked", "has passed the filter");
            if (*expected != one)
                return broken("altered", "is " + one.text() + " instead of " + expected->text());
            if (!seen.insert(one.id).second) return broken("doubled", "is twice");
            if (sent.is_aborted) return broken("aborted", "is visible");
            if (sent.fate == Fate::kUnacknowledged) continue;
            auto& [its_partition, its_id] =
                last.try_emplace({sent.site, sent.partition, one.key}, partition, one.id)
                    .first->second;
            if (its_partition != partition)
                return broken("moved-key", concat("is not in the partition of record ", its_id));
            // A restored site replicates what the aggregate has compacted away again, which is a
            // stated limit. That may only replace a value that the site has lost.
            const bool replaces_lost_value =
                layout_.choices.has("cleanup") && ledger_[its_id].fate == Fate::kDestroyed;
            if (its_id > one.id && !replaces_lost_value)
                return broken("reordered", concat("follows record ", its_id));
            its_id = one.id;
        }
    return {};
}

bool Judge::is_deliverable(const Place& place, const SentRecord& record) const {
    return record.fate == Fate::kStored ||
           std::ranges::any_of(place.sources, [&](const std::string& source) {
               return ids_.contains(source) && ids_.at(source).contains(record.content.id);
           });
}

Violations Judge::check_complete(
    const Place& place, const Admissions& admitted, std::int64_t until_ms
) const {
    std::map<std::string, std::int64_t> absent;       // by site, without those that are only late
    std::map<std::string, std::int64_t> must_report;  // of those
    for (const SentRecord& record : ledger_) {
        if (!layout_.reaches(record.site, place) || ids_at(place).contains(record.content.id))
            continue;
        if (!is_deliverable(place, record)) ++absent[record.site];
        if (record.fate == Fate::kUnacknowledged || record.acknowledged_ms >= until_ms ||
            covers(place, record))
            continue;
        if (is_deliverable(place, record))
            return {
                {place.name == record.site ? "lost-write" : "not-carried",
                 record.text() + " is not at " + place.name}
            };
        // No product can know of a record whose log and copies are all destroyed.
        const bool is_excused =
            record.fate == Fate::kDestroyed &&
            (admitted.has_uncounted_loss || !anywhere_.contains(record.content.id));
        if (place.is_aggregate() && !is_excused) ++must_report[record.site];
    }
    for (const std::string& site : layout_.names_in(Tier::kSite)) {
        const auto [least, most] =
            admitted.losses.contains(site) ? admitted.losses.at(site) : Admissions::Loss{};
        // The product counts offsets, and each record may have a transaction marker.
        const bool is_overstated =
            least > absent[site] * (layout_.choices.has("transactions") ? 2 : 1);
        if (must_report[site] <= most && !is_overstated) continue;
        return {
            {is_overstated ? "overstated-loss" : "silent-loss",
             concat(place.name, " lacks ", absent[site], " records of ", site) +
                 concat(", and reports ", least, " to ", most, " as lost")}
        };
    }
    return {};
}

Violations Judge::check_placement(const Place& place, const Admissions& admitted) const {
    const TopicContent& content = contents_.at(place.name);
    if (place.partitions != 0 && std::ssize(content) != place.partitions)
        return {
            {"repartitioned",
             concat(place.name, " has ", content.size(), " partitions, not ", place.partitions)}
        };
    if (!layout_.choices.has("cleanup") || admitted.splits_keys) return {};
    // A key that its own site has moved has no single value there either.
    std::map<std::pair<std::string, std::string>, std::int32_t> at_site;
    std::set<std::string> moved;
    for (const SentRecord& one : ledger_)
        if (one.fate != Fate::kUnacknowledged &&
            at_site.try_emplace({one.site, one.content.key}, one.partition).first->second !=
                one.partition)
            moved.insert(one.content.key);
    std::map<std::string, std::size_t> homes;
    for (std::size_t partition = 0; partition < content.size(); ++partition)
        for (const SeenRecord& one : content[partition])
            if (homes.try_emplace(one.key, partition).first->second != partition &&
                !moved.contains(one.key))
                return {{"split-key", one.key + " is in two compacted partitions at " + place.name}
                };
    return {};
}

Violations Judge::check_placed_alike(const Place& one, const Place& other) const {
    std::map<RecordId, std::size_t> homes;
    for (const Place* place : {&one, &other}) {
        const TopicContent& content = contents_.at(place->name);
        for (std::size_t partition = 0; partition < content.size(); ++partition)
            for (const SeenRecord& record : content[partition])
                if (homes.try_emplace(record.id, partition).first->second != partition)
                    return {{"placed-apart", ledger_.at(record.id).text() + " at " + place->name}};
    }
    return {};
}

void GroupHistory::note_commits(const Ledger& ledger) {
    for (const RecordId id : std::exchange(unsettled_, {}))
        if (id < ledger.size() && ledger[id].fate != Fate::kUnacknowledged)
            owed_after_.try_emplace({ledger[id].site, ledger[id].partition}, ledger.size() - 1);
}

std::vector<RecordId> GroupHistory::unread(
    const Ledger& ledger, const std::set<RecordId>& available
) const {
    std::vector<RecordId> ids;
    for (const RecordId id : available) {
        if (id >= ledger.size() || read_.contains(id)) continue;
        const auto owed = owed_after_.find({ledger[id].site, ledger[id].partition});
        if (owed != owed_after_.end() && id > owed->second) ids.push_back(id);
    }
    return ids;
}

}  // namespace sealane::simulation::deployments
