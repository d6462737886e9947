#pragma once
// One primary for each topic name: a cluster creates no topic under the patterns of a replica link
// while the link's other cluster is the primary. Deciders.

#include "broker/mirrored/fence.hpp"

namespace sealane::broker {

// Decides kLinkStandBy, by which a mirror reports the idle reverse links of the link.
[[nodiscard]] LinkDecision stand_by(
    const LinkState& link, const kafka::AlterMirrorLinkRequest& request
);

// Decides kLinkRelease at the link's target, which stops being the standby. Its copies stay
// read-only: their originals are still written at the source.
[[nodiscard]] Result<Records> release_standby(const Image& image, std::string_view link);
// For a released link.
void unbind_deleted_copies(const Image& image, LinkState& link);
void end_release(LinkState& link);

// Decodes links and fences only when they have changed: a mirror creates thousands of topics in a
// row, and each one makes a new image.
class CreationGuard {
 public:
    // Fails with kPolicyViolation where this cluster is fenced from the name or is its standby. A
    // name that a replica link has pinned may be created: it becomes that link's read-only copy.
    [[nodiscard]] Status check(const Image& image, std::string_view topic);
    // The source topic's id, if the topic becomes a replica link's copy and this cluster has never
    // used that id. Clients then see the same topic on both clusters.
    [[nodiscard]] std::optional<Uuid> id_of_copy(const Image& image, std::string_view topic);

 private:
    void decode(const Image& image);

    Image::Extensions link_records_;
    Image::Extensions fence_records_;
    LinkTable links_;
    FenceTable fences_;
};

}  // namespace sealane::broker
