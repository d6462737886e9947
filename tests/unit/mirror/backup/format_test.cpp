// The stored format and the texts of S3, without a running link.

#include "common/identity/sha256.hpp"
#include "common/store/s3_protocol.hpp"
#include "tests/unit/mirror/backup/backup_bench.hpp"

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <sstream>

namespace sealane::mirror::testing {
namespace {

TEST(BackupEnvelope, OpensOnlyUnchangedInItsPlaceAndWithItsKey) {
    const auto keys = must(backup::parse_backup_keys(kBenchKey));
    const auto others = must(backup::parse_backup_keys(kOtherBenchKey));
    const std::string content = "the secret " + std::string(100, 'x');
    for (const bool compress : {false, true}) {
        for (const backup::BackupKeys& used : {keys, backup::BackupKeys{}}) {
            const auto sealed =
                must(backup::seal_envelope(as_bytes(content), "here", used, {}, compress));
            EXPECT_EQ(must(backup::open_envelope(sealed, "here", used)).text(), content);
            EXPECT_TRUE(used.empty() || !sealed.text().contains("secret"));
            EXPECT_THAT(
                error_text(backup::open_envelope(sealed, "there", used)),
                HasSubstr("there is damaged")
            );
            EXPECT_THAT(
                error_text(backup::open_envelope(sealed, "here", others)),
                HasSubstr(used.empty() ? "is not encrypted" : "not in the key file")
            );
            for (std::size_t i = 0; i < sealed.size(); ++i) {
                std::string changed(sealed.text());
                changed[i] ^= 1;
                EXPECT_FALSE(backup::open_envelope(BufferSlice::copy_of(changed), "here", used));
                EXPECT_FALSE(backup::open_envelope(sealed.slice(0, i), "here", used));
            }
        }
    }
}

// Somebody with the store's credentials can compute digests.
TEST(BackupEnvelope, RefusesAChangeWithAMatchingDigestAndALaterFormat) {
    const auto keys = must(backup::parse_backup_keys(kBenchKey));
    const auto sealed = must(backup::seal_envelope(as_bytes("content"), "here", keys, {}, false));
    const auto forged = [&](std::size_t at) {
        std::string bytes(sealed.text().substr(0, sealed.size() - 32));
        bytes[at] ^= 2;
        const std::string digest = identity::sha256_hex("here" + bytes);
        for (std::size_t i = 0; i < digest.size(); i += 2)
            bytes += static_cast<char>(std::stoi(digest.substr(i, 2), nullptr, 16));
        return error_text(backup::open_envelope(BufferSlice::copy_of(bytes), "here", keys));
    };
    EXPECT_THAT(forged(38), HasSubstr("changed without the key"));
    EXPECT_THAT(forged(5), HasSubstr("has format 3, which needs a later release"));
}

// The example "GET Object" of AWS's documentation of Signature Version 4.
TEST(S3Protocol, SignsAsAwsDocumentsIt) {
    const auto s3 = must(
        store::protocol_for({.url = "s3://examplebucket", .endpoint = "https://s3.amazonaws.com"})
    );
    const store::BucketRequest request{"GET", "/test.txt", {}, {{"range", "bytes=0-9"}}};
    const store::Credentials example{
        "AKIAIOSFODNN7EXAMPLE", "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY"
    };
    EXPECT_THAT(
        s3->sign(request, example, WallTime{1'369'353'600'000}).headers.at("authorization"),
        HasSubstr("Signature=f0e8bdb87c964420e857bd35b5d6ed310bd44f0170aba48dd91039c6036bdb41")
    );
}

TEST(S3Protocol, ChoosesTheAddressingStyle) {
    const auto target = [](std::string url, std::string endpoint, std::string region = "us-east-1"
                        ) -> std::string {
        const auto protocol = store::protocol_for(
            {.url = std::move(url), .endpoint = std::move(endpoint), .region = std::move(region)}
        );
        if (!protocol) return protocol.error().detail();
        return (*protocol)->sign((*protocol)->read({"a/b"}), {"id", "secret"}, WallTime{0}).url;
    };
    EXPECT_EQ(target("s3://acme/a/", ""), "https://acme.s3.us-east-1.amazonaws.com/a/b");
    EXPECT_EQ(target("s3://acme.eu", ""), "https://s3.us-east-1.amazonaws.com/acme.eu/a/b");
    EXPECT_EQ(
        target("s3://acme", "", "cn-north-1"), "https://acme.s3.cn-north-1.amazonaws.com.cn/a/b"
    );
    EXPECT_EQ(target("s3://acme/a", "http://[::1]:9000/"), "http://[::1]:9000/acme/a/b");
    EXPECT_EQ(
        target("gs://acme", ""),
        "https://storage.googleapis.com/download/storage/v1/b/acme/o/a%2Fb?alt=media"
    );
    EXPECT_EQ(target("az://acme/vault", ""), "https://acme.blob.core.windows.net/vault/a/b");
    EXPECT_THAT(target("s3://acme/../a", ""), HasSubstr("is not s3://BUCKET/PREFIX"));
    EXPECT_THAT(target("s3://acme", "https://host/path"), HasSubstr("is not an endpoint"));
}

TEST(S3Protocol, RefusesAListingThatIsCutShort) {
    const auto s3 = must(store::protocol_for({"s3://acme"}));
    const std::string whole =
        "<ListBucketResult><Contents><Key>a&amp;b</Key><Size>7</Size></Contents></"
        "ListBucketResult>";
    EXPECT_EQ(
        must(s3->parse_listing(whole)).objects, (std::vector<store::StoredObject>{{"a&b", "", 7}})
    );
    for (std::size_t size = 0; size < whole.size(); ++size)
        EXPECT_FALSE(s3->parse_listing(whole.substr(0, size)));
    EXPECT_FALSE(
        s3->parse_listing("<ListBucketResult><IsTruncated>true</IsTruncated></ListBucketResult>")
    );
}

TEST(BucketRules, OnlyThoseThatTakeTheBackupsObjectsEarlyAreProblems) {
    const auto problems = [](const std::string& url, const std::string& document) {
        store::BucketRules rules;
        must(must(store::protocol_for({url}))
                 ->add_rules(
                     {"GET", "/", {{"lifecycle", ""}}},
                     {200, {}, BufferSlice::copy_of(document)},
                     rules
                 ));
        return store::judge_rules(rules, {}).problems.size();
    };
    const auto s3 = [&](const std::string& rule, const std::string& status = "Enabled") {
        return problems(
            "s3://acme/korea",
            "<LifecycleConfiguration><Rule><Status>" + status + "</Status>" + rule +
                "</Rule></LifecycleConfiguration>"
        );
    };
    const std::string early = "<Expiration><Days>30</Days></Expiration>";
    EXPECT_EQ(s3(early), 1U);
    EXPECT_EQ(s3(early, "Disabled"), 0U);
    EXPECT_EQ(s3(early + "<Filter><And><Prefix>korea/data/0</Prefix></And></Filter>"), 1U);
    EXPECT_EQ(s3(early + "<Filter><Prefix>tokyo/</Prefix></Filter>"), 0U);
    EXPECT_EQ(s3(early + "<Filter><Tag><Key>temporary</Key></Tag></Filter>"), 0U);
    const auto sized = [&](const std::string& bound, std::int64_t bytes) {
        return s3(concat(early, "<Filter><", bound, ">", bytes, "</", bound, "></Filter>"));
    };
    EXPECT_EQ(sized("ObjectSizeGreaterThan", 128 << 10), 1U);
    EXPECT_EQ(sized("ObjectSizeGreaterThan", 100 << 20), 0U);
    EXPECT_EQ(sized("ObjectSizeGreaterThan", 1 << 30), 0U);
    EXPECT_EQ(sized("ObjectSizeLessThan", 1), 0U);
    EXPECT_EQ(sized("ObjectSizeLessThan", 1024), 1U);
    EXPECT_EQ(s3("<Expiration><Days>42</Days></Expiration>"), 0U);
    EXPECT_EQ(
        s3("<Transition><Days>7</Days><StorageClass>GLACIER</StorageClass></Transition>"), 1U
    );
    EXPECT_EQ(
        s3("<Transition><Days>7</Days><StorageClass>GLACIER_IR</StorageClass></Transition>"), 0U
    );
    const auto gcs = [&](const std::string& condition) {
        return problems(
            "gs://acme/korea",
            R"({"kind":"storage#bucket","lifecycle":{"rule":[{"action":{"type":"Delete"},"condition":{)" +
                condition + "}}]}}"
        );
    };
    EXPECT_EQ(gcs(R"("age":7,"matchesPrefix":["kor"])"), 1U);
    EXPECT_EQ(gcs(R"("age":7,"matchesPrefix":["tokyo"])"), 0U);
    EXPECT_EQ(gcs(R"("age":7,"isLive":false)"), 0U);
    EXPECT_EQ(gcs(R"("age":42)"), 0U);
}

TEST(RestorePlan, APartialRestoreGrantsNothingOnOtherTopics) {
    using identity::PatternType;
    const auto acl = [](std::string name, PatternType pattern) {
        return identity::AclEntry{
            identity::ResourceType::kTopic,
            std::move(name),
            pattern,
            "User:a",
            "*",
            identity::AclOperation::kRead,
            identity::AclPermission::kAllow
        };
    };
    backup::FoundPoint found;
    for (const char* name : {"shop.orders", "other"}) found.point.topics[name].name = name;
    found.point.acls = {
        backup::saved_acl_of(acl("shop.", PatternType::kPrefixed)),
        backup::saved_acl_of(acl("other", PatternType::kLiteral))
    };
    EXPECT_EQ(
        must(backup::plan_restore(found, {{"shop.*"}, "old.{topic}"})).acls,
        std::set{acl("old.shop.orders", PatternType::kLiteral)}
    );
    EXPECT_TRUE(
        must(backup::plan_restore(found, {})).acls.contains(acl("shop.", PatternType::kPrefixed))
    );
    EXPECT_THAT(
        error_text(backup::plan_restore(found, {{}, "one"})), HasSubstr("must contain {topic}")
    );
    EXPECT_THAT(
        error_text(backup::plan_restore(found, {{}, "a/{topic}"})), HasSubstr("not a topic name")
    );
}

TEST(RestorePlan, APairsGroupKeepsItsPrefixOnlyWhereItExists) {
    const auto at = [](std::string topic, std::int64_t offset) {
        return backup::SavedOffset{std::move(topic), PartitionId(0), Offset(offset), ""};
    };
    const std::vector<backup::SavedGroup> saved{
        {"pair:shop:zoo", {at("orders", 9)}}, {"zoo", {at("local", 2), at("orders", 1)}}
    };
    EXPECT_EQ(backup::groups_for_target(saved, {"pair:shop:zoo"}), saved);
    EXPECT_EQ(
        backup::groups_for_target(saved, {}),
        (std::vector<backup::SavedGroup>{{"zoo", {at("local", 2), at("orders", 9)}}})
    );
}

// Every later release must restore golden/format-1. To add the backup of a new format, run this
// test with SEALANE_WRITE_GOLDEN=FOLDER.
TEST(GoldenBackup, Format1IsRestored) {
    namespace fs = std::filesystem;
    const char* const rewrite = std::getenv("SEALANE_WRITE_GOLDEN");
    const fs::path folder =
        rewrite != nullptr ? fs::path(rewrite) : fs::path(SEALANE_GOLDEN_BACKUP) / "format-1";
    BackupBench b;
    if (rewrite != nullptr) {
        b.play([&]() -> Task<void> {
            co_await b.create(kLive, "log", 2, {{"segment.ms", "3600000"}});
            must(co_await b.produce(kLive, kLog0, "a", 2));
            co_await b.backed_up();
            must(co_await b.produce(kLive, kLog0, "b", 1));
            must(co_await client::commit_offsets(
                b.cluster(kLive), "readers", {{kLog0, {Offset(2), {}, "note"}}}, {}, b.soon()
            ));
            co_await b.backed_up();
        });
        for (const std::string& key : b.bucket.keys("")) {
            fs::create_directories((folder / key).parent_path());
            std::ofstream(folder / key, std::ios::binary) << *b.bucket.current(key);
        }
        return;
    }
    for (const fs::directory_entry& file : fs::recursive_directory_iterator(folder)) {
        if (!file.is_regular_file()) continue;
        std::ostringstream bytes;
        bytes << std::ifstream(file.path(), std::ios::binary).rdbuf();
        b.bucket.add(file.path().lexically_relative(folder).string(), bytes.str());
    }
    b.run([&](LinkBench&) -> Task<void> {
        must(co_await b.restore(kSpare, std::nullopt));
        EXPECT_EQ(
            co_await b.records(kSpare, kLog0),
            (BackupBench::Records{{0, "a0"}, {1, "a1"}, {2, "b0"}})
        );
        const client::CommittedOffset place = co_await b.committed(kSpare, "readers", kLog0);
        EXPECT_EQ(place.offset, Offset(2));
        EXPECT_EQ(place.metadata, "note");
        client::Admin admin(b.cluster(kSpare));
        EXPECT_EQ(
            must(co_await admin.describe_configs({.name = "log"}, b.soon()))["segment.ms"].value,
            "3600000"
        );
    });
}

}  // namespace
}  // namespace sealane::mirror::testing
