#pragma once
// The envelope around everything that a backup or a tier stores: format version, compression,
// encryption and a digest. common/backup/README.md describes the bytes.

#include "common/base/buffer.hpp"
#include "common/base/ids.hpp"
#include "common/base/result.hpp"

#include <string>
#include <vector>

namespace sealane::backup {

inline constexpr std::int16_t kBackupFormat = 1;
inline constexpr std::size_t kLargestEnvelopeContent = 256U << 20U;

// Keys of 32 bytes. The first one encrypts, and each one decrypts. Empty: no encryption.
using BackupKeys = std::vector<std::string>;
// A key file has one key in base64 on each line. Errors quote nothing from it.
[[nodiscard]] Result<BackupKeys> parse_backup_keys(std::string_view text);
// The text of a file with one new key.
[[nodiscard]] Result<std::string> new_backup_key();

// The bytes that an envelope adds to content that is not compressed.
[[nodiscard]] std::size_t envelope_overhead(const BackupKeys& keys);
// `place` says where the envelope is stored, and it opens only with the same place. `salt` must
// never repeat.
[[nodiscard]] Result<BufferSlice> seal_envelope(
    ByteView content,
    std::string_view place,
    const BackupKeys& keys,
    const Uuid& salt,
    bool compress
);
// kCorrupt: it is damaged or was moved. kPermissionDenied: it needs another key, or it is not
// encrypted although there are keys. kUnsupported: a later release wrote it.
[[nodiscard]] Result<BufferSlice> open_envelope(
    const BufferSlice& envelope, std::string_view place, const BackupKeys& keys
);
// The SHA-256 that ends an envelope. Empty if the envelope is too short.
[[nodiscard]] BufferSlice envelope_digest(const BufferSlice& envelope);

}  // namespace sealane::backup
