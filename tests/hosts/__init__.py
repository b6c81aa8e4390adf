"""The kit for Python tests with hosts. docs/hacking.md has the recipe for such a test."""
