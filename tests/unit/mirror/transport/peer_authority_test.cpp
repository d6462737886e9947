#include "mirror/transport/peer_authority.hpp"

#include "common/identity/organization.hpp"

#include <gtest/gtest.h>

namespace sealane::mirror {
namespace {

using Subjects = std::vector<std::string>;

// The CAs among `trusted` that may sign for korea, at a mirror whose other peer is busan.
Subjects signers_for_korea(const Subjects& trusted) {
    std::vector<runtime::Authority> authorities;
    for (const std::string& subject : trusted) authorities.push_back({subject, "key"});
    const std::string korea = "User:CN=links,O=korea";
    Subjects subjects;
    for (const auto& one :
         authorities_by_organization(korea, {korea, "User:CN=links,O=busan"}, authorities))
        subjects.push_back(one.subject);
    return subjects;
}

TEST(PeerAuthority, APeerIsBoundToTheCasOfItsOrganization) {
    EXPECT_EQ(
        signers_for_korea(
            {"CN=a,O=busan", "CN=old,O=korea", "CN=new,O=korea", "CN=a,O=tokyo", "CN=b"}
        ),
        (Subjects{"CN=old,O=korea", "CN=new,O=korea"})
    );
}

TEST(PeerAuthority, APeerWithACorporateCaIsStillSafeFromTheOtherPeers) {
    EXPECT_EQ(signers_for_korea({"CN=a,O=busan", "CN=root,O=Acme"}), Subjects{"CN=root,O=Acme"});
}

TEST(PeerAuthority, OneCaForAllPeersKeepsWorking) {
    EXPECT_EQ(signers_for_korea({"CN=a,O=busan"}), Subjects{"CN=a,O=busan"});
}

TEST(PeerAuthority, AnEscapedCommaDoesNotStartAnOrganization) {
    EXPECT_EQ(identity::organization_of(R"(CN=x\,O=korea,OU=korea,O=busan)"), "busan");
    EXPECT_EQ(identity::organization_of(R"(User:O=Acme\, Inc.,C=KR)"), R"(Acme\, Inc.)");
    EXPECT_EQ(identity::organization_of(R"(CN=x\)"), "");
}

}  // namespace
}  // namespace sealane::mirror
