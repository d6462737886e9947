#include "topology/deploy/hosts/host_refusals.hpp"

#include "common/base/text.hpp"
#include "common/identity/certificate_facts.hpp"
#include "topology/deploy/hosts/process_file.hpp"
#include "topology/model/data_directories.hpp"

#include <algorithm>
#include <array>
#include <filesystem>
#include <map>

namespace sealane::topology {
namespace {

constexpr std::string_view kToStartEmpty =
    "To start an empty broker there, stop the old one and delete /etc/sealane/broker.yaml";

// Returns the name of the broker that the host is configured as. It is empty if that is not known.
std::string configured_broker(const PlannedProcess& one, const AppliedCopies& applied) {
    if (one.process.cluster.empty()) return {};
    const ProcessFile& file = one.configured;
    if (const auto host = applied.hosts.find(one.process.host); host != applied.hosts.end()) {
        const auto& names = host->second.process_names;
        const auto stored = names.find(one.process.unit);
        if (stored != names.end() && file.could_be_of(stored->second)) return stored->second;
    }
    return file.heading() ? file.heading()->broker : "";
}

// Several copies may name a unit, as after a new name. The file's heading then says who wrote it.
bool belongs_to(const PlannedProcess& one, const HostRecord& host, const NeighborRecord& neighbor) {
    const std::string& unit = one.process.unit;
    if (neighbor.is_former_name || !neighbor.units.contains(unit)) return false;
    if (const auto& heading = one.configured.heading()) return heading->topology == neighbor.name;
    return neighbor.knows_host_name && (neighbor.is_later || !host.process_names.contains(unit));
}

std::string other_deployment(const PlannedProcess& one, const AppliedCopies& applied) {
    const auto host = applied.hosts.find(one.process.host);
    if (host == applied.hosts.end() || one.configuration_there().empty() || one.there.unused_broker)
        return {};
    for (const NeighborRecord& neighbor : host->second.neighbors)
        if (belongs_to(one, host->second, neighbor))
            return concat(
                one.process.unit,
                " on ",
                one.process.host,
                " belongs to the deployment ",
                neighbor.name,
                ", and would be replaced by this file's ",
                one.name,
                ". Choose another host. To rename that deployment, first apply its file with only "
                "the new name. If it is gone or has given up this process, delete "
                "/etc/sealane/applied/",
                neighbor.name,
                ".json there"
            );
    return {};
}

// A cluster that the file no longer has was renamed, and its broker keeps the host.
std::string other_broker(
    const PlannedProcess& one, const std::vector<PlannedProcess>& all, const AppliedCopies& applied
) {
    const std::string running = configured_broker(one, applied);
    if (running.empty()) return {};
    const std::string cluster = running.substr(0, running.rfind('-'));
    const auto is_of_cluster = [&cluster](const auto& any) {
        return any.process.cluster == cluster;
    };
    if (running == one.name || std::ranges::none_of(all, is_of_cluster)) return {};
    return concat(
        one.process.host,
        " runs broker ",
        running,
        ", and would run ",
        one.name,
        " instead. Keep the order of `hosts`, or list `brokers` with their IDs. ",
        kToStartEmpty
    );
}

// What a broker's or mirror's file says. A part that it lacks is empty.
struct Placement {
    std::string directory;
    std::string cluster_id;
    std::string node_id;
    std::map<std::string, std::string> authority_files;  // by listener
    std::vector<std::string> all_directories = {};

    [[nodiscard]] std::string identity_file() const { return directory + "/meta.properties"; }
};

std::string scalar_at(const config::Node& mapping, std::string_view key) {
    const config::Node* const value = mapping.find(key);
    if (value == nullptr) return {};
    return value->items.empty() ? value->scalar : value->items.front().scalar;
}

Placement placement_in(const ProcessFile& file) {
    const config::Node& root = file.root();
    Placement placement{
        .directory = {},
        .cluster_id = scalar_at(root, "cluster.id"),
        .node_id = scalar_at(root, "node.id"),
        .authority_files = {}
    };
    for (const char* const key : {"data.dir", "log.dir", "log.dirs"}) {
        std::vector<std::string> paths = split_directories(scalar_at(root, key));
        if (paths.empty()) continue;
        for (std::string& path : paths)
            path = (std::filesystem::path(path) / "").lexically_normal().parent_path();
        placement.directory = paths.front();
        placement.all_directories = std::move(paths);
    }
    if (const config::Node* const listeners = root.find("listeners"))
        for (const config::Node& listener : listeners->items)
            if (const config::Node* const tls = listener.find("tls"))
                placement.authority_files[scalar_at(listener, "name")] = scalar_at(*tls, "ca");
    return placement;
}

// The value of a key in meta.properties. Empty if the file lacks the key.
std::string_view stored_property(std::string_view text, const std::string& key) {
    const std::size_t begin = text.find(key + "=");
    if (begin == std::string_view::npos) return {};
    text.remove_prefix(begin + key.size() + 1);
    return text.substr(0, text.find_first_of("\r\n"));
}

class ProcessChange {
 public:
    explicit ProcessChange(const PlannedProcess& one)
        : one_(one),
          name_(one.name + " on " + one.process.host),
          before_(one.there.unused_broker ? Placement{} : placement_in(one.configured)),
          after_(placement_in(one.rendered)) {
        // A broker finds its metadata in any of its directories.
        if (std::ranges::count(after_.all_directories, before_.directory) > 0)
            after_.directory = before_.directory;
    }

