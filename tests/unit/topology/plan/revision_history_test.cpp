// Several people apply files from checkouts that may be outdated.
#include "topology/deploy/revisions/revision_history.hpp"

#include <gtest/gtest.h>

#include <array>
#include <random>

namespace sealane::topology {
namespace {

std::string east_with(const std::string& admins, const std::string& topics) {
    return "domains: [{name: east, admins: [" + admins + "]}]\n" +
           "clusters: [{name: east, hosts: [e1], topics: [" + topics + "]}]";
}

const std::string kFirstFile = east_with("alice, gone", "{name: a, config: {retention.ms: 1}}");
const std::string kSecondFile = east_with("alice", "{name: a, config: {retention.ms: 9}}");
const std::string kFirstFileEdited =
    east_with("alice, gone", "{name: b}, {name: a, config: {retention.ms: 1}}");

LocalFile checkout_of(const std::string& person) {
    return {{person, "/srv/kafka"}};
}

LocalFile clone_of(const std::string& person, const std::string& commit, std::int64_t time_s) {
    return {{person, "/srv/kafka", commit, time_s, "b10b", true}};
}

class AppliedFiles {
 public:
    // Returns what the file would undo. It becomes the next revision if that is nothing.
    std::string apply(const std::string& text, LocalFile local) {
        const FileValues file = file_values(text);
        if (!files_.empty() && file == files_.back()) return "";
        local.repeats_a_revision = std::ranges::count(files_, file) > 0;
        const FileValues applied = files_.empty() ? file : files_.back();
        if (const auto undone = undone_revisions(history_, applied, file, local); !undone.empty())
            return undone_text(undone);
        files_.push_back(file);
        add_revision(
            history_, {std::ssize(files_), now_ms(), local.checkout}, value_changes(applied, file)
        );
        return "";
    }
    [[nodiscard]] std::string reverted_by(const std::string& text, const LocalFile& local) const {
        return undone_text(reverted_revisions(history_, files_.back(), file_values(text), local));
    }
    [[nodiscard]] std::int64_t now_ms() const { return 1000 * std::ssize(files_); }

