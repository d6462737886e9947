// What users of rpk and kcat type, and what it means here.

#include "topology/cli/spellings.hpp"

#include "common/base/rng.hpp"
#include "topology/cli/aliases.hpp"
#include "topology/cli/completion.hpp"
#include "topology/cli/parse.hpp"
#include "topology/cli/topics/offset_choice.hpp"
#include "topology/cli/topics/record_template.hpp"

#include <gtest/gtest.h>

#include <iterator>
#include <sstream>

namespace sealane::topology {
namespace {

std::vector<std::string> words_of_line(const std::string& line) {
    std::istringstream text(line);
    return {std::istream_iterator<std::string>(text), {}};
}

// With --home, no profile of the user applies.
std::string translated(const std::string& line) {
    auto parsed = parse_line(words_of_line("--home=h " + line));
    if (!parsed) return parsed.error().detail();
    parsed->invocation.flags.erase("home");
    return parsed->invocation.command_line();
}

TEST(Spellings, OfRpkAndKcatBecomeTheTablesOwn) {
    const std::vector<std::pair<std::string, std::string>> lines{
        {"topic ls -o json --brokers a:1", "topic list --bootstrap=a:1 --output=json"},
        {"--json link status", "link status --output=json"},
        {"demo up --brokers 3", "demo up --brokers=3"},
        {"topic consume t -o json -o end -p 0,2",
         "topic consume t --offset=end --output=json --partition=0 --partition=2"},
        {"topic describe -p t -a", "topic describe t --all"},
        {"topic alter-config -s a=1 t -d b", "topic set t 'a=1' --unset=b"},
        {"topic add-partitions t -n 2", "topic grow t --add=2"},
        {"group seek g --to 1622505600", "group reset g --offset=@1622505600"},
        {"group seek g --to 47", "group reset g --offset=47"},
        {"security acl create --cluster --operation all", "acl add --cluster-wide --operation=all"},
        {"acl create --cluster korea", "acl add --cluster=korea"},
        {"pair ls", "pair status"},
        {"status -e", "status --exit-when-healthy"},
        {"security user ls", "user list"},
        {"cluster config set log.retention.ms -1", "cluster config set -- log.retention.ms -1"},
        {"link pause korea:tokyo", "link pause 'korea->tokyo'"},
        {"link status --link korea:tokyo", "link status --link='korea->tokyo'"},
        {"link renew a:b c:d", "link renew 'a->b' c:d"},
        {"-b k -G g status",
         "topic consume status --bootstrap=k --group=g --isolation=read_committed"},
        {"-t t -C -o s@1 -o e@2",
         "topic consume t --isolation=read_committed --offset=s@1 --until=@2"},
        {"-P -t t -K\\t", "topic produce t --key-separator=$'\\x09'"},
        {"-P -t t -X enable.idempotence=true -X linger.ms=5 -X compression.codec=lz4",
         "topic produce t --acks=all --compression=lz4"},
        {"-C -t t -X group.id=g -X client.id=c",
         "topic consume t --group=g --isolation=read_committed"},
        {"apply t.yaml -y", "topology apply t.yaml --yes"},
        {"pair failover shop b -y", "pair failover shop b --yes"},
        {"-L -t t -J", "topic describe t --output=json"},
        {"topics list", "topic list"},
        {"topics --bootstrap-server k --describe --topic t", "topic describe t --bootstrap=k"},
        {"topics --create --topic t --partitions 3", "topic create t --partitions=3"},
        {"topics --topic t --delete", "topic delete t"},
        {"topics --alter --topic t --config a=1", "topic set t 'a=1'"},
        {"topics --alter --config a=1 --topic t", "topic set t 'a=1'"},
        {"topics --delete --topic t", "topic delete t"},
        {"topic grow --topic t 6", "topic grow t 6"},
        {"topic alter t --delete a", "topic set t --unset=a"},
        {"consumer-groups --list", "group list"},
        {"consumer-groups --describe --group g", "group describe g"},
        {"group delete-offsets g --topic t", "group delete-offsets g --topic=t"},
        {"topic describe topics", "topic describe topics"},
        {"broker ls", "cluster brokers"},
        {"produce t", "topic produce t"},
        {"consume --topic t --from-beginning --max-messages 1",
         "topic consume t --count=1 --from-beginning"},
    };
    for (const auto& [typed, meant] : lines) EXPECT_EQ(translated(typed), "sealane " + meant);
}

TEST(Spellings, ThatCannotBeHonouredAreRefused) {
    const std::vector<std::pair<std::string, std::string>> lines{
        {"topic ls -b k -X tls.enabled=true", "--tls-ca"},
        {"topic ls -b k -X security.protocol=sasl_ssl", "--tls-ca"},
        {"topic ls -X pass=secret", "--sasl-secret-file"},
        {"topic ls -X sticky=yes", "not supported"},
        {"topic consume -r a.*", "write a glob"},
        {"topic produce t -f %p%v", "each line is one record"},
        {"topic consume t -qe", "a word of its own"},
        {"-b k -t t", "add -C"},
        {"topic", "topic delete"},
        {"site", "site failover"},
        {"site switchover a --abort", "'site switchover' takes no --abort"},
        {"link failover a b", "usage: sealane link failover LINK"},
        {"failovr shop", "did you mean sealane failover?"},
        {"topic frob --knob", "unknown command 'topic frob'"},
        {"topics --reset", "'topic' needs a verb"},
        {"group set g --delete a", "unknown command 'group set'"},
        {"share-groups --delete --group g", "unknown command 'share-groups"},
        {"topic list --knob", "unknown flag --knob"},
        {"pair create", "see: sealane help pair"},
    };
    for (const auto& [typed, said] : lines)
        EXPECT_TRUE(translated(typed).contains(said)) << translated(typed);
}

TEST(Spellings, AnyLineIsRefusedOrPrintedAsOneThatMeansTheSame) {
    const auto pieces = words_of_line(
        "t a:b -- - -1 -o -p -c -t -X -f -C -P -G -L -s --cluster --to --format json a=b 0,1 %k "
        "help --version -h --yes --last= topics --list --delete"
    );
    Rng rng(1);
    const auto any = [&rng](const auto& all) { return all.at(rng.next() % all.size()); };
    for (int i = 0; i < 1000; ++i) {
        auto words = words_of_line("--home=h " + any(command_names()).words);
        for (auto more = rng.next() % 5; more > 0; --more)
            words.insert(
                words.begin() + 1 + static_cast<std::ptrdiff_t>(rng.next() % words.size()),
                any(pieces)
            );
        (void)plan_completion(words);
        const auto line = parse_line(words);
        if (!line || line->command == nullptr) continue;
        std::string printed =
            line->invocation.command_line().substr(std::string("sealane ").size());
        std::erase(printed, '\'');
        const auto again = parse_line(words_of_line(printed));
        ASSERT_TRUE(again) << printed;
        EXPECT_EQ(again->invocation.command_line(), line->invocation.command_line());
    }
}

TEST(OffsetRange, IsReadInEveryNotation) {
    using Kind = client::StartAt::Kind;
    constexpr WallTime kNow{10'000'000};
    const auto range = [&](const std::string& text) {
        return parse_offset_range(text, kNow).value();
    };
    EXPECT_EQ(range("-5").from.shift, -5);
    EXPECT_EQ(range("-5").from.place.kind, Kind::kLatest);
    EXPECT_EQ(range("+2").from.place.kind, Kind::kEarliest);
    EXPECT_FALSE(range("7:").until);
    EXPECT_EQ(range(":end").until.value().place.kind, Kind::kLatest);
    EXPECT_EQ(range("1:3").until.value().place.offset, Offset(3));
    for (const char* time :
         {"@1622505600",
          "s@1622505600000",
          "@1622505600000000000",
          "@2021-06-01",
          "2021-06-01T00:00Z"})
        EXPECT_EQ(range(time).from.place.timestamp.ms, 1'622'505'600'000) << time;
    EXPECT_EQ(range("@-2h:-1h").until.value().place.timestamp.ms, 6'400'000);
    EXPECT_EQ(range("@1970-01-01T00:01Z:1s").until.value().place.timestamp.ms, 61'000);
    for (const char* wrong :
         {"", "-", "@", "--1", "1:x", "1:2:3", "@x:1h", "@--1h", "-99999999999999999999"})
        EXPECT_FALSE(parse_offset_range(wrong, kNow)) << wrong;
}

TEST(RecordTemplate, PrintsFieldsAndRefusesWhatItDoesNotKnow) {
    client::ConsumerRecord read;
    read.partition = {"t", PartitionId(2)};
    read.record = kafka::text_record(std::nullopt, "%k\\n", WallTime{9});
    EXPECT_EQ(
        RecordTemplate::parse(R"(%t/%p %K %v %d\x21 100%%\n)")->text_of(read),
        "t/2 -1 %k\\n 9! 100%\n"
    );
    for (const char* wrong : {"%", "%q", "%v{hex}"})
        EXPECT_FALSE(RecordTemplate::parse(wrong)) << wrong;
}

}  // namespace
}  // namespace sealane::topology
