#include "topology/cli/cluster_session.hpp"
#include "topology/cli/parse.hpp"

#include <gmock/gmock.h>

#include <filesystem>
#include <fstream>
#include <unistd.h>

namespace sealane::topology {
namespace {

class ClientFile : public ::testing::Test {
 protected:
    void TearDown() override { std::filesystem::remove(file_); }

    Result<ParsedLine> consume_with(const std::string& text) {
        std::ofstream(file_) << text;
        std::filesystem::permissions(file_, std::filesystem::perms(0600));
        return parse_line(std::vector<std::string>{"topic", "consume", "t", "-F", file_});
    }

 private:
    std::string file_ = ::testing::TempDir() + "client-" + std::to_string(getpid());
};

TEST_F(ClientFile, GivesTheLoginButNotTheGroupAndNeverShowsThePassword) {
    for (const std::string login :
         {"sasl.username=ann\nsasl.password=hush",
          R"(sasl.jaas.config=Module required username="ann" password="hush";)"}) {
        const auto line = consume_with(
            "bootstrap.servers=k:1\ngroup.id=app\nsecurity.protocol=sasl_ssl\n"
            "ssl.ca.location=ca\nsasl.mechanism=PLAIN\n" +
            login
        );
        ASSERT_TRUE(line) << line.error().to_string();
        EXPECT_FALSE(line->invocation.has("group"));
        EXPECT_FALSE(line->invocation.command_line().contains("hush"));
        const client::ClientOptions options = choose_cluster(line->invocation).value().options;
        EXPECT_EQ(options.tls.value().ca_file, "ca");
        EXPECT_EQ(options.sasl.value().user, "ann");
        EXPECT_EQ(options.sasl.value().secret, "hush");
    }
}

TEST_F(ClientFile, NeverFallsBackToPlaintextOrToAnotherCluster) {
    const auto refusal = [this](const std::string& text) {
        const auto line = consume_with(text);
        return line ? "" : line.error().detail();
    };
    const std::string protocol = "bootstrap.servers=k:1\nsecurity.protocol=";
    EXPECT_THAT(
        refusal(protocol + "SSL\nssl.truststore.location=a.jks"), ::testing::HasSubstr("--tls-ca")
    );
    EXPECT_THAT(refusal(protocol + "TLS"), ::testing::HasSubstr("security.protocol is"));
    EXPECT_THAT(refusal("acks=all"), ::testing::HasSubstr("no bootstrap.servers"));
    EXPECT_EQ(refusal(protocol + "plaintext"), "");
}

}  // namespace
}  // namespace sealane::topology
