// An operator makes mistakes while sites fail, and runs whatever the status prints. The operator
// never says that a running cluster is off.
//
// A  While the status says that nothing would be lost, the standby has every acknowledged record,
//    change of a topic, and offset.
// B  A record leaves the topic only if the product has said so, and is in the salvage then.
// C  Once the faults end, the advice leads to a protected pair.
// D  The status does not name a stopped cluster as the primary after the other has taken writes.
//
// SEALANE_OPERATOR_SEEDS=FIRST-LAST runs other seeds.

#include "tests/simulation/seed_range.hpp"
#include "tests/unit/topology/pair/site_steps.hpp"
#include "topology/links/pair_hold.hpp"
#include "topology/links/pair_status.hpp"
#include "topology/recovery/lease.hpp"
#include "topology/recovery/promotion.hpp"
#include "topology/recovery/working_primary.hpp"

#include <set>

namespace sealane::topology::testing {
namespace {

const TopicPartition kTrimmedOrders{"orders", PartitionId(1)};
constexpr int kMostWrites = 28;

class ObedientOperator {
 public:
    explicit ObedientOperator(ThreeSites& sites) : sites_(sites), pool_(*sites.pool) {}

    Task<void> run() {
        for (int i = 0; i < kMostWrites; ++i)
            EXPECT_TRUE(co_await is_acknowledged(sites_, "korea", "old", kTrimmedOrders));
        for (int round = 0; round < 7; ++round) {
            co_await write();
            co_await (draw(3) == 0 ? make_mistake() : change_sites());
            co_await sites_.sleep(std::chrono::seconds(draw(25)));
            const PairStatus status = co_await read_status();
            co_await check_forecast(status);
            if (draw(3) != 0) co_await follow_advice(status);
        }
        sites_.heal();
        replaced_.clear();
        for (const std::string& site : std::exchange(down_, {}))
            co_await sites_.apply(site, &SiteProcess::start);
        note("the faults end");
        PairStatus status;
        for (int attempt = 0; attempt < 15 && !is_healthy(status); ++attempt) {
            co_await sites_.sleep(15s);
            status = co_await read_status();
            co_await follow_advice(status);
        }
        EXPECT_TRUE(is_healthy(status)) << story_ << pair_status_text({status});
        if (is_healthy(status)) co_await check_records(status);
    }

 private:
    struct Change {
        // The first three leave the topic with that many partitions.
        enum Kind : std::uint8_t { kDeletion, kCreation, kGrowth, kSetting, kCommit, kTrim };
        Kind kind = kDeletion;
        int number = 0;

        [[nodiscard]] std::string name() const { return "orders" + std::to_string(number); }
        [[nodiscard]] std::string retention() const { return std::to_string(900'000'000 + number); }
        [[nodiscard]] std::string text() const {
            return Texts{"delete ", "create ", "grow ", "configure ", "commit ", "trim "}.at(kind) +
                   name();
        }
    };

    static bool is_healthy(const PairStatus& status) {
        return status.is_ready() && status.is_protected();
    }
    static std::string other(const std::string& site) {
        return site == "korea" ? "tokyo" : "korea";
    }
    std::int64_t draw(std::int64_t count) { return sites_.world().rng().between(0, count - 1); }
    std::string draw_site(std::int64_t count) {
        return Texts{"korea", "tokyo", "region"}.at(static_cast<std::size_t>(draw(count)));
    }
    const Link& link_to(const std::string& site) {
        return *sites_.topology.find_link(other(site) + "->" + site);
    }
    Instant soon() { return sites_.world().now() + 20s; }
    void note(const std::string& step, const Status& outcome = {}) {
        story_ += step + (outcome ? "" : ": " + outcome.error().to_string()) + "\n";
    }

    Task<PairStatus> read_status() {
        PairStatus status = co_await sites_.status();
        note("  primary " + status.primary + "; " + status.if_lost.text);
        if (status.last_failover && !status.last_failover->lossless) was_warned_ = true;
        EXPECT_FALSE(replaced_.contains(status.primary)) << story_;
        co_return status;
    }

