// Definitions of all flags. One DEFINE and nothing else: meaning, type and default live here.

#include "topology/cli/flags.hpp"

#include "topology/cli/output.hpp"

#include <gflags/gflags.h>

#include <algorithm>
#include <array>

DEFINE_string(topology, "", "FILE: the topology file; default: the running demo's");
DEFINE_string(cluster, "", "NAME: a cluster of the topology");
DEFINE_string(bootstrap, "", "HOST:PORT,...: bootstrap brokers, instead of --cluster");
DEFINE_string(tls_ca, "", "FILE: with --bootstrap, trust this certificate authority (PEM)");
DEFINE_string(tls_cert, "", "FILE: with --bootstrap, present this client certificate (PEM)");
DEFINE_string(tls_key, "", "FILE: with --bootstrap, the certificate's key (PEM, mode 0600)");
DEFINE_string(
    sasl_mechanism,
    "",
    "NAME: with --bootstrap, authenticate by PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER or "
    "GSSAPI"
);
DEFINE_string(sasl_user, "", "USER: with --sasl-mechanism, the user name");
DEFINE_string(
    sasl_secret_file, "", "FILE: with --sasl-mechanism, the password, token or keytab (mode 0600)"
);
DEFINE_string(
    sasl_service_name, "", "NAME: with GSSAPI, the brokers' service name, if it is not kafka"
);
DEFINE_string(profile, "", "NAME: connect as this saved profile says, instead of the current one");
DEFINE_string(output, "text", "text|json: output format");
DEFINE_string(
    timeout, "30s", "DURATION: how long to wait for a result, or in long tasks for progress"
);
DEFINE_bool(quiet, false, "print results only, no progress");
DEFINE_bool(verbose, false, "also print log lines");
DEFINE_string(
    home,
    "",
    "DIR: where the demo keeps its state; default ~/.sealane/demo, for root /var/lib/sealane/demo"
);
DEFINE_string(
    feed, "", "FILE: feed this file's lines into a source site's topic logs.files; repeatable"
);
DEFINE_int64(brokers, 1, "COUNT: brokers in each cluster, 1 to 7");
DEFINE_bool(
    tls_only, false, "omit the plaintext listeners, which every user of this machine could use"
);
DEFINE_bool(
    exit_when_healthy, false, "wait for up to --timeout until there is no fault, or exit 10"
);
DEFINE_string(exclude, "", "BROKER,...: brokers that should hold no replicas");
DEFINE_string(topic, "", "TOPIC: only this topic; repeatable");
DEFINE_bool(voter, false, "also remove the broker from the metadata quorum");
DEFINE_bool(unclean, false, "elect an out-of-sync replica; acknowledged records may be lost");
DEFINE_string(signal, "KILL", "KILL|STOP|CONT|TERM: STOP pauses a process, and CONT resumes it");
DEFINE_bool(tour, false, "run the tour's demo: seoul and busan feed the synchronous pair orders");
DEFINE_bool(backup, false, "also back up korea, tokyo and the pair shop, each to a folder");
DEFINE_bool(tier, false, "give each cluster tiered storage in a folder");
DEFINE_string(
    time,
    "",
    "TIME: take the last restore point at or before TIME, or a duration ago, as in 10m; default: "
    "the newest"
);
DEFINE_string(topics, "", "PATTERN,...: only the topics that match; default: all");
DEFINE_string(
    as, "{topic}", "NAME: the name of each restored topic; {topic} stands for its old name"
);
DEFINE_bool(records, false, "read every record, also where the brokers' digests are equal");
DEFINE_bool(skip_groups, false, "restore no group offsets");
DEFINE_bool(skip_acls, false, "restore no ACLs");
DEFINE_bool(
    keep_retention,
    false,
    "restore the retention settings too; brokers then delete the records that are older"
);
DEFINE_bool(
    accept_gaps, false, "restore all that is readable of a damaged backup, and list what is missing"
);
DEFINE_bool(
    new_offsets,
    false,
    "produce the committed records again and translate group offsets, as Apache Kafka requires"
);
DEFINE_bool(
    replace, false, "replace existing topics that have records; the brokers set those records aside"
);
DEFINE_bool(points, false, "print the time of every restore point");
DEFINE_string(
    keep, "", "DURATION: keep the restore points of this period; default: the link's keep"
);
DEFINE_string(
    key_file, "", "FILE: the backup's encryption key (mode 0600), instead of the topology's"
);
DEFINE_string(
    credentials, "", "FILE: the bucket's credentials (mode 0600), instead of the topology's"
);
DEFINE_string(endpoint, "", "URL: the bucket's server; default: the topology's, or the provider's");
DEFINE_string(region, "", "REGION: the bucket's region; default: the topology's, or us-east-1");
DEFINE_string(addressing, "", "host|path: where the bucket's name goes in S3 requests");
DEFINE_string(store_ca, "", "FILE: trust this certificate authority (PEM) for the bucket's server");
DEFINE_string(
    store_auth,
    "",
    "web-identity|pod-identity|workload-identity|instance-role: get the bucket's credentials from "
    "the platform"
);
DEFINE_string(
    store_auth_endpoint, "", "URL: where --store-auth gets them; default: the provider's"
);
DEFINE_string(layout, "", "cluster|pair: which backup to use, if the store holds one of each");
DEFINE_string(kms_key, "", "KEY: the KMS key with which the bucket encrypts uploads");
DEFINE_string(sse, "", "AES256|aws:kms|aws:kms:dsse: the encryption that an S3 bucket demands");
DEFINE_bool(
    skip_unavailable,
    false,
    "treat objects that fail for --timeout as lost, although they may be intact"
);
DEFINE_bool(purge, false, "also delete data, keys and logs");
DEFINE_bool(yes, false, "do not ask for confirmation");
DEFINE_bool(abort, false, "abort a switchover or a restore that is in progress");
DEFINE_bool(
    delete_stale_copies,
    false,
    "first delete the target's copies of topics that the source has deleted or recreated"
);
DEFINE_bool(
    allow_shared_disk,
    false,
    "accept a directory on the root file system, or on the disk of another data directory"
);
DEFINE_bool(force, false, "proceed even though records may be lost or duplicated");
DEFINE_bool(
    other_side_is_off,
    false,
    "do not wait for a lease; if the other cluster is still up, both will accept writes"
);
DEFINE_string(
    down,
    "",
    "CLUSTER,...: assert that these clusters are off; if one still runs, both sides may accept "
    "writes"
);
DEFINE_bool(was_waived, false, "the primary of a synchronous pair was waived and continued alone");
DEFINE_int64(partitions, 1, "COUNT: number of partitions");
DEFINE_int64(
    replication_factor, -1, "COUNT: replicas of each partition; default: the cluster's own default"
);
DEFINE_string(config, "", "NAME=VALUE: a topic setting; repeatable");
DEFINE_string(key_separator, "", "TEXT: the separator between key and value; default: no keys");
DEFINE_string(key, "", "TEXT: the key of every record whose line has none");
DEFINE_string(header, "", "NAME=VALUE: add this header to every record; repeatable");
DEFINE_bool(
    tombstone,
    false,
    "write an empty value as null, which deletes a compacted key; print null as NULL"
);
DEFINE_string(template, "", "TEXT: print each record in this form, as in '%p %o %k %v\\n'");
DEFINE_bool(share, false, "the group is a share group; one that does not exist is created");
DEFINE_bool(from_beginning, false, "no effect, because this is the default");
DEFINE_bool(dry_run, false, "show what would change, and change nothing");
DEFINE_string(shift_by, "", "COUNT: move each committed offset by this much, as in 1 or -10");
DEFINE_string(
    input, "text", "text|json: json reads the lines that `topic consume --output=json` prints"
);
DEFINE_string(decode, "", "key,value: print these parts as JSON if they have a schema ID");
DEFINE_string(registry, "", "URL: the schema registry; default: the cluster's schema_registry");
DEFINE_string(
    schema, "", "FILE: register this Avro schema as TOPIC-value, and write values with it"
);
DEFINE_string(
    schema_id, "", "ID|topic: write values with this schema, or with the latest of TOPIC-value"
);
DEFINE_string(
    schema_key_id, "", "ID|topic: write keys with this schema, or with the latest of TOPIC-key"
);
DEFINE_string(registry_user, "", "USER: log in to the schema registry as this user");
DEFINE_string(registry_secret_file, "", "FILE: the password of --registry-user (mode 0600)");
DEFINE_string(
    registry_ca, "", "FILE: trust this certificate authority (PEM) for the schema registry"
);
DEFINE_string(principal, "", "PRINCIPAL: only the ACLs that apply to this principal; repeatable");
DEFINE_bool(internal, false, "also list Sealane's own mirrors, commands and consoles");
DEFINE_bool(kubernetes, false, "run on Kubernetes, with NAME=COUNT brokers in the namespace NAME");
DEFINE_string(
    dns_domain,
    "",
    "DOMAIN: with --kubernetes, advertise names in this DNS domain instead of those of pods"
);
DEFINE_string(far_standby, "", "NAME=HOSTS: give the pair a far standby on these hosts");
DEFINE_int64(last, 0, "COUNT: print only the newest COUNT, and exit");
DEFINE_int64(add, 0, "COUNT: add this many partitions");
DEFINE_int64(broker, -1, "ID: only this broker");
DEFINE_bool(all, false, "also show the settings that have their default value");
DEFINE_int64(partition, -1, "NUMBER: only this partition");
DEFINE_string(offset, "", "beginning|end|NUMBER|TIME: where to start");
DEFINE_string(until, "", "end|NUMBER|TIME: stop before this offset or time");
DEFINE_string(
    isolation, "read_uncommitted", "LEVEL: read_committed omits aborted and open transactions"
);
DEFINE_bool(overwrite, false, "write old values over newer ones of the same key");
DEFINE_int64(count, 0, "NUMBER: stop after this many records; 0: no limit");
DEFINE_bool(exit, false, "stop at the end of the topic, or when a share group has no lag");
DEFINE_string(file, "", "FILE: read this file, with one record per line or a saved status");
DEFINE_string(
    partitioner, "murmur2", "murmur2|crc32|fnv1a: place keys as Java, librdkafka or Sarama does"
);
DEFINE_string(command_config, "", "FILE: connect as this Java or librdkafka properties file says");
DEFINE_string(compression, "none", "none|gzip|snappy|lz4|zstd: codec of produced batches");
DEFINE_string(acks, "all", "0|1|all: the acknowledgements to wait for");
DEFINE_string(
    wait_until, "", "now|TIME: wait until every site has delivered its records up to then"
);
DEFINE_bool(
    origin, false, "print the site, partition and offset to which each record was produced"
);
DEFINE_bool(watch, false, "print again every second until interrupted");
DEFINE_bool(
    exit_code, false, "exit 10 when a cluster, pair or link has a fault; warnings do not count"
);
DEFINE_string(format, "ascii", "svg|mermaid|ascii: format of the diagram");
DEFINE_string(listen, "127.0.0.1:9600", "ADDRESS:PORT: the address to listen on");
DEFINE_string(
    login, "", "DOMAIN: serve over TLS, and admit this domain's operator, admins and viewers"
);
DEFINE_string(to, "", "PATH: write the result to this file or folder");
DEFINE_string(
    metrics, "", "FILE: also write the result as metrics, for node_exporter's textfile collector"
);
DEFINE_string(link, "", "NAME: a link of the topology, as in seoul->korea");
DEFINE_int64(rate, 100, "NUMBER: probe records per second; overrides the topology's drill");
DEFINE_string(baseline, "", "DURATION: time before the fault; overrides the topology's drill");
DEFINE_string(report, "", "DIR: where to write report.html and report.json");
DEFINE_bool(rehearse, false, "check whether a failover would work, and move only a probe topic");
DEFINE_bool(switchover, false, "drill a switchover, which loses nothing");
DEFINE_bool(failover, false, "drill a failover after the loss of the primary");
DEFINE_bool(probes_only, false, "move only the probe topic");
DEFINE_string(
    lose, "", "COMMAND: a shell command that stops the primary; default: the operator stops it"
);
DEFINE_string(
    standby, "", "CLUSTER: the member of the pair that takes over; default: its near standby"
);
DEFINE_string(listener, "plain", "plain|tls: the listener to use");
DEFINE_string(root_ca, "", "FILE: create intermediate CAs below this root CA (PEM)");
DEFINE_string(root_key, "", "FILE: the key of --root-ca (PEM), which is not copied");
DEFINE_string(mirror, "", "CLUSTER=HOST: run that cluster's mirror on this host; repeatable");
DEFINE_bool(plaintext_kafka, false, "the Apache Kafka clusters have no TLS");
DEFINE_string(since, "", "TIME: leave out what precedes TIME, or a duration ago, as in 24h");
DEFINE_string(
    skip, "", "NAME: continue without this cluster or host, which may be off; repeatable"
);
DEFINE_string(address_map, "", "HOST:PORT=HOST:PORT: reach a broker through a tunnel; repeatable");
DEFINE_string(
    forget, "", "HOST: stop looking for this retired host, which is gone for good; repeatable"
);
DEFINE_string(
    readmit, "", "DOMAIN: trust the old CA and hosts of this removed domain again; repeatable"
);
DEFINE_string(
    undo, "", "REVISION|certificates: deploy an older file, or older certificates; repeatable"
);
DEFINE_string(
    tier_moved, "", "CLUSTER: its tier's new store and keys have all old objects; repeatable"
);
DEFINE_bool(diff, false, "show every step, file and changed line on a terminal too");
DEFINE_bool(if_not_exists, false, "succeed without a change if the topic exists");
DEFINE_string(
    public_url, "", "URL: the address of a proxy through which browsers open the console"
);
DEFINE_int64(days, 0, "COUNT: days of validity; by default 90, and 3650 for a CA");
DEFINE_string(within, "30d", "DURATION: a certificate is due if it expires within this time");
DEFINE_string(unset, "", "NAME: reset this setting to its default; repeatable");
DEFINE_string(password, "", "TEXT: the password; other users of this machine can see it in ps");
DEFINE_string(password_file, "", "FILE: the password (mode 0600)");
DEFINE_string(user, "", "USER: the quota of this user; * is the default for all users");
DEFINE_string(
    client_id, "", "NAME: the quota of this client id; * is the default for all client ids"
);
DEFINE_string(host, "", "ADDRESS: applies to clients at this IP address; * is every address");
DEFINE_string(group, "", "GROUP: a consumer group; repeatable for ACLs");
DEFINE_string(transactional_id, "", "ID: applies to this transactional id; repeatable");
DEFINE_bool(cluster_wide, false, "applies to the cluster itself");
DEFINE_bool(prefixed, false, "match every resource whose name begins with the given name");
DEFINE_string(
    allow_principal, "", "PRINCIPAL: allow this principal, as in User:reports; repeatable"
);
DEFINE_string(
    deny_principal, "", "PRINCIPAL: deny this principal, overriding any allow; repeatable"
);
DEFINE_string(operation, "", "OPERATION: read, write, describe, create, all, ...; repeatable");
DEFINE_string(pair, "", "PAIR: a pair of the topology");
DEFINE_string(reason, "", "TEXT: why the pair is on hold; `sealane status` shows it");
DEFINE_bool(
    automatic_failover, false, "make the demo's pair synchronous, and let it fail over by itself"
);

