#include "topology/judge/inquiry.hpp"

#include <utility>

namespace sealane::topology {

const Result<ClusterRoles>& Inquiry::roles(const std::string& cluster) {
    const ClusterSurvey& known = entry(survey_.clusters, cluster);
    if (!known.roles) note(&ClusterSurvey::roles, {cluster, ""}, {}, {});
    return value_of(known.roles);
}

const Result<std::vector<SideReport>>& Inquiry::mirror(const std::string& key) {
    const MirrorSurvey& known = entry(survey_.mirrors, key);
    if (!known.sides) note(&MirrorSurvey::sides, {key, ""}, {}, {});
    return value_of(known.sides);
}

void Inquiry::together(const std::function<void()>& checks) {
    const bool before = std::exchange(notes_all_, notes_all_ || missing_.empty());
    checks();
    notes_all_ = before;
}

void Inquiry::note(
    std::any member,
    std::pair<std::string, std::string> keys,
    const Link& link,
    const LinkStatus& status
) {
    if (notes_all_ || missing_.empty())
        missing_.push_back(
            {std::move(member), std::move(keys.first), std::move(keys.second), link, status}
        );
}

}  // namespace sealane::topology
