#include "topology/cli/spellings.hpp"

#include "topology/cli/aliases.hpp"
#include "topology/cli/flags.hpp"
#include "topology/cli/name_value.hpp"
#include "topology/cli/topics/record_template.hpp"

#include <algorithm>
#include <array>
#include <ranges>
#include <utility>

namespace sealane::topology {
namespace {

using WordPair = std::pair<std::string_view, std::string_view>;

// The keys of -X, as rpk and as librdkafka name them.
constexpr std::array kClientOptions{
    WordPair{"brokers", "bootstrap"},
    WordPair{"bootstrap.servers", "bootstrap"},
    WordPair{"tls.ca", "tls-ca"},
    WordPair{"ssl.ca.location", "tls-ca"},
    WordPair{"tls.cert", "tls-cert"},
    WordPair{"ssl.certificate.location", "tls-cert"},
    WordPair{"tls.key", "tls-key"},
    WordPair{"ssl.key.location", "tls-key"},
    WordPair{"user", "sasl-user"},
    WordPair{"sasl.username", "sasl-user"},
    WordPair{"sasl.mechanism", "sasl-mechanism"},
    WordPair{"sasl.mechanisms", "sasl-mechanism"},
    WordPair{"sasl.kerberos.principal", "sasl-user"},
    WordPair{"sasl.kerberos.keytab", "sasl-secret-file"},
    WordPair{"sasl.kerberos.service.name", "sasl-service-name"},
    WordPair{"partitioner", "partitioner"},
    WordPair{"topic.partitioner", "partitioner"},
    WordPair{"acks", "acks"},
    WordPair{"auto.offset.reset", "offset"},
    WordPair{"isolation.level", "isolation"},
    WordPair{"group.id", "group"},
    WordPair{"compression.codec", "compression"},
    WordPair{"compression.type", "compression"},
};

// Keys of -X that are accepted and ignored, because they change no result.
constexpr auto kClientTuningOptions = std::to_array<std::string_view>(
    {"client.id", "linger.ms", "queue.buffering.max.ms", "batch.size", "batch.num.messages"}
);

Result<CommandFlags> as_client_option(const std::string& text) {
    SEALANE_TRY(const auto option, parse_name_value(text));
    const auto& [key, value] = option;
    if (const std::string flag = flag_of_client_option(key); !flag.empty())
        return CommandFlags{{flag, value}};
    if (std::ranges::find(kClientTuningOptions, key) != kClientTuningOptions.end())
        return CommandFlags{};
    // The producer is idempotent exactly when it waits for all replicas.
    if (key == "enable.idempotence")
        return value == "true" ? CommandFlags{{"acks", "all"}} : CommandFlags{};
    if (key == "tls.enabled" || key == "security.protocol") {
        // Ignoring it would send a password over plaintext when no CA is named.
        const bool is_plain =
            value == "false" || value.ends_with("plaintext") || value.ends_with("PLAINTEXT");
        CommandFlags needs;
        if (!is_plain) needs.push_back({std::string(kNeedsTls)});
        if (value.starts_with("sasl_") || value.starts_with("SASL_"))
            needs.push_back({std::string(kNeedsSasl)});
        return needs;
    }
    if (key == "pass" || key == "sasl.password")
        return fail(
            ErrorCode::kBadConfig,
            "every user of this machine can read a password on a command line; put it into a file "
            "with mode 0600, and name that with --sasl-secret-file=FILE"
        );
    std::string keys = "tls.enabled, security.protocol, enable.idempotence";
    for (const WordPair& one : kClientOptions) keys.append(", ").append(one.first);
    return fail(ErrorCode::kBadConfig, "'" + key + "' is not supported; the keys are " + keys);
}

Result<CommandFlags> without_value(const std::string& value, CommandFlag meaning) {
    if (value != "true") return fail(ErrorCode::kBadConfig, "it takes no value");
    return CommandFlags{std::move(meaning)};
}

Result<CommandFlags> as_json(const std::string& value) {
    return without_value(value, {"output", "json"});
}

Result<CommandFlags> as_earliest_offset(const std::string& value) {
    return without_value(value, {"offset", "beginning"});
}

Result<CommandFlags> as_latest_offset(const std::string& value) {
    return without_value(value, {"offset", "end"});
}

Result<CommandFlags> as_read_committed(const std::string& value) {
    return without_value(value, {"isolation", "read_committed"});
}

// Whether the spelling stands for a flag together with its value.
bool has_fixed_value(const FlagSpelling& spelling) {
    constexpr std::array kFixed{as_json, as_earliest_offset, as_latest_offset, as_read_committed};
    return std::ranges::find(kFixed, spelling.translate) != kFixed.end();
}

// An empty list, as from an unset variable, would choose every topic.
Result<CommandFlags> as_topics(const std::string& value) {
    if (value.find_first_not_of(',') == std::string::npos)
        return fail(ErrorCode::kBadConfig, "name at least one topic");
    return CommandFlags{{"topic", value}};
}

Result<CommandFlags> as_offset_or_output(const std::string& value) {
    if (value == "json" || value == "text") return CommandFlags{{"output", value}};
    if (value.starts_with("e@")) return CommandFlags{{"until", value.substr(1)}};
    return CommandFlags{{"offset", value}};
}

// For rpk, a long number here is a Unix time. --offset takes every number as an offset.
Result<CommandFlags> as_seek_target(const std::string& value) {
    constexpr std::size_t kDigitsOfUnixTime = 10;
    const bool is_time = value.size() >= kDigitsOfUnixTime &&
                         value.find_first_not_of("0123456789") == std::string::npos;
    return CommandFlags{{"offset", is_time ? "@" + value : value}};
}

// Kafka's script takes a time without a zone as UTC.
Result<CommandFlags> as_time_of_kafka(const std::string& value) {
    const bool has_zone = value.find_first_of("Z+-", value.find('T')) != std::string::npos;
    return CommandFlags{{"offset", has_zone ? value : value + "Z"}};
}

Result<CommandFlags> as_group_offsets(const std::string& value) {
    return CommandFlags{{"offset", "group:" + value}};
}

Result<CommandFlags> as_partitions(const std::string& value) {
    CommandFlags flags;
    for (const auto part : std::views::split(value, ','))
        flags.push_back({"partition", std::string(part.begin(), part.end())});
    if (flags.empty()) return fail(ErrorCode::kBadConfig, "name at least one partition");
    return flags;
}

Result<CommandFlags> as_output_template(const std::string& value) {
    return CommandFlags{{value == "json" ? "output" : "template", value}};
}

// Of rpk's input formats, those that are one record on each line.
Result<CommandFlags> as_input_format(const std::string& value) {
    if (value == "json") return CommandFlags{{"input", value}};
    const std::string format = without_escapes(value);
    if (format == "%v\n") return CommandFlags{};
    if (format.size() > 5 && format.starts_with("%k") && format.ends_with("%v\n")) {
        std::string separator = format.substr(2, format.size() - 5);
        if (separator.find_first_of("%{\n") == std::string::npos)
            return CommandFlags{{"key-separator", std::move(separator)}};
    }
    return fail(
        ErrorCode::kBadConfig,
        R"(each line is one record, so the formats are '%v\n' and '%k SEPARATOR %v\n')"
    );
}

// For rpk, -r makes the topics regular expressions.
Result<CommandFlags> as_registry_url(const std::string& value) {
    if (value.find_first_of("*^$|") == std::string::npos || value.contains("://"))
        return CommandFlags{{"registry", value}};
    return fail(
        ErrorCode::kBadConfig,
        "it takes the URL of a schema registry. To match topics, leave it out and write a glob "
        "such as 'orders*'"
    );
}

Result<CommandFlags> as_decoded_parts(const std::string& value) {
    if (value == "avro") return CommandFlags{{"decode", "key,value"}};
    if (value == "key=avro" || value == "value=avro")
        return CommandFlags{{"decode", value.substr(0, value.find('='))}};
    return fail(ErrorCode::kBadConfig, "the deserializers are avro, key=avro and value=avro");
}

Result<CommandFlags> as_pattern_type(const std::string& value) {
    if (value == "literal") return CommandFlags{{"prefixed", "false"}};
    if (value == "prefixed") return CommandFlags{{"prefixed", "true"}};
    return fail(ErrorCode::kBadConfig, "the pattern types are literal and prefixed");
}

// Users are created for both SCRAM mechanisms.
Result<CommandFlags> as_nothing(const std::string& /*value*/) {
    return CommandFlags{};
}

// The first row that fits a command counts.
constexpr auto kFlagSpellings = std::to_array<FlagSpelling>({
    {"topic consume", "-p", "partition", as_partitions},
    {"topic consume", "--partitions", "partition", as_partitions},
    {"topic consume", "-f", "template", as_output_template},
    {"topic consume", "--format", "template", as_output_template},
    {"topic consume", "-g", "group"},
    {"topic consume", "-G", "group"},
    {"topic consume", "--num", "count"},
    {"topic consume", "--max-messages", "count"},
    {"topic consume", "--read-committed", "isolation", as_read_committed},
    {"topic consume", "-r", "registry", as_registry_url},
    {"topic consume", "-s", "decode", as_decoded_parts},
    {"topic consume", "-C", ""},
    {"topic consume", "-u", ""},
    {"topic produce", "-f", "key-separator", as_input_format},
    {"topic produce", "--format", "key-separator", as_input_format},
    {"topic produce", "-l", "file"},
    {"topic produce", "-P", ""},
    {"topic create", "--topic-config", "config"},
    {"topic describe", "-a", "all"},
    {"topic describe", "--print-all", "all"},
    {"topic describe", "-c", ""},
    {"topic describe", "--print-configs", ""},
    {"topic describe", "-p", ""},
    {"topic describe", "--print-partitions", ""},
    {"topic describe", "-s", ""},
    {"topic describe", "--print-summary", ""},
    {"topic describe", "-L", ""},
    {"topic list", "-L", ""},
    {"topic list", "-i", ""},
    {"topic list", "--internal", ""},
    {"topic set", "-s", kAsArgument},
    {"topic set", "--set", kAsArgument},
    {"topic set", "--config", kAsArgument},
    {"topic set", "-d", "unset"},
    {"topic set", "--delete", "unset"},
    {"topic set", "--no-confirm", ""},
    {"topic grow", "-n", "add"},
    {"topic grow", "--num", "add"},
    {"topic trim", "-p", "partition", as_partitions},
    {"topic trim", "--partitions", "partition", as_partitions},
    {"topic", "-t", kAsName},
    {"topic", "--topic", kAsName},
    {"group", "--group", kAsName},
    {"pair status", "--pair", kAsArgument},
    {"status", "--cluster", kAsArgument},
    {"status", "--link", kAsArgument},
    {"status", "--pair", kAsArgument},
    {"group reset", "--to", "offset", as_seek_target},
    {"group reset", "--to-group", "offset", as_group_offsets},
    {"group reset", "--allow-new-topics", ""},
    {"group reset", "--to-offset", "offset"},
    {"group reset", "--to-datetime", "offset", as_time_of_kafka},
    {"group reset", "--to-earliest", "offset", as_earliest_offset},
    {"group reset", "--to-latest", "offset", as_latest_offset},
    {"group reset", "--all-topics", ""},
    {"group reset", "--execute", "yes"},
    {"acl", "--resource-pattern-type", "prefixed", as_pattern_type},
    {"user", "--mechanism", "", as_nothing},
    {"profile create", "-s", "bootstrap", as_client_option},
    {"profile create", "--set", "bootstrap", as_client_option},
    {"", "-b", "bootstrap"},
    {"", "--brokers", "bootstrap"},
    {"", "--bootstrap-server", "bootstrap"},
    {"", "-X", "bootstrap", as_client_option},
    {"", "-F", "command-config"},
    {"", "-c", "config"},
    {"", "-c", "count"},
    {"", "-e", "exit"},
    {"", "-e", "exit-when-healthy"},
    {"", "-H", "header"},
    {"", "-J", "output", as_json},
    {"", "--json", "output", as_json},
    {"", "-k", "key"},
    {"", "-K", "key-separator"},
    {"", "-n", "count"},
    {"", "-o", "offset", as_offset_or_output},
    {"", "-o", "output"},
    {"", "--format", "output"},
    {"", "-p", "partitions"},
    {"", "-p", "partition"},
    {"", "-p", "password"},
    {"", "--new-password", "password"},
    {"", "-q", "quiet"},
    {"", "-r", "replication-factor"},
    {"", "--replicas", "replication-factor"},
    {"", "-t", "topic", as_topics},
    {"", "--topics", "topic", as_topics},
    {"", "-v", "verbose"},
    {"", "-w", "watch"},
    {"", "-y", "yes"},
    {"", "--no-confirm", "yes"},
    {"", "-z", "compression"},
    {"", "-Z", "tombstone"},
});

bool fits_command(const FlagSpelling& spelling, const CommandSpec& command) {
    if (spelling.command.empty()) return command.takes(spelling.flag);
    return (command.words + " ").starts_with(std::string(spelling.command) + " ");
}

}  // namespace

std::string flag_of_client_option(std::string_view key) {
    const auto known = std::ranges::find(kClientOptions, key, &WordPair::first);
    return known == kClientOptions.end() ? "" : std::string(known->second);
}

bool FlagSpelling::takes_value() const {
    if (translate != nullptr) return !has_fixed_value(*this);
    return flag == kAsArgument || flag == kAsName ||
           (!flag.empty() && !find_flag(flag)->value_name.empty());
}

Result<CommandFlags> FlagSpelling::meaning(const std::string& value) const {
    if (translate != nullptr) return translate(value);
    return flag.empty() ? CommandFlags{} : CommandFlags{{std::string(flag), value}};
}

const FlagSpelling* find_spelling(const CommandSpec* command, std::string_view typed) {
    const FlagSpelling* of_any_command = nullptr;
    for (const FlagSpelling& spelling : kFlagSpellings) {
        if (spelling.typed != typed) continue;
        if (command != nullptr ? fits_command(spelling, *command) : spelling.command.empty())
            return &spelling;
        if (command == nullptr) of_any_command = &spelling;
    }
    return of_any_command;
}

std::vector<std::string_view> spellings_of(const CommandSpec& command, std::string_view flag) {
    std::vector<std::string_view> all;
    for (const FlagSpelling& spelling : kFlagSpellings) {
        const bool is_plain = spelling.translate != as_client_option && !has_fixed_value(spelling);
        const bool is_own =
            spelling.typed.starts_with("--") && command.takes(spelling.typed.substr(2));
        if (is_plain && !is_own && spelling.flag == flag &&
            find_spelling(&command, spelling.typed) == &spelling)
            all.push_back(spelling.typed);
    }
    return all;
}

const CommandSpec* kcat_command(const std::vector<std::string>& flags) {
    const auto has = [&flags](std::string_view flag) {
        return std::ranges::find(flags, flag) != flags.end();
    };
    if (has("-C") || has("-G")) return command_called("topic consume");
    if (has("-P")) return command_called("topic produce");
    if (has("-L")) return command_called(has("-t") ? "topic describe" : "topic list");
    return nullptr;
}

}  // namespace sealane::topology
