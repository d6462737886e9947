#include "topology/demo/demo_feed.hpp"

#include "common/client/admin.hpp"
#include "common/client/producer.hpp"
#include "topology/base/line_reader.hpp"
#include "topology/base/text_format.hpp"
#include "topology/links/cluster_access.hpp"

#include <algorithm>
#include <set>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr std::size_t kLongestFedLine = 256U << 10U;

Task<Result<FedTopic>> feed_file(
    runtime::World& world, client::Producer& producer, const LogFile& file, Instant deadline
) {
    SEALANE_CO_TRY(
        LineReader lines,
        LineReader::open(file.path, kLongestFedLine, LineReader::LongLines::kSplit)
    );
    FedTopic fed;
    while (true) {
        SEALANE_CO_TRY(const auto line, lines.next());
        if (!line) co_return fed;
        auto record = kafka::text_record(file.path, *line, world.wall());
        const auto queued =
            co_await producer.enqueue(file.topic, std::nullopt, std::move(record), deadline);
        if (!queued) co_return fail(queued.error().in(file.path));
        ++fed.records;
        fed.bytes += static_cast<std::int64_t>(line->size());
    }
}

Task<Status> make_topics(
    client::ClusterClient& cluster, std::vector<LogFile> files, Instant deadline
) {
    client::Admin admin(cluster);
    std::set<std::string> names;
    for (const LogFile& file : files) names.insert(file.topic);
    for (const std::string& name : names) {
        // Partitions and the rest are the cluster's defaults.
        const Status made = co_await admin.create_topic({.name = name, .configs = {}}, deadline);
        if (!made && made.error().code() != ErrorCode::kTopicAlreadyExists) co_return made;
    }
    co_return Status{};
}

Task<Status> feed_cluster(
    runtime::World& world,
    client::Producer& producer,
    const std::string& cluster,
    const std::vector<LogFile>& files,
    FeedReport& report,
    ProgressSink& progress,
    Instant deadline
) {
    std::int64_t records = 0;
    for (const LogFile& file : files) {
        progress.update(
            "feeding " + cluster + ": " + count_text(records) + " records, now " + file.path
        );
        SEALANE_CO_TRY(const FedTopic fed, co_await feed_file(world, producer, file, deadline));
        FedTopic& total = report[cluster][file.topic];
        total.records += fed.records;
        total.bytes += fed.bytes;
        records += fed.records;
    }
    SEALANE_CO_CHECK(co_await producer.flush(deadline));
    progress.done(
        "fed " + cluster + ": " + count_text(records) + " records of " +
        std::to_string(files.size()) + " files"
    );
    co_return Status{};
}

bool is_copied_from(
    const Topology& topology, const std::string& cluster, const std::string& topic
) {
    const auto copies = [&](const auto& link) {
        return link.from == cluster && link.topics.selects(topic);
    };
    return std::ranges::any_of(topology.links, copies) ||
           std::ranges::any_of(topology.backups, copies);
}

}  // namespace

FeedShares share_log_files(
    const Topology& topology, const std::vector<LogFile>& files, FedFiles which
) {
    std::vector<std::string> turns = local_clusters(topology);
    FeedShares shares;
    for (const LogFile& file : files) {
        const auto next = std::ranges::find_if(turns, [&](const std::string& cluster) {
            return which == FedFiles::kAll || is_copied_from(topology, cluster, file.topic);
        });
        if (next == turns.end()) continue;
        shares[*next].push_back(file);
        std::rotate(next, next + 1, turns.end());
    }
    return shares;
}

std::vector<std::string> local_clusters(const Topology& topology) {
    std::vector<std::string> names;
    for (const Cluster& cluster : topology.clusters) {
        const auto& links = topology.links;
        const bool sends = std::ranges::any_of(links, [&](const Link& link) {
            return link.from == cluster.name.value;
        });
        const bool receives = std::ranges::any_of(links, [&](const Link& link) {
            return std::ranges::count(link.targets(), cluster.name.value, &Text::value) > 0;
        });
        if (sends && !receives) names.push_back(cluster.name.value);
    }
    return names;
}

Task<Result<FeedReport>> feed_clusters(
    runtime::World& world,
    const Topology& topology,
    FeedShares shares,
    ProgressSink& progress,
    Instant deadline
) {
    FeedReport report;
    for (const std::string& name : local_clusters(topology)) {
        const std::vector<LogFile>& mine = shares[name];
        if (mine.empty()) continue;
        const Cluster* cluster = topology.find_cluster(name);
        SEALANE_CO_TRY(auto options, client_options(topology, *cluster, ListenerSecurity::kTls));
        client::ClusterClient access(world, std::move(options));
        client::Producer producer(access, {.codec = kafka::Codec::kLz4});
        Status status = co_await make_topics(access, mine, deadline);
        if (status)
            status = co_await feed_cluster(world, producer, name, mine, report, progress, deadline);
        co_await producer.stop();
        co_await access.stop();
        if (!status) co_return fail(status.error().in("feeding " + name));
    }
    co_return report;
}

}  // namespace sealane::topology
