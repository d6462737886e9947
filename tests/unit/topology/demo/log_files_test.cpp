#include "topology/demo/log_files.hpp"

#include <gtest/gtest.h>

namespace sealane::topology {
namespace {

TEST(NamedLogs, NameTheFileThatCannotBeRead) {
    const auto files = named_logs({"/nowhere/at.log"});
    ASSERT_FALSE(files);
    EXPECT_NE(files.error().detail().find("/nowhere/at.log"), std::string::npos);
}

}  // namespace
}  // namespace sealane::topology
