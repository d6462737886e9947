#include "topology/recovery/far_salvage.hpp"

#include "topology/model/far_standby.hpp"

namespace sealane::topology {
namespace {

using runtime::Task;

// Offsets are reused after a truncation, so the records themselves are compared.
Task<Result<OffsetSet>> equal_salvaged_records(
    TailStream& ours, TailStream& theirs, const OffsetSet& among, Duration patience
) {
    OffsetSet equal;
    SEALANE_CO_TRY(auto their, co_await theirs.next(patience));
    while (their) {
        SEALANE_CO_TRY(const auto our, co_await ours.next(patience));
        if (!our) break;
        const Offset offset = our->record.offset;
        while (their && their->record.offset < offset) {
            SEALANE_CO_TRY(their, co_await theirs.next(patience));
        }
        if (their && their->record == our->record && among.contains(offset))
            equal.add(offset, Offset(offset.value + 1));
    }
    co_return equal;
}

}  // namespace

std::vector<const Link*> links_sharing_salvage(const Topology& topology, const Link& link) {
    std::vector<const Link*> links;
    const auto reads_pair_of = [&topology](const Link& far, const Link& inner) {
        const Pair* const pair = inner.pair.empty() ? nullptr : source_pair_of(topology, far);
        return pair != nullptr && is_far_link(far) && pair->name == inner.pair;
    };
    for (const Link& other : topology.links)
        if (reads_pair_of(link, other) || reads_pair_of(other, link)) links.push_back(&other);
    return links;
}

Task<Status> mark_produced_from(
    ClusterPool& pool, const SalvageCatalog& other, SalvageCatalog& catalog, Duration patience
) {
    for (const SalvageTail& their : other.tails) {
        const auto& produced = other.journals.at(their.authority_epoch).produced;
        const auto among = produced.find(their.log());
        if (among == produced.end()) continue;
        for (const SalvageTail& our : catalog.tails) {
            if (our.part.partition != their.part.partition || our.part.to <= their.part.begin() ||
                their.part.to <= our.part.begin())
                continue;
            SEALANE_CO_TRY(client::ClusterClient* const here, pool.get(our.cluster));
            SEALANE_CO_TRY(client::ClusterClient* const there, pool.get(their.cluster));
            TailStream ours(*here, our, catalog.failover_name(our.authority_epoch));
            TailStream theirs(*there, their, other.failover_name(their.authority_epoch));
            const auto equal =
                co_await equal_salvaged_records(ours, theirs, among->second, patience);
            co_await ours.stop();
            co_await theirs.stop();
            if (!equal) co_return fail(equal.error());
            catalog.journals.at(our.authority_epoch).produced[our.log()].add(*equal);
        }
    }
    co_return Status{};
}

}  // namespace sealane::topology
