"""The kit for Python tests with hosts. docs/internals/hacking.md has the recipe for such a test."""
