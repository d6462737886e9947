# How tests and fuzzers are declared.

# What tests share. It is quicker to compile than to run, so it is not optimized.
function(sealane_test_library name)
    sealane_library_of_kind(test ${name} ${ARGN})
    target_link_libraries(${name} PRIVATE GTest::gmock)
    set_property(TARGET ${name} PROPERTY SEALANE_OPTIMIZE -O0)
endfunction()

# All that ctest runs, without benchmarks and other tools.
add_custom_target(sealane_tests)
# What a plain ops/test runs: the programs of tests/unit that start no server and have neither LONG nor TIMEOUT.
# In ctest they have the label "quick".
add_custom_target(sealane_quick_tests)

# A limit ends a test that hangs, and says nothing of speed: sanitizers and a busy host together slow one down fiftyfold.
set(SEALANE_TIME_FACTOR 1)
if(SEALANE_SANITIZE)
    set(SEALANE_TIME_FACTOR 6)
endif()

function(sealane_time_limit name seconds)
    math(EXPR seconds "${seconds} * ${SEALANE_TIME_FACTOR}")
    set_tests_properties(${name} PROPERTIES TIMEOUT ${seconds} COST ${seconds})  # long ones begin first
endfunction()

function(sealane_test_each_suite name seconds)
    math(EXPR seconds "${seconds} * ${SEALANE_TIME_FACTOR}")
    file(CONFIGURE OUTPUT ${name}_suites.cmake @ONLY CONTENT [[
include("@CMAKE_SOURCE_DIR@/ops/cmake/Suites.cmake")
sealane_add_suites(@name@ "@CMAKE_RUNTIME_OUTPUT_DIRECTORY@/@name@" @seconds@)
]])
    set_property(DIRECTORY APPEND PROPERTY TEST_INCLUDE_FILES ${CMAKE_CURRENT_BINARY_DIR}/${name}_suites.cmake)
endfunction()

# sealane_test(NAME SOURCES x_test.cpp ... DEPS target ...): one GoogleTest program.
# LONG: it runs for longer than optimizing it takes. TIMEOUT: each suite is a ctest entry with this limit in seconds.
function(sealane_test name)
    cmake_parse_arguments(ARG "LONG" "TIMEOUT" "SOURCES;DEPS" ${ARGN})
    add_executable(${name} ${ARG_SOURCES})
    target_link_libraries(${name} PRIVATE sealane_options ${ARG_DEPS} GTest::gtest_main GTest::gmock)
    set(limit 120)
    if(ARG_LONG)
        set(headers shell)  # the headers for tests are precompiled without optimization
        set(limit 300)
    elseif(sealane_broker IN_LIST ARG_DEPS AND sealane_mirror IN_LIST ARG_DEPS)
        set(headers link_test)
    elseif(sealane_broker IN_LIST ARG_DEPS)
        set(headers broker_test)
    else()
        set(headers test)
    endif()
    if(ARG_LONG)
        sealane_seldom(${name})
    else()
        set_property(TARGET ${name} PROPERTY SEALANE_OPTIMIZE -O0)
    endif()
    sealane_precompile(${name} ${headers})
    sealane_unity(${name})
    add_dependencies(sealane_tests ${name})
    if(ARG_TIMEOUT)
        sealane_test_each_suite(${name} ${ARG_TIMEOUT})
        return()
    endif()
    add_test(NAME ${name} COMMAND ${name})
    sealane_time_limit(${name} ${limit})
    if(headers STREQUAL "test" AND CMAKE_CURRENT_SOURCE_DIR MATCHES "/tests/unit/")
        add_dependencies(sealane_quick_tests ${name})
        set_tests_properties(${name} PROPERTIES LABELS quick)
    endif()
endfunction()

add_custom_target(sealane_fuzzers)

# sealane_fuzz(NAME SOURCES x_fuzz.cpp PARSERS library ... DEPS target ...): only in the fuzz preset.
# The branches of the harness and its PARSERS guide the fuzzer. Counting those of other code would only slow the build.
function(sealane_fuzz name)
    cmake_parse_arguments(ARG "" "" "SOURCES;PARSERS;DEPS" ${ARGN})
    if(SEALANE_FUZZ)
        add_executable(${name} ${ARG_SOURCES})
        target_link_options(${name} PRIVATE -fsanitize=fuzzer)
        add_dependencies(sealane_fuzzers ${name})
        set(coverage -fsanitize-coverage=inline-8bit-counters,indirect-calls,trace-cmp,pc-table,stack-depth)
        foreach(target IN ITEMS ${name} ${ARG_PARSERS})
            target_compile_options(${target} PRIVATE ${coverage})
        endforeach()
    else()
        # Not built, but in the compilation database, where clang-tidy looks for it.
        add_library(${name} OBJECT EXCLUDE_FROM_ALL ${ARG_SOURCES})
    endif()
    target_link_libraries(${name} PRIVATE sealane_options ${ARG_PARSERS} ${ARG_DEPS})
endfunction()
