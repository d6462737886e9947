#include "common/config/properties.hpp"

#include "common/config/jaas.hpp"
#include "common/config/providers.hpp"

#include <gtest/gtest.h>

namespace sealane::config {
namespace {

std::string value(std::string_view text, std::string_view key) {
    Problems problems("p");
    const Node root = parse_properties(text, problems);
    EXPECT_TRUE(problems.empty()) << problems.to_string();
    const Node* found = root.find(key);
    return found == nullptr ? "absent" : found->scalar;
}

TEST(Properties, AreReadAsJavaReadsThem) {
    EXPECT_EQ(value("a=b", "a"), "b");
    EXPECT_EQ(value("  a = b c ", "a"), "b c ");
    EXPECT_EQ(value("a : b", "a"), "b");
    EXPECT_EQ(value("a b", "a"), "b");
    EXPECT_EQ(value("a", "a"), "");
    EXPECT_EQ(value("a==b=c", "a"), "=b=c");
    EXPECT_EQ(value("# a=b\n! a=b\n\n", "a"), "absent");
    EXPECT_EQ(value("a=1\na=2\n", "a"), "2");
    EXPECT_EQ(value("a=x,\\\n    y\r\nb=z", "a"), "x,y");
    EXPECT_EQ(value("a=x,\\\n    y\r\nb=z", "b"), "z");
    EXPECT_EQ(value("a\\=b=c", "a=b"), "c");
    EXPECT_EQ(value("a=\\t\\\\d\\:", "a"), "\t\\d:");
    EXPECT_EQ(value("a=\\u00e4\\u20AC", "a"), "\xC3\xA4\xE2\x82\xAC");
}

TEST(Properties, ComeOutAsUtf8) {
    using namespace std::string_view_literals;
    EXPECT_EQ(value("a=\xE4", "a"), "\xC3\xA4");
    EXPECT_EQ(value("# \xE4\na=\xC3\xA4", "a"), "\xC3\xA4");
    EXPECT_EQ(value("a=\\uD83D\\uDE00", "a"), "\xF0\x9F\x98\x80");
    EXPECT_EQ(value("\xEF\xBB\xBFkey=b", "key"), "b");
    EXPECT_EQ(value("\xFF\xFEk\0=\0\x3D\xD8\x00\xDE"sv, "k"), "\xF0\x9F\x98\x80");
    EXPECT_EQ(value("\xFE\xFF\0k\0=\0\xE4"sv, "k"), "\xC3\xA4");
    EXPECT_TRUE(looks_like_properties("\xEF\xBB\xBF# x: y\na=b"));
    for (const char* half : {"a=\\uD83D", "a=\\uDE00", "a=\\uD83D\\u0041"}) {
        Problems problems("p");
        (void)parse_properties(half, problems);
        EXPECT_EQ(problems.size(), 1U) << half;
    }
}

// The value of `a` after its references are resolved, or the problem.
std::string resolved(const std::string& line) {
    std::string text = "config.providers=env, f,dir\n";
    for (const char* declared :
         {"env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider",
          "f.class=org.apache.kafka.common.config.provider.FileConfigProvider",
          "dir.class=org.apache.kafka.common.config.provider.DirectoryConfigProvider"})
        text += std::string("config.providers.") + declared + "\n";
    ProviderSources sources;
    sources.environment = [](const std::string& name) {
        return name == "HOST" ? std::optional<std::string>("h${env:PORT}") : std::nullopt;
    };
    sources.read_file = [](const std::string& path) -> Result<std::string> {
        if (path == "/run/secret") return "password=se:cret";
        return fail(ErrorCode::kNotFound, path + " does not exist");
    };
    Problems problems("p");
    Node root = parse_properties(text + line, problems);
    resolve_providers(root, sources, problems);
    EXPECT_EQ(root.entries.size(), 1U);
    return problems.empty() ? root.find("a")->scalar : problems.sorted().front().mend;
}

TEST(Providers, ReplaceReferencesOnce) {
    EXPECT_EQ(resolved("a=x${env:HOST}y"), "xh${env:PORT}y");
    EXPECT_EQ(
        resolved("a=<${f:/run/secret:password}|${dir:/run:secret}>"), "<se:cret|password=se:cret>"
    );
    EXPECT_EQ(resolved("a=$1 ${name} ${open:"), "$1 ${name} ${open:");
}

TEST(Providers, SayWhyAReferenceCannotBeResolved) {
    EXPECT_EQ(resolved("a=${env:PORT}"), "set the environment variable PORT");
    EXPECT_EQ(resolved("a=${f:/run/secret:user}"), "/run/secret has no key user");
    EXPECT_EQ(resolved("a=${f:/absent:user}"), "/absent does not exist");
    EXPECT_TRUE(resolved("a=${file:/run/secret:password}").ends_with(".FileConfigProvider"));
}

TEST(Jaas, OptionsAreReadWithAndWithoutQuotes) {
    const std::map<std::string, std::string> expected{{"a", "x = \"y\";"}, {"b", "z"}, {"c", ""}};
    EXPECT_EQ(jaas_options(R"(a.Module required a="x = \"y\";" b = z c='';)"), expected);
}

TEST(Properties, PlacesAreKept) {
    Problems problems("p");
    const Node root = parse_properties("# c\n\n  a=b\nc=\\u12\n", problems);
    EXPECT_EQ(root.entries.at(0).key_mark, (Mark{3, 3}));
    EXPECT_EQ(problems.sorted().at(0).mark, (Mark{4, 1}));
}

TEST(Properties, AreToldFromYaml) {
    EXPECT_TRUE(looks_like_properties("# x: y\n\nlisteners=PLAINTEXT://:9092\n"));
    EXPECT_FALSE(looks_like_properties("a: b=c\n"));
    EXPECT_FALSE(looks_like_properties("listeners:\n  - name=x\n"));
    EXPECT_FALSE(looks_like_properties(""));
}

}  // namespace
}  // namespace sealane::config
