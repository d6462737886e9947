// TLS with Java's stores. The stores are generated here, because no private key is kept in the
// repository; tests/interop/server_properties uses those of keytool.

#include "common/identity/key_store.hpp"
#include "common/runtime_asio/tls_contexts.hpp"
#include "tests/unit/common/runtime_asio/tls_fixture.hpp"

#include <openssl/pem.h>
#include <openssl/pkcs12.h>

#include <fstream>

namespace sealane::asio_runtime {
namespace {

using identity::BioPtr;

identity::X509Ptr certificate_of(const std::string& pem) {
    return identity::X509Ptr(PEM_read_bio_X509(identity::bio_over(pem).get(), {}, {}, {}));
}
identity::KeyPtr private_key_of(const std::string& pem) {
    return identity::KeyPtr(PEM_read_bio_PrivateKey(identity::bio_over(pem).get(), {}, {}, {}));
}
std::string written_by(const std::function<int(BIO*)>& write) {
    const BioPtr memory(BIO_new(BIO_s_mem()));
    EXPECT_EQ(write(memory.get()), 1);
    return identity::text_of(*memory);
}

// With the CA's certificate, and the credential if it has a key.
std::string pkcs12_of(const Credential& own, const Credential& ca, const char* password) {
    const auto authority = certificate_of(ca.certificate_pem);
    STACK_OF(X509)* others = sk_X509_new_null();
    sk_X509_push(others, authority.get());
    PKCS12* store = PKCS12_create(
        password,
        "own",
        private_key_of(own.key_pem).get(),
        certificate_of(own.certificate_pem).get(),
        others,
        0,
        0,
        0,
        0,
        0
    );
    std::string bytes = written_by([store](BIO* out) { return i2d_PKCS12_bio(out, store); });
    PKCS12_free(store);
    sk_X509_free(others);
    return bytes;
}

std::string big_endian(std::size_t number, unsigned width) {
    std::string bytes;
    while (width-- > 0) bytes += static_cast<char>(number >> (8 * width));
    return bytes;
}
std::string sha1_with_password(std::string_view password, const std::string& data) {
    std::string input;
    for (const char c : password) input += big_endian(static_cast<unsigned char>(c), 2);
    input += data;
    std::array<unsigned char, 20> digest{};
    EVP_Digest(input.data(), input.size(), digest.data(), nullptr, EVP_sha1(), nullptr);
    return {digest.begin(), digest.end()};
}
std::string jks_certificate(const std::string& pem) {
    const std::string der =
        written_by([&pem](BIO* out) { return i2d_X509_bio(out, certificate_of(pem).get()); });
    return big_endian(5, 2) + "X.509" + big_endian(der.size(), 4) + der;
}
std::string jks_key(const std::string& pem, std::string_view password) {
    const std::string key = written_by([&pem](BIO* out) {
        return i2d_PKCS8PrivateKeyInfo_bio(out, private_key_of(pem).get());
    });
    std::string pad(20, 's');
    std::string data = pad;
    for (std::size_t i = 0; i < key.size(); ++i) {
        if (i % 20 == 0) pad = sha1_with_password(password, pad);
        data += static_cast<char>(key[i] ^ pad[i % 20]);
    }
    data += sha1_with_password(password, key);
    const std::string algorithm(
        "\x30\x0E\x06\x0A\x2B\x06\x01\x04\x01\x2A\x02\x11\x01\x01\x05\x00", 16
    );
    const std::string body = algorithm + "\x04\x81" + big_endian(data.size(), 1) + data;
    return big_endian(body.size() + 3, 4) + "\x30\x81" + big_endian(body.size(), 1) + body;
}
// A key entry with the password "key", and the CA as a trusted entry.
std::string jks_of(const Credential& own, const Credential& ca, std::string_view password) {
    const std::string alias_and_time = big_endian(1, 2) + "a" + std::string(8, '\0');
    const std::string body = "\xFE\xED\xFE\xED" + big_endian(2, 4) + big_endian(2, 4) +
                             big_endian(1, 4) + alias_and_time + jks_key(own.key_pem, "key") +
                             big_endian(1, 4) + jks_certificate(own.certificate_pem) +
                             big_endian(2, 4) + alias_and_time +
                             jks_certificate(ca.certificate_pem);
    return body + sha1_with_password(password, "Mighty Aphrodite" + body);
}

class KeyStores : public Tls {
 protected:
    // The file is readable by everybody, as mounted secrets usually are.
    TlsIdentity store(const std::string& name, const std::string& bytes) {
        std::ofstream(path(name), std::ios::binary) << bytes;
        ::chmod(path(name).c_str(), 0644);
        TlsIdentity tls{"seoul", path(name), path(name), path(name)};
        tls.key_store_password = tls.trust_store_password = "store";
        tls.key_password = "key";
        return tls;
    }
    static std::string refusal(const TlsIdentity& tls) {
        const auto context = load_tls_context(tls, TlsRole::kServer);
        return context ? "" : context.error().detail();
    }

