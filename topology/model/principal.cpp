#include "topology/model/principal.hpp"

#include "common/base/text.hpp"

#include <algorithm>
#include <array>

namespace sealane::topology {
namespace {

constexpr std::string_view kUserType = "User:";

std::string_view without_outer_spaces(std::string_view text) {
    while (text.starts_with(' ')) text.remove_prefix(1);
    while (text.ends_with(' ') && !text.ends_with("\\ ")) text.remove_suffix(1);
    return text;
}

std::string folded_name(std::string_view name) {
    std::string folded;
    for (const char c : name)
        if (c != ' ') folded += c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
    return folded;
}

std::string attribute_type(std::string_view written) {
    constexpr std::array<std::string_view, 8> kTypes{"CN", "O", "OU", "C", "L", "ST", "DC", "UID"};
    const auto known = std::ranges::find(kTypes, folded_name(written), folded_name);
    return std::string(known == kTypes.end() ? without_outer_spaces(written) : *known);
}

// A backslash escapes the separator, as in RFC 2253.
std::vector<std::string_view> subject_parts(std::string_view subject, char separator) {
    std::vector<std::string_view> parts;
    std::size_t begin = 0;
    for (std::size_t i = 0; i < subject.size(); ++i) {
        if (subject[i] == separator) {
            parts.push_back(subject.substr(begin, i - begin));
            begin = i + 1;
        } else if (subject[i] == '\\') {
            ++i;
        }
    }
    parts.push_back(subject.substr(begin));
    return parts;
}

}  // namespace

Principal::Principal(std::string_view written)
    : text_(concat(written.starts_with(kUserType) ? "" : kUserType, written)) {}

Principal Principal::in_domain(std::string_view written, std::string_view domain) {
    if (written.find_first_of(":=") == std::string_view::npos)
        return Principal(concat("CN=", written, ",O=", domain));
    // YAML splits a subject without quotes at its commas. The parts get no "User:", so that the
    // checks of each list refuse them.
    Principal principal(written);
    principal.text_ = written;
    return principal;
}

std::vector<Principal::Attribute> Principal::attributes() const {
    constexpr std::string_view kOpensslLabel = "subject=";
    std::string_view subject = std::string_view(text_).substr(text_.find(':') + 1);
    if (subject.starts_with(kOpensslLabel)) subject.remove_prefix(kOpensslLabel.size());
    subject = without_outer_spaces(subject);
    const char separator = subject.starts_with('/') ? '/' : ',';
    if (separator == '/') subject.remove_prefix(1);
    std::vector<Attribute> all;
    for (const std::string_view part : subject_parts(subject, separator)) {
        const std::size_t equals = part.find('=');
        if (equals == std::string_view::npos) return {};
        all.push_back(
            {attribute_type(part.substr(0, equals)),
             std::string(without_outer_spaces(part.substr(equals + 1)))}
        );
    }
    if (std::ranges::count(all, "CN", &Attribute::type) == 0) return {};
    return all;
}

std::string Principal::broker_spelling() const {
    std::vector<Attribute> all = attributes();
    const auto joined = [&all] {
        std::string subject;
        for (const Attribute& one : all)
            subject += concat(subject.empty() ? "" : ",", one.type, "=", one.value);
        return concat(kUserType, subject);
    };
    if (all.empty() || joined() == text_) return text_;
    // openssl prints the attributes in the opposite order.
    if (all.back().type == "CN") std::ranges::reverse(all);
    return joined();
}

std::string Principal::person() const {
    for (const Attribute& one : attributes())
        if (one.type == "CN") return folded_name(one.value);
    return folded_name(std::string_view(text_).substr(text_.find(':') + 1));
}

}  // namespace sealane::topology
