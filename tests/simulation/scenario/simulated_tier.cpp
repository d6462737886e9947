#include "tests/simulation/scenario/simulated_tier.hpp"

#include "common/base/coverage_marks.hpp"
#include "common/base/text.hpp"
#include "common/client/admin.hpp"

namespace sealane::simulation {
namespace {

using runtime::Task;

constexpr const char* kTierFolder = "/bucket";

Task<Status> enable_tier(client::ClusterClient& cluster) {
    const Instant deadline = cluster.world().now() + 2s;
    const client::ConfigChange enable{.key = "remote.storage.enable", .value = "true"};
    client::Admin admin(cluster);
    SEALANE_CO_TRY(const auto topics, co_await admin.list_topics(deadline));
    for (const client::TopicInfo& topic : topics) {
        if (topic.name.starts_with("__")) continue;
        const client::ConfigResource resource{.name = topic.name};
        SEALANE_CO_TRY(auto settings, co_await admin.describe_configs(resource, deadline));
        if (settings["cleanup.policy"].value != "delete" || settings[enable.key].value == "true")
            continue;
        if (const Status done = co_await admin.alter_configs(resource, {enable}, deadline); !done)
            cluster.world().log("tiering").info("failed", {{"error", done.error().in(topic.name)}});
    }
    co_return Status{};
}

class TierEnablerProgram final : public Program {
 public:
    TierEnablerProgram(SimWorld& world, client::ClientOptions options)
        : world_(world), options_(std::move(options)) {}
    Task<Status> run() override {
        co_await keep_tier_enabled(world_, options_);
        co_return Status{};
    }

 private:
    SimWorld& world_;
    client::ClientOptions options_;
};

}  // namespace

void configure_tier(broker::BrokerConfig& config) {
    config.tier.store.url = kTierFolder;
    config.tier.interval = 500ms;
    // A snapshot of a disk can be restored only within this time.
    config.tier.unnamed_lifetime = 20s;
    config.tier.deleted_lifetime = 10s;
    config.topic_defaults.local_retention_ms = 100;
}

void add_tier(ReplicatedPlan& plan, std::uint64_t seed) {
    for (NodePlan& node : plan.nodes) configure_tier(node.config);
    Rng rng(seed ^ 0x7469'6572ULL);
    for (TopicPlan& topic : plan.topics) {
        if (topic.configs.contains("cleanup.policy")) continue;
        topic.configs["remote.storage.enable"] = "true";
        // With a limit in bytes, replicas roll at equal offsets more often.
        if (rng.chance(1, 2)) continue;
        topic.configs["local.retention.ms"] = "60000";
        topic.configs["local.retention.bytes"] = std::to_string(rng.between(1, 8) * 1024);
    }
}

std::shared_ptr<Disk> make_tier_volume() {
    auto volume = std::make_shared<Disk>();
    volume->is_remote = true;
    volume->make_directories(kTierFolder);
    volume->sync_directory(kTierFolder);
    volume->faults.latency = 2ms;
    return volume;
}

SimProcess::Factory with_tier_volume(SimProcess::Factory broker, std::shared_ptr<Disk> volume) {
    return [broker = std::move(broker), volume = std::move(volume)](SimWorld& world) {
        world.disk().mounts[kTierFolder] = volume;
        return broker(world);
    };
}

Task<void> keep_tier_enabled(SimWorld& world, client::ClientOptions options) {
    while (true) {
        client::ClusterClient cluster(world, options);
        (void)co_await enable_tier(cluster);
        co_await cluster.stop();
        co_await world.sleep(2s);
    }
}

SimProcess::Factory tier_enabler_program(client::ClientOptions options) {
    return [options = std::move(options)](SimWorld& world) {
        return std::make_unique<TierEnablerProgram>(world, options);
    };
}

TierReadCount::TierReadCount() : outer_observer_(std::exchange(mark_observer, &observe)) {
    current_ = this;
}

TierReadCount::~TierReadCount() {
    mark_observer = outer_observer_;
    current_ = nullptr;
}

void TierReadCount::observe(std::string_view mark) {
    if (mark == "fetch-from-tier") ++current_->count_;
    if (current_->outer_observer_ != nullptr) current_->outer_observer_(mark);
}

void TierReadCount::add_to(std::string& notes) const {
    if (count_ > 0) notes += concat(notes.empty() ? "" : ", ", count_, " reads from the tier");
}

}  // namespace sealane::simulation
