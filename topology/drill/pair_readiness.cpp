#include "topology/drill/pair_readiness.hpp"

#include "topology/base/response_timeout.hpp"
#include "topology/drill/readiness.hpp"
#include "topology/links/pair_status.hpp"

#include <algorithm>
#include <filesystem>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr ResponseTimeout kPairClientTimeout{5s};

// Returns the first TLS file that this machine lacks, or an empty text.
std::string missing_client_file(const client::ClientOptions& options) {
    if (!options.tls) return {};
    std::error_code unreadable;
    const runtime::TlsIdentity& tls = *options.tls;
    for (const std::string& file : {tls.ca_file, tls.certificate_file, tls.key_file})
        if (!file.empty() && !std::filesystem::exists(file, unreadable)) return file;
    return {};
}

// Returns what is wrong with the brokers that a client has learned at `asked`, or an empty text.
std::string problem_of_shown_brokers(
    const Pair& pair, std::size_t asked, const PairReadinessFacts& facts
) {
    const ListenerTrial& shown = facts.listeners.at(asked);
    const std::string& primary = facts.status.primary;
    const auto side_of = [&pair](BrokerId node) { return side_of_node(pair, node); };
    for (std::size_t side = 0; side < facts.listeners.size(); ++side) {
        // A far standby has no view of the near standby.
        if (asked == kFarMember && pair.member(side) == facts.status.standby) continue;
        if (std::ranges::count(shown.brokers, side, side_of) == 0)
            return "it lists no broker of " + pair.member(side).value;
    }
    const std::string& named = pair.member(side_of(shown.controller)).value;
    return named == primary ? "" : "it names " + named + " as the primary";
}

// Just after a switchover, the standby joins and the witness learns of that.
Task<PairStatus> settled_pair_status(ClusterPool& pool, const Pair& pair, Instant deadline) {
    constexpr Duration kPairSettlesWithin = 5s;
    runtime::World& world = pool.world();
    const Instant end = world.now() + std::min(kPairSettlesWithin, (deadline - world.now()) / 2);
    while (true) {
        PairStatus status = co_await pair_status(pool, pair, deadline);
        const bool may_settle = status.sync.state == SyncHealth::kJoining ||
                                (status.sync.since && world.wall().ms - status.sync.since->ms <
                                                          to_ms(kPairSettlesWithin));
        if ((status.is_ready() && status.is_protected()) || !may_settle || world.now() >= end)
            co_return status;
        co_await world.sleep(250ms);
    }
}

// Each broker has its own Kerberos key and files of users, so one login says nothing about the
// others.
Task<Status> try_logins(
    client::ClusterClient& application, const Pair& pair, std::size_t side, Instant deadline
) {
    runtime::World& world = application.world();
    for (const BrokerId broker : application.metadata().broker_ids()) {
        if (side_of_node(pair, broker) != side) continue;
        const auto connection = co_await application.connection(
            broker, client::Lane::kControl, std::min(deadline, world.now() + kPairClientTimeout)
        );
        if (!connection) co_return fail(connection.error());
    }
    co_return Status{};
}

Task<ListenerTrial> try_pair_side(
    ClusterPool& pool, const Pair& pair, PairLogin login, std::size_t side, Instant deadline
) {
    client::ClientOptions options = pair_client_options(pool.topology(), pair, login, side);
    ListenerTrial trial;
    trial.lacks_login = pair.sasl && !login;
    trial.missing_file = missing_client_file(options);
    if (trial.lacks_login || !trial.missing_file.empty()) co_return trial;
    client::ClusterClient application(pool.world(), std::move(options));
    trial.metadata = co_await application.refresh(
        {}, std::min(deadline, pool.world().now() + kPairClientTimeout)
    );
    trial.brokers = application.metadata().broker_ids();
    trial.controller = application.metadata().controller();
    if (trial.metadata && pair.sasl)
        trial.logins = co_await try_logins(application, pair, side, deadline);
    co_await application.stop();
    co_return trial;
}

