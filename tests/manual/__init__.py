"""Runs the commands of the manual; see README.md."""