    Credential broker_ =
        *identity::make_server_certificate(seoul_, {"broker", "seoul"}, {"127.0.0.1"}, valid());
};

TEST_F(KeyStores, ServeAsIdentityAndAsTrustOnBothSides) {
    const TlsIdentity jks = store("a.jks", jks_of(broker_, seoul_, "store"));
    TlsIdentity pkcs12 = store("a.p12", pkcs12_of(broker_, seoul_, "store"));
    pkcs12.ca_file = store("ca.p12", pkcs12_of({}, seoul_, "store")).ca_file;
    run([&]() -> Task<void> {
        for (const auto& [server, client] : {std::pair(jks, pkcs12), std::pair(pkcs12, jks)}) {
            auto listener = co_await listen(server);
            const Attempt result = co_await attempt(*listener, client);
            EXPECT_TRUE(result.client) << result.client.error().to_string();
            EXPECT_EQ(result.server_saw.principal, "User:CN=broker,O=seoul");
            EXPECT_FALSE((co_await attempt(*listener, seoul("stranger"))).server);
        }
    });
}

TEST_F(KeyStores, WrongPasswordsAndMissingKeysAreNamed) {
    EXPECT_THAT(
        refusal(store("a", jks_of(broker_, seoul_, "other"))), HasSubstr("store's password")
    );
    EXPECT_THAT(
        refusal(store("b", pkcs12_of(broker_, seoul_, "other"))), HasSubstr("store's password")
    );
    EXPECT_THAT(refusal(store("c", pkcs12_of({}, seoul_, "store"))), HasSubstr("no private key"));
    TlsIdentity tls = store("d", jks_of(broker_, seoul_, "store"));
    tls.key_password.clear();
    EXPECT_THAT(refusal(tls), HasSubstr("key's password"));
}

TEST_F(KeyStores, OnlyAnEncryptedKeyMayBeReadableByOthers) {
    const std::string encrypted = written_by([this](BIO* out) {
        return PEM_write_bio_PKCS8PrivateKey(
            out, private_key_of(broker_.key_pem).get(), EVP_aes_256_cbc(), "key", 3, {}, {}
        );
    });
    EXPECT_EQ(refusal(store("a.pem", encrypted + broker_.certificate_pem)), "");
    EXPECT_THAT(
        refusal(store("b.pem", broker_.key_pem + broker_.certificate_pem)), HasSubstr("chmod 600")
    );
}

TEST_F(KeyStores, ATruncatedJksStoreIsRefusedEvenWithoutItsDigest) {
    const std::string whole = jks_of(broker_, seoul_, "store");
    const identity::KeyStoreAccess unchecked{.store_password = "", .key_password = "key"};
    EXPECT_TRUE(identity::read_key_store(whole, unchecked));
    for (std::size_t size = 0; size < whole.size(); size += 7)
        EXPECT_FALSE(identity::read_key_store(whole.substr(0, size), unchecked)) << size;
}

TEST_F(KeyStores, HostNamesMayGoUnverifiedButTheAuthorityNever) {
    write_server(seoul_, "elsewhere", {"other.example"}, valid());
    write_server(busan_, "foreign", {"127.0.0.1"}, valid());
    run([this]() -> Task<void> {
        TlsIdentity client = seoul("client");
        auto misnamed = co_await listen(seoul("elsewhere"));
        EXPECT_FALSE((co_await attempt(*misnamed, client)).client);
        client.verifies_host_name = false;
        EXPECT_TRUE((co_await attempt(*misnamed, client)).client);
        auto foreign = co_await listen(seoul("foreign"));
        EXPECT_FALSE((co_await attempt(*foreign, client)).client);
    });
}

}  // namespace
}  // namespace sealane::asio_runtime
