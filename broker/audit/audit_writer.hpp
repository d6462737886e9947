#pragma once
// Produces this node's audit events to the audit topic, in order and at least once. Events that
// the topic does not accept promptly are saved in a file, so that they survive a restart.

#include "broker/api/services.hpp"
#include "common/audit/audit_event.hpp"

#include <deque>

namespace sealane::broker {

[[nodiscard]] audit::Event audit_gap(std::string details);

class AuditWriter final : public runtime::MetricSource {
 public:
    explicit AuditWriter(Services& services);

    // Queues the events that the previous process had saved. Nothing is saved before that.
    [[nodiscard]] runtime::Task<void> restore();
    // Never waits. An event that does not fit into the queue is counted as dropped.
    void add(audit::Event event);
    // The log later says how many events are missing.
    void drop();
    // Returns when all events so far are in the topic or in the file, or after 1 s.
    [[nodiscard]] runtime::Task<void> flush();
    // Says why events are not in the topic. Empty if none is overdue.
    [[nodiscard]] std::optional<kafka::DescribeLogDirsResponse::Condition> condition() const;
    void collect(runtime::MetricSink& sink) const override;

 private:
    void enqueue(std::string event);
    [[nodiscard]] std::uint64_t total_queued() const { return stored_ + queue_.size(); }
    [[nodiscard]] bool is_delayed() const;
    [[nodiscard]] std::string pending_file() const;
    [[nodiscard]] runtime::Task<void> maintain_file();
    [[nodiscard]] runtime::Task<void> save_queue();
    [[nodiscard]] runtime::Task<void> write_all();
    [[nodiscard]] runtime::Task<Status> write_batch();
    [[nodiscard]] runtime::Task<Status> produce(BufferSlice batch);

    Services& services_;
    runtime::Log log_;
    runtime::Event progressed_;
    std::deque<std::string> queue_;
    std::size_t queued_bytes_ = 0;
    std::uint64_t stored_ = 0;
    std::uint64_t dropped_ = 0;
    std::uint64_t reported_drops_ = 0;
    bool is_writing_ = false;
    Status last_write_;
    Instant waiting_since_;    // for the next successful write
    std::uint64_t saved_ = 0;  // total_queued() when the file was written
    Status last_save_;
    bool has_file_ = false;
    bool is_maintaining_file_ = true;  // at first by restore()
};

}  // namespace sealane::broker
