# One function per kind of target. File lists are explicit; tests/lint finds files nobody compiles.
set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
# There are no modules, and CMake keeps sources that it scans for them out of shared units.
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
set(CMAKE_CXX_FLAGS_DEBUG "")
set(CMAKE_CXX_FLAGS_RELEASE "")
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)

set(SEALANE_OPTIMIZE "-O1" CACHE STRING "optimisation level")
set(SEALANE_DEBUG_INFO "-gline-tables-only" CACHE STRING "debug information; names of functions are there without")
set(SEALANE_SANITIZE "" CACHE STRING "sanitizers, comma separated")
option(SEALANE_FUZZ "build the libFuzzer harnesses" OFF)
option(SEALANE_COVERAGE "instrument for llvm-cov" OFF)
option(SEALANE_OPTIMIZE_COLD "also optimize the code that hardly ever runs (Unity.cmake)" OFF)
option(SEALANE_MUTANTS "plant historical bugs, chosen at run time (tests/simulation/mutants)" OFF)

# The compiler takes memory from the system in large pieces: that is a twentieth of its time.
set(launcher ${CMAKE_COMMAND} -E env
    GLIBC_TUNABLES=glibc.malloc.hugetlb=1:glibc.malloc.top_pad=268435456:glibc.malloc.trim_threshold=4294967296)
find_program(SEALANE_CCACHE ccache)
if(SEALANE_CCACHE)
    # What one clone has compiled serves all others: the directory that they lie in does not count.
    list(APPEND launcher CCACHE_BASEDIR=${CMAKE_SOURCE_DIR} CCACHE_NOHASHDIR=1
        CCACHE_PCH_EXTSUM=1 CCACHE_SLOPPINESS=pch_defines,time_macros
        ${CMAKE_SOURCE_DIR}/ops/cmake/compile ${SEALANE_CCACHE})
endif()
set(CMAKE_CXX_COMPILER_LAUNCHER ${launcher})
set(CMAKE_C_COMPILER_LAUNCHER ${launcher})

# What every such processor of the last ten years has, CRC32C in hardware first of all.
if(CMAKE_SYSTEM_PROCESSOR MATCHES "^(x86_64|amd64|AMD64)$")
    set(SEALANE_PROCESSOR -march=x86-64-v2)
elseif(CMAKE_SYSTEM_PROCESSOR MATCHES "^(aarch64|arm64)$")
    # As on x86-64, char is signed, and a multiplication is rounded before an addition uses it.
    set(SEALANE_PROCESSOR -march=armv8-a+crc -fsigned-char -ffp-contract=off)
else()
    set(SEALANE_PROCESSOR)
endif()

add_library(sealane_options INTERFACE)
target_include_directories(sealane_options INTERFACE ${CMAKE_SOURCE_DIR})
# A target may have an optimisation level of its own, the property SEALANE_OPTIMIZE.
set(own_level $<TARGET_PROPERTY:SEALANE_OPTIMIZE>)
target_compile_options(sealane_options INTERFACE
    $<IF:$<BOOL:${own_level}>,${own_level},${SEALANE_OPTIMIZE}> ${SEALANE_DEBUG_INFO} ${SEALANE_PROCESSOR} -fno-omit-frame-pointer
    -Wall -Wextra -Wpedantic -Wshadow -Wconversion -Wsign-conversion -Wnon-virtual-dtor
    -Wold-style-cast -Wcast-qual -Wundef -Wimplicit-fallthrough -Woverloaded-virtual -Werror)
# Assertions name files from the top of the tree: programs do not tell where they were built, and clones share ccache.
target_compile_options(sealane_options INTERFACE -fmacro-prefix-map=${CMAKE_SOURCE_DIR}/=)
# Only Debian and its derivatives put the version into the linker's name.
find_program(SEALANE_VERSIONED_LLD ld.lld-19)
if(SEALANE_VERSIONED_LLD AND NOT SEALANE_CONDA)
    target_link_options(sealane_options INTERFACE -fuse-ld=lld-19)
else()
    target_link_options(sealane_options INTERFACE -fuse-ld=lld)
endif()
# Only what is small is inlined, and instructions are chosen the quick way.
if(CMAKE_CXX_COMPILER_ID MATCHES Clang)
    set(SEALANE_LIGHTLY "SHELL:-mllvm -inline-threshold=25 -mllvm -fast-isel")
endif()
if(SEALANE_SANITIZE)
    # Every inlined copy would get checks of its own.
    target_compile_options(sealane_options INTERFACE
        -fsanitize=${SEALANE_SANITIZE} -fno-sanitize-recover=all ${SEALANE_LIGHTLY})
    target_link_options(sealane_options INTERFACE -fsanitize=${SEALANE_SANITIZE})
endif()
if(SEALANE_FUZZ)
    target_compile_definitions(sealane_options INTERFACE SEALANE_FUZZ=1)
