find_program(SEALANE_KCAT kcat)
if(SEALANE_KCAT)
    add_test(NAME first_thread
        COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run --bin=$<TARGET_FILE_DIR:sealane-broker>)
    sealane_time_limit(first_thread 180)
endif()
