#include "topology/cli/help.hpp"

#include "topology/cli/command.hpp"
#include "topology/cli/completion.hpp"
#include "topology/cli/flags.hpp"
#include "topology/cli/topology_source.hpp"

#include <gmock/gmock.h>

#include <algorithm>
#include <set>
#include <sstream>

namespace sealane::topology {
namespace {

TEST(Help, ListsEveryCommandAndDescribesEachOne) {
    const std::string all = all_commands_text();
    for (const CommandSpec& command : command_table()) {
        const std::string noun = command.words.substr(0, command.words.find(' '));
        EXPECT_TRUE(all.contains("\n  " + command.words + " ")) << command.words;
        if (noun != command.words) EXPECT_TRUE(help_text({noun}).contains(command.words));
        EXPECT_FALSE(command.summary.empty()) << command.words;
        for (const std::string& flag : command.flags) EXPECT_NE(find_flag(flag), nullptr) << flag;
    }
    EXPECT_NE(help_text({"topic", "create"}).find("--partitions=COUNT"), std::string::npos);
    EXPECT_NE(help_text({"topic"}).find("topic delete"), std::string::npos);
    EXPECT_TRUE(help_text({"topic", "create"}).contains("[-r, --replicas]"));
    EXPECT_EQ(help_text({"nothing"}), "");
}

TEST(Help, TheOverviewIsShortAndTeachesTheFourVerbs) {
    const std::string overview = help_text({});
    EXPECT_LE(std::ranges::count(overview, '\n'), 60);
    std::istringstream lines(overview);
    for (std::string line; std::getline(lines, line);) EXPECT_LE(line.size(), 100U) << line;
    for (const std::string verb : {"switchover", "failover", "rejoin", "failback"}) {
        EXPECT_TRUE(overview.contains("\n  " + verb + " NAME ")) << verb;
        EXPECT_FALSE(overview.contains("pair " + verb)) << verb;
        EXPECT_NE(help_text({"pair", verb}), "");
    }
    EXPECT_TRUE(help_text({"failover"}).contains("--down"));
    EXPECT_FALSE(help_text({"failover"}).contains("--other-side-is-off"));
}

TEST(Completion, KnowsNounsVerbsAndTheFlagsOfTheCommand) {
    using ::testing::Contains;
    using ::testing::ElementsAre;
    using ::testing::Not;
    for (const char* shell : {"bash", "zsh", "fish"})
        EXPECT_TRUE(completion_script(shell).contains("sealane __complete")) << shell;
    EXPECT_EQ(completion_script("tcsh"), "");
    EXPECT_THAT(plan_completion({"to"}).words, Contains("topology"));
    EXPECT_THAT(plan_completion({"-b", "k:1", "topic", ""}).words, Contains("produce"));
    EXPECT_THAT(
        plan_completion({"cluster", "reassign", ""}).words,
        ElementsAre("plan", "apply", "status", "cancel")
    );
    EXPECT_THAT(plan_completion({"topic", "create", "--"}).words, Contains("--partitions"));
    EXPECT_THAT(plan_completion({"topic", "list", "--"}).words, Not(Contains("--partitions")));
    EXPECT_THAT(
        plan_completion({"topic", "list", "--output", ""}).words, ElementsAre("text", "json")
    );
}

TEST(Completion, KnowsWhichNamesFit) {
    EXPECT_EQ(plan_completion({"topic", "consume", "a", "b", ""}).kind, "TOPIC");
    EXPECT_EQ(plan_completion({"topic", "consume", "a", "-g", ""}).kind, "GROUP");
    EXPECT_EQ(plan_completion({"link", "renew", ""}).kind, "LINK");
    EXPECT_EQ(plan_completion({"link", "renew", "a:b", ""}).kind, "TOPIC");
    EXPECT_EQ(plan_completion({"link", "renew", "a:b", "t", ""}).kind, "");
    const Completion cluster =
        plan_completion({"group", "list", "--topology=t.yaml", "--cluster=k"});
    EXPECT_EQ(cluster.kind, "CLUSTER");
    EXPECT_EQ(cluster.prefix, "--cluster=");
    EXPECT_EQ(cluster.invocation.text("topology"), "t.yaml");
}

TEST(Reference, TheManualPageHasEveryCommandAndKnownMacrosOnly) {
    const std::string page = manual_page();
    std::string unescaped = page;
    std::erase(unescaped, '\\');
    for (const CommandSpec& command : command_table())
        EXPECT_TRUE(unescaped.contains(".SS \"sealane " + command.words)) << command.words;
    EXPECT_NE(page.find("\\fB\\-\\-partitions\\fR=\\fICOUNT\\fR"), std::string::npos);
    const std::set<std::string> known{".TH", ".SH", ".SS", ".TP", ".PP", ".B", ".BR", ".nf", ".fi"};
    std::istringstream lines(page);
    for (std::string line; std::getline(lines, line);) {
        if (!line.starts_with('.') && !line.starts_with('\'')) continue;
        EXPECT_TRUE(known.contains(line.substr(0, line.find(' ')))) << line;
    }
}

TEST(Reference, TheShippedPageIsWhatTheTableSays) {
    const auto page = read_text_file(SEALANE_SOURCE_DIR "/ops/docs/reference/commands.md");
    ASSERT_TRUE(page) << page.error().to_string();
    EXPECT_EQ(*page, reference_markdown())
        << "renew it: sealane reference > ops/docs/reference/commands.md";
}

// The text of the reference from this heading to the next one.
std::string section_of(const std::string& page, const std::string& heading) {
    const std::size_t begin = page.find("\n## " + heading + "\n");
    if (begin == std::string::npos) return "";
    return page.substr(begin, page.find("\n## ", begin + 1) - begin);
}

TEST(Reference, EachCommandLeadsToExactlyTheFlagsThatItTakes) {
    const std::string page = reference_markdown();
    for (const CommandSpec& command : command_table()) {
        std::string text = section_of(page, "sealane " + command.words);
        for (const std::string group : {"Connection flags", "Store flags"})
            if (text.contains("[" + group + "]")) text += section_of(page, group);
        text += section_of(page, "Flags of every command");
        for (const FlagSpec& flag : flag_table()) {
            const bool listed =
                text.contains("`--" + flag.name + "`") || text.contains("- `--" + flag.name + "=");
            EXPECT_EQ(listed, command.takes(flag.name)) << command.words << " --" << flag.name;
        }
    }
}

TEST(Reference, CommonFlagsAreDescribedOnce) {
    const std::string page = reference_markdown();
    for (const std::string name : {"output", "topology", "tls-key", "store-ca"}) {
        const std::string item = "- `--" + name + "=";
        EXPECT_TRUE(page.contains(item)) << name;
        EXPECT_EQ(page.find(item), page.rfind(item)) << name;
    }
}

}  // namespace
}  // namespace sealane::topology
