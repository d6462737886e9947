// sealane domain ca, issue, renew, expiry, check: the certificates of security domains.

#include "common/base/shell_word.hpp"
#include "common/config/scalar.hpp"
#include "common/identity/certificate_chain.hpp"
#include "common/identity/certificate_facts.hpp"
#include "common/identity/identity_files.hpp"
#include "topology/cli/cluster_session.hpp"
#include "topology/cli/commands.hpp"
#include "topology/cli/deploy/topology_render.hpp"
#include "topology/cli/link_choice.hpp"
#include "topology/cli/output.hpp"
#include "topology/deploy/certificates/certificate_delivery.hpp"
#include "topology/deploy/certificates/certificate_ends.hpp"
#include "topology/deploy/certificates/certificate_names.hpp"
#include "topology/deploy/certificates/domain_keys.hpp"
#include "topology/deploy/certificates/git_ignore.hpp"
#include "topology/deploy/certificates/local_renewal.hpp"
#include "topology/deploy/isolation/isolation_check.hpp"
#include "topology/deploy/isolation/trial_chains.hpp"
#include "topology/links/who_asks.hpp"
#include "topology/model/pair.hpp"

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include <algorithm>
#include <filesystem>
#include <set>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr std::int64_t kAuthorityDays = 3650;
constexpr std::int64_t kCertificateDays = 90;

Result<const Domain*> named_domain(const Topology& topology, const std::string& name) {
    if (const Domain* found = topology.find_domain(name)) return found;
    std::string names;
    for (const Domain& domain : topology.domains)
        names += (names.empty() ? "" : ", ") + domain.name.value;
    return fail(ErrorCode::kBadConfig, "there is no domain '" + name + "', but " + names);
}

identity::Validity validity(const CommandContext& context, std::int64_t days) {
    const std::int64_t wanted =
        context.invocation.has("days") ? context.invocation.number("days") : days;
    return identity::Validity::days_from(context.world.wall(), static_cast<int>(wanted));
}

Status issue_now(
    const CommandContext& context,
    const identity::Credential& authority,
    const Domain& domain,
    const RoleKeys& role
) {
    const auto issuer = identity::read_certificates(authority.certificate_pem);
    if (issuer && issuer->front().not_after < context.world.wall())
        return fail(
            ErrorCode::kBadConfig,
            "the CA of " + domain.name.value + " expired at " +
                identity::to_utc_text(issuer->front().not_after) +
                ". Move its ca.crt and ca.key aside, run `" +
                SuggestedCommand{"domain ca", {domain.name.value}}.text() +
                "`, append the old certificate to the new ca.crt, and try again"
        );
    return issue_role(authority, domain, role, validity(context, kCertificateDays));
}

Status check_days(const Invocation& invocation) {
    if (!invocation.has("days")) return {};
    if (invocation.number("days") >= 1 && invocation.number("days") <= kAuthorityDays * 3)
        return {};
    return fail(
        ErrorCode::kBadConfig, "--days must be from 1 to " + std::to_string(kAuthorityDays * 3)
    );
}

Result<std::optional<identity::Credential>> root_authority(const Invocation& invocation) {
    if (invocation.has("root-ca") != invocation.has("root-key"))
        return fail(ErrorCode::kBadConfig, "pass both --root-ca and --root-key, or neither");
    if (!invocation.has("root-ca")) return std::nullopt;
    SEALANE_TRY(
        auto root,
        identity::read_credential(invocation.text("root-ca"), invocation.text("root-key"))
    );
    if (root.certificate_pem.contains("PRIVATE KEY"))
        return fail(
            ErrorCode::kBadConfig, "--root-ca is copied for clients, so its file must hold no key"
        );
    return root;
}

// The folder may be read-only or on another machine, so a failure is only a warning.
void keep_keys_out_of_git(const Domain& domain) {
    std::error_code absent;
    if (!std::filesystem::is_directory(domain.secrets.value, absent)) return;
    // Java and browsers need a key and its certificate in one file, which people create beside the
    // key.
    for (const char* const pattern : {"*.key", "*.pem", "*.p12", "*.jks"}) {
        const Status ignored = keep_out_of_git(domain.secrets.value, pattern);
        if (ignored) continue;
        note("warning: " + ignored.error().detail());
        return;
    }
}

