#pragma once
// Fences: which topics this cluster, the source of a replica link, lets no client write any more,
// because the link's target has taken that right, or is about to. Kept in the metadata log as
// entries of the family "fence", so that a restart changes nothing. Deciders.
//
// A  A fence only ever gives way to one of a higher authority epoch: words of the past change
//    nothing, however late they come. In its own epoch a planned move ends, once.
// B  It holds topics by id: those that the target had, and all others in the link's scope. No topic
//    can be created in that scope while the fence stands (standby.hpp), so the list stays complete.

#include "broker/failover/cuts.hpp"
#include "broker/failover/link_state.hpp"
#include "common/base/time.hpp"

#include <map>
#include <string>
#include <string_view>

namespace sealane::broker {

inline constexpr std::string_view kFenceFamily = "fence";

struct Fence {
    static constexpr kafka::MessageSchema kSchema{
        "SealaneFence", kafka::MessageKind::kData, -1, {0, 0}, 0
    };
    std::string link;
    std::int32_t authority_epoch = 0;
    std::string writer_cluster_id;               // whose clients write now
    std::vector<kafka::MirrorLinkTopic> topics;  // none: the right has come back
    bool planned = false;  // the target waits for what was appended, and for open transactions
    bool moved = false;    // and has taken over since
    // Where the other cluster's own records begin, once that is known here. They stay when the
    // right comes back: what was read from there is known by them.
    std::vector<kafka::MirrorLinkEnd> ends;
    // Since the right came back: the first leader epoch of this cluster's new reign.
    LeaderEpoch since = kNoLeaderEpoch;
    // The same of earlier turns of the other cluster.
    MirrorCuts cuts;
    kafka::TopicScope scope;  // empty once the fence is lifted, or where an older program set it
    std::int64_t resumed_at_ms = -1;  // when this cluster last continued without the link's target
    bool called_off = false;  // it continued because a switchover was aborted, so nothing was lost
    kafka::TopicPatterns synchronous;  // these two as in MirrorLinksResponse::Fence
    bool was_alone = false;
    bool is_far = false;  // the link's source is a pair (far_fence.hpp)

    [[nodiscard]] bool holds_pair() const { return is_far && !scope.empty(); }

    static void fields(auto& io, auto& m) {
        using kafka::Since;
        io.field("Link", m.link, Since{0});
        io.field("AuthorityEpoch", m.authority_epoch, Since{0});
        io.field("WriterClusterId", m.writer_cluster_id, Since{0});
        io.field("Topics", m.topics, Since{0});
        io.field("Planned", m.planned, Since{0}, kafka::Tagged{0});
        io.field("Moved", m.moved, Since{0}, kafka::Tagged{1});
        io.field("Ends", m.ends, Since{0}, kafka::Tagged{2});
        io.field("SinceEpoch", m.since, Since{0}, kafka::Tagged{3});
        io.field("Cuts", m.cuts, Since{0}, kafka::Tagged{4});
        io.field("Scope", m.scope, Since{0}, kafka::Tagged{5});
        io.field("ResumedAtMs", m.resumed_at_ms, Since{0}, kafka::Tagged{40});
        io.field("CalledOff", m.called_off, Since{0}, kafka::Tagged{45});
        io.field("Synchronous", m.synchronous, Since{0}, kafka::Tagged{46});
        io.field("WasAlone", m.was_alone, Since{0}, kafka::Tagged{47});
        io.field("IsFar", m.is_far, Since{0}, kafka::Tagged{48});
    }
    friend bool operator==(const Fence&, const Fence&) = default;
};

[[nodiscard]] Result<MetadataRecord> record_of(const Fence& fence);
// The fence as MirrorLinks reports it.
[[nodiscard]] kafka::MirrorLinksResponse::Fence report_of(const Fence& fence);

// All fences of one image.
class FenceTable {
 public:
    [[nodiscard]] static FenceTable of(const Image& image);
    [[nodiscard]] const std::map<std::string, Fence, std::less<>>& fences() const {
        return fences_;
    }
    // The link whose target writes the topic now; null: clients may write it here. Any other
    // fence takes precedence over that of a far standby.
    [[nodiscard]] const std::string* link_over(const Uuid& topic) const;
    // Whether some topics were taken without waiting for their transactions.
    [[nodiscard]] bool cuts_transactions() const;

 private:
    std::map<std::string, Fence, std::less<>> fences_;  // by link
    std::map<Uuid, std::string> topics_;
};

// How often the right to write these topics of this cluster has moved, as far as it knows: the
// authority epochs of the replica links that lead here and back. By target names.
[[nodiscard]] std::int32_t reign_over(
    const Image& image, const std::vector<kafka::MirrorLinkTopic>& topics
);

// As Services::last_takeover.
[[nodiscard]] std::optional<WallTime> last_takeover(
    const LinkTable& links, const FenceTable& fences
);

// Extends the fence to `scope` and to the topics in it. Replicas are read-only already, and topics
// under another link's fence (a drill's probes) stay with that one.
void fence_scope(const Image& image, const kafka::TopicScope& scope, Fence& fence);

// Gives a pair's fence the patterns with which the pair's link into this cluster registers. The
// fence stands as long as this cluster is the standby, and must not keep names that the pair has
// given up.
[[nodiscard]] Result<Records> follow_pair_scope(const Image& image, const kafka::TopicScope& scope);

// Lets clients create topics in the scope of the link's fence again. Fenced topics stay fenced.
[[nodiscard]] Result<Records> release_scope(const Image& image, const std::string& link);

// `own_id`: of this cluster. In its name a fence is lifted.
[[nodiscard]] LinkDecision decide_fence(
    const Image& image, const kafka::AlterMirrorLinkRequest& request, std::string_view own_id
);

}  // namespace sealane::broker
