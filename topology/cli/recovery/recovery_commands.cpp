// sealane switchover, failover, rejoin, failback.

#include "common/base/text.hpp"
#include "topology/base/suggested_command.hpp"
#include "topology/cli/aliases.hpp"
#include "topology/cli/commands.hpp"
#include "topology/cli/link_choice.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/recovery/recovery_verbs.hpp"
#include "topology/recovery/abandon_target.hpp"

namespace sealane::topology {
namespace {

std::string noun_for(Subject::Kind kind) {
    if (kind == Subject::Kind::kPair) return "pair";
    return kind == Subject::Kind::kLink || kind == Subject::Kind::kBackup ? "link" : "site";
}

std::optional<Subject::Kind> kind_of_noun(const Invocation& invocation) {
    for (const auto kind : {Subject::Kind::kPair, Subject::Kind::kLink, Subject::Kind::kDatacenter})
        if (invocation.words.starts_with(noun_for(kind) + " ")) return kind;
    return std::nullopt;
}

template <RecoveryVerb kVerb>
runtime::Task<ExitCode> run_recovery(CommandContext context) {
    const auto topology = command_topology(context);
    if (!topology) co_return refused(topology.error());
    const auto subject = recovery_subject(context.invocation, *topology);
    if (!subject) co_return refused(subject.error());
    if (const Status fits = check_fits_subject(context.invocation, *subject); !fits) {
        print_error(fits.error());
        co_return ExitCode::kUsage;
    }
    if (kind_of_noun(context.invocation)) keep_all_nouns();
    switch (subject->kind) {
        case Subject::Kind::kPair:
            co_return co_await recover_pair(context, *topology, subject->name, kVerb);
        case Subject::Kind::kLink:
        case Subject::Kind::kBackup:
            co_return co_await recover_link(context, *topology, subject->name, kVerb);
        case Subject::Kind::kCluster:
        case Subject::Kind::kDatacenter:
            break;
    }
    co_return co_await recover_site(context, *topology, *subject, kVerb);
}

CommandSpec switchover_spec() {
    return {
        .words = "switchover",
        .arguments = "NAME [CLUSTER]",
        .summary = "Make the standby the primary without losing records",
        .details =
            "The primary refuses writes until the standby has every record, and then becomes\n"
            "the standby. Rerun the command to resume it. NAME is one of these:\n"
            "\n"
            "- A pair. In scripts, name the new primary as CLUSTER, or a rerun switches back.\n"
            "  Its far standby takes over only if CLUSTER names it.\n"
            "- A replica link, such as korea:tokyo. Its target becomes the primary. With Apache\n"
            "  Kafka on either side, --topic=GLOB moves only those topics, as a wave. Between\n"
            "  Sealane clusters, it prints the steps that give them links of their own.\n"
            "- A site, which is a datacenter or a cluster. Every primary moves out of it. If\n"
            "  one check fails, no switchover is started.\n"
            "\n"
            "--abort cancels the switchover of a pair or link until the standby accepts writes.\n"
            "With --force, it also cancels a failover that cannot finish.",
        .flags =
            {"topology",
             "yes",
             "abort",
             "down",
             "force",
             "other-side-is-off",
             "delete-stale-copies",
             "topic"},
        .arguments_min = 1,
        .arguments_max = 2,
        .body = run_recovery<RecoveryVerb::kSwitchover>,
    };
}

CommandSpec failover_spec() {
    return {
        .words = "failover",
        .arguments = "NAME [CLUSTER]",
        .summary = "Replace a lost primary with its standby; records may be lost",
        .details =
            "Shows what is lost, and asks for confirmation. Then the standby takes over, and\n"
            "the old primary is fenced. A primary that still responds is replaced only with\n"
            "--force. Rerun the command to resume it. NAME is one of these:\n"
            "\n"
            "- A pair. CLUSTER names the new primary, and is required with --force and for\n"
            "  the far standby.\n"
            "- A replica link, such as korea:tokyo. Its target becomes the primary. If that is\n"
            "  lost too before the rejoin, the reverse name tokyo:korea abandons it.\n"
            "- A lost site, which is a datacenter or a cluster. Every primary moves out of it.\n"
            "\n"
            "When the old primary is back, run `sealane rejoin` or `sealane failback` with the\n"
            "same NAME.",
        .flags = {"topology", "yes", "down", "force", "other-side-is-off", "was-waived"},
        .arguments_min = 1,
        .arguments_max = 2,
        .body = run_recovery<RecoveryVerb::kFailover>,
    };
}

CommandSpec rejoin_spec() {
    return {
        .words = "rejoin",
        .arguments = "NAME",
        .summary = "Make the old primary the standby after a failover",
        .details =
            "NAME is the pair, link or site that failed over. Records that only the old primary\n"
            "has are saved there in topics named salvage.*, and its logs are truncated to where\n"
            "the new primary took over. Apache Kafka cannot truncate, and keeps those records.\n"
            "A rejoin also repairs a pair's standby whose logs differ from the primary's.",
        .flags = {"topology", "yes", "topic"},
        .arguments_min = 1,
        .arguments_max = 1,
        .body = run_recovery<RecoveryVerb::kRejoin>,
    };
}

CommandSpec failback_spec() {
    return {
        .words = "failback",
        .arguments = "NAME",
        .summary = "Rejoin the original primary, and switch over to it",
        .details =
            "NAME is the pair, link or site that failed over or switched over. The original\n"
            "primary is the pair's first cluster, or the link's source. After its rejoin, it\n"
            "has until --timeout to catch up. Rerun the command to resume it.",
        .flags = {"topology", "yes", "abort", "delete-stale-copies"},
        .arguments_min = 1,
        .arguments_max = 1,
        .body = run_recovery<RecoveryVerb::kFailback>,
    };
}

}  // namespace

Result<Subject> recovery_subject(const Invocation& invocation, const Topology& topology) {
    const std::string& name = invocation.arguments.front();
    if (const auto kind = kind_of_noun(invocation)) return Subject{*kind, name};
    const std::string link = spelled_out_link(name);
    if (reversed_link(topology, link) != nullptr) return Subject{Subject::Kind::kLink, link};
    auto subject = find_subject(topology, name);
    if (subject) return subject;
    std::string text = subject.error().detail();
    for (const Subject& one : subjects_named(topology, name)) {
        // The noun `site` stands only for a datacenter.
        if (one.kind == Subject::Kind::kCluster || one.kind == Subject::Kind::kBackup) continue;
        Invocation with_noun = invocation;
        with_noun.words = concat(noun_for(one.kind), " ", invocation.words);
        text += concat("\nFor the ", name_of(one.kind), ", run: ", with_noun.command_line());
    }
    return fail(ErrorCode::kBadConfig, std::move(text));
}

Status check_fits_subject(const Invocation& invocation, const Subject& subject) {
    if (kind_of_noun(invocation)) return {};  // the parser has checked it
    const std::string& verb = invocation.words;
    const CommandSpec& form = *command_called(concat(noun_for(subject.kind), " ", verb));
    std::string extra = invocation.arguments.size() > form.arguments_max ? "CLUSTER" : "";
    for (const auto& [flag, values] : invocation.flags)
        if (!form.takes(flag)) extra = "--" + flag;
    if (extra.empty()) return {};
    return fail(
        ErrorCode::kBadConfig,
        concat(
            subject.name,
            " is a ",
            name_of(subject.kind),
            ", whose ",
            verb,
            " takes no ",
            extra,
            "; see: sealane help ",
            verb
        )
    );
}

std::vector<CommandSpec> recovery_commands() {
    return {switchover_spec(), failover_spec(), rejoin_spec(), failback_spec()};
}

}  // namespace sealane::topology
