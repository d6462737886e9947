#include "mirror/backup/generation_audit.hpp"

#include "common/backup/checkpoint_walk.hpp"
#include "common/base/text.hpp"

#include <algorithm>
#include <iterator>

namespace sealane::mirror {

using runtime::Task;

namespace {

constexpr std::int64_t kAuditedBytes = 64 << 20;

}  // namespace

void GenerationAudit::add(const backup::Manifest& manifest) {
    ++manifests_;
    add_packs(manifest);
}

void GenerationAudit::add_packs(const backup::Manifest& manifest) {
    if (!manifest.sections.empty()) ++manifests_with_packs_;
    std::ranges::copy(backup::PackMark::all_of(manifest), std::back_inserter(packs_));
}

Task<Status> GenerationAudit::run(backup::Archive& archive, std::int64_t manifests_read) {
    // A listing need not show what is stored after it began.
    const std::int64_t stored = manifests_;
    SEALANE_CO_TRY(backup::Generation listed, co_await archive.list_generation(generation_));
    listed.versions.erase(listed.versions.lower_bound(stored), listed.versions.end());
    for (std::int64_t number = 0; number < stored; ++number)
        if (!listed.versions.contains(number))
            co_return fail(
                ErrorCode::kCorrupt, backup::manifest_key(generation_, number) + " is missing"
            );
    const auto inherit = [this](const backup::ChainedManifest& next) -> Task<Result<bool>> {
        if (tasks_.stopping()) co_return fail(Error::stopped());
        if (inherited_read_ == inherited_) co_return false;
        add_packs(next.manifest);
        co_return ++inherited_read_ < inherited_;
    };
    const auto inherit_all = [this](backup::ManifestRange range, const backup::Checkpoint& sum) {
        if (range.end() > inherited_) return false;
        std::ranges::copy(backup::PackMark::decode(sum.packs), std::back_inserter(packs_));
        if (!sum.packs.empty()) manifests_with_packs_ += range.count;
        inherited_read_ = range.end();
        return true;
    };
    if (inherited_read_ < inherited_)
        SEALANE_CO_CHECK(co_await backup::walk_with_checkpoints(
            archive, listed, inherited_read_, inherit_all, inherit
        ));
    SEALANE_CO_CHECK(co_await compare_packs(archive));
    // An idle link reads few objects, and a busy one about as many as it has written.
    const std::int64_t busy = std::min<std::int64_t>(std::exchange(manifests_with_packs_, 0), 1000);
    co_return co_await read_some(archive, listed, std::min(stored, manifests_read + busy));
}

Task<Status> GenerationAudit::compare_packs(backup::Archive& archive) {
    const std::size_t stored = packs_.size();
    SEALANE_CO_TRY(
        const auto listing, co_await backup::PackListing::read(archive.store(), generation_)
    );
    for (std::size_t i = 0; i < stored; ++i)
        if (const std::string_view fault = listing.fault_of(packs_[i]); !fault.empty())
            co_return fail(
                ErrorCode::kCorrupt,
                concat(backup::packs_prefix(generation_), packs_[i].id_prefix(), "* ", fault)
            );
    co_return Status{};
}

Task<Status> GenerationAudit::read_some(
    backup::Archive& archive, const backup::Generation& listed, std::int64_t manifests
) {
    std::int64_t bytes = kAuditedBytes;
    const auto visit = [&](const backup::ChainedManifest& next) -> Task<Result<bool>> {
        const auto& sections = next.manifest.sections;
        while (next_section_ < sections.size()) {
            if (bytes <= 0 || tasks_.stopping()) co_return false;
            std::vector<backup::SectionEntry> pack;
            for (std::size_t i = next_section_;
                 i < sections.size() && sections[i].pack == sections[next_section_].pack;
                 ++i) {
                pack.push_back(sections[i]);
                bytes -= sections[i].size;
            }
            for (const auto& section : co_await archive.read_sections(pack))
                SEALANE_CO_CHECK(section);
            next_section_ += pack.size();
        }
        next_section_ = 0;
        next_manifest_ = next.number + 1;
        co_return --manifests > 0;
    };
    while (manifests > 0 && bytes > 0 && !tasks_.stopping()) {
        if (next_manifest_ > listed.last_manifest()) next_manifest_ = 0;
        SEALANE_CO_CHECK(co_await archive.walk(listed, next_manifest_, visit));
    }
    co_return Status{};
}

}  // namespace sealane::mirror