Status create_authority(
    const CommandContext& context, const Domain& domain, const identity::Validity& period
) {
    SEALANE_TRY(const auto root, root_authority(context.invocation));
    if (root) {
        SEALANE_TRY(const auto chain, identity::read_certificates(root->certificate_pem));
        const WallTime now = context.world.wall();
        const std::string expiry =
            identity::expiry_text(context.invocation.text("root-ca"), chain.front(), now);
        if (chain.front().not_after < now)
            return fail(ErrorCode::kBadConfig, expiry + "; name a valid root CA");
    }
    std::error_code why;
    std::filesystem::create_directories(domain.secrets.value, why);
    if (why) return fail(ErrorCode::kIo, domain.secrets.value + ": " + why.message());
    keep_keys_out_of_git(domain);
    SEALANE_CHECK(make_domain_authority(domain, period, root));
    note(
        "certificate authority of " + domain.name.value +
        " created; keep its key safe: " + authority_key(domain)
    );
    return {};
}

Result<ExitCode> ca(const CommandContext& context) {
    SEALANE_CHECK(check_days(context.invocation));
    SEALANE_TRY(const Topology topology, command_topology(context));
    SEALANE_TRY(
        const Domain* const domain, named_domain(topology, context.invocation.arguments.front())
    );
    SEALANE_CHECK(create_authority(context, *domain, validity(context, kAuthorityDays)));
    return ExitCode::kOk;
}

constexpr std::string_view kProviderCaAdvice =
    "If the CA belongs to a Kafka provider, name it at the cluster as tls: {ca: FILE} and not at "
    "the domain";

bool has_certificate(const RoleKeys& role) {
    const auto chain = certificates_of_file(role.files.certificate);
    return chain && std::ranges::all_of(role.names, [&chain](const std::string& name) {
               return is_loopback(name) || identity::names_host(chain->front(), name);
           });
}

// An existing CA is never replaced, so --root-ca would have no effect on it.
Status check_root_applies(const CommandContext& context, const Domain& domain) {
    SEALANE_TRY(const auto root, root_authority(context.invocation));
    if (!root) return {};
    const std::string file = client_identity(domain).ca;
    SEALANE_TRY(const std::string authority, identity::read_pem_file(file));
    if (identity::check_issuers(authority, root->certificate_pem, identity::CheckedUsage::kNone))
        return {};
    return fail(
        ErrorCode::kBadConfig,
        file + " exists, and that root did not issue it. If nothing is deployed yet, move " +
            domain.secrets.value +
            " away and rerun; otherwise rotate the CA, or leave out --root-ca"
    );
}

// What `domain init` cannot create, or could create only by replacing a file.
std::vector<std::string> domain_file_problems(
    const Domain& domain, const std::vector<RoleKeys>& roles
) {
    std::vector<std::string> problems;
    for (const RoleKeys& role : roles)
        if (has_certificate(role) && !std::filesystem::exists(role.files.key))
            problems.push_back(
                role.files.key + " is missing; restore it, or run: " +
                SuggestedCommand{"domain issue", {domain.name.value, role.files.common_name}}.text()
            );
    if (const Status chain = check_authority_chain(domain); !chain)
        problems.push_back(chain.error().detail());
    return problems;
}

