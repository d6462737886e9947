#include "topology/backup/bucket_setup.hpp"

#include "common/base/text.hpp"
#include "common/config/scalar.hpp"
#include "common/store/s3_protocol.hpp"

#include <boost/json/array.hpp>

namespace sealane::topology {

namespace {

using boost::json::array;
using boost::json::object;

array array_of_one(boost::json::value item) {
    array all;
    all.push_back(std::move(item));
    return all;
}

object s3_setup(
    const config::StoreAccess& access, const store::BucketName& address, std::int64_t days
) {
    const std::string arn = concat("arn:", store::aws_partition_of(access.region).name);
    const std::string bucket = arn + ":s3:::" + address.bucket;
    const auto allow = [](array actions, const std::string& resource) {
        return object{{"Effect", "Allow"}, {"Action", std::move(actions)}, {"Resource", resource}};
    };
    array statements;
    statements.push_back(allow(
        {"s3:ListBucket",
         "s3:ListBucketVersions",
         "s3:GetLifecycleConfiguration",
         "s3:GetBucketObjectLockConfiguration"},
        bucket
    ));
    statements.push_back(allow(
        {"s3:PutObject", "s3:GetObject", "s3:GetObjectVersion"}, bucket + "/" + address.prefix + "*"
    ));
    if (const std::string& key = access.kms_key; !key.empty()) {
        const std::string keys = arn + ":kms:" + access.region + ":*:key/";
        object use = allow(
            {"kms:GenerateDataKey", "kms:Decrypt"}, key.starts_with("arn:") ? key : keys + key
        );
        // A policy cannot name a key by its alias as the resource.
        if (const std::size_t alias = key.find("alias/"); alias != std::string::npos) {
            use["Resource"] = keys + "*";
            use["Condition"] = object{
                {"ForAnyValue:StringEquals", object{{"kms:ResourceAliases", key.substr(alias)}}}
            };
        }
        statements.push_back(std::move(use));
    }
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

object gcs_setup(const store::BucketName& name, std::int64_t days) {
    object condition{{"age", days}};
    if (!name.prefix.empty()) condition["matchesPrefix"] = array_of_one(name.prefix.c_str());
    const object rule{{"action", object{{"type", "Delete"}}}, {"condition", condition}};
    const array permissions{
        "storage.buckets.get",
        "storage.objects.create",
        "storage.objects.get",
        "storage.objects.list"
    };
    return {
        {"writer_policy",
         object{{"title", "Sealane backup writer"}, {"includedPermissions", permissions}}},
        {"object_lock",
         object{{"retentionPolicy", object{{"retentionPeriod", std::to_string(days * 86'400)}}}}},
        {"lifecycle", object{{"rule", array_of_one(rule)}}}
    };
}

object azure_setup(const store::BucketName& name, std::int64_t days) {
    const std::string containers = "Microsoft.Storage/storageAccounts/blobServices/containers/";
    const auto delete_after = object{{"delete", object{{"daysAfterCreationGreaterThan", days}}}};
    const object definition{
        {"filters",
         object{
             {"blobTypes", array_of_one("blockBlob")},
             {"prefixMatch", array_of_one((name.bucket + "/" + name.prefix).c_str())}
         }},
        {"actions", object{{"baseBlob", delete_after}, {"version", delete_after}}}
    };
    const object rule{
        {"name", "sealanebackup"},
        {"enabled", true},
        {"type", "Lifecycle"},
        {"definition", definition}
    };
    return {
        {"writer_policy",
         object{
             {"Name", "Sealane backup writer"},
             {"Description", "Reads and writes the blobs of a backup"},
             {"AssignableScopes", array_of_one("/subscriptions/SUBSCRIPTION_ID")},
             {"Actions", array_of_one((containers + "read").c_str())},
             {"DataActions", array{containers + "blobs/read", containers + "blobs/write"}}
         }},
        {"object_lock",
         object{{"properties", object{{"immutabilityPeriodSinceCreationInDays", days}}}}},
        {"lifecycle", object{{"rules", array_of_one(rule)}}}
    };
}

}  // namespace

std::string full_copy_costs(const config::BackupSchedule& schedule) {
    const auto line = [keep = schedule.keep](Duration every) {
        const std::chrono::days lifetime(
            store::object_lifetime_days({.keep = keep, .full_every = every})
        );
        return concat(
            "With full_every ",
            config::format_duration(every),
            ", the bucket holds up to ",
            (lifetime + every - 1ms) / every,
            " full copies, and erased records stay restorable for ",
            lifetime.count(),
            " days.\n"
        );
    };
    return line(schedule.full_every) +
           (schedule.full_every < schedule.keep ? line(schedule.keep) : "");
}

Result<object> bucket_setup(
    const config::StoreAccess& access, const config::BackupSchedule& schedule
) {
    SEALANE_TRY(const auto name, store::BucketName::of(access));
    const std::int64_t days = store::object_lifetime_days(schedule);
    if (access.is_s3()) return s3_setup(access, name, days);
    return access.is_gcs() ? gcs_setup(name, days) : azure_setup(name, days);
}

}  // namespace sealane::topology
