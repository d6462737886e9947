#include "topology/cli/topics/record_printer.hpp"

#include "common/base/text.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/topics/registry_choice.hpp"
#include "topology/cluster/record_json.hpp"

#include <boost/json/serialize.hpp>

namespace sealane::topology {
namespace {

constexpr std::int64_t kMostDecodingWarnings = 10;

Result<config::SchemaFraming> parts_to_decode(const Invocation& invocation) {
    const std::vector<std::string> named = invocation.list("decode");
    config::SchemaFraming parts{named.empty(), named.empty()};
    for (const std::string& part : named) {
        if (part != "key" && part != "value")
            return fail(
                ErrorCode::kBadConfig, "--decode is key, value or key,value, not '" + part + "'"
            );
        (part == "key" ? parts.keys : parts.values) = true;
    }
    return parts;
}

}  // namespace

Result<RecordPrinter> RecordPrinter::create(const ClusterSession& session) {
    const Invocation& invocation = session.context.invocation;
    RecordPrinter printer;
    printer.json_ = invocation.json();
    printer.separator_ = invocation.text("key-separator");
    if (invocation.enabled("tombstone")) printer.null_text_ = "NULL";
    if (invocation.number("count") < 0)
        return fail(ErrorCode::kBadConfig, "--count must not be negative");
    if (invocation.number("count") > 0)
        printer.left_ = static_cast<std::size_t>(invocation.number("count"));
    if (invocation.has("template")) {
        SEALANE_TRY(printer.template_, RecordTemplate::parse(invocation.text("template")));
    }
    if (invocation.has("decode") || invocation.has("registry")) {
        SEALANE_TRY(const auto parts, parts_to_decode(invocation));
        SEALANE_TRY(auto access, chosen_registry(session));
        printer.decoder_ =
            std::make_unique<RecordDecoder>(session.context.world, std::move(access), parts);
    }
    if (invocation.enabled("origin"))
        printer.origins_ = std::make_unique<RecordOrigins>(session.cluster);
    printer.world_ = &session.context.world;
    return printer;
}

runtime::Task<Status> RecordPrinter::print_records(std::vector<client::ConsumerRecord>& records) {
    records.resize(std::min(records.size(), left_));
    left_ -= records.size();
    if (decoder_ == nullptr && origins_ == nullptr) {
        std::string out;
        for (const client::ConsumerRecord& read : records) out += text_of(read);
        write(out);
        co_return Status{};
    }
    // Decoded records can be far larger than they were, so they are not gathered.
    for (const client::ConsumerRecord& read : records) {
        DecodedRecord decoded;
        if (decoder_ != nullptr) {
            SEALANE_CO_TRY(decoded, co_await decoder_->decode(read.record));
        }
        std::string text = decoded_text_of(read, decoded);
        if (origins_ != nullptr) SEALANE_CO_CHECK(co_await add_origin(read, text));
        write(text);
    }
    co_return Status{};
}

runtime::Task<Status> RecordPrinter::add_origin(
    const client::ConsumerRecord& read, std::string& text
) {
    const auto found =
        co_await origins_->find(read.partition, read.record.offset, world_->now() + 30s);
    if (!found && found.error().code() == ErrorCode::kUnsupportedVersion)
        co_return fail(
            ErrorCode::kUnsupportedVersion,
            "--origin needs Sealane 0.4.0 or later, and an operator's or viewer's access"
        );
    if (!found) co_return fail(found.error());
    const std::optional<RecordOrigin>& origin = *found;
    if (json_) {
        text.insert(
            text.rfind('}'),
            ",\"origin\":" + (origin ? boost::json::serialize(origin->json()) : "null")
        );
    } else {
        text.insert(0, (origin ? origin->to_string() : "local") + "\t");
    }
    co_return Status{};
}

bool RecordPrinter::is_done() const {
    return left_ == 0 || output_error();
}

void RecordPrinter::write(std::string_view text) const {
    if (json_) {
        print_json_text(text);
    } else if (on_terminal()) {
        print(text);
    } else {
        print_bytes(text);
    }
}

std::string RecordPrinter::text_of(const client::ConsumerRecord& read) const {
    if (json_) return boost::json::serialize(record_json(read)) + "\n";
    if (template_) return template_->text_of(read, null_text_);
    std::string line;
    if (!separator_.empty() && (read.record.key || !null_text_.empty()))
        line.append(read.record.key ? read.record.key->text() : null_text_).append(separator_);
    line.append(read.record.value ? read.record.value->text() : null_text_);
    return line + "\n";
}

// JSON keeps the original bytes beside the decoded form, so that `topic produce` can replay it.
std::string RecordPrinter::decoded_text_of(
    client::ConsumerRecord read, const DecodedRecord& decoded
) {
    std::string members;
    for (const bool is_key : {true, false}) {
        const std::optional<DecodedPart>& part = is_key ? decoded.key : decoded.value;
        if (!part) continue;
        const char* const name = is_key ? "key" : "value";
        if (!part->json) {
            if (++undecoded_ <= kMostDecodingWarnings)
                note(concat(
                    "warning: the ",
                    name,
                    " at offset ",
                    read.record.offset.value,
                    " of ",
                    read.partition.to_string(),
                    " cannot be decoded",
                    part->schema_id == 0 ? "" : concat(" with schema ", part->schema_id),
                    ": ",
                    part->json.error().detail()
                ));
        } else if (json_) {
            members += concat(",\"", name, "_schema_id\":", part->schema_id);
            members += concat(",\"", name, "_decoded\":", *part->json);
        } else {
            (is_key ? read.record.key : read.record.value) = BufferSlice::copy_of(*part->json);
        }
    }
    std::string text = text_of(read);
    if (json_) text.insert(text.rfind('}'), members);
    return text;
}

}  // namespace sealane::topology
