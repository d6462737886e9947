// Command lines as people type them, right and wrong.

#include "topology/cli/parse.hpp"

#include "topology/cli/environment.hpp"
#include "topology/cli/profiles.hpp"
#include "topology/cluster/start_place.hpp"

#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>

namespace sealane::topology {
namespace {

Result<ParsedLine> parse(std::vector<std::string> words) {
    return parse_line(words);
}

std::string refusal(std::vector<std::string> words) {
    const auto line = parse_line(words);
    return line ? "accepted" : line.error().detail();
}

TEST(CommandLine, FindsTheCommandItsArgumentsAndFlagsInAnyOrder) {
    const auto line = parse({"--partitions=3", "topic", "create", "orders", "--cluster", "korea"});
    ASSERT_TRUE(line) << line.error().to_string();
    ASSERT_NE(line->command, nullptr);
    EXPECT_EQ(line->command->words, "topic create");
    EXPECT_EQ(line->invocation.arguments, std::vector<std::string>{"orders"});
    EXPECT_EQ(line->invocation.number("partitions"), 3);
    EXPECT_EQ(line->invocation.text("cluster"), "korea");
    EXPECT_EQ(line->invocation.text("timeout"), "30s");
}

TEST(CommandLine, IsPrintedAsItWasMeant) {
    const auto printed = [](std::vector<std::string> words) {
        return parse_line(words).value().invocation.command_line("--yes");
    };
    EXPECT_EQ(
        printed({"group", "reset", "-b", "k:9092", "a'$(id)'", "--topic=x", "--topic", "y z"}),
        R"(sealane group reset 'a'\''$(id)'\''' --bootstrap=k:9092 --topic=x --topic='y z' --yes)"
    );
    EXPECT_EQ(
        printed({"link", "failover", "korea->tokyo", "--force", "--topology=t.yaml"}),
        "sealane link failover 'korea->tokyo' --force --topology=t.yaml --yes"
    );
    EXPECT_EQ(
        printed({"group", "reset", "-b", "k:1", "--", "-a\n'"}),
        R"(sealane group reset --bootstrap=k:1 --yes -- $'-a\x0a\x27')"
    );
}

TEST(CommandLine, TakesUnderscoresForDashesAndWordsAfterTwoDashesAsTheyAre) {
    const auto line = parse({"topic", "create", "--replication_factor=1", "--", "--odd-name"});
    ASSERT_TRUE(line);
    EXPECT_TRUE(line->invocation.has("replication-factor"));
    EXPECT_EQ(line->invocation.arguments.front(), "--odd-name");
}

TEST(CommandLine, KeepsEveryValueOfARepeatedFlag) {
    const auto line = parse({"demo", "up", "--feed=/a", "--feed=/b"});
    ASSERT_TRUE(line);
    EXPECT_EQ(line->invocation.flags.at("feed"), (std::vector<std::string>{"/a", "/b"}));
}

TEST(CommandLine, FindsCommandsOfThreeWords) {
    const auto line = parse({"cluster", "reassign", "apply", "plan.json", "--cluster=korea"});
    ASSERT_TRUE(line) << line.error().to_string();
    EXPECT_EQ(line->command->words, "cluster reassign apply");
    EXPECT_EQ(line->invocation.arguments, std::vector<std::string>{"plan.json"});
    EXPECT_NE(refusal({"cluster", "reassign", "apply"}).find("apply FILE"), std::string::npos);
    EXPECT_NE(refusal({"cluster", "drain"}).find("drain BROKER"), std::string::npos);
    EXPECT_NE(
        refusal({"cluster", "reassign"}).find("sealane help cluster reassign"), std::string::npos
    );
}

TEST(CommandLine, SuggestsWhatWasMeant) {
    EXPECT_NE(
        refusal({"topic", "list", "--clutser=x"}).find("did you mean --cluster"), std::string::npos
    );
    EXPECT_NE(
        refusal({"topic", "lsit"}).find("did you mean sealane topic list"), std::string::npos
    );
    EXPECT_NE(refusal({"topic"}).find("sealane help topic"), std::string::npos);
}

TEST(CommandLine, RefusesWhatACommandDoesNotTake) {
    EXPECT_NE(
        refusal({"topic", "create"}).find("usage: sealane topic create TOPIC"), std::string::npos
    );
    EXPECT_NE(
        refusal({"topic", "produce", "a", "b"}).find("'b' is an extra argument"), std::string::npos
    );
    EXPECT_NE(
        refusal({"group", "list", "--partitions=2"}).find("takes no --partitions"),
        std::string::npos
    );
    EXPECT_NE(
        refusal({"topic", "create", "a", "--partitions=many"}).find("not COUNT"), std::string::npos
    );
    EXPECT_NE(refusal({"topic", "list", "--output=xml"}).find("text or json"), std::string::npos);
    EXPECT_NE(refusal({"-x"}).find("--name=value"), std::string::npos);
    EXPECT_NE(refusal({"topic", "list", "--cluster"}).find("needs a value"), std::string::npos);
}

TEST(CommandLine, UnderstandsTheShortFlagsOfKcatAndRpk) {
    const auto create = parse({"topic", "create", "orders", "-p", "3", "-r1", "-b", "h:9092"});
    ASSERT_TRUE(create) << create.error().to_string();
    EXPECT_EQ(create->invocation.number("partitions"), 3);
    EXPECT_EQ(create->invocation.number("replication-factor"), 1);
    EXPECT_EQ(create->invocation.text("bootstrap"), "h:9092");
    const auto consume = parse({"topic", "consume", "orders", "-p", "0", "-o", "end", "-c5", "-e"});
    ASSERT_TRUE(consume) << consume.error().to_string();
    EXPECT_EQ(consume->invocation.number("partition"), 0);
    EXPECT_EQ(consume->invocation.number("count"), 5);
    EXPECT_TRUE(consume->invocation.enabled("exit"));
    EXPECT_NE(refusal({"topic", "list", "-p", "3"}).find("takes no -p, but --"), std::string::npos);
    EXPECT_NE(refusal({"topic", "create", "a", "-p"}).find("-p needs a value"), std::string::npos);
}

// Sets a variable for as long as it lives.
class Variable {
 public:
    Variable(const char* name, const char* value) : name_(name) { setenv(name, value, 1); }
    ~Variable() { unsetenv(name_); }
    Variable(const Variable&) = delete;
    Variable& operator=(const Variable&) = delete;

