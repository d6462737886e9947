#include "common/store/web_formats.hpp"

#include "common/base/base64.hpp"
#include "common/base/text.hpp"
#include "common/identity/openssl_owner.hpp"

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <openssl/evp.h>
#include <openssl/hmac.h>

#include <array>
#include <ctime>
#include <curl/curl.h>

namespace sealane::store {
namespace {

std::string take_curl_text(char* text) {
    std::string copy = text == nullptr ? "" : text;
    curl_free(text);
    return copy;
}

std::tm utc_parts(WallTime time) {
    const std::time_t seconds = time.ms / 1000;
    std::tm parts{};
    gmtime_r(&seconds, &parts);
    return parts;
}

}  // namespace

Result<Url> Url::parse(const std::string& text) {
    const std::unique_ptr<CURLU, identity::Freer<curl_url_cleanup>> parsed(curl_url());
    const auto part = [&parsed](CURLUPart which) {
        char* found = nullptr;
        curl_url_get(parsed.get(), which, &found, 0);
        return take_curl_text(found);
    };
    const bool is_valid = curl_url_set(parsed.get(), CURLUPART_URL, text.c_str(), 0) == CURLUE_OK;
    Url url{part(CURLUPART_SCHEME), part(CURLUPART_HOST), part(CURLUPART_PATH)};
    if (!is_valid || (url.scheme != "http" && url.scheme != "https") ||
        !part(CURLUPART_USER).empty())
        return fail(
            ErrorCode::kBadConfig, "'" + text + "' is not an endpoint; write https://HOST[:PORT]"
        );
    if (const std::string port = part(CURLUPART_PORT); !port.empty()) url.host += ":" + port;
    return url;
}

std::string Url::text() const {
    return concat(scheme, "://", host, path, query.empty() ? "" : "?", query_text(query));
}

std::string url_encoded(std::string_view text) {
    if (text.empty()) return {};
    return take_curl_text(curl_easy_escape(nullptr, text.data(), static_cast<int>(text.size())));
}

std::string path_encoded(std::string_view path) {
    std::string encoded = url_encoded(path);
    for (std::size_t at = encoded.find("%2F"); at != std::string::npos;
         at = encoded.find("%2F", at))
        encoded.replace(at, 3, "/");
    return encoded;
}

std::string lower_ascii(std::string_view name) {
    std::string lower(name);
    for (char& c : lower)
        if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
    return lower;
}

std::string query_text(const QueryParameters& query) {
    std::string text;
    for (const auto& [name, value] : query)
        text += concat(text.empty() ? "" : "&", name, "=", url_encoded(value));
    return text;
}

pugi::xml_document parse_xml(std::string_view text) {
    pugi::xml_document document;
    if (!document.load_buffer(text.data(), text.size())) document.reset();
    return document;
}

boost::json::value parse_json(std::string_view text) {
    boost::system::error_code error;
    return boost::json::parse(text, error);
}

std::string json_text(const boost::json::value& document, std::string_view pointer) {
    boost::system::error_code error;
    const boost::json::value* const found = document.find_pointer(pointer, error);
    if (found == nullptr || found->is_null() || found->is_structured()) return {};
    return found->is_string() ? std::string(found->get_string()) : boost::json::serialize(*found);
}

const boost::json::array& json_items(const boost::json::value& document, std::string_view pointer) {
    static const boost::json::array none;
    boost::system::error_code error;
    const boost::json::value* const found = document.find_pointer(pointer, error);
    return found != nullptr && found->is_array() ? found->get_array() : none;
}

std::string hmac_sha256(std::string_view key, std::string_view text) {
    std::string mac(32, '\0');
    const auto* const done = HMAC(
        EVP_sha256(),
        key.data(),
        static_cast<int>(key.size()),
        reinterpret_cast<const unsigned char*>(text.data()),
        text.size(),
        reinterpret_cast<unsigned char*>(mac.data()),
        nullptr
    );
    SEALANE_ASSERT(done != nullptr);
    return mac;
}

std::string md5_base64(std::string_view bytes) {
    std::string md5(16, '\0');
    auto* const out = reinterpret_cast<unsigned char*>(md5.data());
    return EVP_Digest(bytes.data(), bytes.size(), out, nullptr, EVP_md5(), nullptr) == 1
               ? base64(md5)
               : std::string();
}

std::string compact_time(WallTime time) {
    const std::tm parts = utc_parts(time);
    std::array<char, 32> text{};
    return {text.data(), std::strftime(text.data(), text.size(), "%Y%m%dT%H%M%SZ", &parts)};
}

std::string http_time(WallTime time) {
    const std::tm parts = utc_parts(time);
    std::array<char, 48> text{};
    return {
        text.data(), std::strftime(text.data(), text.size(), "%a, %d %b %Y %H:%M:%S GMT", &parts)
    };
}

}  // namespace sealane::store
