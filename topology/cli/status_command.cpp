// sealane status: every cluster, pair and link at a glance.

#include "common/runtime/task_group.hpp"
#include "topology/cli/cluster_session.hpp"
#include "topology/cli/commands.hpp"
#include "topology/cli/environment.hpp"
#include "topology/cli/link_choice.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/topology_source.hpp"
#include "topology/cli/unfinished_warning.hpp"
#include "topology/cluster/cluster_report.hpp"
#include "topology/cluster/cluster_service.hpp"
#include "topology/deploy/pair_changes.hpp"
#include "topology/deploy/unfinished_mark.hpp"
#include "topology/links/answer_report.hpp"
#include "topology/links/backup_status.hpp"
#include "topology/links/link_report.hpp"
#include "topology/links/mirror_word.hpp"
#include "topology/links/pair_report.hpp"
#include "topology/links/pair_status.hpp"
#include "topology/links/status_overview.hpp"
#include "topology/model/quorum.hpp"
#include "topology/model/remote_sites.hpp"

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include <algorithm>
#include <set>

namespace sealane::topology {
namespace {

using runtime::Task;

struct ClusterGlance {
    std::string name;
    Result<ClusterState> state = ClusterState{};
};

// What is printed, collected in both forms.
class StatusReport {
 public:
    // A person sees each pair once, and no internal topics. Scripts get every link and topic.
    explicit StatusReport(const Invocation& invocation)
        : for_person_(on_terminal()), is_brief_(for_person_ && !invocation.enabled("verbose")) {}

    void add_answers(const std::vector<StatusAnswer>& answers) {
        if (for_person_) text_ += answers_text(answers);
    }

    void add_json_warning(const std::string& text) { warnings_.emplace_back(text); }

    void add_clusters(const std::vector<ClusterGlance>& clusters) {
        Table table({"CLUSTER", "HEALTH", "BROKERS", "TOPICS", "PARTITIONS"});
        std::string notes;
        const auto is_shown = [this](std::string_view topic) {
            return !for_person_ || !topic.starts_with("__");
        };
        for (const auto& [name, state] : clusters) {
            if (!state) {
                const std::string verdict(name_of(ClusterVerdict::kUnavailable));
                table.row({name, verdict, "-", "-", "-"});
                notes += name + ": no broker answers: " + state.error().to_string() + "\n";
                clusters_.push_back(boost::json::object{
                    {"cluster", name}, {"verdict", verdict}, {"error", state.error().to_string()}
                });
                is_ok_ = false;
                continue;
            }
            const ClusterHealth health = judge_health(*state);
            const auto live = std::ranges::count(state->brokers, false, &ClusterBroker::fenced);
            const auto expected = std::ssize(state->brokers) + std::ssize(state->unregistered());
            std::set<std::string_view> topics;
            for (const ClusterPartition& partition : state->partitions)
                topics.insert(partition.id.topic);
            table.row(
                {name,
                 std::string(name_of(health.verdict)),
                 count_text(live) + " of " + count_text(expected),
                 count_text(std::ranges::count_if(topics, is_shown)),
                 count_text(std::ranges::count_if(
                     state->partitions,
                     is_shown,
                     [](const ClusterPartition& one) -> std::string_view { return one.id.topic; }
                 ))}
            );
            notes += health_lines(name, health);
            boost::json::object row = health_json(name, *state, health).as_object();
            row["counts"] = boost::json::object{
                {"live_brokers", live},
                {"brokers", expected},
                {"topics", topics.size()},
                {"partitions", state->partitions.size()}
            };
            clusters_.push_back(std::move(row));
            is_ok_ = is_ok_ && health.healthy();
        }
        text_ += table.text() + notes;
    }

    void add_remote_sites(const std::vector<std::string>& names) {
        remote_sites_ = boost::json::array(names.begin(), names.end());
        if (!names.empty())
            text_ += count_text(std::ssize(names)) +
                     " site(s) are behind NAT or offline; their links show their status\n";
    }

