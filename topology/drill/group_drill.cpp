#include "topology/drill/group_drill.hpp"

#include "common/audit/audit_event.hpp"
#include "common/base/text.hpp"
#include "common/client/admin.hpp"
#include "common/link/groups_of_topics.hpp"
#include "common/link/many_partitions.hpp"
#include "common/link/sibling_partitions.hpp"
#include "common/link/sibling_places.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/base/text_format.hpp"
#include "topology/links/link_groups.hpp"
#include "topology/links/mirror_word.hpp"
#include "topology/links/missed_records.hpp"
#include "topology/model/groups_of_pair.hpp"
#include "topology/model/name_sets.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr ResponseTimeout kGroupDrillStep{30s};
constexpr std::int64_t kProbeGroupLag = 10;  // offsets

class GroupDrill {
 public:
    GroupDrill(
        ClusterPool& pool,
        client::ClusterClient& source,
        client::ClusterClient& target,
        const Link& link,
        std::vector<ReadinessCheck>& checks
    )
        : pool_(pool), source_(source), target_(target), link_(link), checks_(checks) {}

    Task<Status> run() {
        SEALANE_CO_TRY(const auto listed, co_await client::Admin(source_).list_topics(soon()));
        std::set<std::string> topics;
        for (const client::TopicInfo& topic : listed) {
            if (topic.name.starts_with("__") || !link_.topics.selects(topic.name)) continue;
            topics.insert(topic.name);
            for (const client::PartitionInfo& one : topic.partitions)
                partitions_.push_back({topic.name, one.id});
        }
        if (topics.empty())
            co_return fail(
                ErrorCode::kNotFound, link_.from.value + " has none of the link's topics"
            );
        SEALANE_CO_TRY(
            const auto groups,
            co_await client::groups_of_topics(source_, topics, is_group_of(link_), soon())
        );
        for (const std::string& topic : topics) {
            SEALANE_CO_CHECK(
                co_await client::refresh_roots_by_partition(source_, topic, source_roots_[topic])
            );
            SEALANE_CO_CHECK(
                co_await client::refresh_roots_by_partition(target_, topic, target_roots_[topic])
            );
        }
        const std::string probe = concat(audit::kProbeTopicPrefix, source_.world().wall().ms);
        if (link_.groups.selects(probe)) {
            const Status moved = co_await move_probe(probe);
            co_await delete_probe(probe);
            SEALANE_CO_CHECK(moved);
        } else {
            checks_.push_back(
                {"probes", kWarning, "no probe group was moved", "add drill.* to the link's groups"}
            );
        }
        for (const auto& [name, group] : groups)
            SEALANE_CO_CHECK(co_await check_group(name, group.offsets));
        SEALANE_CO_TRY(
            const auto missed, co_await describe_missed_records(pool_, link_, groups, soon())
        );
        for (const std::string& text : missed)
            checks_.push_back({"groups", kFailed, text, kMissedRecordsRemedy});
        co_return Status{};
    }

 private:
    using enum ReadinessCheck::Verdict;
    struct Move {
        std::string missing;  // a partition without an offset at the target
        std::string passed;  // one in which that offset is behind a record that the source's is not
        std::int64_t reread = 0;
    };

    [[nodiscard]] Instant soon() const { return source_.world().now() + kGroupDrillStep; }

    using Readers = std::vector<std::pair<TopicPartition, kafka::RootReader>>;