ReadinessCheck judge_pair_side(
    const Pair& pair, std::size_t side, const PairReadinessFacts& facts
) {
    using enum ReadinessCheck::Verdict;
    const std::string& primary = facts.status.primary;
    const ListenerTrial& trial = facts.listeners.at(side);
    const std::string name = "pair clients";
    const std::string where = "the pair listener of " + pair.member(side).value;
    if (trial.lacks_login)
        return {
            name,
            kUnknown,
            where + " was not tried, because it asks for SASL",
            "name a user of the pair with --sasl-mechanism, --sasl-user and --sasl-secret-file"
        };
    if (const std::string& file = trial.missing_file; !file.empty())
        return {
            name,
            kUnknown,
            where + " was not tried, because " + file + " is not on this machine",
            "copy the client's files of the pair's domain here"
        };
    std::string problem = trial.metadata ? problem_of_shown_brokers(pair, side, facts)
                                         : trial.metadata.error().to_string();
    if (problem.empty() && !trial.logins) problem = trial.logins.error().to_string();
    if (problem.empty()) return {name, kOk, where + " leads to " + primary, ""};
    return {
        name,
        kFailed,
        where + ": " + problem,
        std::string("check its port and certificate, and the mirrors") +
            (pair.sasl ? "; if the login fails, the broker's log names the cause, such as an "
                         "outdated keytab"
                       : "")
    };
}

}  // namespace

Task<PairReadinessFacts> read_pair_readiness(
    ClusterPool& pool, const Link& drilled, PairLogin login, Instant deadline
) {
    const Pair& pair = *pool.topology().find_pair(drilled.common_pair());
    PairReadinessFacts facts;
    if (login) facts.mechanism = login->mechanism;
    facts.status = co_await settled_pair_status(pool, pair, deadline);
    if (facts.status.primary.empty()) co_return facts;
    const std::size_t members = drilled.far_pair.empty() ? 2 : 3;
    for (std::size_t side = 0; side < members; ++side)
        facts.listeners.push_back(co_await try_pair_side(pool, pair, login, side, deadline));
    co_return facts;
}

std::vector<ReadinessCheck> judge_pair_readiness(
    const Topology& topology, const PairReadinessFacts& facts
) {
    using enum ReadinessCheck::Verdict;
    const PairStatus& status = facts.status;
    const Pair& pair = *topology.find_pair(status.pair);
    std::vector<ReadinessCheck> checks;
    for (const std::string& problem : status.problems)
        checks.push_back({"pair", kFailed, problem, ""});
    if (checks.empty())
        checks.push_back({"pair", kOk, "every broker serves pair " + status.pair, ""});
    for (const std::string& warning : status.warnings)
        checks.push_back(check_of_warning("pair", warning, status.findings));
    if (status.primary.empty()) return checks;
    for (const std::string& risk : status.risks)
        checks.push_back({"protection", kFailed, risk, ""});
    if (status.is_protected() && !pair.synchronous.include.empty())
        checks.push_back(
            {"protection", kOk, "if " + status.primary + " is lost now, " + status.if_lost.text, ""}
        );
    if (status.if_lost.takeover_time)
        if (auto late = judge_takeover_time(
                *topology.find_link(pair.links[0].value), *status.if_lost.takeover_time
            ))
            checks.push_back(*std::move(late));
    for (std::size_t side = 0; side < facts.listeners.size(); ++side)
        checks.push_back(judge_pair_side(pair, side, facts));
    return checks;
}

std::vector<ReadinessCheck> judge_untried_logins(
    const Topology& topology, const PairReadinessFacts& facts
) {
    const Pair& pair = *topology.find_pair(facts.status.pair);
    // Without any login, "pair clients" is unknown already.
    if (!pair.sasl || !facts.mechanism) return {};
    std::vector<ReadinessCheck> checks;
    for (const identity::SaslMechanism mechanism : pair.sasl->mechanisms) {
        const std::string name(identity::name_of(mechanism));
        // The pair replicates its SCRAM users, and its status compares them.
        if (mechanism == facts.mechanism || name.starts_with("SCRAM")) continue;
        checks.push_back(
            {"pair logins",
             ReadinessCheck::Verdict::kUnknown,
             name + " was not tried, and each broker has its own keys or users for it",
             "rehearse with --sasl-mechanism=" + name + " too"}
        );
    }
    return checks;
}

}  // namespace sealane::topology