    void add_pairs(const std::vector<PairStatus>& pairs) {
        const auto or_null = [](const std::string& name) {
            return name.empty() ? boost::json::value() : boost::json::value(name);
        };
        Table table({"PAIR", "PRIMARY", "STANDBY", "FAILOVER"});
        std::string notes;
        for (const PairStatus& one : pairs) {
            table.row(
                {one.pair,
                 one.primary.empty() ? "-" : one.primary,
                 one.standby.empty() ? "-" : one.standby,
                 std::string(pair_failover_text(one))}
            );
            for (const std::string& problem : one.problems)
                notes += one.pair + ": " + problem + "\n";
            for (const std::string& risk : one.risks) notes += one.pair + ": " + risk + "\n";
            pairs_.push_back(boost::json::object{
                {"pair", one.pair},
                {"primary", or_null(one.primary)},
                {"standby", or_null(one.standby)},
                {"ready", one.is_ready()},
                {"problems", boost::json::array(one.problems.begin(), one.problems.end())},
                {"protected", one.is_protected()},
                {"answer", status_answer_json(answer_for_pair(one))},
                {"findings", status_findings_json(findings_of(one))},
                {"risks", boost::json::array(one.risks.begin(), one.risks.end())}
            });
            if (!one.is_ready()) troubled_pairs_.insert(one.pair);
            is_ok_ = is_ok_ && one.is_ready() && one.is_protected();
        }
        if (!pairs.empty())
            text_ += "\n" + (is_brief_     ? pair_summary_text(pairs)
                             : for_person_ ? pair_status_text(pairs)
                                           : table.text() + notes);
    }

    void add_removed_pairs(const PairChanges& changes) {
        for (const auto& [name, pair] : changes.removed) {
            text_ += "\n" + removed_pair_text(name) +
                     "; run: " + SuggestedCommand{"topology apply"}.text() + "\n";
            removed_pairs_.emplace_back(name);
            is_ok_ = false;
        }
    }

    void add_links(const Topology& topology, std::vector<LinkStatus> links) {
        links_ = link_status_json(links).at("links").as_array();
        is_ok_ = is_ok_ && are_healthy(links);
        std::erase_if(links, [&](const LinkStatus& one) {
            const Link* const link = topology.find_link(one.link);
            return for_person_ && link != nullptr && !link->pair.empty() &&
                   (one.verdict == LinkHealth::kOk || troubled_pairs_.contains(link->pair));
        });
        if (!links.empty())
            text_ += "\n" + (is_brief_ ? link_table_text(links) : link_status_text(links));
    }

    [[nodiscard]] ExitCode finish(const Invocation& invocation) const {
        if (invocation.json()) {
            print_json(boost::json::object{
                {"warnings", warnings_},
                {"ok", is_ok_},
                {"clusters", clusters_},
                {"pairs", pairs_},
                {"removed_pairs", removed_pairs_},
                {"remote_sites", remote_sites_},
                {"links", links_}
            });
        } else {
            print(text_);
        }
        return is_ok_ || !invocation.enabled("exit-code") ? ExitCode::kOk : ExitCode::kUnhealthy;
    }

 private:
    // A deleted topic can leave a finding for each of its partitions.
    [[nodiscard]] std::string health_lines(const std::string& name, const ClusterHealth& health)
        const {
        constexpr std::int64_t kMostLines = 2;
        std::string lines;
        std::map<std::string, std::int64_t> counts;
        for (const HealthFinding& finding : health.findings)
            if (!is_brief_ || ++counts[finding.kind] <= kMostLines)
                lines += name + ": " + finding.what +
                         (finding.next.empty() ? "" : "; " + finding.next) + "\n";
        for (const auto& [kind, count] : counts)
            if (count > kMostLines)
                lines += name + ": " + count_text(count - kMostLines) +
                         " more, which --verbose lists [" + kind + "]\n";
        return lines;
    }

