#pragma once
// The judge reads a survey through an Inquiry, which notes the first part that the survey lacks.
// The surveyor fetches that part and runs the judge again, until nothing is missing. So the judge
// alone decides which requests matter, and a saved survey has all that its status needs.

#include "topology/judge/survey.hpp"

#include <any>

namespace sealane::topology {

struct MissingPart {
    std::any member;  // a pointer to a member of one of the structs in survey_parts.hpp
    // The keys of that struct in the survey. `cluster` is empty except for the site of a pair.
    std::string owner;
    std::string cluster;
    // What the request needs: the link with its active ends, and its status so far.
    Link link;
    LinkStatus status;
};

class Inquiry {
 public:
    Inquiry(const Topology& topology, const Survey& survey)
        : topology_(topology), survey_(survey) {}

    [[nodiscard]] const Topology& topology() const { return topology_; }
    [[nodiscard]] const Survey& survey() const { return survey_; }
    [[nodiscard]] bool responds(const std::string& cluster) const {
        return survey_.silence(cluster) == nullptr;
    }

    // These four return an error for a missing part.
    [[nodiscard]] const Result<ClusterRoles>& roles(const std::string& cluster);
    [[nodiscard]] const Result<std::vector<SideReport>>& mirror(const std::string& key);
    template <class T>
    [[nodiscard]] const Result<T>& part(
        Surveyed<T> LinkSurvey::* member, const Link& link, const LinkStatus& status = {}
    ) {
        const LinkSurvey& known = entry(survey_.links, link.name.value);
        if (!(known.*member)) note(member, {link.name.value, ""}, link, status);
        return value_of(known.*member);
    }
    // `link` belongs to the pair.
    template <class T>
    [[nodiscard]] const Result<T>& part(
        Surveyed<T> PairSiteSurvey::* member, const Link& link, const std::string& cluster
    ) {
        const PairSiteSurvey& known = entry(entry(survey_.pairs, link.pair), cluster);
        if (!(known.*member)) note(member, {link.pair, cluster}, link, {});
        return value_of(known.*member);
    }

    // Notes every part that `checks` lack, which saves runs of the judge. None of their requests
    // may depend on the response to another one.
    void together(const std::function<void()>& checks);
    [[nodiscard]] const std::vector<MissingPart>& missing() const { return missing_; }

 private:
    template <class T>
    static const T& entry(const std::map<std::string, T>& entries, const std::string& key) {
        static const T kEmpty{};
        const auto found = entries.find(key);
        return found == entries.end() ? kEmpty : found->second;
    }
    template <class T>
    static const Result<T>& value_of(const Surveyed<T>& part) {
        static const Result<T> kMissing = fail(ErrorCode::kNotFound, "the survey lacks this part");
        return part ? *part : kMissing;
    }
    void note(
        std::any member,
        std::pair<std::string, std::string> keys,
        const Link& link,
        const LinkStatus& status
    );

    const Topology& topology_;
    const Survey& survey_;
    std::vector<MissingPart> missing_;
    bool notes_all_ = false;
};

}  // namespace sealane::topology
