// TopicKeeper: target topics with enough partitions and the settings that they are to have.

#include "common/client/topic_settings.hpp"
#include "common/runtime/at_once.hpp"
#include "mirror/target/kafka/foreign_target.hpp"
#include "mirror/target/topic_keeper.hpp"

#include <algorithm>
#include <utility>

namespace sealane::mirror {

using runtime::Task;

namespace {

constexpr Duration kMakingPatience = 30s;
constexpr std::size_t kTopicsAtOnce = 200;
constexpr std::int32_t kPartitionsAtOnce = 2000;

std::vector<client::ConfigChange> changes_for(const std::vector<SettingChange>& changes) {
    using Operation = client::ConfigChange::Operation;
    std::vector<client::ConfigChange> all;
    for (const SettingChange& one : changes)
        all.push_back({one.name, one.value ? Operation::kSet : Operation::kDelete, one.value});
    return all;
}

}  // namespace

std::vector<Topics::Config> TopicKeeper::wanted_settings(const Topics::Topic& topic) const {
    const bool foreign = board_.foreign != nullptr;
    auto wanted =
        carried_settings(topic.configs, foreign ? TargetKind::kForeign : TargetKind::kSealane);
    if (foreign && board_.foreign->limits_times()) {
        std::erase_if(wanted, [](const auto& config) { return config.name == kTimesAhead; });
        wanted.push_back({std::string(kTimesAhead), std::to_string(INT64_MAX)});
    }
    // There a stamp would change the batches of an aggregate, which then count as not carried.
    const bool restamps = !foreign && board_.context.half.kind == LinkKind::kAggregate &&
                          (board_.target_abilities & kafka::kKeepsTimestamps) == 0;
    if (restamps)
        std::erase_if(wanted, [](const auto& c) { return c.name == "message.timestamp.type"; });
    return wanted;
}

Task<void> TopicKeeper::fit_targets(const Topics& told, bool compare) {
    TargetsNow now;
    // All topics have just been listed. Where the notes may not be read, the target is taken as it
    // is.
    const bool has_notes =
        board_.context.half.kind == LinkKind::kAggregate && board_.notebook.is_listed();
    if (has_notes && !notes_read_) {
        const Status read = co_await board_.notebook.read(board_.world().now() + kPatience);
        if (!read && is_retriable(read.error().code())) {
            unfinished_ = true;
            co_return;
        }
    }
    notes_read_ = true;
    if (compare) {
        now.settings = co_await read_settings(told);
        now.shared = co_await shared_targets();
    }
    std::vector<Topics::Topic> slice;
    std::int32_t partitions = 0;
    for (const Topics::Topic& topic : told.topics) {
        const auto carried = board_.topics.find(topic.name);
        if (carried == board_.topics.end() || carried->second.cause) continue;
        const bool full =
            slice.size() == kTopicsAtOnce || partitions + topic.partition_count > kPartitionsAtOnce;
        if (full && !slice.empty()) {
            co_await fit_slice(std::exchange(slice, {}), now);
            partitions = 0;
        }
        slice.push_back(topic);
        partitions += topic.partition_count;
    }
    co_await fit_slice(std::move(slice), now);
}

// What is ready is carried while the next ones are made.
Task<void> TopicKeeper::fit_slice(std::vector<Topics::Topic> slice, TargetsNow& now) {
    now.made = co_await create_missing(slice);
    const std::vector<Topics::Topic> topics = slice;
    co_await runtime::for_each_at_once<Topics::Topic>(
        board_.world(),
        std::move(slice),
        [this, &now](Topics::Topic topic) -> Task<void> {
            const std::string name = topic.name;
            const bool told = now.made.contains(target_of(name)) || !now.settings.empty();
            const auto fitted = co_await fit_target(std::move(topic), now);
            const auto carried = board_.topics.find(name);
            if (carried == board_.topics.end()) co_return;
            if (!fitted) unfinished_ = true;
            if (!fitted || told)
                carried->second.trouble = fitted ? *fitted : fitted.error().to_string();
        }
    );
    board_.tell();
    co_await note_settings(topics);
}

std::optional<std::vector<Topics::Config>> TopicKeeper::passed_on(const CarriedTopic& topic) const {
    if (topic.compared) return topic.configs;
    const auto& noted = board_.notebook.notes().settings;
    const auto found = noted.find(topic.source);
    if (found == noted.end()) return std::nullopt;
    std::vector<Topics::Config> configs;
    for (const auto& setting : found->second.settings)
        configs.push_back({setting.name, setting.value});
    return configs;
}

// Without it nothing is lost but what is taken back at the source while no mirror runs.
Task<void> TopicKeeper::note_settings(const std::vector<Topics::Topic>& topics) {
    if (board_.context.half.kind == LinkKind::kReplica) co_return;
    std::vector<kafka::Record> notes;
    for (const Topics::Topic& topic : topics) {
        const auto carried = board_.topics.find(topic.name);
        if (carried == board_.topics.end() || !carried->second.compared) continue;
        kafka::LinkSettings now;
        for (const Topics::Config& config : carried->second.configs)
            now.settings.push_back({config.name, config.value});
        const auto& noted = board_.notebook.notes().settings;
        const auto before = noted.find(topic.name);
        const bool same = before == noted.end() ? now.settings.empty() : before->second == now;
        if (same) continue;
        auto note = kafka::note_of(topic.name, now, board_.world().wall());
        if (note) notes.push_back(*std::move(note));
    }
    if (notes.empty()) co_return;
    const Status written =
        co_await board_.notebook.write(std::move(notes), board_.world().now() + kPatience);
    if (!written)
        log_.warning(
            "settings that were passed on cannot be noted",
            {{"link", board_.context.half.link}, {"error", written.error()}}
        );
}

Task<Result<std::string>> TopicKeeper::fit_target(Topics::Topic topic, const TargetsNow& now) {
    const Instant deadline = board_.world().now() + kPatience;
    client::ClusterClient& cluster = board_.context.cluster;
    const std::string target = target_of(topic.name);
    std::string trouble;
    if (const auto made = now.made.find(target); made != now.made.end()) {
        SEALANE_CO_TRY(trouble, co_await take_made(topic, made->second));
    }
    const client::TopicInfo* existing = cluster.metadata().topic(target);
    if (existing == nullptr)
        co_return fail(ErrorCode::kLeaderNotAvailable, "topic " + target + " is not visible yet");
    if (std::ssize(existing->partitions) < topic.partition_count) {
        SEALANE_CO_CHECK(co_await admin_.create_partitions(target, topic.partition_count, deadline)
        );
    }
    const auto there = now.settings.find(target);
    if (there != now.settings.end() && !topic.settings_unknown) {
        SEALANE_CO_TRY(
            trouble, co_await carry_settings(topic, there->second, now.shared.contains(target))
        );
    }
    if (topic.settings_unknown) trouble = "the settings of the source topic cannot be read";
    if (const client::TopicInfo* known = cluster.metadata().topic(target))
        board_.topics[topic.name].target_id = known->id;
    add_copies(topic);
    co_return trouble;
}

// By target. Settings that the target does not take must not keep the others from being set, nor
// the topic from being carried: it is made without any, and gets them one by one.
Task<std::map<std::string, TopicKeeper::Made>> TopicKeeper::create_missing(
    const std::vector<Topics::Topic>& topics
) {
    std::map<std::string, client::NewTopic> missing;
    for (const Topics::Topic& topic : topics) {
        const std::string target = target_of(topic.name);
        if (board_.context.cluster.metadata().topic(target) != nullptr) continue;
        client::NewTopic& one = missing[target];
        one.name = target;
        one.partitions = std::max(one.partitions, topic.partition_count);
        for (const auto& config : wanted_settings(topic)) one.configs[config.name] = config.value;
    }
    std::map<std::string, Made> made;
    for (const bool bare : {false, true}) {
        std::vector<client::NewTopic> wanted;
        for (auto& [name, topic] : missing) {
            if (bare) topic.configs.clear();
            wanted.push_back(topic);
        }
        if (wanted.empty()) break;
        auto done = co_await admin_.create_topics(
            std::move(wanted), board_.world().now() + kMakingPatience
        );
        for (auto& [name, status] : done) {
            const bool try_bare =
                !bare && !status && client::refuses_settings(status.error().code());
            if (!try_bare) missing.erase(name);
            made[name] = {std::move(status), bare};
        }
    }
    std::set<std::string> hidden;  // made by somebody else since they were listed
    for (const auto& [name, one] : made)
        if (!one.status && one.status.error().code() == ErrorCode::kTopicAlreadyExists)
            hidden.insert(name);
    if (hidden.size() < made.size())
        log_.info(
            "topics created",
            {{"link", board_.context.half.link}, {"topics", made.size() - hidden.size()}}
        );
    if (!hidden.empty())
        (void)co_await board_.context.cluster.refresh(
            std::move(hidden), board_.world().now() + kPatience
        );
    co_return made;
}

Task<Result<std::string>> TopicKeeper::take_made(const Topics::Topic& topic, const Made& made) {
    std::string refused;
    if (!made.status && made.status.error().code() == ErrorCode::kTopicAlreadyExists)
        co_return refused;
    if (!made.status) co_return fail(made.status.error());
    const std::vector<Topics::Config> wanted = wanted_settings(topic);
    if (made.bare) {
        SEALANE_CO_TRY(
            refused, co_await change_settings(target_of(topic.name), to_pass_on({}, wanted))
        );
    }
    CarriedTopic& carried = board_.topics[topic.name];
    carried.configs = wanted;
    carried.compared = true;
    co_return refused;
}

Task<Result<std::string>> TopicKeeper::carry_settings(
    const Topics::Topic& topic, const TargetSettings& there, bool shared
) {
    const std::vector<Topics::Config> wanted = wanted_settings(topic);
    const CarriedTopic& carried = board_.topics[topic.name];
    std::vector<SettingChange> changes;
    std::string trouble;
    if (board_.context.half.kind == LinkKind::kReplica) {
        changes = to_be_equal(wanted, there);
    } else if (const auto before = passed_on(carried)) {
        changes = to_pass_on(*before, wanted);
        // Whoever changed how records are kept while no mirror ran.
        if (!carried.compared && !shared)
            for (SettingChange& change : to_fit(wanted, there))
                if (std::ranges::find(changes, change.name, &SettingChange::name) == changes.end())
                    changes.push_back(std::move(change));
    } else {
        changes = to_fit(wanted, there);
        // Whose links want what is not known here.
        if (shared && !changes.empty())
            trouble = changes.front().name +
                      " differs from the source's; other links fill the topic too, so it is left "
                      "as it is";
        if (shared) changes.clear();
    }
    if (!changes.empty()) {
        SEALANE_CO_TRY(trouble, co_await change_settings(carried.target, std::move(changes)));
    }
    CarriedTopic& now = board_.topics[topic.name];
    now.configs = wanted;
    now.compared = true;
    co_return trouble;
}

Task<Result<std::string>> TopicKeeper::change_settings(
    std::string target, std::vector<SettingChange> changes
) {
    const Instant deadline = board_.world().now() + kPatience;
    client::ConfigResource resource;
    resource.name = target;
    const Status all = co_await admin_.alter_configs(resource, changes_for(changes), deadline);
    if (all) co_return std::string();
    if (!client::refuses_settings(all.error().code())) co_return fail(all.error());
    std::string refused;
    for (const SettingChange& change : changes) {
        const Status one = co_await admin_.alter_configs(resource, changes_for({change}), deadline);
        if (!one)
            refused += (refused.empty() ? "" : "; ") + change.name +
                       " is not taken by the target: " + one.error().detail();
    }
    co_return refused;
}

Task<std::map<std::string, TargetSettings>> TopicKeeper::read_settings(const Topics& told) {
    std::map<std::string, TargetSettings> all;
    std::vector<std::string> names;
    for (const Topics::Topic& topic : told.topics) {
        const auto carried = board_.topics.find(topic.name);
        if (carried == board_.topics.end() || carried->second.cause) continue;
        if (board_.context.cluster.metadata().topic(carried->second.target) != nullptr)
            names.push_back(carried->second.target);
    }
    if (names.empty()) co_return all;
    const auto read = co_await client::read_topic_settings(
        board_.context.cluster,
        std::move(names),
        carried_setting_names(),
        board_.world().now() + kPatience
    );
    if (!read) unfinished_ = true;
    if (!read) co_return all;
    for (const auto& [name, settings] : *read)
        for (const auto& [key, setting] : settings) all[name][key] = {setting.value, setting.own};
    co_return all;
}

Task<std::set<std::string>> TopicKeeper::shared_targets() {
    std::set<std::string> shared;
    if (board_.foreign != nullptr || board_.context.half.kind == LinkKind::kReplica)
        co_return shared;
    const auto answer = co_await board_.context.cluster.send_any(
        kafka::MirrorLinksRequest{}, board_.world().now() + kPatience
    );
    if (!answer) unfinished_ = true;
    if (!answer) co_return shared;
    for (const auto& link : answer->links) {
        if (link.name == board_.context.half.link) continue;
        for (const auto& topic : link.topics) shared.insert(topic.target_topic);
    }
    co_return shared;
}

}  // namespace sealane::mirror
