#pragma once
// Reads the principals that a topology file names. Brokers compare principals as exact text, while
// keytool, openssl and LDAP each print a subject in another way.

#include <string>
#include <string_view>
#include <vector>

namespace sealane::topology {

class Principal {
 public:
    // Accepts a user name or a certificate's subject, with or without "User:".
    explicit Principal(std::string_view written);
    // The same for the lists of a domain, in which a bare name stands for a certificate of it.
    [[nodiscard]] static Principal in_domain(std::string_view written, std::string_view domain);

    // What brokers compare, such as "User:CN=billing,O=apps". It keeps the spelling.
    [[nodiscard]] const std::string& text() const { return text_; }
    // Equals text(), unless that is a subject in a spelling that no broker produces.
    [[nodiscard]] std::string broker_spelling() const;
    // The common name of a subject, or else the user name, in lower case and without spaces.
    [[nodiscard]] std::string person() const;

 private:
    struct Attribute {
        std::string type;
        std::string value;
    };
    [[nodiscard]] std::vector<Attribute> attributes() const;  // empty unless it is a subject

    std::string text_;
};

}  // namespace sealane::topology
