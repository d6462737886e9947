#include "broker/pair/identity_set.hpp"

#include "common/kafka/messages/pair.hpp"

#include <algorithm>
#include <cmath>

namespace sealane::broker {
namespace {

constexpr std::string_view kFakeSaltFamily = "sasl";
constexpr std::size_t kLongestReplicatedSalt = 1024;

bool is_sound_credential(const kafka::UserScramCredentialRecord& record) {
    using identity::ScramMechanism;
    const ScramMechanism mechanism{record.mechanism};
    const std::size_t key_bytes = mechanism == ScramMechanism::kSha256 ? 32 : 64;
    return (mechanism == ScramMechanism::kSha256 || mechanism == ScramMechanism::kSha512) &&
           !record.name.empty() && !record.salt.empty() &&
           record.salt.size() <= kLongestReplicatedSalt && record.stored_key.size() == key_bytes &&
           record.server_key.size() == key_bytes &&
           record.iterations >= identity::kMinScramIterations &&
           record.iterations <= identity::kMaxScramIterations;
}

bool belongs_in_identity_set(const AnyMetadataRecord& record) {
    if (const auto* credential = std::get_if<kafka::UserScramCredentialRecord>(&record))
        return is_sound_credential(*credential);
    if (const auto* quota = std::get_if<kafka::ClientQuotaRecord>(&record))
        return std::isfinite(quota->value) && quota->value > 0;
    if (const auto* extension = std::get_if<ExtensionRecord>(&record))
        return extension->family == kFakeSaltFamily;
    return std::holds_alternative<kafka::AccessControlEntryRecord>(record);
}

Status check_identity_set_size(std::size_t bytes) {
    if (bytes <= kMaxIdentitySetBytes) return {};
    return fail(
        ErrorCode::kPolicyViolation,
        "the users, ACLs and quotas of a pair are limited to 1 MB, and would need " +
            std::to_string(bytes) + " bytes; use prefixed ACLs, or remove some"
    );
}

}  // namespace

Result<IdentitySet> read_identity_set(const BufferSlice& bytes) {
    IdentitySet set;
    if (bytes.empty()) return set;
    SEALANE_CHECK(check_identity_set_size(bytes.size()));
    SEALANE_TRY(const auto stored, kafka::decode<kafka::PairIdentityRecords>(bytes, 0));
    if (stored.revision < 0 || stored.revision > INT64_MAX / 2)
        return fail(ErrorCode::kMalformed, "the revision is out of range");
    set.authority = stored.authority;
    set.far_turn = stored.far_turn;
    set.first_far_turn = stored.first_far_turn;
    set.revision = stored.revision;
    for (const auto& one : stored.records) {
        SEALANE_TRY(const auto record, decode_metadata_record(one.bytes));
        if (!record || !belongs_in_identity_set(*record))
            return fail(ErrorCode::kMalformed, "a record is no valid user, ACL or quota");
        SEALANE_CHECK(set.image.apply(*record));
    }
    return set;
}

Result<BufferSlice> write_identity_set(
    IdentitySet set, const Records& changes, IdentityAuthor primary
) {
    for (const MetadataRecord& change : changes) SEALANE_CHECK(set.image.apply(change));
    Records records;
    set.image.security().add_records(records);
    for (const auto& [name, value] : set.image.extensions(kFakeSaltFamily))
        records.emplace_back(ExtensionRecord{std::string(kFakeSaltFamily), name, value});
    const std::int32_t turn = std::max(primary.far_turn, 0);
    kafka::PairIdentityRecords stored{
        primary.authority, set.revision + 1, {}, turn, set.revision == 0 ? turn : set.first_far_turn
    };
    for (const MetadataRecord& record : records) {
        if (!belongs_in_identity_set(record))
            return fail(ErrorCode::kInvalidRequest, "the standby would refuse this entry");
        SEALANE_TRY(stored.records.emplace_back().bytes, encode_metadata_record(record));
    }
    SEALANE_TRY(BufferSlice bytes, kafka::encode(stored, 0));
    SEALANE_CHECK(check_identity_set_size(bytes.size()));
    return bytes;
}

bool supersedes(const IdentitySet& offered, IdentityAuthor primary, const IdentitySet& stored) {
    if (primary.far_turn >= 0 && stored.revision > 0) {
        // A side that had no set, because it is new or was rebuilt, must not replace the pair's.
        if (offered.revision == 0) return false;
        if (offered.first_far_turn != stored.first_far_turn)
            return offered.first_far_turn < stored.first_far_turn;
        if (primary.far_turn > stored.far_turn) return true;
    }
    if (primary.authority != stored.authority) return primary.authority > stored.authority;
    return offered.revision > stored.revision;
}

}  // namespace sealane::broker
