#include "topology/cluster/record_json.hpp"

#include "common/base/base64.hpp"
#include "common/base/printable.hpp"

#include <boost/json/array.hpp>

namespace sealane::topology {
namespace {

void add_bytes(
    boost::json::object& to, const std::string& name, const std::optional<BufferSlice>& bytes
) {
    if (!bytes) {
        to[name] = nullptr;
    } else if (is_utf8(bytes->text())) {
        to[name] = bytes->text();
    } else {
        to[name + "_base64"] = base64(bytes->text());
    }
}

}  // namespace

boost::json::object record_json(const client::ConsumerRecord& record) {
    boost::json::object json{
        {"topic", record.partition.topic},
        {"partition", record.partition.partition.value},
        {"offset", record.record.offset.value},
        {"timestamp", record.record.timestamp.ms},
    };
    add_bytes(json, "key", record.record.key);
    add_bytes(json, "value", record.record.value);
    boost::json::array headers;
    for (const kafka::RecordHeader& header : record.record.headers) {
        boost::json::object one{{"key", header.key}};
        add_bytes(one, "value", header.value);
        headers.push_back(std::move(one));
    }
    json["headers"] = std::move(headers);
    return json;
}

}  // namespace sealane::topology
