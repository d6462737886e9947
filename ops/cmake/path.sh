# shellcheck shell=bash
# Scripts that run CMake source this file at the top of the clone, to prefer the copy that ops/setup may have installed.
PATH=$PWD/.build/cmake/bin:$PATH
