#include "topology/links/link_report.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace sealane::topology {
namespace {

using testing::HasSubstr;
using testing::Not;

LinkStatus some_link() {
    LinkStatus link;
    link.link = "a->b";
    link.verdict = LinkHealth::kOk;
    return link;
}

TEST(LinkReport, NamesTheMirrorsOfALinkThatSeveralHostsRun) {
    LinkStatus link = some_link();
    EXPECT_THAT(link_status_text({link}), Not(HasSubstr("a->b: ")));
    link.mirrors = {{"10.0.0.1", true}, {"10.0.0.2", false}};
    EXPECT_THAT(
        link_status_text({link}),
        HasSubstr("\n"
                  "a->b: 10.0.0.1 is active, 10.0.0.2 is on standby\n")
    );
    link.mirrors = {{"10.0.0.1", true}};
    EXPECT_THAT(link_status_text({link}), HasSubstr("there is no standby mirror"));
    link.mirrors->clear();
    EXPECT_THAT(link_status_text({link}), HasSubstr("a->b: no mirror runs"));
}

}  // namespace
}  // namespace sealane::topology
