cmake_minimum_required(VERSION 3.25)
project(sealane VERSION 0.5.0 LANGUAGES C CXX)

if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 14)
    message(FATAL_ERROR "g++ ${CMAKE_CXX_COMPILER_VERSION} miscompiles coroutines. Use clang 19: "
        "run ops/setup, then cmake --preset release.")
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
