// sealane acl list, add, remove: who may do what.

#include "common/base/printable.hpp"
#include "common/client/access_rights.hpp"
#include "common/identity/acl_principal.hpp"
#include "topology/cli/cluster_session.hpp"
#include "topology/cli/commands.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/pair_session.hpp"
#include "topology/cli/question.hpp"
#include "topology/cli/security/access_listings.hpp"

#include <boost/json/object.hpp>

#include <algorithm>
#include <array>
#include <ranges>

namespace sealane::topology {
namespace {

using identity::AclEntry;
using identity::AclPermission;
using identity::PatternType;
using identity::ResourceType;
using runtime::Task;

struct Resource {
    ResourceType type;
    std::string name;
};

std::vector<Resource> resources_of(const Invocation& invocation) {
    std::vector<Resource> all;
    for (const std::string& name : invocation.list("topic"))
        all.push_back({ResourceType::kTopic, name});
    for (const std::string& name : invocation.list("group"))
        all.push_back({ResourceType::kGroup, name});
    for (const std::string& name : invocation.list("transactional-id"))
        all.push_back({ResourceType::kTransactionalId, name});
    if (invocation.enabled("cluster-wide"))
        all.push_back({ResourceType::kCluster, std::string(identity::kClusterName)});
    return all;
}

// Names of certificates have commas: User:CN=mirror,O=seoul is one. A name without a type is a
// user.
std::vector<std::string> principals_of(const Invocation& invocation, const std::string& flag) {
    std::vector<std::string> all;
    if (!invocation.has(flag)) return all;
    for (const std::string& value : invocation.flags.at(flag)) {
        bool may_continue = false;
        for (const auto range : std::views::split(value, ',')) {
            const std::string part(range.begin(), range.end());
            if (part.empty()) continue;
            if (may_continue && !part.contains(':')) {
                all.back() += "," + part;
            } else {
                all.push_back(part.contains(':') ? part : "User:" + part);
                may_continue = part.contains(':') || part.contains('=');
            }
        }
    }
    return all;
}

// One entry for each principal, operation and resource that was named.
Result<std::vector<AclEntry>> entries_of(const Invocation& invocation) {
    std::vector<std::pair<std::string, AclPermission>> principals;
    for (const std::string& name : principals_of(invocation, "allow-principal"))
        principals.emplace_back(name, AclPermission::kAllow);
    for (const std::string& name : principals_of(invocation, "deny-principal"))
        principals.emplace_back(name, AclPermission::kDeny);
    const std::vector<Resource> resources = resources_of(invocation);
    const std::vector<std::string> operations = invocation.list("operation");
    if (principals.empty() || resources.empty() || operations.empty())
        return fail(
            ErrorCode::kBadConfig,
            "an ACL needs a principal, an operation and a resource, as in: "
            "--allow-principal=User:reports --operation=read --topic=orders"
        );
    const bool prefixed = invocation.enabled("prefixed");
    const std::string host = invocation.has("host") ? invocation.text("host") : "*";
    std::vector<AclEntry> entries;
    for (const auto& [principal, permission] : principals) {
        for (const std::string& name : operations) {
            const auto operation = identity::acl_operation_named(name);
            if (!operation)
                return fail(ErrorCode::kBadConfig, "--operation " + operation.error().detail());
            for (const Resource& resource : resources) {
                const bool whole = resource.type == ResourceType::kCluster || !prefixed;
                entries.push_back({
                    .resource_type = resource.type,
                    .resource_name = resource.name,
                    .pattern_type = whole ? PatternType::kLiteral : PatternType::kPrefixed,
                    .principal = principal,
                    .host = host,
                    .operation = *operation,
                    .permission = permission,
                });
                SEALANE_CHECK(identity::check(entries.back()));
            }
        }
    }
    return entries;
}

bool applies_to(const AclEntry& entry, const Resource& resource) {
    if (entry.resource_type != resource.type) return false;
    if (entry.pattern_type == PatternType::kPrefixed)
        return resource.name.starts_with(entry.resource_name);
    return entry.resource_name == "*" || entry.resource_name == resource.name;
}

bool is_listed(const AclEntry& entry, const Invocation& invocation) {
    const std::vector<std::string> principals = principals_of(invocation, "principal");
    const auto is_covered = [&entry](const std::string& one) {
        return applies_to_principal(entry, one);
    };
    if (!principals.empty() && std::ranges::none_of(principals, is_covered)) return false;
    const std::vector<Resource> resources = resources_of(invocation);
    return resources.empty() || std::ranges::any_of(resources, [&entry](const Resource& one) {
               return applies_to(entry, one);
           });
}

Task<Result<ExitCode>> list_rules(ClusterSession& session) {
    SEALANE_CO_TRY(
        auto entries,
        co_await client::read_acls(session.cluster, ResourceType::kAny, session.deadline)
    );
    std::erase_if(entries, [&session](const AclEntry& entry) {
        return !is_listed(entry, session.context.invocation);
    });
    if (!entries.empty()) warn_if_pair_ignores_acls(session);
    auto [table, rows] = acl_listing(entries);
    if (session.context.invocation.json()) {
        print_json(boost::json::object{{"cluster", session.name}, {"acls", std::move(rows)}});
    } else {
        print(table.text());
    }
    co_return ExitCode::kOk;
}

// The topology file takes `orders.*` for a prefix, but in an ACL only the whole name `*` is a
// wildcard. No topic has `*` or `?` in its name, whereas a group or a transactional ID may.
Status check_no_glob(const Resource& resource, const Invocation& invocation) {
    const bool means_all = resource.name == "*" && !invocation.enabled("prefixed");
    if (means_all || resource.name.find_first_of("*?") == std::string::npos) return {};
    const std::string text = "in an ACL, " + printable(resource.name) +
                             " has no wildcards. Give a prefix without them and --prefixed, or "
                             "'*' without --prefixed for all names";
    if (resource.type == ResourceType::kTopic) return fail(ErrorCode::kBadConfig, text);
    note("warning: " + text);
    return {};
}

Task<Result<ExitCode>> add_rules(ClusterSession& session) {
    SEALANE_CO_TRY(const auto entries, entries_of(session.context.invocation));
    SEALANE_CO_CHECK(identity::check_acl_host(entries.front().host));
    for (const auto& entry : entries)
        SEALANE_CO_CHECK(identity::check_acl_principal(entry.principal));
    for (const Resource& resource : resources_of(session.context.invocation))
        SEALANE_CO_CHECK(check_no_glob(resource, session.context.invocation));
    SEALANE_CO_CHECK(co_await client::add_acls(session.cluster, entries, session.deadline));
    note(
        count_text(static_cast<std::int64_t>(entries.size())) + " ACL(s) stored in " + session.name
    );
    warn_if_pair_ignores_acls(session);
    co_return ExitCode::kOk;
}

Error no_such_acl(const ClusterSession& session) {
    return {ErrorCode::kResourceNotFound, "no such ACL; see: sealane acl list " + session.access};
}

// The flags that describe single ACLs.
constexpr auto kEntryFlags = std::to_array<const char*>(
    {"allow-principal",
     "deny-principal",
     "operation",
     "topic",
     "group",
     "transactional-id",
     "cluster-wide",
     "prefixed",
     "host"}
);

// Removes the ACLs that name these principals. Those for User:* stay, unless it is one of them.
Task<Result<ExitCode>> remove_rules_of_principals(ClusterSession& session) {
    const Invocation& invocation = session.context.invocation;
    for (const char* const flag : kEntryFlags)
        if (invocation.has(flag))
            co_return fail(
                ErrorCode::kBadConfig,
                "--principal removes all ACLs of a principal, so it takes no " +
                    (flag == std::string_view("prefixed") ? "pattern type"
                                                          : "--" + std::string(flag))
            );
    const std::vector<std::string> principals = principals_of(invocation, "principal");
    SEALANE_CO_TRY(
        const auto known,
        co_await client::read_acls(session.cluster, ResourceType::kAny, session.deadline)
    );
    std::vector<AclEntry> entries;
    std::ranges::copy_if(known, std::back_inserter(entries), [&principals](const AclEntry& one) {
        return std::ranges::count(principals, one.principal) > 0;
    });
    if (entries.empty()) co_return fail(no_such_acl(session));
    const std::string count = count_text(std::ssize(entries));
    const auto denials = std::ranges::count(entries, AclPermission::kDeny, &AclEntry::permission);
    std::string question = "This removes " + count + " ACL(s) in " + session.name + ".";
    if (denials > 0) question += " Of these, " + count_text(denials) + " deny an operation.";
    if (const auto declined = co_await confirm(session.context, std::move(question)))
        co_return *declined;
    SEALANE_CO_TRY(const Instant deadline, command_deadline(session.context));
    SEALANE_CO_CHECK(co_await client::remove_acls(session.cluster, entries, deadline));
    note(count + " ACL(s) removed in " + session.name);
    co_return ExitCode::kOk;
}

Task<Result<ExitCode>> remove_rules(ClusterSession& session) {
    if (session.context.invocation.has("principal"))
        co_return co_await remove_rules_of_principals(session);
    SEALANE_CO_TRY(const auto entries, entries_of(session.context.invocation));
    SEALANE_CO_TRY(
        const auto known,
        co_await client::read_acls(session.cluster, ResourceType::kAny, session.deadline)
    );
    const auto there = std::ranges::count_if(entries, [&known](const AclEntry& entry) {
        return known.contains(entry);
    });
    if (there == 0) co_return fail(no_such_acl(session));
    SEALANE_CO_CHECK(co_await client::remove_acls(session.cluster, entries, session.deadline));
    note(count_text(there) + " ACL(s) removed in " + session.name);
    co_return ExitCode::kOk;
}

CommandSpec change_command(const std::string& words, std::string summary, ClusterBody body) {
    std::vector<std::string> flags(kEntryFlags.begin(), kEntryFlags.end());
    flags.emplace_back("pair");
    return {
        .words = words,
        .arguments = "",
        .summary = std::move(summary),
        .details = "sealane " + words +
                   " --allow-principal=User:reports --operation=read,describe "
                   "--topic=orders\n"
                   "Each combination of principal, operation and resource becomes one ACL. With "
                   "--prefixed a name\n"
                   "matches every resource that begins with it. The name * matches every resource.",
        .flags = with_access(std::move(flags)),
        .body = [body = std::move(body)](CommandContext context
                ) { return with_cluster_or_pair(context, body); }
    };
}

CommandSpec remove_command() {
    CommandSpec command =
        change_command("acl remove", "Remove ACLs, using the flags that added them", remove_rules);
    command.details += "\nWith --principal instead, all ACLs that name that principal are removed.";
    command.flags.insert(command.flags.end(), {"principal", "yes"});
    return command;
}

}  // namespace

std::vector<CommandSpec> acl_commands() {
    return {
        {.words = "acl list",
         .arguments = "",
         .summary = "List ACLs",
         .details = "sealane acl list --principal=User:reports\n"
                    "The filters also show the wildcard and prefixed ACLs that apply.",
         .flags =
             with_access({"principal", "topic", "group", "transactional-id", "cluster-wide", "pair"}
             ),
         .body = [](CommandContext context) { return with_cluster_or_pair(context, list_rules); }},
        change_command("acl add", "Add ACLs that allow or deny operations", add_rules),
        remove_command(),
    };
}

}  // namespace sealane::topology
