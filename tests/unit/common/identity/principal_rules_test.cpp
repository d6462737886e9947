#include "common/identity/principal_rules.hpp"

#include "common/identity/kerberos_rules.hpp"

#include <gtest/gtest.h>

namespace sealane::identity {
namespace {

std::string mapped(std::string_view rules, std::string_view subject) {
    const auto parsed = PrincipalRules::parse(rules);
    if (!parsed) return "?" + parsed.error().to_string();
    return parsed->name(subject).value_or("");
}

TEST(PrincipalRules, WithoutRulesTheSubjectIsTheName) {
    EXPECT_EQ(mapped("", "CN=a,O=b"), "CN=a,O=b");
    EXPECT_EQ(mapped("DEFAULT", "CN=a,O=b"), "CN=a,O=b");
    EXPECT_EQ(PrincipalRules().principal("User:CN=a").value(), "User:CN=a");
}

TEST(PrincipalRules, TheFirstRuleThatFitsTheWholeSubjectWins) {
    // From KIP-371.
    constexpr std::string_view kRules =
        "RULE:^CN=(.*?),OU=ServiceUsers.*$/$1/, "
        "RULE:^CN=(.*?),OU=(.*?),O=(.*?),L=(.*?),ST=(.*?),C=(.*?)$/$1@$2/L, "
        "RULE:^.*[Cc][Nn]=([a-zA-Z0-9.]*).*$/$1/U, DEFAULT";
    EXPECT_EQ(mapped(kRules, "CN=serviceuser,OU=ServiceUsers,O=Unknown"), "serviceuser");
    EXPECT_EQ(mapped(kRules, "CN=AdminUser,OU=Admin,O=x,L=y,ST=z,C=c"), "adminuser@admin");
    EXPECT_EQ(mapped(kRules, "O=x,CN=other"), "OTHER");
    EXPECT_EQ(mapped(kRules, "O=x"), "O=x");
    EXPECT_EQ(mapped("RULE:CN=a/b/", "CN=ab"), "") << "no part of the subject is enough";
    EXPECT_EQ(mapped("RULE:CN=(.*)\\/x/$1/", "CN=a/x"), "a");
}

TEST(PrincipalRules, ASubjectThatNoRuleFitsIsRefused) {
    const auto rules = PrincipalRules::parse("RULE:^CN=(.*?),.*$/$1/").value();
    const auto refused = rules.principal("User:O=x");
    ASSERT_FALSE(refused.has_value());
    EXPECT_EQ(refused.error().code(), ErrorCode::kPermissionDenied);
    EXPECT_FALSE(PrincipalRules::parse("RULE:.*//").value().name("CN=a").has_value());
    EXPECT_FALSE(PrincipalRules().name(std::string(4000, 'x')).has_value());
}

TEST(PrincipalRules, NoPatternTakesExponentialTime) {
    const auto rules = PrincipalRules::parse("RULE:^((a*)*)*((a*)*)*((a*)*)*b$/x/");
    ASSERT_TRUE(rules);
    EXPECT_FALSE(rules->name(std::string(200, 'a')));
    EXPECT_FALSE(PrincipalRules::parse("RULE:^(a)\\1$/x/"));  // would need it
}

TEST(PrincipalRules, NumbersThatOverflowAreRefused) {
    EXPECT_FALSE(PrincipalRules::parse("RULE:^CN=a{11111111111111111111}$/x/"));
    EXPECT_FALSE(PrincipalRules::parse("RULE:^CN=a{1,11111111111111111111}$/x/"));
    EXPECT_FALSE(PrincipalRules::parse("RULE:^CN=(a)\\11111111111111111111$/x/"));
    EXPECT_TRUE(PrincipalRules::parse("RULE:^CN=1234567,O=(a{1,12})$/$1/"));
}

TEST(PrincipalRules, WrongRulesSayWhatIsWrong) {
    for (const char* rules :
         {"RULE:a/b", "RULE:a", "other", "DEFAULT,", "DEFAULT DEFAULT", "RULE:(/b/", "RULE:a/b/X"
         }) {
        const auto parsed = PrincipalRules::parse(rules);
        ASSERT_FALSE(parsed.has_value()) << rules;
        EXPECT_EQ(parsed.error().code(), ErrorCode::kBadConfig);
    }
}

TEST(KerberosRules, MapPrincipalsAsKafkaDoes) {
    for (const auto& [rules, principal, name] : std::vector<std::array<const char*, 3>>{
             {"DEFAULT", "ann@CORP", "ann"},
             {"DEFAULT", "billing/host1@CORP", "billing"},
             {"DEFAULT", "ann@OTHER", ""},
             {"DEFAULT", "a/b/c@CORP", ""},
             {"DEFAULT", R"(ann\@CORP@OTHER)", ""},
             {"RULE:[1:$1@$0](.*@OTHER)s/@.*//, DEFAULT", "ann@OTHER", "ann"},
             {"RULE:[1:$1@$0](.*@OTHER)s/@.*//, DEFAULT", "bob@CORP", "bob"},
             {"RULE:[1:$1@$0](.*@OTHER)s/@.*//", "ann@OTHER.EXAMPLE", ""},
             {"RULE:[1:$1@$0](.*@OTHER)s/@.*//", "ann/admin@OTHER", ""},
             {"RULE:[1:$1@$0], DEFAULT", "ann@CORP", ""},
             {R"(RULE:[2:$1](App\..*)s/App\.(.*)/$1/g)", "App.pay/host@CORP", "pay"},
             {"RULE:[2:$1@$0](kafka@CORP)s/.*/broker/", "kafka/host@CORP", "broker"},
             {"RULE:[1:$1]s/a/o/", "banana@CORP", "bonana"},
             {"RULE:[1:$1]s/a/o/g/U", "banana@CORP", "BONONO"},
             {"RULE:[2:$1-$2]/L", "Ann/Admin@CORP", "ann-admin"},
         })
        EXPECT_EQ(KerberosRules::parse(rules).value().name(principal, "CORP").value_or(""), name)
            << rules << " for " << principal;
}

TEST(KerberosRules, NameTheRuleThatIsWrong) {
    for (const std::string rule :
         {"default",
          "RULE:[1:$2]",
          "RULE:[1:$1",
          "RULE:[1:$1](*)",
          "RULE:[1:$1]s/a/b",
          "RULE:[1:$1]x"}) {
        const auto parsed = KerberosRules::parse("DEFAULT," + rule);
        ASSERT_FALSE(parsed) << rule;
        EXPECT_TRUE(parsed.error().to_string().contains("'" + rule + "'"));
    }
}

// The expected names are those of Java's String.replaceAll.
TEST(KerberosRules, ReplaceAsJavaDoes) {
    for (const auto& [substitution, user, name] : std::vector<std::array<std::string, 3>>{
             {R"(\Q.a+\E/-)", "b.a+xaa", "b-xaa"},
             {R"([\Qa-c\E]/_)", "ab-c", "_b__"},
             {R"(\Q.x/)", "a.xbx", "abx"},
             {R"(\Aa|c\z/_)", "aacc", "_ac_"},
             {R"(\p{Lu}/_)", "aÉp", "a_p"},
             {R"(\u00e9|\x41/_)", "éAb", "__b"},
             {"(?i)SVC-/", "svc-pay", "pay"},
             {"^.{2}/_", "éèa", "_a"},
             {"x*/-", "éxb", "-é--b-"},
             {"a|ab/_", "abc", "_bc"},
             {"(a)|(b)/$2$10", "ab", "a0b0"},
             {R"(([^.]++)\.(\w*+)$/$2$1)", "ab.cd", "cdab"},
             {"a?+b/_", "aabb", "a__"},
             {R"([^\v]\é/_)", "aéb", "_b"},
             {R"(\u0061(?=b)/_)", "aab", "a_b"},
             {"[]a]/_", "a]b", "__b"},
             {R"(^(.+)/CORP\\$1)", "bob", R"(CORP\bob)"},
             {R"(a(?!\Q.\E)/_)", "a.aba", "a._b_"},
         }) {
        const auto rules = KerberosRules::parse("RULE:[1:$1]s/" + substitution + "/g");
        ASSERT_TRUE(rules) << rules.error().to_string();
        EXPECT_EQ(rules->name(user + "@CORP", "CORP").value_or(""), name) << substitution;
    }
}

TEST(PrincipalRules, QuotedTextMatchesLiterally) {
    const char* const rules = R"(RULE:^CN=(.*?),O=\QA.B\E$/$1/L,DEFAULT)";
    EXPECT_EQ(mapped(rules, "CN=Bob,O=A.B"), "bob");
    EXPECT_EQ(mapped(rules, "CN=Bob,O=AxB"), "CN=Bob,O=AxB");
}

TEST(PrincipalRules, RulesOfReleasedVersionsKeepTheirMeaning) {
    EXPECT_EQ(mapped("RULE:^CN=(?!admin)(.*)$/$1/,DEFAULT", "CN=bob"), "bob");
    EXPECT_EQ(mapped("RULE:^CN=(?!admin)(.*)$/$1/,DEFAULT", "CN=admin"), "CN=admin");
    EXPECT_EQ(mapped("RULE:^CN=([[:alpha:]]+)$/$1$$-$&$/", "CN=bob"), "bob$-CN=bob$");
    for (const std::string rest : {",O=a$", ".*$", "(,.*)?$"})
        EXPECT_EQ(mapped("RULE:^CN=([^,]++)" + rest + "/$1/", "CN=bob,O=a"), "bob") << rest;
    EXPECT_EQ(mapped("RULE:^CN=([^[]+).*/$1/", "CN=bob[1"), "bob");
    EXPECT_EQ(mapped("RULE:.*/guest/", "CN=bob"), "guest");
}

TEST(PrincipalRules, ARuleThatCannotBeEvaluatedIsRefused) {
    for (const std::string rule :
         {R"(\h/x)",
          R"(a\Z/x)",
          R"(\p{Alpha}/x)",
          R"(\uD83D/x)",
          "[a-z&&[^b]]/x",
          "[a[b]]/x",
          "a*+a/x",
          "a++b?a/x",
          "(a|ab)++c/x",
          "(a++){2}/x",
          "(?<=a)b/x",
          "(?U)a/x",
          "a{,2}/x",
          "(?i)é/x",
          R"(\A(?!a).*/x)",
          "(a)/$2",
          "(a)/${user}",
          R"((a)/CORP\$1)"})
        EXPECT_FALSE(PrincipalRules::parse("RULE:" + rule + "/")) << rule;
}

TEST(PrincipalRules, ANameThatCannotBeMatchedDoesNotReachTheNextRule) {
    const char* const rules = "RULE:(?i)cn=kafka.*/broker/,DEFAULT";
    EXPECT_EQ(mapped(rules, "CN=Kafkaé"), "broker");
    EXPECT_EQ(mapped(rules, "CN=\u212Aafka"), "");
    EXPECT_EQ(mapped(rules, "CN=kafka\xE9"), "");
}

}  // namespace
}  // namespace sealane::identity
