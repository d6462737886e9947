cmake_minimum_required(VERSION 4.4)
project(sealane VERSION 0.5.0 LANGUAGES C CXX)

# ops/README.md describes the bug under "Tested systems".
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    message(FATAL_ERROR "GCC miscompiles Sealane's coroutines, and the programs would lose data. Use clang 19: "
        "run ops/setup, then ops/build.")
endif()

include(ops/cmake/Conda.cmake)
include(ops/cmake/Targets.cmake)
include(ops/cmake/Dependencies.cmake)
include(ops/cmake/Unity.cmake)
include(ops/cmake/Precompiled.cmake)
include(ops/cmake/Tests.cmake)
enable_testing()

add_subdirectory(common)
add_subdirectory(broker)
add_subdirectory(mirror)
add_subdirectory(topology)
sealane_share_units()
add_subdirectory(tests)
include(ops/cmake/Install.cmake)
include(ops/cmake/Package.cmake)
