// A TLS 1.3 stream with the cipher that Sealane's programs prefer. The certificate is made here and
// not checked: a handshake is no part of a stream's speed.

#include "tests/bench/limits/limits.hpp"
#include "tests/bench/limits/loopback.hpp"

#include <openssl/ssl.h>
#include <openssl/x509.h>

#include <memory>
#include <stdexcept>
#include <thread>

namespace sealane::bench {
namespace {

constexpr const char* kCipher = "TLS_AES_128_GCM_SHA256";

template <auto kFree>
struct Free {
    void operator()(auto* it) const { kFree(it); }
};
using Context = std::unique_ptr<SSL_CTX, Free<SSL_CTX_free>>;
using Session = std::unique_ptr<SSL, Free<SSL_free>>;

void demand(bool succeeded, const char* what) {
    if (!succeeded) throw std::runtime_error(std::string("OpenSSL: ") + what);
}

void certify(SSL_CTX& context) {
    const std::unique_ptr<EVP_PKEY, Free<EVP_PKEY_free>> key(
        EVP_PKEY_Q_keygen(nullptr, nullptr, "ED25519")
    );
    const std::unique_ptr<X509, Free<X509_free>> certificate(X509_new());
    demand(key && certificate, "no key");
    X509_gmtime_adj(X509_getm_notBefore(certificate.get()), 0);
    X509_gmtime_adj(X509_getm_notAfter(certificate.get()), 3600);
    demand(
        X509_set_pubkey(certificate.get(), key.get()) == 1 &&
            X509_sign(certificate.get(), key.get(), nullptr) > 0 &&
            SSL_CTX_use_certificate(&context, certificate.get()) == 1 &&
            SSL_CTX_use_PrivateKey(&context, key.get()) == 1,
        "no certificate"
    );
}

Context make_context(const SSL_METHOD* method) {
    Context context(SSL_CTX_new(method));
    demand(
        context && SSL_CTX_set_min_proto_version(context.get(), TLS1_3_VERSION) == 1 &&
            SSL_CTX_set_ciphersuites(context.get(), kCipher) == 1,
        "no context"
    );
    return context;
}

Session make_session(SSL_CTX& context, const Descriptor& socket) {
    Session session(SSL_new(&context));
    demand(session && SSL_set_fd(session.get(), socket.get()) == 1, "no session");
    return session;
}

bool write_all(SSL& session, std::span<const std::byte> bytes) {
    std::size_t written = 0;
    return SSL_write_ex(&session, bytes.data(), bytes.size(), &written) == 1;
}

std::size_t read_some(SSL& session, std::span<std::byte> into) {
    std::size_t count = 0;
    return SSL_read_ex(&session, into.data(), into.size(), &count) == 1 ? count : 0;
}

}  // namespace

void measure_tls(Report& report, std::int64_t bytes, const StreamSink& sink) {
    Loopback ends = connect_loopback();
    const Context server = make_context(TLS_server_method());
    const Context client = make_context(TLS_client_method());
    certify(*server);
    const Session far = make_session(*server, ends.far);
    const Session near = make_session(*client, ends.near);
    std::jthread accepting([&] { (void)SSL_accept(far.get()); });
    demand(SSL_connect(near.get()) == 1, "no handshake");
    accepting.join();
    measure_stream(
        report,
        "tls_",
        bytes,
        {[&](auto piece) { return write_all(*near, piece); },
         [&](auto into) { return read_some(*far, into); },
         [&] { (void)SSL_shutdown(near.get()); }},
        sink
    );
}

}  // namespace sealane::bench
