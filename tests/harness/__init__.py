"""What every test with real processes shares; see README.md."""
