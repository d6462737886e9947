// Asio's non-template code, compiled once for all programs.
#include <boost/asio/impl/src.hpp>
