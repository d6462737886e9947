// sealane cluster read-set-aside: the records in a directory that a broker has set aside. It reads
// the files, so it also works while the cluster is down.

#include "common/base/text.hpp"
#include "common/config/scalar.hpp"
#include "common/kafka/records/control_record.hpp"
#include "common/runtime/damaged_file.hpp"
#include "topology/cli/cluster/cluster_command.hpp"
#include "topology/cli/output.hpp"
#include "topology/cluster/record_json.hpp"

#include <boost/json/serialize.hpp>

#include <algorithm>
#include <charconv>
#include <map>
#include <set>

namespace sealane::topology {
namespace {

using runtime::Task;
using BatchVisitor = std::function<Status(const kafka::RecordBatch&)>;

// From `<topic>-<partition>.<id>-<kind>`. The id has no dot.
std::optional<TopicPartition> set_aside_partition(std::string_view path) {
    while (path.ends_with('/')) path.remove_suffix(1);
    std::string_view name = path.substr(path.rfind('/') + 1);
    name = name.substr(0, name.rfind('.'));
    const std::size_t dash = name.rfind('-');
    if (dash == std::string_view::npos) return std::nullopt;
    std::int32_t number = -1;
    const auto read = std::from_chars(name.data() + dash + 1, name.data() + name.size(), number);
    if (read.ec != std::errc{} || read.ptr != name.data() + name.size()) return std::nullopt;
    return TopicPartition{std::string(name.substr(0, dash)), PartitionId(number)};
}

// Visits the intact batches of a file, and returns how many other bytes it has.
Task<Result<std::uint64_t>> visit_intact_batches(
    CommandContext context, std::string path, BatchVisitor visit
) {
    constexpr std::size_t kWindow = 4U << 20U;
    SEALANE_CO_TRY(
        const auto file, co_await runtime::open_damaged_file(context.world.files(), std::move(path))
    );
    SEALANE_CO_TRY(const std::uint64_t size, file->size());
    std::uint64_t damaged = size;
    BufferSlice window;
    for (std::uint64_t at = 0; at + kafka::batch_layout::kHeaderSize <= size;) {
        if (window.size() < kafka::batch_layout::kHeaderSize) {
            if (context.interrupted() || output_error()) co_return fail(Error::stopped());
            SEALANE_CO_TRY(window, co_await file->read_at(at, kWindow));
            if (window.size() < kafka::batch_layout::kHeaderSize) break;
        }
        const bool has_magic =
            window.data()[kafka::batch_layout::kMagic] == std::byte{kafka::kBatchMagic};
        const std::size_t length =
            has_magic ? kafka::announced_batch_size(window.view()).value_or(0) : 0;
        if (length > window.size() && length <= size - at) {
            SEALANE_CO_TRY(window, co_await file->read_at(at, length + kWindow));
        }
        std::size_t step = 1;
        if (const auto batch = kafka::RecordBatch::parse(window);
            batch && batch->view().check_crc()) {
            SEALANE_CO_CHECK(visit(*batch));
            step = batch->size();
            damaged -= step;
        }
        at += step;
        window = window.from(std::min(step, window.size()));
    }
    co_return damaged;
}

class SetAsidePrinter {
 public:
    explicit SetAsidePrinter(TopicPartition partition) : partition_(std::move(partition)) {}

    Status note_marker(const kafka::RecordBatch& batch) {
        if (batch->base_offset() != next_) gaps_.insert(next_);
        next_ = batch->next_offset();
        if (!batch->is_control() || batch->record_count() == 0) return {};
        SEALANE_TRY(const auto marker, kafka::transaction_marker_of(batch.view()));
        if (marker) commits_[{batch->producer_id(), batch->base_offset()}] = marker->commit;
        return {};
    }

    Status print_records(const kafka::RecordBatch& batch) {
        if (batch->is_control()) return {};
        SEALANE_TRY(auto records, kafka::read_records(batch));
        for (kafka::Record& record : records) {
            auto line = record_json(
                {partition_, batch->leader_epoch(), std::move(record), batch->producer_id()}
            );
            if (batch->is_transactional()) line["transaction"] = outcome_of(batch);
            print_json_text(boost::json::serialize(line) + "\n");
            ++printed_;
        }
        return {};
    }
    [[nodiscard]] std::uint64_t printed() const { return printed_; }

 private:
    [[nodiscard]] const char* outcome_of(const kafka::RecordBatch& batch) const {
        const auto marker = commits_.lower_bound({batch->producer_id(), batch->base_offset()});
        if (marker == commits_.end() || marker->first.first != batch->producer_id())
            return "unknown";
        // The transaction's own marker may have been among the missing offsets.
        const auto gap = gaps_.upper_bound(batch->base_offset());
        if (gap != gaps_.end() && *gap < marker->first.second) return "unknown";
        return marker->second ? "committed" : "aborted";
    }

