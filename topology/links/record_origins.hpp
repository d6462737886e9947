#pragma once
// Looks up the root of records: the site, partition and offset to which a producer wrote them.

#include "common/client/cluster_client.hpp"
#include "common/kafka/messages/mirror_roots.hpp"

#include <boost/json/object.hpp>

namespace sealane::topology {

// The clusters whose records reach this one, as its links have last reported them, by cluster ID.
// The result is empty if the reports cannot be read.
using SiteNames = std::map<std::string, std::string>;
[[nodiscard]] runtime::Task<SiteNames> read_site_names(
    client::ClusterClient& cluster, Instant deadline
);

struct RecordOrigin {
    std::string site;  // its cluster ID if no link has reported its name
    std::string cluster_id;
    TopicPartition partition;
    Offset offset;

    [[nodiscard]] std::string to_string() const;
    [[nodiscard]] boost::json::object json() const;
};

class RecordOrigins {
 public:
    explicit RecordOrigins(client::ClusterClient& cluster) : cluster_(cluster) {}
    // Returns nothing for a record that no aggregate link has written. One request serves many
    // records in ascending order.
    [[nodiscard]] runtime::Task<Result<std::optional<RecordOrigin>>> find(
        TopicPartition partition, Offset offset, Instant deadline
    );

 private:
    struct Window {
        Offset from{0};
        Offset end{0};
        std::vector<kafka::RootRange> ranges = {};
    };
    [[nodiscard]] runtime::Task<Result<Window>> read_window(
        TopicPartition partition, Offset from, Instant deadline
    );

    client::ClusterClient& cluster_;
    std::map<TopicPartition, Window> windows_;
    SiteNames names_;
    Instant next_names_;
};

}  // namespace sealane::topology
