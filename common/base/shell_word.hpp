#pragma once
// Text as one word of a shell command, whatever it contains.

#include <string>
#include <string_view>

namespace sealane {

// Always quoted, for any POSIX shell.
[[nodiscard]] std::string shell_word(std::string_view text);

// For a command that a person copies from a terminal: quoted only where needed. Bytes that a
// terminal cannot show are written as $'\x1b', which bash, zsh and POSIX.1-2024 shells read.
[[nodiscard]] std::string shell_argument(std::string_view text);

}  // namespace sealane
