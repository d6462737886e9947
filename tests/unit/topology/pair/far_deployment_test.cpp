// The backups of a pair with a far standby, and what `apply` does for that member.

#include "common/backup/pair_backup.hpp"
#include "common/backup/pair_epoch.hpp"
#include "common/backup/restore.hpp"
#include "common/client/access_rights.hpp"
#include "common/client/group_kinds.hpp"
#include "common/kafka/messages/cluster.hpp"
#include "tests/unit/mirror/backup/simulated_s3.hpp"
#include "tests/unit/topology/pair/far_operator.hpp"
#include "topology/deploy/clusters/far_changes.hpp"
#include "topology/deploy/clusters/link_primaries.hpp"
#include "topology/deploy/clusters/pair_removal.hpp"
#include "topology/deploy/deployment.hpp"
#include "topology/links/pair_access.hpp"
#include "topology/links/pair_identities.hpp"
#include "topology/plan/pair_client_config.hpp"
#include "topology/plan/starter_file.hpp"
#include "topology/rules/rules.hpp"

#include <gmock/gmock.h>

namespace sealane::topology::testing {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

constexpr const char* kOutward = "korea->region";
constexpr const char* kMember = "far_standby: region";
constexpr const char* kVault = R"(stores:
  - {name: vault, url: 's3://bucket', endpoint: 'http://s3', credentials: s3.txt, key: none}
links:
  - {kind: backup, from: shop, to: vault, topics: ['*'], interval: 1s}
)";

void log_in(config::StoreAccess& access) {
    access.credentials_file.clear();
    access.credentials = "aws_access_key_id = id\naws_secret_access_key = secret";
}

Topology file_with(const std::string& more, const std::string& of_pair) {
    return ThreeSites(1, 1, more, of_pair).topology;
}

Task<void> restart_hosts(ThreeSites& sites, Texts hosts) {
    for (const std::string& host : hosts) {
        co_await sites.apply(host, &SiteProcess::crash);
        co_await sites.apply(host, &SiteProcess::start);
        co_await sites.sleep(4s);
    }
    co_await reconnect(sites);
}

Task<void> restart_mirrors(ThreeSites& sites) {
    return restart_hosts(sites, {"region-m", "korea-m1", "korea-m2", "tokyo-m1", "tokyo-m2"});
}

Task<void> restart_brokers(ThreeSites& sites) {
    return restart_hosts(sites, {"region-1", "tokyo-1", "korea-1"});
}

class BackedUpSites {
 public:
    void play(const std::function<Task<void>(FarOperator&)>& script) {
        sites.add_host("s3", [this](simulation::SimWorld& world) {
            return std::make_unique<mirror::testing::SimulatedS3>(world, bucket);
        });
        sites.change_mirror = [](mirror::MirrorConfig& config) {
            for (mirror::BackupConfig& link : config.backups) log_in(link.store);
        };
        sites.play([&](ThreeSites&) -> Task<void> {
            FarOperator op{sites};
            co_await op.write("korea", "a");
            co_await deploy(kMember);
            co_await script(op);
            archives.clear();
        });
    }
    Task<void> deploy(std::string of_pair) {
        sites.topology = file_with(kVault, of_pair);
        co_await restart_mirrors(sites);
        co_await sites.sleep(5s);
    }

    Task<Result<backup::PairPoint>> find(std::optional<WallTime> time, std::size_t parts = 3) {
        archives.clear();
        std::vector<backup::NamedArchive> named;
        for (std::size_t i = 0; i < parts; ++i) {
            config::StoreAccess access = sites.topology.find_store("vault")->access;
            log_in(access);
            archives.push_back(must(
                backup::Archive::open(sites.world(), config::pair_cluster_store(access, i), 10s)
            ));
            named.push_back({concat("part", i), archives.back().get()});
        }
        co_return co_await backup::find_pair_point(named, time);
    }
    // Restores the topic at the far standby, under a name outside the pair.
    Task<void> expect_restore(std::optional<WallTime> time, std::size_t part, Texts values) {
        found = must(co_await find(time));
        EXPECT_EQ(found.cluster, part);
        const std::string name = concat("copy", ++restores_);
        auto plan = must(backup::plan_restore(found.found, {{"orders"}, name}));
        backup::Archive& own = *archives.at(found.cluster);
        std::vector<backup::Archive*> others;
        for (const auto& one : archives)
            if (one.get() != &own) others.push_back(one.get());
        const auto keep_going = [](std::int64_t) { return Status{}; };
        must(co_await backup::scan_pair_records(own, others, plan, keep_going));
        EXPECT_TRUE(backup::missing_records(plan).empty());
        EXPECT_THAT(
            must(co_await backup::run_restore(own, sites.cluster("region"), plan, keep_going)),
            IsEmpty()
        );
        EXPECT_EQ(co_await values_at(sites, "region", {name, PartitionId(0)}), values);
    }
    [[nodiscard]] WallTime now() { return sites.world().wall(); }

