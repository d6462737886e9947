#pragma once
// LocalSettings: keeps an override from flowing back after a failover. A replica link that
// overrides or does not copy a setting records that at its target. Once that cluster is the
// primary, the source side of the reverse link reads the record and reports it with each topic.

#include "common/link/link_notebook.hpp"
#include "mirror/transport/frames.hpp"

#include <map>

namespace sealane::mirror {

class LocalSettings {
 public:
    explicit LocalSettings(client::ClusterClient& source) : source_(source) {}

    // Fills `local_configs` of the topics, from the notes of `topics.reverse_links`.
    [[nodiscard]] runtime::Task<Status> add_to(Topics& topics, Instant deadline);

 private:
    client::ClusterClient& source_;
    std::map<std::string, client::LinkNotebook> notebooks_;  // by link
};

}  // namespace sealane::mirror
