#pragma once
// LocalSettings: keeps an override from flowing back after a failover. A replica link that
// overrides or does not copy a setting records that at its target. The source side of the
// reverse link reads the record there and reports it with each topic.

#include "common/link/link_notebook.hpp"
#include "mirror/config/mirror_config.hpp"
#include "mirror/transport/frames.hpp"

#include <map>

namespace sealane::mirror {

class LocalSettings {
 public:
    LocalSettings(client::ClusterClient& source, const HalfConfig& half)
        : source_(source), half_(half) {}

    // Adds to `local_configs` of the topics what the reverse links have recorded.
    [[nodiscard]] runtime::Task<Status> add_to(Topics& topics, Instant deadline);

 private:
    [[nodiscard]] runtime::Task<Result<std::vector<std::string>>> reverse_links_by_name(
        Instant deadline
    );

    client::ClusterClient& source_;
    const HalfConfig& half_;
    std::map<std::string, client::LinkNotebook> notebooks_;  // by link
};

}  // namespace sealane::mirror