    Task<void> write() {
        for (const std::string site : {"korea", "tokyo"}) {
            if (down_.contains(site)) continue;
            const std::string text = site + " " + std::to_string(++writes_);
            bool is_written = false;
            if (draw(3) == 0) {
                client::TransactionalProducer producer(sites_.cluster(site), text, 10s);
                is_written = (co_await begin_order(sites_, producer, text)).has_value();
                if (is_written) is_written = (co_await producer.commit(soon())).has_value();
            } else {
                is_written = co_await is_acknowledged(sites_, site, text, kOrders, 7s);
            }
            if (!is_written) continue;
            acknowledged_.insert(text);
            last_writer_ = site;
            if (down_.contains(other(site)) && !has_waived_primary_) replaced_.insert(other(site));
            note("acknowledged: " + text);
            co_await change(site);
        }
    }

    // A change that is not acknowledged may have been made, so none undoes an earlier one.
    Task<void> change(std::string site) {
        client::Admin admin(sites_.cluster(site));
        const Change next{static_cast<Change::Kind>(draw(6)), writes_};
        Status done;
        if (next.kind == Change::kCommit) {
            done = co_await commit_at(sites_, site, next.name(), 1);
        } else if (next.kind == Change::kTrim) {
            done = co_await trim_at(sites_, site, kTrimmedOrders, next.number);
        } else if (next.kind == Change::kSetting) {
            done = co_await configure_orders(sites_, site, "retention.ms", next.retention());
        } else {
            done = co_await admin.create_topic({next.name(), 1, -1, {}}, soon());
        }
        if (done && next.kind == Change::kGrowth)
            done = co_await admin.create_partitions(next.name(), 2, soon());
        if (done && next.kind == Change::kDeletion)
            done = co_await admin.delete_topic(next.name(), soon());
        note(next.text() + " at " + site, done);
        if (done) changes_.push_back(next);
    }

    Task<std::int64_t> log_start_at(std::string site) {
        const auto first = client::StartAt::earliest();
        co_return must(
            co_await client::list_offset(sites_.cluster(site), kTrimmedOrders, first, soon() + 40s)
        )
            .offset.value;
    }

    Task<void> check_log_starts(const PairStatus& status) {
        const std::int64_t at_standby = co_await log_start_at(status.standby);
        EXPECT_LE(at_standby, co_await log_start_at(status.primary)) << story_;
    }

    Task<std::set<std::string>> changes_lacking_at(std::string site) {
        std::set<std::string> lacking;
        for (const Change& one : changes_) {
            const std::size_t partitions = co_await partitions_at(sites_, site, one.name());
            bool is_there = partitions == one.kind;
            if (one.kind == Change::kCommit)
                is_there = co_await committed_at(sites_, site, one.name()) == 1;
            if (one.kind == Change::kSetting)
                is_there =
                    co_await setting_of_orders(sites_, site, "retention.ms") >= one.retention();
            if (one.kind == Change::kTrim) is_there = co_await log_start_at(site) >= one.number;
            if (!is_there) lacking.insert(one.text());
        }
        co_return lacking;
    }

    Task<void> change_sites() {
        const std::string site = draw_site(3);
        const std::int64_t kind = draw(6);
        if (down_.erase(site) > 0) {
            note("start " + site);
            replaced_.erase(site);
            co_await sites_.apply(site, &SiteProcess::start);
        } else if (kind == 0) {
            note("cut " + site + " from " + other(site));
            sites_.cut(site, other(site));
        } else if (kind == 1 && is_healthy(co_await read_status()) && !was_warned_) {
            // A second loss before the cluster is refilled would take the only copy.
            note("wipe " + site);
            sites_.heal();
            co_await rebuild_brokers(sites_, site);
            co_await sites_.sleep(60s);
        } else if (kind == 2 && is_healthy(co_await read_status())) {
            co_await restore(site);
        } else {
            note("stop " + site);
            down_.insert(site);
            co_await sites_.apply(site, &SiteProcess::crash);
        }
    }

