#pragma once
// Collects the copies of the applied revision that hosts and clusters return, and sorts out those
// of other deployments. No I/O.

#include "common/identity/sha256.hpp"
#include "topology/deploy/revisions/applied_store.hpp"
#include "topology/deploy/revisions/deployment_identity.hpp"

#include <algorithm>

namespace sealane::topology {

class CopyCollector {
 public:
    explicit CopyCollector(const AppliedTopology& places) : places_(places) {}

    void add_of_cluster(const std::string& cluster, std::string_view text) {
        Copy* const copy = parse(cluster, text);
        if (copy != nullptr) copy->is_own = true;
        copies.clusters[cluster] = copy == nullptr ? 0 : copy->applied.serial;
    }

    void add_of_host(const std::string& host, std::string machine, std::string_view text) {
        copies.hosts[host] = {std::move(machine), identity::sha256_hex(text)};
        parse(host, text);
    }

    // `text` is the copy of the topology `name`. Call this after add_of_host().
    void add_of_neighbor(
        const std::string& host, std::string name, bool is_later, std::string_view text
    ) {
        const auto other = parse_applied(text);
        if (!other) return;
        NeighborRecord neighbor{
            .name = std::move(name),
            .units = {},
            .knows_host_name =
                std::ranges::count(other->processes, host, &AppliedProcess::host) > 0,
            .is_later = is_later,
            .is_former_name = continues_deployment(places_, *other)
        };
        for (const AppliedProcess& one : other->processes)
            if (!one.is_retired && (one.host == host || !neighbor.knows_host_name))
                neighbor.units.insert(one.unit);
        copies.hosts.at(host).neighbors.push_back(std::move(neighbor));
    }

    // A host that was down for long may have a copy that only its ID connects with the file.
    void choose_newest() {
        std::set<std::string> own_ids;
        for (const auto& [digest, copy] : by_digest_)
            if (copy.is_own) own_ids.insert(copy.applied.deployment);
        own_ids.erase("");
        const auto age = [](const AppliedTopology& one) {
            return std::pair(one.serial, one.applied_at_ms);
        };
        for (auto& [digest, copy] : by_digest_) {
            copy.is_own |= own_ids.contains(copy.applied.deployment);
            if (copy.is_own && age(copy.applied) > age(copies.newest)) copies.newest = copy.applied;
        }
        for (auto& [host, record] : copies.hosts)
            if (const auto found = by_digest_.find(record.digest); found != by_digest_.end())
                describe(host, found->second, record);
    }

    AppliedCopies copies;

 private:
    struct Copy {
        AppliedTopology applied;
        bool is_own = false;
    };

    // Returns null if the copy is missing or damaged.
    Copy* parse(const std::string& holder, std::string_view text) {
        if (text.empty()) return nullptr;
        const std::string digest = identity::sha256_hex(text);
        if (by_digest_.contains(digest)) return &by_digest_.at(digest);
        auto applied = parse_applied(text);
        if (!applied) {
            copies.damaged.push_back(holder);
            return nullptr;
        }
        const bool is_own = shares_a_cluster(places_, *applied);
        return &(by_digest_[digest] = {*std::move(applied), is_own});
    }

    void describe(const std::string& host, const Copy& copy, HostRecord& record) const {
        record = {
            .machine = record.machine,
            .digest = record.digest,
            .serial = copy.is_own ? copy.applied.serial : 0,
            .neighbors = record.neighbors
        };
        for (const AppliedProcess& one : (copy.is_own ? copy.applied : copies.newest).processes)
            if (one.host == host) record.process_names[one.unit] = one.name;
        if (copy.is_own) return;
        for (const AppliedProcess& one : copy.applied.processes) {
            if (one.host != host || one.is_retired) continue;
            record.foreign_units.insert(one.unit);
            record.is_shared |=
                std::ranges::count(places_.processes, one.key(), &AppliedProcess::key) == 0;
        }
    }

    const AppliedTopology& places_;
    std::map<std::string, Copy> by_digest_;
};

}  // namespace sealane::topology