    TopicPartition partition_;
    std::map<std::pair<ProducerId, Offset>, bool> commits_;
    std::set<Offset> gaps_;
    Offset next_{0};
    std::uint64_t printed_ = 0;
};

// The broker's file log-bounds has the local start as `log_start`, and the log's as `tier_start`.
Task<Status> check_nothing_is_only_in_tier(runtime::FileSystem& files, std::string directory) {
    constexpr std::uint64_t kLargestBounds = 64U << 10U;
    const auto bounds =
        co_await runtime::read_file(files, directory + "/log-bounds", kLargestBounds);
    if (!bounds || co_await files.open(directory + "/tier-downloaded", runtime::OpenMode::kRead))
        co_return Status{};
    const auto value_of = [text = bounds->text()](std::string_view key) -> std::int64_t {
        const std::size_t at = text.find(key);
        if (at == std::string_view::npos) return -1;
        const std::string_view rest = text.substr(at + key.size());
        return config::parse_int(rest.substr(0, rest.find('\n'))).value_or(-1);
    };
    const std::int64_t start = value_of("\ntier_start: ");
    const std::int64_t local_start = value_of("\nlog_start: ");
    if (start < 0 || start >= local_start) co_return Status{};
    co_return fail(
        ErrorCode::kNotFound,
        concat(
            "offsets ",
            start,
            " to ",
            local_start - 1,
            " are only in the tier, which keeps those of a deleted topic for seven days by "
            "default. "
            "Copy the directory to a disk with room for them, and run: sealane-broker "
            "--config=/etc/sealane/broker.yaml --download_tier=COPY"
        )
    );
}

Task<Result<ExitCode>> read_set_aside(CommandContext context) {
    const std::string& directory = context.invocation.arguments.front();
    const auto entries = co_await context.world.files().list(directory);
    if (!entries)
        co_return fail(
            entries.error().in("run this on the broker's host, as a user who can read its data")
        );
    std::vector<std::string> segments;
    for (const auto& entry : *entries) {
        if (entry.name.ends_with(".log")) segments.push_back(directory + "/" + entry.name);
    }
    std::ranges::sort(segments);
    const auto partition = set_aside_partition(directory);
    if (segments.empty() && !partition)
        co_return fail(
            ErrorCode::kBadConfig,
            directory + " is not a set-aside directory; `sealane status` names them"
        );
    SetAsidePrinter printer(partition.value_or(TopicPartition{"", PartitionId(-1)}));
    for (const std::string& segment : segments)
        SEALANE_CO_CHECK(co_await visit_intact_batches(
            context, segment, std::bind_front(&SetAsidePrinter::note_marker, &printer)
        ));
    begin_json_lines();
    ExitCode code = ExitCode::kOk;
    for (const std::string& segment : segments) {
        SEALANE_CO_TRY(
            const auto damaged,
            co_await visit_intact_batches(
                context, segment, std::bind_front(&SetAsidePrinter::print_records, &printer)
            )
        );
        if (damaged == 0) continue;
        print_error(
            {ErrorCode::kCorrupt, concat(damaged, " damaged bytes of ", segment, " were skipped")}
        );
        code = ExitCode::kFailed;
    }
    if (const Status whole =
            co_await check_nothing_is_only_in_tier(context.world.files(), directory);
        !whole) {
        print_error(whole.error());
        code = ExitCode::kFailed;
    }
    const auto is_journal_marker = [](const runtime::DirectoryEntry& entry) {
        return entry.name.starts_with("journal-");
    };
    if (std::ranges::any_of(*entries, is_journal_marker))
        note(
            "This log was not closed. After a power loss, its last records may be only in the "
            "journal; starting the broker copies them here, even without a quorum."
        );
    note(concat(printer.printed(), " record(s)"));
    co_return code;
}

}  // namespace

CommandSpec read_set_aside_command() {
    return {
        .words = "cluster read-set-aside",
        .arguments = "DIRECTORY",
        .summary = "Print the records that a broker has set aside",
        .details =
            "Run it on the broker's host, with a directory that `sealane status` names. "
            "Each record is\n"
            "one line of JSON, as in `topic consume --output=json`. A transactional record also "
            "says whether its\n"
            "transaction is committed, aborted or unknown. The exit code is 1 if damaged bytes "
            "were skipped,\nor if some records are only in the tier.",
        .flags = {},
        .arguments_min = 1,
        .arguments_max = 1,
        .body = [](CommandContext context) -> Task<ExitCode> {
            const auto code = co_await read_set_aside(std::move(context));
            co_return code ? *code : refused(code.error());
        },
    };
}

}  // namespace sealane::topology
