#include "common/backup/envelope.hpp"

#include "common/base/base64.hpp"
#include "common/base/endian.hpp"
#include "common/base/text.hpp"
#include "common/base/words.hpp"
#include "common/identity/openssl_owner.hpp"
#include "common/identity/sha256.hpp"
#include "common/kafka/records/compression.hpp"

#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <openssl/rand.h>

#include <algorithm>
#include <array>

namespace sealane::backup {
namespace {

constexpr std::string_view kEnvelopeMagic = "SLBK";
constexpr std::size_t kFormatAt = 4;
constexpr std::size_t kEnvelopeFlagsAt = 6;
constexpr std::size_t kContentSizeAt = 8;
constexpr std::size_t kKeyIdAt = 12;
constexpr std::size_t kKeyIdSize = 8;
constexpr std::size_t kSaltAt = 20;
constexpr std::size_t kEnvelopeHeaderSize = 36;
constexpr std::size_t kGcmTagSize = 16;
constexpr std::size_t kEnvelopeDigestSize = 32;
constexpr std::size_t kBackupKeySize = 32;
constexpr std::uint16_t kIsCompressed = 1;
constexpr std::uint16_t kIsEncrypted = 2;

using Sha256Bytes = std::array<unsigned char, kEnvelopeDigestSize>;

const unsigned char* openssl_input(ByteView bytes) {
    return reinterpret_cast<const unsigned char*>(bytes.data());
}

Sha256Bytes digest_of_both(std::string_view place, ByteView bytes) {
    const std::unique_ptr<EVP_MD_CTX, identity::Freer<EVP_MD_CTX_free>> context(EVP_MD_CTX_new());
    Sha256Bytes digest{};
    const bool done = context && EVP_DigestInit_ex(context.get(), EVP_sha256(), nullptr) == 1 &&
                      EVP_DigestUpdate(context.get(), place.data(), place.size()) == 1 &&
                      EVP_DigestUpdate(context.get(), bytes.data(), bytes.size()) == 1 &&
                      EVP_DigestFinal_ex(context.get(), digest.data(), nullptr) == 1;
    SEALANE_ASSERT(done);
    return digest;
}

// HKDF-Expand (RFC 5869) for one block. The key is uniformly random, so it needs no Extract.
Sha256Bytes expand_key(const std::string& key, std::string_view info) {
    const std::string input = concat(info, "\x01");
    Sha256Bytes derived{};
    const auto* const done = HMAC(
        EVP_sha256(),
        key.data(),
        static_cast<int>(key.size()),
        openssl_input(as_bytes(input)),
        input.size(),
        derived.data(),
        nullptr
    );
    SEALANE_ASSERT(done != nullptr);
    return derived;
}

std::string id_of_key(const std::string& key) {
    const Sha256Bytes derived = expand_key(key, "sealane backup key id");
    return {derived.begin(), derived.begin() + kKeyIdSize};
}

// AES-256-GCM under a key that is derived from the header, with its salt, and the place. That key
// encrypts one message, so the nonce is zero. `tag` is written when encrypting, else checked.
bool run_gcm(
    bool encrypts,
    const std::string& key,
    std::string_view header,
    std::string_view place,
    ByteView input,
    std::byte* output,
    std::byte* tag
) {
    const Sha256Bytes derived = expand_key(key, concat(header, place));
    const std::array<unsigned char, 12> nonce{};
    const std::unique_ptr<EVP_CIPHER_CTX, identity::Freer<EVP_CIPHER_CTX_free>> owner(
        EVP_CIPHER_CTX_new()
    );
    EVP_CIPHER_CTX* const context = owner.get();
    auto* const out = reinterpret_cast<unsigned char*>(output);
    const int size = static_cast<int>(input.size());
    int written = 0;
    return context != nullptr &&
           EVP_CipherInit_ex(
               context, EVP_aes_256_gcm(), nullptr, derived.data(), nonce.data(), encrypts ? 1 : 0
           ) == 1 &&
           (size == 0 || EVP_CipherUpdate(context, out, &written, openssl_input(input), size) == 1
           ) &&
           (encrypts || EVP_CIPHER_CTX_ctrl(context, EVP_CTRL_GCM_SET_TAG, kGcmTagSize, tag) == 1
           ) &&
           EVP_CipherFinal_ex(context, out + written, &written) == 1 &&
           (!encrypts || EVP_CIPHER_CTX_ctrl(context, EVP_CTRL_GCM_GET_TAG, kGcmTagSize, tag) == 1);
}

std::unexpected<Error> damaged_envelope(std::string_view place, std::string_view how) {
    return fail(ErrorCode::kCorrupt, concat(place, " is damaged: ", how));
}

Result<BufferSlice> decrypt_payload(
    std::string_view header, ByteView payload, std::string_view place, const BackupKeys& keys
) {
    const std::string_view id = header.substr(kKeyIdAt, kKeyIdSize);
    const auto key = std::ranges::find(keys, id, id_of_key);
    if (key == keys.end())
        return fail(
            ErrorCode::kPermissionDenied,
            concat(
                place,
                " is encrypted with the key ",
                identity::hex_of({openssl_input(as_bytes(id)), id.size()}),
                keys.empty() ? ", and no key file was given" : ", which is not in the key file"
            )
        );
    if (payload.size() < kGcmTagSize) return damaged_envelope(place, "it is too short");
    std::array<std::byte, kGcmTagSize> tag{};
    std::ranges::copy(payload.last(kGcmTagSize), tag.begin());
    MutableBuffer plain(payload.size() - kGcmTagSize);
    if (!run_gcm(false, *key, header, place, payload.first(plain.size()), plain.data(), tag.data()))
        return damaged_envelope(place, "it was changed without the key");
    return std::move(plain).freeze();
}

}  // namespace

Result<BackupKeys> parse_backup_keys(std::string_view text) {
    BackupKeys keys;
    constexpr std::string_view kByteOrderMark = "\xEF\xBB\xBF";
    if (text.starts_with(kByteOrderMark)) text.remove_prefix(kByteOrderMark.size());
    for (const std::string& line : words_of(text, '\n')) {
        if (line.starts_with('#')) continue;
        auto key = decode_base64(line);
        if (!key || key->size() != kBackupKeySize)
            return fail(ErrorCode::kBadConfig, "expected 32 bytes in base64 on each line");
        keys.push_back(*std::move(key));
    }
    if (keys.empty()) return fail(ErrorCode::kBadConfig, "the file has no key");
    return keys;
}

Result<std::string> new_backup_key() {
    std::string key(kBackupKeySize, '\0');
    if (RAND_priv_bytes(reinterpret_cast<unsigned char*>(key.data()), kBackupKeySize) != 1)
        return fail(ErrorCode::kIo, "no random bytes: " + identity::take_openssl_error());
    return base64(key) + "\n";
}

std::size_t envelope_overhead(const BackupKeys& keys) {
    return kEnvelopeHeaderSize + (keys.empty() ? 0 : kGcmTagSize) + kEnvelopeDigestSize;
}

Result<BufferSlice> seal_envelope(
    ByteView content,
    std::string_view place,
    const BackupKeys& keys,
    const Uuid& salt,
    bool compress
) {
    if (content.size() > kLargestEnvelopeContent)
        return fail(ErrorCode::kOutOfBounds, concat(place, " would hold more than 256 MiB"));
    BufferSlice compressed;
    if (compress) {
        SEALANE_TRY(compressed, kafka::compress(kafka::Codec::kZstd, content, 1));
    }
    const bool is_smaller = compress && compressed.size() < content.size();
    const ByteView payload = is_smaller ? compressed.view() : content;
    const std::size_t end = payload.size() + envelope_overhead(keys) - kEnvelopeDigestSize;
    MutableBuffer envelope(end + kEnvelopeDigestSize);
    std::byte* const out = envelope.data();
    const std::string id = keys.empty() ? std::string(kKeyIdSize, '\0') : id_of_key(keys.front());
    const unsigned flags = (is_smaller ? kIsCompressed : 0U) | (keys.empty() ? 0U : kIsEncrypted);
    std::ranges::copy(as_bytes(kEnvelopeMagic), out);
    store_be(out + kFormatAt, kBackupFormat);
    store_be(out + kEnvelopeFlagsAt, static_cast<std::uint16_t>(flags));
    store_be(out + kContentSizeAt, static_cast<std::uint32_t>(content.size()));
    std::ranges::copy(as_bytes(id), out + kKeyIdAt);
    std::ranges::copy(std::as_bytes(std::span(salt.bytes)), out + kSaltAt);
    const std::string_view header = as_text({out, kEnvelopeHeaderSize});
    std::byte* const body = out + kEnvelopeHeaderSize;
    if (keys.empty()) {
        if (!payload.empty()) std::memcpy(body, payload.data(), payload.size());
    } else if (!run_gcm(true, keys.front(), header, place, payload, body, body + payload.size())) {
        return fail(ErrorCode::kIo, "cannot encrypt: " + identity::take_openssl_error());
    }
    std::memcpy(out + end, digest_of_both(place, {out, end}).data(), kEnvelopeDigestSize);
    return std::move(envelope).freeze();
}

Result<BufferSlice> open_envelope(
    const BufferSlice& envelope, std::string_view place, const BackupKeys& keys
) {
    if (envelope.size() < kEnvelopeHeaderSize + kEnvelopeDigestSize)
        return damaged_envelope(place, "it is too short");
    const std::size_t end = envelope.size() - kEnvelopeDigestSize;
    const Sha256Bytes digest = digest_of_both(place, envelope.view().first(end));
    if (!envelope.text().starts_with(kEnvelopeMagic) ||
        !same_bytes(std::as_bytes(std::span(digest)), envelope.view().subspan(end)))
        return damaged_envelope(place, "its digest does not match its content and name");
    const auto format = load_be<std::int16_t>(envelope.data() + kFormatAt);
    const auto flags = load_be<std::uint16_t>(envelope.data() + kEnvelopeFlagsAt);
    const std::size_t size = load_be<std::uint32_t>(envelope.data() + kContentSizeAt);
    if (format != kBackupFormat || flags > (kIsCompressed | kIsEncrypted))
        return fail(
            ErrorCode::kUnsupported,
            concat(place, " has format ", format, ", which needs a later release of Sealane")
        );
    if (size > kLargestEnvelopeContent) return damaged_envelope(place, "it claims to be too large");
    BufferSlice content = envelope.slice(kEnvelopeHeaderSize, end - kEnvelopeHeaderSize);
    if ((flags & kIsEncrypted) != 0) {
        const std::string_view header = envelope.text().substr(0, kEnvelopeHeaderSize);
        SEALANE_TRY(content, decrypt_payload(header, content.view(), place, keys));
    } else if (!keys.empty()) {
        // Anybody who can write to the store could have forged it.
        return fail(
            ErrorCode::kPermissionDenied,
            concat(place, " is not encrypted, but a key file was given")
        );
    }
    if ((flags & kIsCompressed) != 0) {
        auto plain = kafka::decompress(kafka::Codec::kZstd, content.view(), size);
        if (!plain) return damaged_envelope(place, plain.error().detail());
        content = *std::move(plain);
    }
    if (content.size() != size) return damaged_envelope(place, "its size is wrong");
    return content;
}

BufferSlice envelope_digest(const BufferSlice& envelope) {
    if (envelope.size() < kEnvelopeDigestSize) return {};
    return BufferSlice::copy_of(envelope.view().last(kEnvelopeDigestSize));
}

}  // namespace sealane::backup
