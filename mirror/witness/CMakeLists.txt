sealane_client_library(sealane_mirror_witness
    SOURCES link_witness.cpp witness_call.cpp
    DEPS sealane_mirror_link)
sealane_seldom(sealane_mirror_witness)
