sealane_core_library(sealane_schema_ids
    SOURCES schema_ids.cpp
    DEPS sealane_kafka_records)
sealane_library(sealane_avro
    SOURCES avro_schema.cpp avro_value.cpp
    DEPS sealane_base Boost::json)
sealane_seldom(sealane_avro)
sealane_library(sealane_schemas
    SOURCES registry.cpp registry_import.cpp id_check.cpp ids_in_use.cpp subject_copier.cpp subjects.cpp
    DEPS sealane_schema_ids sealane_client sealane_identity sealane_link_client sealane_login sealane_store)
sealane_seldom(sealane_schemas)
