#include "tests/simulation/scenario/pair_applications.hpp"

#include "tests/simulation/scenario/record_checks.hpp"
#include "topology/links/pair_access.hpp"

#include <algorithm>

namespace sealane::simulation {
namespace {

constexpr const char* kObserverHost = "observer";
constexpr const char* kCommittedReaderHost = "committed-reader";

// A producer whose last records were lost is ahead of the sequence that the new primary knows.
bool follows_from_loss(const Error& refusal) {
    return refusal.code() == ErrorCode::kOutOfOrderSequenceNumber ||
           refusal.code() == ErrorCode::kUnknownProducerId;
}

// `salvaged` is null if nothing may be lost.
void judge_pair_writer(
    const PairWriter& writer,
    const checker::LogContent& log,
    const RecordCounts* salvaged,
    checker::Report& report
) {
    std::map<std::string, Offset> stored;
    std::int64_t last = -1;
    for (const checker::LogRecord& one : log) {
        stored.emplace(one.record.text(), one.offset);
        if (one.record.number < last) report.add("reordered", one.record.text());
        last = one.record.number;
    }
    for (const auto& [value, offset] : writer.acknowledged) {
        const auto found = stored.find(value);
        if (found == stored.end() && (salvaged == nullptr || !salvaged->contains(value)))
            report.add("lost-write", value);
        if (found != stored.end() && offset != kNoOffset && offset != found->second)
            report.add(
                "wrong-offset", value + " was acknowledged at " + std::to_string(offset.value)
            );
    }
    for (const Error& refusal : writer.refusals)
        if (salvaged == nullptr || !follows_from_loss(refusal))
            report.add("failed-write", refusal.to_string());
}

void judge_pair_group(
    const PairGroup& group, const RecordCounts& records, bool may_lose, checker::Report& report
) {
    for (const auto& [value, count] : records)
        if (!group.read.contains(value)) report.add("skipped", value);
    if (may_lose) return;
    for (const std::string& value : group.read)
        if (!records.contains(value)) report.add("vanished", value);
    for (const Error& error : group.lost_positions) report.add("lost-position", error.to_string());
}

void judge_pair_transactions(
    const TransactionLedger& ledger, bool may_lose, checker::Report& report
) {
    const std::set<std::string> losses{
        "vanished", "lost-transaction", "torn-transaction", "lost-offset"
    };
    for (checker::Violation& found : ledger.judge()) {
        // A change of the primary may make a producer abort.
        if (found.kind == "failed-write" || (may_lose && losses.contains(found.kind))) continue;
        report.add(std::move(found.kind), std::move(found.detail));
    }
}

}  // namespace

PairApplications::PairApplications(const ContinuityPlan& plan, TopologySites& sites)
    : plan_(plan),
      sites_(sites),
      options_(topology::pair_client_options(sites.topology(), sites.topology().pairs.front())) {
    recording_.bootstrap = options_.bootstrap;
    at_edge_.name = "at-edge";
    at_edge_.partition = {kFedTopic, PartitionId(0)};
    at_edge_.clusters = {"edge"};
    at_edge_.pause_max = 400ms;
    at_edge_.finished = !plan.clients.contains(at_edge_.name);
}

void PairApplications::start_client(const std::string& name) {
    const int number = name.back() - '0';
    SimProcess::Factory program;
    if (name.starts_with("writer")) {
        writers_.push_back({name, {kOrdersTopic, PartitionId(number)}});
        program = pair_writer_program(options_, writers_.back());
    } else if (name.starts_with("member")) {
        program = pair_member_program(options_, group_);
    } else if (name.starts_with("txn")) {
        transactional_.push_back({name, kPaymentsTopic, number == 1, 20'000, 1s, {}});
        program =
            transactional_writer(transactional_.back(), transactions_, controls_.emplace_back());
    } else {
        program = moving_writer_program(sites_.topology(), at_edge_, sites_.simulator());
    }
    processes_.push_back(sites_.start(name, std::move(program)));
}

void PairApplications::start() {
    for (const std::string& name : plan_.clients) start_client(name);
    processes_.push_back(sites_.start(
        kObserverHost, pair_observer_program(options_, {kOrdersTopic, kPaymentsTopic}, face_)
    ));
    if (transactional_.empty()) return;
    processes_.push_back(sites_.start(
        kCommittedReaderHost,
        committed_reader(kPaymentsTopic, transactions_, controls_.emplace_back())
    ));
}

Status PairApplications::stop() {
    Simulator& simulator = sites_.simulator();
    for (PairWriter& writer : writers_) writer.stop = true;
    for (ClientControl& control : controls_) control.stop = true;
    at_edge_.stop = true;
    const auto have_finished = [this] {
        return at_edge_.finished && std::ranges::all_of(writers_, &PairWriter::finished) &&
               std::ranges::all_of(controls_, &ClientControl::finished);
    };
    if (!simulator.run_until(have_finished, simulator.now() + 120s))
        return fail(ErrorCode::kDeadlineExceeded, "a writer does not end");
    const std::vector writers(transactional_.begin(), transactional_.end());
    processes_.push_back(sites_.start(
        "last-reader", last_committed_reader(writers, transactions_, controls_.emplace_back())
    ));
    if (simulator.run_until(have_finished, simulator.now() + 600s)) return {};
    return fail(ErrorCode::kDeadlineExceeded, "the committed transactions cannot be read");
}

Status PairApplications::await_acknowledgements(Duration limit) {
    Simulator& simulator = sites_.simulator();
    const Instant deadline = simulator.now() + limit;
    std::vector<std::size_t> before;
    for (const PairWriter& writer : writers_) before.push_back(writer.acknowledged.size());
    for (std::size_t i = 0; i < writers_.size(); ++i) {
        const auto has_more = [&] { return writers_[i].acknowledged.size() > before[i]; };
        if (has_more() || simulator.run_until(has_more, deadline)) continue;
        return fail(
            ErrorCode::kDeadlineExceeded,
            writers_[i].name + " has had no acknowledgement for " + std::to_string(to_ms(limit)) +
                " ms"
        );
    }
    return {};
}

Status PairApplications::await_commit(Duration limit) {
    if (transactional_.empty()) return {};
    const std::size_t before = transactions_.ledger.committed();
    for (Duration waited{0}; waited < limit; waited += 1s) {
        sites_.simulator().run_for(1s);
        if (transactions_.ledger.committed() > before) return {};
    }
    return fail(ErrorCode::kDeadlineExceeded, "no transaction commits");
}

Duration PairApplications::take_longest_pause() {
    Duration longest{0};
    for (PairWriter& writer : writers_)
        longest = std::max(longest, std::exchange(writer.longest_pause, Duration(0)));
    return longest;
}

std::int64_t PairApplications::acknowledged() const {
    auto count = static_cast<std::int64_t>(transactions_.ledger.committed());
    for (const PairWriter& writer : writers_) count += std::ssize(writer.acknowledged);
    return count;
}

std::vector<std::string> PairApplications::hosts() const {
    std::vector<std::string> all{kObserverHost, kCommittedReaderHost};
    for (const std::string& name : plan_.clients)
        if (name != at_edge_.name) all.push_back(name);
    return all;
}

std::vector<checker::Violation> PairApplications::judge(
    const std::map<std::string, WholeCluster>& clusters, const std::string& primary, bool may_lose
) const {
    const WholeCluster& here = clusters.at(primary);
    const WholeCluster& standby = clusters.at(other_side(primary));
    const RecordCounts orders = records_in(here, kOrdersTopic);
    const RecordCounts salvaged = may_lose ? salvaged_records(here, standby) : RecordCounts{};
    checker::Report report;
    for (const auto& [partition, log] : here.logs)
        if (partition.topic.starts_with("shop.")) check_same_log(partition, log, standby, report);
    for (const auto& [partition, log] : here.logs)
        if (plan_.has_far && partition.topic.starts_with("shop."))
            check_same_log(partition, log, clusters.at("far"), report);
    check_once(orders, "at the primary", report);
    for (const PairWriter& writer : writers_)
        judge_pair_writer(
            writer, here.logs.at(writer.partition), may_lose ? &salvaged : nullptr, report
        );
    if (plan_.clients.contains("member-0") || plan_.clients.contains("member-1"))
        judge_pair_group(group_, orders, may_lose, report);
    judge_pair_transactions(transactions_.ledger, may_lose, report);
    if (plan_.has_aggregate)
        check_aggregated(
            {orders, salvaged, records_in(clusters.at("region"), kOrdersTopic)}, report
        );
    if (plan_.has_edge)
        check_aggregated(
            {records_in(clusters.at("edge"), kFedTopic), {}, records_in(here, kFedTopic)}, report
        );
    return report.take();
}

}  // namespace sealane::simulation
