#pragma once
// PairSecurity: the users, ACLs and quotas that belong to a pair and not to this cluster. They hold
// on the pair's listener only. broker/pair stores and replicates them.

#include "broker/config/broker_config.hpp"
#include "broker/metadata/metadata_store.hpp"

namespace sealane::broker {

class PairSecurity {
 public:
    virtual ~PairSecurity() = default;
    [[nodiscard]] virtual const ListenerConfig& listener() const = 0;
    // Whether this cluster serves the pair's clients, so that its topics are the pair's.
    [[nodiscard]] virtual bool is_primary() = 0;
    // An image that holds nothing else, so that the cluster's deciders apply to it. The reference
    // is valid until the caller waits.
    [[nodiscard]] virtual const Image& image() = 0;
    // Like MetadataStore::change() on that image. Fails unless this cluster is the pair's primary.
    [[nodiscard]] virtual runtime::Task<Status> change(MetadataStore::Decider decide) = 0;
};

}  // namespace sealane::broker
