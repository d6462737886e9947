#include "topology/cli/profiles.hpp"

#include "common/config/problems.hpp"
#include "common/config/text_file.hpp"
#include "topology/cli/cluster_session.hpp"

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <unistd.h>

namespace sealane::topology {
namespace {

constexpr std::size_t kProfilesBytesMax = 1U << 20U;

// Empty if the user has no home directory.
std::filesystem::path profiles_file() {
    const char* const config = std::getenv("XDG_CONFIG_HOME");
    const char* const home = std::getenv("HOME");
    if (config != nullptr && *config != '\0')
        return std::filesystem::path(config) / "sealane/profiles.json";
    if (home == nullptr || *home == '\0') return {};
    return std::filesystem::path(home) / ".config/sealane/profiles.json";
}

Result<Profile> parse_profile(const boost::json::value& flags) {
    if (!flags.is_object()) return fail(ErrorCode::kBadConfig, "expected an object of flags");
    const std::vector<std::string> known = with_access({"pair"});
    Profile profile;
    for (const auto& entry : flags.get_object()) {
        const std::string flag(entry.key());
        if (std::ranges::find(known, flag) == known.end() || !entry.value().is_string())
            return fail(
                ErrorCode::kBadConfig,
                "'" + flag + "' is not a flag that chooses a cluster, with a string as its value"
            );
        profile[flag] = entry.value().get_string();
    }
    return profile;
}

}  // namespace

Result<Profile> Profiles::named(const std::string& name) const {
    if (const auto found = all.find(name); found != all.end()) return found->second;
    std::vector<std::string_view> names;
    for (const auto& entry : all) names.push_back(entry.first);
    const std::string hint =
        names.empty() ? "see: sealane help profile create" : config::suggest(name, names);
    return fail(ErrorCode::kBadConfig, "no profile '" + name + "'; " + hint);
}

Result<Profiles> parse_profiles(std::string_view text) {
    boost::system::error_code broken;
    const boost::json::value document = boost::json::parse(text, broken);
    const auto* const top = document.if_object();
    const auto* const current = top == nullptr ? nullptr : top->if_contains("current");
    const auto* const all = top == nullptr ? nullptr : top->if_contains("profiles");
    if (current == nullptr || !current->is_string() || all == nullptr || !all->is_object())
        return fail(
            ErrorCode::kBadConfig,
            "expected JSON with the keys 'current' and 'profiles'; fix or delete the file"
        );
    Profiles profiles{std::string(current->get_string()), {}};
    for (const auto& entry : all->get_object()) {
        const std::string name(entry.key());
        auto profile = parse_profile(entry.value());
        if (!profile) return fail(profile.error().in("profile " + name));
        profiles.all[name] = *std::move(profile);
    }
    return profiles;
}

Result<Profiles> load_profiles() {
    const std::string file = profiles_file();
    if (file.empty() || access(file.c_str(), F_OK) != 0) return Profiles{};
    SEALANE_TRY(const std::string text, config::read_text_file(file, kProfilesBytesMax));
    auto profiles = parse_profiles(text);
    if (!profiles) return fail(profiles.error().in(file));
    return profiles;
}

Status save_profiles(const Profiles& profiles) {
    const std::filesystem::path file = profiles_file();
    if (file.empty())
        return fail(ErrorCode::kBadConfig, "profiles need HOME or XDG_CONFIG_HOME to be set");
    boost::json::object all;
    for (const auto& [name, profile] : profiles.all) {
        boost::json::object& flags = all[name].emplace_object();
        for (const auto& [flag, value] : profile) flags[flag] = value;
    }
    std::error_code failure;
    std::filesystem::create_directories(file.parent_path(), failure);
    const std::string temporary = file.string() + "." + std::to_string(getpid());
    std::ofstream out(temporary);
    out << boost::json::serialize(
               boost::json::object{{"current", profiles.current}, {"profiles", std::move(all)}}
           )
        << '\n';
    out.close();
    if (out) std::filesystem::rename(temporary, file, failure);
    if (out && !failure) return {};
    std::filesystem::remove(temporary, failure);
    return fail(ErrorCode::kIo, "cannot write " + file.string());
}

}  // namespace sealane::topology
