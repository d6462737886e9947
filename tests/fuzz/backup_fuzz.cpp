// Any bytes as an object of a backup, as a key or credentials file, and as a response of a cloud.

#include "common/backup/envelope.hpp"
#include "common/backup/restore_plan.hpp"
#include "common/identity/sha256.hpp"
#include "common/store/bucket_protocol.hpp"
#include "common/store/credentials_file.hpp"

#include <cstdint>

namespace {

using namespace sealane;

// A digest needs no key, so the input gets the one that lets it reach the decoders behind it.
BufferSlice with_digest(std::string bytes) {
    const std::string digest = identity::sha256_hex("place" + bytes);
    for (std::size_t i = 0; i < digest.size(); i += 2)
        bytes += static_cast<char>(std::stoi(digest.substr(i, 2), nullptr, 16));
    return BufferSlice::copy_of(bytes);
}

void read_envelope(const BufferSlice& input) {
    const backup::BackupKeys keys{std::string(32, 'k')};
    const std::string header("SLBK\0\1", 6);
    for (const backup::BackupKeys& used : {keys, backup::BackupKeys{}}) {
        (void)backup::open_envelope(input, "place", used);
        (void)backup::open_envelope(with_digest(header + std::string(input.text())), "place", used);
        const auto sealed =
            backup::seal_envelope(input.view(), "place", used, {}, input.size() % 2 == 0);
        SEALANE_ASSERT(sealed && backup::open_envelope(*sealed, "place", used) == input);
    }
}

void read_manifest(const BufferSlice& input) {
    if (const auto section = kafka::decode<backup::Section>(input, 0))
        SEALANE_ASSERT(kafka::decode<backup::Section>(*kafka::encode(*section, 0), 0) == *section);
    if (const auto checkpoint = kafka::decode<backup::Checkpoint>(input, 0))
        (void)backup::PackMark::decode(checkpoint->packs);
    const auto manifest = kafka::decode<backup::Manifest>(input, 0);
    if (!manifest) return;
    SEALANE_ASSERT(kafka::decode<backup::Manifest>(*kafka::encode(*manifest, 0), 0) == *manifest);
    backup::FoundPoint found;
    found.point.advance(*manifest);
    (void)backup::plan_restore(found, {{}, "{topic}.restored"});
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* bytes, std::size_t size) {
    const BufferSlice input = BufferSlice::copy_of(std::as_bytes(std::span(bytes, size)));
    read_envelope(input);
    read_manifest(input);
    const std::string text(input.text());
    (void)backup::parse_backup_keys(text);
    const runtime::HttpReply reply{400, {}, input};
    (void)store::bucket_error_of(reply, true);
    (void)store::parse_issued_credentials(text, WallTime{0});
    for (const std::string scheme : {"s3://", "gs://", "az://"}) {
        (void)store::protocol_for({.url = scheme + text});
        (void)store::protocol_for({.url = scheme + "a/b", .endpoint = text});
        (void)store::parse_credentials({scheme}, text);
        const auto protocol = store::protocol_for({scheme + "a/b"}).value();
        (void)protocol->parse_listing(text);
        store::BucketRules rules;
        for (const auto& [what, request] : protocol->rule_requests())
            (void)protocol->add_rules(request, reply, rules);
        (void)store::judge_rules(rules, {});
    }
    return 0;
}