// Returns whether the domain has all its certificates now.
Result<bool> complete_domain(
    const CommandContext& context, const Topology& topology, const Domain& domain
) {
    const std::string trusted = client_identity(domain).ca;
    const bool has_own_ca =
        std::ranges::any_of(topology.clusters, [&domain](const Cluster& cluster) {
            return cluster.domain == domain.name.value && cluster.kind == ClusterKind::kKafka &&
                   cluster.uses_domain_ca();
        });
    std::vector<RoleKeys> roles = roles_of(topology, domain);
    if (!std::filesystem::exists(trusted) && std::ranges::any_of(roles, has_certificate)) {
        note(
            domain.name.value + ": " + trusted +
            " is missing, and a new CA would not fit the existing certificates. Restore it, or if "
            "nothing is deployed yet, move " +
            domain.secrets.value + " away and rerun"
        );
        return false;
    }
    if (!has_own_ca && !std::filesystem::exists(trusted))
        SEALANE_CHECK(create_authority(
            context, domain, identity::Validity::days_from(context.world.wall(), kAuthorityDays)
        ));
    if (!has_own_ca) SEALANE_CHECK(check_root_applies(context, domain));
    const bool can_sign = std::filesystem::exists(authority_key(domain));
    for (const std::string& role : personal_roles(domain))
        if (can_sign) roles.push_back({role_identity(domain, role), {}});
    std::string names;
    for (const RoleKeys& role : roles) {
        if (has_certificate(role) || (!can_sign && role.files.common_name == "client")) continue;
        names += (names.empty() ? "" : ", ") + role.files.common_name;
        if (!can_sign) continue;
        SEALANE_TRY(
            const auto authority, identity::read_credential(trusted, authority_key(domain))
        );
        SEALANE_CHECK(issue_now(context, authority, domain, role));
    }
    const std::vector<std::string> problems = domain_file_problems(domain, roles);
    for (const std::string& problem : problems) note(domain.name.value + ": " + problem);
    if (names.empty()) {
        if (problems.empty()) note(domain.name.value + ": has all its certificates");
    } else if (can_sign) {
        note(domain.name.value + ": issued " + names);
        if (!domain.viewers.empty())
            note(
                domain.name.value +
                ": hand out a new viewer's certificate only after `sealane topology apply` has "
                "restricted it"
            );
    } else {
        note(
            domain.name.value +
            ": its CA's key is not here. Put ca.crt, and NAME.crt and NAME.key for " + names +
            ", into " + domain.secrets.value +
            (has_own_ca ? ". " + std::string(kProviderCaAdvice) : "")
        );
    }
    return problems.empty() && (can_sign || names.empty());
}

Result<ExitCode> init_domains(const CommandContext& context) {
    SEALANE_CHECK(check_days(context.invocation));
    SEALANE_TRY(const Topology topology, sound_topology(context, "no certificate was created"));
    ExitCode code = ExitCode::kOk;
    for (const Domain& domain : topology.domains) {
        keep_keys_out_of_git(domain);
        SEALANE_TRY(const bool is_complete, complete_domain(context, topology, domain));
        if (!is_complete) code = ExitCode::kUnhealthy;
        if (domain.renews_on_hosts && std::filesystem::exists(authority_chain_file(domain)))
            note(
                "warning: the hosts of " + domain.name.value +
                " get the key of an intermediate CA, so a stolen host can issue certificates for "
                "anything that trusts the root CA; create this domain's CA without --root-ca"
            );
    }
    std::vector<std::string> warnings = shared_authority_warnings(topology);
    std::ranges::move(
        expired_role_warnings(topology, context.world.wall()), std::back_inserter(warnings)
    );
    for (const std::string& warning : warnings) note(warning);
    return warnings.empty() ? code : ExitCode::kUnhealthy;
}

// Of a role that is no part of the topology: the console serves from this machine, others only ask.
std::vector<std::string> names_of(const std::string& role) {
    if (role != kConsoleRole) return {};
    return {this_host(), "localhost", "127.0.0.1"};
}

// Adds the domain's people, and the applications that have a certificate in its folder. Returns the
// other certificates there, which a renewal would change or should not prolong.
std::set<std::string> add_client_roles(const Domain& domain, std::vector<RoleKeys>& roles) {
    const auto is_listed = [&roles](const std::string& name) {
        return std::ranges::any_of(roles, [&name](const RoleKeys& role) {
            return role.files.common_name == name;
        });
    };
    for (const std::string& name : personal_roles(domain))
        if (!is_listed(name)) roles.push_back({role_identity(domain, name), {}});
    std::set<std::string> skipped;
    std::error_code absent;
    for (const auto& entry : std::filesystem::directory_iterator(domain.secrets.value, absent)) {
        std::filesystem::path file = entry.path();
        if (file.extension() != ".crt" || file.stem() == "ca" || is_listed(file.stem())) continue;
        const IdentityFiles files = role_identity(domain, file.stem());
        const auto chain = certificates_of_file(files.certificate);
        if (chain && chain->front().is_authority) continue;
        const bool has_left = std::filesystem::exists(file.replace_extension(kViewerMark)) ||
                              std::filesystem::exists(file.replace_extension(kAdminMark));
        if (chain && chain->front().principal() == files.principal &&
            chain->front().names.empty() && !has_left) {
            roles.push_back({files, {}});
        } else {
            skipped.insert(files.certificate);
        }
    }
    return skipped;
}

