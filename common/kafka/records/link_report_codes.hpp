#pragma once
// The codes that a mirror sends beside the texts of a link's status. Codes are stable, and texts
// are not.

#include "common/kafka/codec/field_spec.hpp"

#include <string>
#include <string_view>

namespace sealane::kafka {

namespace report_code {
inline constexpr std::string_view kOther = "OTHER";
inline constexpr std::string_view kSourceTruncated = "SOURCE_TRUNCATED";
inline constexpr std::string_view kTopicDeleted = "TOPIC_DELETED";
inline constexpr std::string_view kTlsFiles = "TLS_FILES";
}  // namespace report_code

struct LinkWarningCode {
    std::string code = std::string(report_code::kOther);
    std::string topic = {};  // empty unless the warning is about one source topic
    static void fields(auto& io, auto& m) {
        io.field("Code", m.code, Since{0});
        io.field("Topic", m.topic, Since{0});
    }
    friend bool operator==(const LinkWarningCode&, const LinkWarningCode&) = default;
};

}  // namespace sealane::kafka
