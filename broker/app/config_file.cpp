#include "broker/app/config_file.hpp"

#include "broker/app/kafka_listeners.hpp"
#include "broker/config/kafka_only.hpp"
#include "broker/config/settings.hpp"
#include "common/base/text.hpp"
#include "common/base/words.hpp"
#include "common/config/endpoint.hpp"
#include "common/config/ineffective_settings.hpp"
#include "common/config/object_reader.hpp"
#include "common/config/properties.hpp"
#include "common/config/yaml.hpp"

#include <algorithm>

namespace sealane::broker {

namespace {

using config::Node;
using config::ObjectReader;
using config::Problems;

// What client.auth may say: Kafka's words.
enum class ClientAuth : std::uint8_t { kNone, kRequested, kRequired };
constexpr auto config_names(ClientAuth) {
    return std::array{
        config::EnumName{ClientAuth::kNone, "none"},
        config::EnumName{ClientAuth::kRequested, "requested"},
        config::EnumName{ClientAuth::kRequired, "required"},
    };
}

void read_tls(ObjectReader& reader, runtime::TlsIdentity& tls) {
    reader.required("domain", tls.domain, config::not_empty());
    reader.required("ca", tls.ca_file, config::not_empty());
    reader.required("certificate", tls.certificate_file, config::not_empty());
    reader.required("key", tls.key_file, config::not_empty());
    reader.optional("crl", tls.crl_file, config::not_empty());
    ClientAuth auth = ClientAuth::kRequired;
    reader.optional("client.auth", auth);
    using Auth = runtime::TlsIdentity::ClientAuth;
    tls.client_auth = auth == ClientAuth::kNone        ? Auth::kNone
                      : auth == ClientAuth::kRequested ? Auth::kRequested
                                                       : Auth::kRequired;
}

void read_oauth(ObjectReader& reader, OauthConfig& oauth) {
    if (reader.optional("jwks.url", oauth.jwks_url) && !oauth.jwks_url.starts_with("https://") &&
        !oauth.jwks_url.starts_with("http://"))
        reader.wrong(
            "jwks.url", "'" + oauth.jwks_url + "' is not a URL", "write https://HOST/PATH"
        );
    reader.optional("jwks.file", oauth.jwks_file, config::not_empty());
    reader.optional("jwks.ca", oauth.jwks_ca_file, config::not_empty());
    reader.optional("jwks.refresh.ms", oauth.jwks_refresh, config::range(1000, 86'400'000));
    reader.required("issuer", oauth.issuer, config::not_empty());
    reader.required("audience", oauth.audience, config::not_empty());
    reader.optional("principal.claim", oauth.principal_claim, config::not_empty());
    reader.optional("clock.skew.ms", oauth.clock_skew, config::range(0, 300'000));
}

void read_kerberos(ObjectReader& reader, KerberosConfig& kerberos) {
    constexpr std::string_view kRules = "principal.to.local.rules";
    reader.required("keytab", kerberos.keytab, config::not_empty());
    std::string text;
    if (!reader.optional(kRules, text)) return;
    const auto rules = identity::KerberosRules::parse(text);
    if (rules)
        kerberos.rules = *rules;
    else
        reader.wrong(kRules, rules.error().detail(), "");
}

void read_sasl(ObjectReader& reader, SaslConfig& sasl) {
    reader.required("enabled.mechanisms", sasl.mechanisms, config::not_empty());
    reader.optional("plain.users.file", sasl.plain_users_file, config::not_empty());
    reader.optional("connections.max.reauth.ms", sasl.max_reauth, config::at_least(0));
    reader.object("kerberos", [&sasl](ObjectReader& inner) {
        read_kerberos(inner, sasl.kerberos.emplace());
    });
    OauthConfig oauth;
    if (reader.object("oauthbearer", [&oauth](ObjectReader& inner) { read_oauth(inner, oauth); })) {
        sasl.oauth = std::move(oauth);
    }
}

void read_pair_names(ObjectReader& reader, std::string_view key, PairConfig::Names& names) {
    reader.required_object(key, [&names](ObjectReader& inner) {
        inner.required("include", names.include, config::not_empty());
        inner.optional("exclude", names.exclude);
    });
}

void read_pair(ObjectReader& reader, PairConfig& pair) {
    reader.required("name", pair.name, config::not_empty());
    reader.required("cluster.id", pair.cluster_id, config::not_empty());
    reader.required("node.id.offset", pair.node_id_offset, config::at_least(0));
    reader.required("links", pair.links, config::not_empty());
    reader.optional("far.link", pair.far_link, config::not_empty());
    reader.optional("far.standby", pair.is_far);
    read_pair_names(reader, "topics", pair.topics);
    read_pair_names(reader, "groups", pair.groups);
    reader.optional("acls", pair.acls);
    reader.optional("second.addresses", pair.second_addresses);
}

void read_listener(ObjectReader& reader, BrokerConfig& out) {
    ListenerConfig listener;
    reader.required("name", listener.name, config::not_empty());
    reader.required("address", listener.address);
    reader.optional("advertised", listener.advertised);
    runtime::TlsIdentity tls;
    if (reader.object("tls", [&tls](ObjectReader& inner) { read_tls(inner, tls); })) {
        listener.tls = std::move(tls);
    }
    SaslConfig sasl;
    if (reader.object("sasl", [&sasl](ObjectReader& inner) { read_sasl(inner, sasl); })) {
        listener.sasl = std::move(sasl);
    }
    reader.object("pair", [&listener](ObjectReader& inner) {
        read_pair(inner, listener.pair.emplace());
    });
    out.listeners.push_back(std::move(listener));
}

constexpr std::string_view kListeners = "listeners";

// How a file is written: its syntax, and its listeners.
struct Form {
    bool properties = false;
    bool kafka_listeners = false;
};

Result<SettingValue> value_in(const NamedSetting& named, const Node& node) {
    const Setting& setting = *named.setting;
    if (node.kind == Node::Kind::kScalar)
        return parse_value(setting, node.scalar, named.name.factor);
    if (node.kind == Node::Kind::kSequence && setting.is_list()) {
        std::vector<std::string> items;
        for (const Node& item : node.items) {
            if (item.kind != Node::Kind::kScalar)
                return fail(ErrorCode::kBadConfig, "expected a list of words");
            items.push_back(item.scalar);
        }
        return check_items(setting, std::move(items));
    }
    return fail(
        ErrorCode::kBadConfig,
        "expected " + std::string(kind_of(setting)) + ", found " + config::describe(node.kind)
    );
}

// Version 0.4.0 ignored the settings of share groups and of tiered storage, whatever their values,
// and its files must still start a broker. A file that names a tier was written for a later
// version.
bool may_have_any_value(const Node& root, std::string_view key) {
    if (key.starts_with("group.share.")) return true;
    const bool configures_tier = key.starts_with("log.local.") || key.starts_with("remote.");
    return configures_tier && root.find("sealane.tier.url") == nullptr;
}

void read_setting(
    const NamedSetting& named,
    const Node& root,
    const Node& node,
    Problems& problems,
    BrokerConfig& out
) {
    const auto value = value_in(named, node);
    const Status kept =
        value ? named.setting->place.broker.store(out, *value) : fail(value.error());
    if (kept) return;
    const std::string key(named.name.name);
    if (may_have_any_value(root, key)) {
        out.ignored_values.push_back(key + " is ignored: " + kept.error().detail());
        return;
    }
    const std::string found =
        node.kind == Node::Kind::kScalar ? "'" + node.scalar + "' is wrong" : "wrong value";
    problems.add(node.mark, key, found, kept.error().detail());
}

// Every setting that the file has. Of its names the first goes before the others, so it comes last.
void read_settings(const Node& root, Problems& problems, BrokerConfig& out) {
    for (const auto& rows : all_rows()) {
        for (const Setting& setting : rows) {
            if (setting.place.broker.store == nullptr) continue;
            bool found = false;
            for (std::size_t i = setting.broker.size(); i-- > 0;) {
                const BrokerName& name = setting.broker[i];
                const Node* node = name.name.empty() ? nullptr : root.find(name.name);
                if (node == nullptr) continue;
                found = true;
                read_setting({name, &setting}, root, *node, problems, out);
            }
            if (found || !setting.required) continue;
            const std::string name(setting.broker[0].name);
            problems.add(root.mark, "", "key '" + name + "' is missing", "add '" + name + ":'");
        }
    }
}

// Keys that are no settings: those that Kafka has for parts that are not here are noted, in Kafka's
// own file also those that nobody knows, as Kafka itself does; all others are refused.
void judge_other_keys(const Node& root, Form form, Problems& problems, BrokerConfig& out) {
    std::vector<std::string_view> absent;  // keys already written are not what was meant
    for (const NamedSetting& named : broker_settings()) {
        if (root.find(named.name.name) == nullptr) absent.push_back(named.name.name);
    }
    for (const config::NodeEntry& entry : root.entries) {
        const std::string& key = entry.key;
        const NamedSetting* named = find_broker_setting(key);
        if (named != nullptr && named->setting->place.broker.store != nullptr) {
            if (!config::why_without_effect(config::SettingOf::kBroker, key).empty())
                out.ignored_keys.push_back(key);
            continue;
        }
        if (key == kListeners || (form.kafka_listeners && is_kafka_listener_key(key))) continue;
        if (const auto why = promise_not_kept(key, entry.value.scalar)) {
            problems.add(entry.value.mark, key, "cannot be followed", *why);
        } else if (form.properties || has_no_meaning_here(key)) {
            out.ignored_keys.push_back(key);
        } else {
            problems.add(
                entry.key_mark, "", "unknown key '" + key + "'", config::suggest(key, absent)
            );
        }
    }
}

// Earlier releases took references literally. Their data must not be left behind unnoticed.
void refuse_data_under_reference(
    const Node& root, const config::ProviderSources& sources, Problems& problems
) {
    for (const char* key : {"log.dirs", "log.dir"}) {
        const Node* node = root.find(key);
        if (node == nullptr) continue;
        const std::string folder(trimmed(node->scalar));
        const bool refers = folder.find(':', folder.find("${")) != std::string::npos;
        if (!refers || !sources.read_file(folder + "/meta.properties")) continue;
        problems.add(
            node->mark,
            key,
            "a directory that is literally named '" + folder + "' holds data",
            "move it to the directory that the reference stands for"
        );
    }
}

// Kafka's defaults are 2 s and 9 s. A file that spells out only the first gets their ratio.
void fit_session_to_heartbeat(const Node& root, ClusterConfig& cluster) {
    if (root.find("broker.session.timeout.ms") != nullptr) return;
    if (cluster.session_timeout < cluster.heartbeat_interval * 2)
        cluster.session_timeout = cluster.heartbeat_interval * 9 / 2;
}

// With these values, every member of a share group would time out between its heartbeats.
void ignore_share_timeouts_that_conflict(BrokerConfig& config) {
    std::int32_t& heartbeat_ms = config.group_share.heartbeat_interval_ms.value;
    std::int32_t& session_ms = config.group_share.session_timeout_ms.value;
    if (heartbeat_ms < session_ms) return;
    const ShareGroupOptions defaults;
    heartbeat_ms = defaults.heartbeat_interval_ms.value;
    session_ms = defaults.session_timeout_ms.value;
    config.ignored_values.emplace_back(
        "group.share.heartbeat.interval.ms and group.share.session.timeout.ms are ignored: the "
        "interval must be shorter than the timeout"
    );
}

// With these bounds, no share group could be given a value.
void ignore_inverted_share_bounds(BrokerConfig& config) {
    for (const auto& [key, member] :
         {std::pair{"session.timeout.ms", &ShareGroupOptions::session_timeout_ms},
          std::pair{"heartbeat.interval.ms", &ShareGroupOptions::heartbeat_interval_ms}}) {
        BoundedDefault& bounds = config.group_share.*member;
        if (bounds.least <= bounds.most) continue;
        const BoundedDefault defaults = ShareGroupOptions{}.*member;
        bounds = {bounds.value, defaults.least, defaults.most};
        config.ignored_values.push_back(concat(
            "group.share.min.",
            key,
            " and group.share.max.",
            key,
            " are ignored: the minimum is above the maximum"
        ));
    }
}

// Listeners in YAML say themselves how they are secured, so a name alone describes nothing.
void drop_unknown_controller_listeners(BrokerConfig& config) {
    const auto unknown = [&config](const std::string& name) {
        return std::ranges::find(config.listeners, name, &ListenerConfig::name) ==
               config.listeners.end();
    };
    if (std::erase_if(config.cluster.controller_listeners, unknown) > 0)
        config.ignored_keys.emplace_back("controller.listener.names");
}

}  // namespace

Result<BrokerConfig> parse_broker_config(
    std::string_view text,
    std::string file,
    const std::string& host,
    const config::ProviderSources& sources,
    const ConfigOverlay& overlay
) {
    Problems problems(std::move(file));
    Form form;
    const bool no_file = text.empty() && (overlay.environment || !overlay.overrides.empty());
    form.properties =
        no_file || problems.file().ends_with(".properties") || config::looks_like_properties(text);
    Node root = form.properties ? config::parse_properties(text, problems)
                                : config::parse_yaml(text, problems);
    if (no_file) root.mark = {};
    const std::size_t before = problems.size();
    BrokerConfig config;
    config.ignored_keys = apply_overlay(root, !form.properties, overlay, sources, problems);
    refuse_data_under_reference(root, sources, problems);
    config::resolve_providers(root, sources, problems);
    // Whatever else is wrong with a value that was not resolved follows from that.
    if (problems.size() > before) SEALANE_CHECK(problems.status());
    form.kafka_listeners = form.properties || has_kafka_listeners(root);
    ObjectReader reader(root, problems);
    read_settings(root, problems, config);
    fit_session_to_heartbeat(root, config.cluster);
    ignore_share_timeouts_that_conflict(config);
    ignore_inverted_share_bounds(config);
    if (root.find("sealane.audit.enable") == nullptr)
        config.audit_enable = !config.super_users.empty();
    if (form.kafka_listeners) {
        read_kafka_listeners(root, host, problems, config);
    } else {
        reader.each(kListeners, [&config](ObjectReader& item) { read_listener(item, config); });
        drop_unknown_controller_listeners(config);
    }
    judge_other_keys(root, form, problems, config);
    SEALANE_CHECK(problems.status());
    if (const Status read = resolve(config); !read) return fail(read.error().in(problems.file()));
    if (const Status valid = validate(config); !valid) {
        return fail(valid.error().in(problems.file()));
    }
    return config;
}

}  // namespace sealane::broker
