#pragma once
// The replica links and fences of an Apache Kafka cluster, and what each AlterMirrorLink request
// changes in them. A Sealane controller stores the same facts in its metadata log, and both take
// every change of role from failover::transition(). Pure.

#include "common/failover/rejoin_plan.hpp"
#include "common/kafka/messages/mirror.hpp"

#include <set>
#include <string>
#include <vector>

namespace sealane::client {

// How producers are kept away from the topics of a Kafka standby or old primary.
struct FenceTerms {
    bool uses_acls = false;  // false: the operator stops them
    std::string mirror_principal;
    static void fields(auto& io, auto& m) {
        io.field("UsesAcls", m.uses_acls, kafka::Since{0});
        io.field("MirrorPrincipal", m.mirror_principal, kafka::Since{0});
    }
    friend bool operator==(const FenceTerms&, const FenceTerms&) = default;
};

// An ACL that denies WRITE.
struct WriteDenial {
    std::string topic;
    std::string principal;
    static void fields(auto& io, auto& m) {
        io.field("Topic", m.topic, kafka::Since{0});
        io.field("Principal", m.principal, kafka::Since{0});
    }
    friend auto operator<=>(const WriteDenial&, const WriteDenial&) = default;
};

struct KafkaRoles {
    static constexpr kafka::MessageSchema kSchema{
        "KafkaRoles", kafka::MessageKind::kData, 0x5EC0, {0, 0}, 0
    };
    // After a takeover, `link.ends` has the handover offsets at the source, and `own_ends` has the
    // same places in this cluster.
    struct Inbound {
        kafka::MirrorLinksResponse::Link link;
        failover::LinkEnds own_ends;
        bool is_sealed = false;  // the mirror can write no more, so the handover offsets are final
        // Unreplicated topics that had records when the cluster became the standby. A mistake in a
        // link's patterns must not lock their producers out.
        std::vector<Uuid> topics_in_use;
        static void fields(auto& io, auto& m) {
            io.field("Link", m.link, kafka::Since{0});
            io.field("OwnEnds", m.own_ends, kafka::Since{0});
            io.field("IsSealed", m.is_sealed, kafka::Since{0});
            io.field("TopicsInUse", m.topics_in_use, kafka::Since{0}, kafka::Tagged{0});
        }
        friend bool operator==(const Inbound&, const Inbound&) = default;
    };

    FenceTerms terms;
    std::vector<Inbound> inbound;
    std::vector<kafka::MirrorLinksResponse::Fence> fences;
    std::vector<WriteDenial> denials;  // the fence's ACLs, recorded before they are created

    [[nodiscard]] Inbound* find(std::string_view link);
    // The link that replicates into the topic, or null.
    [[nodiscard]] const Inbound* filler_of(const std::string& topic) const;
    // The topics that only the mirror may write. `topics` are those that the cluster has.
    [[nodiscard]] std::set<std::string> closed_topics(const failover::TopicShapes& topics) const;
    // A link's ends are reported in the offsets of the cluster that has to rejoin.
    [[nodiscard]] kafka::MirrorLinksResponse report(const kafka::MirrorLinksRequest& request) const;

    static void fields(auto& io, auto& m) {
        io.field("Terms", m.terms, kafka::Since{0});
        io.field("Inbound", m.inbound, kafka::Since{0});
        io.field("Fences", m.fences, kafka::Since{0});
        io.field("Denials", m.denials, kafka::Since{0});
    }
    friend bool operator==(const KafkaRoles&, const KafkaRoles&) = default;
};

struct KafkaFacts {
    std::string cluster_id;
    failover::TopicShapes topics;
    std::set<std::string> unused = {};  // topics of the request that never had a record
};

// After a refusal, `roles` must be discarded.
[[nodiscard]] Result<kafka::AlterMirrorLinkResponse> apply_order(
    KafkaRoles& roles, const KafkaFacts& facts, const kafka::AlterMirrorLinkRequest& request
);
// A takeover continues in two steps. The first removes the link's topics from all fences, and the
// second follows when the fence's ACLs are gone.
void seal_link(KafkaRoles& roles, KafkaRoles::Inbound& inbound);
[[nodiscard]] Status open_link(KafkaRoles& roles, KafkaRoles::Inbound& inbound);

}  // namespace sealane::client
