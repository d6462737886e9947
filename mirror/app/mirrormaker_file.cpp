#include "mirror/app/mirrormaker_file.hpp"

#include "common/base/words.hpp"
#include "common/config/jaas.hpp"
#include "common/config/problems.hpp"
#include "common/config/properties.hpp"
#include "mirror/app/mirrormaker_keys.hpp"
#include "mirror/app/name_patterns.hpp"

#include <algorithm>
#include <set>

namespace sealane::mirror {
namespace {

using config::Node;
using runtime::Endpoint;

constexpr std::string_view kAuthorities = "/etc/ssl/certs/ca-certificates.crt";
constexpr std::string_view kTopicsExcluded = R"(.*[\-\.]internal, .*\.replica, __.*)";
constexpr std::string_view kGroupsExcluded = "console-consumer-.*, connect-.*, __.*";
constexpr std::string_view kDataDir = "/var/lib/sealane/mirror";
constexpr std::string_view kAdmin = "127.0.0.1:0";

std::string lowered(std::string text) {
    std::ranges::transform(text, text.begin(), [](char c) {
        return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
    });
    return text;
}

// Whose keys: "alias." or "source->target."; those without it hold for all.
class Scope {
 public:
    Scope(
        const Node& root,
        std::string prefix,
        config::Problems& problems,
        std::set<std::string>& used
    )
        : root_(root), prefix_(std::move(prefix)), problems_(problems), used_(used) {}

    // The scope's own, else the one for all.
    [[nodiscard]] std::string text(std::string_view key, std::string_view fallback = {}) {
        const Node* for_all = found(std::string(key));
        return own(
            key, for_all == nullptr ? std::string(fallback) : std::string(trimmed(for_all->scalar))
        );
    }
    // Of a key that nothing but the scope's own is heeded.
    [[nodiscard]] std::string own(std::string_view key, std::string_view fallback) {
        const Node* node = found(prefix_ + std::string(key));
        return node == nullptr ? std::string(fallback) : std::string(trimmed(node->scalar));
    }
    // False unless it says so.
    [[nodiscard]] bool is_true(std::string_view key) { return is_yes(key, text(key, "false")); }
    [[nodiscard]] bool is_own_true(std::string_view key) { return is_yes(key, own(key, "false")); }
    void wrong(std::string_view key, std::string what, std::string mend = {}) {
        std::string name = prefix_ + std::string(key);
        if (root_.find(name) == nullptr && root_.find(key) != nullptr) name = key;
        const Node* node = root_.find(name);
        const config::Mark mark = node == nullptr ? root_.mark : node->mark;
        problems_.add(mark, name, std::move(what), std::move(mend));
    }

 private:
    bool is_yes(std::string_view key, const std::string& value) {
        const std::string word = lowered(value);
        if (word != "true" && word != "false")
            wrong(key, "'" + value + "' is neither true nor false");
        return word == "true";
    }
    const Node* found(const std::string& name) {
        const Node* node = root_.find(name);
        if (node != nullptr) used_.insert(name);
        return node;
    }

    const Node& root_;
    std::string prefix_;
    config::Problems& problems_;
    std::set<std::string>& used_;
};

class Reader {
 public:
    Reader(const Node& root, config::Problems& problems) : root_(root), problems_(problems) {}

    MirrorConfig read() {
        Scope all = scope("");
        clusters_ = words_of(all.text("clusters"), ',');
        out_.domain = "mirrormaker";
        out_.data_dir = all.text("sealane.data.dir", kDataDir);
        const auto admin = Endpoint::parse(all.text("sealane.admin.address", kAdmin));
        if (admin) out_.admin_address = *admin;
        if (!admin) all.wrong("sealane.admin.address", "expected host:port");
        for (const std::string& cluster : clusters_) read_cluster(cluster);
        for (const std::string& source : clusters_)
            for (const std::string& target : clusters_)
                if (source != target) read_link(source, target);
        if (out_.halves.empty())
            all.wrong(
                "clusters", "no link is enabled", "name two clusters and write A->B.enabled=true"
            );
        for (const config::NodeEntry& entry : root_.entries)
            if (!used_.contains(entry.key)) note(entry);
        return std::move(out_);
    }

 private:
    Scope scope(std::string prefix) { return {root_, std::move(prefix), problems_, used_}; }