    [[nodiscard]] std::vector<std::string> files() const {
        if (one_.process.cluster.empty() || one_.is_retired) return {};
        std::vector<std::string> paths{after_.identity_file()};
        if (moves()) paths.push_back(before_.identity_file());
        for (const auto& [listener, path] : before_.authority_files)
            if (!path.empty() && wanted_at(path) == nullptr) paths.push_back(path);
        if (const std::string key = one_.configured.value("sealane.tier.key.file");
            key.ends_with(".key") && wanted_at(key) == nullptr)
            paths.push_back(key);
        return paths;
    }

    [[nodiscard]] std::vector<std::string> dropped() const {
        if (one_.process.cluster.empty() || one_.is_retired || moves()) return {};
        // A single directory is moved, or belongs to the package's broker that is replaced.
        if (before_.all_directories.size() < 2) return {};
        std::vector<std::string> paths = before_.all_directories;
        for (const std::string& kept : after_.all_directories) std::erase(paths, kept);
        return paths;
    }

    [[nodiscard]] std::string refusal() const {
        for (const std::string& text :
             {other_node_id(), other_cluster_id(), moved_data(), other_authority()})
            if (!text.empty()) return text + advice_after_a_trial();
        return {};
    }

 private:
    [[nodiscard]] bool moves() const {
        return !before_.directory.empty() && before_.directory != after_.directory;
    }
    [[nodiscard]] std::string_view text_there(const std::string& path) const {
        const auto found = one_.there.files.find(path);
        return found == one_.there.files.end() ? std::string_view() : found->second.text;
    }
    [[nodiscard]] const WantedFile* wanted_at(const std::string& path) const {
        const auto found = std::ranges::find(one_.wanted, path, &WantedFile::path);
        return found == one_.wanted.end() ? nullptr : &*found;
    }

    // The topics of the package's broker are often only those of a first trial.
    [[nodiscard]] std::string advice_after_a_trial() const {
        if (packaged_directory(one_).empty() || text_there(before_.identity_file()).empty())
            return {};
        return concat(
            ". The package's broker has topics. If you do not need them, stop it, ",
            moves() ? "" : "empty " + before_.directory + ", ",
            "delete /etc/sealane/broker.yaml there, and apply again"
        );
    }

    // The placement whose directory has the broker's data, if either has.
    [[nodiscard]] const Placement& with_data() const {
        return text_there(after_.identity_file()).empty() ? before_ : after_;
    }

    // The broker would refuse to start, and neither a cluster ID nor a move would change that.
    [[nodiscard]] std::string other_node_id() const {
        const std::string_view stored =
            stored_property(text_there(with_data().identity_file()), "node.id");
        if (after_.node_id.empty() || stored.empty() || stored == after_.node_id) return {};
        return concat(
            name_,
            " has the data of broker ",
            stored,
            " in ",
            with_data().directory,
            ", which broker ",
            after_.node_id,
            " cannot use. To keep the data, make this host broker ",
            stored,
            ". In a new cluster, you can reorder `hosts` for that"
        );
    }

    // The broker would refuse to start.
    [[nodiscard]] std::string other_cluster_id() const {
        const std::string_view stored =
            stored_property(text_there(with_data().identity_file()), "cluster.id");
        if (after_.cluster_id.empty() || stored.empty() || stored == after_.cluster_id) return {};
        return concat(
            name_,
            " has the data of cluster ID ",
            stored,
            ", but the file gives ",
            one_.process.cluster,
            " the ID ",
            after_.cluster_id,
            ". To keep the data, set `cluster_id: ",
            stored,
            "` on that cluster"
        );
    }

