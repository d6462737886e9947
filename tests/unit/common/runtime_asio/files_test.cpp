// Linux files: round trips, errors with their paths, locks.

#include "common/runtime/at_once.hpp"
#include "common/runtime/file_time.hpp"
#include "common/runtime/task_group.hpp"
#include "common/runtime_asio/error_map.hpp"
#include "tests/unit/common/runtime_asio/world_fixture.hpp"

#include <fcntl.h>
#include <filesystem>
#include <fstream>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <thread>
#include <unistd.h>

namespace sealane::asio_runtime {
namespace {

using runtime::OpenMode;
using runtime::Task;

class Files : public WorldTest {
 protected:
    runtime::FileSystem& files() { return world_.files(); }
};

TEST_F(Files, GatheredSyncsEachGetTheirOwnAnswer) {
    run([this]() -> Task<void> {
        std::vector<std::string> names;
        for (int i = 0; i < 100; ++i)
            names.push_back(i == 50 ? "/dev/null" : path(std::to_string(i)));
        std::vector<std::string> refused;
        const auto write = [this, &refused](std::string name) -> Task<void> {
            const auto file = *co_await files().open(name, OpenMode::kCreate);
            EXPECT_TRUE(co_await file->write_at(0, BufferSlice::copy_of(name)));
            if (!co_await file->sync()) refused.push_back(name);
            EXPECT_TRUE(co_await files().sync_directory(path("")));
        };
        files().gather_syncs(true);
        co_await runtime::for_each_at_once<std::string>(world_, names, write, 20);
        EXPECT_EQ(refused, std::vector<std::string>{"/dev/null"}) << "which cannot be synced";
    });
}

// The appends outrun the disk, so a sync that followed them would never end.
TEST_F(Files, TheSyncOfALargeBacklogEndsWhileAppendsContinue) {
    run([this]() -> Task<void> {
        const auto file = *co_await files().open(path("large"), OpenMode::kCreate);
        const BufferSlice byte = BufferSlice::copy_of("x");
        constexpr std::uint64_t kStride = 40U << 20U;
        constexpr std::uint64_t kMostAppends = 20'000;
        std::uint64_t appends = 0;
        for (; appends < 2; ++appends)
            EXPECT_TRUE(co_await file->write_at(appends * kStride, byte));
        bool is_synced = false;
        runtime::TaskGroup syncs(world_);
        syncs.spawn([&]() -> Task<void> {
            EXPECT_TRUE(co_await file->sync());
            is_synced = true;
        });
        for (; !is_synced && appends < kMostAppends; ++appends) {
            EXPECT_TRUE(co_await file->write_at(appends * kStride, byte));
            co_await world_.sleep(1ms);
        }
        EXPECT_TRUE(is_synced);
        co_await syncs.join();
    });
}

TEST_F(Files, WhatIsWrittenIsRead) {
    run([this]() -> Task<void> {
        auto file = *co_await files().open(path("a"), OpenMode::kCreate);
        BufferChain chain;
        for (int i = 0; i < 2500; ++i) chain.append(BufferSlice::copy_of(std::to_string(i) + ","));
        EXPECT_TRUE(co_await file->write_at(3, chain));
        EXPECT_TRUE(co_await file->sync());
        EXPECT_EQ(*file->size(), 3 + chain.size());
        const auto all = co_await file->read_at(0, 1 << 20);
        EXPECT_EQ(all->size(), 3 + chain.size());
        EXPECT_EQ(
            all->text().substr(0, 9),
            std::string_view(
                "\0\0\0"
                "0,1,2,",
                9
            )
        );
        EXPECT_EQ((*co_await file->read_at(5, 4)).text(), "1,2,");
        EXPECT_TRUE((*co_await file->read_at(1 << 20, 10)).empty());
        EXPECT_TRUE(co_await file->truncate(5));
        EXPECT_EQ(*file->size(), 5U);
    });
}

TEST_F(Files, KnowWhenTheyWereChanged) {
    run([this]() -> Task<void> {
        const WallTime before = world_.wall();
        auto file = *co_await files().open(path("dated"), OpenMode::kCreate);
        EXPECT_TRUE(co_await file->write_at(0, BufferSlice::copy_of("x")));
        runtime::FileTime& time = runtime::time_of(*file);
        EXPECT_GE(time.modified()->ms, before.ms - 1000);  // file systems use a coarser clock
        EXPECT_LE(time.modified()->ms, world_.wall().ms);
        for (const std::int64_t at : {1'234'567'890'123L, -1'500L}) {
            EXPECT_TRUE(time.set_modified(WallTime{at}));
            EXPECT_EQ(time.modified()->ms, at);
        }
    });
}

TEST_F(Files, ColdPagesAreRead) {
    run([this]() -> Task<void> {
        const std::string content(3 << 20, 'c');
        auto file = *co_await files().open(path("cold"), OpenMode::kCreate);
        EXPECT_TRUE(co_await file->write_at(0, BufferSlice::copy_of(content)));
        EXPECT_TRUE(co_await file->sync());
        const int fd = ::open(path("cold").c_str(), O_RDONLY);
        EXPECT_EQ(::posix_fadvise(fd, 1 << 20, 1 << 20, POSIX_FADV_DONTNEED), 0);
        ::close(fd);
        EXPECT_EQ((*co_await file->read_at(0, 4 << 20)).text(), content);
    });
}

TEST_F(Files, HugeReadsAllocateNoMoreThanTheFile) {
    run([this]() -> Task<void> {
        auto file = *co_await files().open(path("small"), OpenMode::kCreate);
        EXPECT_TRUE(co_await file->write_at(0, BufferSlice::copy_of("abc")));
        EXPECT_EQ((*co_await file->read_at(1, std::size_t{1} << 50U)).text(), "bc");
    });
}

TEST_F(Files, ErrorsHaveCodeAndPath) {
    run([this]() -> Task<void> {
        const auto absent = co_await files().open(path("absent"), OpenMode::kRead);
        EXPECT_EQ(absent.error().code(), ErrorCode::kNotFound);
        EXPECT_NE(absent.error().detail().find(path("absent")), std::string::npos);
        EXPECT_TRUE(co_await files().open(path("once"), OpenMode::kCreateExclusive));
        const auto again = co_await files().open(path("once"), OpenMode::kCreateExclusive);
        EXPECT_EQ(again.error().code(), ErrorCode::kAlreadyExists);
        EXPECT_EQ((co_await files().remove(path("absent"))).error().code(), ErrorCode::kNotFound);
        EXPECT_EQ((co_await files().list(path("absent"))).error().code(), ErrorCode::kNotFound);
        const auto below_file = co_await files().make_directories(path("once/below"));
        EXPECT_FALSE(below_file);
        auto full = co_await files().open("/dev/full", OpenMode::kReadWrite);
        EXPECT_TRUE(full);
        const Status written = co_await (*full)->write_at(0, BufferSlice::copy_of("x"));
        EXPECT_EQ(written.error().code(), ErrorCode::kNoSpace);
        EXPECT_NE(written.error().detail().find("/dev/full"), std::string::npos);
    });
}

TEST_F(Files, MissingPermissionNamesTheOwner) {
    std::filesystem::path foreign = "/";
    std::string owner = "root";
    if (::geteuid() == 0) {
        foreign = path("foreign");
        owner = "54321";  // an id without an account
        std::filesystem::create_directory(foreign);
        ASSERT_EQ(::chown(foreign.c_str(), 54'321, 54'321), 0);
    }
    const Error denied = path_error(EACCES, "open", foreign / "deep" / ".lock");
    EXPECT_EQ(denied.code(), ErrorCode::kPermissionDenied);
    const std::string whose =
        "Permission denied; " + foreign.string() + " belongs to user " + owner;
    EXPECT_NE(denied.detail().find(whose), std::string::npos) << denied.detail();
    const Error missing = path_error(ENOENT, "open", foreign / "deep");
    EXPECT_EQ(missing.detail().find("belongs"), std::string::npos) << missing.detail();
}

TEST_F(Files, DirectoriesAreMadeListedAndRemoved) {
    run([this]() -> Task<void> {
        EXPECT_TRUE(co_await files().make_directories(path("d/e/f")));
        EXPECT_TRUE(co_await files().make_directories(path("d/e/f")));
        std::ofstream(path("d/b")) << "12345";
        std::ofstream(path("d/a")) << "1";
        const auto entries = *co_await files().list(path("d"));
        const std::vector<runtime::DirectoryEntry> expected = {
            {"a", false, 1}, {"b", false, 5}, {"e", true, 0}
        };
        EXPECT_EQ(entries, expected);
        EXPECT_TRUE(co_await files().rename(path("d/a"), path("d/b")));
        EXPECT_TRUE(co_await files().sync_directory(path("d")));
        EXPECT_EQ((*co_await files().list(path("d"))).size(), 2U);
        EXPECT_TRUE(co_await files().remove_tree(path("d")));
        EXPECT_TRUE(co_await files().remove_tree(path("d")));
        EXPECT_FALSE(std::filesystem::exists(path("d")));
        EXPECT_GT(*co_await files().free_bytes(directory_), 0U);
        EXPECT_GE(
            *co_await files().total_bytes(directory_), *co_await files().free_bytes(directory_)
        );
    });
}

TEST_F(Files, AtomicReplacementLeavesNoTemporaryFile) {
    run([this]() -> Task<void> {
        EXPECT_TRUE(
            co_await write_file_atomically(files(), path("m"), BufferSlice::copy_of("one, long"))
        );
        EXPECT_TRUE(co_await write_file_atomically(files(), path("m"), BufferSlice::copy_of("two"))
        );
        EXPECT_EQ((*co_await read_file(files(), path("m"), 100)).text(), "two");
        EXPECT_EQ((*co_await files().list(directory_)).size(), 1U);
    });
}

TEST_F(Files, SecondLockIsRefusedAndNamesTheHolder) {
    run([this]() -> Task<void> {
        auto held = co_await files().lock(path(".lock"));
        EXPECT_TRUE(held);
        const auto second = co_await files().lock(path(".lock"));
        EXPECT_EQ(second.error().code(), ErrorCode::kLocked);
        EXPECT_NE(second.error().detail().find(std::to_string(::getpid())), std::string::npos);
        held->reset();
        EXPECT_TRUE(co_await files().lock(path(".lock")));
    });
}

TEST_F(Files, AFileMayDieWhileItIsSynced) {
    run([this]() -> Task<void> {
        runtime::TaskGroup group(world_);
        for (int i = 0; i < 20; ++i) {
            group.spawn([this, i]() -> Task<void> {
                auto file = *co_await files().open(path(std::to_string(i)), OpenMode::kCreate);
                EXPECT_TRUE(co_await file->write_at(0, BufferSlice::copy_of("x")));
                EXPECT_TRUE(co_await file->sync());
            });
        }
        co_await group.join();
        EXPECT_EQ((*co_await files().list(directory_)).size(), 20U);
    });
}

// Runs `body` in a World whose threads get `error` from that system call. With 0, it returns 0.
void run_with_failing_call(
    std::uint32_t call, std::uint32_t error, const std::function<Task<void>(AsioWorld&)>& body
) {
    std::thread([&] {
        std::array<sock_filter, 4> steps{{
            {BPF_LD | BPF_ABS, 0, 0, offsetof(seccomp_data, nr)},
            {BPF_JMP | BPF_JEQ, 0, 1, call},
            {BPF_RET, 0, 0, SECCOMP_RET_ERRNO | error},
            {BPF_RET, 0, 0, SECCOMP_RET_ALLOW},
        }};
        const sock_fprog filter{steps.size(), steps.data()};
        ASSERT_EQ(::prctl(PR_SET_NO_NEW_PRIVS, 1L, 0L, 0L, 0L), 0);
        ASSERT_EQ(::prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &filter), 0);
        StderrLogSink sink(runtime::LogLevel::kWarning);
        AsioWorld world(sink, {});
        (void)world.run([&](StopSignal&) -> Task<int> {
            co_await body(world);
            co_return 0;
        });
    }).join();
}

TEST_F(Files, AReadSurvivesAFalseEndOfFileAndADeniedPreadv2) {
    std::ofstream(path("log")) << "records";
    for (const int error : {0, EPERM, ENOSYS, EINVAL}) {
        std::string text;
        run_with_failing_call(
            SYS_preadv2,
            static_cast<std::uint32_t>(error),
            [&](AsioWorld& world) -> Task<void> {
                const auto file = *co_await world.files().open(path("log"), OpenMode::kRead);
                for (const std::uint64_t at : {0U, 4U, 7U}) {
                    const auto bytes = co_await file->read_at(at, 4);
                    text += bytes ? bytes->text() : "?";
                }
            }
        );
        EXPECT_EQ(text, "records") << error;
    }
}

TEST_F(Files, GatheredSyncsSurviveADeniedSyncFileRange) {
    run_with_failing_call(SYS_sync_file_range, EPERM, [&](AsioWorld& world) -> Task<void> {
        const auto sync = [&world](std::string name) -> Task<void> {
            const auto file = *co_await world.files().open(name, OpenMode::kCreate);
            EXPECT_TRUE(co_await file->sync());
        };
        const std::vector<std::string> names(20, path("log"));
        world.files().gather_syncs(true);
        co_await runtime::for_each_at_once<std::string>(world, names, sync, names.size());
    });
}

}  // namespace
}  // namespace sealane::asio_runtime
