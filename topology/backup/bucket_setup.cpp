#include "topology/backup/bucket_setup.hpp"

#include <boost/json/array.hpp>

namespace sealane::topology {

std::int64_t object_lifetime_days(const config::BackupSchedule& schedule) {
    return std::chrono::ceil<std::chrono::days>(schedule.keep + schedule.full_every).count() + 2;
}

boost::json::object bucket_setup(
    const store::S3Address& address, const config::BackupSchedule& schedule
) {
    using boost::json::array;
    using boost::json::object;
    const std::int64_t days = object_lifetime_days(schedule);
    const std::string bucket = "arn:aws:s3:::" + address.bucket;
    const auto allow = [](array actions, const std::string& resource) {
        return object{{"Effect", "Allow"}, {"Action", std::move(actions)}, {"Resource", resource}};
    };
    array statements;
    statements.push_back(allow({"s3:ListBucket", "s3:ListBucketVersions"}, bucket));
    statements.push_back(allow(
        {"s3:PutObject", "s3:GetObject", "s3:GetObjectVersion"}, bucket + "/" + address.prefix + "*"
    ));
    const object retention{{"Mode", "COMPLIANCE"}, {"Days", days}};
    array rules;
    rules.push_back(object{
        {"ID", "sealane-backup-" + address.prefix},
        {"Status", "Enabled"},
        {"Filter", object{{"Prefix", address.prefix}}},
        {"Expiration", object{{"Days", days}}},
        // Object Lock keeps a version that was hidden early until its retention ends.
        {"NoncurrentVersionExpiration", object{{"NoncurrentDays", 1}}}
    });
    return {
        {"writer_policy", object{{"Version", "2012-10-17"}, {"Statement", std::move(statements)}}},
        {"object_lock",
         object{{"ObjectLockEnabled", "Enabled"}, {"Rule", object{{"DefaultRetention", retention}}}}
        },
        {"lifecycle", object{{"Rules", std::move(rules)}}}
    };
}

}  // namespace sealane::topology
