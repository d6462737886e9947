#pragma once
// LinkSource: a client of a link's source, for commands that compare its records. If the source
// does not respond and the link has `dial: source`, the client reads it through the link's mirrors
// (common/link/site_call.hpp).

#include "topology/links/cluster_pool.hpp"

namespace sealane::topology {

// What a fetch from a link's source returns.
enum class SourceForm : std::uint8_t {
    kStored,      // the records as the source stores them
    kAfterRules,  // the site's mirror has applied the link's record rules
    kDigests,     // the digests of those records (common/masking/record_digests.hpp)
};

// Whether the link's mirrors can pass a site call on.
[[nodiscard]] bool can_call_site(const Topology& topology, const Link& link);

class SiteConnection;

class LinkSource {
 public:
    // `through_mirrors` is the form to ask a site's mirror for, which cannot be kStored.
    LinkSource(ClusterPool& pool, Link link, SourceForm through_mirrors);
    ~LinkSource();

    // Call it once, and stop() afterwards whatever it returns.
    [[nodiscard]] runtime::Task<Result<client::ClusterClient*>> open(Duration timeout);
    [[nodiscard]] SourceForm form() const { return site_ ? through_mirrors_ : SourceForm::kStored; }
    [[nodiscard]] runtime::Task<void> stop();

 private:
    ClusterPool& pool_;
    Link link_;
    SourceForm through_mirrors_;
    std::unique_ptr<SiteConnection> site_;
};

// Fails with the reason if the link's source responds neither directly nor through the mirrors.
// It does not test the source of a link without `dial: source`.
[[nodiscard]] runtime::Task<Status> check_link_source(
    ClusterPool& pool, Link link, Duration timeout
);

}  // namespace sealane::topology