 private:
    RevisionHistory history_;
    std::vector<FileValues> files_;
};

AppliedFiles with_two_revisions(const LocalFile& first, LocalFile second) {
    AppliedFiles applied;
    EXPECT_EQ(applied.apply(kFirstFile, first), "");
    second.revision_in_git = second.checkout.commit.empty() ? 0 : 1;
    EXPECT_EQ(applied.apply(kSecondFile, second), "");
    return applied;
}

TEST(FileValues, IgnoreLayoutAndOrderUnlessTheOrderMatters) {
    const FileValues values = file_values(east_with("alice, bob", "{name: a}, {name: b}"));
    EXPECT_EQ(values, file_values(R"(# A comment
x-topics: &topics [{name: "b"}, {name: a}]
clusters:
  - topics: *topics
    hosts: [e1]
    name: east
domains: [{admins: [bob, alice], name: east}])"));
    EXPECT_EQ(values.at("clusters[east].topics[b].name"), "b");
    EXPECT_NE(file_values("hosts: [a, b]"), file_values("hosts: [b, a]"));
    EXPECT_EQ(file_values("crossings: [{from: a, to: b}, {from: a, to: b}]").size(), 6U);
}

TEST(FileValues, HoldNoSecretAndOnlyAscii) {
    const FileValues values = file_values(
        "reach: [sshpass, -p, hunter2]\nwhy: caf\xc3\xa9\n"
        "options: {ssl.key.password: hunter2, listener.name.a.plain.sasl.jaas.config: hunter2}\n"
        "stores: [{name: s, proxy: 'http://me:hunter2@proxy', endpoint: 'https://s?sig=hunter2'}]\n"
        "more: {delegation.token.master.key: hunter2, a.passphrase: hunter2, v.param.x: hunter2}\n"
        "unnamed: [{secret: hunter2}]\nusers: [{name: u, password_file: u.txt}]"
    );
    for (const auto& [path, value] : values)
        EXPECT_FALSE((path + value).contains("hunter2")) << path;
    EXPECT_EQ(values.at("stores[s].proxy"), "http://(hidden)@proxy");
    EXPECT_EQ(values.at("users[u].password_file"), "u.txt");
    EXPECT_EQ(values.at("why"), "caf%C3%A9");
}

TEST(RevisionHistory, NamesWhoseChangesAnOlderCheckoutWouldUndo) {
    AppliedFiles applied = with_two_revisions(checkout_of("bob@b"), checkout_of("alice@a"));
    EXPECT_EQ(
        applied.apply(kFirstFileEdited, checkout_of("bob@b")),
        "revision 2, which alice@a applied from /srv/kafka at 1970-01-01 00:00:02 UTC (it would "
        "set clusters[east].topics[a].config.retention.ms from 9 to 1; "
        "add domains[east].admins[gone])"
    );
    EXPECT_EQ(applied.apply(kFirstFileEdited, checkout_of("alice@a")), "");
}

TEST(RevisionHistory, AcceptsAPartialRevertOfAFileThatWasPassedOn) {
    AppliedFiles applied = with_two_revisions(checkout_of("bob@b"), checkout_of("alice@a"));
    const std::string readmits = east_with("alice, gone", "{name: a, config: {retention.ms: 9}}");
    EXPECT_EQ(applied.apply(readmits, checkout_of("bob@b")), "");
}

TEST(RevisionHistory, TellsARevertFromACheckoutThatWasNotTouched) {
    AppliedFiles applied = with_two_revisions(checkout_of("bob@b"), checkout_of("alice@a"));
    LocalFile bob = checkout_of("bob@b");
    bob.written_ms = applied.now_ms() - 1;
    EXPECT_NE(applied.apply(kFirstFile, bob), "");
    EXPECT_EQ(AppliedFiles(applied).apply(kFirstFile, checkout_of("alice@a")), "");
    bob.written_ms = applied.now_ms() + 1;
    EXPECT_EQ(applied.apply(kFirstFile, bob), "");
}

TEST(RevisionHistory, FollowsAPipelineWithoutGitFromHostToHost) {
    AppliedFiles applied = with_two_revisions(checkout_of("ci@1"), checkout_of("ci@2"));
    LocalFile job = checkout_of("ci@3");
    EXPECT_NE(applied.apply(kFirstFileEdited, job), "");
    job.folder_created_ms = applied.now_ms() + 1;
    EXPECT_EQ(applied.apply(kFirstFileEdited, job), "");
}

TEST(RevisionHistory, BelievesGitRatherThanTheCheckout) {
    const AppliedFiles applied =
        with_two_revisions(clone_of("ci@1", "c1", 10), clone_of("ci@2", "c2", 20));
    const auto is_refused = [&applied](const std::string& text, LocalFile job) {
        job.folder_created_ms = job.written_ms = applied.now_ms() + 1;
        return !AppliedFiles(applied).apply(text, job).empty();
    };
    LocalFile job = clone_of("ci@3", "c3", 30);
    const std::string conflicts = east_with("alice", "{name: a, config: {retention.ms: 5}}");
    job.revision_in_git = 1;
    for (const std::string& text : {kFirstFile, kFirstFileEdited})
        EXPECT_TRUE(is_refused(text, job));
    const std::string shares_a_value =
        east_with("alice, gone", "{name: a, config: {retention.ms: 9}}");
    EXPECT_TRUE(is_refused(shares_a_value, job));
    job.revision_in_git = 2;
    for (const std::string& text : {kFirstFile, kFirstFileEdited, conflicts})
        EXPECT_FALSE(is_refused(text, job));
    job.revision_in_git = 0;
    job.is_shallow_clone = true;
    EXPECT_FALSE(is_refused(kFirstFileEdited, job));
    job.checkout.commit_time_s = 10;
    EXPECT_TRUE(is_refused(kFirstFile, job));
}

TEST(RevisionHistory, RefusesTheRerunOfAnOldJobInTheSameFolder) {
    for (const bool is_committed : {true, false}) {
        const auto job_of = [is_committed](const std::string& commit, std::int64_t time_s) {
            LocalFile job = clone_of("ci@runner", commit, time_s);
            job.checkout.is_committed = is_committed;
            job.written_ms = 1'000'000;
            return job;
        };
        AppliedFiles applied = with_two_revisions(job_of("c1", 10), job_of("c2", 20));
        EXPECT_NE(applied.apply(kFirstFile, job_of("c1", 10)), "") << is_committed;
        LocalFile branch = job_of("c4", 40);
        branch.lacked_commits = {"c2"};
        for (const std::string& text : {kFirstFile, kFirstFileEdited})
            EXPECT_NE(applied.apply(text, branch), "") << is_committed;
        LocalFile shallow = job_of("c1", 10);
        shallow.is_shallow_clone = true;
        EXPECT_NE(applied.apply(kFirstFile, shallow), "") << is_committed;
        LocalFile revert = job_of("c3", 30);
        revert.revision_in_git = is_committed ? 2 : 0;
        EXPECT_EQ(applied.apply(kFirstFile, revert), "") << is_committed;
    }
}

TEST(RevisionHistory, NamesAnUncommittedRevisionThatItsAuthorSetsBack) {
    LocalFile edited = clone_of("alice@a", "c1", 10);
    edited.checkout.is_committed = false;
    const AppliedFiles applied = with_two_revisions(clone_of("alice@a", "c1", 10), edited);
    LocalFile pulled = clone_of("alice@a", "c2", 20);
    pulled.revision_in_git = 1;
    for (const std::string& text : {kFirstFile, kFirstFileEdited}) {
        EXPECT_EQ(AppliedFiles(applied).apply(text, pulled), "");
        EXPECT_TRUE(applied.reverted_by(text, pulled).starts_with("revision 2, which alice@a"));
    }
    const std::string continued = east_with("alice", "{name: a, config: {retention.ms: 5}}");
    EXPECT_EQ(applied.reverted_by(continued, pulled), "");
    pulled.revision_in_git = 2;
    EXPECT_EQ(applied.reverted_by(kFirstFileEdited, pulled), "");
}

TEST(RevisionHistory, RefusesAThirdValueOnlyIfGitShowsAConflict) {
    const std::string first = east_with("", "{name: a, partitions: 1}");
    for (const bool has_git : {false, true}) {
        const auto at = [has_git](const std::string& person, const std::string& commit) {
            return has_git ? clone_of(person, commit, 1) : checkout_of(person);
        };
        AppliedFiles applied;
        applied.apply(first, at("alice@a", "c1"));
        LocalFile alice = at("alice@a", "c2");
        alice.revision_in_git = has_git ? 1 : 0;
        ASSERT_EQ(applied.apply(east_with("", "{name: a, partitions: 2}"), alice), "");
        EXPECT_EQ(
            applied.apply(east_with("", "{name: a, partitions: 3}"), at("bob@b", "c3")).empty(),
            !has_git
        );
    }
}

TEST(RevisionHistory, StaysSmallAndKeepsTheNewestRevision) {
    RevisionHistory history;
    for (std::int64_t revision = 1; revision <= 300; ++revision)
        add_revision(history, {revision, 0, {}}, {{"key", "a", "b"}});
    EXPECT_EQ(history.size(), 100U);
    add_revision(history, {301, 0, {}}, {{"key", std::string(100'000, 'a'), "b"}});
    ASSERT_EQ(history.size(), 1U);
    EXPECT_EQ(history.front().revision, 301);
}

// Each edit adds a topic, and may remove one. A file must be refused exactly if it was not copied
// from the applied one.
TEST(RevisionHistory, TwoAdministratorsNeverUndoEachOther) {
    for (unsigned seed = 1; seed <= 50; ++seed) {
        std::mt19937 random(seed);
        AppliedFiles applied;
        std::vector<std::string> current;
        std::array<std::vector<std::string>, 2> copies;
        applied.apply(east_with("", ""), checkout_of("0"));
        for (int edit = 0; edit < 30; ++edit) {
            const std::size_t person = random() % 2;
            const bool pulls = copies.at(person) != current && random() % 2 == 0;
            if (pulls) copies.at(person) = current;
            const bool is_current = copies.at(person) == current;
            std::vector<std::string> topics = copies.at(person);
            // Without git, removing a topic that the other one has just added looks like lacking
            // it.
            if (topics.size() > (pulls ? 1U : 0U) && random() % 2 == 0)
                topics.erase(topics.begin());
            topics.push_back("{name: t" + std::to_string(edit) + "}, ");
            std::string list;
            for (const std::string& topic : topics) list += topic;
            const std::string undone =
                applied.apply(east_with("", list), checkout_of(std::to_string(person)));
            ASSERT_EQ(undone.empty(), is_current) << "seed " << seed << ", edit " << edit << undone;
            if (is_current) current = copies.at(person) = topics;
        }
    }
}

}  // namespace
}  // namespace sealane::topology
