#include "common/config/backup_keys.hpp"

namespace sealane::config {

void read_store_access(ObjectReader& reader, StoreAccess& access) {
    const bool has_key = reader.optional("key", access.key_file, not_empty());
    if (access.key_file == "none") access.key_file.clear();
    if (!access.is_s3()) {
        if (access.url.contains("://"))
            reader.wrong(
                "url",
                "'" + access.url + "' is not a store",
                "write s3://BUCKET/PREFIX or the path of a folder"
            );
        return;
    }
    if (!has_key)
        reader.wrong(
            "url",
            "a store in S3 needs a key",
            "write key: FILE, which `sealane backup init` creates, or key: none to store plain text"
        );
    reader.required("credentials", access.credentials_file, not_empty());
    reader.optional("region", access.region, not_empty());
    reader.optional("ca", access.ca_file, not_empty());
    if (reader.optional("endpoint", access.endpoint) && !access.endpoint.starts_with("https://") &&
        !access.endpoint.starts_with("http://"))
        reader.wrong(
            "endpoint", "'" + access.endpoint + "' is not a URL", "write https://HOST[:PORT]"
        );
    if (reader.optional("addressing", access.addressing) && access.addressing != "host" &&
        access.addressing != "path")
        reader.wrong(
            "addressing", "'" + access.addressing + "' is not valid", "write host or path"
        );
}

void read_backup_schedule(ObjectReader& reader, BackupScheduleKeys keys, BackupSchedule& schedule) {
    constexpr std::int64_t kTenYearsMs = to_ms(3650 * 24h);
    reader.optional(keys.interval, schedule.interval, millis(100, to_ms(1h)));
    reader.optional(keys.keep, schedule.keep, millis(10'000, kTenYearsMs));
    schedule.full_every = std::chrono::milliseconds(to_ms(schedule.keep) / 3);
    reader.optional(keys.full_every, schedule.full_every, millis(1000, kTenYearsMs));
}

}  // namespace sealane::config
