"""The parts of tests/chaos/endurance."""