    mirror::testing::Bucket bucket;
    ThreeSites sites{1, 1, "", kMember};
    std::vector<std::unique_ptr<backup::Archive>> archives;
    backup::PairPoint found;

 private:
    int restores_ = 0;
};

TEST(FarBackup, TheEpochOfAPairWithoutAFarStandbyIsStoredAsInReleasedVersions) {
    EXPECT_EQ(backup::PairEpoch{7}.stored(), 7);
    EXPECT_FALSE(backup::PairEpoch::of(7).far_turn);
    for (const std::int32_t turn : {0, 1, 2}) {
        const auto read = backup::PairEpoch::of(backup::PairEpoch{7, turn}.stored());
        EXPECT_EQ(read.near_authority, 7);
        EXPECT_EQ(read.far_turn, turn);
    }
}

TEST(FarBackup, FollowsSwitchoversAmongAllThreeMembers) {
    BackedUpSites b;
    b.play([&](FarOperator& op) -> Task<void> {
        client::ClusterClient application(
            b.sites.world(), pair_client_options(b.sites.topology, b.sites.pair(), {})
        );
        must(co_await client::commit_offsets(
            application, "billing", {{kOrders, {Offset(1), {}, ""}}}, {}, b.sites.soon()
        ));
        co_await application.stop();
        Texts values{"a"};
        std::vector<std::tuple<WallTime, std::size_t, Texts>> points;
        for (const auto& [link, part] :
             {std::pair(kOutward, 2U),
              {"region->korea", 0U},
              {"korea->tokyo", 1U},
              {kOutward, 2U},
              {"region->tokyo", 1U}}) {
            SCOPED_TRACE(link);
            must(co_await op.switch_over(link));
            values.emplace_back(link);
            co_await op.write(b.sites.pair().member(part).value, link);
            points.emplace_back(b.now(), part, values);
            EXPECT_EQ(must(co_await b.find(std::nullopt)).cluster, part);
            backup::ArchiveReport report;
            for (std::size_t i = 0; i < b.archives.size(); ++i) {
                const auto one = must(co_await backup::inspect_archive(*b.archives[i]));
                EXPECT_EQ(one.newest.pair_epoch != backup::kNotPairPrimary, i == part) << i;
                EXPECT_EQ(one.newest.topics.contains("orders"), i == part) << i;
                backup::add_to_pair_report(report, one, "part");
            }
            EXPECT_TRUE(report.newest.groups.contains("pair:shop:billing"));
        }
        for (const auto& [time, part, then] : points) co_await b.expect_restore(time, part, then);

        // Only the third part still has the records.
        for (const std::string folder : {"cluster-1/data/", "cluster-2/data/"})
            for (const std::string& key : b.bucket.keys(folder)) b.bucket.objects.erase(key);
        co_await b.expect_restore(std::nullopt, 1, values);
    });
}

TEST(FarBackup, PrefersTheFarStandbyToLaterPointsOfAnIsolatedPair) {
    BackedUpSites b;
    b.play([&](FarOperator& op) -> Task<void> {
        must(co_await op.switch_over("korea->tokyo"));
        for (const std::string site : {"korea", "tokyo"}) {
            b.sites.cut(site, "region-m");
            b.sites.cut_operator(site);
        }
        must(co_await op.fail_over(kOutward, {.force = true}));
        co_await op.write("region", "b");
        co_await b.sites.apply("region-m", &SiteProcess::crash);
        b.sites.heal();
        co_await reconnect(b.sites);
        co_await op.write("tokyo", "diverged");
        const WallTime split = b.now();
        co_await b.expect_restore(std::nullopt, 2, {"a", "b"});
        EXPECT_TRUE(b.found.diverged_point);
        EXPECT_EQ(b.found.diverged_cluster, 1U);
        EXPECT_TRUE(must(co_await b.find(std::nullopt, 2)).lacks_far_part);

        co_await b.sites.apply("region-m", &SiteProcess::start);
        co_await b.sites.sleep(15s);
        co_await op.rejoin(kOutward);
        must(co_await op.switch_over("region->tokyo"));
        co_await op.write("tokyo", "c");
        co_await b.expect_restore(split, 2, {"a", "b"});
        co_await b.expect_restore(std::nullopt, 1, {"a", "b", "c"});
    });
}

