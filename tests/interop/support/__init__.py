"""Helpers that only the scripts of tests/interop need. The shared ones are in tests/harness."""
