#pragma once
// How each part of a survey is fetched. A reader sends requests, and adds no finding.

#include "topology/judge/inquiry.hpp"
#include "topology/links/cluster_pool.hpp"

namespace sealane::topology {

struct PartRequest {
    ClusterPool& pool;
    const Survey& survey;
    const std::string& name;  // of the cluster, mirror or link that the part belongs to
    const Link& link;
    const LinkStatus& status;
    Instant deadline;

    // The judge asks about a link only if the pool can open both of its clusters.
    [[nodiscard]] client::ClusterClient& source() const { return **pool.get(link.from.value); }
    [[nodiscard]] client::ClusterClient& target() const { return **pool.get(link.to.value); }
    [[nodiscard]] Instant within(Duration timeout) const {
        return std::min(deadline, pool.world().now() + timeout);
    }
};

enum class PartBudget : std::uint8_t {
    kLink,    // a link's requests share one timeout, so that a slow link leaves time for the rest
    kSurvey,  // until the survey's deadline
    // A timeout of its own, because a lost cluster may have used up the deadline. Only a status
    // command keeps its deadline.
    kOwn,
};

class PartReader {
 public:
    template <class T>
    using Read = runtime::Task<Result<T>> (*)(PartRequest);

    template <class Owner, class T>
    PartReader(
        Surveyed<T> Owner::* member,
        std::type_identity_t<Read<T>> read,
        PartBudget budget = std::same_as<Owner, LinkSurvey> ? PartBudget::kLink
                                                            : PartBudget::kSurvey
    )
        : budget_(budget),
          reads_([member](const std::any& wanted) {
              const auto* const same_type = std::any_cast<Surveyed<T> Owner::*>(&wanted);
              return same_type != nullptr && *same_type == member;
          }),
          fill_([member, read](Survey& survey, const MissingPart& part, PartRequest request) {
              return store<T>(owner_of<Owner>(survey, part).*member, read(request));
          }) {}

    [[nodiscard]] bool reads(const MissingPart& part) const { return reads_(part.member); }
    [[nodiscard]] PartBudget budget() const { return budget_; }
    [[nodiscard]] runtime::Task<void> fill(
        Survey& survey, const MissingPart& part, PartRequest request
    ) const {
        return fill_(survey, part, request);
    }

 private:
    template <class Owner>
    static Owner& owner_of(Survey& survey, const MissingPart& part) {
        if constexpr (std::same_as<Owner, ClusterSurvey>) {
            return survey.clusters[part.owner];
        } else if constexpr (std::same_as<Owner, MirrorSurvey>) {
            return survey.mirrors[part.owner];
        } else if constexpr (std::same_as<Owner, LinkSurvey>) {
            return survey.links[part.owner];
        } else {
            return survey.pairs[part.owner][part.cluster];
        }
    }
    template <class T>
    static runtime::Task<void> store(Surveyed<T>& part, runtime::Task<Result<T>> response) {
        part.emplace(co_await std::move(response));
    }

    PartBudget budget_;
    std::function<bool(const std::any&)> reads_;
    std::function<runtime::Task<void>(Survey&, const MissingPart&, PartRequest)> fill_;
};

// Together, they have one reader for each part.
[[nodiscard]] const std::vector<PartReader>& link_readers();
[[nodiscard]] const std::vector<PartReader>& pair_readers();

}  // namespace sealane::topology
