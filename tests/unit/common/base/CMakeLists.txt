sealane_test(base_test SOURCES buffer_test.cpp crc32c_test.cpp ids_test.cpp printable_test.cpp varint_test.cpp DEPS sealane_base)