    [[nodiscard]] std::string moved_data() const {
        const bool is_broker = !one_.process.cluster.empty();
        const bool has_old = !text_there(before_.identity_file()).empty();
        const bool has_new = !text_there(after_.identity_file()).empty();
        // A copy may be older than its original.
        const bool was_moved = !one_.there.active && (!is_broker || (has_new && !has_old));
        if (!moves() || was_moved) return {};
        if (!one_.there.active && !has_old)
            return concat(
                name_,
                " had its data in ",
                before_.directory,
                ", and would start empty, because there is no ",
                after_.identity_file(),
                ". Move the data there. ",
                kToStartEmpty
            );
        return concat(
            name_,
            " has its data in ",
            before_.directory,
            ", and would start without it in ",
            after_.directory,
            ". Stop ",
            one_.process.unit,
            " there, move the directory without leaving a copy, and apply again. To move one "
            "process at a time, set its `data_dir`",
            is_broker ? ". To add disks, keep " + before_.directory + " first in that list" : ""
        );
    }

    [[nodiscard]] std::string other_authority() const {
        if (!one_.there.active) return {};
        std::vector<std::pair<std::string, const WantedFile*>> replacements;
        for (const WantedFile& file : one_.wanted)
            if (is_authority_file(file)) replacements.emplace_back(file.path, &file);
        // A renamed domain has another folder.
        for (const auto& [listener, path] : after_.authority_files)
            if (before_.authority_files.contains(listener) && wanted_at(path) != nullptr)
                replacements.emplace_back(before_.authority_files.at(listener), wanted_at(path));
        for (const auto& [path, file] : replacements) {
            const auto before = identity::read_certificates(text_there(path));
            const auto after = identity::read_certificates(file->content);
            const auto key = &identity::CertificateFacts::key_fingerprint;
            if (!before || !after ||
                std::ranges::find_first_of(*before, *after, {}, key, key) != before->end())
                continue;
            return concat(
                name_,
                " trusts another CA than ",
                file->path,
                " has, so its clients would be locked out. Use the keys with which it was "
                "deployed. To rotate the CA, first apply a ca.crt that has both certificates"
            );
        }
        return {};
    }

    const PlannedProcess& one_;
    std::string name_;
    Placement before_;
    Placement after_;
};

}  // namespace

std::vector<std::string> files_to_compare(const PlannedProcess& one) {
    return ProcessChange(one).files();
}

std::vector<std::string> dropped_directories(const PlannedProcess& one) {
    return ProcessChange(one).dropped();
}

std::string packaged_directory(const PlannedProcess& one) {
    if (one.process.cluster.empty() || one.is_retired) return {};
    constexpr std::array kPackagedKeys{"node.id", "log.dir", "listeners", "admin.address"};
    const config::Node& root = one.configured.root();
    const auto is_set = [&root](const char* key) { return root.find(key) != nullptr; };
    if (std::ranges::count_if(kPackagedKeys, is_set) != std::ssize(root.entries)) return {};
    return placement_in(one.configured).directory;
}

void plan_takeover(PlannedProcess& one) {
    ServiceState& there = one.there;
    if (!there.unused_broker) return;
    const Placement before = placement_in(one.configured);
    const Placement after = placement_in(one.rendered);
    const auto identity = there.files.find(before.identity_file());
    if (identity != there.files.end()) {
        const std::string& stored = identity->second.text;
        const bool fits =
            stored_property(stored, "node.id") == after.node_id &&
            (after.cluster_id.empty() || stored_property(stored, "cluster.id") == after.cluster_id);
        there.unused_broker->is_in_the_way = before.directory == after.directory && !fits;
        there.files.erase(identity);
    } else if (before.directory != "/var/lib/sealane/broker") {
        // The package creates only that directory. Another empty one may be an unmounted disk.
        there.unused_broker.reset();
        return;
    }
    there.active = false;
    there.unread = false;
}

std::vector<std::string> host_refusals(
    const std::vector<PlannedProcess>& all, const AppliedCopies& applied
) {
    std::vector<std::string> refusals;
    for (const PlannedProcess& one : all) {
        if (one.trouble || one.is_retired) continue;
        std::string text = other_deployment(one, applied);
        if (text.empty()) text = other_broker(one, all, applied);
        if (text.empty()) text = ProcessChange(one).refusal();
        if (!text.empty()) refusals.push_back(std::move(text));
    }
    return refusals;
}

}  // namespace sealane::topology