    Task<void> restore(std::string site) {
        note("restore " + site + " from a snapshot");
        const std::string host = site + "-1";
        // A commit within 1 s of the one before it does not raise the mark.
        co_await sites_.sleep(1s);
        simulation::Disk snapshot;
        copy_disk_tree(sites_.disk(host), snapshot, "/var");
        co_await write();
        co_await sites_.sleep(std::chrono::seconds(draw(3) * 7));
        // A primary that has continued alone has the only copy.
        if (!is_healthy(co_await read_status())) co_return note("  not restored");
        co_await restore_broker(sites_, host, snapshot);
        co_await reconnect(sites_);
    }

    Task<void> make_mistake() {
        const std::string site = draw_site(2);
        co_await pool_.call({"korea", "tokyo"}, soon());
        const std::int64_t kind = draw(5);
        if (kind == 0) note("switch over to " + site, co_await switch_over(site));
        if (kind == 1) note("fail over to " + site, co_await fail_over(site, {.force = true}));
        if (kind == 2) note("rejoin " + other(site), co_await rejoin(link_to(site)));
        if (kind == 3) note("waive " + site, co_await waive(site));
        if (kind != 4) co_return;
        Link from_stale_file = link_to(site);
        from_stale_file.pair.clear();
        const auto promoted = co_await promote_link(pool_, from_stale_file, soon());
        note("promote " + site + (promoted ? "" : ": refused"));
    }

    Task<void> follow_advice(const PairStatus& status) {
        const std::string text = pair_status_text({status});
        if (text.contains("CORRECTION")) was_warned_ = true;
        if (text.contains("sealane pair resume"))
            note("advised: resume", co_await resume_pair(pool_, sites_.pair(), soon()));
        if (text.contains("sealane rejoin shop"))
            co_return note("advised: rejoin", co_await rejoin(link_to(status.primary)));
        for (const std::string site : {"korea", "tokyo"}) {
            const auto advises = [&](const std::string& verb, const std::string& flags = "") {
                return text.contains(
                           SuggestedCommand{"pair " + verb, {"shop", site}}.text() + flags
                       ) ||
                       text.contains(link_command(verb, link_to(site).name.value) + flags);
            };
            const FailoverOptions options{
                advises("failover", " --force") || advises("failover", " --down="),
                advises("failover", " --down=") && down_.contains(other(site))
            };
            const bool is_needed =
                down_.contains(other(site)) && text.contains("must fail over to " + site);
            if (advises("rejoin"))
                co_return note("advised: rejoin " + other(site), co_await rejoin(link_to(site)));
            if (advises("switchover"))
                co_return note("advised: switch over to " + site, co_await switch_over(site));
            if (advises("failover") || is_needed)
                co_return note("advised: fail over to " + site, co_await fail_over(site, options));
            if (advises("waive")) co_return note("advised: waive " + site, co_await waive(site));
        }
    }

    Task<Status> switch_over(std::string site) {
        SEALANE_CO_TRY(const auto plan, co_await plan_switchover(pool_, link_to(site), soon()));
        SEALANE_CO_CHECK(co_await run_switchover(pool_, plan, 20s));
        co_return Status{};
    }

    Task<Status> fail_over(std::string site, FailoverOptions options) {
        SEALANE_CO_TRY(
            const auto plan, co_await plan_failover(pool_, link_to(site), options, soon())
        );
        if (plan.loses_records() && !plan.verdict.is_none()) was_warned_ = true;
        SEALANE_CO_TRY(const auto outcome, co_await run_failover(pool_, plan, soon()));
        if (plan.verdict.is_none() && !outcome.verdict.is_none()) was_warned_ = true;
        co_return co_await check_working_primary(pool_, plan.link);
    }

    Task<Status> rejoin(const Link& link) {
        SEALANE_CO_TRY(const auto plan, co_await plan_rejoin(pool_, link, soon()));
        if (plan.missing_records > 0) was_warned_ = true;
        SEALANE_CO_CHECK(co_await run_rejoin(pool_, plan, soon()));
        co_return Status{};
    }