    // Returns what the group has read of each target partition in which it needs an offset.
    Task<Result<Readers>> readers_at_target(const client::GroupOffsets& offsets) {
        std::map<std::string, client::PositionsByPartition> committed;
        const auto add = [&](std::size_t i) -> Task<Status> {
            const TopicPartition& partition = partitions_[i];
            if (!offsets.contains(partition)) co_return Status{};
            const std::vector<Offset> commit{offsets.at(partition).offset};
            SEALANE_CO_TRY(auto readers, co_await client::readers_at(source_, partition, commit));
            auto& positions = committed[partition.topic][partition.partition];
            positions = std::move(readers.front().positions);
            client::add_unread_roots(
                positions, source_roots_[partition.topic][partition.partition]
            );
            co_return Status{};
        };
        SEALANE_CO_CHECK(co_await client::for_each_index(
            source_.world(), partitions_.size(), client::kRootQueriesAtOnce, add
        ));
        Readers all;
        for (const auto& [topic, positions] : committed)
            for (auto& [partition, reader] :
                 client::readers_in_sibling(positions, target_roots_[topic]))
                all.push_back({{topic, partition}, {std::move(reader.positions)}});
        co_return all;
    }

    Task<Result<Move>> compare(std::string group, const client::GroupOffsets& offsets) {
        SEALANE_CO_TRY(const Readers needed, co_await readers_at_target(offsets));
        SEALANE_CO_TRY(
            const auto there,
            co_await client::fetch_committed(target_, std::move(group), std::nullopt, soon())
        );
        Move move;
        for (const auto& [partition, reader] : needed)
            if (!there.contains(partition)) move.missing = partition.to_string();
        if (!move.missing.empty()) co_return move;
        const auto add = [&](std::size_t i) -> Task<Status> {
            const TopicPartition& partition = needed[i].first;
            std::vector readers(1, needed[i].second);
            const Offset resumes = readers.front().read_here = there.at(partition).offset;
            SEALANE_CO_TRY(
                const auto places, co_await client::places_in_sibling(target_, partition, readers)
            );
            if (resumes > places.front().by_roots) move.passed = partition.to_string();
            move.reread += places.front().reread_from.at(resumes);
            co_return Status{};
        };
        SEALANE_CO_CHECK(co_await client::for_each_index(
            source_.world(), needed.size(), client::kRootQueriesAtOnce, add
        ));
        co_return move;
    }

    Task<Status> check_group(std::string name, const client::GroupOffsets& offsets) {
        if (offsets.empty()) co_return Status{};
        if (!link_.groups.selects(name)) {
            checks_.push_back(
                {"groups",
                 kWarning,
                 name + " reads the link's topics, but cannot move",
                 "add it to the link's groups"}
            );
            co_return Status{};
        }
        SEALANE_CO_TRY(const Move move, co_await compare(name, offsets));
        if (move.missing.empty()) {
            checks_.push_back(
                {"groups",
                 kOk,
                 concat(
                     name,
                     " would reread at most ",
                     count_text(move.reread),
                     " records at ",
                     link_.to.value
                 ),
                 ""}
            );
            co_return Status{};
        }
        checks_.push_back(
            {"groups",
             kFailed,
             concat(name, " has no offset in ", move.missing, " at ", link_.to.value),
             "check the link's status; if the group was deleted there, delete it at both "
             "clusters"}
        );
        co_return Status{};
    }

    Task<Result<client::GroupOffsets>> probe_offsets() {
        client::GroupOffsets offsets;
        for (const bool is_end : {false, true}) {
            std::map<TopicPartition, client::StartAt> places;
            for (const TopicPartition& one : partitions_)
                places.emplace(
                    one, is_end ? client::StartAt::latest() : client::StartAt::earliest()
                );
            const auto listed =
                co_await client::list_offsets(source_, std::move(places), false, soon());
            for (const auto& [partition, found] : listed) {
                if (!found) co_return fail(found.error().in(partition.to_string()));
                Offset& offset = offsets[partition].offset;
                offset = is_end ? std::max(offset, Offset(found->offset.value - kProbeGroupLag))
                                : found->offset;
            }
        }
        co_return offsets;
    }

