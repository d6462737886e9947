#pragma once
// LinkNotebook: what is noted about a link at its target (common/kafka/records/link_note.hpp).
// People write there through the command line, and the link's mirror does.

#include "common/client/cluster_client.hpp"
#include "common/kafka/records/link_note.hpp"
#include "common/kafka/records/link_position.hpp"

#include <string>
#include <vector>

namespace sealane::client {

class LinkNotebook {
 public:
    LinkNotebook(ClusterClient& cluster, std::string_view link)
        : cluster_(cluster), partition_{kafka::positions_topic_of(link), kafka::kLinkNotes} {}

    // Everything that is there now; goes on where the last call ended. Without a topic: nothing.
    [[nodiscard]] runtime::Task<Status> read(Instant deadline);
    // Whether the cluster's metadata, as last seen, has a topic for them.
    [[nodiscard]] bool is_listed() const {
        return cluster_.metadata().topic(partition_.topic) != nullptr;
    }
    [[nodiscard]] const kafka::LinkNotes& notes() const { return notes_; }
    // All of them, durable when it returns; read() has them. Makes the topic where there is none.
    [[nodiscard]] runtime::Task<Status> write(std::vector<kafka::Record> notes, Instant deadline);

 private:
    ClusterClient& cluster_;
    TopicPartition partition_;
    Uuid topic_id_;
    kafka::LinkNotes notes_;
    Offset next_{0};
};

}  // namespace sealane::client