TEST(FarBackup, FollowsThePairAfterTheFarStandbyWasLostAsThePrimaryAndRemoved) {
    BackedUpSites b;
    b.play([&](FarOperator& op) -> Task<void> {
        must(co_await op.switch_over(kOutward));
        co_await op.write("region", "b");
        co_await b.sites.apply("region", &SiteProcess::crash);
        co_await b.sites.sleep(10s);
        must(co_await op.fail_over("region->korea", {.force = true}));
        co_await b.sites.sleep(5s);
        co_await op.write("korea", "c");
        EXPECT_EQ(must(co_await b.find(std::nullopt)).cluster, 0U);
        b.sites.topology = file_with(kVault, "");
        co_await restart_hosts(b.sites, {"korea-m1", "tokyo-m1"});
        co_await b.sites.sleep(10s);
        const auto newest = must(co_await b.find(std::nullopt));
        EXPECT_EQ(newest.cluster, 0U);
        EXPECT_FALSE(newest.diverged_point);
        EXPECT_FALSE(must(co_await b.find(std::nullopt, 2)).lacks_far_part);
    });
}

TEST(FarBackup, ARebuiltMemberContinuesInItsPart) {
    BackedUpSites b;
    b.play([&](FarOperator& op) -> Task<void> {
        must(co_await op.switch_over("korea->tokyo"));
        Texts values{"a"};
        std::vector<std::tuple<WallTime, std::size_t, Texts>> points{{b.now(), 1, values}};
        for (const auto& [link, part] :
             {std::pair("tokyo->korea", 0U), {"korea->tokyo", 1U}, {kOutward, 2U}}) {
            const std::string member = b.sites.pair().member(part).value;
            co_await rebuild_brokers(b.sites, member);
            co_await b.sites.sleep(90s);
            must(co_await op.switch_over(link));
            values.push_back(member);
            co_await op.write(member, member);
            points.emplace_back(b.now(), part, values);
        }
        for (const auto& [time, part, then] : points) co_await b.expect_restore(time, part, then);
    });
}

TEST(FarBackup, AnEmptyPairLeavesTheStoreAlone) {
    BackedUpSites b;
    b.play([&](FarOperator&) -> Task<void> {
        co_await b.sites.apply("", &SiteProcess::crash);
        const auto stored = b.bucket.keys("");
        for (const std::string host : {"korea-1", "tokyo-1", "region-1"}) b.sites.disk(host).wipe();
        co_await b.sites.apply("", &SiteProcess::start);
        co_await b.sites.sleep(30s);
        co_await reconnect(b.sites);
        client::Admin admin(b.sites.cluster("korea"));
        must(co_await admin.create_topic({"orders", 2, -1, {}}, b.sites.soon()));
        co_await b.sites.sleep(90s);
        EXPECT_EQ(b.bucket.keys(""), stored);
    });
}

TEST(FarBackup, NeedsTheThirdPartOnlyForTimesAtWhichThePairHadAFarStandby) {
    BackedUpSites b;
    b.play([&](FarOperator& op) -> Task<void> {
        const WallTime with = b.now();
        co_await b.deploy("");
        co_await op.write("korea", "b");
        for (const std::string& key : b.bucket.keys("cluster-3/")) b.bucket.objects.erase(key);
        EXPECT_EQ(must(co_await b.find(std::nullopt)).cluster, 0U);
        const auto refused = co_await b.find(with);
        EXPECT_THAT(refused ? "" : refused.error().detail(), HasSubstr("part2"));
    });
}

// What `apply` finds if the deployed file becomes `next`.
Task<PairChanges> changes_for(ThreeSites& sites, Topology next) {
    const AppliedTopology applied =
        must(parse_applied(applied_json(places_of_file(sites.topology, {}))));
    ClusterPool pool(sites.world(), next);
    PairChanges changes = co_await look_at_pairs(pool, sealane_clusters(next));
    co_await look_at_far_standbys(
        pool, departures(applied, places_of_file(next, {})).links, changes
    );
    co_await pool.stop();
    co_return changes;
}

