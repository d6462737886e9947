#pragma once
// A record as `topic consume --output=json` prints it.

#include "common/client/consumer.hpp"

#include <boost/json/object.hpp>

#include <set>

namespace sealane::topology {

// {"topic", "partition", "offset", "timestamp" (ms), "key", "value", "headers": [{"key",
// "value"}]}. What is there is text or null; bytes that are no UTF-8 stand as base64 under
// "key_base64", "value_base64" instead.
[[nodiscard]] boost::json::object record_json(const client::ConsumerRecord& record);
// The reverse, for one such line or one of `kcat -J`. It reads only the key, the value and the
// headers. A missing value is an error, because a tombstone would delete its key. Fails with
// kInvalidRecord.
[[nodiscard]] Result<kafka::Record> parse_record_json(std::string_view line);
// The same, which also adds to `ignored` the first few members whose loss the user may not expect.
[[nodiscard]] Result<kafka::Record> parse_record_json(
    std::string_view line, std::set<std::string>& ignored
);
// A parsed element takes many times the memory of its text, so this counts them before parsing.
[[nodiscard]] bool has_too_many_elements(std::string_view line);

}  // namespace sealane::topology