Result<ExitCode> issue(const CommandContext& context) {
    SEALANE_CHECK(check_days(context.invocation));
    SEALANE_TRY(const Topology topology, command_topology(context));
    const auto& words = context.invocation.arguments;
    SEALANE_TRY(const Domain* const domain, named_domain(topology, words.front()));
    const std::string key = authority_key(*domain);
    if (const std::string trusted = client_identity(*domain).ca;
        !std::filesystem::exists(key) && std::filesystem::exists(trusted))
        return fail(
            ErrorCode::kBadConfig,
            "no " + key + " here, so " + trusted +
                " cannot sign; run this command where the key is. " + std::string(kProviderCaAdvice)
        );
    if (!std::filesystem::exists(key))
        return fail(
            ErrorCode::kBadConfig,
            "no " + key + " here; create one with: " +
                SuggestedCommand{"domain ca", {domain->name.value}}.text()
        );
    SEALANE_TRY(const auto authority, identity::read_credential(client_identity(*domain).ca, key));
    keep_keys_out_of_git(*domain);
    std::vector<RoleKeys> roles = roles_of(topology, *domain);
    const std::vector<std::string> wanted(words.begin() + 1, words.end());
    if (wanted.empty())
        for (const std::string& file : add_client_roles(*domain, roles))
            note("skipped " + file + "; if it is still in use, name its role to replace it");
    for (const std::string& name : wanted) {
        if (name.empty() || name == "ca" || name.find_first_of("/.") != std::string::npos)
            return fail(ErrorCode::kBadConfig, "'" + name + "' is not a valid role name");
        if (std::ranges::none_of(roles, [&name](const RoleKeys& role) {
                return role.files.common_name == name;
            }))
            roles.push_back({role_identity(*domain, name), names_of(name)});
    }
    for (const RoleKeys& role : roles) {
        const std::string& name = role.files.common_name;
        if (!wanted.empty() && std::ranges::find(wanted, name) == wanted.end()) continue;
        SEALANE_CHECK(issue_now(context, authority, *domain, role));
        std::string names;
        for (const std::string& one : role.names) names += (names.empty() ? ", for " : ", ") + one;
        note("issued " + role.files.certificate + names);
        if (std::ranges::count(domain->revoked, role.files.principal) > 0)
            note(
                "warning: " + role.files.principal +
                " is revoked, so brokers refuse this certificate too. Issue one under another "
                "name, and give that name the ACLs and quotas"
            );
    }
    return ExitCode::kOk;
}

bool needs_certificates(const Topology& topology, const Domain& domain) {
    const auto serves = [&domain](const Cluster& cluster) {
        return cluster.domain == domain.name.value &&
               (cluster.has_tls_listener() || (cluster.uses_domain_ca() && !cluster.sasl));
    };
    const auto admits = [&](const Pair& pair) {
        return client_domain_of(topology, pair) == &domain;
    };
    return std::ranges::any_of(topology.clusters, serves) ||
           std::ranges::any_of(topology.pairs, admits);
}

// Returns "east" or "broker, links of east". Empty: the certificates of all its servers were found.
std::string unseen_certificates(
    const Topology& topology, const Domain& domain, const std::vector<CertificateEnd>& found
) {
    if (!needs_certificates(topology, domain)) return "";
    if (std::ranges::count(found, domain.name.value, &CertificateEnd::domain) == 0)
        return domain.name.value;
    std::string names;
    for (const RoleKeys& role : roles_of(topology, domain))
        if (!role.names.empty() && !std::filesystem::exists(role.files.certificate))
            names += (names.empty() ? "" : ", ") + role.files.common_name;
    return names.empty() ? "" : names + " of " + domain.name.value;
}

Result<ExitCode> expiry(const CommandContext& context) {
    SEALANE_TRY(const Topology topology, command_topology(context));
    const auto within = config::parse_duration(context.invocation.text("within"));
    if (!within) return fail(within.error().in("--within"));
    SEALANE_TRY(const auto all, certificate_ends(topology, context.world.wall()));
    Table table({"DOMAIN", "CERTIFICATE", "DAYS LEFT", "ENDS"});
    boost::json::array rows;
    bool is_unknown = false;
    for (const Domain& domain : topology.domains) {
        const std::string missing = unseen_certificates(topology, domain, all);
        if (missing.empty()) continue;
        note(
            "warning: no certificate was found for " + missing + "; run this command where " +
            domain.secrets.value + " is"
        );
        is_unknown = true;
    }
    bool soon = is_unknown;
    for (const CertificateEnd& one : all) {
        soon = soon || one.days * kDayMs < to_ms(*within);
        table.row({one.domain, one.file, std::to_string(one.days), one.at});
        rows.push_back(boost::json::object{
            {"domain", one.domain}, {"file", one.file}, {"days", one.days}, {"ends", one.at}
        });
    }
    if (context.invocation.json()) {
        print_json(boost::json::object{{"certificates", std::move(rows)}});
    } else {
        print(table.text());
    }
    return soon && context.invocation.enabled("exit-code") ? ExitCode::kUnhealthy : ExitCode::kOk;
}