Task<void> apply_access(ThreeSites& sites) {
    DeploymentPlan planned;
    planned.topology = sites.topology;
    co_await plan_access(sites.world(), planned);
    EXPECT_FALSE(planned.access.pending.contains("the users and ACLs of pair shop"));
    ProgressSink quiet;
    must(co_await complete_access(
        {sites.world(), [] { return false; }}, planned, quiet, sites.soon()
    ));
}

std::string member_allowing(const std::string& user) {
    return concat(
        kMember,
        "\n    acls: true\n    access: {acls: [{allow: ",
        user,
        ", operations: [read], topics: [orders]}]}"
    );
}

Task<Texts> allowed_at(ThreeSites& sites, std::string cluster) {
    client::ClusterClient admin(
        sites.world(), for_pair_identities(sites.cluster(cluster).options(), sites.pair())
    );
    Texts found;
    for (const auto& entry :
         must(co_await client::read_acls(admin, identity::ResourceType::kAny, sites.soon())))
        found.push_back(entry.principal);
    co_await admin.stop();
    co_return found;
}

// Where a topic is applied, if the file lists it under each member in turn.
Task<Texts> places_of_topic(ThreeSites& sites) {
    const LinkPrimaries primaries = co_await read_link_primaries(sites.world(), sites.topology);
    Texts places;
    for (const Text& member : sites.pair().members()) {
        Topology file = sites.topology;
        file.find_cluster(member.value)->topics.emplace_back().name.value = "orders.new";
        for (const auto& [cluster, placed] : place_topics(file, primaries))
            if (!placed.topics.empty()) places.push_back(cluster);
    }
    co_return places;
}

TEST(FarDeployment, DeclaredTopicsAndAccessAreChangedAtTheMemberThatWrites) {
    ThreeSites(1, 1, "", member_allowing("ann")).play([](ThreeSites& sites) -> Task<void> {
        FarOperator op{sites};
        must(co_await op.switch_over("korea->tokyo"));
        EXPECT_EQ(co_await places_of_topic(sites), Texts(3, "tokyo"));
        co_await apply_access(sites);
        EXPECT_THAT(co_await allowed_at(sites, "region"), ElementsAre("User:ann"));

        co_await op.apply_to_pair(&SiteProcess::crash);
        must(co_await op.fail_over(kOutward));
        EXPECT_EQ(co_await places_of_topic(sites), Texts(3, "region"));
        sites.topology = file_with("", member_allowing("bob"));
        co_await reconnect(sites);
        co_await apply_access(sites);
        EXPECT_THAT(co_await allowed_at(sites, "region"), ElementsAre("User:bob"));

        co_await op.apply_to_pair(&SiteProcess::start);
        co_await sites.sleep(15s);
        co_await op.rejoin(kOutward);
        EXPECT_EQ(co_await places_of_topic(sites), Texts(3, "region"));
        co_await apply_access(sites);
        for (const std::string near : {"korea", "tokyo"})
            EXPECT_THAT(co_await allowed_at(sites, near), ElementsAre("User:bob"));
        DeploymentPlan again;
        again.topology = sites.topology;
        co_await plan_access(sites.world(), again);
        EXPECT_THAT(again.access.changes, IsEmpty());
        // The alerts about the near clusters stay quiet.
        co_await sites.sleep(60s);
        EXPECT_THAT(sites.gauge("korea", "sealane_pair_automatic_failover_ready"), ElementsAre(1));
        EXPECT_THAT(sites.gauge("tokyo", "sealane_pair_sync_state"), ElementsAre(1, 0, 0, 0));
    });
}

TEST(FarDeployment, AConversionKeepsTheLinksAndWaitsForTheFailback) {
    ThreeSites(1, 1, kFarLinks).play([](ThreeSites& sites) -> Task<void> {
        FarOperator op{sites};
        co_await op.write("korea", "a");
        const PairChanges converted = co_await changes_for(sites, file_with(kFarLinks, kMember));
        EXPECT_THAT(converted.refusals, IsEmpty());
        EXPECT_FALSE(converted.has_work());
        const Topology without_links = file_with("", kMember);
        EXPECT_THAT(
            (co_await changes_for(sites, without_links)).refusals,
            ElementsAre(HasSubstr("has dropped or renamed dr,"))
        );
        must(co_await op.switch_over("dr"));
        EXPECT_THAT(
            (co_await changes_for(sites, file_with(kFarLinks, kMember))).refusals,
            ElementsAre(HasSubstr("first fail back"))
        );
        must(co_await op.switch_over("region->korea"));
        // No revision knows the link.
        sites.topology = without_links;
        EXPECT_THAT(
            (co_await changes_for(sites, without_links)).refusals,
            ElementsAre(HasSubstr("under its former name dr"))
        );
    });
}

