#include "topology/cli/recovery/recovery_verbs.hpp"

#include "common/base/words.hpp"
#include "topology/cli/aliases.hpp"
#include "topology/cli/parse.hpp"
#include "topology/model/parse.hpp"

#include <gmock/gmock.h>

namespace sealane::topology {
namespace {

using ::testing::HasSubstr;

constexpr const char* kNamesakes = R"(version: 1
name: t
domains: [{name: d}]
datacenters: [{name: east}, {name: west}, {name: dr}]
clusters:
  - {name: east, domain: d, datacenter: east, brokers: [{id: 1}]}
  - {name: west, domain: d, datacenter: dr, brokers: [{id: 1}]}
  - {name: north, domain: d, datacenter: west, brokers: [{id: 1}]}
links:
  - {name: dr, from: east, to: west, kind: replica, topics: [a]}
  - {from: east, to: north, kind: replica, topics: [b]}
)";

// Returns what the line would work on, or why it is refused.
std::string subject_of_line(const std::string& line) {
    Topology topology = parse_topology(kNamesakes, "t.yaml").value();
    topology.pairs.emplace_back().name.value = "shop";
    const Invocation asked = parse_line(words_of(line + " --topology=t", ' ')).value().invocation;
    const auto subject = recovery_subject(asked, topology);
    if (!subject) return subject.error().detail();
    if (const Status fits = check_fits_subject(asked, *subject); !fits)
        return fits.error().detail();
    return std::string(name_of(subject->kind)) + " " + subject->name;
}

TEST(RecoveryVerbs, TakeAPairALinkOrASite) {
    for (const std::string verb : {"switchover", "failover", "rejoin", "failback"}) {
        EXPECT_EQ(subject_of_line(verb + " shop"), "pair shop");
        EXPECT_EQ(subject_of_line(verb + " east:north"), "link east->north");
        EXPECT_EQ(subject_of_line(verb + " east"), "datacenter east");
        EXPECT_EQ(subject_of_line(verb + " north"), "cluster north");
    }
    EXPECT_EQ(subject_of_line("failover north:east"), "link north->east") << "it abandons north";
}

TEST(RecoveryVerbs, NeverGuessWhatANameMeans) {
    EXPECT_EQ(
        subject_of_line("failover dr"),
        "'dr' is the name of a link and a datacenter\n"
        "For the link, run: sealane link failover 'dr' --topology=t\n"
        "For the datacenter, run: sealane site failover dr --topology=t"
    );
    EXPECT_EQ(subject_of_line("link failover dr"), "link dr");
    EXPECT_EQ(subject_of_line("site failover dr"), "datacenter dr");
    EXPECT_THAT(subject_of_line("failover west"), HasSubstr("a cluster and a datacenter"));
    EXPECT_THAT(subject_of_line("failover shopp"), HasSubstr("did you mean 'shop'?"));
    EXPECT_THAT(subject_of_line("failover east-"), HasSubstr("Write east:TARGET"));
}

TEST(RecoveryVerbs, RefuseWhatTheirSubjectWouldIgnore) {
    EXPECT_THAT(subject_of_line("switchover shop --topic=a"), HasSubstr("takes no --topic"));
    EXPECT_THAT(subject_of_line("switchover east --abort"), HasSubstr("takes no --abort"));
    EXPECT_THAT(subject_of_line("failover east:north east"), HasSubstr("takes no CLUSTER"));
    EXPECT_EQ(subject_of_line("switchover shop east --abort"), "pair shop");
    EXPECT_EQ(subject_of_line("switchover east:north --topic=b"), "link east->north");
}

TEST(Aliases, TakeNoFlagThatTheirCommandLacks) {
    for (const CommandAlias& alias : command_aliases())
        for (const std::string& flag : command_called(alias.words)->flags)
            EXPECT_TRUE(command_called(alias.command)->takes(flag)) << alias.words << " " << flag;
}

}  // namespace
}  // namespace sealane::topology
