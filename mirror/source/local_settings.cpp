#include "mirror/source/local_settings.hpp"

namespace sealane::mirror {

runtime::Task<Status> LocalSettings::add_to(Topics& topics, Instant deadline) {
    for (const ReverseLink& link : topics.reverse_links) {
        if (link.follows) continue;  // nothing is replicated from a standby
        client::LinkNotebook& notebook =
            notebooks_.try_emplace(link.name, source_, link.name).first->second;
        if (notebook.is_listed()) SEALANE_CO_CHECK(co_await notebook.read(deadline));
        for (Topics::Topic& topic : topics.topics) {
            const auto noted = notebook.notes().settings.find(topic.name);
            if (noted == notebook.notes().settings.end() || !topic.local_configs.empty()) continue;
            for (const auto& setting : noted->second.settings)
                topic.local_configs.push_back({setting.name, setting.value});
        }
    }
    co_return Status{};
}

}  // namespace sealane::mirror