    bool for_person_;
    bool is_brief_;
    boost::json::array remote_sites_;
    std::string text_;
    boost::json::array clusters_;
    boost::json::array pairs_;
    boost::json::array removed_pairs_;
    boost::json::array links_;
    boost::json::array warnings_;
    std::set<std::string> troubled_pairs_;  // their rows say what is wrong with their links
    bool is_ok_ = true;
};

Task<Result<ExitCode>> glance_at_cluster(ClusterSession& session) {
    SEALANE_CO_TRY(
        auto state, co_await read_cluster_state(session.cluster, session.access, session.deadline)
    );
    state.declared = session.declared_brokers;
    StatusReport report(session.context.invocation);
    report.add_clusters({{session.name, std::move(state)}});
    co_return report.finish(session.context.invocation);
}

Task<Result<ClusterState>> state_in_pool(
    const Invocation& invocation, ClusterPool& pool, std::string name, Instant deadline
) {
    SEALANE_CO_TRY(client::ClusterClient* const cluster, pool.get(name));
    co_await pool.survey({name}, deadline);
    if (const Error* const why = pool.silent(name)) co_return fail(*why);
    CommandFlags access =
        flags_to_repeat(invocation, {invocation.has("topology") ? "topology" : "home"});
    access.insert(access.begin(), {"cluster", name});
    auto state = co_await read_cluster_state(*cluster, flags_text(access), deadline);
    if (state) state->declared = declared_brokers(pool.topology(), name);
    co_return state;
}

// Runs one question with a pool of its own, because a pool remembers which clusters were silent.
template <class Question>
void ask_with_own_pool(
    runtime::TaskGroup& questions,
    const CommandContext& context,
    const Topology& topology,
    Question question
) {
    questions.spawn([&context, &topology, question]() -> Task<void> {
        ClusterPool pool(context.world, topology);
        co_await question(pool);
        co_await pool.stop();
    });
}

// All questions are asked at once, so that a lost site delays the answer only once.
Task<ExitCode> glance_at_topology(CommandContext context) {
    const auto topology = command_topology(context);
    if (!topology) co_return refused(topology.error());
    const auto deadline = command_deadline(context);
    if (!deadline) co_return refused(deadline.error());
    std::vector<ClusterGlance> clusters;
    for (const Cluster& cluster : topology->clusters) clusters.push_back({cluster.name.value});
    StatusScope scope{.backups = ""};
    for (const Pair& pair : topology->pairs) scope.pairs.push_back(&pair);
    for (const Link& link : topology->links) scope.links.push_back(&link);
    runtime::TaskGroup questions(context.world);
    for (ClusterGlance& one : clusters)
        ask_with_own_pool(questions, context, *topology, [&](ClusterPool& pool) -> Task<void> {
            one.state = co_await state_in_pool(context.invocation, pool, one.name, *deadline);
        });
    std::string unfinished;
    questions.spawn([&]() -> Task<void> {
        unfinished = co_await unfinished_deployment_text(context.world, *topology);
    });
    PairChanges changes;
    ask_with_own_pool(questions, context, *topology, [&](ClusterPool& pool) -> Task<void> {
        co_await pool.survey(sealane_clusters(*topology), *deadline);
        changes = co_await look_at_pairs(pool, sealane_clusters(*topology));
    });
    ClusterPool pool = open_pool(context, *topology);
    auto [pairs, links, answers] = co_await gather_overview(pool, std::move(scope), *deadline);
    co_await pool.stop();
    co_await questions.join();
    const std::set<std::string> linked = clusters_with_links(*topology);
    std::vector<std::string> remote;
    for (const auto& [name, state] : clusters)
        if (!state && pool.silent(name) != nullptr && pool.refusal(name) == nullptr &&
            is_remote_site(*topology, name))
            remote.push_back(name);
    std::erase_if(clusters, [&remote](const auto& one) {
        return std::ranges::count(remote, one.name) > 0;
    });
    for (const auto& [name, state] : clusters)
        add_cluster_answer(
            name,
            state ? cluster_service_of(judge_health(*state)) : ClusterService::kUnreachable,
            linked.contains(name),
            answers
        );
    for (const auto& [name, pair] : changes.removed)
        answers.push_back(answer_for_removed_pair(name));
    warn_of_unfinished(unfinished, answers);
    StatusReport report(context.invocation);
    if (!unfinished.empty()) report.add_json_warning(unfinished);
    report.add_answers(answers);
    report.add_clusters(clusters);
    report.add_remote_sites(remote);
    report.add_pairs(pairs);
    report.add_removed_pairs(changes);
    report.add_links(*topology, links);
    co_return report.finish(context.invocation);
}

Task<ExitCode> show_status(CommandContext context) {
    if (has_topology(context.invocation)) return glance_at_topology(context);
    return with_cluster(context, glance_at_cluster, Patience::kLittle);
}

}  // namespace

std::vector<CommandSpec> status_commands() {
    std::vector<std::string> flags = with_access({"exit-code"});
    std::erase(flags, "cluster");
    std::erase(flags, "listener");
    return {
        {.words = "status",
         .arguments = "",
         .summary = "Show the health of every cluster, pair and link",
         .details = "Without a topology, it shows the one cluster that it is connected to.",
         .flags = std::move(flags),
         .body = show_status},
    };
}

}  // namespace sealane::topology
