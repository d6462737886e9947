#pragma once
// A record as `topic consume --output=json` prints it.

#include "common/client/consumer.hpp"

#include <boost/json/object.hpp>

namespace sealane::topology {

// {"topic", "partition", "offset", "timestamp" (ms), "key", "value", "headers": [{"key",
// "value"}]}. What is there is text or null; bytes that are no UTF-8 stand as base64 under
// "key_base64", "value_base64" instead.
[[nodiscard]] boost::json::object record_json(const client::ConsumerRecord& record);

}  // namespace sealane::topology