// In the order of urgency.
enum class DueCertificates : std::uint8_t { kNone, kRenewed, kNeedOperator };

// kNeedOperator: a CA or a certificate of the domain's roles still expires before `due`.
Result<DueCertificates> renew_due_roles(
    const CommandContext& context, const Topology& topology, const Domain& domain, WallTime due
) {
    const auto is_due = [due](const std::string& file) {
        const auto chain = certificates_of_file(file);
        return chain && chain->front().not_after < due;
    };
    const std::string trusted = client_identity(domain).ca;
    bool has_renewed = false;
    bool needs_operator = is_due(trusted);
    if (needs_operator) note("warning: " + trusted + " is due; rotate the CA");
    for (const RoleKeys& role : roles_of(topology, domain)) {
        const std::string& file = role.files.certificate;
        if (!is_due(file)) continue;
        if (!std::filesystem::exists(authority_key(domain))) {
            note("warning: " + file + " is due, but its CA's key is not here");
            needs_operator = true;
            continue;
        }
        SEALANE_TRY(
            const auto authority, identity::read_credential(trusted, authority_key(domain))
        );
        SEALANE_CHECK(issue_now(context, authority, domain, role));
        note("renewed " + file);
        has_renewed = true;
    }
    // Renewing the copy here would hide that its holder's copy expires.
    std::vector<RoleKeys> holders = roles_of(topology, domain);
    const std::size_t deployed = holders.size();
    add_client_roles(domain, holders);
    for (const RoleKeys& role : std::span(holders).subspan(deployed)) {
        if (!is_due(role.files.certificate) ||
            std::ranges::count(domain.revoked, role.files.principal) > 0)
            continue;
        note(
            "warning: " + role.files.certificate + " is due; hand its holder a new one from: " +
            SuggestedCommand{"domain issue", {domain.name.value, role.files.common_name}}.text()
        );
        needs_operator = true;
    }
    if (needs_operator) return DueCertificates::kNeedOperator;
    return has_renewed ? DueCertificates::kRenewed : DueCertificates::kNone;
}

// The commands are printed even if nothing was due, because an earlier run cannot tell whether they
// were run. Returns a line for each cluster that has not shown that it trusts this machine's CA.
Result<std::vector<std::string>> hand_over_secrets(
    const CommandContext& context, const Topology& topology, const HostSurvey& survey
) {
    const Invocation& invocation = context.invocation;
    SEALANE_TRY(
        const RenderedSecrets files,
        render_secrets(topology, invocation.has("to") ? invocation.text("to") : "releases")
    );
    note("To give the pods their certificates, run these commands. No pod restarts.");
    std::vector<std::string> pending;
    for (const auto& [release, file] : files.releases) {
        const std::string command = "kubectl apply -f " + shell_word(file);
        if (topology.find_cluster(release) == nullptr || survey.copies.clusters.contains(release)) {
            print(command + "\n");
        } else {
            pending.push_back(
                release +
                " does not respond. If it was deployed with this file and these CAs, and its "
                "certificates have expired, run: " +
                command
            );
        }
    }
    if (!files.apply_job.empty())
        note("If you use the apply job, also run: kubectl apply -f " + shell_word(files.apply_job));
    return pending;
}

