#pragma once
// Records who changed what through this node.

#include "broker/api/registry.hpp"
#include "broker/api/security/line_budget.hpp"
#include "broker/audit/audit_writer.hpp"
#include "broker/audit/change_events.hpp"
#include "broker/audit/drill_verdicts.hpp"
#include "broker/audit/standalone_commits.hpp"

namespace sealane::broker {

class AuditLog {
 public:
    explicit AuditLog(Services& services);

    // Returns a detour that does what `inner` does, and records the changes among the requests.
    [[nodiscard]] ApiRegistry::Detour around(ApiRegistry::Detour inner);
    [[nodiscard]] runtime::Task<void> flush() { return writer_.flush(); }
    [[nodiscard]] auto condition() const { return writer_.condition(); }

 private:
    struct Watched {
        RequestContext context;
        BufferSlice body;
        EventReader reader = nullptr;
    };
    struct Repetition {
        std::string outcome;
        Instant last_seen;
    };
    [[nodiscard]] EventReader reader_for(const RequestContext& context) const;
    [[nodiscard]] bool is_mirror(const RequestContext& context) const;
    [[nodiscard]] runtime::Task<RawReply> watch(Watched request, runtime::Task<RawReply> handler);
    [[nodiscard]] runtime::Task<Result<BufferChain>> watch_later(
        Watched request, RawReply::Later response
    );
    // `response` is null if there is none. Returns whether it should wait for the log.
    bool record_exchange(const Watched& request, const BufferChain* response);
    [[nodiscard]] bool is_routine_commit(const RequestContext& context, const BufferSlice& body);
    void record_commit(const Watched& request, audit::Event event);
    [[nodiscard]] bool has_topic() const;
    void record_unclean_stop();
    [[nodiscard]] std::string off_file() const;
    [[nodiscard]] runtime::Task<void> record_that_log_is_off();
    [[nodiscard]] runtime::Task<void> record_that_log_was_off();
    void record(const RequestContext& context, audit::Event event);
    [[nodiscard]] bool is_repeated(const audit::Event& event);

    Services& services_;
    AuditWriter writer_;
    DrillVerdicts drills_;
    LineBudget refusals_;
    StandaloneCommits commits_;
    LineBudget commit_events_;
    std::map<std::string, Repetition> repetitions_;  // by resource and action
};

}  // namespace sealane::broker