    // Without the cluster or link that it is for.
    [[nodiscard]] std::string_view key_alone(std::string_view key) const {
        for (const std::string& source : clusters_) {
            if (key.starts_with(source + ".")) return key.substr(source.size() + 1);
            for (const std::string& target : clusters_) {
                const std::string link = source + "->" + target + ".";
                if (key.starts_with(link)) return key.substr(link.size());
            }
        }
        return key;
    }

    void note(const config::NodeEntry& entry) {
        const std::string_view alone = key_alone(entry.key);
        if (alone == entry.key && alone.contains("->")) {
            problems_.add(
                entry.key_mark, entry.key, "a cluster that is not in clusters", "add it there"
            );
            return;
        }
        const KeyMeaning meaning = meaning_of_mirrormaker_key(alone);
        if (meaning.must_be_followed) {
            problems_.add(entry.value.mark, entry.key, "cannot be followed", meaning.words);
            return;
        }
        out_.notes.push_back(
            problems_.file() + ":" + std::to_string(entry.key_mark.line) + ": " + entry.key + ": " +
            meaning.words
        );
    }

    void read_cluster(const std::string& name) {
        Scope at = scope(name + ".");
        ClusterAccess cluster;
        cluster.name = name;
        const std::vector<std::string> addresses = words_of(at.text("bootstrap.servers"), ',');
        for (const std::string& word : addresses) {
            // Kafka's clients pass over a protocol before the name.
            const auto scheme = word.find("://");
            const auto address =
                Endpoint::parse(scheme == std::string::npos ? word : word.substr(scheme + 3));
            if (address) cluster.bootstrap.push_back(*address);
            if (!address) at.wrong("bootstrap.servers", "'" + word + "' is not host:port");
        }
        if (addresses.empty())
            at.wrong("bootstrap.servers", "cluster " + name + " has no address", "write host:port");
        const std::string protocol = lowered(at.text("security.protocol", "PLAINTEXT"));
        const bool tls = protocol == "ssl" || protocol == "sasl_ssl";
        const bool sasl = protocol == "sasl_plaintext" || protocol == "sasl_ssl";
        if (!tls && !sasl && protocol != "plaintext")
            at.wrong(
                "security.protocol",
                "'" + at.text("security.protocol") + "' is no protocol",
                "write PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL"
            );
        if (tls) cluster.tls = read_tls(at, name);
        if (sasl) cluster.sasl = read_sasl(at);
        out_.clusters.push_back(std::move(cluster));
    }

    static runtime::TlsIdentity read_tls(Scope& at, const std::string& name) {
        runtime::TlsIdentity tls;
        tls.domain = name;
        tls.ca_file = at.text("ssl.truststore.location");
        tls.certificate_file = at.text("ssl.keystore.location");
        tls.key_file = tls.certificate_file;
        for (const char* inside :
             {"ssl.truststore.certificates", "ssl.keystore.certificate.chain", "ssl.keystore.key"})
            if (!at.text(inside).empty())
                at.wrong(
                    inside,
                    "certificates are read from files only",
                    "write it into a PEM file, and name that in ssl.truststore.location or "
                    "ssl.keystore.location"
                );
        for (const std::string store : {"ssl.truststore", "ssl.keystore"}) {
            const bool is_pem = lowered(at.text(store + ".type", "JKS")) == "pem";
            if (at.text(store + ".location").empty() || is_pem) continue;
            at.wrong(
                store + ".location",
                "certificates are read from PEM files only",
                "set " + store +
                    ".type=PEM; openssl pkcs12 -in STORE -noenc makes a PEM file of a store"
            );
        }
        if (!at.text("ssl.key.password").empty())
            at.wrong("ssl.key.password", "the key must be unencrypted, in a file of mode 0600");
        if (tls.ca_file.empty()) tls.ca_file = kAuthorities;
        return tls;
    }

    static client::SaslOptions read_sasl(Scope& at) {
        client::SaslOptions sasl;
        const std::string name = at.text("sasl.mechanism", "GSSAPI");
        const auto mechanism = identity::sasl_mechanism(name);
        if (mechanism && *mechanism != client::SaslMechanism::kOauthBearer) {
            sasl.mechanism = *mechanism;
        } else {
            at.wrong(
                "sasl.mechanism",
                name + " is not spoken from this file",
                "write PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512"
            );
        }
        auto login = config::jaas_options(at.text("sasl.jaas.config"));
        sasl.user = login["username"];
        sasl.secret = login["password"];
        if (sasl.user.empty() || sasl.secret.empty())
            at.wrong("sasl.jaas.config", "it lacks username=\"...\" or password=\"...\"");
        return sasl;
    }

