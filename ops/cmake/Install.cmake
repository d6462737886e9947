# What `cmake --install` puts under a prefix. The component "service" is for the package (ops/package)
# only: units, configuration and manual pages of the daemons, at absolute places.
set(programs sealane sealane-broker sealane-mirror)

# Libraries whose names change from one Debian to the next come along, so that a package made on one
# serves on the next. DT_RPATH instead of DT_RUNPATH: it counts for what these libraries need, too.
set(bundled PRE_INCLUDE_REGEXES "lib(boost_|fmt|spdlog|yaml-cpp|prometheus-cpp|re2|absl_|protobuf|utf8_)" PRE_EXCLUDE_REGEXES ".*")
if(SEALANE_CONDA)
    # The host provides only glibc.
    set(bundled PRE_EXCLUDE_REGEXES "^lib(c|m|dl|rt|pthread|resolv)[.]so" "^ld-linux")
    # The programs of the build tree find the environment's libraries through this link.
    file(MAKE_DIRECTORY ${CMAKE_BINARY_DIR}/lib)
    file(CREATE_LINK ${SEALANE_CONDA}/lib ${CMAKE_BINARY_DIR}/lib/sealane SYMBOLIC)
endif()
# The build tree has the same search path. Otherwise CMake would reserve room for it with empty entries, which make the
# loader search the working directory.
set_target_properties(${programs} PROPERTIES INSTALL_RPATH "\$ORIGIN/../lib/sealane" BUILD_WITH_INSTALL_RPATH ON)
foreach(program IN LISTS programs)
    target_link_options(${program} PRIVATE -Wl,--disable-new-dtags)
endforeach()
if(CMAKE_CROSSCOMPILING)
    install(TARGETS ${programs} RUNTIME DESTINATION bin)
    return()
endif()
install(TARGETS ${programs}
    RUNTIME_DEPENDENCIES ${bundled}
    RUNTIME DESTINATION bin
    LIBRARY DESTINATION lib/sealane)

# Completion and the manual page come from the program's own table of commands.
set(shell ${CMAKE_BINARY_DIR}/shell)
install(CODE "
    file(MAKE_DIRECTORY \"${shell}\")
    foreach(call IN ITEMS \"completion bash\" \"completion zsh\" \"completion fish\" \"reference man\")
        string(REPLACE \" \" \";\" words \"\${call}\")
        list(GET words 1 name)
        execute_process(COMMAND \"$<TARGET_FILE:sealane>\" \${words}
            OUTPUT_FILE \"${shell}/\${name}\" COMMAND_ERROR_IS_FATAL ANY)
    endforeach()")
install(FILES ${shell}/bash DESTINATION share/bash-completion/completions RENAME sealane)
install(FILES ${shell}/zsh DESTINATION share/zsh/site-functions RENAME _sealane)
install(FILES ${shell}/fish DESTINATION share/fish/vendor_completions.d RENAME sealane.fish)
install(FILES ${shell}/man DESTINATION share/man/man1 RENAME sealane.1)
install(FILES ops/packaging/sealane-broker.8 ops/packaging/sealane-mirror.8 DESTINATION share/man/man8)
install(FILES ops/prometheus/sealane.rules.yml ops/grafana/sealane.json DESTINATION share/sealane)
install(FILES LICENSE DESTINATION share/doc/sealane RENAME copyright)

file(READ ops/systemd/service.conf SEALANE_SERVICE)
foreach(unit IN ITEMS sealane-broker.service sealane-mirror@.service sealane-rehearsal@.service sealane-rehearsal@.timer
        sealane-certificates.service sealane-certificates.timer)
    configure_file(ops/systemd/${unit}.in ${CMAKE_BINARY_DIR}/service/${unit} @ONLY)
endforeach()
install(DIRECTORY ${CMAKE_BINARY_DIR}/service/ DESTINATION /usr/lib/systemd/system
    COMPONENT service EXCLUDE_FROM_ALL)
install(FILES ops/packaging/broker.yaml DESTINATION /etc/sealane COMPONENT service EXCLUDE_FROM_ALL)
install(DIRECTORY DESTINATION /etc/sealane/mirror COMPONENT service EXCLUDE_FROM_ALL)
