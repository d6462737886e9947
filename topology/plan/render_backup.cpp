// The backups in a mirror's configuration file.

#include "topology/plan/render_parts.hpp"

namespace sealane::topology::rendering {
namespace {

std::string store_block(const config::StoreAccess& access, const RenderOptions& options) {
    const auto line = [](const std::string& key, const std::string& value) {
        return value.empty() ? "" : "      " + key + ": " + yaml_quote(value) + "\n";
    };
    const auto file = [&options](const std::string& path) {
        return path.empty() ? path : resolved(path, options);
    };
    const std::string key = line("key", access.key_file.empty() ? "none" : file(access.key_file));
    if (access.is_folder()) return line("url", file(access.url)) + key;
    const config::StoreAuth& auth = access.auth;
    return line("url", access.url) + key + line("endpoint", access.endpoint) +
           line("region", access.is_s3() ? access.region : "") +
           line("addressing", access.addressing) + line("ca", file(access.ca_file)) +
           line("credentials", file(access.credentials_file)) + line("proxy", access.proxy) +
           line("sse", access.sse) + line("kms.key", access.kms_key) +
           line("storage.class", access.storage_class) +
           (auth.method.empty() ? "" : "      auth:\n") + line("  method", auth.method) +
           line("  endpoint", auth.endpoint) + line("  token.file", auth.token_file) +
           line(access.is_s3() ? "  role.arn" : "  client.id", auth.role) +
           line("  tenant.id", auth.tenant);
}

}  // namespace

std::string backup_block(
    const Topology& topology,
    const BackupLink& link,
    const BackupStore& store,
    const RenderOptions& options
) {
    std::string out = "  - link: " + yaml_quote(link.name.value) + "\n";
    out += "    cluster: " + yaml_quote(link.from.value) + "\n";
    out += "    store:\n" + store_block(store.access, options);
    out += "    topics: " + selection(link.topics.include, link.topics.exclude);
    out += "    groups: " + selection(link.groups.include, link.groups.exclude);
    if (link.acls) out += "    acls: true\n";
    if (const Pair* const pair = topology.find_pair(link.pair)) {
        const bool is_far = pair->index_of(link.from.value) == kFarMember;
        if (!is_far)
            out += "    pair.links: [" + yaml_quote(pair->links[0].value) + ", " +
                   yaml_quote(pair->links[1].value) + "]\n";
        if (pair->clusters[0].value == link.from.value) out += "    pair.first: true\n";
        if (pair->far) out += "    far.link: " + yaml_quote(pair->far->link.value) + "\n";
        if (is_far) out += "    far.pair: " + yaml_quote(link.pair) + "\n";
    }
    out += "    interval.ms: " + std::to_string(to_ms(link.schedule.interval)) + "\n";
    out += "    keep.ms: " + std::to_string(to_ms(link.schedule.keep)) + "\n";
    if (const std::int64_t rate = link.schedule.full_bandwidth; rate > 0)
        out += "    full.bandwidth: " + std::to_string(rate) + "/s\n";
    return out + "    full.every.ms: " + std::to_string(to_ms(link.schedule.full_every)) + "\n";
}

}  // namespace sealane::topology::rendering
