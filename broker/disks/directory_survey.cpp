#include "broker/disks/directory_survey.hpp"

#include "broker/log/directory/log_directory.hpp"
#include "broker/log/segment/segment_name.hpp"
#include "broker/metadata/topic_decisions.hpp"
#include "common/base/text.hpp"

namespace sealane::broker {

using runtime::Task;

namespace {

template <class T>
Task<Result<T>> read_decoded(
    runtime::FileSystem& files, std::string path, Result<T> (*decode)(std::string_view)
) {
    SEALANE_CO_TRY(const auto text, co_await runtime::read_file(files, path, kMaxLogTextFile));
    Result<T> decoded = decode(text.text());
    if (!decoded) co_return fail(decoded.error().in(path));
    co_return decoded;
}

}  // namespace

Task<Result<DirectorySurvey>> survey_directory(
    runtime::FileSystem& files, FoundDirectory directory, bool is_one_of_several
) {
    DirectorySurvey survey{std::move(directory)};
    FoundDirectory& found = survey.found;
    const auto entries = co_await files.list(found.path);
    if (!entries) {
        // Opening the only directory gives the more useful error.
        if (is_one_of_several && entries.error().code() != ErrorCode::kNotFound)
            found.failure = entries.error();
        co_return survey;
    }
    const auto has_entry = [&entries](std::string_view name) {
        return std::ranges::count(*entries, name, &runtime::DirectoryEntry::name) > 0;
    };
    // Kafka's directories and meta.properties have the names of ours, but other contents.
    if (has_entry("bootstrap.checkpoint") || has_entry("cleaner-offset-checkpoint")) {
        co_return fail(
            ErrorCode::kBadConfig,
            found.path +
                " holds data of Apache Kafka, which stays as it is: name another log.dir, and "
                "carry the topics over with a mirror"
        );
    }
    for (const auto& entry : *entries)
        if (entry.is_directory && parse_partition_directory(entry.name)) ++survey.partitions;
    found.has_metadata = has_entry(concat(kMetadataTopic, "-0"));
    found.accepts_loss = has_entry(kAcceptLossFile);
    // If this copy of the list is damaged, another directory's is used.
    if (has_entry(kDirectoryListFile))
        found.list = (co_await read_decoded(
                          files, concat(found.path, "/", kDirectoryListFile), decode_directory_list
                      ))
                         .value_or(DirectoryList());
    if (!has_entry(kIdentityFile) || (!is_one_of_several && found.list.empty())) co_return survey;
    const auto identity = co_await read_decoded(
        files, concat(found.path, "/", kIdentityFile), decode_directory_identity
    );
    if (identity) {
        found.id = identity->directory_id;
    } else {
        found.failure = identity.error();
    }
    co_return survey;
}

}  // namespace sealane::broker
