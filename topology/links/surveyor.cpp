#include "topology/links/surveyor.hpp"

#include "common/base/assert.hpp"
#include "common/runtime/task_group.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/links/part_reader.hpp"

#include <tuple>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr ResponseTimeout kLinkPartsTimeout{10s};

const PartReader& reader_of(const MissingPart& part) {
    const PartReader* found = nullptr;
    for (const auto* readers : {&link_readers(), &pair_readers()})
        for (const PartReader& reader : *readers)
            if (found == nullptr && reader.reads(part)) found = &reader;
    SEALANE_ASSERT(found != nullptr);
    return *found;
}

class Surveyor {
 public:
    Surveyor(ClusterPool& pool, Survey& survey, Instant deadline)
        : pool_(pool), survey_(survey), deadline_(deadline), fetched_(pool.world().waits()) {}

    Task<void> satisfy(const Judging& judging) {
        while (true) {
            Inquiry inquiry(pool_.topology(), survey_);
            judging(inquiry);
            if (inquiry.missing().empty()) co_return;
            for (const MissingPart& part : inquiry.missing()) co_await fetch(part);
        }
    }

 private:
    Task<void> fetch(const MissingPart& part) {
        const PartReader& reader = reader_of(part);
        const auto [entry, is_first] =
            has_arrived_.try_emplace({&reader, part.owner, part.cluster}, false);
        if (is_first) {
            const std::string& name = part.cluster.empty() ? part.owner : part.cluster;
            const Instant limit = limit_for(reader.budget(), part.owner);
            co_await reader.fill(
                survey_, part, {pool_, survey_, name, part.link, part.status, limit}
            );
            entry->second = true;
            fetched_.notify_all();
        }
        while (!entry->second) (void)co_await fetched_.wait_until(Instant::never());
    }

    Instant limit_for(PartBudget budget, const std::string& link) {
        if (budget == PartBudget::kSurvey || survey_.depth == SurveyDepth::kClusters)
            return deadline_;
        const Instant limit = pool_.world().now() + kLinkPartsTimeout;
        if (budget == PartBudget::kOwn)
            return survey_.depth == SurveyDepth::kAdvice ? std::min(deadline_, limit) : limit;
        return link_limits_.try_emplace(link, std::min(deadline_, limit)).first->second;
    }

    ClusterPool& pool_;
    Survey& survey_;
    Instant deadline_;
    std::map<std::string, Instant> link_limits_;
    // Has each part that was requested.
    std::map<std::tuple<const PartReader*, std::string, std::string>, bool> has_arrived_;
    runtime::Event fetched_;
};

}  // namespace

Survey begin_survey(ClusterPool& pool, SurveyDepth depth, const std::set<std::string>& clusters) {
    Survey survey;
    survey.taken_at = pool.world().wall();
    survey.depth = depth;
    for (const std::string& name : clusters) {
        const auto opened = pool.get(name);
        survey.clusters[name].access = opened ? Status{} : fail(opened.error());
    }
    for (const Cluster& cluster : pool.topology().clusters)
        if (const Error* const silence = pool.silent(cluster.name.value))
            survey.clusters[cluster.name.value].contact = fail(*silence);
    for (const auto& [key, address] : pool.mirrors()) survey.mirrors[key].address = address;
    return survey;
}

Task<void> complete_survey(
    ClusterPool& pool, Survey& survey, std::vector<Judging> judgings, Instant deadline
) {
    Surveyor surveyor(pool, survey, deadline);
    runtime::TaskGroup tasks(pool.world());
    for (const Judging& judging : judgings) tasks.spawn([&] { return surveyor.satisfy(judging); });
    co_await tasks.join();
}

Task<void> inquire(ClusterPool& pool, const Link& link, Judging judging, Instant deadline) {
    Survey survey = begin_survey(pool, SurveyDepth::kClusters, clusters_of_link(link));
    Surveyor surveyor(pool, survey, deadline);
    co_await surveyor.satisfy(judging);
}

std::set<std::string> clusters_of_link(const Link& link) {
    std::set<std::string> names;
    for (const std::vector<Text>& end : {link.sources(), link.targets()})
        for (const Text& cluster : end) names.insert(cluster.value);
    return names;
}

}  // namespace sealane::topology