Task<Result<ExitCode>> renew_and_deliver(CommandContext context) {
    SEALANE_CO_CHECK(check_days(context.invocation));
    const auto within = config::parse_duration(context.invocation.text("within"));
    if (!within) co_return fail(within.error().in("--within"));
    SEALANE_CO_TRY(const Topology topology, sound_topology(context, "nothing was renewed"));
    ProgressSink unseen;
    SEALANE_CO_TRY(const auto survey, co_await survey_hosts(context.operation(), topology, unseen));
    const bool has_hosts = !survey.file.processes.empty();
    const bool has_pods = std::ranges::any_of(topology.datacenters, [](const Datacenter& one) {
        return one.kubernetes.has_value();
    });
    if (!has_hosts && !has_pods)
        co_return fail(
            ErrorCode::kBadConfig, "the topology has no hosts; use `sealane domain issue`"
        );
    SEALANE_CO_CHECK(check_renewable(survey));
    const WallTime due{context.world.wall().ms + to_ms(*within)};
    DueCertificates worst = DueCertificates::kNone;
    for (const Domain& domain : topology.domains) {
        SEALANE_CO_TRY(
            const DueCertificates found, renew_due_roles(context, topology, domain, due)
        );
        worst = std::max(worst, found);
    }
    if (worst == DueCertificates::kNone)
        note("found no certificate to renew within " + context.invocation.text("within"));
    Progress progress(context.invocation.enabled("quiet"));
    std::vector<std::string> pending;
    if (has_pods) {
        SEALANE_CO_TRY(pending, hand_over_secrets(context, topology, survey));
    }
    if (has_hosts) {
        SEALANE_CO_TRY(
            auto silent, co_await deliver_certificates(context.operation(), topology, progress)
        );
        std::ranges::move(silent, std::back_inserter(pending));
    }
    for (const std::string& line : pending) note("pending until a rerun: " + line);
    if (worst == DueCertificates::kNeedOperator) co_return ExitCode::kUnhealthy;
    co_return pending.empty() ? ExitCode::kOk : ExitCode::kUnreachable;
}

Task<ExitCode> renew_domains(CommandContext context) {
    const auto code = co_await renew_and_deliver(context);
    co_return code ? *code : refused(code.error());
}

CommandSpec renewal_command() {
    return {
        .words = "domain renew",
        .arguments = "[FILE]",
        .summary = "Renew the certificates that are due, and copy them to their hosts",
        .details =
            "Covers the brokers, mirrors, pair listeners, operator and client of every "
            "domain. It asks nothing\n"
            "and restarts nothing, so it can run from a timer. The file must have been "
            "applied. The exit code is\n"
            "4 if a host or cluster did not answer, and 10 if a CA or a certificate that it cannot "
            "renew is "
            "due.\n"
            "For Kubernetes, it writes the Secrets below --to (default: releases), and prints the "
            "kubectl\ncommands that install them.",
        .flags = {"topology", "within", "days", "to"},
        .arguments_max = 1,
        .body = renew_domains
    };
}

Result<ExitCode> renew_this_host(const CommandContext& context) {
    SEALANE_CHECK(check_days(context.invocation));
    const auto within = config::parse_duration(context.invocation.text("within"));
    if (!within) return fail(within.error().in("--within"));
    const auto& words = context.invocation.arguments;
    const WallTime now = context.world.wall();
    SEALANE_TRY(
        const LocalRenewal result,
        renew_local_certificates(
            words.empty() ? "/etc/sealane" : words.front(),
            {now, {now.ms + to_ms(*within)}, validity(context, kCertificateDays)}
        )
    );
    for (const std::string& file : result.renewed) note("renewed " + file);
    for (const std::string& problem : result.problems) note("warning: " + problem);
    if (!result.problems.empty()) return ExitCode::kUnhealthy;
    if (result.renewed.empty())
        note("found no certificate to renew within " + context.invocation.text("within"));
    return ExitCode::kOk;
}

ExitCode exit_code_of_isolation(const std::vector<IsolationAttempt>& attempts) {
    const IsolationVerdict verdict = isolation_verdict(attempts);
    if (verdict == IsolationVerdict::kIsolated) return ExitCode::kOk;
    if (verdict == IsolationVerdict::kNotIsolated) return ExitCode::kUnhealthy;
    const bool unreachable =
        std::ranges::count(attempts, IsolationResult::kUnreachable, &IsolationAttempt::result) > 0;
    return unreachable ? ExitCode::kUnreachable : ExitCode::kFailed;
}

Task<ExitCode> check_domains(CommandContext context) {
    const auto topology = command_topology(context);
    if (!topology) co_return refused(topology.error());
    const auto deadline = command_deadline(context);
    if (!deadline) {
        print_error(deadline.error());
        co_return ExitCode::kUsage;
    }
    const auto& words = context.invocation.arguments;
    const std::string only = words.empty() ? "" : words.front();
    if (!words.empty()) {
        if (const auto named = named_domain(*topology, only); !named)
            co_return refused(named.error());
    }
    auto targets = plan_isolation_check(*topology, only, context.world.wall());
    const TrialChains chains(targets);
    const auto attempts =
        co_await check_isolation(context.operation(), std::move(targets), *deadline);
    if (context.invocation.json()) {
        print_json(isolation_json(attempts));
    } else {
        print(isolation_text(attempts));
    }
    co_return context.interrupted() ? ExitCode::kInterrupted : exit_code_of_isolation(attempts);
}

