sealane_library(sealane_record_transform
  SOURCES avro_fields.cpp change_events.cpp field_tree.cpp json_fields.cpp record_conditions.cpp record_transform.cpp
          value_fields.cpp avro_reduction.cpp json_reduction.cpp rule_fields.cpp
  DEPS sealane_avro sealane_identity sealane_link_settings sealane_schema_ids Boost::json OpenSSL::Crypto)
sealane_library(sealane_masking
  SOURCES field_survey.cpp link_transforms.cpp record_digests.cpp rule_warnings.cpp
  DEPS sealane_record_transform sealane_sasl sealane_schemas OpenSSL::Crypto)
sealane_seldom(sealane_masking)