TEST(FarDeployment, ANewFarStandbyMustNotHaveThePairsTopics) {
    ThreeSites().play([](ThreeSites& sites) -> Task<void> {
        client::Admin admin(sites.cluster("region"));
        must(co_await admin.create_topic({"own", 1, -1, {}}, sites.soon()));
        EXPECT_THAT((co_await changes_for(sites, file_with("", kMember))).refusals, IsEmpty());
        must(co_await admin.create_topic({"orders", 1, -1, {}}, sites.soon()));
        EXPECT_THAT(
            (co_await changes_for(sites, file_with("", kMember))).refusals,
            ElementsAre(HasSubstr("would cover orders at its far standby region"))
        );
    });
}

TEST(FarDeployment, APairsShareGroupKeepsItsKindAndNeedsAFarStandbyThatServesIt) {
    ThreeSites(1, 1, kFarLinks).play([](ThreeSites& sites) -> Task<void> {
        FarOperator op{sites};
        co_await op.write("korea", "a");
        co_await op.write("korea", "b");
        client::GroupOffsets starts;
        starts[kOrders].offset = Offset(1);
        const auto kind = client::GroupKind::kShare;
        must(co_await client::set_group_offsets(
            sites.cluster("korea"), "pair:shop:workers", kind, starts, sites.soon()
        ));
        co_await sites.sleep(15s);
        auto copied = must(co_await client::fetch_offsets_of(
            sites.cluster("region"), "workers", kind, sites.soon()
        ));
        EXPECT_EQ(copied[kOrders].offset, Offset(1));
        EXPECT_THAT(
            (co_await changes_for(sites, file_with(kFarLinks, kMember))).refusals, IsEmpty()
        );
        kafka::UpdateFeaturesRequest downgrade;
        downgrade.feature_updates.push_back({"share.version", 0, false, 2});
        EXPECT_EQ(
            must(co_await sites.cluster("region").send_any(downgrade, sites.soon())).error_code,
            ErrorCode::kNone
        );
        co_await sites.sleep(1s);
        EXPECT_THAT(
            (co_await changes_for(sites, file_with(kFarLinks, kMember))).refusals,
            ElementsAre(HasSubstr("serves no share groups, and pair shop has workers"))
        );
    });
}

TEST(FarDeployment, AFarStandbyIsRemovedOnlyAsAStandbyAndCanReturn) {
    ThreeSites(1, 1, "", member_allowing("ann")).play([](ThreeSites& sites) -> Task<void> {
        FarOperator op{sites};
        const Topology with = sites.topology;
        const Topology without = file_with("", "acls: true");
        co_await apply_access(sites);
        must(co_await op.switch_over(kOutward));
        co_await op.write("region", "a");
        EXPECT_THAT((co_await changes_for(sites, with)).refusals, IsEmpty());
        const auto is_refusal = ElementsAre(HasSubstr("first fail back"));
        EXPECT_THAT((co_await changes_for(sites, without)).refusals, is_refusal);
        for (const std::string near : {"korea", "tokyo"}) sites.cut_operator(near);
        EXPECT_THAT((co_await changes_for(sites, without)).refusals, is_refusal);
        sites.heal();
        must(co_await op.switch_over("region->korea"));

        const PairChanges changes = co_await changes_for(sites, without);
        EXPECT_THAT(changes.refusals, IsEmpty());
        EXPECT_THAT(
            changes.far_standbys.at("shop").links,
            ElementsAre(kOutward, "region->korea", "region->tokyo")
        );
        sites.topology = without;
        co_await reconnect(sites);
        must(co_await begin_pair_removal(*sites.pool, changes));
        const Status too_early = co_await finish_pair_removal(*sites.pool, changes);
        EXPECT_THAT(too_early ? "" : too_early.error().detail(), HasSubstr("a mirror still runs"));
        co_await restart_mirrors(sites);
        must(co_await finish_pair_removal(*sites.pool, changes));
        EXPECT_THAT(co_await allowed_at(sites, "region"), IsEmpty());
        EXPECT_THAT(co_await allowed_at(sites, "korea"), ElementsAre("User:ann"));
        co_await restart_brokers(sites);
        must(co_await delete_pair_logs(*sites.pool, "region", "shop"));
        EXPECT_EQ(co_await partitions_at(sites, "region", "__pair.shop.groups"), 0U);
        co_await sites.becomes_protected("korea");
        co_await op.write("korea", "b");
        co_await op.expect_refusal("region");
        EXPECT_EQ(co_await values_at(sites, "region", kOrders), Texts{"a"});

        EXPECT_THAT((co_await changes_for(sites, with)).refusals, IsEmpty());
        sites.topology = with;
        co_await restart_brokers(sites);
        co_await restart_mirrors(sites);
        co_await sites.becomes_protected("korea");
        must(co_await op.switch_over(kOutward));
        co_await op.write("region", "c");
        co_await op.expect_everywhere({"a", "b", "c"});
        EXPECT_THAT(co_await allowed_at(sites, "region"), ElementsAre("User:ann"));
    });
}

