sealane_core_library(sealane_failover
    SOURCES carried_ranges.cpp loss.cpp rejoin_plan.cpp transition.cpp write_intents.cpp
    DEPS sealane_base)
sealane_seldom(sealane_failover)
