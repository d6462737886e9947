# ctest reads this file. It registers each GoogleTest suite of a program as PROGRAM.SUITE, so that suites run side by side.
# The program itself lists them, so a new suite needs no run of CMake.
function(sealane_add_suites name program seconds)
    execute_process(COMMAND ${program} --gtest_list_tests OUTPUT_VARIABLE listing RESULT_VARIABLE failure ERROR_QUIET)
    string(REGEX MATCHALL "\n[A-Za-z0-9_/]+\\." suites "\n${listing}")
    if(failure OR NOT suites)
        # A program that is missing or broken must fail, instead of having no tests.
        add_test(${name} ${program})
        return()
    endif()
    foreach(line IN LISTS suites)
        string(REGEX REPLACE "[\n.]" "" suite "${line}")
        add_test(${name}.${suite} ${program} --gtest_filter=${suite}.*)
        set_tests_properties(${name}.${suite} PROPERTIES TIMEOUT ${seconds} COST ${seconds})
    endforeach()
endfunction()
