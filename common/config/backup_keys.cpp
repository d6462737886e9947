#include "common/config/backup_keys.hpp"

#include "common/base/text.hpp"
#include "common/config/link_keys.hpp"
#include "common/config/service_access.hpp"
#include "common/config/store_encryption.hpp"

#include <algorithm>

namespace sealane::config {

namespace {

std::string store_key(std::string key, char separator) {
    std::ranges::replace(key, '_', separator);
    return key;
}

void read_http_url(ObjectReader& reader, std::string_view key, std::string& url) {
    if (reader.optional(key, url) && !url.starts_with("https://") && !url.starts_with("http://"))
        reader.wrong(key, "'" + url + "' is not a URL", "write https://HOST[:PORT]");
}

void check_one_of(
    ObjectReader& reader,
    std::string_view key,
    const std::string& value,
    const std::vector<std::string_view>& valid
) {
    if (value.empty() || std::ranges::count(valid, value) > 0) return;
    std::string advice = "write ";
    for (const std::string_view& one : valid)
        advice += concat(&one == &valid.front() ? "" : &one == &valid.back() ? " or " : ", ", one);
    reader.wrong(key, "'" + value + "' is not valid", advice);
}

void read_store_auth(ObjectReader& reader, StoreAccess& access, char separator) {
    StoreAuth& auth = access.auth;
    const bool has_auth = reader.object("auth", [&](ObjectReader& inner) {
        inner.required("method", auth.method, not_empty());
        check_one_of(inner, "method", auth.method, auth_methods_of(access));
        read_http_url(inner, "endpoint", auth.endpoint);
        if (access.is_gcs()) return;
        inner.optional(store_key("token_file", separator), auth.token_file, not_empty());
        inner.optional(
            store_key(access.is_s3() ? "role_arn" : "client_id", separator), auth.role, not_empty()
        );
        if (access.is_azure())
            inner.optional(store_key("tenant_id", separator), auth.tenant, not_empty());
    });
    if (reader.optional("credentials", access.credentials_file, not_empty()) == has_auth)
        reader.wrong(
            "url",
            "a bucket needs either credentials or auth",
            concat(
                "write credentials: FILE, or auth: {method: ", auth_methods_of(access).front(), "}"
            )
        );
}

}  // namespace

void read_store_access(ObjectReader& reader, StoreAccess& access, char separator) {
    const bool has_key = reader.optional("key", access.key_file, not_empty());
    if (access.key_file == "none") access.key_file.clear();
    if (access.is_folder()) return;
    if (!access.is_s3() && !access.is_gcs() && !access.is_azure()) {
        reader.wrong(
            "url", "'" + access.url + "' is not a store", concat("write ", kStoreUrlForms)
        );
        return;
    }
    if (!has_key)
        reader.wrong(
            "url",
            "a store in a bucket needs a key",
            "write key: FILE, which `sealane backup init` creates, or key: none to store plain text"
        );
    read_store_auth(reader, access, separator);
    read_http_url(reader, "endpoint", access.endpoint);
    reader.optional("ca", access.ca_file, not_empty());
    if (access.ca_file == kSystemCa) access.ca_file.clear();
    if (reader.optional("proxy", access.proxy, not_empty()) && access.proxy.contains('@'))
        reader.wrong(
            "proxy",
            "this file is not secret, so it must not have the proxy's password",
            "set https_proxy in the mirror's environment instead"
        );
    if (!access.is_azure())
        reader.optional(store_key("kms_key", separator), access.kms_key, not_empty());
    if (access.is_gcs()) return;
    // The archive classes are left out, because a restore could not read them.
    const std::string storage_class = store_key("storage_class", separator);
    reader.optional(storage_class, access.storage_class, not_empty());
    if (access.is_azure())
        return check_one_of(reader, storage_class, access.storage_class, {"Hot", "Cool", "Cold"});
    check_one_of(
        reader,
        storage_class,
        access.storage_class,
        {"STANDARD",
         "STANDARD_IA",
         "ONEZONE_IA",
         "INTELLIGENT_TIERING",
         "GLACIER_IR",
         "REDUCED_REDUNDANCY"}
    );
    reader.optional("sse", access.sse, not_empty());
    if (const std::string why = sse_problem(access); !why.empty())
        reader.wrong("sse", why, "write the value that the bucket's policy demands, or remove sse");
    reader.optional("region", access.region, not_empty());
    reader.optional("addressing", access.addressing, not_empty());
    check_one_of(reader, "addressing", access.addressing, {"host", "path"});
}

void read_backup_schedule(ObjectReader& reader, BackupScheduleKeys keys, BackupSchedule& schedule) {
    constexpr std::int64_t kTenYearsMs = to_ms(3650 * 24h);
    reader.optional(keys.interval, schedule.interval, millis(100, to_ms(1h)));
    reader.optional(keys.keep, schedule.keep, millis(10'000, kTenYearsMs));
    schedule.full_every = std::chrono::milliseconds(to_ms(schedule.keep) / 3);
    reader.optional(keys.full_every, schedule.full_every, millis(1000, kTenYearsMs));
    schedule.full_bandwidth = read_bandwidth(reader, keys.full_bandwidth);
}

}  // namespace sealane::config
