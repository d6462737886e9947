#include "broker/app/live_config.hpp"

#include "broker/metadata/dynamic_config.hpp"
#include "common/config/revision_keys.hpp"

namespace sealane::broker {

using runtime::Task;

namespace {

std::string listed(const ConfigOverrides& configs) {
    std::string text;
    for (const auto& [key, value] : configs) {
        if (config::is_revision_key(key)) continue;
        text += (text.empty() ? "" : ",") + key + "=" + value;
    }
    return text;
}

}  // namespace

LiveConfig::LiveConfig(
    runtime::World& world, BrokerConfig& now, MetadataStore& metadata, std::function<void()> changed
)
    : file_(now),
      now_(now),
      metadata_(metadata),
      told_(std::move(changed)),
      log_(world.log("broker")),
      tasks_(world) {
    tasks_.on_stop([this] { metadata_.changed().notify_all(); });
}

void LiveConfig::start(std::function<void()> on_image) {
    tasks_.spawn([this, on_image = std::move(on_image)]() -> Task<void> {
        while (!tasks_.stopping()) {
            if (const auto image = metadata_.image()) {
                take(*image);
                on_image();
            }
            (void)co_await metadata_.changed().wait_until(Instant::never());
        }
    });
}

void LiveConfig::take(const Image& image) {
    const ConfigOverrides& everywhere = image.broker_configs(kNoBroker);
    const ConfigOverrides& own = image.broker_configs(file_.node_id);
    const bool same_defaults = now_.topic_defaults == topic_defaults(file_.topic_defaults, image);
    if (everywhere == everywhere_ && own == own_ && same_defaults) return;
    everywhere_ = everywhere;
    own_ = own;
    renew_settings(now_, file_, image);
    log_.info(
        "settings at run time", {{"all_brokers", listed(everywhere)}, {"this_broker", listed(own)}}
    );
    told_();
}

}  // namespace sealane::broker