TEST(FarDeployment, TheRemovalOfAFarStandbyThatWasLostAsThePrimaryNamesTheNextStep) {
    ThreeSites(1, 1, "", kMember).play([](ThreeSites& sites) -> Task<void> {
        FarOperator op{sites};
        const Topology without = file_with("", "");
        co_await op.write("korea", "a");
        must(co_await op.switch_over(kOutward));
        co_await sites.apply("region", &SiteProcess::crash);
        co_await sites.sleep(10s);
        EXPECT_THAT(
            (co_await changes_for(sites, without)).refusals,
            ElementsAre(HasSubstr("first fail over: sealane failover shop"))
        );
        must(co_await op.fail_over("region->korea", {.force = true}));
        const PairChanges while_down = co_await changes_for(sites, without);
        EXPECT_THAT(while_down.refusals, IsEmpty());
        EXPECT_THAT(while_down.warnings, ::testing::Contains(HasSubstr("it will accept writes")));
        // Without its mirror, no fence reaches it.
        co_await sites.apply("region-1", &SiteProcess::start);
        co_await sites.sleep(10s);
        EXPECT_THAT(
            (co_await changes_for(sites, without)).refusals,
            ElementsAre(HasSubstr("save its records: sealane rejoin shop"))
        );
    });
}

Starter starter_with_far_standby() {
    Starter starter{"pair", {{"east", {"e1"}}, {"west", {"w1"}}, {"far", {"f1"}}}};
    starter.has_far_standby = true;
    return starter;
}

TEST(FarDeployment, TheFirstFileCanHaveAFarStandby) {
    for (const bool has_witness : {false, true}) {
        Starter starter = starter_with_far_standby();
        if (has_witness) starter.sites.insert(starter.sites.end() - 1, {"third", {"t1"}});
        const Topology topology = must(parse_topology(must(starter_file(starter)), "t.yaml"));
        EXPECT_FALSE(has_errors(judge(topology)));
        EXPECT_EQ(topology.pairs.at(0).far->cluster.value, "far");
        EXPECT_EQ(topology.pairs.at(0).witness.has_value(), has_witness);
        EXPECT_EQ(topology.mirrors_of("far").size(), 1U);
    }
    Starter starter = starter_with_far_standby();
    starter.sites.erase(starter.sites.begin());
    EXPECT_FALSE(starter_file(starter));
}

TEST(FarDeployment, TheNearBrokersNamesLeadToTheFarStandbyToo) {
    std::string text = must(starter_file(starter_with_far_standby()));
    text.insert(text.find("domain: apps"), "names: apps.test, ");
    const Topology topology = must(parse_topology(text, "t.yaml"));
    EXPECT_FALSE(has_errors(judge(topology)));
    const Pair& pair = topology.pairs.at(0);
    EXPECT_THAT(
        pair_client_config(topology, pair, ClientLibrary::kJava),
        HasSubstr("#   east-1.apps.test  e1  w1  f1\n#   west-1.apps.test  w1  e1  f1\n"
                  "#   far-1.apps.test  f1\n")
    );
    const PairSide far = sides_of(topology, pair).at(kFarMember);
    EXPECT_THAT(
        certificate_names_of(topology, far),
        ElementsAre("east-1.apps.test", "f1", "far-1.apps.test", "west-1.apps.test")
    );
    const auto broker =
        must(broker::parse_broker_config(must(render_broker(topology, "far", 1)), "b"));
    std::vector<int> ports;
    for (const auto& address : broker.listeners.back().pair->second_addresses)
        ports.push_back(address.port);
    EXPECT_THAT(ports, ElementsAre(9095, 9096));
}

}  // namespace
}  // namespace sealane::topology::testing
