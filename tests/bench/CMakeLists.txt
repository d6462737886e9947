# Measured as they would be written for themselves.
set(SEALANE_UNITY OFF)
# Programs that put load on running brokers; tests/bench/run starts both. Not part of ops/test.
# Nothing is measured under sanitizers: there these programs are built when asked for.
if(SEALANE_SANITIZE)
    set_property(DIRECTORY PROPERTY EXCLUDE_FROM_ALL ON)
endif()
sealane_program(sealane-bench
    SOURCES main.cpp load.cpp report.cpp produce.cpp consume.cpp latency.cpp topics.cpp
            groups.cpp rebalance.cpp rebalance_classic.cpp rebalance_consumer.cpp connections.cpp acls.cpp
            keyed.cpp keyed_sender.cpp reread.cpp
    DEPS sealane_client sealane_identity_core sealane_runtime_asio gflags)

# What the machine does at best, beside every figure; nothing of Sealane takes part.
sealane_program(sealane-bench-limits
    SOURCES limits/main.cpp limits/file.cpp limits/loopback.cpp limits/tls.cpp limits/memory.cpp report.cpp
    DEPS OpenSSL::SSL PkgConfig::ISAL gflags)

# The same load from librdkafka, for figures that hold with a stock client.
find_library(SEALANE_RDKAFKA rdkafka)
if(SEALANE_RDKAFKA)
    sealane_program(sealane-bench-rdkafka
        SOURCES rdkafka_load.cpp rdkafka_client.cpp rdkafka_transactions.cpp rdkafka_outage.cpp report.cpp
        DEPS ${SEALANE_RDKAFKA} gflags)
endif()
