# It has a unit of its own, so that libprotobuf's headers are compiled once.
sealane_library(sealane_protobuf OPTIMIZED
  SOURCES protobuf_choices.cpp protobuf_fields.cpp protobuf_reduction.cpp ../schemas/protobuf_schema.cpp
          ../schemas/protobuf_value.cpp
  DEPS sealane_record_transform)
target_link_libraries(sealane_protobuf PRIVATE PkgConfig::PROTOBUF)
sealane_seldom(sealane_protobuf)
sealane_library(sealane_record_transform
  SOURCES avro_fields.cpp change_events.cpp field_tree.cpp json_fields.cpp record_conditions.cpp record_transform.cpp
          value_fields.cpp avro_reduction.cpp json_reduction.cpp rule_fields.cpp
  DEPS sealane_avro sealane_identity sealane_link_settings sealane_protobuf sealane_schema_ids Boost::json OpenSSL::Crypto)
sealane_library(sealane_masking
  SOURCES field_survey.cpp link_transforms.cpp record_digests.cpp rule_warnings.cpp
  DEPS sealane_record_transform sealane_sasl sealane_schemas OpenSSL::Crypto)
sealane_seldom(sealane_masking)