namespace sealane::topology {
namespace {

FlagSpec read_flag(const char* name) {
    const gflags::CommandLineFlagInfo info = gflags::GetCommandLineFlagInfoOrDie(name);
    FlagSpec flag{name, "", info.description, info.default_value};
    std::ranges::replace(flag.name, '_', '-');
    if (info.type != "bool") {
        const auto colon = flag.meaning.find(": ");
        flag.value_name = flag.meaning.substr(0, colon);
        flag.meaning = flag.meaning.substr(colon + 2);
    }
    return flag;
}

// In the order that help shows them.
constexpr std::array kNames = {
    "topology",
    "cluster",
    "bootstrap",
    "tls_ca",
    "tls_cert",
    "tls_key",
    "sasl_mechanism",
    "sasl_user",
    "sasl_secret_file",
    "sasl_service_name",
    "profile",
    "output",
    "timeout",
    "quiet",
    "verbose",
    "home",
    "feed",
    "purge",
    "yes",
    "force",
    "allow_shared_disk",
    "down",
    "other_side_is_off",
    "was_waived",
    "abort",
    "delete_stale_copies",
    "partitions",
    "replication_factor",
    "config",
    "key_separator",
    "key",
    "header",
    "tombstone",
    "template",
    "share",
    "from_beginning",
    "dry_run",
    "shift_by",
    "input",
    "decode",
    "schema",
    "schema_id",
    "schema_key_id",
    "registry",
    "registry_user",
    "registry_secret_file",
    "registry_ca",
    "principal",
    "internal",
    "kubernetes",
    "dns_domain",
    "far_standby",
    "last",
    "add",
    "broker",
    "all",
    "partition",
    "offset",
    "until",
    "isolation",
    "wait_until",
    "origin",
    "overwrite",
    "count",
    "exit",
    "file",
    "partitioner",
    "command_config",
    "compression",
    "acks",
    "watch",
    "exit_code",
    "format",
    "to",
    "metrics",
    "link",
    "rate",
    "baseline",
    "report",
    "rehearse",
    "switchover",
    "failover",
    "probes_only",
    "lose",
    "standby",
    "listen",
    "login",
    "listener",
    "brokers",
    "tls_only",
    "signal",
    "exit_when_healthy",
    "exclude",
    "topic",
    "voter",
    "unclean",
    "days",
    "root_ca",
    "root_key",
    "mirror",
    "plaintext_kafka",
    "since",
    "skip",
    "address_map",
    "forget",
    "readmit",
    "undo",
    "tier_moved",
    "diff",
    "if_not_exists",
    "public_url",
    "within",
    "unset",
    "password",
    "password_file",
    "user",
    "client_id",
    "host",
    "group",
    "transactional_id",
    "cluster_wide",
    "prefixed",
    "allow_principal",
    "deny_principal",
    "operation",
    "pair",
    "reason",
    "tour",
    "automatic_failover",
    "backup",
    "tier",
    "time",
    "topics",
    "as",
    "records",
    "skip_groups",
    "skip_acls",
    "keep_retention",
    "accept_gaps",
    "new_offsets",
    "replace",
    "store_auth",
    "store_auth_endpoint",
    "layout",
    "kms_key",
    "sse",
    "skip_unavailable",
    "points",
    "keep",
    "key_file",
    "credentials",
    "endpoint",
    "region",
    "addressing",
    "store_ca",
};

std::vector<FlagSpec> read_flags() {
    std::vector<FlagSpec> flags;
    for (const char* name : kNames) {
        flags.push_back(read_flag(name));
    }
    return flags;
}

}  // namespace

const std::vector<FlagSpec>& flag_table() {
    static const std::vector<FlagSpec> flags = read_flags();
    return flags;
}

const FlagSpec* find_flag(std::string_view name) {
    const auto& flags = flag_table();
    const auto found = std::ranges::find(flags, name, &FlagSpec::name);
    return found == flags.end() ? nullptr : &*found;
}

const std::vector<std::string>& global_flags() {
    static const std::vector<std::string> names{
        "output", "quiet", "verbose", "timeout", "profile", "home"
    };
    return names;
}

Status set_flag(const FlagSpec& flag, const std::string& value) {
    std::string name = flag.name;
    std::ranges::replace(name, '-', '_');
    if (gflags::SetCommandLineOption(name.c_str(), value.c_str()).empty()) {
        return fail(
            ErrorCode::kBadConfig,
            "--" + flag.name + ": '" + value + "' is not " +
                (flag.value_name.empty() ? "true or false" : flag.value_name)
        );
    }
    return {};
}

}  // namespace sealane::topology