    Task<Status> move_probe(std::string probe) {
        SEALANE_CO_TRY(const auto offsets, co_await probe_offsets());
        SEALANE_CO_CHECK(co_await client::commit_offsets(source_, probe, offsets, {}, soon()));
        const Instant began = source_.world().now();
        while (true) {
            const Duration took = source_.world().now() - began;
            SEALANE_CO_TRY(const Move move, co_await compare(probe, offsets));
            if (!move.passed.empty())
                co_return fail(
                    ErrorCode::kCorrupt, "the probe group would skip records of " + move.passed
                );
            if (move.missing.empty()) {
                checks_.push_back(
                    {"probes",
                     kOk,
                     concat(
                         "a probe group reached ",
                         link_.to.value,
                         " in ",
                         duration_text(took),
                         "; it skips no record there, and rereads at most ",
                         count_text(move.reread)
                     ),
                     ""}
                );
                co_return Status{};
            }
            if (took >= Duration(kGroupDrillStep))
                co_return fail(
                    ErrorCode::kDeadlineExceeded,
                    "the probe group got no offset in " + move.missing + " at " + link_.to.value
                );
            if (!co_await source_.pause(200ms)) co_return fail(Error::stopped());
        }
    }

    // The reverse link would restore the source's group until it has seen both. The link would
    // restore the target's copy until it has noticed the first deletion.
    Task<void> delete_probe(std::string probe) {
        (void)co_await source_.pause(3s);
        Status deleted = co_await client::Admin(source_).delete_group(probe, soon());
        if (deleted && co_await source_.pause(3s))
            deleted = co_await client::Admin(target_).delete_group(probe, soon());
        if (deleted) deleted = co_await client::Admin(source_).delete_group(probe, soon());
        if (!deleted && deleted.error().code() != ErrorCode::kGroupIdNotFound)
            checks_.push_back(
                {"probes",
                 kWarning,
                 "group " + probe + " is left: " + deleted.error().to_string(),
                 "delete it at both clusters"}
            );
    }

    ClusterPool& pool_;
    client::ClusterClient& source_;
    client::ClusterClient& target_;
    const Link& link_;
    std::vector<ReadinessCheck>& checks_;
    std::vector<TopicPartition> partitions_;
    std::map<std::string, client::RootsByPartition> source_roots_;  // by topic
    std::map<std::string, client::RootsByPartition> target_roots_;
};

}  // namespace

Task<std::vector<ReadinessCheck>> drill_groups_link(ClusterPool& pool, const Link& link) {
    using enum ReadinessCheck::Verdict;
    std::vector<const Link*> links{&link};
    for (const Link& other : pool.topology().links)
        if (other.kind == LinkKind::kAggregate && other.to == link.to.value &&
            find_name({target_topics(other), NameSet::of(link.topics)}))
            links.push_back(&other);
    const auto all =
        co_await ask_links(pool, std::move(links), pool.world().now() + kGroupDrillStep);
    const auto source = pool.get(link.from.value);
    const auto target = pool.get(link.to.value);
    const bool works = source && target && all.front().verdict == LinkHealth::kOk;
    std::vector<ReadinessCheck> checks{
        {"link",
         works ? kOk : kFailed,
         link.name.value + " is " + all.front().verdict_and_cause(),
         ""}
    };
    for (const Text& why : unmoved_pair_groups(pool.topology(), link))
        checks.push_back({"groups", kFailed, why.value, kUnmovedGroupsRemedy});
    if (!works) co_return checks;
    for (const auto& feed : all)
        if (feed.verdict != LinkHealth::kOk)
            checks.push_back(
                {"link",
                 feed.verdict == LinkHealth::kBroken ? kFailed : kWarning,
                 feed.link + " is " + feed.verdict_and_cause(),
                 "repair it, so that the groups get its records at " + link.to.value}
            );
    if (const Status done = co_await GroupDrill(pool, **source, **target, link, checks).run();
        !done)
        checks.push_back({"groups", kFailed, done.error().to_string(), ""});
    co_return checks;
}

}  // namespace sealane::topology
