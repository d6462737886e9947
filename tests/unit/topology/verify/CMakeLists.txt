sealane_test(topology_verify_test
    SOURCES content_match_test.cpp latest_values_test.cpp verify_under_writes_test.cpp verify_digests_test.cpp verify_deleted_test.cpp
            shrunk_copies_test.cpp verify_duplicates_test.cpp
    DEPS sealane_topology_verify sealane_topology_parse sealane_broker sealane_mirror sealane_simulation_world)
