#include "topology/cli/client_file.hpp"

#include "common/client/sasl.hpp"
#include "common/config/jaas.hpp"
#include "common/config/properties.hpp"
#include "common/config/text_file.hpp"
#include "topology/cli/spellings.hpp"

#include <cctype>

namespace sealane::topology {
namespace {

using ClientProperties = std::map<std::string, std::string>;

// Java's keys are translated into those of librdkafka.
Result<ClientProperties> read_client_file(const std::string& file) {
    constexpr std::size_t kLargestClientFile = 1U << 20U;
    SEALANE_TRY(const std::string text, config::read_text_file(file, kLargestClientFile));
    config::Problems problems(file);
    const config::Node parsed = config::parse_properties(text, problems);
    SEALANE_CHECK(problems.status());
    ClientProperties all{{"security.protocol", "PLAINTEXT"}};
    for (const config::NodeEntry& entry : parsed.entries) all[entry.key] = entry.value.scalar;
    for (char& letter : all["security.protocol"])
        letter = static_cast<char>(std::toupper(static_cast<unsigned char>(letter)));
    auto login = config::jaas_options(all["sasl.jaas.config"]);
    all.emplace("bootstrap.servers", all["metadata.broker.list"]);
    all.emplace("sasl.username", login["username"]);
    all.emplace("sasl.password", login["password"]);
    all.emplace("sasl.kerberos.principal", login["principal"]);
    all.emplace("sasl.kerberos.keytab", login["keyTab"]);
    if (all["ssl.truststore.type"] == "PEM")
        all.emplace("ssl.ca.location", all["ssl.truststore.location"]);
    if (all["ssl.keystore.type"] == "PEM")
        for (const char* key : {"ssl.certificate.location", "ssl.key.location"})
            all.emplace(key, all["ssl.keystore.location"]);
    std::erase_if(all, [](const auto& entry) { return entry.second.empty(); });
    return all;
}

}  // namespace

Status add_client_file(const CommandSpec& command, Invocation& invocation) {
    if (!invocation.has("command-config") || !command.takes("command-config")) return {};
    const std::string file = invocation.text("command-config");
    SEALANE_TRY(ClientProperties all, read_client_file(file));
    const std::string protocol = all["security.protocol"];
    const bool has_tls = protocol == "SSL" || protocol == "SASL_SSL";
    const bool has_sasl = protocol == "SASL_SSL" || protocol == "SASL_PLAINTEXT";
    const auto refuse = [&file](const char* why) {
        return fail(ErrorCode::kBadConfig, file + why);
    };
    if (!has_tls && !has_sasl && protocol != "PLAINTEXT")
        return refuse(": security.protocol is PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL");
    for (const auto& [key, value] : all) {
        const std::string flag = flag_of_client_option(key);
        const bool counts = flag == "bootstrap" || flag == "partitioner" || flag == "isolation" ||
                            (has_tls && flag.starts_with("tls-")) ||
                            (has_sasl && flag.starts_with("sasl-"));
        if (counts && command.takes(flag) && !invocation.has(flag))
            invocation.flags[flag] = {value};
    }
    // Otherwise the file's login would go to the cluster of a profile or of the demo.
    if (!invocation.has("bootstrap")) return refuse(" has no bootstrap.servers; add -b HOST:PORT");
    if (has_tls && !invocation.has("tls-ca"))
        return refuse(" names no certificate authority as a PEM file; add --tls-ca=FILE");
    if (has_tls && all.contains("ssl.keystore.location") && !invocation.has("tls-cert"))
        return refuse(" has a keystore that is not PEM; add --tls-cert=FILE and --tls-key=FILE");
    if (has_sasl && !invocation.has("sasl-mechanism"))
        invocation.flags["sasl-mechanism"] = {"GSSAPI"};  // Kafka's default
    return {};
}

Result<std::string> password_in_client_file(const std::string& file) {
    SEALANE_TRY(ClientProperties all, read_client_file(file));
    // Like any file with a secret, it must not be readable by others.
    if (all.contains("sasl.password")) SEALANE_CHECK(client::read_secret(file));
    return all["sasl.password"];
}

}  // namespace sealane::topology
