#include "common/identity/scram_dump.hpp"

#include "common/base/base64.hpp"

#include <boost/json/parse.hpp>

namespace sealane::identity {
namespace {

std::string dumped_text(const boost::json::object& object, std::string_view key) {
    const boost::json::value* const value = object.if_contains(key);
    return value != nullptr && value->is_string() ? std::string(value->get_string()) : "";
}

std::int64_t dumped_number(const boost::json::object& object, std::string_view key) {
    const boost::json::value* const value = object.if_contains(key);
    return value != nullptr && value->is_int64() ? value->get_int64() : 0;
}

Status apply_scram_record(std::string_view payload, ScramCredentials& credentials) {
    boost::system::error_code broken;
    const boost::json::value record = boost::json::parse(payload, broken);
    const boost::json::value* const found =
        record.is_object() ? record.get_object().if_contains("data") : nullptr;
    if (found == nullptr || !found->is_object())
        return fail(ErrorCode::kMalformed, "the record is incomplete");
    const std::string type = dumped_text(record.get_object(), "type");
    if (!type.ends_with("USER_SCRAM_CREDENTIAL_RECORD")) return {};
    const boost::json::object& data = found->get_object();
    const std::int64_t mechanism = dumped_number(data, "mechanism");
    if (mechanism != 1 && mechanism != 2)
        return fail(ErrorCode::kMalformed, "the mechanism is unknown");
    const std::pair key{dumped_text(data, "name"), static_cast<ScramMechanism>(mechanism)};
    credentials.erase(key);
    if (type.starts_with("REMOVE_")) return {};
    const std::int64_t iterations = dumped_number(data, "iterations");
    if (iterations < kMinScramIterations || iterations > kMaxScramIterations)
        return fail(ErrorCode::kMalformed, "the iterations must be 4096 to 16384");
    ScramCredential& credential = credentials[key];
    credential.iterations = static_cast<std::int32_t>(iterations);
    SEALANE_TRY(credential.salt, decode_base64(dumped_text(data, "salt")));
    SEALANE_TRY(credential.stored_key, decode_base64(dumped_text(data, "storedKey")));
    SEALANE_TRY(credential.server_key, decode_base64(dumped_text(data, "serverKey")));
    if (credential.salt.empty() || credential.stored_key.empty() || credential.server_key.empty())
        return fail(ErrorCode::kMalformed, "the salt or a key is missing");
    return {};
}

}  // namespace

Result<ScramCredentials> read_scram_dump(std::istream& dump) {
    constexpr std::string_view kPayload = "payload: ";
    ScramCredentials credentials;
    std::string line;
    for (std::int64_t number = 1; std::getline(dump, line); ++number) {
        const std::size_t at = line.find(kPayload);
        if (at == std::string::npos || !line.contains("USER_SCRAM_CREDENTIAL_RECORD")) continue;
        const Status applied =
            apply_scram_record(std::string_view(line).substr(at + kPayload.size()), credentials);
        if (!applied) return fail(applied.error().in("line " + std::to_string(number)));
    }
    return credentials;
}

}  // namespace sealane::identity
