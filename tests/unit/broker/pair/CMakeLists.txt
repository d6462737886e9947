sealane_test(broker_pair_test
    SOURCES pair_route_test.cpp identity_set_test.cpp far_roles_test.cpp
    DEPS sealane_broker_pair_core sealane_link_client)
