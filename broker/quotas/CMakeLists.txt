# What clients may use up: the limits as the metadata has them, and the meters that hold to them.
sealane_core_library(sealane_broker_quotas
    SOURCES client_quotas.cpp mutation_buckets.cpp quota_table.cpp rate_meter.cpp
    DEPS sealane_base)
