// SourceSession: what the consumer half tells beside the data: topics with their configs, ends of
// assigned partitions, committed group offsets.

#include "common/base/own_groups.hpp"
#include "common/client/topic_settings.hpp"
#include "common/config/pair_logs.hpp"
#include "common/link/link_order.hpp"
#include "mirror/link/explicit_settings.hpp"
#include "mirror/link/far_link.hpp"
#include "mirror/link/link_direction.hpp"
#include "mirror/link/replica_counts.hpp"
#include "mirror/link/topic_settings.hpp"
#include "mirror/source/source_session.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

namespace sealane::mirror {

using runtime::Task;

namespace {
constexpr Duration kReportEvery = 1s;
constexpr Duration kLookAtWriter = 500ms;
constexpr int kConfigsEvery = 5;  // rounds of topics, or of groups
// The end of a partition that is read was told so long ago at most: a quiet leader answers each
// second.
constexpr Duration kEndsHold = 2s;
// It bounds the cost of many idle partitions. The records of busy ones bring their ends along.
constexpr Duration kReportEndEvery = 1ms;

std::optional<config::PairKey> pair_group(
    const client::MetadataCache& source, const std::string& listed_name
) {
    const auto key = config::PairKey::parse(listed_name);
    const bool is_pair = key && source.topic(config::pair_groups_log(key->pair)) != nullptr;
    return is_pair ? key : std::nullopt;
}

// A pair's group is replicated under the name that its applications use. Its offsets replace those
// that the cluster's group of that name has kept from before the applications moved to the pair.
void merge_pair_group(
    std::map<std::string, Result<client::GroupOffsets>>& committed,
    client::GroupTypes& types,
    const std::string& listed_name,
    const std::string& name
) {
    const auto of_pair = committed.extract(listed_name);
    if (of_pair.empty()) return;
    const auto is_share = [&types](const std::string& group) {
        return types.contains(group) && types.at(group).kind == client::GroupKind::kShare;
    };
    // Commits and start offsets do not mix.
    if (is_share(listed_name) != is_share(name)) committed.erase(name);
    types.erase(name);
    if (const auto type = types.extract(listed_name)) types[name] = type.mapped();
    Result<client::GroupOffsets>& merged = committed[name];
    if (!of_pair.mapped()) merged = of_pair.mapped();
    if (!merged) return;
    for (const auto& [partition, commit] : *of_pair.mapped()) (*merged)[partition] = commit;
}

}  // namespace

Task<void> SourceSession::ping_loop() {
    // Says that this half lives even when the source does not, however long its work takes.
    const Duration usual = std::min(kReportEvery, context_.config.stalled_after / 4);
    // A slow heartbeat must not delay the first report of the bandwidth limit and the permissions.
    for (Duration pause = usual; co_await tasks_.sleep(pings_quickly_ ? kQuickPingEvery : pause);) {
        ping();
        if (slow_heartbeat_) pause = std::clamp(*slow_heartbeat_, usual, kSilence / 2);
    }
}

void SourceSession::send_report(Frame report, bool has_news) {
    if (has_news || !slow_heartbeat_) return stream_->send(std::move(report));
    stream_->send_with_next(std::move(report));
}

void SourceSession::ping(Farewell farewell, LeaseWord lease) {
    Ping ping;
    ping.source = source_contact(source_, context_.half.cluster, context_.world.now());
    ping.farewell = std::move(farewell);
    ping.lease = std::move(lease);
    if (pair_) ping.pair = pair_->word();
    ping.other_target = other_target();
    ping.sync = sync_.state();
    ping.bandwidth = {
        bandwidth_limit(),
        std::ranges::any_of(feeds_, &RecordFeed::is_throttled),
        std::ranges::any_of(feeds_, &RecordFeed::is_congested)
    };
    ping.unreadable = permissions_.unreadable();
    // The operator cannot ask a site behind NAT.
    if (context_.half.dials()) ping.expiring_certificate = certificates_.expiring();
    ping.schema_ids = schema_survey_.take_changes();
    if (!ping.schema_ids.empty()) registry_export_.list_soon();
    ping.registry = registry_export_.take_update();
    std::set<std::string> missing;
    for (const RecordFeed& feed : feeds_) missing.merge(feed.missing_fields());
    ping.missing_fields.assign(missing.begin(), missing.end());
    for (const RecordFeed& feed : feeds_)
        for (std::string& text : feed.rule_warnings().texts())
            ping.rule_warnings.push_back(std::move(text));
    stream_->send(ping);
}

Task<void> SourceSession::pair_loop() {
    while (co_await tasks_.sleep(kLookAtWriter)) {
        const PairWord before = pair_->word();
        (void)co_await pair_->look(context_.world.now() + kPatience);
        if (pair_->word() != before) ping();
    }
}

Task<void> SourceSession::topic_loop() {
    for (int round = 0; !tasks_.stopping(); ++round) {
        const Status told =
            co_await tell_topics(context_.half.is_synchronous() || round % kConfigsEvery == 0);
        if (!told && !tasks_.stopping())
            log_.warning(
                "topics of the source cannot be listed",
                {{"link", context_.half.link}, {"error", told.error()}}
            );
        permissions_.note(SourcePermissions::Part::kTopics, told);
        const auto names = std::views::keys(told_topics_);
        if (told)
            co_await permissions_.find_hidden(
                SourcePermissions::Part::kTopics,
                std::vector<std::string>(names.begin(), names.end()),
                topics_,
                asked_topics_
            );
        if (told && co_await fence_.has_moved_on(context_.world.now() + kPatience))
            stream_->close();
        co_await sync_.wait_for_topics(tasks_, context_.config.topic_interval);
    }
}

Task<void> SourceSession::ends_loop() {
    // Often enough that the other half never takes a lag for unknown only because nobody asked.
    const Duration longest = context_.config.stalled_after / 3;
    Duration pace = context_.config.topic_interval;
    while (co_await tasks_.sleep(std::min(pace, longest))) {
        tell_ends();
        Duration for_all{0};
        for (const auto& [topic, partitions] : told_topics_)
            for_all += kReportEndEvery * partitions;
        pace = std::max(context_.config.topic_interval, for_all);
    }
}

// Of new topics, or of all. What cannot be read now stays as it was known.
Task<void> SourceSession::read_settings(const Topics& topics, bool all) {
    std::set<std::string_view> existing;
    for (const Topics::Topic& topic : topics.topics) existing.insert(topic.name);
    for (auto* const settings : {&configs_, &cluster_defaults_, &retention_defaults_})
        std::erase_if(*settings, [&](const auto& one) { return !existing.contains(one.first); });
    std::erase_if(forbidden_settings_, [&](const auto& name) { return !existing.contains(name); });
    std::vector<std::string> names;
    for (const Topics::Topic& topic : topics.topics)
        if (all || !configs_.contains(topic.name)) names.push_back(topic.name);
    if (names.empty()) co_return;
    const auto read = co_await client::read_topic_settings(
        context_.cluster,
        std::move(names),
        with_pair_settings(
            carried_setting_names(context_.half.copies_all_topic_settings),
            context_.half.common_pair()
        ),
        context_.world.now() + kPatience,
        &forbidden_settings_
    );
    settings_read_ = read ? Status{} : Status(fail(read.error()));
    if (!read) co_return;
    for (const auto& [name, settings] : *read) {
        auto& set = configs_[name];
        set.clear();
        cluster_defaults_.erase(name);
        retention_defaults_.erase(name);
        forbidden_settings_.erase(name);
        for (const auto& [key, setting] : settings) {
            const bool stays_here = !setting.own && context_.half.copies_all_topic_settings;
            const bool is_compared =
                config::is_retention_setting(key) ||
                (!context_.half.common_pair().empty() && config::is_pair_minimum(key));
            const bool is_inherited = !context_.half.common_pair().empty() && !setting.own &&
                                      (!setting.is_default || key == kAlwaysReportedByPairs);
            if (is_inherited || (is_compared && (setting.is_default || stays_here)))
                retention_defaults_[name].push_back({key, setting.value});
            if (setting.is_default) continue;
            set.push_back({key, setting.value});
            if (stays_here) cluster_defaults_[name].push_back({key, ""});
        }
    }
}

// Called after the topics were listed: a link pins a topic before it creates the copy.
Task<Status> SourceSession::find_reverse_links(Topics& topics) {
    if (target_cluster_id_.empty()) co_return Status{};
    kafka::MirrorLinksRequest request;
    const bool fails_back = is_failback_link(context_.half);
    if (fails_back) {
        request.link_name = context_.half.reverse_link;
    } else {
        request.source_cluster_id = target_cluster_id_;
    }
    auto links = co_await client::send_link_request(
        context_.cluster, std::move(request), context_.world.now() + kPatience
    );
    // Apache Kafka without a role topic is the target of no replica link.
    if (!links && links.error().code() == ErrorCode::kUnsupportedVersion) co_return Status{};
    if (!links) co_return fail(links.error());
    // A far standby knows both clusters of its pair by the ID of one.
    if (fails_back)
        for (auto& link : links->links) link.source_cluster_id = target_cluster_id_;
    add_reverse_links(*links, target_cluster_id_, scope_, topics);
    co_return Status{};
}

// The target must not take another cluster's data for that of the source that it knows. A primary
// or standby that was rebuilt has a new ID too, and its links must survive that. A pair's link
// starts a new session instead, so that the standby takes nothing from a primary that has lost its
// data.
Status SourceSession::check_source_id() {
    const std::string& cluster_id = context_.cluster.metadata().cluster_id();
    const bool may_be_rebuilt =
        pair_.has_value() ||
        (context_.half.copy_kind() == LinkKind::kReplica && context_.half.pair.empty());
    if (cluster_id == source_cluster_id_ || (may_be_rebuilt && cluster_id != target_cluster_id_))
        return {};
    stream_->close();
    return fail(ErrorCode::kInconsistentClusterId, "the source's address leads to a new cluster");
}

Task<Status> SourceSession::tell_topics(bool with_configs) {
    const auto lock = topics_lock_;
    const auto turn = co_await lock->take();
    settings_read_ = {};
    SEALANE_CO_TRY(
        const auto listed, co_await admin_.list_topics(context_.world.now() + kPatience)
    );
    SEALANE_CO_CHECK(check_source_id());
    // A link binds a topic before it makes the copy. So who looks after it was listed, and once
    // more in the next round, because brokers learn of it at different times, takes no copy for
    // written.
    if (pair_) (void)co_await pair_->look(context_.world.now() + kPatience);
    const std::set<Uuid> before = std::exchange(listed_, {});
    has_pair_logs_ = std::ranges::any_of(listed, config::is_pair_log, &client::TopicInfo::name);
    auto last_factors = std::exchange(replication_factors_, {});
    const std::size_t brokers = context_.cluster.metadata().broker_ids().size();
    Topics topics;
    for (const client::TopicInfo& info : listed) {
        const bool is_link_state =
            context_.half.reads_committed() && info.name.starts_with(kLinkTopicPrefix);
        const bool is_pair_log = config::is_log_of_pair(info.name, context_.half.pair);
        if ((info.internal && !is_pair_log) || is_link_state) continue;
        listed_.insert(info.id);
        if (pair_ && !pair_->is_known(info.name, info.id) && !before.contains(info.id)) continue;
        if (!topics_.takes(info.name) || !asked_topics_.takes(info.name)) {
            topics.has_others = topics.has_others || !info.name.starts_with("__");
            continue;
        }
        Topics::Topic topic;
        topic.name = info.name;
        topic.id = pair_ ? pair_->told_id(info.name, info.id) : info.id;
        topic.partition_count = static_cast<std::int32_t>(info.partitions.size());
        if (context_.half.kind == LinkKind::kReplica) {
            topic.replication_factor = replication_factor_of(info, last_factors[info.name]);
            topic.factor_is_minimum = is_limited_by_brokers(topic.replication_factor, brokers);
            replication_factors_[info.name] = topic.replication_factor;
        }
        topics.topics.push_back(std::move(topic));
    }
    SEALANE_CO_CHECK(co_await find_reverse_links(topics));
    // Settings that were read at a standby may hold an override that has been removed since.
    if (std::exchange(reverse_links_, topics.reverse_links) != topics.reverse_links)
        configs_.clear();
    co_await read_settings(topics, with_configs);
    for (Topics::Topic& topic : topics.topics) {
        const auto known = configs_.find(topic.name);
        topic.settings_unknown = known == configs_.end();
        if (!topic.settings_unknown) topic.configs = known->second;
        topic.settings_forbidden = forbidden_settings_.contains(topic.name);
        if (retention_defaults_.contains(topic.name))
            topic.defaults = retention_defaults_.at(topic.name);
        const auto defaults = cluster_defaults_.find(topic.name);
        if (defaults != cluster_defaults_.end()) topic.local_configs = defaults->second;
    }
    // After the settings, because a link records an override before it sets it.
    SEALANE_CO_CHECK(co_await local_settings_.add_to(topics, context_.world.now() + kPatience));
    SEALANE_CO_CHECK(co_await changes_.check_not_restored());
    if (pair_ && !pair_->word().writes) co_return Status{};
    send_topics(std::move(topics));
    co_return Status{};
}

void SourceSession::send_topics(Topics topics) {
    std::ranges::sort(topics.topics, {}, &Topics::Topic::name);
    told_topics_.clear();
    // A pair's standby only holds copies, whose ends the idle link to the primary has no use for.
    const bool is_idle =
        !context_.half.pair.empty() && std::ranges::all_of(feeds_, [](const RecordFeed& feed) {
            return feed.assignments().empty();
        });
    for (const Topics::Topic& topic : topics.topics)
        told_topics_[topic.name] = is_idle && topic.is_copy ? 0 : topic.partition_count;
    const bool is_first = !std::exchange(has_reported_topics_, true);
    if (!id_.is_zero()) topics = reports_.encode(std::move(topics));
    const bool has_news = is_first || !topics.topics.empty() || !topics.removed.empty();
    send_report(std::move(topics), has_news);
}

// Also of partitions that are not read: a link that is paused or stopped falls behind as well. A
// leader that does not answer leaves only its own partitions unknown. Of those that are read it has
// told the ends already. A pair's standby needs the log starts too, so they are asked for.
void SourceSession::tell_ends() {
    std::vector<Ends> known;
    std::map<BrokerId, std::map<TopicPartition, LeaderEpoch>> by_leader;
    for (const TopicPartition& partition : reported_partitions()) {
        if (const auto end =
                context_.half.common_pair().empty() ? fetched_end(partition) : std::nullopt) {
            known.push_back(ends_of(partition, Offset(0), *end));
        } else if (const auto leader = context_.cluster.metadata().leader(partition)) {
            by_leader[leader->broker].emplace(partition, kNoLeaderEpoch);
        }
    }
    send_ends(kNoBroker, std::move(known));
    for (auto& [leader, partitions] : by_leader) {
        if (!telling_.insert(leader).second) continue;
        tasks_.spawn([this, leader, led = std::move(partitions)] {
            return tell_ends_at(leader, led);
        });
    }
}

Task<void> SourceSession::tell_ends_at(BrokerId leader, std::map<TopicPartition, LeaderEpoch> led) {
    const auto logs = co_await client::log_extents(
        context_.cluster,
        leader,
        std::move(led),
        context_.half.reads_committed(),
        context_.world.now() + kPatience
    );
    // The standby must not follow the retention of a snapshot.
    const bool is_current = (co_await changes_.check_not_restored()).has_value();
    telling_.erase(leader);
    std::vector<Ends> report;
    for (const auto& [partition, log] : logs) {
        if (!log) continue;
        // A fetch also sees the records that wait for a synchronous standby.
        const Offset end = std::max(log->end, fetched_end(partition).value_or(log->end));
        report.push_back(ends_of(partition, is_current ? log->start : Offset(0), end));
    }
    send_ends(leader, std::move(report));
}

std::vector<TopicPartition> SourceSession::reported_partitions() const {
    std::vector<TopicPartition> all;
    for (const auto& [topic, partitions] : told_topics_)
        for (std::int32_t i = 0; i < partitions; ++i) all.push_back({topic, PartitionId(i)});
    if (!is_worker_) return all;
    for (const RecordFeed& feed : feeds_)
        for (const auto& [assignment, partition] : feed.assignments()) all.push_back(partition);
    return all;
}

std::optional<Offset> SourceSession::fetched_end(const TopicPartition& partition) const {
    for (const RecordFeed& feed : feeds_)
        if (const auto end = feed.end(partition, context_.world.now() + -kEndsHold)) return end;
    return std::nullopt;
}

Ends SourceSession::ends_of(const TopicPartition& partition, Offset start, Offset end) const {
    Ends ends{0, start, end, partition.topic, partition.partition};
    for (const RecordFeed& feed : feeds_)
        ends.assignment = std::max(ends.assignment, feed.assignment_of(partition));
    return ends;
}

void SourceSession::send_ends(BrokerId group, std::vector<Ends> report) {
    if (report.empty()) return;
    if (id_.is_zero()) {
        for (Ends& one : report) stream_->send(std::move(one));
        return;
    }
    EndsChanges changes = reports_.encode(group, std::move(report));
    const bool has_news = !changes.changed.empty() || !changes.removed.empty();
    send_report(std::move(changes), has_news);
}

Task<void> SourceSession::group_loop() {
    for (int round = 0; !tasks_.stopping();) {
        const Status told = co_await tell_groups();
        if (told && round++ % kConfigsEvery == 0) co_await report_group_settings();
        if (!told) permissions_.note(SourcePermissions::Part::kGroups, told);
        if (!told && !tasks_.stopping())
            log_.warning(
                "group offsets of the source cannot be read",
                {{"link", context_.half.link}, {"error", told.error()}}
            );
        co_await tasks_.sleep(context_.config.group_interval);
    }
}

Task<Status> SourceSession::tell_groups() {
    SEALANE_CO_TRY(
        const auto listed, co_await admin_.list_groups(context_.world.now() + kPatience)
    );
    // A pair's log is created with its first group, so the cached metadata may lack it.
    std::set<std::string> unknown_logs;
    for (const auto& group : listed)
        if (const auto key = config::PairKey::parse(group.group_id);
            key && !pair_group(context_.cluster.metadata(), group.group_id))
            unknown_logs.insert(config::pair_groups_log(key->pair));
    if (!unknown_logs.empty())
        SEALANE_CO_CHECK(co_await context_.cluster.refresh(
            std::move(unknown_logs), context_.world.now() + kPatience
        ));
    std::vector<std::string> names;
    std::set<std::string> with_members;
    std::map<std::string, std::string> of_pairs;  // from the listed name to the applications' name
    for (const auto& group : listed) {
        const auto key = pair_group(context_.cluster.metadata(), group.group_id);
        // The pair's own links replicate these groups with its log.
        if (key && key->pair == context_.half.pair) continue;
        const std::string name = key ? std::string(key->key) : group.group_id;
        if (!groups_.takes(name) || !asked_groups_.takes(name)) continue;
        if (is_restore_group(name)) continue;
        names.push_back(group.group_id);
        if (key) of_pairs[group.group_id] = name;
        const std::string& state = group.group_state;
        if (!state.empty() && state != "Empty" && state != "Dead") with_members.insert(name);
    }
    co_await permissions_.find_hidden(
        SourcePermissions::Part::kGroups, names, groups_, asked_groups_
    );
    const auto lock = groups_lock_;
    const auto turn = co_await lock->take();
    // A group may have been reported since the listing.
    const std::set<std::string> known(names.begin(), names.end());
    if (confirms_changes_)
        for (const auto& [name, told] : told_groups_)
            if (!told.offsets.empty() && !known.contains(name)) names.push_back(name);
    group_types_ = client::types_of_groups(listed);
    // Those without an answer have a coordinator that moves; the next round has them.
    auto committed = co_await client::fetch_group_offsets(
        context_.cluster,
        std::move(names),
        group_types_,
        client::UnsetStart::kZero,
        context_.world.now() + kPatience
    );
    for (const auto& [listed_name, name] : of_pairs) {
        merge_pair_group(committed, group_types_, listed_name, name);
        context_.cluster.forget_coordinator(listed_name);  // no later round knows this name
    }
    co_return co_await report_offsets(committed, with_members);
}

Task<Status> SourceSession::report_offsets(
    const ReverseOffsets::AllCommitted& committed, const std::set<std::string>& with_members
) {
    Status all_read;
    if (reverse_) {
        SEALANE_CO_CHECK(co_await reverse_->refresh(committed));
        const bool is_sibling = context_.half.kind == LinkKind::kGroups;
        const auto needs_roots = [&](const TopicPartition& partition, Offset offset) {
            return topics_.takes(partition.topic) && asked_topics_.takes(partition.topic) &&
                   (is_sibling || !reverse_->upstream_of(partition, offset).empty());
        };
        // Active/active also works with clusters that store no roots.
        const Status translated = co_await root_positions_.refresh(committed, needs_roots);
        if (is_sibling) all_read = translated;
    }
    SEALANE_CO_CHECK(check_source_id());
    if (!committed.empty()) SEALANE_CO_CHECK(co_await changes_.check_not_restored());
    Groups changed;
    for (const auto& [name, offsets] : committed) {
        if (offsets) take_group(name, *offsets, with_members.contains(name), changed);
        if (!offsets) all_read = fail(offsets.error().in("group " + name));
    }
    permissions_.note(SourcePermissions::Part::kGroups, all_read);
    for (const auto& [name, told] : told_groups_) {
        if (committed.contains(name)) continue;
        take_group(name, {}, false, changed);
        context_.cluster.forget_coordinator(name);
    }
    std::erase_if(told_groups_, [&](const auto& told) { return !committed.contains(told.first); });
    if (!changed.groups.empty()) stream_->send(changed);
    co_return Status{};
}

Task<void> SourceSession::report_group_settings() {
    const auto selects = [this](const std::string& listed_name) {
        const auto key = config::PairKey::parse(listed_name);
        const std::string_view name = key ? key->key : listed_name;
        return groups_.takes(name) && asked_groups_.takes(name);
    };
    const auto names = std::views::keys(told_groups_);
    const auto read = co_await group_settings_.read(
        {names.begin(), names.end()}, selects, context_.world.now() + kPatience
    );
    if (!check_source_id()) co_return;
    Groups report{{}, {true, {}, read ? "" : read.error().to_string()}};
    for (const auto& [group, settings] : read.value_or(client::SettingsByGroup{}))
        for (const auto& [key, value] : settings)
            report.settings.all.push_back({group, key, value});
    if (report.settings == reported_group_settings_ || !co_await changes_.check_not_restored())
        co_return;
    reported_group_settings_ = report.settings;
    stream_->send(report);
}

Task<Status> SourceSession::report_changed_topics() {
    SEALANE_CO_CHECK(co_await tell_topics(true));
    co_return settings_read_;
}

Task<Status> SourceSession::report_changed_groups(std::vector<std::string> names) {
    std::erase_if(names, [this](const std::string& name) {
        return !groups_.takes(name) || !asked_groups_.takes(name) || is_restore_group(name);
    });
    const auto lock = groups_lock_;
    const auto turn = co_await lock->take();
    const auto committed = co_await client::fetch_all_committed(
        context_.cluster, std::move(names), context_.world.now() + kPatience
    );
    SEALANE_CO_CHECK(co_await changes_.check_not_restored());
    SEALANE_CO_CHECK(check_source_id());
    for (const auto& [name, offsets] : committed)
        if (!offsets) co_return fail(offsets.error().in("group " + name));
    Groups changed;
    for (const auto& [name, offsets] : committed) take_group(name, *offsets, false, changed);
    if (!changed.groups.empty()) stream_->send(changed);
    co_return Status{};
}

void SourceSession::take_group(
    const std::string& name,
    const client::GroupOffsets& committed,
    bool has_members,
    Groups& changed
) {
    Groups::Group now;
    now.name = name;
    const auto type = group_types_.find(name);
    if (type != group_types_.end()) now.type = type->second.name;
    const bool is_share =
        type != group_types_.end() && type->second.kind == client::GroupKind::kShare;
    std::vector<Groups::Offsets>& offsets = is_share ? now.start_offsets : now.offsets;
    const bool both_ways = reverse_ && reverse_->replicates(name);
    for (const auto& [partition, commit] : committed) {
        const bool is_echo = reverse_ && reverse_->is_echo(name, partition, commit);
        const bool leaves = topics_.takes(partition.topic) && asked_topics_.takes(partition.topic);
        if (leaves) {
            offsets.push_back(
                {partition.topic, partition.partition, commit.offset, commit.metadata, is_echo}
            );
            root_positions_.add_to(offsets.back());
        }
        if (!reverse_ || (!leaves && !both_ways)) continue;
        for (Groups::Upstream& upstream : reverse_->upstream_of(partition, commit.offset)) {
            upstream.is_echo = is_echo;
            now.upstream.push_back(std::move(upstream));
        }
        now.both_ways = both_ways;
        now.has_members = now.has_members || (has_members && is_echo);
    }
    auto& told = told_groups_[name];
    told.name = name;
    if (told == now) return;
    told = now;
    changed.groups.push_back(std::move(now));
}

Task<void> SourceSession::say_farewell(Farewell farewell) {
    // What the target lacks of these at the switchover would be undone by the reverse link.
    if (!farewell.called_off && flushed_epoch_ != farewell.epoch) {
        if (co_await tell_topics(true)) flushed_epoch_ = farewell.epoch;
        const LeavingNames names{topics_, asked_topics_, groups_, asked_groups_};
        if (tells_rights_) co_await rights_.tell(names, *stream_);
        if (!groups_.takes_nothing()) co_await report_group_settings();
    }
    if (!groups_.takes_nothing()) (void)co_await tell_groups();
    if (pair_)
        for (kafka::MirrorLinkEnd& end : farewell.ends)
            end.topic_id = pair_->told_id(end.topic, end.topic_id);
    ping(std::move(farewell));
}

}  // namespace sealane::mirror