using Body = Result<ExitCode> (*)(const CommandContext&);

CommandBody body_of(Body body) {
    return [body](CommandContext context) -> Task<ExitCode> {
        const Result<ExitCode> code = body(context);
        co_return code ? *code : refused(code.error());
    };
}

CommandSpec local_renewal_command() {
    return {
        .words = "domain renew-local",
        .arguments = "[FOLDER]",
        .summary = "Renew the certificates on this host that are due",
        .details =
            "For the hosts of a domain with `renewal: hosts`, where the package runs it daily. "
            "FOLDER is\n"
            "/etc/sealane by default. It creates new keys, and needs no topology file and no "
            "network. The exit\n"
            "code is 10 if the CA or a certificate that it cannot renew is due.",
        .flags = {"within", "days"},
        .arguments_max = 1,
        .body = body_of(renew_this_host)
    };
}

}  // namespace

std::vector<CommandSpec> domain_commands() {
    return {
        {.words = "domain init",
         .arguments = "[FILE]",
         .summary = "Create every CA and certificate that the topology lacks",
         .details =
             "Existing files stay, unless a certificate lacks a host name. `sealane domain "
             "issue` renews them.\n"
             "A .gitignore in each domain's folder keeps the private keys out of git.\n"
             "The exit code is 10 if certificates must come from a CA whose key is not on "
             "this machine,\nif a key or chain.pem is missing, or if two domains share a CA.",
         .flags = {"topology", "days", "root-ca", "root-key"},
         .arguments_max = 1,
         .body = body_of(init_domains)},
        {.words = "domain ca",
         .arguments = "DOMAIN",
         .summary = "Create the certificate authority (CA) of a security domain",
         .details = "Writes the CA to the folder that the topology names (pki/DOMAIN). It is valid "
                    "for ten years, or\n"
                    "for --days. Its key, ca.key, stays on this machine. An existing CA is never "
                    "replaced.\nWith --root-ca, it is an intermediate CA. The domain trusts only "
                    "that, and not the root.",
         .flags = {"topology", "days", "root-ca", "root-key"},
         .arguments_min = 1,
         .arguments_max = 1,
         .body = body_of(ca)},
        {.words = "domain issue",
         .arguments = "DOMAIN [ROLE ...]",
         .summary =
             "Issue or renew the certificates of a domain's processes, people and applications",
         .details =
             "Issues the certificates of all roles, or of the roles that are named. A new name "
             "creates another\n"
             "client certificate, and `console` creates the server certificate for `sealane "
             "console --login` on\n"
             "this machine. Brokers and mirrors use renewed files from their next connection on.",
         .flags = {"topology", "days"},
         .arguments_min = 1,
         .arguments_max = 20,
         .body = body_of(issue)},
        renewal_command(),
        local_renewal_command(),
        {.words = "domain expiry",
         .arguments = "",
         .summary = "List when certificates expire, the soonest first",
         .details = "With --exit-code, the exit code is 10 if a certificate expires within the "
                    "time of --within, or if\na domain's certificates are not on this machine.",
         .flags = {"topology", "within", "exit-code"},
         .body = body_of(expiry)},
        {.words = "domain check",
         .arguments = "[DOMAIN]",
         .summary = "Check that no domain's certificates are accepted in another domain",
         .details = "Presents the certificates of all domains, or of DOMAIN, at every listener and "
                    "link port that the\n"
                    "topology names in the other domains. Link certificates are also tried at "
                    "their own domain's\n"
                    "clusters. It reads no records and disturbs no link. The exit code is 0 if "
                    "everything was refused\n"
                    "except mirrors at their own links, and 10 if something was accepted. "
                    "Otherwise the check is\n"
                    "incomplete: 4 if an address was unreachable, and 1 if an attempt was not made "
                    "or had no clear answer.",
         .flags = {"topology"},
         .arguments_min = 0,
         .arguments_max = 1,
         .body = check_domains},
    };
}

}  // namespace sealane::topology