endif()
# Every target needs this, because precompiled headers and inline functions have mutants too.
if(SEALANE_MUTANTS)
    target_compile_definitions(sealane_options INTERFACE SEALANE_MUTANTS=1)
endif()
if(SEALANE_COVERAGE)
    target_compile_options(sealane_options INTERFACE -fprofile-instr-generate -fcoverage-mapping)
    target_link_options(sealane_options INTERFACE -fprofile-instr-generate)
endif()

# KIND names a set of Precompiled.cmake. What Asio's headers refer to has to be linked with them.
function(sealane_precompile name kind)
    if(SEALANE_UNITY AND kind MATCHES "^(client|handler)$")
        set(kind shell)
    endif()
    if(SEALANE_PRECOMPILE)
        target_precompile_headers(${name} REUSE_FROM sealane_precompiled_${kind})
        if(NOT kind STREQUAL core)
            target_link_libraries(${name} PRIVATE sealane_asio sealane_asio_impl)
        endif()
    endif()
endfunction()

# Code that no record passes: it runs once a command, a heartbeat, or when somebody changes something. Optimised
# lightly, it compiles in half the time.
set(SEALANE_SELDOM_FOLDERS
    topology common/config common/identity common/telemetry common/placement mirror/app mirror/control
    broker/app broker/config broker/metadata broker/quorum broker/groups
    broker/api/cluster broker/api/configs broker/api/groups broker/api/security broker/api/transactions)

function(sealane_seldom name)
    set_property(TARGET ${name} PROPERTY SEALANE_SELDOM ON)
    if(SEALANE_OPTIMIZE STREQUAL "-O2")
        set_property(TARGET ${name} PROPERTY SEALANE_OPTIMIZE -O1)
    endif()
    target_compile_options(${name} PRIVATE ${SEALANE_LIGHTLY})
endfunction()

# sealane_library(NAME SOURCES a.cpp ... DEPS target ...)
function(sealane_library name)
    sealane_library_of_kind(shell ${name} ${ARGN})
endfunction()

# The same for code that includes most of common/client.
function(sealane_client_library name)
    sealane_library_of_kind(client ${name} ${ARGN})
endfunction()

# The same for code that includes broker/api/services.hpp.
function(sealane_handler_library name)
    sealane_library_of_kind(handler ${name} ${ARGN})
endfunction()

# SELDOM: sources of the same library that no record passes. OPTIMIZED: its work grows with its input, so it is
# optimized in units of its own, whatever its folder: lightly, and in packages fully.
function(sealane_library_of_kind kind name)
    cmake_parse_arguments(ARG "OPTIMIZED" "" "SOURCES;SELDOM;DEPS" ${ARGN})
    add_library(${name} STATIC ${ARG_SOURCES})
    target_link_libraries(${name} PUBLIC sealane_options ${ARG_DEPS})
    get_property(shared GLOBAL PROPERTY SEALANE_UNITS_ARE_SHARED)
    sealane_is_unoptimized(${name} unoptimized)
    if(SEALANE_SHARE_UNITS AND NOT shared AND NOT ARG_OPTIMIZED)
        set_property(GLOBAL APPEND PROPERTY SEALANE_LIBRARIES ${name})  # for sealane_share_units()
    elseif(SEALANE_SANITIZE AND unoptimized AND NOT ARG_OPTIMIZED)
        sealane_leave_unoptimized(${name})
        sealane_unity(${name})
    else()
        sealane_precompile(${name} ${kind})
        sealane_unity(${name})
    endif()
    foreach(folder IN LISTS SEALANE_SELDOM_FOLDERS)
        set(path ${CMAKE_SOURCE_DIR}/${folder})
        cmake_path(IS_PREFIX path ${CMAKE_CURRENT_SOURCE_DIR} seldom)
        if(seldom AND NOT (ARG_OPTIMIZED AND SEALANE_OPTIMIZE_COLD))
            sealane_seldom(${name})
        endif()
    endforeach()
    if(ARG_SELDOM)
        sealane_library_of_kind(${kind} ${name}_seldom SOURCES ${ARG_SELDOM} DEPS ${ARG_DEPS})
        sealane_seldom(${name}_seldom)
        # They call each other, and whoever links one has both.
        target_link_libraries(${name} PUBLIC ${name}_seldom)
        target_link_libraries(${name}_seldom PUBLIC ${name})
    endif()
endfunction()

# A library of deciders: standard library, common/base and common/kafka only. tests/lint checks it.
function(sealane_core_library name)
    sealane_library_of_kind(core ${name} ${ARGN})
    set_property(TARGET ${name} PROPERTY SEALANE_CORE ON)
endfunction()

# sealane_program(NAME SOURCES main.cpp ... DEPS target ...)
function(sealane_program name)
    cmake_parse_arguments(ARG "" "" "SOURCES;DEPS" ${ARGN})
    add_executable(${name} ${ARG_SOURCES})
    target_link_libraries(${name} PRIVATE sealane_options ${ARG_DEPS})
    sealane_precompile(${name} shell)
    sealane_unity(${name})
endfunction()
