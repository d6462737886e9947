#pragma once
// URLs, XML, JSON and digests as the clouds use them, through libcurl, pugixml, Boost.JSON and
// OpenSSL. No I/O.

#include "common/base/result.hpp"
#include "common/base/time.hpp"

#include <boost/json/array.hpp>
#include <boost/json/value.hpp>

#include <map>
#include <pugixml.hpp>
#include <string>

namespace sealane::store {

using QueryParameters = std::map<std::string, std::string>;

struct Url {
    std::string scheme;
    std::string host;       // with the port, if it has one
    std::string path = {};  // encoded
    QueryParameters query = {};

    // kBadConfig: it is not an http or https URL. The query is dropped.
    [[nodiscard]] static Result<Url> parse(const std::string& text);
    [[nodiscard]] std::string text() const;
};
[[nodiscard]] std::string url_encoded(std::string_view text);
// Keeps the slashes.
[[nodiscard]] std::string path_encoded(std::string_view path);
[[nodiscard]] std::string lower_ascii(std::string_view name);
// Sorted by name. It is also the body of a form.
[[nodiscard]] std::string query_text(const QueryParameters& query);

// These two return an empty document for text that is malformed or cut short.
[[nodiscard]] pugi::xml_document parse_xml(std::string_view text);
[[nodiscard]] boost::json::value parse_json(std::string_view text);
// The string, number or boolean at a JSON pointer such as "/error/message". Empty if there is none.
[[nodiscard]] std::string json_text(const boost::json::value& document, std::string_view pointer);
[[nodiscard]] const boost::json::array& json_items(
    const boost::json::value& document, std::string_view pointer
);

[[nodiscard]] std::string hmac_sha256(std::string_view key, std::string_view text);
// Empty if OpenSSL offers no MD5.
[[nodiscard]] std::string md5_base64(std::string_view bytes);
// "20270301T095900Z", and "Mon, 01 Mar 2027 09:59:00 GMT".
[[nodiscard]] std::string compact_time(WallTime time);
[[nodiscard]] std::string http_time(WallTime time);

}  // namespace sealane::store
