#pragma once
// The form in which `topic consume --template` prints a record. The placeholders are those of kcat
// and rpk, such as %k for the key.

#include "common/client/fetched_records.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace sealane::topology {

// Replaces \n, \r, \t, \\ and \xNN. Any other backslash stays.
[[nodiscard]] std::string without_escapes(std::string_view text);

class RecordTemplate {
 public:
    // kBadConfig names the placeholder that is not known.
    [[nodiscard]] static Result<RecordTemplate> parse(std::string_view text);
    // `null_text` stands for a key or value that is null.
    [[nodiscard]] std::string text_of(
        const client::ConsumerRecord& record, std::string_view null_text = ""
    ) const;

 private:
    struct Part {
        std::string before;
        char placeholder = 0;  // 0: the template ends here
    };
    std::vector<Part> parts_;
};

}  // namespace sealane::topology
