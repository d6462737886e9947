# Precompiled headers, one set for each kind of target: what nearly every file of that kind includes anyway
# costs a first build once instead of hundreds of times. Files include what they use all the same.
# A change to a header of a set recompiles all users of the set, so CORE and RUNTIME have only headers that rarely change.
option(SEALANE_PRECOMPILE "precompiled headers" ON)

set(SEALANE_PRECOMPILED_CORE
    <algorithm> <array> <bit> <charconv> <chrono> <compare> <concepts> <cstdint> <cstring> <deque>
    <expected> <functional> <limits> <list> <map> <memory> <optional> <ranges> <set> <span> <string>
    <string_view> <tuple> <utility> <variant> <vector>
    [["common/base/buffer.hpp"]] [["common/base/result.hpp"]])
# Asio's coroutines come with these.
set(SEALANE_PRECOMPILED_RUNTIME
    [["common/runtime/event.hpp"]]
    [["common/runtime/task_group.hpp"]]
    [["common/runtime/world.hpp"]])
set(SEALANE_PRECOMPILED_JSON <boost/json/array.hpp> <boost/json/object.hpp>)
# What talks to clusters, and shows what they say.
set(SEALANE_PRECOMPILED_CLIENT
    ${SEALANE_PRECOMPILED_JSON}
    [["common/client/admin.hpp"]] [["common/client/committed_offsets.hpp"]] [["common/client/consumer.hpp"]]
    [["common/client/list_offsets.hpp"]])
# What handlers of requests work with: the metadata, the partitions, the quorum.
set(SEALANE_PRECOMPILED_HANDLER [["broker/api/registry.hpp"]] [["broker/api/services.hpp"]])

# Compiled for the sake of its headers.
function(sealane_precompiled_set name)
    cmake_parse_arguments(ARG "" "" "HEADERS;DEPS" ${ARGN})
    file(CONFIGURE OUTPUT precompiled.cpp CONTENT "// nothing\n")
    add_library(${name} OBJECT ${CMAKE_BINARY_DIR}/precompiled.cpp)
    target_link_libraries(${name} PRIVATE sealane_options ${ARG_DEPS})
    target_precompile_headers(${name} PRIVATE ${ARG_HEADERS})
endfunction()

if(SEALANE_PRECOMPILE)
    sealane_precompiled_set(sealane_precompiled_core HEADERS ${SEALANE_PRECOMPILED_CORE})
    sealane_precompiled_set(sealane_precompiled_shell
        HEADERS ${SEALANE_PRECOMPILED_CORE} ${SEALANE_PRECOMPILED_RUNTIME} DEPS sealane_asio)
    sealane_precompiled_set(sealane_precompiled_command
        HEADERS ${SEALANE_PRECOMPILED_CORE} ${SEALANE_PRECOMPILED_RUNTIME} ${SEALANE_PRECOMPILED_JSON}
        DEPS sealane_asio)
    set_property(TARGET sealane_precompiled_command PROPERTY SEALANE_OPTIMIZE -O0)
    set(test_headers)
    set(broker_test_headers [["broker/app/broker.hpp"]] [["tests/simulation/scenario/sim_process.hpp"]])
    set(link_test_headers ${SEALANE_PRECOMPILED_JSON} [["tests/unit/mirror/app/link_bench.hpp"]])
    foreach(kind IN ITEMS test broker_test link_test)
        sealane_precompiled_set(sealane_precompiled_${kind}
            HEADERS ${SEALANE_PRECOMPILED_CORE} ${SEALANE_PRECOMPILED_RUNTIME} <gmock/gmock.h> <gtest/gtest.h> ${${kind}_headers}
            DEPS sealane_asio GTest::gmock)
        set_property(TARGET sealane_precompiled_${kind} PROPERTY SEALANE_OPTIMIZE -O0)
    endforeach()
endif()
# These headers change often. Precompiling them pays only where each file is compiled by itself.
if(SEALANE_PRECOMPILE AND NOT SEALANE_UNITY)
    sealane_precompiled_set(sealane_precompiled_client
        HEADERS ${SEALANE_PRECOMPILED_CORE} ${SEALANE_PRECOMPILED_RUNTIME} ${SEALANE_PRECOMPILED_CLIENT}
        DEPS sealane_asio)
    sealane_precompiled_set(sealane_precompiled_handler
        HEADERS ${SEALANE_PRECOMPILED_CORE} ${SEALANE_PRECOMPILED_RUNTIME} ${SEALANE_PRECOMPILED_HANDLER}
        DEPS sealane_asio)
endif()