 private:
    const char* name_;
};

TEST(CommandLine, TakesTheClusterFromTheEnvironment) {
    const Variable cluster("SEALANE_CLUSTER", "korea");
    EXPECT_EQ(parse({"topic", "list"})->invocation.text("cluster"), "korea");
    EXPECT_EQ(parse({"topic", "list", "--cluster=seoul"})->invocation.text("cluster"), "seoul");
    EXPECT_FALSE(parse({"topic", "list", "--bootstrap=h:1"})->invocation.has("cluster"));
    EXPECT_TRUE(parse({"link", "status"})) << "a command that takes no cluster";
    const Variable bootstrap("SEALANE_BOOTSTRAP", "h:9092");
    EXPECT_EQ(parse({"topic", "list"})->invocation.text("bootstrap"), "h:9092");
    EXPECT_FALSE(parse({"topic", "list", "--cluster=seoul"})->invocation.has("bootstrap"));
    const Variable topology("SEALANE_TOPOLOGY", "production.yaml");
    EXPECT_EQ(parse({"link", "status"})->invocation.text("topology"), "production.yaml");
    EXPECT_FALSE(parse({"demo", "up"})->invocation.has("topology")) << "it has its own";
}

TEST(CommandLine, TakesThePairFromTheEnvironmentUnlessAClusterIsTyped) {
    const Variable pair("SEALANE_PAIR", "main");
    const Variable cluster("SEALANE_CLUSTER", "korea");
    EXPECT_EQ(parse({"user", "list"})->invocation.text("pair"), "main");
    EXPECT_EQ(parse({"cluster", "health"})->invocation.text("cluster"), "korea");
    EXPECT_FALSE(parse({"user", "list", "--cluster=korea"})->invocation.has("pair"));
    EXPECT_FALSE(parse({"user", "list", "--bootstrap=h:1"})->invocation.has("pair"));
    EXPECT_FALSE(parse({"drill", "run", "--link=a:b"})->invocation.has("pair"));
    EXPECT_FALSE(parse({"events"})->invocation.has("pair"));
}

TEST(CommandLine, UsesAProfileOnlyWhereNothingElseNamesTheCluster) {
    std::string folder = std::filesystem::temp_directory_path() / "sealane-profiles-XXXXXX";
    ASSERT_NE(mkdtemp(folder.data()), nullptr);
    const Variable config("XDG_CONFIG_HOME", folder.c_str());
    const Variable no_demo("SEALANE_DEMO_HOME", "");
    const Profile cloud{{"bootstrap", "cloud:9093"}, {"sasl-user", "ann"}};
    const Profile own{{"topology", "/t.yaml"}, {"cluster", "korea"}};
    ASSERT_TRUE(save_profiles({"cloud", {{"cloud", cloud}, {"own", own}}}));
    const auto meant = [](std::vector<std::string> words) {
        return parse(std::move(words)).value().invocation.command_line();
    };
    EXPECT_EQ(
        meant({"topic", "list"}), "sealane topic list --bootstrap=cloud:9093 --sasl-user=ann"
    );
    EXPECT_EQ(meant({"topic", "list", "-b", "other:1"}), "sealane topic list --bootstrap=other:1");
    EXPECT_EQ(meant({"topic", "list", "--cluster=korea"}), "sealane topic list --cluster=korea");
    EXPECT_EQ(meant({"topic", "list", "--home=/h"}), "sealane topic list --home=/h");
    const Variable bootstrap("SEALANE_BOOTSTRAP", "h:9092");
    EXPECT_EQ(meant({"topic", "list"}), "sealane topic list --bootstrap=h:9092");
    EXPECT_EQ(
        meant({"topic", "list", "--profile=own", "--cluster=tokyo"}),
        "sealane topic list --cluster=tokyo --topology=/t.yaml"
    );
    EXPECT_TRUE(refusal({"link", "status", "--profile=cloud"}).contains("cannot use"));
    EXPECT_TRUE(refusal({"topic", "list", "--profile=clod"}).contains("did you mean 'cloud'"));
    std::filesystem::remove_all(folder);
    for (const char* wrong : {"", "[]", R"({"current": "", "profiles": {"a": {"yes": "true"}}})"})
        EXPECT_FALSE(parse_profiles(wrong)) << wrong;
}

TEST(CommandLine, GivesSuggestedCommandsItsTopology) {
    const auto place = [](std::vector<std::string> words) {
        const auto line = parse(std::move(words)).value();
        return flags_text(command_place(*line.command, line.invocation));
    };
    EXPECT_EQ(place({"link", "status", "--topology=a.yaml", "--home=/h"}), "--topology=a.yaml");
    EXPECT_EQ(place({"topology", "status", "b.yaml"}), "--topology=b.yaml");
    EXPECT_EQ(place({"demo", "up", "--topology=a.yaml", "--home=/h"}), "--home=/h");
    const Variable topology("SEALANE_TOPOLOGY", "a.yaml");
    EXPECT_EQ(place({"link", "status"}), "") << "the shell has it";
}

TEST(StartPlace, IsAnOffsetATimeOrAnEnd) {
    using Kind = client::StartAt::Kind;
    EXPECT_EQ(parse_start("beginning")->kind, Kind::kEarliest);
    EXPECT_EQ(parse_start("end")->kind, Kind::kLatest);
    EXPECT_EQ(parse_start("42")->offset, Offset(42));
    EXPECT_EQ(parse_start("1970-01-01T00:00:01Z")->timestamp.ms, 1000);
    for (const char* wrong : {"", "-1", "4.2", "yesterday", "99999999999999999999"})
        EXPECT_FALSE(parse_start(wrong)) << wrong;
}

TEST(CommandLine, HelpsAlsoWhereArgumentsStandAlready) {
    const auto line = parse({"topic", "produce", "orders", "--help"});
    ASSERT_TRUE(line);
    EXPECT_EQ(line->command, nullptr);
    EXPECT_EQ(line->help_words, (std::vector<std::string>{"topic", "produce"}));
}

TEST(CommandLine, SaysItsVersionAsProgramsDo) {
    const auto line = parse({"--version"});
    ASSERT_TRUE(line);
    ASSERT_NE(line->command, nullptr);
    EXPECT_EQ(line->command->words, "version");
}

TEST(CommandLine, AsksForHelpInEveryUsualWay) {
    for (const auto& words :
         std::vector<std::vector<std::string>>{{}, {"help"}, {"--help"}, {"-h"}}) {
        const auto line = parse(words);
        ASSERT_TRUE(line);
        EXPECT_EQ(line->command, nullptr);
        EXPECT_TRUE(line->help_words.empty());
    }
    const auto line = parse({"topic", "create", "--help"});
    ASSERT_TRUE(line);
    EXPECT_EQ(line->help_words, (std::vector<std::string>{"topic", "create"}));
}

}  // namespace
}  // namespace sealane::topology
