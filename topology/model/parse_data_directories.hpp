#pragma once
// Reads the `data_dir` of a broker, which is one directory or a list.

#include "common/config/object_reader.hpp"
#include "topology/model/text_codec.hpp"
#include "topology/model/topology.hpp"

namespace sealane::topology {

inline void read_data_directories(config::ObjectReader& r, Broker& broker) {
    const config::Node* const node = r.peek("data_dir");
    if (node == nullptr || node->kind != config::Node::Kind::kSequence) {
        r.optional("data_dir", broker.data_dir, config::not_empty());
        return;
    }
    std::vector<std::string> paths;
    r.optional("data_dir", paths, config::not_empty());
    std::string list;
    for (const std::string& path : paths) list += (list.empty() ? "" : ",") + path;
    if (!paths.empty() && list.empty())
        r.wrong("data_dir", "the path is empty", "name a directory");
    broker.data_dir = Text{list, node->mark};
}

}  // namespace sealane::topology
