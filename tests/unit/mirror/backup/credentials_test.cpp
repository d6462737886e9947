// Credential files and responses, without a network. tests/interop/test_store_access.py has the
// requests.

#include "common/base/base64.hpp"
#include "common/identity/system_ca.hpp"
#include "common/store/credentials_file.hpp"
#include "tests/unit/mirror/backup/backup_bench.hpp"

#include <filesystem>
#include <fstream>

namespace sealane::mirror::testing {
namespace {

TEST(StoreCredentials, AreReadFromAProfileOrAShell) {
    for (const char* text :
         {"\xEF\xBB\xBF"
          "aws_access_key_id = id\r\naws_secret_access_key = a=b\r\n",
          "[default]\nregion = x\n[mine]\naws_access_key_id=id\naws_secret_access_key=a=b\n# "
          "role_arn = old",
          "export AWS_ACCESS_KEY_ID=\"id\"\nAWS_SECRET_ACCESS_KEY='a=b'\n"}) {
        const auto read =
            std::get<store::Credentials>(must(store::parse_credentials({"s3://acme"}, text)));
        EXPECT_EQ(read.id + " " + read.secret, "id a=b");
    }
}

TEST(StoreCredentials, AFileThatCannotBeFollowedIsRefused) {
    for (const auto& [url, text, why] :
         {std::tuple{"s3://", "role_arn=r\nsource_profile=base", "'base' has no keys"},
          std::tuple{"s3://", "role_arn=r\nsource_profile=default", "loop"},
          std::tuple{"s3://", "role_arn=r\nmfa_serial=1", "MFA"},
          std::tuple{"s3://", "[a]\nrole_arn=r\n[b]\nrole_arn=s", "AWS_PROFILE"},
          std::tuple{"s3://", "", "aws_access_key_id"},
          std::tuple{"az://", "AZURE_CLIENT_SECRET=s", "AZURE_TENANT_ID"},
          std::tuple{"gs://", R"({"type":"authorized_user"})", "lacks client_id"},
          std::tuple{"gs://", R"({"type":"external_account"})", "executables"}})
        EXPECT_THAT(error_text(store::parse_credentials({url}, text)), HasSubstr(why));
}

TEST(StoreCredentials, ATokenWithoutExpiresInLastsAsItsClaimSays) {
    const auto lifetime = [](const std::string& token, const std::string& more = "") {
        const std::string body = concat(R"({"access_token":")", token, "\"", more, "}");
        return must(store::parse_issued_credentials(body, WallTime{1'000'000})).lifetime;
    };
    const std::string jwt = "e30." + base64_url(R"({"exp":4600})") + ".c2ln";
    EXPECT_EQ(lifetime(jwt), 1h);
    EXPECT_EQ(lifetime(jwt, R"(,"expires_in":60)"), 1min);
    EXPECT_EQ(lifetime("opaque"), 5min);
}

TEST(SystemCa, IsFoundOnOtherDistributions) {
    const std::string root = concat(::testing::TempDir(), "system-ca-", ::getpid());
    for (const std::string bundle :
         {"/etc/pki/tls/certs/ca-bundle.crt", "/etc/ssl/ca-bundle.pem", "/etc/ssl/cert.pem"}) {
        std::filesystem::create_directories(std::filesystem::path(root + bundle).parent_path());
        std::ofstream(root + bundle) << "certificates";
        EXPECT_EQ(identity::installed_ca_bundle(root), bundle);
        std::filesystem::remove_all(root);
    }
}

}  // namespace
}  // namespace sealane::mirror::testing