    Task<Status> waive(std::string site) {
        if (!down_.contains(site)) co_return fail(ErrorCode::kInvalidRequest, "it is not off");
        SEALANE_CO_CHECK(co_await check_may_continue_alone(pool_, link_to(site), soon()));
        SEALANE_CO_CHECK(co_await waive_lease(pool_, link_to(site), soon()));
        has_waived_ = true;
        if (site == last_writer_) has_waived_primary_ = true;
        co_return Status{};
    }

    Task<std::set<std::string>> lacking_at(std::string site) {
        std::set<std::string> lacking = acknowledged_;
        for (const std::string& text : co_await values_at(sites_, site, kOrders))
            lacking.erase(text);
        co_return lacking;
    }

    Task<void> check_forecast(const PairStatus& status) {
        if (status.if_lost.loss != Loss::kAsynchronousTopics) co_return;
        if (status.sync.state == SyncHealth::kInSync && status.is_ready())
            co_await check_log_starts(status);
        std::set<std::string> lost_earlier;
        if (down_.contains(status.primary)) {
            // No running process can know of a waiver that only the lost primary has stored.
            if (has_waived_ || was_warned_) co_return;
        } else if (was_warned_) {
            lost_earlier = co_await lacking_at(status.primary);
            lost_earlier.merge(co_await changes_lacking_at(status.primary));
        }
        EXPECT_THAT(
            co_await changes_lacking_at(status.standby), ::testing::IsSubsetOf(lost_earlier)
        ) << story_;
        EXPECT_THAT(co_await lacking_at(status.standby), ::testing::IsSubsetOf(lost_earlier))
            << story_;
    }

    Task<void> check_records(const PairStatus& status) {
        co_await check_log_starts(status);
        std::set<std::string> lost = co_await lacking_at(status.primary);
        EXPECT_EQ(co_await lacking_at(status.standby), lost) << story_;
        EXPECT_TRUE(lost.empty() || was_warned_) << story_;
        const auto undone = co_await changes_lacking_at(status.primary);
        EXPECT_TRUE(undone.empty() || was_warned_) << story_ << ::testing::PrintToString(undone);
        for (const std::string site : {"korea", "tokyo"}) {
            must(co_await sites_.cluster(site).refresh_all(soon()));
            if (sites_.cluster(site).metadata().topic(kSalvagedOrders.topic) == nullptr) continue;
            for (const std::string& text : co_await values_at(sites_, site, kSalvagedOrders))
                lost.erase(text);
        }
        EXPECT_THAT(lost, ::testing::IsEmpty()) << story_;
    }

    ThreeSites& sites_;
    ClusterPool& pool_;
    std::set<std::string> down_;
    std::set<std::string> replaced_;  // the other cluster has acknowledged a write since it stopped
    std::set<std::string> acknowledged_;
    std::vector<Change> changes_;
    int writes_ = 0;
    bool was_warned_ = false;
    bool has_waived_ = false;
    // An isolated old primary cannot know of the failover, and its waiver does not undo that.
    bool has_waived_primary_ = false;
    std::string last_writer_;
    std::string story_;
};

TEST(ObedientOperator, LosesNoRecordUnannouncedAndEndsWithAProtectedPair) {
    simulation::for_each_seed("SEALANE_OPERATOR_SEEDS", [](std::uint64_t seed) {
        ThreeSites(1, seed).play([](ThreeSites& sites) -> Task<void> {
            ObedientOperator person(sites);
            co_await person.run();
        });
    });
}

// A worker reports on the wiped standby after the leading mirror has confirmed the new one.
TEST(WipedStandby, EndsInSyncAfterALateConfirmationOfAFormerStandby) {
    ThreeSites(1, 811'677).play([](ThreeSites& sites) -> Task<void> {
        ObedientOperator person(sites);
        co_await person.run();
    });
}

}  // namespace
}  // namespace sealane::topology::testing
