// sealane user list, describe, create, set, delete: who logs in with a password.

#include "common/base/base64.hpp"
#include "common/base/text.hpp"
#include "common/client/scram_users.hpp"
#include "common/identity/scram_dump.hpp"
#include "common/identity/secret_file.hpp"
#include "topology/cli/cluster_session.hpp"
#include "topology/cli/commands.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/pair_session.hpp"
#include "topology/cli/security/access_listings.hpp"
#include "topology/model/password_file.hpp"

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include <algorithm>
#include <fstream>

namespace sealane::topology {
namespace {

using runtime::Task;

std::string mechanisms_of(const client::ScramUser& user) {
    std::string text;
    for (const identity::ScramMechanism one : user.mechanisms) {
        const bool short_one = one == identity::ScramMechanism::kSha256;
        text +=
            (text.empty() ? "" : ", ") + std::string(short_one ? "SCRAM-SHA-256" : "SCRAM-SHA-512");
    }
    return text;
}

Task<Result<ExitCode>> list_users(ClusterSession& session) {
    SEALANE_CO_TRY(
        const auto users, co_await client::list_scram_users(session.cluster, session.deadline)
    );
    Table table({"USER", "MECHANISMS"});
    boost::json::array rows;
    for (const client::ScramUser& user : users) {
        table.row({user.name, mechanisms_of(user)});
        rows.push_back(boost::json::object{{"user", user.name}, {"mechanisms", mechanisms_of(user)}}
        );
    }
    if (session.context.invocation.json()) {
        print_json(boost::json::object{{"cluster", session.name}, {"users", std::move(rows)}});
    } else {
        print(table.text());
    }
    co_return ExitCode::kOk;
}

// It also describes a user without a password, who may log in with a certificate or a token.
Task<Result<ExitCode>> describe_user(ClusterSession& session) {
    constexpr std::string_view kType = "User:";
    std::string name = session.context.invocation.arguments.front();
    if (name.starts_with(kType)) name.erase(0, kType.size());
    SEALANE_CO_TRY(
        const auto users, co_await client::list_scram_users(session.cluster, session.deadline)
    );
    const auto user = std::ranges::find(users, name, &client::ScramUser::name);
    const std::string mechanisms = user == users.end() ? "" : mechanisms_of(*user);
    auto entries =
        co_await client::read_acls(session.cluster, identity::ResourceType::kAny, session.deadline);
    const bool has_authorizer = entries || entries.error().code() != ErrorCode::kSecurityDisabled;
    if (!has_authorizer) entries.emplace();
    SEALANE_CO_CHECK(entries);
    std::erase_if(*entries, [principal = concat(kType, name)](const identity::AclEntry& entry) {
        return !applies_to_principal(entry, principal);
    });
    SEALANE_CO_TRY(
        const auto all_quotas, co_await client::list_quotas(session.cluster, session.deadline)
    );
    const bool checks_acls = !warn_if_pair_ignores_acls(session) && has_authorizer;
    AccessListing acls = acl_listing(*entries);
    AccessListing quotas = quota_listing(all_quotas, {{"user", name}});
    if (session.context.invocation.json()) {
        print_json(boost::json::object{
            {"cluster", session.name},
            {"user", name},
            {"mechanisms", mechanisms},
            {"acls_enabled", checks_acls},
            {"acls", std::move(acls.rows)},
            {"quotas", std::move(quotas.rows)}
        });
        co_return ExitCode::kOk;
    }
    const std::string without_acls = checks_acls ? "no ACLs\n" : "the cluster checks no ACLs\n";
    print(concat(
        "user ",
        name,
        " in ",
        session.name,
        mechanisms.empty() ? " has no password" : " has a password for " + mechanisms,
        "\n\n",
        acls.table.empty() ? without_acls : acls.table.text(),
        "\n",
        quotas.table.empty() ? "no quotas\n" : quotas.table.text()
    ));
    co_return ExitCode::kOk;
}

// 244 random bits, in letters that need no quotes.
std::string unguessable_password(runtime::World& world) {
    std::string bytes;
    for (const Uuid& part : {world.random_uuid(), world.random_uuid()})
        bytes.append(part.bytes.begin(), part.bytes.end());
    return base64_url(bytes);
}

Task<Result<bool>> has_user(ClusterSession& session, Instant deadline) {
    const std::string& name = session.context.invocation.arguments.front();
    SEALANE_CO_TRY(const auto users, co_await client::list_scram_users(session.cluster, deadline));
    co_return std::ranges::count(users, name, &client::ScramUser::name) > 0;
}

// `existed` is empty if the caller has not looked the user up.
Task<Result<ExitCode>> store_password(ClusterSession& session, std::optional<bool> existed) {
    const Invocation& invocation = session.context.invocation;
    const std::string& user = invocation.arguments.front();
    const bool given = invocation.has("password-file") || invocation.has("password");
    std::string password = invocation.text("password");
    if (invocation.has("password")) {
        if (password.empty() || invocation.has("password-file"))
            co_return fail(
                ErrorCode::kBadConfig, "give one password, by --password or by --password-file"
            );
        note("warning: other users of this machine can see --password; prefer --password-file");
    } else if (given) {
        SEALANE_CO_TRY(password, read_password_file(invocation.text("password-file")));
        const std::string warning = identity::invisible_characters_warning(
            invocation.text("password-file"), password, identity::SecretBlanks::kKept
        );
        if (!warning.empty()) note("warning: " + warning);
    } else {
        password = unguessable_password(session.context.world);
    }
    // The lookup serves only the message, so it may fail, and leaves most of the time to the
    // change.
    const Instant now = session.context.world.now();
    if (!existed)
        existed = (co_await has_user(session, now + (session.deadline - now) / 10)).value_or(true);
    const char* const outcome =
        *existed ? "has a new password" : "is created, and has a new password";
    SEALANE_CO_CHECK(
        co_await client::set_scram_password(session.cluster, user, password, session.deadline)
    );
    note(concat("user ", user, " in ", session.name, " ", outcome, given ? "" : ":"));
    if (invocation.json()) {
        const auto generated = given ? boost::json::value() : boost::json::value(password);
        print_json(
            boost::json::object{{"cluster", session.name}, {"user", user}, {"password", generated}}
        );
    } else if (!given) {
        print(password + "\n");
    }
    co_return ExitCode::kOk;
}

Task<Result<ExitCode>> set(ClusterSession& session) {
    return store_password(session, std::nullopt);
}

Task<Result<ExitCode>> create_user(ClusterSession& session) {
    const std::string& name = session.context.invocation.arguments.front();
    SEALANE_CO_TRY(const bool exists, co_await has_user(session, session.deadline));
    if (exists)
        co_return fail(
            ErrorCode::kDuplicateResource,
            "user " + name +
                " exists; to give it a new password: " + session.line_of({"user set", {name}})
        );
    co_return co_await store_password(session, exists);
}

Task<Result<ExitCode>> import_kafka_users(ClusterSession& session) {
    const std::string& file = session.context.invocation.arguments.front();
    std::ifstream dump(file);
    if (!dump) co_return fail(ErrorCode::kBadConfig, "cannot read " + file);
    auto credentials = identity::read_scram_dump(dump);
    if (!credentials) co_return fail(credentials.error().in(file));
    if (credentials->empty())
        co_return fail(
            ErrorCode::kBadConfig,
            file +
                " has no SCRAM credential; dump Kafka's newest metadata snapshot and the log after "
                "it"
        );
    SEALANE_CO_TRY(
        const auto users, co_await client::list_scram_users(session.cluster, session.deadline)
    );
    for (const client::ScramUser& user : users)
        if (std::erase_if(*credentials, [&user](const auto& one) {
                return one.first.first == user.name;
            }) > 0)
            note("user " + user.name + " exists in " + session.name + ", and keeps its password");
    std::set<std::string> names;
    for (const auto& [key, credential] : *credentials) names.insert(key.first);
    if (!names.empty())
        SEALANE_CO_CHECK(co_await client::import_scram_credentials(
            session.cluster, *credentials, session.deadline
        ));
    if (session.context.invocation.json()) {
        print_json(boost::json::object{{"cluster", session.name}, {"imported", names.size()}});
    } else {
        print(concat(names.size(), " users imported into ", session.name, "\n"));
    }
    co_return ExitCode::kOk;
}

Task<Result<ExitCode>> remove_user(ClusterSession& session) {
    const std::string& name = session.context.invocation.arguments.front();
    SEALANE_CO_TRY(
        const auto users, co_await client::list_scram_users(session.cluster, session.deadline)
    );
    const auto found = std::ranges::find(users, name, &client::ScramUser::name);
    if (found == users.end())
        co_return fail(ErrorCode::kResourceNotFound, "there is no user " + name);
    SEALANE_CO_CHECK(co_await client::remove_scram_user(session.cluster, *found, session.deadline));
    note(
        "user " + name + " deleted in " + session.name +
        "; its ACLs and quotas are kept, see: " + session.line_of({"user describe", {name}})
    );
    co_return ExitCode::kOk;
}

}  // namespace

std::vector<CommandSpec> user_commands() {
    return {
        {.words = "user list",
         .arguments = "",
         .summary = "List SCRAM users",
         .details = "",
         .flags = with_access({"pair"}),
         .body = [](CommandContext context) { return with_cluster_or_pair(context, list_users); }},
        {.words = "user describe",
         .arguments = "USER",
         .summary = "Show a user's SCRAM mechanisms, ACLs and quotas",
         .details = "",
         .flags = with_access({"pair"}),
         .arguments_min = 1,
         .arguments_max = 1,
         .body = [](CommandContext context) { return with_cluster_or_pair(context, describe_user); }
        },
        {.words = "user create",
         .arguments = "USER",
         .summary = "Create a SCRAM user that does not exist yet",
         .details = "It works as `sealane user set` does, but never changes the password of an "
                    "existing user.",
         .flags = with_access({"password-file", "password", "pair"}),
         .arguments_min = 1,
         .arguments_max = 1,
         .body = [](CommandContext context) { return with_cluster_or_pair(context, create_user); }},
        {.words = "user set",
         .arguments = "USER",
         .summary = "Create a SCRAM user, or change its password",
         .details = "Without --password-file, the command generates a password and prints it once. "
                    "Grant permissions\n"
                    "with `sealane acl add`.",
         .flags = with_access({"password-file", "password", "pair"}),
         .arguments_min = 1,
         .arguments_max = 1,
         .body = [](CommandContext context) { return with_cluster_or_pair(context, set); }},
        {.words = "user import",
         .arguments = "FILE",
         .summary = "Import SCRAM users from Apache Kafka, with their passwords",
         .details = "FILE is the output of kafka-dump-log.sh --cluster-metadata-decoder for "
                    "Kafka's newest metadata\n"
                    "snapshot and the log after it. Users that exist are left as they are.",
         .flags = with_access({}),
         .arguments_min = 1,
         .arguments_max = 1,
         .body = [](CommandContext context
                 ) { return with_cluster_or_pair(context, import_kafka_users); }},
        {.words = "user delete",
         .arguments = "USER",
         .summary = "Delete a SCRAM user",
         .details = "",
         .flags = with_access({"pair"}),
         .arguments_min = 1,
         .arguments_max = 1,
         .body = [](CommandContext context) { return with_cluster_or_pair(context, remove_user); }},
    };
}

}  // namespace sealane::topology
