#include "topology/cli/topics/record_template.hpp"

#include <charconv>

namespace sealane::topology {
namespace {

constexpr std::string_view kPlaceholders = "tpokvsKVShdT%";

std::string bytes_or_empty(const std::optional<BufferSlice>& bytes) {
    return bytes ? std::string(bytes->text()) : "";
}

std::string length_or_null(const std::optional<BufferSlice>& bytes) {
    return bytes ? std::to_string(bytes->text().size()) : "-1";
}

std::string placeholder_text(char placeholder, const client::ConsumerRecord& read) {
    const kafka::Record& record = read.record;
    switch (placeholder) {
        case 't':
            return read.partition.topic;
        case 'p':
            return std::to_string(read.partition.partition.value);
        case 'o':
            return std::to_string(record.offset.value);
        case 'k':
            return bytes_or_empty(record.key);
        case 'K':
            return length_or_null(record.key);
        case 'v':
        case 's':
            return bytes_or_empty(record.value);
        case 'V':
        case 'S':
            return length_or_null(record.value);
        case 'd':
        case 'T':
            return std::to_string(record.timestamp.ms);
        case 'h': {
            std::string text;
            for (const kafka::RecordHeader& header : record.headers)
                text += (text.empty() ? "" : ",") + header.key + "=" + bytes_or_empty(header.value);
            return text;
        }
        case '%':
            return "%";
        default:
            return "";
    }
}

}  // namespace

std::string without_escapes(std::string_view text) {
    constexpr std::string_view kLetters = "nrt\\";
    constexpr std::string_view kMeanings = "\n\r\t\\";
    std::string plain;
    while (!text.empty()) {
        unsigned char byte = 0;
        std::size_t used = 1;
        if (text.size() >= 2 && text[0] == '\\' && kLetters.contains(text[1])) {
            plain += kMeanings[kLetters.find(text[1])];
            used = 2;
        } else if (text.size() >= 4 && text.starts_with("\\x") &&
                   std::from_chars(text.data() + 2, text.data() + 4, byte, 16).ptr ==
                       text.data() + 4) {
            plain += static_cast<char>(byte);
            used = 4;
        } else {
            plain += text[0];
        }
        text.remove_prefix(used);
    }
    return plain;
}

Result<RecordTemplate> RecordTemplate::parse(std::string_view text) {
    RecordTemplate parsed;
    for (auto at = text.find('%'); at != std::string_view::npos; at = text.find('%')) {
        const std::string_view rest = text.substr(at + 1);
        const bool has_modifier = rest.size() > 1 && rest[0] != '%' && rest[1] == '{';
        if (rest.empty() || !kPlaceholders.contains(rest[0]) || has_modifier)
            return fail(
                ErrorCode::kBadConfig,
                "--template does not know '%" + std::string(rest.substr(0, has_modifier ? 2 : 1)) +
                    "'; it has %t topic, %p partition, %o offset, %k key, %v value, %K and %V "
                    "their lengths, "
                    "%h headers, %d timestamp and %%"
            );
        parsed.parts_.push_back({without_escapes(text.substr(0, at)), rest[0]});
        text = rest.substr(1);
    }
    parsed.parts_.push_back({without_escapes(text)});
    return parsed;
}

std::string RecordTemplate::text_of(
    const client::ConsumerRecord& record, std::string_view null_text
) const {
    std::string text;
    for (const auto& [before, placeholder] : parts_) {
        text.append(before).append(placeholder_text(placeholder, record));
        const bool is_value = placeholder == 'v' || placeholder == 's';
        if ((placeholder == 'k' && !record.record.key) || (is_value && !record.record.value))
            text.append(null_text);
    }
    return text;
}

}  // namespace sealane::topology