    std::vector<std::string> globs(Scope& at, std::string_view key, std::string_view fallback) {
        std::vector<std::string> all;
        for (const std::string& word : words_of(at.text(key, fallback), ',')) {
            if (word.contains('"') || word.contains('\'')) {
                at.wrong(key, word + " matches no name: the quotes count", "leave them out");
                continue;
            }
            const auto globs = globs_of(word);
            if (globs) all.insert(all.end(), globs->begin(), globs->end());
            if (!globs)
                at.wrong(
                    key,
                    "'" + word +
                        "' cannot be said with the globs * and ?: " + globs.error().detail(),
                    "write names, or several simpler expressions"
                );
        }
        return all;
    }

    // The name at the target, and what has come from there already.
    void read_policy(
        Scope& at, const std::string& source, const std::string& target, HalfConfig& half
    ) {
        const std::string given = at.text("replication.policy.class", "DefaultReplicationPolicy");
        const std::string separator = at.text("replication.policy.separator", ".");
        // Others than Apache Kafka's own package have had one that keeps names, too.
        const std::string policy = given.substr(given.rfind('.') + 1);
        if (policy == "IdentityReplicationPolicy") return;
        if (policy != "DefaultReplicationPolicy")
            at.wrong(
                "replication.policy.class",
                given + " is not known",
                "here are DefaultReplicationPolicy and IdentityReplicationPolicy"
            );
        half.target_topic = source + separator + "{topic}";
        half.topics_exclude.push_back(target + separator + "*");
        half.topics_exclude.push_back("*" + separator + target + separator + "*");
    }

    void read_link(const std::string& source, const std::string& target) {
        Scope at = scope(source + "->" + target + ".");
        if (!at.is_own_true("enabled")) return;
        HalfConfig half;
        half.link = source + "->" + target;
        half.kind = LinkKind::kAggregate;
        half.standby = true;  // MirrorMaker runs on several hosts with one file, too
        half.socket.unix_path = out_.data_dir + "/" + half.link + ".sock";
        half.topics_include = globs(at, "topics", ".*");
        // Before version 4 there was another word for what is excluded.
        half.topics_exclude =
            globs(at, "topics.exclude", at.text("topics.blacklist", kTopicsExcluded));
        // Internal topics never leave, whatever the patterns say.
        for (const char* internal : {"__*", ".*", "*-internal", "*.internal"})
            half.topics_exclude.emplace_back(internal);
        read_policy(at, source, target, half);
        half.acls = at.is_true("sync.topic.acls.enabled");
        const bool groups = at.is_true("sync.group.offsets.enabled");
        if (groups) half.groups_include = globs(at, "groups", ".*");
        if (groups)
            half.groups_exclude =
                globs(at, "groups.exclude", at.text("groups.blacklist", kGroupsExcluded));
        const std::string reset = at.own(
            "consumer.auto.offset.reset",
            scope(source + ".").own("consumer.auto.offset.reset", "earliest")
        );
        if (reset == "latest") half.begin.place = BeginAt::Place::kLatest;
        const std::string positions =
            scope(target + ".").text("offset.storage.topic", "mm2-offsets." + source + ".internal");
        half.begin.mirrormaker = MirrorMakerBefore{source, positions, false};
        half.role = HalfRole::kConsumer;
        half.cluster = source;
        out_.halves.push_back(half);
        half.role = HalfRole::kProducer;
        half.cluster = target;
        out_.halves.push_back(std::move(half));
    }

    const Node& root_;
    config::Problems& problems_;
    std::vector<std::string> clusters_;
    std::set<std::string> used_;
    MirrorConfig out_;
};

}  // namespace

Result<MirrorConfig> parse_mirrormaker(std::string_view text, std::string file) {
    config::Problems problems(std::move(file));
    const Node root = config::parse_properties(text, problems);
    MirrorConfig config = Reader(root, problems).read();
    SEALANE_CHECK(problems.status());
    if (const Status valid = validate(config); !valid)
        return fail(valid.error().in(problems.file()));
    return config;
}

}  // namespace sealane::mirror
