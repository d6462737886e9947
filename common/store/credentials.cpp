#include "common/store/credentials.hpp"

#include "common/base/base64.hpp"
#include "common/base/text.hpp"
#include "common/base/words.hpp"
#include "common/config/scalar.hpp"
#include "common/store/web_formats.hpp"

#include <algorithm>

namespace sealane::store {
namespace {

// RFC 6749 makes expires_in optional. Common issuers grant at least this long.
constexpr std::int64_t kAssumedTokenSeconds = 300;

// Empty if the token is no JWT, or has no such claim.
std::string expiry_claim_of(const std::string& token) {
    const std::vector<std::string> parts = words_of(token, '.');
    if (parts.size() < 2) return {};
    return json_text(parse_json(decode_base64_url(parts[1]).value_or("")), "/exp");
}

}  // namespace

Result<TemporaryCredentials> parse_issued_credentials(std::string_view body, WallTime now) {
    const boost::json::value json = parse_json(body);
    const pugi::xml_document xml = parse_xml(body);
    const pugi::xml_node sts = xml.find_node([](pugi::xml_node node) {
        return std::string_view(node.name()) == "Credentials";
    });
    const auto field = [&](const char* name) -> std::string {
        return sts.empty() ? json_text(json, concat("/", name)) : sts.child_value(name);
    };
    Credentials issued{
        field("AccessKeyId"),
        field("SecretAccessKey"),
        field("SessionToken") + field("Token") + field("access_token") + field("accessToken")
    };
    if (issued.token.empty()) return fail(ErrorCode::kMalformed, "the response has no credentials");
    std::int64_t seconds = kAssumedTokenSeconds;
    for (const std::string& text : {expiry_claim_of(issued.token), field("expires_on")})
        if (const auto end = config::parse_int(text); end && *end > 0)
            seconds = *end - now.ms / 1000;
    seconds = config::parse_int(field("expires_in")).value_or(seconds);
    if (const auto end = config::parse_time(field("Expiration") + field("expireTime")))
        seconds = (end->ms - now.ms) / 1000;
    // A wrong clock must not cause a request for credentials before each request to the store.
    return TemporaryCredentials{
        std::move(issued), std::chrono::seconds(std::clamp<std::int64_t>(seconds, 10, 86'400))
    };
}

}  // namespace sealane::store
