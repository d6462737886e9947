#pragma once
// --command-config: an application's properties file, for Java or librdkafka. Only its connection,
// partitioner and isolation level count. With its group, a command would move the application's
// offsets.

#include "topology/cli/command.hpp"

namespace sealane::topology {

// Adds the flags that the file stands for, unless they are set. It does nothing without a file.
[[nodiscard]] Status add_client_file(const CommandSpec& command, Invocation& invocation);
// The password is no flag, because suggested commands repeat flags. It is empty if the file has
// none.
[[nodiscard]] Result<std::string> password_in_client_file(const std::string& file);

}  // namespace sealane::topology
